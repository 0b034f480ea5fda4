package io.synod.client.internal.core;

import io.synod.client.SessionEndedException;

/**
 * The state of the client's session: its token, the sequence at which this client starts, and the
 * reason if it has ended.
 */
final class ClientSessionState {
  private final long resumeFrom;
  private final CommandStream commands;
  private SessionToken token;
  private boolean isStarted;
  private long highestBallot;

  /** The first command that had not been applied when this client took over the session. */
  private long firstUnapplied = Long.MAX_VALUE;

  private SessionEndedException end;

  /** Why the replay cannot continue, or null if it can. */
  private String replayError;

  ClientSessionState(
      final SessionToken token, final long resumeFrom, final CommandStream commands) {
    this.token = token;
    this.resumeFrom = resumeFrom;
    this.commands = commands;
  }

  SessionToken token() {
    return token;
  }

  /** Returns true if the log has assigned the session an id. */
  boolean isOpen() {
    return token.sessionId() != 0;
  }

  /** Returns true if this session is open and has a different id. */
  boolean differsFrom(final long sessionId) {
    return isOpen() && token.sessionId() != sessionId;
  }

  /** Returns false for a resumed session until a leader has reported its last applied command. */
  boolean isSequenceKnown() {
    return isStarted || !isOpen();
  }

  /**
   * Records the session's id. On the first connection, it also sets the first sequence.
   *
   * @return why the session cannot be resumed as configured, or an empty string.
   */
  String onAdmitted(final ConnectResponse response) {
    token = token.withSessionId(response.sessionId());
    // An answer with an earlier ballot may be older than the replies that this client has.
    final boolean isCurrent = response.ballot() > highestBallot;
    highestBallot = Math.max(highestBallot, response.ballot());
    if (isStarted) {
      return isCurrent && response.appliedThrough() + 1 < commands.first()
          ? "the cluster has lost the commands after "
              + response.appliedThrough()
              + ", although it had answered some; open a new session"
          : "";
    }
    isStarted = true;
    final long unapplied = response.appliedThrough() + 1;
    if (resumeFrom > unapplied || (resumeFrom > 0 && resumeFrom <= response.confirmedThrough())) {
      commands.start(response.confirmedThrough() + 1, unapplied);
      return "resumeFrom="
          + resumeFrom
          + " must be from "
          + (response.confirmedThrough() + 1)
          + " (the oldest reply that the previous client did not confirm) to "
          + unapplied
          + " (the first command that was not applied)";
    }
    firstUnapplied = unapplied;
    if (resumeFrom >= unapplied) {
      replayError = null;
    }
    commands.start(resumeFrom > 0 ? resumeFrom : unapplied, unapplied);
    return "";
  }

  /** Returns true if the next command may already have been applied for the previous owner. */
  boolean isReplaying() {
    return resumeFrom > 0 && commands.next() < firstUnapplied;
  }

  /** Returns true if the cluster may still hold replies that the previous owner never received. */
  boolean hasUndeliveredReplies() {
    return resumeFrom > 0 && commands.first() < firstUnapplied;
  }

  /**
   * Throws if no command may be offered. A replayed command that is too long stops the replay
   * permanently. Otherwise the next command would take its sequence and its reply, and never be
   * applied.
   */
  void checkMayOffer(final int length) {
    checkNotEnded();
    if (replayError == null && isReplaying()) {
      try {
        commands.checkLength(length);
      } catch (final IllegalArgumentException e) {
        replayError =
            e.getMessage()
                + "; the previous client's copy of this command may have been applied, so no"
                + " other command may take its sequence: resume the session with a higher"
                + " length limit";
      }
    }
    if (replayError != null) {
      throw new IllegalStateException(replayError);
    }
  }

  /** Ends the session and returns the exception that later calls throw. */
  SessionEndedException end(final String reason) {
    end =
        isSequenceKnown()
            ? new SessionEndedException(reason, commands.first(), commands.firstUnsent())
            : new SessionEndedException(reason, Math.max(1, resumeFrom), Long.MAX_VALUE);
    return end;
  }

  void checkNotEnded() {
    if (end != null) {
      throw end;
    }
  }
}
