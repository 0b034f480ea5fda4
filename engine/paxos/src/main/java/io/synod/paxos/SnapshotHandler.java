package io.synod.paxos;

import org.agrona.DirectBuffer;

/**
 * Receives the messages that {@link SnapshotSender} sends. The caller has validated their fields.
 */
public interface SnapshotHandler {
  /** Ignores snapshot messages. */
  SnapshotHandler NONE =
      new SnapshotHandler() {
        @Override
        public void onFetchSnapshot(final int from, final long instance, final long position) {}

        @Override
        public void onSnapshotChunk(
            final int from,
            final long instance,
            final long position,
            final long total,
            final DirectBuffer buffer,
            final int offset,
            final int length) {}

        @Override
        public void onRetainLog(final int from, final long after, final boolean isCatchingUp) {}
      };

  /** Handles {@link SnapshotSender#fetchSnapshot}. */
  void onFetchSnapshot(int from, long instance, long position);

  /**
   * Handles {@link SnapshotSender#snapshotChunk}. The instance is at least 1, the chunk ends at or
   * before {@code total}, and the buffer is valid only during the call.
   */
  void onSnapshotChunk(
      int from,
      long instance,
      long position,
      long total,
      DirectBuffer buffer,
      int offset,
      int length);

  /** Handles {@link SnapshotSender#retainLog}. */
  void onRetainLog(int from, long after, boolean isCatchingUp);
}
