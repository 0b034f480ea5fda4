package io.synod.server.internal.transport;

import java.util.concurrent.TimeUnit;

/** A publication or an image, as {@link ActiveStreams} schedules it. */
abstract class ScheduledStream {
  /**
   * The interval between the heartbeats and the status messages of an idle stream. A node closes a
   * stream after two seconds of silence, which leaves room for two lost heartbeats.
   */
  static final long IDLE_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(500);

  /** Covers several of Aeron's retries of a handshake. */
  static final long HOLD_NS = TimeUnit.MILLISECONDS.toNanos(500);

  /** Identifies the stream in a call to {@link ActiveStreams#find}. */
  final long key;

  /** True if the stream never becomes idle. */
  final boolean isPinned;

  /** True while the stream is in the list of active streams. */
  boolean isActive;

  /** When {@link #onTimer} is due. */
  long dueNs;

  /** The stream stays active until this time, even if it has no work. */
  long heldUntilNs;

  ScheduledStream(final long key, final boolean isPinned) {
    this.key = key;
    this.isPinned = isPinned;
  }

  final boolean isHeld(final long nowNs) {
    return isPinned || nowNs - heldUntilNs < 0;
  }

  /** Returns true if the stream has data that is not sent, not received or not yet read. */
  abstract boolean hasBacklog();

  /** Does the work of one driver cycle for this stream, and returns the work count. */
  abstract int serve(long nowNs);

  /** Sets the next {@link #dueNs}. The stream is served afterwards. */
  abstract void onTimer(long nowNs);
}
