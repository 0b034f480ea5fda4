package io.synod.simulator.internal.fault;

import io.synod.paxos.Configuration;
import io.synod.simulator.internal.cluster.Message;
import io.synod.simulator.internal.cluster.SimulatedCluster;
import io.synod.simulator.internal.cluster.SimulatedNode;
import io.synod.simulator.internal.plan.Fault;
import io.synod.simulator.internal.plan.SeededRandom;
import io.synod.simulator.internal.plan.SimulationPlan;
import java.util.HashSet;
import java.util.Set;

/**
 * Corrupts a recent vote on the fragile disk at a moment when the protocol depends on it. Either
 * the fragile node leads and has yet to send the value, or it is the only link between the quorum
 * that chose the value and the quorum that elects the next leader.
 */
final class CorruptVote {
  private final SimulationPlan plan;
  private final SimulatedCluster cluster;
  private final Operator operator;
  private final SeededRandom random;

  CorruptVote(final SimulationPlan plan, final SimulatedCluster cluster, final Operator operator) {
    this.operator = operator;
    this.plan = plan;
    this.cluster = cluster;
    random = plan.random("corrupt vote");
  }

  /** Sometimes injects the fault, and returns true if it has changed the network's conditions. */
  boolean attempt() {
    if (!plan.has(Fault.CORRUPT_VOTE) || plan.fragile() == 0 || random.nextInt(8) != 0) {
      return false;
    }
    final SimulatedNode fragile = cluster.node(plan.fragile());
    if (!fragile.runs() || !cluster.member(fragile.id()).isAcceptor()) {
      return false;
    }
    cluster.network().calm();
    if (random.nextInt(3) == 0) {
      corruptOwnProposal(fragile);
    } else if (cluster.runUntil(() -> cluster.leader() != null, 2 * plan.electionNs())) {
      hideChosenValue(cluster.leader(), fragile);
    }
    return true;
  }

  /** The first Accept is back-pressured or lost, so the leader must read the value again. */
  private void corruptOwnProposal(final SimulatedNode leader) {
    if (!cluster.elect(leader, 2 * plan.electionNs())) {
      return;
    }
    if (random.nextBoolean()) {
      cluster.network().refuses((from, message) -> message instanceof Message.Accept);
    } else {
      cluster.network().filter((from, to, message) -> !(message instanceof Message.Accept));
    }
    corrupt(leader, propose(leader));
    cluster.network().refuses((from, message) -> false).filter((from, to, message) -> true);
    cluster.runFor(2 * plan.heartbeatNs());
  }

  private void hideChosenValue(final SimulatedNode leader, final SimulatedNode fragile) {
    final Configuration configuration = cluster.configuration();
    final Set<Integer> voters = new HashSet<>(Set.of(fragile.id()));
    if (cluster.member(leader.id()).isAcceptor()) {
      voters.add(leader.id());
    }
    cluster.members().stream()
        .filter(node -> !voters.contains(node.id()) && cluster.member(node.id()).isAcceptor())
        .limit(Math.max(0, configuration.quorums().phase2() - voters.size()))
        .toList()
        .forEach(node -> voters.add(node.id()));
    // The voters are not told that the value is chosen.
    cluster
        .network()
        .filter(
            (from, to, message) ->
                from != leader.id() || (voters.contains(to) && message instanceof Message.Accept));
    if (!corrupt(fragile, propose(leader))) {
      return;
    }
    cluster.crash(fragile.id());
    voters.remove(fragile.id());
    cluster.network().filter((from, to, message) -> voters.contains(from) == voters.contains(to));
    cluster.start(fragile.id());
    cluster.runFor(3 * plan.electionNs());
  }

  /** Makes a leader propose an entry that has no effect, and returns the end of its log. */
  private long propose(final SimulatedNode leader) {
    operator.proposeFiller(leader);
    cluster.runFor(plan.retryNs());
    return leader.isUp() ? leader.replica().status().tail() : 0;
  }

  private static boolean corrupt(final SimulatedNode node, final long instance) {
    final boolean isHeld = node.isUp() && node.disk().value(instance) != null;
    if (isHeld) {
      node.disk().corrupt(instance);
    }
    return isHeld;
  }
}
