/**
 * Carries messages between nodes over Aeron UDP. {@link
 * io.synod.server.internal.peers.transport.AeronRuntime} runs the media driver. {@link
 * io.synod.server.internal.peers.transport.PeerTransport} uses it to send encoded messages, and
 * passes received ones to the decoder. Both belong to the node's thread.
 *
 * <p>With TLS, the embedded media driver encrypts every datagram. This package sees only plain
 * text.
 */
package io.synod.server.internal.peers.transport;
