/** The native client of the exchange. */
package io.synod.examples.exchange.client;
