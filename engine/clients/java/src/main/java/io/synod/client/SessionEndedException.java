package io.synod.client;

/**
 * Indicates that the client's session has ended. It was closed by a client or by the state machine,
 * expired after the cluster's {@code session.timeout.ms}, was resumed by another client, or cannot
 * be continued. Close the client and create another, or see {@link ClientContext#renewSession}.
 *
 * <p>The outcomes of all commands below {@link #firstUnknown} have been delivered. Each command
 * from there to just below {@link #firstUnsent} was applied either once or not at all, and the
 * client cannot tell which. None of them will be applied later, with one exception: if a leader
 * rejected one as too long, they may still be applied until the session expires.
 */
public final class SessionEndedException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  private final long firstUnknown;
  private final long firstUnsent;

  /** Creates the exception. The two sequences delimit the commands whose outcome is unknown. */
  public SessionEndedException(
      final String reason, final long firstUnknown, final long firstUnsent) {
    super("the session cannot continue: " + reason + "; " + describe(firstUnknown, firstUnsent));
    this.firstUnknown = firstUnknown;
    this.firstUnsent = firstUnsent;
  }

  /** Returns the sequence of the first command whose outcome may be unknown. */
  public long firstUnknown() {
    return firstUnknown;
  }

  /**
   * Returns the sequence of the first command that was never sent. It equals {@link #firstUnknown}
   * if no command was in flight. It is {@link Long#MAX_VALUE} if a session could not be resumed,
   * because it is then unknown what the earlier client sent.
   */
  public long firstUnsent() {
    return firstUnsent;
  }

  private static String describe(final long firstUnknown, final long firstUnsent) {
    if (firstUnsent == Long.MAX_VALUE) {
      return "the outcome of all of the previous client's unanswered commands is unknown";
    }
    return firstUnknown < firstUnsent
        ? "the outcome of commands " + firstUnknown + " to " + (firstUnsent - 1) + " is unknown"
        : "no command was in flight";
  }
}
