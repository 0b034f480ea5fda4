/**
 * A FIX 4.4 order entry gateway for the exchange, built on QuickFIX/J. Start reading at {@link
 * io.synod.examples.exchange.fix.FixGateway}.
 */
package io.synod.examples.exchange.fix;
