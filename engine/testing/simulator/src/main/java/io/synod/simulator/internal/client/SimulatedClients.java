package io.synod.simulator.internal.client;

import io.synod.paxos.Member;
import io.synod.simulator.CommandSource;
import io.synod.simulator.internal.cluster.SimulatedCluster;
import io.synod.simulator.internal.cluster.TraceEvent;
import io.synod.simulator.internal.plan.ClientFeature;
import io.synod.simulator.internal.plan.Fault;
import io.synod.simulator.internal.plan.SeededRandom;
import io.synod.simulator.internal.plan.SimulationPlan;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.agrona.collections.MutableLong;

/** Creates the clients and readers of a simulated cluster, and schedules their duty cycles. */
public final class SimulatedClients implements SimulatedCluster.EventSource {
  private record Event(long dueNs, long order, Runnable action) implements Comparable<Event> {
    @Override
    public int compareTo(final Event other) {
      final int byTime = Long.compare(dueNs, other.dueNs);
      return byTime != 0 ? byTime : Long.compare(order, other.order);
    }
  }

  private static final int BURST_CYCLES = 24;
  private static final long BURST_INTERVAL_NS = SimulationPlan.MILLISECOND / 2;

  private final SimulatedCluster cluster;
  private final SimulationPlan plan;
  private final SeededRandom random;
  private final ClientNetwork network;
  private final NodeContexts contexts;
  private final PriorityQueue<Event> events = new PriorityQueue<>();
  private final List<SimulatedClient> clients = new ArrayList<>();
  private final Set<ClientFeature> features = EnumSet.noneOf(ClientFeature.class);
  private final SimulatedReaders readers;
  private boolean isLivenessPhase;
  private long order;

  public SimulatedClients(
      final SimulatedCluster cluster,
      final SimulationPlan plan,
      final CommandSource commands,
      final CommandSource queries,
      final ClientRecorder recorder,
      final SeededRandom random) {
    this.cluster = cluster;
    this.plan = plan;
    this.random = random;
    network = new ClientNetwork(cluster, plan, this::schedule, random.split());
    contexts = new NodeContexts(plan);
    final Principals principals = new Principals(plan);
    final ClientEnvironment environment =
        new ClientEnvironment(
            cluster,
            plan,
            contexts,
            principals,
            network,
            commands,
            queries,
            recorder,
            features,
            new MutableLong(),
            random);
    for (int i = 0; i < plan.clients(); i++) {
      final SimulatedClient client = new SimulatedClient(environment, i);
      clients.add(client);
      schedule(random.nextLong(plan.thinkNs() + 1), () -> runDutyCycle(client));
    }
    readers = queries == null ? null : new SimulatedReaders(environment, this::schedule);
    if (principals.areAuthenticated() && !plan.faults().isEmpty()) {
      runImpostor(environment, new Impostor(environment));
    }
    if (plan.has(Fault.GREEDY_CLIENT)) {
      runGreedy(new GreedyClient(environment));
    }
  }

  public ClientNetwork network() {
    return network;
  }

  /** Returns the features that the clients have used so far. */
  public Set<ClientFeature> features() {
    return features;
  }

  public NodeContexts contexts() {
    return contexts;
  }

  /**
   * Makes a node's clients send a burst: some after {@code soonNs}, and the others, which stay
   * quiet until then, after {@code lateNs}.
   */
  public void hasten(final int node, final long soonNs, final long lateNs) {
    for (final SimulatedClient client : clients) {
      if (client.wasAdmittedBy(node)) {
        final boolean isLate = random.nextBoolean();
        if (isLate) {
          client.quietUntil(cluster.nowNs() + lateNs);
        }
        hasten(client, isLate ? lateNs : soonNs);
      }
    }
  }

