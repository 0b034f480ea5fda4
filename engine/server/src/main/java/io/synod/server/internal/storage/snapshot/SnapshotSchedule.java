package io.synod.server.internal.storage.snapshot;

import io.synod.server.internal.statemachine.CommandApplier;

/**
 * Decides when this node takes a snapshot. Each interval is divided into one turn per node, which
 * staggers the nodes' snapshots. The turns depend only on the log and the cluster time in it, so
 * the nodes agree on them without messages, and no two nodes share a turn.
 */
public final class SnapshotSchedule {

  private final long intervalBytes;
  private final long intervalNs;
  private long bytesPerTurn;
  private long nsPerTurn;
  private int turns;
  private int ownTurn;
  private long logBytes;
  private long nextBytes;
  private long nextNs;
  private boolean hasTime;
  private String trigger = "";

  /**
   * Creates a schedule. An interval of 0 never triggers.
   *
   * @param intervalBytes the growth of the log in which each node takes one snapshot.
   * @param intervalNs the cluster time in which each node takes one snapshot. After a longer idle
   *     period, only the node whose turn is current takes one.
   * @param turns the number of nodes that take snapshots, at least 1.
   * @param ownTurn this node's turn, from 0. If it is {@code turns} or more, the node never has a
   *     turn.
   */
  public SnapshotSchedule(
      final long intervalBytes, final long intervalNs, final int turns, final int ownTurn) {
    this.intervalBytes = intervalBytes;
    this.intervalNs = intervalNs;
    divide(turns, ownTurn);
    start(0, 0);
  }

  /** Divides the intervals among another number of nodes. Call {@link #start} afterwards. */
  public void divide(final int turns, final int ownTurn) {
    this.turns = turns;
    this.ownTurn = ownTurn;
    bytesPerTurn = perTurn(intervalBytes, turns);
    nsPerTurn = perTurn(intervalNs, turns);
  }

  /**
   * Resumes the schedule after a snapshot or a configuration change.
   *
   * @param bytes the length of the log through the snapshot's instance.
   * @param clusterTimeNs the snapshot's cluster time, or 0 if the log had no time yet.
   */
  public void start(final long bytes, final long clusterTimeNs) {
    logBytes = bytes;
    nextBytes = following(bytes, bytesPerTurn);
    hasTime = clusterTimeNs != 0;
    nextNs = hasTime ? following(clusterTimeNs, nsPerTurn) : Long.MAX_VALUE;
  }

  /**
   * Advances the schedule by one applied instance, and returns whether this node should take a
   * snapshot at that instance.
   *
   * @param length the length of the instance's value in bytes.
   * @param clusterTimeNs the cluster time after applying it, or 0 if the log has no time yet.
   */
  public boolean onApplied(final int length, final long clusterTimeNs) {
    logBytes += CommandApplier.INSTANCE_OVERHEAD + length;
    if (!hasTime && clusterTimeNs != 0) {
      // The first timestamp in the log starts the first turn, identically on every node.
      hasTime = true;
      nextNs = following(clusterTimeNs, nsPerTurn);
    }
    if (logBytes < nextBytes && clusterTimeNs < nextNs) {
      return false;
    }
    boolean isOwn = false;
    while (logBytes >= nextBytes) {
      if (isOwn(nextBytes / bytesPerTurn, "because of snapshot.interval.bytes")) {
        isOwn = true;
      }
      nextBytes += bytesPerTurn;
    }

    if (clusterTimeNs >= nextNs) {
      if (isOwn(clusterTimeNs / nsPerTurn, "because of snapshot.interval.ms")) {
        isOwn = true;
      }
      nextNs = following(clusterTimeNs, nsPerTurn);
    }
    return isOwn;
  }

  /**
   * Returns the length of the log in bytes: all values plus a fixed overhead for each instance. It
   * is the same on every node.
   */
  public long logBytes() {
    return logBytes;
  }

  /** Names the setting that has caused this node's last turn, for the log. */
  String trigger() {
    return trigger;
  }

  private boolean isOwn(final long turn, final String cause) {
    final boolean isOwn = turn % turns == ownTurn;
    if (isOwn) {
      trigger = cause;
    }
    return isOwn;
  }

  private static long perTurn(final long interval, final int turns) {
    return interval == 0 ? 0 : Math.max(1, interval / turns);
  }

  private static long following(final long position, final long perTurn) {
    return perTurn == 0 ? Long.MAX_VALUE : (position / perTurn + 1) * perTurn;
  }
}
