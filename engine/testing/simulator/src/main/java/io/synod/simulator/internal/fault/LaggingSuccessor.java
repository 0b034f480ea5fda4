package io.synod.simulator.internal.fault;

import io.synod.paxos.Quorums;
import io.synod.simulator.internal.client.SimulatedClients;
import io.synod.simulator.internal.cluster.Message;
import io.synod.simulator.internal.cluster.SimulatedCluster;
import io.synod.simulator.internal.cluster.SimulatedNode;
import io.synod.simulator.internal.plan.Fault;
import io.synod.simulator.internal.plan.SeededRandom;
import io.synod.simulator.internal.plan.SimulationPlan;
import java.util.List;

/**
 * A fault that elects a lagging server. That server alone has received the old leader's last
 * heartbeat, but lacks the values. It therefore proposes again instances that it soon learns are
 * chosen, from delayed values or from the old leader's snapshot.
 */
final class LaggingSuccessor {
  private static final int MAX_LAG_TIMEOUTS = 8;
  private static final int COMMANDS = 12;

  private final SimulationPlan plan;
  private final SimulatedCluster cluster;
  private final SimulatedClients clients;
  private final SeededRandom random;
  private SimulatedNode old;
  private SimulatedNode next;
  private long heldUntilNs;

  LaggingSuccessor(
      final SimulationPlan plan, final SimulatedCluster cluster, final SimulatedClients clients) {
    this.plan = plan;
    this.clients = clients;
    this.cluster = cluster;
    random = plan.random("lagging successor");
  }

  /** Injects the fault at random, and returns true if it did. */
  boolean attempt() {
    return plan.has(Fault.LAGGING_SUCCESSOR) && random.nextInt(3) == 0 && inject();
  }

  /**
   * Injects the fault as the last one of the run, so that no later event helps the new leader to
   * recover.
   */
  void finish() {
    if (cluster.runUntil(() -> cluster.leader() != null, MAX_LAG_TIMEOUTS * plan.electionNs())) {
      clients.extend(COMMANDS);
      inject();
    }
  }

  /** Injects the fault if two nodes can lead, and returns true if it did. */
  private boolean inject() {
    old = cluster.leader();
    final Quorums quorums = cluster.configuration().quorums();
    if (old == null
        || !old.runs()
        || Math.max(quorums.phase1(), quorums.phase2()) == quorums.acceptors()) {
      return false;
    }
    final List<SimulatedNode> candidates =
        cluster.nodes().stream()
            .filter(node -> node != old && node.runs())
            .filter(node -> SimulationPlan.serves(cluster.member(node.id())))
            .toList();
    if (candidates.isEmpty()) {
      return false;
    }
    next = candidates.get(random.nextInt(candidates.size()));
    cluster
        .network()
        .delayNs(50_000, 50_000)
        .faults(0, 0, 0, 0)
        .ordered(false)
        .clog((from, to, message) -> 0);
    heldUntilNs = cluster.nowNs() + 2 * MAX_LAG_TIMEOUTS * plan.electionNs();
    fallBehind();
    delayVotes();
    informSuccessorOnly();
    takeOver();
    return true;
  }

  /**
   * The successor receives only heartbeats, so it learns how far the log has advanced but gets no
   * values.
   */
  private void fallBehind() {
    cluster
        .network()
        .filter((from, to, message) -> to != next.id() || message instanceof Message.Heartbeat);
    final long lagNs = random.nextLong(MAX_LAG_TIMEOUTS * plan.electionNs());
    cluster.runUntil(
        () ->
            old.replica().prefix().compactedThrough() > next.replica().status().chosenThrough()
                && random.nextInt(64) == 0,
        lagNs);
  }

  /** The acceptors vote for the old leader's proposals, but their answers are delayed. */
  private void delayVotes() {
    final long openNs =
        Math.min(plan.electionNs() / 2, plan.thinkNs() + 2 * plan.clientDelayNs() + plan.retryNs());
    final long answeredNs = cluster.nowNs() + openNs + SimulationPlan.MILLISECOND / 2;
    cluster
        .network()
        .clog(
            (from, to, message) ->
                to == old.id() && message instanceof Message.Accepted ? answeredNs : 0);
    clients.hasten(old.id(), plan.clientDelayNs(), 2 * plan.clientDelayNs());
    cluster.runFor(openNs);
  }

  private void informSuccessorOnly() {
    cluster
        .network()
        .filter(
            (from, to, message) ->
                from != old.id()
                    || (to == next.id()
                        && (message instanceof Message.Heartbeat || isCatchUp(message))))
        .clog((from, to, message) -> to == next.id() && isCatchUp(message) ? heldUntilNs : 0);
    cluster.runFor(plan.heartbeatNs() + 3 * plan.retryNs());
  }

  /**
   * The fetched values arrive after phase 1, but before the successor's reproposals reach the other
   * nodes.
   */
  private void takeOver() {
    final long adoptedNs = next.replica().status().electionTimes().reproposeNs();
    final long proposedNs = cluster.nowNs() + random.nextLong(2 * plan.electionNs());
    cluster
        .network()
        .filter((from, to, message) -> from != old.id() && to != old.id())
        .refuses(
            (from, message) ->
                from == next.id()
                    && message instanceof Message.Accept
                    && cluster.nowNs() < proposedNs);
    cluster.runUntil(
        () ->
            cluster.leadsOrStands(next)
                || next.replica().status().electionTimes().reproposeNs() != adoptedNs,
        2 * plan.electionNs());
    cluster.network().clog((from, to, message) -> 0).release(next.id());
    if (random.nextBoolean()) {
      cluster.network().filter((from, to, message) -> true);
    }
    cluster.runFor(random.nextLong(2 * plan.electionNs()));
    cluster.network().refuses((from, message) -> false);
  }

  private static boolean isCatchUp(final Message message) {
    return message instanceof Message.Learn || message instanceof Message.SnapshotChunk;
  }
}
