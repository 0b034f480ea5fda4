package io.synod.simulator.internal.fault;

import io.synod.server.internal.replica.ReplicaTimeouts;
import io.synod.server.internal.replica.group.ReplicaGroup;
import io.synod.server.internal.replica.health.Handicap;
import io.synod.server.internal.replica.health.NodeHealth;
import io.synod.simulator.SimulationFailure;
import io.synod.simulator.internal.client.ClientLoad;
import io.synod.simulator.internal.cluster.SimulatedCluster;
import io.synod.simulator.internal.cluster.SimulatedNode;
import io.synod.simulator.internal.node.GroupProcess;
import io.synod.simulator.internal.plan.Fault;
import io.synod.simulator.internal.plan.SimulationPlan;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Checks that a leader which cannot serve transfers leadership. Other faults must have stopped. */
public record LeadershipTransferCheck(
    SimulationPlan plan, SimulatedCluster cluster, StableLeaderCheck stable, ClientLoad load) {
  private static final long TIMEOUT_NS = 20_000 * SimulationPlan.MILLISECOND;

  /** Runs the checks that the plan has, if another server could lead. */
  public void attempt() {
    if (plan.has(Fault.PROTOCOL_CUT)) {
      cutTcp();
    }
    if (plan.has(Fault.HUNG_DISK)) {
      hangDisk();
    }
    if (plan.has(Fault.DISSENT)) {
      outvoteLeader();
    }
  }

  private void cutTcp() {
    stable.awaitLastingLeader();
    final SimulatedNode leader = cluster.leader();
    if (hasSuccessor(leader)) {
      cluster.network().cutTcp(leader.id(), false);
      load.commit(1, "the leader lost TCP");
      cluster.network().cutTcp(0, false);
      final NodeHealth health = GroupProcess.of(leader).group().health();
      if (!cluster.runUntil(() -> health.handicap().text().isEmpty(), TIMEOUT_NS)) {
        throw new SimulationFailure("a node whose TCP has returned " + health.handicap().text());
      }
      stable.awaitLastingLeader();
    }
  }

  private void hangDisk() {
    stable.awaitLastingLeader();
    final SimulatedNode leader = cluster.leader();
    if (!hasSuccessor(leader) || !stable.isReplaceable(leader)) {
      return;
    }
    final NodeHealth health = GroupProcess.of(leader).group().health();
    final boolean hasTransferred =
        cluster.runUntil(
            () -> {
              health.onStorageFault("has a disk that hangs");
              return cluster.leader() != null && cluster.leader() != leader;
            },
            TIMEOUT_NS);
    if (!hasTransferred) {
      throw new SimulationFailure("a leader whose disk hangs has not transferred leadership");
    }
    health.onStorageFault("");
    load.commit(1, "the leader's disk hung");
    stable.awaitLastingLeader();
  }

  private void outvoteLeader() {
    stable.awaitLastingLeader();
    final SimulatedNode leader = cluster.leader();
    final List<SimulatedNode> others =
        stable.live().stream()
            .filter(node -> node != leader && cluster.member(node.id()).isServer())
            .toList();
    final long servers =
        cluster.configuration().members().stream()
            .filter(member -> member.isLearner() && member.isProposer())
            .count();
    if (!leader.self().isLearner()
        || others.size() <= servers / 2
        || !stable.isReplaceable(leader)) {
      return;
    }
    dissent(others, 1);
    if (!cluster.runUntil(() -> others.contains(cluster.leader()), TIMEOUT_NS)) {
      throw new SimulationFailure("a leader that a majority contradicts was not replaced");
    }
    checkBarred(leader);
    dissent(others, 0);
    // A report that is still on its way would outvote a node again.
    cluster.runFor(ReplicaTimeouts.DISSENT_LIFETIME_NS);
    dissent(stable.live(), 0);
    load.commit(1, "the leader was outvoted");
    stable.awaitLastingLeader();
  }

  /** The node may have stepped down for the new ballot before it has counted the dissent. */
  private void checkBarred(final SimulatedNode node) {
    final ReplicaGroup group = GroupProcess.of(node).group();
    if (!cluster.runUntil(() -> group.health().handicap() == Handicap.IN_MINORITY, TIMEOUT_NS)) {
      return;
    }
    final CompletableFuture<Long> snapshot = group.takeSnapshot();
    cluster.runUntil(snapshot::isDone, TIMEOUT_NS);
    try {
      node.replica().campaign();
    } catch (final IllegalStateException expected) {
      return;
    }
    throw new SimulationFailure("a node that a majority contradicts may campaign");
  }

  private static void dissent(final List<SimulatedNode> nodes, final long difference) {
    nodes.forEach(node -> GroupProcess.of(node).group().localNode().dissent(difference));
  }

  private boolean hasSuccessor(final SimulatedNode leader) {
    return stable.live().stream()
        .anyMatch(node -> node != leader && cluster.member(node.id()).isServer());
  }
}
