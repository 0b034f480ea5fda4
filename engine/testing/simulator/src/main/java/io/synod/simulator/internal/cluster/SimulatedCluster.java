package io.synod.simulator.internal.cluster;

import io.synod.paxos.Configuration;
import io.synod.paxos.Member;
import io.synod.paxos.Replica;
import io.synod.paxos.ReplicaSettings;
import io.synod.simulator.internal.plan.SeededRandom;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.IntFunction;

/**
 * The event loop of the simulator. It runs the production code of all nodes on one thread, with
 * simulated time, network and disks. The same seed and the same calls give the same run.
 */
public final class SimulatedCluster {
  /** Signals that the run has reached its event limit or was stopped. */
  public static final class EndOfRun extends RuntimeException {
    private static final long serialVersionUID = 1L;

    EndOfRun() {
      super("the run ends here", null, false, false);
    }
  }

  /** Schedules events outside the nodes, such as the duty cycles of clients. */
  public interface EventSource {
    /** The time of the next event, or {@link Long#MAX_VALUE} if there is none. */
    long nextDueNs();

    /** Runs the next event. */
    void step();
  }

  private record Restart(int nodeId, long dueNs) {}

  private static final int CYCLES_PER_STEP = 16;

  private final SeededRandom random;
  private final SimulatedNetwork network;
  private final Map<Integer, SimulatedNode> nodes = new LinkedHashMap<>();
  private final ConfigurationHistory history;
  private final DatagramLoss datagramLoss = new DatagramLoss();
  private final SimulatedDisk.Factory disks;

  /** The nodes in the order of their creation, including those whose disks were replaced. */
  private final List<SimulatedNode> created = new ArrayList<>();

  /** A copy of {@link #nodes}, so that a node can be added while a caller iterates. */
  private List<SimulatedNode> listed = List.of();

  private final PriorityQueue<Restart> restarts =
      new PriorityQueue<>(Comparator.comparingLong(Restart::dueNs));
  private Consumer<SimulatedNode> onCreated = node -> {};
  private final long tickNs;
  private long nowNs;
  private long nextTickNs;
  private SimulatedNode.AppliedListener applied = (node, instance, ballot, value) -> {};
  private NodeProcess.Factory processes;
  private EventSource clients;
  private Consumer<String> notes = text -> {};
  private boolean gathersArrivals;
  private int boundariesToCrash;
  private CrashSignal atBoundary;
  private CrashSignal inAnswer;
  private long events;
  private long length = Long.MAX_VALUE;
  private volatile boolean isStopped;
  private long fingerprint;

  /**
   * Creates a cluster with in-memory disks. All nodes are down.
   *
   * @param settings returns the settings of a node, given its id.
   * @param isDurable see {@link SimulatedStore#SimulatedStore(boolean)}.
   */
  public SimulatedCluster(
      final Configuration configuration,
      final IntFunction<ReplicaSettings> settings,
      final boolean isDurable,
      final long seed) {
    this(configuration, settings, node -> new SimulatedStore(isDurable), seed);
  }

  public SimulatedCluster(
      final Configuration configuration,
      final IntFunction<ReplicaSettings> settings,
      final SimulatedDisk.Factory disks,
      final long seed) {
    final ReplicaSettings first = settings.apply(configuration.members().get(0).id());
    processes =
        (node, seeded) ->
            new CoreProcess(
                node,
                configuration.indexOf(node.id()) < 0
                    ? node.settingsLike(first)
                    : settings.apply(node.id()),
                seeded);
    this.disks = disks;
    history = new ConfigurationHistory(configuration);
    random = new SeededRandom(seed);
    network = new SimulatedNetwork(this::nowNs, this::node, random.split());
    configuration.members().forEach(member -> create(member.id(), null));
    tickNs = first.retryIntervalNs() / 2;
  }

