package io.synod.client;

/**
 * The cluster applied a command exactly once, but its reply is longer than {@code
 * max.reply.length}. Do not send the command again: query the state machine for the outcome. The
 * session continues.
 */
public final class ReplyTooLongException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  private final long sequence;

  /** Creates the exception for the command with the given sequence and the node's limit. */
  public ReplyTooLongException(final long sequence, final int maxLength) {
    super(
        "the command was applied, but its reply is too long: sequence="
            + sequence
            + " max.reply.length="
            + maxLength
            + "; do not send it again; raise max.reply.length on every node");
    this.sequence = sequence;
  }

  /** Returns the sequence of the command whose reply is lost. */
  public long sequence() {
    return sequence;
  }
}
