package io.synod.client;

/**
 * The state machine threw an exception at a command. Unlike a {@linkplain RejectedException
 * rejected} command, it may have been applied in part, so query the state before you send it again.
 * The session continues.
 */
public final class CommandFailedException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  private final long sequence;

  /** Creates the exception from the arguments of {@link ReplyListener#onFailed}. */
  public CommandFailedException(final long sequence, final long instance, final String exception) {
    super(
        "the state machine threw "
            + (exception.isEmpty() ? "an exception" : exception)
            + ", so the command may be applied in part: sequence="
            + sequence
            + " instance="
            + instance
            + "; see the nodes' logs");
    this.sequence = sequence;
  }

  /** Returns the sequence of the command that failed. */
  public long sequence() {
    return sequence;
  }
}
