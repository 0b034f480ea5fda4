package io.synod.simulator.internal.fault;

import io.synod.simulator.internal.client.SimulatedClients;
import io.synod.simulator.internal.cluster.Message;
import io.synod.simulator.internal.cluster.SimulatedCluster;
import io.synod.simulator.internal.cluster.SimulatedNetwork;
import io.synod.simulator.internal.cluster.SimulatedNode;
import io.synod.simulator.internal.plan.SeededRandom;
import io.synod.simulator.internal.plan.SimulationPlan;
import java.util.List;

/**
 * A fault that restarts a node twice in quick succession. The response to a read index request of
 * the first incarnation reaches the second, which has sent the same request and has missed the
 * latest writes. The node must not serve a read from that stale index.
 */
final class DoubleRestart {
  /** The response is held for this many election timeouts, unless the script releases it first. */
  private static final int MAX_HOLD_ELECTIONS = 10;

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
    final SimulatedNetwork network = cluster.network().calm().ordered(false);
    clients.network().faults(0, 0);
    if (!restart(node)) {
      return;
    }
    final long heldUntilNs = cluster.nowNs() + MAX_HOLD_ELECTIONS * plan.electionNs();
    network.clog((from, to, message) -> isAnswer(node, to, message) ? heldUntilNs : 0);
    read(node);
    network.clog((from, to, message) -> 0);
    if (restart(node)) {
      network.filter(
          (from, to, message) -> to != node.id() || message instanceof Message.Heartbeat);
      cluster.runFor(random.nextLong(plan.electionNs()));
      read(node);
    }
    network.release(node.id());
    cluster.runFor(2 * plan.retryNs());
  }

  /**
   * Restarts the node, and returns true once it has used the read index that ends its replay. Its
   * next request then has the same number in each incarnation.
   */
  private boolean restart(final SimulatedNode node) {
    if (node.isUp()) {
      cluster.crash(node.id());
    }
    cluster.start(node.id());
    return cluster.runUntil(
        () -> node.isUp() && node.replica().reads().readable() > 0, plan.electionNs());
  }

  private void read(final SimulatedNode node) {
    clients.readers().ask(node.id());
    // A reader needs up to five messages to authenticate and send its query.
    cluster.runFor(5 * plan.clientDelayNs() + plan.retryNs());
  }

  private static boolean isAnswer(final SimulatedNode node, final int to, final Message message) {
    return to == node.id() && message instanceof Message.ReadIndex;
  }
}
