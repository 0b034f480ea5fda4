package io.synod.server.internal.wire;

/** Sends the segments of the tunnels through which followers relay clients to the leader. */
@FunctionalInterface
public interface RelaySender {
  /** Sends a segment, and returns false if the network refuses it. */
  boolean relay(int to, RelaySegment segment);
}