  /**
   * Moves clients from node {@code old} to node {@code next}, where they send a burst.
   *
   * @param withoutReplay true to move all clients, as new processes that do not replay their
   *     unanswered commands; false to move some, which replay them.
   */
  public void desert(final int old, final int next, final boolean withoutReplay) {
    // Quiet clients leave the old leader's highest proposals in place.
    final boolean areQuiet = withoutReplay && random.nextInt(4) > 0;
    for (final SimulatedClient client : clients) {
      if (client.wasAdmittedBy(old) && (withoutReplay || random.nextBoolean())) {
        client.moveTo(next, !withoutReplay);
        client.quietUntil(areQuiet ? cluster.nowNs() + 2 * plan.electionNs() : 0);
        hasten(client, 0);
      }
    }
  }

  /** Makes the clients that are connected to a node close their sessions. */
  public void closeAt(final int node) {
    clients.forEach(client -> client.closeAt(node));
  }

  private void hasten(final SimulatedClient client, final long delayNs) {
    for (int i = 1; i <= BURST_CYCLES; i++) {
      schedule(delayNs + i * BURST_INTERVAL_NS, () -> client.doWork(!isLivenessPhase));
    }
  }

  /** Returns true if any client believes that it is connected to a node. */
  public boolean isConnected(final int node) {
    return clients.stream().anyMatch(client -> client.isConnectedTo(node));
  }

  /** Gives every client more commands to send while the faults last. */
  public void supply(final int commands) {
    clients.forEach(client -> client.supply(commands));
    if (readers != null) {
      readers.supply(commands);
    }
  }

  /** Gives the current endpoints to each client that cannot have heard of any live member. */
  public void rescue(final Predicate<Member> isLiveMember) {
    clients.forEach(client -> client.rescue(isLiveMember));
  }

  /** Gives every client more commands to send. From now on, no client sleeps or crashes. */
  public void extend(final int commands) {
    isLivenessPhase = true;
    clients.forEach(client -> client.extend(commands));
    if (readers != null) {
      readers.extend(commands);
    }
  }

  /** Whether every command that was sent has been answered, and none is left to send. */
  public boolean areDone() {
    for (final SimulatedClient client : clients) {
      if (!client.isDone()) {
        return false;
      }
    }
    return readers == null || readers.areDone();
  }

  @Override
  public long nextDueNs() {
    return events.isEmpty() ? Long.MAX_VALUE : events.peek().dueNs();
  }

  /** Runs the next event. */
  @Override
  public void step() {
    events.remove().action().run();
  }

  private void runDutyCycle(final SimulatedClient client) {
    client.doWork(!isLivenessPhase);
    schedule(plan.thinkNs() / 2 + random.nextLong(plan.thinkNs() + 1), () -> runDutyCycle(client));
  }

  /** Lets an impostor connect from time to time, until the faults stop. */
  private void runImpostor(final ClientEnvironment environment, final Impostor impostor) {
    schedule(
        random.nextLong(2 * plan.clientRetryNs()),
        () -> {
          if (!isLivenessPhase) {
            impostor.connect();
            runImpostor(environment, impostor.hasEnded() ? new Impostor(environment) : impostor);
          }
        });
  }

  private void runGreedy(final GreedyClient client) {
    if (!isLivenessPhase) {
      client.act();
      schedule(random.nextLong(plan.clientRetryNs() / 2), () -> runGreedy(client));
    }
  }

  /** Describes the clients that are not done, one on each line. */
  public String describe() {
    final StringBuilder text = new StringBuilder();
    for (int i = 0; i < clients.size(); i++) {
      if (!clients.get(i).isDone()) {
        text.append("\n  client ").append(i).append(' ').append(clients.get(i).describe());
      }
    }
    return text + (readers == null ? "" : readers.describe());
  }

  public List<SimulatedClient> all() {
    return clients;
  }

  public SimulatedReaders readers() {
    return readers;
  }

  /** Sets the observer that sees commands, queries and their answers when they are sent. */
  public void observer(final Consumer<TraceEvent> observer) {
    network.observer = observer;
  }

  public void schedule(final long delayNs, final Runnable action) {
    events.add(new Event(cluster.nowNs() + delayNs, order++, action));
  }
}
