package io.synod.server.internal.clients.frontend;

import java.util.concurrent.TimeUnit;

/**
 * Decides when the node takes no requests from a connection. A pause is either the penalty for an
 * exception, or a delay that the application's throttle has chosen. A client is <em>behind</em>
 * while one delay follows another, because its requests then build up.
 */
final class ReadPause {
  /**
   * An exception costs every node many times the work of a command. A connection is not read for
   * this long after each one, so that it cannot starve the others. It gets keep-alives meanwhile.
   */
  private static final long FAILURE_PENALTY_NS = TimeUnit.MICROSECONDS.toNanos(100);

  /** A connection with a backlog is held back again within this time after each delay. */
  private static final long BACKLOG_GAP_NS = TimeUnit.MILLISECONDS.toNanos(50);

  /** A client at nine tenths of its rate needs nine times as long as it was delayed to catch up. */
  private static final int CATCH_UP_FACTOR = 16;

  /** The end of the latest pause of either kind. */
  private long endNs;

  /** The start of the latest series of the throttle's delays. */
  private long heldBackSinceNs;

  /** The end of the throttle's latest delay. */
  private long heldBackUntilNs;

  /** The time for which the node itself has let the current backlog of requests build up. */
  private long delayedByNodeNs;

  ReadPause(final long nowNs) {
    endNs = nowNs;
    heldBackUntilNs = nowNs - BACKLOG_GAP_NS;
  }

  /** Starts or extends a pause, because a request has failed or was rejected by the throttle. */
  void penalise(final long nowNs) {
    endNs = nowNs + Math.max(0, endNs - nowNs) + FAILURE_PENALTY_NS;
  }

  /** Pauses for a time that the application's throttle has chosen. */
  void holdBack(final long nowNs, final long delayNs) {
    if (!isBehind(nowNs)) {
      heldBackSinceNs = nowNs;
    }
    heldBackUntilNs = nowNs + delayNs;
    endNs = heldBackUntilNs;
  }

  /** Notes a time in which the node let requests wait. They reach the throttle as a burst. */
  void onDelayedByNode(final long elapsedNs) {
    delayedByNodeNs += elapsedNs;
  }

  /** Notes that no request waits any more. */
  void onCaughtUp() {
    delayedByNodeNs = 0;
  }

  boolean isActive(final long nowNs) {
    return endNs - nowNs > 0;
  }

  /** Returns true if requests are probably waiting for the application's throttle. */
  boolean isBehind(final long nowNs) {
    return nowNs - heldBackUntilNs < BACKLOG_GAP_NS;
  }

  /**
   * Returns true if the client has been behind for longer than the node's own delays explain.
   *
   * @param maxExcusedNs bounds those delays, because a client's Disconnect waits behind its
   *     backlog.
   */
  boolean staysBehind(final long nowNs, final long maxExcusedNs) {
    final long catchUpNs = CATCH_UP_FACTOR * Math.min(delayedByNodeNs, maxExcusedNs);
    return isBehind(nowNs)
        && nowNs - heldBackSinceNs > ClientTimeouts.MAX_THROTTLED_BACKLOG_NS + catchUpNs;
  }
}
