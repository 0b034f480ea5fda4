/**
 * The entry point of the {@code synod} command, and the options, output helpers and JVM set-up that
 * its subcommands share.
 */
package io.synod.cli;