  /**
   * Adds a node with a blank disk. It is down.
   *
   * @param joined a chosen configuration that has the node as a member. If the cluster already has
   *     a node with this id, that node must be down, and its disk is wiped.
   */
  public SimulatedNode join(final int id, final Configuration joined) {
    final SimulatedNode wiped = nodes.get(id);
    if (wiped == null) {
      return create(id, joined);
    }
    notes.accept("the disk of node " + id + " is wiped");
    forgetRestart(id);
    network.forget(id);
    wiped.disk().close();
    final SimulatedNode node = create(id, joined);
    node.succeed(wiped);
    return node;
  }

  /** Passes every node to a listener: the existing ones now, and later ones when they are added. */
  public void forEachNode(final Consumer<SimulatedNode> listener) {
    listed.forEach(listener);
    onCreated = onCreated.andThen(listener);
  }

  public ConfigurationHistory history() {
    return history;
  }

  /** Returns the latest chosen configuration, which no node may know yet. */
  public Configuration configuration() {
    return history.latest();
  }

  /** Returns the roles that the latest configuration gives to a node with its current disk. */
  public Member member(final int id) {
    return node(id).memberOf(configuration());
  }

  /** Returns the nodes of the latest configuration, in its order. */
  public List<SimulatedNode> members() {
    return configuration().members().stream().map(member -> node(member.id())).toList();
  }

  /** Returns the nodes whose bits are in a set of voters. */
  public List<SimulatedNode> nodesOf(final long bits) {
    return created.stream().filter(node -> (node.bit() & bits) != 0).toList();
  }

  /** Adds a line to the trace. */
  public void note(final String text) {
    notes.accept(text);
  }

  private SimulatedNode create(final int id, final Configuration joined) {
    final SimulatedNode node =
        new SimulatedNode(
            id,
            created.size(),
            history.origin(),
            joined,
            disks.create(id),
            (each, instance, ballot, value) -> applied.onApplied(each, instance, ballot, value),
            this::nowNs,
            random);
    created.add(node);
    nodes.put(id, node);
    listed = List.copyOf(nodes.values());
    onCreated.accept(node);
    return node;
  }

  public SimulatedNetwork network() {
    return network;
  }

  public DatagramLoss datagramLoss() {
    return datagramLoss;
  }

  public SimulatedNode node(final int id) {
    return nodes.get(id);
  }

  /** Returns all nodes in the order in which they became members, including the removed ones. */
  public Collection<SimulatedNode> nodes() {
    return listed;
  }

  /** Returns the simulated time in nanoseconds since the cluster was created. */
  public long nowNs() {
    return nowNs;
  }

  /** Sets the listener for every value that a node applies. */
  public void onApplied(final SimulatedNode.AppliedListener listener) {
    applied = listener;
  }

  /**
   * Runs these processes instead of the bare cores, and enables crashes in the middle of a duty
   * cycle.
   */
  public void run(final NodeProcess.Factory processes, final EventSource clients) {
    this.processes = processes;
    this.clients = clients;
    network.boundary(this::boundary);
    network.halfAnswered(this::halfAnswered);
    forEachNode(node -> node.disk().boundary(this::boundary));
  }

  /**
   * Crashes the process that reaches the n-th boundary from now. A boundary is the point before or
   * after a write, an fsync or a send.
   */
  public void crashAtBoundary(final int boundaries, final CrashSignal signal) {
    boundariesToCrash = boundaries;
    atBoundary = signal;
  }

  /** Crashes the next process that has sent some but not all pages of a promise. */
  public void crashInAnswer(final CrashSignal signal) {
    inAnswer = signal;
  }

  /** Cancels all pending crashes and automatic restarts. */
  public void crashNoMore() {
    boundariesToCrash = 0;
    inAnswer = null;
    restarts.clear();
  }

  /** Sets the listener that receives a description of each start and crash. */
  public void onNote(final Consumer<String> notes) {
    this.notes = notes;
  }

  /** Lets nodes receive several messages before their next duty cycle, as they do under load. */
  public void gatherArrivals() {
    gathersArrivals = true;
  }

  /**
   * Returns the number of events so far: message arrivals, and scheduled duty cycles of nodes and
   * clients.
   */
  public long events() {
    return events;
  }

  /** Ends the run after this many events. {@link #step} then throws {@link EndOfRun}. */
  public void endAfter(final long events) {
    length = events;
  }

