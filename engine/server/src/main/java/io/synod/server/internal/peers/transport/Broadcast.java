package io.synod.server.internal.peers.transport;

import io.aeron.DirectBufferVector;

/**
 * Copies a message, which was encoded once, into a publication for each peer. Aeron's
 * multi-destination publication is not used because its destinations share one socket and one
 * position: a send error or a full socket buffer for one peer would stop all of them.
 *
 * <p>The broadcast goes at the pace of the fastest peer, whose publication may be half full. Slower
 * peers have the other half as slack. A peer that uses it up is skipped until its publication has
 * drained to half, so it misses one long range of messages. The protocol fetches that range.
 */
final class Broadcast {
  private final PeerPublication[] publications;
  private final boolean[] isSkipped;
  private final TransportCounts counts;

  Broadcast(final PeerPublication[] publications, final TransportCounts counts) {
    this.publications = publications;
    this.counts = counts;
    isSkipped = new boolean[publications.length];
  }

  /** Returns true if a message can be sent now. Otherwise it counts a refusal. */
  boolean isReady() {
    boolean isConnected = false;
    for (final PeerPublication publication : publications) {
      if (publication.isHalfEmpty()) {
        return true;
      }
      if (publication.isConnected()) {
        isConnected = true;
      }
    }
    counts.onRefused(isConnected ? SendFailure.BACK_PRESSURED : SendFailure.NOT_CONNECTED);
    return false;
  }

  /** Copies one message of any length, and returns false if it was not taken. */
  boolean offer(final DirectBufferVector[] vectors) {
    boolean isTaken = false;
    for (int i = 0; i < publications.length; i++) {
      if (!isSkipped[i] || publications[i].isHalfEmpty()) {
        isSkipped[i] = !publications[i].offer(vectors);
        if (!isSkipped[i]) {
          isTaken = true;
        }
      }
    }
    return isTaken;
  }
}
