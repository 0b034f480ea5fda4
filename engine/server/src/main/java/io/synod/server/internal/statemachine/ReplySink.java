package io.synod.server.internal.statemachine;

import org.agrona.DirectBuffer;

/**
 * Receives the reply to each command, on every node. The sink must copy a buffer's bytes before it
 * returns.
 */
public interface ReplySink {
  /** Discards all replies. */
  ReplySink NONE =
      new ReplySink() {
        @Override
        public void onReply(
            final long sessionId,
            final long sequence,
            final long instance,
            final DirectBuffer buffer,
            final int offset,
            final int length) {}

        @Override
        public void onBatchApplied() {}
      };

  /**
   * Receives the reply to a command that was just applied, or the cached reply to a retry.
   *
   * @param instance the instance in which the command was applied.
   */
  void onReply(
      long sessionId, long sequence, long instance, DirectBuffer buffer, int offset, int length);

  /**
   * Reports that the authoriser rejected a command, so it will never be applied. A retry of the
   * command is reported again.
   *
   * @param instance the instance that first recorded the rejection, or 0 if the reason was evicted.
   * @param buffer the reason, in US-ASCII.
   */
  default void onCommandRejected(
      final long sessionId,
      final long sequence,
      final long instance,
      final DirectBuffer buffer,
      final int offset,
      final int length) {}

  /**
   * Reports, also for a retry, that the state machine threw at a command, which may therefore be
   * applied in part.
   *
   * @param exception the class name of the exception, or an empty string for a retry. The name may
   *     depend on the JVM, so it is not part of the replicated state.
   */
  default void onCommandFailed(
      final long sessionId, final long sequence, final long instance, final String exception) {}

  /** Reports a retry of an applied command whose reply is no longer cached. */
  default void onReplyEvicted(final long sessionId, final long sequence) {}

  /** Reports, also for a retry, that a command was applied but its reply exceeds the limit. */
  default void onReplyTooLong(final long sessionId, final long sequence, final int maxLength) {}

  /** Reports the end of a batch, so that buffered replies can be sent. */
  void onBatchApplied();
}
