package io.synod.simulator.internal.fault;

import io.synod.paxos.Member;
import io.synod.paxos.Quorums;
import io.synod.paxos.Replica;
import io.synod.paxos.ReplicaCounter;
import io.synod.server.internal.statemachine.ServiceTimeouts;
import io.synod.simulator.SimulationFailure;
import io.synod.simulator.internal.client.ClientLoad;
import io.synod.simulator.internal.cluster.Message;
import io.synod.simulator.internal.cluster.SimulatedCluster;
import io.synod.simulator.internal.cluster.SimulatedNode;
import io.synod.simulator.internal.plan.Fault;
import io.synod.simulator.internal.plan.SeededRandom;
import io.synod.simulator.internal.plan.SimulationPlan;
import java.util.List;
import java.util.Set;

/**
 * Injects {@link Fault#CRASH_HINTS}. During the faults, nodes get true and false hints at random.
 * After them, false hints at all nodes must not disturb the leader, and true hints must lead to one
 * early election.
 */
public final class CrashHints {
  private static final long MILLISECOND = SimulationPlan.MILLISECOND;

  /** The longest round trip after the faults have stopped. */
  private static final long ROUND_TRIP_NS = 2 * MILLISECOND;

  private static final int PINGS = 4;

  private final SimulationPlan plan;
  private final SimulatedCluster cluster;
  private final FaultInjector faults;
  private final SeededRandom random;
  private Set<Integer> dead = Set.of();

  public CrashHints(
      final SimulationPlan plan, final SimulatedCluster cluster, final FaultInjector faults) {
    this.plan = plan;
    this.cluster = cluster;
    this.faults = faults;
    random = plan.random("crash hints");
  }

  /** Gives hints about the leaders. Some bypass the detector, on which safety must not depend. */
  public void disturb() {
    if (!plan.has(Fault.CRASH_HINTS)) {
      return;
    }
    final boolean isForged = random.nextInt(3) == 0;
    final boolean isUnverified = random.nextInt(6) == 0;
    for (final SimulatedNode node : cluster.nodes()) {
      final int leader = node.isUp() ? node.replica().status().leaderId() : Replica.NO_LEADER;
      if (leader == Replica.NO_LEADER || random.nextInt(8) == 0) {
        continue;
      }
      if (isUnverified && node.runs()) {
        cluster.act(node, () -> node.replica().onLeaderCrashed());
      } else if (isForged || !cluster.node(leader).isUp()) {
        node.peers().hintCrashOf(leader);
      }
    }
  }

  /** Runs the checks, after the faults have stopped for all nodes that are not in {@code down}. */
  public void check(final Set<Integer> down, final ClientLoad commands) {
    if (!plan.has(Fault.CRASH_HINTS)) {
      return;
    }
    dead = down;
    checkFalseHints("a healthy leader", settle(), () -> {});
    checkHintsBeforeAPause(settle());
    checkSlowLink();
    checkLostPings(settle());
    checkTrueHints(settle(), commands);
    settle();
  }

  private void checkFalseHints(
      final String situation, final SimulatedNode leader, final Runnable afterHints) {
    final List<SimulatedNode> followers = followersOf(leader);
    hintAll(leader);
    afterHints.run();
    if (cluster.runUntil(() -> !followersOf(leader).containsAll(followers), plan.electionNs())) {
      throw new SimulationFailure(
          "a false crash hint about " + situation + " was believed: node=" + leader.id());
    }
  }

  /** All nodes pause, as on a virtual machine, and their first pings are lost. */
  private void checkHintsBeforeAPause(final SimulatedNode leader) {
    checkFalseHints(
        "a paused host",
        leader,
        () -> {
          cluster.pause(leader.id(), true);
          cluster.runFor(MILLISECOND);
          cluster.nodes().forEach(node -> cluster.pause(node.id(), true));
          cluster.runFor(plan.electionNs() / 5);
          cluster.nodes().forEach(node -> cluster.pause(node.id(), false));
        });
  }

  /** The round trip is twice as long as the pings would last on a fast link. */
  private void checkSlowLink() {
    final long delayNs = plan.electionNs() / 12;
    cluster.network().delayNs(delayNs, delayNs);
    cluster.runFor(2 * ServiceTimeouts.CLOCK_PROBE_INTERVAL_NS);
    final SimulatedNode leader = settle();
    // Nodes measure the round trip only to acceptors.
    if (cluster.member(leader.id()).isAcceptor()) {
      checkFalseHints("a distant leader", leader, () -> {});
    }
    cluster.network().delayNs(10_000, MILLISECOND);
    cluster.runFor(2 * ServiceTimeouts.CLOCK_PROBE_INTERVAL_NS);
  }

