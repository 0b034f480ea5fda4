package io.synod.simulator.internal.fault;

import io.synod.paxos.Ballot;
import io.synod.paxos.Configuration;
import io.synod.paxos.Member;
import io.synod.paxos.Quorums;
import io.synod.simulator.SimulationFailure;
import io.synod.simulator.internal.client.ClientLoad;
import io.synod.simulator.internal.cluster.Message;
import io.synod.simulator.internal.cluster.SimulatedCluster;
import io.synod.simulator.internal.cluster.SimulatedNode;
import io.synod.simulator.internal.node.GroupProcess;
import io.synod.simulator.internal.plan.Fault;
import io.synod.simulator.internal.plan.SeededRandom;
import io.synod.simulator.internal.plan.SimulationPlan;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;

/** Injects {@link Fault#SLOW_ELECTION} and {@link Fault#FALSE_CLAIM}, after the other faults. */
public final class ElectionFaults {
  private static final long MILLISECOND = SimulationPlan.MILLISECOND;
  private static final int MAX_SYNCS = 30;
  private static final int FALSE_NUMBER = 1_000;
  private static final long FALSE_INSTANCE = 1L << 50;
  private static final long FALSE_INCARNATION = 1L << 40;

  private final SimulationPlan plan;
  private final SimulatedCluster cluster;
  private final FaultInjector faults;
  private final Set<Integer> dead;
  private final ClientLoad commands;
  private final SeededRandom random;

  public ElectionFaults(
      final SimulationPlan plan,
      final SimulatedCluster cluster,
      final FaultInjector faults,
      final Set<Integer> dead,
      final ClientLoad commands) {
    this.plan = plan;
    this.cluster = cluster;
    this.faults = faults;
    this.dead = dead;
    this.commands = commands;
    random = plan.random("election faults");
  }

  public void attempt() {
    if (plan.has(Fault.SLOW_ELECTION)) {
      electOnSlowDisks();
    }
    if (plan.has(Fault.FALSE_CLAIM)) {
      sendFalseNumbers();
    }
    // The simulated operator acts on what the nodes believe, and cannot tell a false configuration.
    if (plan.has(Fault.FALSE_CLAIM) && !plan.has(Fault.RECONFIGURATION)) {
      makeFalseClaims();
    }
  }

  private void electOnSlowDisks() {
    final long syncNs = (2 + random.nextInt(5)) * plan.electionNs();
    restartAll();
    live().forEach(node -> node.disk().syncDelayNs(syncNs, syncNs + MILLISECOND));
    if (!cluster.runUntil(() -> cluster.leader() != null, MAX_SYNCS * syncNs)) {
      throw new SimulationFailure("no leader is elected on slow disks: syncNs=" + syncNs);
    }
    live().forEach(node -> node.disk().syncDelayNs(MILLISECOND / 10, MILLISECOND));
    commands.commit(1, "the disks were slow");
  }

  /** Repeats a real heartbeat with a distant tail or incarnation, and acknowledges it falsely. */
  private void sendFalseNumbers() {
    final Message.Heartbeat real = awaitHeartbeat();
    if (real == null) {
      return;
    }
    final SimulatedNode leader = cluster.node(Ballot.nodeId(real.ballot()));
    for (final SimulatedNode node : live()) {
      if (node != leader && node.isUp() && leader.isUp()) {
        cluster.act(node, () -> repeatFalsely(real, node));
        cluster.act(
            leader,
            () ->
                leader
                    .replica()
                    .inbox()
                    .onAccepted(node.id(), FALSE_INCARNATION, real.ballot(), real.tail(), 0, 1));
      }
    }
    cluster.runFor(plan.electionNs());
    commands.commit(1, "heartbeats and acknowledgements had false numbers");
  }

  /** Returns the next heartbeat after it has had time to arrive, or null if none is sent. */
  private Message.Heartbeat awaitHeartbeat() {
    final List<Message.Heartbeat> sent = new ArrayList<>();
    faults.restrict(
        (from, to, message) -> {
          if (message instanceof Message.Heartbeat heartbeat
              && heartbeat.sequence() != 0
              && !dead.contains(from)) {
            sent.add(heartbeat);
          }
          return true;
        });
    cluster.runUntil(() -> !sent.isEmpty(), plan.electionNs());
    faults.rejoin();
    cluster.runFor(2 * MILLISECOND);
    return sent.isEmpty() ? null : sent.get(0);
  }

  private void repeatFalsely(final Message.Heartbeat real, final SimulatedNode to) {
    final boolean accuses = random.nextBoolean();
    final long[] incarnations = new long[accuses ? real.incarnations().size() : 0];
    Arrays.fill(incarnations, FALSE_INCARNATION);
    to.replica()
        .inbox()
        .onHeartbeat(
            Ballot.nodeId(real.ballot()),
            real.ballot(),
            real.firstInstanceOfBallot(),
            real.chosenThrough(),
            accuses ? real.tail() : FALSE_INSTANCE,
            real.sequence(),
            incarnations);
  }

  private void makeFalseClaims() {
    // Only a node without a leader considers a claim.
    final int kind = random.nextInt(3);
    if (kind == 0) {
      restartAll();
    } else if (kind == 1) {
      faults.restrict((from, to, message) -> false);
      cluster.runFor(2 * plan.electionNs());
      faults.rejoin();
    }
    final Configuration real = cluster.configuration();
    final int sender = SimulationPlan.draw(real, Member::isProposer, random);
    final Member only = real.member(sender).withRoles(Member.server(sender).roles());
    final Configuration claim =
        new Configuration(
            FALSE_NUMBER,
            FALSE_INSTANCE,
            List.of(only),
            List.of(),
            List.of(),
            Quorums.majority(1),
            real.agreed().withFormatVersion(FALSE_NUMBER),
            real.highestId(),
            0);
    final List<SimulatedNode> deceived =
        live().stream().filter(node -> node.id() != sender).toList();
    for (final SimulatedNode node : deceived) {
      cluster.act(
          node,
          () ->
              node.replica().inbox().onPrepare(sender, Ballot.of(Ballot.MAX_ROUND, sender), 1, 0));
      cluster.act(node, () -> node.replica().inbox().onConfiguration(sender, claim));
    }
    cluster.runFor(plan.electionNs());
    if (deceived.stream()
        .anyMatch(node -> GroupProcess.of(node).group().membership().isReleased())) {
      throw new SimulationFailure("a node may exit because of a false configuration");
    }
    commands.commit(1, "node " + sender + " made false claims");
  }

  private void restartAll() {
    final List<SimulatedNode> live = live();
    live.forEach(node -> cluster.crash(node.id()));
    live.forEach(node -> cluster.start(node.id()));
  }

  private List<SimulatedNode> live() {
    return cluster.members().stream()
        .filter(node -> node.isUp() && !dead.contains(node.id()))
        .toList();
  }
}
