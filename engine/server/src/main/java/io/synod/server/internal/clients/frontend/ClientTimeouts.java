package io.synod.server.internal.clients.frontend;

import java.util.concurrent.TimeUnit;

/** The times that govern clients' connections. The timeout of a session is a setting. */
final class ClientTimeouts {
  /** How often the timeouts of connections and sessions are checked. */
  static final long SWEEP_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(100);

  /** A connection that stays unauthenticated for this long is closed. */
  static final long AUTHENTICATION_NS = TimeUnit.SECONDS.toNanos(5);

  /** The time for which a client can read its rejection before the connection is closed. */
  static final long REJECTION_LINGER_NS = TimeUnit.MILLISECONDS.toNanos(100);

  /** A standby connection is made for a failover, so it must outlast an ordinary election. */
  static final long MIN_STANDBY_NS = TimeUnit.SECONDS.toNanos(1);

  /** The same time in election timeouts. The longer of the two counts. */
  static final int STANDBY_ELECTION_TIMEOUTS = 3;

  /** A long session timeout must not delay the transfer from a leader that has lost TCP. */
  static final long MAX_CLIENT_SILENCE_NS = TimeUnit.SECONDS.toNanos(3);

  /** A reader waits this long for a busy state, because that costs less than a new connection. */
  static final long DIVERSION_GRACE_NS = TimeUnit.MILLISECONDS.toNanos(100);

  /** The time in which a diverted reader finds another node, if it can reach one. */
  static final long DIVERSION_SEARCH_NS = TimeUnit.SECONDS.toNanos(1);

  /** A cancel, a Disconnect and the keep-alives all wait behind a client's throttled commands. */
  static final long MAX_THROTTLED_BACKLOG_NS = TimeUnit.SECONDS.toNanos(1);

  private ClientTimeouts() {}
}
