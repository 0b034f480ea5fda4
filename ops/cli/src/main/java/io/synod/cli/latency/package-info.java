/** The {@code synod latency} command. */
package io.synod.cli.latency;