  /** A node must not give up a leader that it has just heard, even if no ping is answered. */
  private void checkLostPings(final SimulatedNode leader) {
    final List<SimulatedNode> followers = followersOf(leader);
    faults.restrict((from, to, message) -> !(message instanceof Message.ClockProbe));
    hintAll(leader);
    cluster.runUntil(() -> !followersOf(leader).equals(followers), plan.electionNs());
    for (final SimulatedNode node : followers) {
      if (node.replica().status().leaderId() == Replica.NO_LEADER
          && node.replica().status().leaderSilenceNs() < PINGS * (plan.electionNs() / 50)) {
        throw new SimulationFailure("gave up a leader that it had just heard: node=" + node.id());
      }
    }
    faults.rejoin();
  }

  private void checkTrueHints(final SimulatedNode leader, final ClientLoad commands) {
    final List<SimulatedNode> followers = followersOf(leader);
    final List<Member> proposers =
        cluster.configuration().members().stream()
            .filter(member -> member.isProposer() && member.id() != leader.id())
            .toList();
    if (proposers.isEmpty() || !hasQuorum(followers) || !isReady(proposers.get(0), followers)) {
      return;
    }
    final long elections = elections(followers);
    cluster.crash(leader.id());
    hintAll(leader);
    final long limitNs = detectionLimitNs();
    final boolean isEarly = cluster.runUntil(() -> elections(followers) > elections, limitNs);
    // After a long lease, the ordinary timeouts start the election, and those are not staggered.
    final boolean isHintFirst = limitNs < plan.electionNs() - plan.heartbeatNs();
    // In a run with changes, a supervisor may restart the node in time to answer a ping.
    if (!isEarly && !leader.isUp() && isHintFirst) {
      throw new SimulationFailure(
          "a true crash hint caused no early election: node=" + leader.id());
    }
    cluster.runUntil(() -> cluster.leader() != null, plan.electionNs());
    // With shorter timeouts, the second proposer may start before the Prepare of the first arrives.
    if (isEarly
        && isHintFirst
        && plan.electionNs() / 10 > 3 * plan.retryNs() + 2 * ROUND_TRIP_NS
        && elections(followers) > elections + 1) {
      throw new SimulationFailure("a true crash hint caused a duel: node=" + leader.id());
    }
    commands.commit(1, "the leader crashed and all nodes got a hint");
    if (!leader.isUp()) {
      cluster.start(leader.id());
    }
  }

  /** Allows for the lease, the pings and a repeated pre-vote. Each step may wait for a tick. */
  private long detectionLimitNs() {
    final long stepNs = plan.electionNs() / 50 + plan.retryNs() / 2 + MILLISECOND;
    return cluster.configuration().agreed().lease().durationNs()
        + (PINGS + 2) * stepNs
        + 2 * (plan.retryNs() + ROUND_TRIP_NS);
  }

  private boolean hasQuorum(final List<SimulatedNode> nodes) {
    final Quorums quorums = cluster.configuration().quorums();
    return nodes.stream()
            .filter(node -> cluster.member(node.id()).isAcceptor() && node.id() != plan.fragile())
            .count()
        >= Math.max(quorums.phase1(), quorums.phase2());
  }

  private boolean isReady(final Member first, final List<SimulatedNode> followers) {
    final SimulatedNode node = cluster.node(first.id());
    return followers.contains(node) && !node.replica().status().isApplyingPaused();
  }

  /** Waits for a stable leader, and then for a random moment between its heartbeats. */
  private SimulatedNode settle() {
    new StableLeaderCheck(plan, cluster, faults, dead).awaitLastingLeader();
    final SimulatedNode leader = cluster.leader();
    cluster.runFor(random.nextLong(plan.heartbeatNs()));
    return leader;
  }

  private void hintAll(final SimulatedNode leader) {
    live().forEach(node -> node.peers().hintCrashOf(leader.id()));
  }

  private List<SimulatedNode> followersOf(final SimulatedNode leader) {
    return live().stream()
        .filter(node -> node != leader && node.replica().status().leaderId() == leader.id())
        .toList();
  }

  private List<SimulatedNode> live() {
    return cluster.members().stream()
        .filter(node -> node.isUp() && !dead.contains(node.id()))
        .toList();
  }

  private static long elections(final List<SimulatedNode> nodes) {
    return nodes.stream()
        .mapToLong(node -> node.replica().status().counts().of(ReplicaCounter.ELECTIONS))
        .sum();
  }
}