  /** Ends the run at its next event. Any thread may call this method. */
  public void stop() {
    isStopped = true;
  }

  /**
   * Returns the trace hash, which covers the progress of every node and is equal for equal runs.
   */
  public long fingerprint() {
    return fingerprint;
  }

  /** Starts every node. */
  public void startAll() {
    listed.forEach(node -> start(node.id()));
  }

  /** Starts a node, which recovers from its disk. A node that is not in service stays down. */
  public void start(final int id) {
    final SimulatedNode node = nodes.get(id);
    if (!node.isInService()) {
      return;
    }
    notes.accept("node " + id + " starts");
    guard(node, () -> node.start(processes, network));
  }

  /** Crashes a node's process. Its disk loses some of the records that were not durable. */
  public void crash(final int id) {
    crash(id, false);
  }

  /**
   * Crashes a node like {@link #crash(int)}. If {@code outOfOrder} is set, the disk may also lose
   * records before one that survives.
   */
  public void crash(final int id, final boolean outOfOrder) {
    notes.accept("node " + id + " crashes");
    forgetRestart(id);
    nodes.get(id).crash(outOfOrder);
  }

  /**
   * Crashes a node's host. The disk may also lose acknowledged votes, so the node must recover its
   * votes after it restarts.
   */
  public void crashHost(final int id) {
    notes.accept("the host of node " + id + " crashes");
    forgetRestart(id);
    nodes.get(id).crashHost(random.nextBoolean());
  }

  /** Pauses or resumes a node's thread. Peer messages that arrive during a pause are lost. */
  public void pause(final int id, final boolean paused) {
    nodes.get(id).paused(paused);
  }

  /** Returns the running node that leads in the highest ballot, or null if there is none. */
  public SimulatedNode leader() {
    SimulatedNode leader = null;
    for (final SimulatedNode node : listed) {
      if (node.isUp()
          && node.replica().status().isLeader()
          && (leader == null
              || node.replica().status().ballot() > leader.replica().status().ballot())) {
        leader = node;
      }
    }
    return leader;
  }

  /**
   * Runs the next event: a restart, a message arrival, a client's duty cycle, or a tick of all
   * nodes.
   */
  public void step() {
    if (events >= length || isStopped) {
      throw new EndOfRun();
    }
    final long clientsDueNs = clients == null ? Long.MAX_VALUE : clients.nextDueNs();
    final long arrivalNs = network.nextDueNs();
    if (restartDueNs() <= Math.min(nextTickNs, Math.min(clientsDueNs, arrivalNs))) {
      nowNs = Math.max(nowNs, restartDueNs());
      restart();
    } else if (arrivalNs <= nextTickNs && arrivalNs <= clientsDueNs) {
      nowNs = Math.max(nowNs, arrivalNs);
      receive(network.take());
    } else if (clientsDueNs <= nextTickNs) {
      nowNs = Math.max(nowNs, clientsDueNs);
      events++;
      clients.step();
    } else {
      nowNs = Math.max(nowNs, nextTickNs);
      nextTickNs = nowNs + tickNs;
      for (final SimulatedNode node : listed) {
        if (node.runs()) {
          events++;
          run(node);
        }
      }
    }
  }

  /** Runs for a duration of simulated time. */
  public void runFor(final long durationNs) {
    final long endNs = nowNs + durationNs;
    while (nextDueNs() <= endNs) {
      step();
    }
    nowNs = endNs;
  }

  /**
   * Runs until a condition holds, testing it after every event.
   *
   * @param timeoutNs the timeout in simulated nanoseconds.
   * @return false if the timeout expired first.
   */
  public boolean runUntil(final BooleanSupplier condition, final long timeoutNs) {
    final long endNs = nowNs + timeoutNs;
    while (!condition.getAsBoolean()) {
      if (nowNs > endNs) {
        return false;
      }
      step();
    }
    return true;
  }

  /** Makes a node campaign until it leads, and returns false if the timeout expires first. */
  public boolean elect(final SimulatedNode node, final long timeoutNs) {
    return runUntil(() -> leadsOrStands(node), timeoutNs);
  }

