package io.synod.verification.modelcheck;

import io.synod.server.internal.wire.PeerOutput;
import io.synod.simulator.internal.cluster.Message;

/** A message that a node has sent. It may arrive any number of times, or never. */
record SentMessage(int from, long incarnation, int to, Message message) {
  boolean isFor(final int node) {
    return to == PeerOutput.ALL ? node != from : node == to;
  }
}
