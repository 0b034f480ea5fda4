/**
 * The server's side of the client protocol: authentication, session admission, commands, queries
 * and replies. {@link io.synod.server.internal.clients.frontend.ClientFrontend} is the entry point.
 *
 * <p>The package is deterministic. It is told the time, and reaches the network only through {@link
 * io.synod.server.internal.clients.frontend.ClientTransport}.
 */
package io.synod.server.internal.clients.frontend;
