package io.synod.server.internal.peers.wire;

import io.synod.codec.peer.PermitStep;

/** Receives the messages with which voters pass on the permit to run queries. */
@FunctionalInterface
public interface PermitHandler {
  /**
   * Handles a request for this node's consent, or the answer to a request of this node.
   *
   * @param ticket the positive number of the request. Lower tickets are served first.
   */
  void onQueryPermit(int from, PermitStep step, long ticket);
}
