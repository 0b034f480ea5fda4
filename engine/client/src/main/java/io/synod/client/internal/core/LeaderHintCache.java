package io.synod.client.internal.core;

import java.util.concurrent.TimeUnit;

/**
 * Shares the search for a cluster's leader among the clients of one media driver. A driver opens
 * one stream per duty cycle and polls all streams in each, so a thousand clients that try every
 * node would stall it and the nodes. Instead, a few clients search and the others follow their
 * hint. This class is thread-safe.
 *
 * <p>One client, the scout, also keeps standby links to the followers. A new leader admits it at
 * once, and the other clients then follow it without waiting for the old leader's silence.
 */
public final class LeaderHintCache {
  static final int MAX_ROUTES = 32;
  static final long INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(500);

  private static final int NO_SCOUT = -1;

  private volatile long ballot;
  private int scout = NO_SCOUT;
  private long scoutHeardNs;
  private String leader;
  private long heardNs;
  private int clients;
  private int routes;
  private long firstRouteNs;

  /** Registers a client and returns its index, from 0. */
  synchronized int join() {
    return clients++;
  }

  synchronized void onLeader(final String endpoint, final long nowNs) {
    leader = endpoint;
    heardNs = nowNs;
  }

  /** Records the ballot of a leader that has just admitted a client. */
  void onAdmitted(final long leaderBallot) {
    ballot = leaderBallot;
  }

  /** Returns true if the last client was admitted in a higher ballot. This takes no lock. */
  boolean isSuperseded(final long leaderBallot) {
    return ballot > leaderBallot;
  }

  /**
   * Returns true if a client is the scout. It keeps that role for as long as it calls this method.
   *
   * @param timeoutNs the time without a call after which the scout is replaced.
   */
  synchronized boolean tryScout(final int client, final long nowNs, final long timeoutNs) {
    if (scout == client || scout == NO_SCOUT || nowNs - scoutHeardNs > timeoutNs) {
      scout = client;
      scoutHeardNs = nowNs;
    }
    return scout == client;
  }

  /** Returns the leader's endpoint if a client has heard from it since the given time, or null. */
  synchronized String leaderSince(final long sinceNs) {
    return heardNs - sinceNs >= 0 ? leader : null;
  }

  /** Limits the rate at which routes are opened to nodes that are not known to lead. */
  synchronized boolean tryOpen(final long nowNs) {
    if (routes == 0 || nowNs - firstRouteNs >= INTERVAL_NS) {
      routes = 0;
      firstRouteNs = nowNs;
    }
    return ++routes <= MAX_ROUTES;
  }
}
