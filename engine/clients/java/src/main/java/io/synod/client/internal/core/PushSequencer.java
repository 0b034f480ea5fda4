package io.synod.client.internal.core;

import io.synod.client.PushListener;
import org.agrona.DirectBuffer;

/** Delivers each pushed message at most once and in order, and reports gaps in their numbers. */
final class PushSequencer {
  private static final long UNKNOWN = -1;

  private final PushListener listener;
  private long through;
  private long highestBallot;

  /**
   * Creates the sequencer.
   *
   * @param listener null if the client does not want pushed messages.
   * @param isNewSession false if the session is resumed; earlier messages are then not reported.
   */
  PushSequencer(final PushListener listener, final boolean isNewSession) {
    this.listener = listener;
    through = isNewSession ? 0 : UNKNOWN;
  }

  /**
   * A new connection carries the messages after the given number. A new leader may have counted
   * fewer than its predecessor, if the state machine's output depends on the node.
   */
  void onConnected(final long ballot, final long pushedThrough) {
    if (through == UNKNOWN || (ballot > highestBallot && pushedThrough < through)) {
      through = pushedThrough;
    }
    highestBallot = Math.max(highestBallot, ballot);
    advanceTo(pushedThrough);
  }

  void onPush(
      final long number,
      final long instance,
      final DirectBuffer buffer,
      final int offset,
      final int length) {
    if (listener != null && number > through) {
      advanceTo(number - 1);
      through = number;
      listener.onPush(instance, buffer, offset, length);
    }
  }

  /** Reports the messages up to the given number as missed, unless they have been delivered. */
  void advanceTo(final long pushedThrough) {
    final long missed = pushedThrough - through;
    if (listener != null && missed > 0) {
      through = pushedThrough;
      listener.onMissed(missed);
    }
  }
}
