package io.synod.simulator.internal.client;

import io.synod.client.ReplyListener;
import io.synod.client.SessionEndedException;
import io.synod.client.internal.core.ClientConfig;
import io.synod.codec.frame.CommandEntry;
import io.synod.paxos.Member;
import io.synod.simulator.internal.cluster.Scheduler;
import io.synod.simulator.internal.cluster.SimulatedCluster;
import io.synod.simulator.internal.cluster.SimulatedNode;
import io.synod.simulator.internal.plan.Addresses;
import io.synod.simulator.internal.plan.SeededRandom;
import io.synod.simulator.internal.plan.SimulationPlan;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Applications that only send queries, of every consistency, each to a random node that has a
 * state. A reader has one read-only client for each node that it has asked.
 */
public final class SimulatedReaders {
  private static final int MAX_READERS = 3;

  /** A reader stays with a paused leader, so that it can ask it when it wakes up. */
  private static final long NODE_TIMEOUT_NS = 2000 * SimulationPlan.MILLISECOND;

  private final ClientEnvironment environment;
  private final Scheduler scheduler;
  private final SimulatedCluster cluster;
  private final SimulationPlan plan;
  private final SeededRandom random;

  private final List<Reader> readers = new ArrayList<>();

  SimulatedReaders(final ClientEnvironment environment, final Scheduler scheduler) {
    this.environment = environment;
    this.scheduler = scheduler;
    cluster = environment.cluster();
    plan = environment.plan();
    random = environment.random();

    for (int i = 1 + random.nextInt(MAX_READERS); i > 0; i--) {
      final Reader reader = new Reader(plan.clients() + i);
      readers.add(reader);
      scheduler.schedule(random.nextLong(plan.thinkNs() + 1), reader::doWork);
    }
  }

  /** Gives every reader more queries to send. */
  void extend(final int queries) {
    readers.forEach(reader -> reader.budget = SimulationPlan.afterFaults(reader.budget) + queries);
  }

  /** Gives every reader more queries to send while the faults last. */
  void supply(final int queries) {
    readers.forEach(reader -> reader.budget += queries);
  }

  /** Makes all readers query one node, even if they are waiting for other results. */
  public void ask(final int node) {
    for (final Reader reader : readers) {
      if (reader.budget > 0) {
        reader.ask(node);
      }
    }
  }

  /** Makes a node that was paused find a query of each connected reader before anything else. */
  public void askAtOnce(final SimulatedNode node) {
    if (node.runs()) {
      environment.network().isInstant = true;
      ask(node.id());
      environment.network().isInstant = false;
      cluster.act(node, () -> {});
    }
  }

  /** Returns true if all readers have had as many results as they were to ask for. */
  boolean areDone() {
    return readers.stream().allMatch(reader -> reader.budget == 0);
  }

  /** Describes the clients of the readers that are not done, one on each line. */
  String describe() {
    return readers.stream()
        .filter(reader -> reader.budget > 0)
        .flatMap(reader -> reader.clients.values().stream())
        .map(
            each ->
                "\n  reader "
                    + each.client
                    + " node="
                    + each.node.id()
                    + " problem="
                    + each.core().connectionProblem())
        .collect(Collectors.joining());
  }

  /** Chooses a node that believes it leads as often as any node. There may be several. */
  private int drawNode() {
    final List<Integer> nodes = environment.nodes(Member::isLearner);
    if (random.nextBoolean()) {
      final List<Integer> leaders =
          nodes.stream()
              .filter(
                  id -> cluster.node(id).isUp() && cluster.node(id).replica().status().isLeader())
              .toList();
      if (!leaders.isEmpty()) {
        return environment.any(leaders);
      }
    }
    return environment.any(nodes);
  }

  private final class Reader {
    private final int client;
    private final Map<Integer, NodeClient> clients = new TreeMap<>();
    private int budget = plan.commandsPerClient();
    private boolean isWaiting;
    private long askedNs;

    Reader(final int client) {
      this.client = client;
    }

    void doWork() {
      if (budget == 0) {
        clients.values().forEach(ClientProcess::close);
        clients.clear();
      } else {
        for (final NodeClient each : clients.values()) {
          each.cancelOverdueQueries();
          each.poll();
        }
        if (!isWaiting || cluster.nowNs() - askedNs >= plan.clientRetryNs()) {
          ask(drawNode());
        }
      }
      scheduler.schedule(plan.thinkNs() / 2 + random.nextLong(plan.thinkNs() + 1), this::doWork);
    }

    void ask(final int node) {
      isWaiting = true;
      askedNs = cluster.nowNs();
      NodeClient target = clients.get(node);
      if (target != null && target.core().isPermanentlyRejected()) {
        throw target.failure("a reader is rejected: " + target.core().connectionProblem() + ":");
      }
      if (target == null || target.isStale()) {
        if (target != null) {
          target.close();
        }
        target = new NodeClient(this, cluster.node(node));
        clients.put(node, target);
      }
      target.hasUnsentQuery = !target.offerQuery();
      target.poll();
    }
  }

  /** A reader's client for one node. */
  private final class NodeClient extends ClientProcess {
    private final Reader reader;
    private final SimulatedNode node;
    private final long incarnation;
    private final long startedNs = cluster.nowNs();
    private boolean hasUnsentQuery;

    NodeClient(final Reader reader, final SimulatedNode node) {
      super(SimulatedReaders.this.environment, reader.client);
      this.reader = reader;
      this.node = node;
      incarnation = node.incarnation();
      final ClientConfig config =
          new ClientConfig(
              Addresses.CLUSTER_ID,
              List.of(Addresses.HOST + ":" + environment.contexts().port(node.id())),
              SimulationPlan.MAX_QUERY_LENGTH,
              8,
              4 * CommandEntry.lengthOf(SimulationPlan.MAX_QUERY_LENGTH),
              Math.min(plan.sessionTimeoutNs() / 4, NODE_TIMEOUT_NS / 2),
              plan.sessionTimeoutNs() / 3,
              NODE_TIMEOUT_NS,
              plan.clientRetryNs(),
              environment.principals().statedName(client),
              null,
              0,
              true,
              true);
      final ReplyListener noReplies =
          (sequence, instance, buffer, offset, length) -> {
            throw failure("a read-only client gets a reply:");
          };
      start(config, noReplies, null, 0);
    }

    /** Returns true if a new client would reach the node sooner than this one. */
    boolean isStale() {
      return incarnation != node.incarnation()
          || (!core().isConnected() && cluster.nowNs() - startedNs >= plan.clientRetryNs());
    }

    @Override
    public void onConnected(final int leaderId, final long ballot) {
      hasUnsentQuery = hasUnsentQuery && !offerQuery();
    }

    @Override
    public void onSessionEnded(final SessionEndedException end) {
      throw failure("a read-only client is told that its session has ended:");
    }

    @Override
    void onQueryCompleted() {
      reader.isWaiting = false;
      reader.budget = Math.max(0, reader.budget - 1);
    }
  }
}
