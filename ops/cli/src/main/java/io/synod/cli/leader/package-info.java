/** The {@code synod leader} commands. */
package io.synod.cli.leader;
