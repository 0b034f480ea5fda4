/** An application that replies with the command, for benchmarks. */
package io.synod.examples.echo;
