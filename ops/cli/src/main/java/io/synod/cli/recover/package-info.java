/** The {@code synod unsafe-recover} command, the last resort if too few nodes can vote. */
package io.synod.cli.recover;
