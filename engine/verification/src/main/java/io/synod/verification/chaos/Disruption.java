package io.synod.verification.chaos;

import java.time.Duration;
import java.util.List;

/**
 * A fault with its targets chosen.
 *
 * @param fault the kind.
 * @param hosts ids of the nodes and clients whose process, disk or clock is affected.
 * @param links the affected directions of the network.
 * @param amount the percentage of packets lost, the path MTU in bytes, or the clock step in
 *     seconds.
 * @param duration the minimum time until the fault is healed.
 * @param description for the progress output.
 */
record Disruption(
    Fault fault,
    List<Integer> hosts,
    List<Link> links,
    long amount,
    Duration duration,
    String description) {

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

  private long acceptorsReachedBy(final int server, final Topology topology) {
    return topology.nodes().stream()
        .filter(
            id -> topology.isAcceptor(id) && works(id) && works(server, id) && works(id, server))
        .count();
  }

  /** A node with a wrong wall clock, or one that is falsely reported dead, counts as working. */
  private boolean works(final int node) {
    return fault.action == Fault.Action.STEP_CLOCK
        || fault.action == Fault.Action.FORGE_CRASH
        || !hosts.contains(node);
  }

  /** The cluster must tolerate random packet loss, so a lossy link counts as working. */
  private boolean works(final int from, final int to) {
    return fault.action == Fault.Action.DROP_SOME || !links.contains(new Link(from, to));
  }
}
