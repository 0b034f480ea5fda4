package io.synod.client.internal.core;

import io.synod.net.protocol.ByteStream;

/** The network of one {@link ClientCore}: TCP in production, or a simulated one. */
public interface Connector {
  /**
   * Starts to connect, without blocking. If that fails, the stream ends.
   *
   * @param endpoint the {@code host:port} of a node or a load balancer.
   * @param nodeId 0 for the node that answers, or the member to which it must forward the bytes.
   */
  ByteStream open(String endpoint, int nodeId);

  /**
   * Returns false if the process is too busy with handshakes to start another one now.
   *
   * @param isStandby true if the client is connected, so that the new connection is not urgent.
   */
  default boolean mayOpen(final boolean isStandby) {
    return true;
  }
}
