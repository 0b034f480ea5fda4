/** The value types that the exchange and its clients share. The messages are in exchange.xml. */
package io.synod.examples.exchange.protocol;
