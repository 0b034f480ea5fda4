/**
 * The replicated state machine. {@link io.synod.examples.exchange.engine.ExchangeMachine} decodes
 * commands, {@code OrderEntry} validates them, and {@code Matcher} changes the orders. The public
 * methods of the other classes only read the state.
 */
package io.synod.examples.exchange.engine;
