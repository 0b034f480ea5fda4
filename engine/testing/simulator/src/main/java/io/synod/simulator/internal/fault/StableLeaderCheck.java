package io.synod.simulator.internal.fault;

import io.synod.paxos.Ballot;
import io.synod.paxos.Configuration;
import io.synod.paxos.Quorums;
import io.synod.simulator.SimulationFailure;
import io.synod.simulator.internal.cluster.SimulatedCluster;
import io.synod.simulator.internal.cluster.SimulatedNode;
import io.synod.simulator.internal.node.GroupProcess;
import io.synod.simulator.internal.plan.SeededRandom;
import io.synod.simulator.internal.plan.SimulationPlan;
import java.util.List;
import java.util.Set;

/**
 * Checks that leadership is stable after the faults have stopped. A reachable leader must stay, and
 * a partitioned node must not depose it when it rejoins.
 */
public final class StableLeaderCheck {
  private static final int STABLE_TIMEOUTS = 3;
  private static final int PARTITION_TIMEOUTS = 2;
  private static final long TIMEOUT_NS = 60_000 * SimulationPlan.MILLISECOND;

  /**
   * A leader notices only after this time that it is no longer slow. Until then, one more pause
   * would make it transfer its leadership.
   */
  private static final long SLOWNESS_CHECK_NS = 1_000 * SimulationPlan.MILLISECOND;

  private final SimulationPlan plan;
  private final Configuration configuration;
  private final SimulatedCluster cluster;
  private final FaultInjector faults;
  private final Set<Integer> dead;
  private long ballot;
  private long sinceNs;

  public StableLeaderCheck(
      final SimulationPlan plan,
      final SimulatedCluster cluster,
      final FaultInjector faults,
      final Set<Integer> dead) {
    this.plan = plan;
    configuration = cluster.configuration();
    this.cluster = cluster;
    this.faults = faults;
    this.dead = dead;
  }

  /** Runs until one leader has led for several election timeouts. */
  public void awaitLastingLeader() {
    ballot = leadingBallot();
    sinceNs = cluster.nowNs();
    if (!cluster.runUntil(this::hasLasted, TIMEOUT_NS)) {
      throw new SimulationFailure(
          "no leader is stable although the faults have stopped: the last one leads in"
              + " ballot="
              + Ballot.format(leadingBallot()));
    }
  }

  /** Partitions a node until its election timeout has expired, and then lets it rejoin. */
  public void isolate(final SeededRandom random) {
    final List<SimulatedNode> dispensable =
        cluster.members().stream().filter(this::isDispensable).toList();
    if (dispensable.isEmpty()) {
      return;
    }
    final SimulatedNode node = dispensable.get(random.nextInt(dispensable.size()));
    faults.isolate(node.id());
    cluster.runFor(PARTITION_TIMEOUTS * plan.electionNs());
    faults.rejoin();
    cluster.runFor(PARTITION_TIMEOUTS * plan.electionNs());
    if (leadingBallot() != ballot) {
      throw new SimulationFailure(
          "a partitioned node deposed the leader when it rejoined: node="
              + node.id()
              + " leader's ballot="
              + Ballot.format(ballot)
              + " now="
              + Ballot.format(leadingBallot()));
    }
  }

  private boolean hasLasted() {
    final long now = leadingBallot();
    if (now != ballot) {
      ballot = now;
      sinceNs = cluster.nowNs();
    }
    if (now != Ballot.NONE && GroupProcess.of(cluster.leader()).group().isSlow()) {
      sinceNs = cluster.nowNs() + SLOWNESS_CHECK_NS;
    }
    return ballot != Ballot.NONE
        && cluster.nowNs() - sinceNs >= STABLE_TIMEOUTS * plan.electionNs();
  }

  long leadingBallot() {
    final SimulatedNode leader = cluster.leader();
    return leader == null ? Ballot.NONE : leader.replica().status().ballot();
  }

  /** Returns true if the other nodes can elect a leader without this one. */
  boolean isReplaceable(final SimulatedNode leader) {
    return hasQuorumWithout(leader)
        && live().stream()
            .anyMatch(node -> node != leader && configuration.member(node.id()).isProposer());
  }

  /** Returns the members for which the faults have stopped. */
  List<SimulatedNode> live() {
    return cluster.members().stream()
        .filter(node -> node.isUp() && !dead.contains(node.id()))
        .toList();
  }

  /**
   * Returns true for a follower that may campaign and that the leader does not need for its
   * quorums.
   */
  private boolean isDispensable(final SimulatedNode node) {
    return !dead.contains(node.id())
        && node != cluster.leader()
        && configuration.member(node.id()).isProposer()
        && hasQuorumWithout(node);
  }

  private boolean hasQuorumWithout(final SimulatedNode node) {
    final Quorums quorums = configuration.quorums();
    final long others =
        configuration.members().stream()
            .filter(member -> member.isAcceptor() && member.id() != node.id())
            .filter(member -> !dead.contains(member.id()) && member.id() != plan.fragile())
            .count();
    return others >= Math.max(quorums.phase1(), quorums.phase2());
  }
}
