package io.synod.simulator.internal.fault;

import io.synod.paxos.Configuration;
import io.synod.paxos.Member;
import io.synod.paxos.Quorums;
import io.synod.simulator.internal.client.SimulatedClients;
import io.synod.simulator.internal.cluster.Message;
import io.synod.simulator.internal.cluster.SimulatedCluster;
import io.synod.simulator.internal.cluster.SimulatedNode;
import io.synod.simulator.internal.node.GroupProcess;
import io.synod.simulator.internal.plan.Fault;
import io.synod.simulator.internal.plan.SeededRandom;
import io.synod.simulator.internal.plan.SimulationPlan;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * A fault that creates the worst conditions for reads and leader changes. The leader is partitioned
 * from a quorum, which elects a new leader as early as it may, while clients reach both. Some
 * clients move to the new leader and write there. The old leader may be paused meanwhile, or be
 * re-elected with all its earlier proposals.
 */
final class PartitionedLeader {
  /** The clock rates stay a little within the drift bound, because clocks may also jump. */
  private static final double SLOW = 0.6;

  private static final double FAST = 1.4;

  private static final int ROUNDS = 12;
  private static final int MAX_PADDING = 16;

  /** No session has this id, because it names instance 0. */
  private static final long NO_SESSION = 1;

  /** The time for a message in flight to arrive and be answered. */
  private static final long ARRIVAL_NS = SimulationPlan.MILLISECOND / 2;

  private final SimulationPlan plan;

  private final SimulatedCluster cluster;
  private final SimulatedClients clients;
  private final SeededRandom random;
  private final Set<Integer> side = new HashSet<>();
  private SimulatedNode old;
  private SimulatedNode next;

  PartitionedLeader(
      final SimulationPlan plan,
      final SimulatedCluster cluster,
      final SimulatedClients clients,
      final SeededRandom random) {
    this.plan = plan;

    this.cluster = cluster;
    this.clients = clients;
    this.random = random;
  }

  /** Injects the fault if there is a leader and the other nodes can form quorums without it. */
  void attempt() {
    old = cluster.leader();
    if (old == null || !old.runs() || !drawSides()) {
      return;
    }
    cluster.network().delayNs(10_000, 100_000).faults(0, 0, 0, 0).clog((from, to, message) -> 0);
    clients.network().faults(0, 0);
    if (plan.has(Fault.CLOCK_DRIFT)) {
      cluster.nodes().forEach(node -> rate(node, node == old ? SLOW : FAST));
    }
    switch (random.nextInt(4)) {
      case 0 -> pause();
      case 1 -> rejoin();
      default -> isolate();
    }
  }

  /** Partitions the old leader while readers keep querying it. */
  private void isolate() {
    if (random.nextBoolean()) {
      // The successor's lease grant expires first, so it may campaign before the others may
      // promise.
      partition(Set.of(next.id()));
      cluster.runFor(2 * plan.lease().durationNs() + plan.heartbeatNs());
    }
    holdAnswers(random.nextLong(plan.electionNs()));
    partition(side);
    if (random.nextInt(3) == 0) {
      restartOthers();
    }
    if (isElected(next)) {
      clients.desert(old.id(), next.id(), false);
      for (int i = 0; i < ROUNDS; i++) {
        cluster.runFor(1 + random.nextLong(plan.electionNs() / ROUNDS));
        if (clients.readers() != null) {
          clients.readers().ask(old.id());
        }
      }
      answerLateFetch();
    }
  }

  /** The first news of the new leader is a value that the old one has fetched. */
  private void answerLateFetch() {
    if (old.runs() && old.replica().status().isLeader() && next.isUp() && random.nextBoolean()) {
      final long instance = next.replica().status().chosenThrough();
      cluster
          .network()
          .clog((from, to, message) -> 0)
          .filter(
              (from, to, message) ->
                  side.contains(from) == side.contains(to)
                      || message instanceof Message.FetchChosen
                      || message instanceof Message.Learn);
      cluster.act(
          old,
          () ->
              old.peers()
                  .newEncoder()
                  .fetchChosen(next.id(), Math.max(1, instance), Math.max(1, instance)));
      cluster.runFor(plan.retryNs());
    }
  }

