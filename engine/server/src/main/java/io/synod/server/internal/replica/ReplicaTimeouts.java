package io.synod.server.internal.replica;

import io.synod.server.internal.statemachine.ServiceTimeouts;
import java.util.concurrent.TimeUnit;

/**
 * The times that govern a node's health, its hand-overs, the checks of its state, and changes of
 * the members. The heartbeat interval and the election timeout are settings.
 */
public final class ReplicaTimeouts {
  /** A peer that has been silent for this long is down. */
  public static final long PEER_DOWN_NS = ServiceTimeouts.MAX_CLOCK_SAMPLE_AGE_NS;

  /** A node that needs longer than this to apply a chosen instance is not ready. */
  public static final long MAX_LAG_NS = TimeUnit.SECONDS.toNanos(5);

  /** A node becomes ready only well below the limit, so that it does not flap around it. */
  public static final long CAUGHT_UP_NS = TimeUnit.SECONDS.toNanos(1);

  /** A node that has stalled for this long is not ready, whatever it has last published. */
  public static final long MAX_STALL_NS = TimeUnit.SECONDS.toNanos(5);

  /**
   * A node that has stalled for this long fails its liveness probe. It is far longer than an fsync
   * of a busy disk, a full garbage collection or a slow state hash.
   */
  public static final long STUCK_NS = TimeUnit.SECONDS.toNanos(60);

  /** The watchdog logs the stack of a callback that has run for this long. */
  public static final long CALLBACK_TRACE_NS = TimeUnit.SECONDS.toNanos(1);

  /** A burst of output stops waiting for clients that have read nothing for this long. */
  public static final long BURST_READER_SILENCE_NS = TimeUnit.SECONDS.toNanos(1);

  /** How often a leader checks whether a peer would serve better. */
  public static final long HAND_OVER_INTERVAL_NS = TimeUnit.SECONDS.toNanos(1);

  /** In election timeouts: how long a transfer waits to hear of the new leader. */
  public static final int TRANSFER_TIMEOUTS = 4;

  /** How often a node tells a member that it cannot reach its port. */
  public static final long PORT_REPORT_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(250);

  /** A learner repeats its request for a checkpoint after this time. */
  public static final long CHECKPOINT_RETRY_NS = TimeUnit.MILLISECONDS.toNanos(100);

  /** A learner sends its latest hash again after this time. */
  public static final long STATE_HASH_RESEND_NS = TimeUnit.SECONDS.toNanos(1);

  /** A comparison of hashes that differ waits this long for the missing ones. */
  public static final long STATE_HASH_GRACE_NS = TimeUnit.SECONDS.toNanos(10);

  /** A replay waits at most this long for the hash of a live peer that lags. */
  public static final long MAX_LAGGARD_WAIT_NS = TimeUnit.MINUTES.toNanos(5);

  /** How often a dissenting node tells its peers. */
  public static final long DISSENT_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(100);

  /** A peer that has been repaired falls silent, and its last report must not count for ever. */
  public static final long DISSENT_LIFETIME_NS = 10 * DISSENT_INTERVAL_NS;

  /**
   * In election timeouts: the shortest wait of a change. The first shows which members are down,
   * and the second allows a drain.
   */
  public static final int CHANGE_WAIT_TIMEOUTS = 2;

  /** In election timeouts: how long clients are left alone after a drain that led to no change. */
  public static final int CHANGE_BACK_OFF_TIMEOUTS = 4;

  /** In election timeouts: how long a proposed change may take before its outcome is unknown. */
  public static final int CHANGE_SETTLE_TIMEOUTS = 20;

  /** The members stay connected to a removed one for this long after the change has settled. */
  public static final long REMOVED_LINGER_NS = TimeUnit.SECONDS.toNanos(2);

  /** The time that a removed node is given to redirect its clients and answer admin requests. */
  public static final long REMOVED_REDIRECT_NS = TimeUnit.SECONDS.toNanos(1);

  private ReplicaTimeouts() {}

  /**
   * Returns enough time for the detection of a dead leader and two elections. After it, a node
   * without a leader reports that it has no quorum, and a replay without progress has stalled.
   */
  public static long failoverNs(final long electionTimeoutNs) {
    return Math.max(TimeUnit.SECONDS.toNanos(2), 5 * electionTimeoutNs);
  }
}
