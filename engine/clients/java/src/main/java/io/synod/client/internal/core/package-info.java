/**
 * The deterministic client core: connecting, authentication, sessions and resending. It uses no
 * clock, threads or sockets, so that the simulator can run it.
 */
package io.synod.client.internal.core;
