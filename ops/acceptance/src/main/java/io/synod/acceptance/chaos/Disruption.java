package io.synod.acceptance.chaos;

import java.time.Duration;
import java.util.List;

/**
 * A fault with its targets chosen.
 *
 * @param hosts ids of the nodes and clients whose process, disk or clock is affected.
 * @param links the affected directions of the network.
 * @param amount the percentage of packets lost, the path MTU in bytes, the clock step in seconds,
 *     the delay of a sync in milliseconds, or the link's rate in kbit/s.
 * @param duration the minimum time until the fault is healed.
 * @param description for the progress output.
 */
record Disruption(
    ChaosFault fault,
    List<Integer> hosts,
    List<Link> links,
    long amount,
    Duration duration,
    String description) {

  /** An election and a commit need about five syncs in a row, and twice as many after a duel. */
  private static final int SYNCS_PER_FAILOVER = 10;

  /** One direction of the network between two hosts. */
  record Link(int from, int to) {}

  /**
   * Whether the cluster must keep committing during this fault. It must if some working server has
   * working links, in both directions, to enough working acceptors to be elected and to commit.
   */
  boolean leavesQuorum(final Topology topology) {
    return topology.nodes().stream()
        .filter(id -> topology.isServer(id) && works(id))
        .anyMatch(server -> acceptorsReachedBy(server, topology) >= topology.quorum());
  }

  /** Returns the longest acceptable gap in commits, which slow disks extend beyond the limit. */
  Duration maxGap(final Duration limit) {
    return fault == ChaosFault.SLOW_DISK ? limit.plusMillis(SYNCS_PER_FAILOVER * amount) : limit;
  }

  private long acceptorsReachedBy(final int server, final Topology topology) {
    return topology.nodes().stream()
        .filter(
            id -> topology.isAcceptor(id) && works(id) && works(server, id) && works(id, server))
        .count();
  }

  /**
   * A node works even if its wall clock is wrong, its disk or its link is slow, or it is reported
   * dead.
   */
  private boolean works(final int node) {
    return fault.action == ChaosFault.Action.STEP_CLOCK
        || fault.action == ChaosFault.Action.FORGE_CRASH
        || fault == ChaosFault.SLOW_DISK
        || fault == ChaosFault.FULL_LINK
        || !hosts.contains(node);
  }

  /** The cluster must tolerate random packet loss, so a lossy link counts as working. */
  private boolean works(final int from, final int to) {
    return fault.action == ChaosFault.Action.DROP_SOME || !links.contains(new Link(from, to));
  }
}
