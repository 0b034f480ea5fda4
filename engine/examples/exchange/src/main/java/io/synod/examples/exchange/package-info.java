/**
 * A replicated exchange with accounts, pre-trade risk checks, a FIX gateway and ITCH market data.
 * It uses only Synod's public API. Start reading at {@link
 * io.synod.examples.exchange.engine.ExchangeMachine}.
 */
package io.synod.examples.exchange;
