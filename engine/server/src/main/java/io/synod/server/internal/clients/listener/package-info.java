/** The node's TCP port: it greets callers, performs TLS handshakes and forwards connections. */
package io.synod.server.internal.clients.listener;
