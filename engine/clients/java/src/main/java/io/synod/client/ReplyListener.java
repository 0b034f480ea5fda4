package io.synod.client;

import org.agrona.DirectBuffer;

/**
 * Receives the outcomes of commands, in the order of their sequences. The polling thread calls the
 * listener, which may offer commands and queries but must not poll.
 */
@FunctionalInterface
public interface ReplyListener {
  /**
   * Called after a command has been chosen (committed) and applied.
   *
   * @param sequence the sequence that {@link SynodClient#offer} returned.
   * @param instance the log instance that holds the command.
   * @param buffer contains the reply, and is valid only during the call.
   */
  void onReply(long sequence, long instance, DirectBuffer buffer, int offset, int length);

  /**
   * Called if the client is not authorised to send a command. The command is never applied, and
   * later commands are not affected. By default, {@link SynodClient#poll} throws {@link
   * RejectedException}.
   *
   * @param reason a code and a description, such as {@code NOT_AUTHORISED: ...}.
   */
  default void onRejected(final long sequence, final String reason) {
    throw new RejectedException("command rejected: sequence=" + sequence + " reason=" + reason);
  }

  /**
   * Called if the state machine threw an exception at a command, which may therefore be applied in
   * part. The session continues. By default, {@link SynodClient#poll} throws {@link
   * CommandFailedException}.
   *
   * @param instance the log instance that holds the command, or 0 if it is no longer known.
   * @param exception the exception's class name, or an empty string if the outcome was resent.
   */
  default void onFailed(final long sequence, final long instance, final String exception) {
    throw new CommandFailedException(sequence, instance, exception);
  }

  /**
   * Called if a command was processed exactly once, but the cluster evicted its reply before this
   * client received it. Later commands are not affected. By default, {@link SynodClient#poll}
   * throws {@link ReplyEvictedException}.
   */
  default void onReplyEvicted(final long sequence) {
    throw new ReplyEvictedException(sequence);
  }

  /**
   * Called if a command was applied exactly once, but its reply is too long to send. Later commands
   * are not affected. By default, {@link SynodClient#poll} throws {@link ReplyTooLongException}.
   *
   * @param maxLength the limit in bytes.
   */
  default void onReplyTooLong(final long sequence, final int maxLength) {
    throw new ReplyTooLongException(sequence, maxLength);
  }
}
