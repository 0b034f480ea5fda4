package io.synod.simulator.internal.fault;

import io.synod.simulator.internal.client.SimulatedClients;
import io.synod.simulator.internal.cluster.Message;
import io.synod.simulator.internal.cluster.SimulatedCluster;
import io.synod.simulator.internal.cluster.SimulatedNode;
import io.synod.simulator.internal.plan.SeededRandom;
import io.synod.simulator.internal.plan.SimulationPlan;
import java.util.List;

/**
 * A final fault that leaves corrupt records beyond the end of the leader's log.
 *
 * <p>Only one acceptor receives the leader's last proposals. Its host crashes and corrupts them,
 * and that leader never returns. The next leader knows nothing of these instances. It lets the
 * acceptor finish its vote recovery, and then its own host crashes too. The remaining nodes need
 * the acceptor with the corrupt records to elect a leader.
 */
final class TornTailFault {
  private static final int TIMEOUT_MULTIPLIER = 40;
  private static final int COMMANDS = 12;
  private static final int TORN_INSTANCES = 5;

  private final SimulationPlan plan;
  private final SimulatedCluster cluster;
  private final SimulatedClients clients;
  private final SeededRandom random;

  TornTailFault(
      final SimulationPlan plan, final SimulatedCluster cluster, final SimulatedClients clients) {
    this.plan = plan;
    this.clients = clients;
    this.cluster = cluster;
    random = plan.random("torn tail fault");
  }

  /**
   * Injects the fault if the quorums can spare two acceptors. The other faults must have stopped.
   *
   * @param spare the number of acceptors that may fail.
   * @return the id of the leader that must stay down, or 0 if the fault was not injected.
   */
  int attempt(final int spare) {
    final long timeoutNs = TIMEOUT_MULTIPLIER * plan.electionNs();
    if (!cluster.runUntil(() -> cluster.leader() != null && areAllVoting(), timeoutNs)) {
      return 0;
    }
    final SimulatedNode old = cluster.leader();
    final int needed = plan.configuration().member(old.id()).isAcceptor() ? 2 : 1;
    final List<SimulatedNode> candidates =
        cluster.nodes().stream()
            .filter(node -> node != old && node.runs() && node.id() != plan.fragile())
            .toList();
    final List<SimulatedNode> acceptors =
        candidates.stream()
            .filter(node -> plan.configuration().member(node.id()).isAcceptor())
            .toList();
    final long servers =
        candidates.stream()
            .filter(node -> SimulationPlan.serves(plan.configuration().member(node.id())))
            .count();
    if (spare < needed || acceptors.isEmpty() || servers < 2) {
      return 0;
    }
    clients.extend(COMMANDS);
    final SimulatedNode torn = acceptors.get(random.nextInt(acceptors.size()));
    final long known = torn.replica().status().tail();
    proposeTo(old, torn);
    final long newest = torn.replica().status().tail();
    cluster.crashHost(torn.id());
    for (long i = known + 1; i <= newest; i++) {
      if (torn.disk().value(i) != null && random.nextBoolean()) {
        torn.disk().corrupt(i);
      }
    }
    torn.disk().syncDelayNs(SimulationPlan.MILLISECOND / 10, SimulationPlan.MILLISECOND);
    cluster.start(torn.id());
    cluster.network().filter((from, to, message) -> from != old.id() && to != old.id());
    clients.network().cut(0, (client, node) -> false);
    if (cluster.runUntil(() -> isReplaced(old) && areAllVoting(), timeoutNs)) {
      final SimulatedNode next = cluster.leader();
      cluster.crashHost(next.id());
      cluster.start(next.id());
    }
    return old.id();
  }

  /**
   * Delivers the leader's next proposals only to one acceptor, which does not sync them in time.
   */
  private void proposeTo(final SimulatedNode old, final SimulatedNode torn) {
    torn.disk().syncDelayNs(plan.electionNs(), plan.electionNs());
    cluster
        .network()
        .filter(
            (from, to, message) ->
                from != old.id() || to == torn.id() || !(message instanceof Message.Accept));
    clients.hasten(old.id(), plan.clientDelayNs(), 2 * plan.clientDelayNs());
    final long through = torn.replica().status().tail() + TORN_INSTANCES;
    cluster.runUntil(() -> torn.replica().status().tail() >= through, plan.electionNs() / 2);
  }

  private boolean isReplaced(final SimulatedNode old) {
    return cluster.leader() != null && cluster.leader() != old;
  }

  /** A node may be down for a moment during its recovery, and it still lacks its votes then. */
  private boolean areAllVoting() {
    return cluster.nodes().stream()
        .noneMatch(
            node ->
                node.isUp()
                    ? node.replica().status().isRecoveringVotes()
                    : node.disk().mayHaveLostVotes());
  }
}
