package io.synod.simulator.internal.fault;

import io.synod.simulator.SimulationFailure;
import io.synod.simulator.internal.client.ClientLoad;
import io.synod.simulator.internal.client.SessionProcess;
import io.synod.simulator.internal.client.SimulatedClient;
import io.synod.simulator.internal.client.SimulatedClients;
import io.synod.simulator.internal.cluster.SimulatedCluster;
import io.synod.simulator.internal.cluster.SimulatedNode;
import io.synod.simulator.internal.node.GroupProcess;
import io.synod.simulator.internal.node.SimulatedWatchdog;
import io.synod.simulator.internal.plan.Fault;
import io.synod.simulator.internal.plan.SeededRandom;
import io.synod.simulator.internal.plan.SimulationPlan;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongPredicate;

/**
 * Injects {@link Fault#SLOW_CALLBACK} after the other faults. A callback below {@code
 * callback.timeout.ms} must cause no election and end no session, and a leader that hangs must be
 * replaced.
 *
 * <p>A callback takes time by running the event loop from within, so its node stays in the middle
 * of a duty cycle while the node's watchdog, its peers and its clients continue.
 */
public final class SlowCallbacks {
  private static final int COMMANDS = 4;

  /** These callbacks follow a node's slow one, while it applies its backlog. */
  private static final int BACKLOG_CALLBACKS = 32;

  private static final long BACKLOG_CALLBACK_NS = 3 * SimulationPlan.MILLISECOND;

  /**
   * A leader that waits for a slow acceptor answers the keep-alives behind a client's commands only
   * every 100 ms. A client waits for three quarters of its timeout, including a round trip.
   */
  private static final long MIN_CLIENT_TIMEOUT_NS = 160 * SimulationPlan.MILLISECOND;

  private static final int MAX_ELECTION_TIMEOUTS = 50;

  private final SimulationPlan plan;
  private final SimulatedCluster cluster;
  private final SimulatedClients clients;
  private final StableLeaderCheck stableLeader;
  private final ClientLoad commands;
  private final SeededRandom random;

  /** The clients that were connected when the slow callback began, and their connection counts. */
  private final Map<SessionProcess, Long> connected = new LinkedHashMap<>();

  /** Counts the callbacks of the affected nodes. The one with number 0 is slow. */
  private int callback;

  private long endNs;
  private boolean isWatching;

  public SlowCallbacks(
      final SimulationPlan plan,
      final SimulatedCluster cluster,
      final SimulatedClients clients,
      final StableLeaderCheck stableLeader,
      final ClientLoad commands) {
    this.plan = plan;
    this.cluster = cluster;
    this.clients = clients;
    this.stableLeader = stableLeader;
    this.commands = commands;
    random = plan.random("slow callbacks");
  }

  /** Runs one scenario. {@code isTerminated} tells if the service has closed a session. */
  public void attempt(final LongPredicate isTerminated) {
    if (!plan.has(Fault.SLOW_CALLBACK)) {
      return;
    }
    stableLeader.awaitLastingLeader();
    final SimulatedNode leader = cluster.leader();
    if (random.nextInt(4) == 0 && stableLeader.isReplaceable(leader)) {
      commitWith(List.of(leader), () -> hang(leader));
    } else {
      final long ballot = stableLeader.leadingBallot();
      final List<SimulatedNode> nodes = drawNodes(leader);
      commitWith(nodes, () -> delay(nodes.size() == 1));
      cluster.runFor(2 * plan.electionNs());
      require(stableLeader.leadingBallot() == ballot, "a slow callback caused an election");
      connected.keySet().removeIf(process -> isTerminated.test(process.sessionId()));
      connected.forEach(this::checkClient);
    }
    stableLeader.awaitLastingLeader();
  }

  /** A slow command holds up every node, and a slow query only one. */
  private List<SimulatedNode> drawNodes(final SimulatedNode leader) {
    final List<SimulatedNode> learners =
        stableLeader.live().stream().filter(node -> node.self().isLearner()).toList();
    return switch (random.nextInt(4)) {
      case 0 -> List.of(leader);
      case 1 -> List.of(learners.get(random.nextInt(learners.size())));
      case 2 -> learners.stream().filter(node -> node != leader).toList();
      default -> learners;
    };
  }

  private void commitWith(final List<SimulatedNode> nodes, final Runnable delay) {
    final List<SimulatedWatchdog> watchdogs =
        nodes.stream().map(node -> GroupProcess.of(node).watchdog()).toList();
    callback = -1 - random.nextInt(COMMANDS);
    watchdogs.forEach(watchdog -> watchdog.delay(delay));
    isWatching = true;
    watch(watchdogs);
    commands.commit(COMMANDS, "a callback was slow");
    isWatching = false;
    watchdogs.forEach(watchdog -> watchdog.delay(() -> {}));
  }

  private void watch(final List<SimulatedWatchdog> watchdogs) {
    if (isWatching) {
      watchdogs.forEach(SimulatedWatchdog::check);
      clients.schedule(SimulatedWatchdog.INTERVAL_NS, () -> watch(watchdogs));
    }
  }

  /** Nested callbacks can only return in reverse order, so those of several nodes end together. */
  private void delay(final boolean isOneNode) {
    if (++callback == 0) {
      final long maxNs = plan.callbackTimeoutNs() - SimulatedWatchdog.INTERVAL_NS;
      endNs = cluster.nowNs() + (random.nextBoolean() ? maxNs : random.nextLong(maxNs));
      cluster.note("a slow callback begins");
      clients.all().stream()
          .map(SimulatedClient::process)
          .filter(process -> process != null && process.core().isConnected())
          .forEach(process -> connected.put(process, expectedConnections(process)));
    } else if (isOneNode && callback > 0 && callback <= BACKLOG_CALLBACKS) {
      endNs = cluster.nowNs() + BACKLOG_CALLBACK_NS;
    }
    if (cluster.nowNs() < endNs) {
      cluster.runFor(endNs - cluster.nowNs());
    }
  }

  private void hang(final SimulatedNode leader) {
    if (++callback == 0) {
      cluster.note("a callback of node " + leader.id() + " hangs");
      final long limitNs = plan.callbackTimeoutNs() + MAX_ELECTION_TIMEOUTS * plan.electionNs();
      require(
          cluster.runUntil(() -> cluster.leader() != leader, limitNs),
          "a leader that hangs was not replaced");
      require(
          GroupProcess.of(leader).watchdog().hasLoggedHang(),
          "a leader was replaced before it logged a hang");
      cluster.runFor(random.nextLong(plan.clientRetryNs()));
    }
  }

  private void checkClient(final SessionProcess process, final long connections) {
    require(!process.hasLostSession(), "a slow callback ended a session");
    require(
        plan.clientRetryNs() < MIN_CLIENT_TIMEOUT_NS || expectedConnections(process) <= connections,
        "a slow callback made a client reconnect");
  }

  /** A relayed client connects once more, as soon as the direct path to the leader works. */
  private static long expectedConnections(final SessionProcess process) {
    return process.core().connectionCount() + (process.core().isRelayed() ? 1 : 0);
  }

  private static void require(final boolean holds, final String violation) {
    if (!holds) {
      throw new SimulationFailure(violation);
    }
  }
}
