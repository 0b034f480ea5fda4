package io.synod.simulator.internal.fault;

import io.synod.simulator.SimulationFailure;
import io.synod.simulator.internal.client.ClientLoad;
import io.synod.simulator.internal.client.ClientNetwork;
import io.synod.simulator.internal.client.SessionProcess;
import io.synod.simulator.internal.client.SimulatedClient;
import io.synod.simulator.internal.client.SimulatedClients;
import io.synod.simulator.internal.cluster.SimulatedCluster;
import io.synod.simulator.internal.cluster.SimulatedNode;
import io.synod.simulator.internal.node.GroupProcess;
import io.synod.simulator.internal.plan.Fault;
import io.synod.simulator.internal.plan.SeededRandom;
import io.synod.simulator.internal.plan.SimulationPlan;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.IntPredicate;
import java.util.function.LongPredicate;

/**
 * Partitions clients from the leader, so that followers must relay them.
 *
 * <p>While the other faults are injected, the partition comes and goes. Afterwards it is made to
 * last: the clients must commit commands and keep their sessions, and must return to the direct
 * path when it heals.
 */
public final class UnreachableLeader {
  private static final int COMMANDS = 3;

  /** With a shorter client timeout, the search alone may take as long as a session lives. */
  private static final long MIN_CLIENT_TIMEOUT_NS = 100 * SimulationPlan.MILLISECOND;

  private static final long RETURN_TIMEOUT_NS = 10_000 * SimulationPlan.MILLISECOND;

  private final SimulationPlan plan;
  private final SimulatedCluster cluster;
  private final SimulatedClients clients;

  private final SeededRandom random;

  public UnreachableLeader(
      final SimulationPlan plan, final SimulatedCluster cluster, final SimulatedClients clients) {

    this.plan = plan;
    this.cluster = cluster;
    this.clients = clients;
    random = plan.random("unreachable leader");
  }

  /** Sometimes changes the partition. It must last for many rounds before a client is relayed. */
  public void change() {
    if (!plan.has(Fault.UNREACHABLE_LEADER)
        || random.nextLong(4 * plan.clientRetryNs()) > plan.roundNs()) {
      return;
    }

    final long affected = random.nextBoolean() ? -1 : random.nextLong();
    final SimulatedNode leader = cluster.leader();
    final IntPredicate isUnreachable =
        switch (random.nextInt(4)) {
          case 0 -> node -> false;
          case 1 -> node -> leader != null && node == leader.id();
          default ->
              node -> cluster.node(node).isUp() && cluster.node(node).replica().status().isLeader();
        };
    block((client, node) -> (affected >>> client & 1) != 0 && isUnreachable.test(node));
  }

  /** Heals the partition. */
  public void stop() {
    block((client, node) -> false);
  }

  /**
   * Checks a lasting partition. The other faults must have stopped, and the leader be stable.
   *
   * @param isTerminated tells by its id if the service has closed a session.
   */
  public void attempt(
      final Set<Integer> dead, final ClientLoad load, final LongPredicate isTerminated) {
    final SimulatedNode leader = cluster.leader();
    if (!plan.has(Fault.UNREACHABLE_LEADER) || leader == null || !hasRelay(leader, dead)) {
      return;
    }
    // With a tiny window, the keep-alives of idle sessions can delay the expiry of others.
    final int open = GroupProcess.of(leader).group().applier().sessions().size();
    if (open + processes().stream().filter(Objects::isNull).count() > plan.sessionLimit()) {
      return;
    }
    clients.all().forEach(client -> client.keepSession(true));
    load.commit(1, "the clients began to keep their sessions");
    final List<SessionProcess> before = processes();
    block((client, node) -> node == leader.id());
    final String event = "the clients were partitioned from the leader";
    load.commit(COMMANDS, event);
    cluster.runFor(plan.sessionTimeoutNs() + plan.clientRetryNs());
    load.commit(COMMANDS, event);
    stop();
    load.commit(COMMANDS, "the leader became reachable again");
    if (!cluster.runUntil(this::areAllDirect, RETURN_TIMEOUT_NS)) {
      throw new SimulationFailure("a client is still relayed although it can reach the leader");
    }
    load.commit(COMMANDS, "the clients returned to the direct path");
    if (plan.clientRetryNs() >= MIN_CLIENT_TIMEOUT_NS
        && before.stream()
            .filter(process -> process != null && !processes().contains(process))
            .anyMatch(process -> !isTerminated.test(process.sessionId()))) {
      throw new SimulationFailure("a client lost its session although it could reach a follower");
    }
    clients.all().forEach(client -> client.keepSession(false));
  }

  /** Every client knows the servers, but not necessarily the other members. */
  private boolean hasRelay(final SimulatedNode leader, final Set<Integer> dead) {
    return leader.replica().status().configuration().members().stream()
        .filter(member -> SimulationPlan.serves(member) && member.id() != leader.id())
        .anyMatch(member -> !dead.contains(member.id()) && cluster.node(member.id()).isUp());
  }

  private List<SessionProcess> processes() {
    return clients.all().stream().map(SimulatedClient::process).toList();
  }

  private boolean areAllDirect() {
    return processes().stream().noneMatch(process -> process != null && process.core().isRelayed());
  }

  /** Read-only clients have higher numbers. Each uses one node, so they are not partitioned. */
  private void block(final ClientNetwork.Filter isBlocked) {
    clients
        .network()
        .restrict(
            (client, node) ->
                client < 0 || client >= plan.clients() || !isBlocked.passes(client, node));
  }
}
