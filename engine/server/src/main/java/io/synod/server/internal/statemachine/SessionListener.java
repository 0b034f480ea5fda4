package io.synod.server.internal.statemachine;

/** Receives the log entries that open, resume and end sessions, as they are applied. */
public interface SessionListener {
  /** Ignores all events. */
  SessionListener NONE = new SessionListener() {};

  /** A client has opened a session, or has asked again for the one that it already has. */
  default void onSessionOpened(final ClientSession session) {}

  /** A client gets no session, because the session limit has been reached. */
  default void onSessionRejected(final long clientId, final long nonce) {}

  /**
   * Reports a keep-alive entry. If the session has a higher epoch, the entry's client is fenced.
   *
   * @param epoch the epoch of the connection that caused the entry, or 0 if the leader caused it.
   */
  default void onSessionKeepAlive(final ClientSession session, final long epoch) {}

  /** A session has ended, or an entry has named a session that does not exist. */
  default void onSessionEnded(final long sessionId) {}
}
