package io.synod.server.internal.clients.frontend;

/** The source of a node's client connections. */
public interface ClientTransport {
  /**
   * Passes new connections to {@link ClientFrontend#accept}, and those that may have input to
   * {@link ClientFrontend#onReadable}. It is called once in each duty cycle, and does not block.
   */
  void poll(ClientFrontend frontend, long nowNs);

  /**
   * Returns true if this node has failed to forward a client to a member, and has not reached that
   * member's port since. It does not allocate.
   */
  default boolean cannotForwardTo(final int nodeId) {
    return false;
  }
}
