package io.synod.server.internal.wire;

/** Receives the segments of the tunnels through which followers relay clients to the leader. */
@FunctionalInterface
public interface RelayHandler {
  /** Handles a segment, which is valid only during the call. */
  void onRelay(int from, RelaySegment segment);
}
