package io.synod.client;

/**
 * Indicates that a command may have been sent, but its timeout expired or the client stopped before
 * the reply arrived. The command may have been applied, or may still be.
 *
 * <p>A running client keeps the command in flight and passes its reply to the {@link
 * ReplyListener}. Do not offer the command again, because it could then be applied twice. The
 * exception to this rule is a command whose {@link #sequence} is 0.
 */
public final class OutcomeUnknownException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  private final long sequence;

  /** Creates the exception for the command with the given sequence. The cause may be null. */
  public OutcomeUnknownException(final long sequence, final String message, final Throwable cause) {
    super(
        message + "; the outcome is unknown" + (sequence == 0 ? "" : ": sequence=" + sequence),
        cause);
    this.sequence = sequence;
  }

  /**
   * Returns the command's sequence. It is 0 for a {@linkplain ClientContext#resumeFrom replayed}
   * command that this client could not send, but that the earlier client may have sent. Offer such
   * a command again before any other.
   */
  public long sequence() {
    return sequence;
  }
}
