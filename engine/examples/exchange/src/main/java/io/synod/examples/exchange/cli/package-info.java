/** The command {@code synod exchange}. */
package io.synod.examples.exchange.cli;
