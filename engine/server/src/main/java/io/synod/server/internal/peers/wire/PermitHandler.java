package io.synod.server.internal.peers.wire;

/** Receives the messages with which voters pass on the permit to run queries. */
@FunctionalInterface
public interface PermitHandler {
  /**
   * Handles a request for this node's consent, or the sender's consent to a request of this node.
   *
   * @param ticket the positive number of the request. Lower tickets are served first.
   */
  void onQueryPermit(int from, boolean isConsent, long ticket);
}
