/** The logging that the FIX gateway and the market data servers share. */
package io.synod.examples.exchange.log;
