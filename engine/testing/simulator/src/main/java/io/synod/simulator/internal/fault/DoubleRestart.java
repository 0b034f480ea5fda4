package io.synod.simulator.internal.fault;

import io.synod.paxos.Replica;
import io.synod.simulator.internal.client.SimulatedClients;
import io.synod.simulator.internal.cluster.Message;
import io.synod.simulator.internal.cluster.SimulatedCluster;
import io.synod.simulator.internal.cluster.SimulatedNode;
import io.synod.simulator.internal.plan.SeededRandom;
import io.synod.simulator.internal.plan.SimulationPlan;
import java.util.List;

/**
 * A fault that restarts a node twice in quick succession. The response to a read index request of
 * the first incarnation reaches the second, which has sent the same request and has missed all
 * writes in between. The node must not serve a read from that stale index.
 */
final class DoubleRestart {
  private final SimulationPlan plan;
  private final SimulatedCluster cluster;
  private final SimulatedClients clients;
  private final SeededRandom random;

  DoubleRestart(
      final SimulationPlan plan,
      final SimulatedCluster cluster,
      final SimulatedClients clients,
      final SeededRandom random) {
    this.plan = plan;
    this.cluster = cluster;
    this.clients = clients;
    this.random = random;
  }

  /** Injects the fault if there is a leader and another node that serves reads. */
  void attempt() {
    final SimulatedNode leader = cluster.leader();
    final List<SimulatedNode> others =
        cluster.nodes().stream()
            .filter(node -> node.runs() && node != leader)
            .filter(node -> node.self().isLearner())
            .toList();
    if (leader == null || others.isEmpty() || clients.readers() == null) {
      return;
    }
    final SimulatedNode node = others.get(random.nextInt(others.size()));
    // A reader needs up to five messages to authenticate and send its query.
    final long uptimeNs = plan.heartbeatNs() + 5 * plan.clientDelayNs() + 2 * plan.retryNs();
    final long betweenNs = random.nextLong(plan.electionNs());
    final long answeredNs = cluster.nowNs() + 2 * uptimeNs + betweenNs;
    cluster
        .network()
        .delayNs(10_000, 100_000)
        .faults(0, 0, 0, 0)
        .ordered(false)
        .filter((from, to, message) -> true)
        .clog((from, to, message) -> isAnswer(node, to, message) ? answeredNs : 0);
    clients.network().faults(0, 0);
    restart(node, uptimeNs);
    cluster.runFor(betweenNs);
    cluster
        .network()
        .filter(
            (from, to, message) ->
                to != node.id()
                    || message instanceof Message.Heartbeat
                    || isAnswer(node, to, message));
    restart(node, uptimeNs);
    cluster.runFor(SimulationPlan.MILLISECOND);
  }

  /** Restarts the node and makes a read index request its first request. */
  private void restart(final SimulatedNode node, final long uptimeNs) {
    final long endNs = cluster.nowNs() + uptimeNs;
    if (node.isUp()) {
      cluster.crash(node.id());
    }
    cluster.start(node.id());
    cluster.runUntil(
        () -> node.isUp() && node.replica().status().leaderId() != Replica.NO_LEADER,
        plan.heartbeatNs() + plan.retryNs());
    clients.readers().ask(node.id());
    cluster.runFor(Math.max(0, endNs - cluster.nowNs()));
  }

  private static boolean isAnswer(final SimulatedNode node, final int to, final Message message) {
    return to == node.id() && message instanceof Message.ReadIndex;
  }
}
