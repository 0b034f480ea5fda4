package io.synod.client;

import org.agrona.DirectBuffer;

/**
 * Receives the messages that the state machine pushes to a session. They arrive at most once, in
 * log order, and interleaved with the replies. The polling thread calls the listener, which may
 * offer commands but must not poll.
 */
@FunctionalInterface
public interface PushListener {
  /**
   * Called for each pushed message.
   *
   * @param instance the log instance during which the message was pushed.
   * @param buffer contains the message, and is valid only during the call.
   */
  void onPush(long instance, DirectBuffer buffer, int offset, int length);

  /**
   * Called in place of messages that were lost in a failover, or because the client has fallen too
   * far behind. They are not resent. Use a query to read the current state. By default the loss is
   * logged.
   */
  default void onMissed(final long count) {
    System.getLogger(PushListener.class.getName())
        .log(
            System.Logger.Level.WARNING,
            "{0} pushes were lost: override PushListener.onMissed to read the current state, or use"
                + " the event feed for messages that must arrive",
            count);
  }
}
