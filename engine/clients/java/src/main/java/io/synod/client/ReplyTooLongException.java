package io.synod.client;

/**
 * The cluster applied a command exactly once, but its reply is longer than the limit of 1 MiB. Do
 * not send the command again: query the state machine for the outcome. The session continues.
 */
public final class ReplyTooLongException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  private final long sequence;

  /** Creates the exception for the command with the given sequence and the node's limit. */
  public ReplyTooLongException(final long sequence, final int maxLength) {
    super(
        "the command was applied, but its reply is too long: sequence="
            + sequence
            + " limit="
            + maxLength
            + "; do not send it again; make the state machine split its reply");
    this.sequence = sequence;
  }

  /** Returns the sequence of the command whose reply is lost. */
  public long sequence() {
    return sequence;
  }
}