  /**
   * Returns true if a node is the leader. Otherwise makes it campaign, if it may and is not already
   * doing so.
   */
  public boolean leadsOrStands(final SimulatedNode node) {
    if (node.isUp() && node.replica().status().isLeader() && node == leader()) {
      return true;
    }
    if (node.runs() && !node.replica().status().isRecoveringLeader() && node.mayCampaign()) {
      act(node, () -> node.replica().campaign());
    }
    return false;
  }

  /** Runs every node, and then runs until no message is in flight. */
  public void settle() {
    listed.stream().filter(SimulatedNode::runs).forEach(this::run);
    while (!network.isQuiet()) {
      step();
    }
  }

  /** Hands a message to a node. Its duty cycle may be deferred until more messages have arrived. */
  public void arrive(final SimulatedNode node, final Runnable take) {
    if (gathersArrivals && random.nextBoolean()) {
      guard(node, take);
    } else {
      act(node, take);
    }
  }

  /** Runs an action on a node, followed by its duty cycle. */
  public void act(final SimulatedNode node, final Runnable step) {
    guard(node, step);
    if (node.isUp()) {
      run(node);
    }
  }

  private void run(final SimulatedNode node) {
    guard(
        node,
        () -> {
          int cycles = 0;
          while (cycles < CYCLES_PER_STEP && node.doWork() > 0) {
            cycles++;
          }
        });
    mix(node);
  }

  private void receive(final SimulatedNetwork.Envelope envelope) {
    final SimulatedNode receiver = nodes.get(envelope.to());
    datagramLoss.onArrival(
        new DatagramLoss.PeerLink(envelope.from(), envelope.to(), envelope.stream()),
        () -> deliver(receiver, envelope));
  }

  private void deliver(final SimulatedNode receiver, final SimulatedNetwork.Envelope envelope) {
    events++;
    if (receiver.runs()) {
      if (envelope.message() instanceof Message.FetchSnapshot) {
        receiver.disk().onSnapshotRequested();
      }
      arrive(receiver, () -> receiver.peers().add(envelope));
    }
  }

  /**
   * Restarts a crashed process, as a supervisor would. Messages for its previous incarnation may
   * still arrive.
   */
  private void restart() {
    final int restarted = restarts.remove().nodeId();
    if (!nodes.get(restarted).isUp()) {
      events++;
      start(restarted);
      network.bringBackRecentTo(restarted);
    }
  }

  private long restartDueNs() {
    return restarts.isEmpty() ? Long.MAX_VALUE : restarts.element().dueNs();
  }

  private long nextDueNs() {
    return Math.min(
        Math.min(Math.min(network.nextDueNs(), nextTickNs), restartDueNs()),
        clients == null ? Long.MAX_VALUE : clients.nextDueNs());
  }

  private void guard(final SimulatedNode node, final Runnable step) {
    try {
      step.run();
    } catch (final CrashSignal signal) {
      crash(node.id());
      if (signal.restartDelayNs() != CrashSignal.NEVER) {
        restarts.add(new Restart(node.id(), nowNs + signal.restartDelayNs()));
      }
    }
  }

  /** Cancels the restart that a supervisor has scheduled for a node, if there is one. */
  public void forgetRestart(final int id) {
    restarts.removeIf(restart -> restart.nodeId() == id);
  }

  private void halfAnswered() {
    if (inAnswer != null) {
      final CrashSignal signal = inAnswer;
      inAnswer = null;
      throw signal;
    }
  }

  private void boundary() {
    if (boundariesToCrash > 0 && --boundariesToCrash == 0) {
      throw atBoundary;
    }
  }

  private void mix(final SimulatedNode node) {
    final Replica replica = node.replica();
    fingerprint =
        SeededRandom.mix(
            fingerprint * 31
                + nowNs
                + replica.status().ballot() * 7
                + replica.status().tail() * 131
                + replica.status().chosenThrough() * 17
                + replica.status().appliedThrough() * 1009
                + node.id()
                + (node.isUp() ? 0 : 1));
  }
}