  /**
   * Pauses the old leader from its last heartbeat until the new leader has committed writes. When
   * it resumes, it finds queries first, and then the acknowledgements of that heartbeat.
   */
  private void pause() {
    final long lengthNs = 2 * plan.lease().durationNs() + plan.electionNs();
    final long wakingNs = cluster.nowNs() + plan.heartbeatNs() + plan.retryNs() + lengthNs;
    holdAnswers(lengthNs);
    cluster.pause(old.id(), true);
    cluster.runFor(ARRIVAL_NS);
    partition(side);
    if (isElected(next)) {
      clients.desert(old.id(), next.id(), false);
    }
    cluster.runFor(Math.max(0, wakingNs - ARRIVAL_NS - cluster.nowNs()));
    cluster.pause(old.id(), false);
    if (clients.readers() != null) {
      clients.readers().askAtOnce(old);
    }
    cluster.runFor(2 * ARRIVAL_NS);
  }

  /**
   * The old leader keeps proposing, to higher instances than its successor reaches, and some
   * clients start sending late. New client processes resume those sessions at the successor, just
   * before the old leader is re-elected and proposes its old values again.
   */
  private void rejoin() {
    final long exchangeNs = 2 * plan.clientDelayNs() + plan.retryNs();
    final long lateNs = exchangeNs + random.nextLong(plan.electionNs());
    partition(Set.of());
    clients.supply(plan.clientWindow());
    clients.hasten(old.id(), exchangeNs, lateNs);
    cluster.runFor(exchangeNs);
    partition(side);
    padProposals();
    cluster.runFor(lateNs - exchangeNs + random.nextLong(exchangeNs));
    if (isElected(next)) {
      clients.desert(old.id(), next.id(), true);
      cluster.runUntil(() -> clients.isConnected(next.id()), 2 * exchangeNs);
      if (random.nextBoolean()) {
        // The old leader's proposals then follow the end of their session.
        clients.closeAt(next.id());
        cluster.runFor(plan.clientDelayNs() + ARRIVAL_NS);
      } else if (random.nextInt(4) == 0) {
        cluster.runFor(random.nextLong(exchangeNs));
      }
      partition(Set.of());
      isElected(old);
    }
  }

  /** Fills instances with entries that have no effect, so that late commands get higher ones. */
  private void padProposals() {
    for (int i = Math.min(plan.window() / 2, MAX_PADDING); i > 0 && old.runs(); i--) {
      cluster.act(old, () -> GroupProcess.of(old).group().proposer().expireSession(NO_SESSION));
    }
  }

  /**
   * Chooses the nodes that stay with the old leader. The rest must have both quorums and a node
   * that can lead.
   */
  private boolean drawSides() {
    final Configuration configuration = cluster.configuration();
    side.clear();
    side.add(old.id());
    final Quorums quorums = configuration.quorums();
    int spare = quorums.acceptors() - Math.max(quorums.phase1(), quorums.phase2());
    if (cluster.member(old.id()).isAcceptor()) {
      spare--;
    }
    for (final Member member : configuration.members()) {
      final int needed = member.isAcceptor() ? 1 : 0;
      if (!side.contains(member.id()) && spare >= needed && random.nextInt(3) == 0) {
        side.add(member.id());
        spare -= needed;
      }
    }
    final List<SimulatedNode> candidates =
        cluster.nodes().stream()
            .filter(node -> node.runs() && !side.contains(node.id()))
            .filter(node -> SimulationPlan.serves(cluster.member(node.id())))
            .toList();
    next = candidates.isEmpty() ? null : candidates.get(random.nextInt(candidates.size()));
    return spare >= 0 && next != null;
  }

  private void partition(final Set<Integer> apart) {
    cluster.network().filter((from, to, message) -> apart.contains(from) == apart.contains(to));
  }

  /** Delays the messages that the other nodes send to the old leader. */
  private void holdAnswers(final long lateNs) {
    partition(Set.of());
    final long exchangeNs = plan.heartbeatNs() + plan.retryNs();
    final long untilNs = cluster.nowNs() + exchangeNs + lateNs;
    cluster.network().clog((from, to, message) -> to == old.id() ? untilNs : 0);
    cluster.runFor(exchangeNs);
  }

  private void restartOthers() {
    for (final SimulatedNode node : cluster.nodes()) {
      if (node.isUp() && !side.contains(node.id())) {
        cluster.crash(node.id());
        cluster.start(node.id());
      }
    }
  }

  private boolean isElected(final SimulatedNode node) {
    return cluster.elect(node, 2 * plan.electionNs());
  }

  private void rate(final SimulatedNode node, final double rate) {
    node.clock().rate(cluster.nowNs(), rate);
  }
}
