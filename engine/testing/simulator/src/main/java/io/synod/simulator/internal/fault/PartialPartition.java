package io.synod.simulator.internal.fault;

import io.synod.paxos.Configuration;
import io.synod.paxos.ReplicaCounter;
import io.synod.server.internal.statemachine.ServiceTimeouts;
import io.synod.simulator.SimulationFailure;
import io.synod.simulator.internal.client.ClientLoad;
import io.synod.simulator.internal.cluster.SimulatedCluster;
import io.synod.simulator.internal.cluster.SimulatedNode;
import io.synod.simulator.internal.plan.Fault;
import io.synod.simulator.internal.plan.SeededRandom;
import io.synod.simulator.internal.plan.SimulationPlan;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/**
 * Checks liveness in a lasting partial partition, after the other faults have stopped.
 *
 * <p>One server, the hub, first misses some commands. Then it is linked to just enough acceptors
 * for both quorums. All other links are cut, which gives a star, or are drawn for each direction,
 * which gives chains and old leaders that still reach some of their followers.
 */
public final class PartialPartition {

  private static final int MISSED_COMMANDS = 10;
  private static final int MAX_MISSED_ROUNDS = 3;
  private static final int COMMANDS = 3;
  private static final double MAX_LINK_SHARE = 0.7;

  private final SimulationPlan plan;
  private final Configuration configuration;
  private final SimulatedCluster cluster;
  private final FaultInjector faults;
  private final Set<Integer> dead;
  private final ClientLoad commands;
  private final SeededRandom random;
  private final int quorum;
  private final boolean[][] links;

  public PartialPartition(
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
    configuration = cluster.configuration();
    random = plan.random("partial partition");
    quorum = Math.max(configuration.quorums().phase1(), configuration.quorums().phase2());
    links = new boolean[configuration.members().size()][configuration.members().size()];
  }

  public void attempt() {
    final List<SimulatedNode> servers =
        cluster.members().stream()
            .filter(node -> isHealthy(node.id()) && node != cluster.leader())
            .filter(node -> SimulationPlan.serves(configuration.member(node.id())))
            .toList();
    if (!plan.has(Fault.PARTIAL_PARTITION) || servers.isEmpty()) {
      return;
    }
    final int hub = servers.get(random.nextInt(servers.size())).id();
    final List<Integer> spokes = healthyAcceptorsExcept(hub);
    final int needed = configuration.member(hub).isAcceptor() ? quorum - 1 : quorum;
    if (spokes.size() < needed) {
      return;
    }
    if (spokes.size() >= quorum) {
      fallBehind(cluster.node(hub));
    }
    drawLinks(hub, spokes, needed);
    final List<SimulatedNode> minority =
        cluster.members().stream().filter(node -> !reachesQuorum(node.id())).toList();
    final long elections = elections(minority);
    faults.restrict((from, to, message) -> isLinked(from, to));
    commands.commit(COMMANDS, "a partial partition in which node " + hub + " reaches a quorum");
    new StableLeaderCheck(plan, cluster, faults, dead).awaitLastingLeader();
    offerLeadership(minority);
    if (elections(minority) != elections) {
      throw new SimulationFailure("a node that reaches no quorum started an election: hub=" + hub);
    }
    faults.rejoin();
  }

  /** Partitions the hub, if possible until it lags so far that the others refuse its pre-vote. */
  private void fallBehind(final SimulatedNode hub) {
    final SimulatedNode leader = cluster.leader();
    faults.isolate(hub.id());
    int rounds = 0;
    do {
      commands.commit(MISSED_COMMANDS, "node " + hub.id() + " was partitioned");
    } while (++rounds < MAX_MISSED_ROUNDS
        && leader != null
        && leader.replica().status().chosenThrough()
            <= hub.replica().status().chosenThrough() + plan.window());
  }

  /** Asks the leader to transfer leadership to a node without a quorum, which it must not do. */
  private void offerLeadership(final List<SimulatedNode> minority) {
    final int leader = cluster.leader().id();
    for (final SimulatedNode node : minority) {
      if (node.id() != leader
          && configuration.member(node.id()).isServer()
          && isConnected(leader, node.id())) {
        cluster.runFor(ServiceTimeouts.MAX_CLOCK_SAMPLE_AGE_NS);
        final SimulatedNode current = cluster.node(leader);
        if (current.replica().status().isLeader()) {
          cluster.act(current, () -> current.replica().transferLeadership(node.id()));
          cluster.runFor(2 * plan.electionNs());
        }
        return;
      }
    }
  }

  private void drawLinks(final int hub, final List<Integer> spokes, final int needed) {
    final double share = random.nextBoolean() ? 0 : MAX_LINK_SHARE * random.nextDouble();
    for (final boolean[] row : links) {
      for (int to = 0; to < row.length; to++) {
        row[to] = random.chance(share);
      }
    }
    final int center = configuration.indexOf(hub);
    for (int i = 0; i < needed; i++) {
      final int spoke = configuration.indexOf(spokes.remove(random.nextInt(spokes.size())));
      links[center][spoke] = true;
      links[spoke][center] = true;
    }
  }

  private List<Integer> healthyAcceptorsExcept(final int hub) {
    final List<Integer> ids = new ArrayList<>();
    for (final SimulatedNode node : cluster.members()) {
      if (node.id() != hub
          && isHealthy(node.id())
          && configuration.member(node.id()).isAcceptor()) {
        ids.add(node.id());
      }
    }
    return ids;
  }

  private boolean reachesQuorum(final int id) {
    return configuration.members().stream()
            .filter(member -> member.isAcceptor())
            .filter(member -> member.id() == id || isConnected(id, member.id()))
            .count()
        >= quorum;
  }

  private boolean isHealthy(final int id) {
    return !dead.contains(id) && id != plan.fragile();
  }

  private boolean isConnected(final int one, final int other) {
    return !dead.contains(one)
        && !dead.contains(other)
        && isLinked(one, other)
        && isLinked(other, one);
  }

  private boolean isLinked(final int from, final int to) {
    return configuration.indexOf(from) >= 0
        && configuration.indexOf(to) >= 0
        && links[configuration.indexOf(from)][configuration.indexOf(to)];
  }

  private static long elections(final List<SimulatedNode> nodes) {
    return nodes.stream()
        .filter(SimulatedNode::isUp)
        .mapToLong(node -> node.replica().status().counts().of(ReplicaCounter.ELECTIONS))
        .sum();
  }
}
