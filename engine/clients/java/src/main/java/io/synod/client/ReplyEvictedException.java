package io.synod.client;

/**
 * The cluster processed a command exactly once, but evicted the reply from its cache before this
 * client received it. Do not send the command again: query the state machine for the outcome. The
 * session continues.
 */
public final class ReplyEvictedException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  private final long sequence;

  /** Creates the exception for the command with the given sequence. */
  public ReplyEvictedException(final long sequence) {
    super(
        "the command was processed, but its reply was evicted from the reply cache: sequence="
            + sequence
            + "; do not send it again; lower maxInFlightCommands or raise reply.cache.bytes");
    this.sequence = sequence;
  }

  /** Returns the sequence of the command whose reply is lost. */
  public long sequence() {
    return sequence;
  }
}
