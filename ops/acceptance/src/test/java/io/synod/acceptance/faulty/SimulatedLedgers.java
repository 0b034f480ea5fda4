package io.synod.acceptance.faulty;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.acceptance.faulty.FaultyLedger.Hashed;
import io.synod.api.Durability;
import io.synod.api.ReadConsistency;
import io.synod.client.QueryListener;
import io.synod.client.internal.core.ClientCore;
import io.synod.codec.peer.Fitness;
import io.synod.paxos.Configuration;
import io.synod.paxos.Replica;
import io.synod.server.internal.config.NodeConfig;
import io.synod.server.internal.config.NodeIdentity;
import io.synod.server.internal.config.NodeSettings;
import io.synod.server.internal.latency.CommitTracer;
import io.synod.server.internal.node.startup.PackageSettings;
import io.synod.server.internal.replica.group.DivergenceException;
import io.synod.server.internal.replica.group.Environment;
import io.synod.server.internal.replica.group.GroupConfig;
import io.synod.server.internal.replica.group.Interceptor;
import io.synod.server.internal.replica.group.ReplicaGroup;
import io.synod.server.internal.replica.membership.ChangeRequest;
import io.synod.server.internal.replica.membership.Edit;
import io.synod.server.internal.runtime.ErrorLogger;
import io.synod.server.internal.runtime.metrics.Metrics;
import io.synod.server.internal.statemachine.CommandApplier;
import io.synod.server.internal.statemachine.EventSink;
import io.synod.server.internal.statemachine.ReplayPhase;
import io.synod.server.internal.storage.snapshot.SnapshotException;
import io.synod.server.internal.storage.snapshot.SnapshotSettings;
import io.synod.simulator.internal.client.ScriptedClients;
import io.synod.simulator.internal.client.SimulatedClients;
import io.synod.simulator.internal.cluster.CrashSignal;
import io.synod.simulator.internal.cluster.NodeProcess;
import io.synod.simulator.internal.cluster.SimulatedCluster;
import io.synod.simulator.internal.cluster.SimulatedNode;
import io.synod.simulator.internal.cluster.SimulatedStore;
import io.synod.simulator.internal.plan.Addresses;
import io.synod.simulator.internal.plan.SeededRandom;
import io.synod.simulator.internal.plan.SimulationPlan;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import org.agrona.DirectBuffer;

/**
 * Three simulated servers that a test operates step by step. The simulator's checkers would reject
 * a faulty service at once, so only the engine's own checks run here. One client sends commands,
 * another for each node keeps sending stale queries, and a model judges every answer.
 */
final class SimulatedLedgers {
  static final List<Integer> FOUNDERS = List.of(1, 2, 3);

  private static final long MS = SimulationPlan.MILLISECOND;
  private static final long TIMEOUT_NS = 30_000 * MS;

  private final FaultyLedger model = new FaultyLedger(Mistake.NONE, Hashed.OUTPUT);
  private final Set<String> rightStates = new HashSet<>(Set.of(model.state()));
  private final List<String> wrongAnswers = new ArrayList<>();
  private final Queue<String> replies = new ArrayDeque<>();
  private final Map<Integer, AtomicLong> hostFiles = new HashMap<>();
  private final Map<Integer, LedgerProcess> processes = new TreeMap<>();
  private final SimulationPlan plan;
  private final SimulatedCluster cluster;
  private final SimulatedClients events;
  private final ScriptedClients clients;
  private final ClientCore writer;
  private final Hashed hashed;
  private Mistake deployed;
  private long commandNs;
  private long hashIntervalMs = 1000;

  SimulatedLedgers(final Mistake mistake, final Hashed hashed, final long seed) {
    this(Configuration.servers(1, 2, 3), mistake, hashed, seed);
  }

  /** Starts a cluster whose first members are the {@link #FOUNDERS}, with any roles. */
  SimulatedLedgers(
      final Configuration members, final Mistake mistake, final Hashed hashed, final long seed) {
    this.hashed = hashed;
    deployed = mistake.atFirst();
    plan = SimulationPlan.draw(seed).withMembers(members).withFaults(Set.of()).withLoad(0, 8, 0);
    cluster = new SimulatedCluster(plan.origin(), plan::replica, id -> new MarkingStore(), seed);
    events = new SimulatedClients(cluster, plan, null, null, null, plan.random("clients"));
    clients = new ScriptedClients(cluster, plan, events);
    cluster.run(this::createProcess, events);
    cluster.startAll();
    deployed = mistake;
    writer =
        clients.connect(
            FOUNDERS.stream().map(id -> cluster.node(id).address()).toList(),
            (sequence, instance, buffer, offset, length) ->
                replies.add(buffer.getStringWithoutLengthAscii(offset, length)),
            null);
    cluster.nodes().stream().filter(node -> node.self().isLearner()).forEach(this::startReader);
    // The writer is client 0. A reader has the number of its node, and must not move to another.
    events.network().restrict((client, node) -> client == 0 || client == node);
  }

  /** Sets the code of the nodes that start from now on. */
  void deploy(final Mistake mistake) {
    deployed = mistake;
  }

  /** Sets how long a command takes on the nodes that start from now on. */
  void slowDown(final long commandMs) {
    commandNs = commandMs * MS;
  }

  /** Makes the nodes that start from now on leave the requests for checkpoints to their peers. */
  void turnOffHashInterval() {
    hashIntervalMs = 0;
  }

  void runFor(final long durationMs) {
    cluster.runFor(durationMs * MS);
  }

  /** Returns the replies and the answers to queries that the model would not have given. */
  List<String> wrongAnswers() {
    return wrongAnswers;
  }

  Outcome outcome(final int id) {
    return processes.get(id).outcome;
  }

  String error(final int id) {
    return processes.get(id).error;
  }

  FaultyLedger ledger(final int id) {
    return processes.get(id).ledger;
  }

  boolean hasRightState(final int id) {
    return cluster.node(id).isUp() && ledger(id).state().equals(model.state());
  }

  void commit(final int... accounts) {
    for (final int account : accounts) {
      awaitReply(send(account));
    }
  }

  /** Sends a command without waiting, and returns the right reply. */
  String send(final int account) {
    final String expected = model.apply(account);
    rightStates.add(model.state());
    await("an offer", () -> writer.offer(FaultyLedger.command(account, 1), 0, 1) > 0);
    return expected;
  }

  void awaitReply(final String expected) {
    await("a reply", () -> !replies.isEmpty());
    final String reply = replies.remove();
    if (!reply.equals(expected)) {
      wrongAnswers.add(reply);
    }
  }

  void awaitPhase(final int id, final ReplayPhase phase) {
    await("the phase " + phase, () -> phase(id) == phase);
  }

  boolean isReady(final int id) {
    return group(id).health().fitness() == Fitness.READY;
  }

  /** Waits until the log has a hash of all commands. */
  void awaitRecord() {
    await(
        "a recorded hash",
        () -> cluster.leader() != null && isRecorded(group(cluster.leader().id()).applier()));
  }

  /** Waits until each node has stopped, or is live and has applied all that the leader has. */
  void settle() {
    await(
        "the nodes to catch up or stop",
        () -> cluster.nodes().stream().allMatch(node -> !node.isUp() || isLevel(node.id())));
    cluster.runFor(100 * MS);
  }

  /** Waits until a node, which may lack a quorum, has stopped or has exposed its state. */
  void awaitAnswerOrStop(final int id) {
    await("an answer or a stop", () -> !cluster.node(id).isUp() || ledger(id).exposures() > 0);
  }

  /** Asks a follower for a snapshot, and returns whether it has saved one. */
  boolean snapshot(final int id) {
    final CompletableFuture<Long> request = group(id).takeSnapshot();
    await("a snapshot", request::isDone);
    return !request.isCompletedExceptionally();
  }

  /**
   * Cuts off any other leader until an election, whose winner transfers the leadership to this
   * node.
   */
  void failOverTo(final int id) {
    settle();
    final int former = cluster.leader().id();
    if (former != id) {
      isolate(former);
      await("an election", () -> cluster.leader() != null && cluster.leader().id() != former);
      reconnect();
      settle();
      transferTo(id);
    }
  }

  void transferTo(final int id) {
    if (cluster.leader().id() != id) {
      awaitResult(group(cluster.leader().id()).transferLeadership(id));
      await("a transfer", () -> cluster.leader() != null && cluster.leader().id() == id);
    }
  }

  void isolate(final int id) {
    cluster.network().filter((from, to, message) -> from != id && to != id);
  }

  void fillDisk(final int id, final boolean isFull) {
    cluster.node(id).disk().refuses(isFull);
  }

  ReplayPhase phase(final int id) {
    return group(id).replayPhase();
  }

  /** Keeps a node from applying the log, as a long snapshot does, or lets it continue. */
  void holdState(final int id, final boolean isHeld) {
    cluster.node(id).disk().stallsState(isHeld);
    if (isHeld) {
      final CompletableFuture<?> unused = group(id).fullStateHash();
      await("a pause", group(id)::isSnapshotInProgress);
    }
  }

  void reconnect() {
    cluster.network().filter((from, to, message) -> true);
  }

  /** Stops nodes together, and lets each wait for the last hash as a real node does. */
  void stop(final List<Integer> ids) {
    ids.forEach(id -> processes.get(id).beginStop());
    awaitStop(ids);
  }

  void awaitStop(final List<Integer> ids) {
    await("a stop", () -> ids.stream().noneMatch(id -> cluster.node(id).isUp()));
  }

  void crash(final int id) {
    cluster.crash(id);
  }

  void start(final int id) {
    cluster.start(id);
  }

  /** Starts a node, and tempts it to save the state that it is rebuilding. */
  void startAndRequestSnapshot(final int id) {
    start(id);
    final CompletableFuture<Long> unused = group(id).takeSnapshot();
  }

  /** Adds an observer that has no data, and returns its id. It is not started. */
  int addObserver() {
    final int id = cluster.nodes().size() + 1;
    change(new Edit.Add(events.contexts().newAddress(), false));
    final Configuration next = cluster.leader().replica().status().configuration();
    events.contexts().bind(next.member(id));
    cluster.join(id, next);
    return id;
  }

  void change(final Edit... edits) {
    awaitResult(
        group(cluster.leader().id()).changeMembership(ChangeRequest.of(cluster.nowNs(), edits)));
    await("a leader", () -> cluster.leader() != null);
  }

  private static boolean isRecorded(final CommandApplier applier) {
    return applier.checkpoints().matchedThrough() >= applier.lastCallInstance();
  }

  private boolean isLevel(final int id) {
    return cluster.leader() != null
        && group(id).replayPhase() == ReplayPhase.LIVE
        && !group(id).isSnapshotInProgress()
        && group(id).replica().status().appliedThrough()
            == cluster.leader().replica().status().tail();
  }

  private ReplicaGroup group(final int id) {
    return processes.get(id).group;
  }

  private <T> T awaitResult(final CompletableFuture<T> request) {
    await("a request", request::isDone);
    return request.join();
  }

  private void await(final String what, final BooleanSupplier condition) {
    assertTrue(
        cluster.runUntil(condition, TIMEOUT_NS),
        () -> "timed out waiting for " + what + ": " + processes);
  }

  private void startReader(final SimulatedNode node) {
    final ClientCore reader = clients.connect(List.of(node.address()), null, new Answers());
    final DirectBuffer query = FaultyLedger.command(FaultyLedger.AUDIT, 1);
    clients.repeat(
        () -> reader.offerQuery(query, 0, 1, ReadConsistency.STALE, ClientCore.UNTIL_CANCELLED));
  }

  private NodeProcess createProcess(final SimulatedNode node, final SeededRandom random) {
    processes.put(node.id(), new LedgerProcess(node, random));
    return processes.get(node.id());
  }

  /** The node saves only on request, and its other timing is the default or that of the plan. */
  private GroupConfig config(final SimulatedNode node) {
    final NodeConfig config =
        NodeConfig.builder()
            .set(NodeSettings.CLUSTER_ID, Addresses.CLUSTER_ID)
            .set(NodeSettings.NODE_ID, 1)
            .set(
                NodeSettings.MEMBERS,
                FOUNDERS.stream()
                    .map(id -> id + "=" + cluster.node(id).address())
                    .collect(Collectors.joining(",")))
            .set(NodeSettings.DATA_DIR, "simulated")
            .set(NodeSettings.DURABILITY, Durability.DURABLE)
            .set(NodeSettings.MAX_COMMAND_LENGTH, SimulationPlan.MAX_COMMAND_LENGTH)
            .set(NodeSettings.STATE_HASH_INTERVAL_MS, hashIntervalMs)
            .set(NodeSettings.REPLY_BUFFER_LENGTH, 16_384)
            .build()
            .withIdentity(
                new NodeIdentity(Addresses.CLUSTER_ID, node.self(), node.origin(), node.stored()));
    return PackageSettings.group(
        config,
        node.settingsLike(plan.replica(1)),
        new SnapshotSettings(
            Addresses.CLUSTER_ID,
            plan.origin(),
            node.id(),
            0,
            0,
            1024,
            1024,
            2 * plan.retryNs(),
            0,
            0,
            "",
            false),
        node.peers().config(),
        plan.batchLength(),
        plan.clientWindow(),
        Integer.MAX_VALUE);
  }

  /** Stores the chosen prefix with every vote, as the journal does. */
  private static final class MarkingStore extends SimulatedStore {
    MarkingStore() {
      super(true, true);
    }

    @Override
    public long vote(
        final long instance,
        final long ballot,
        final DirectBuffer buffer,
        final int offset,
        final int length) {
      markChosen();
      return super.vote(instance, ballot, buffer, offset, length);
    }
  }

  private final class Answers implements QueryListener {
    @Override
    public void onResult(
        final long number,
        final long instance,
        final DirectBuffer buffer,
        final int offset,
        final int length) {
      final String answer = buffer.getStringWithoutLengthAscii(offset, length);
      if (!rightStates.contains(answer)) {
        wrongAnswers.add(answer);
      }
    }

    @Override
    public void onRejected(final long number, final String reason) {}

    @Override
    public void onTimeout(final long number, final String reason) {}
  }

  /** One run of a node. It keeps one snapshot and no history, so a peer soon falls behind. */
  private final class LedgerProcess implements NodeProcess, ErrorLogger {
    private final SimulatedNode node;
    private final FaultyLedger ledger;
    private final ReplicaGroup group;
    private Outcome outcome = Outcome.RIGHT;
    private String error = "";
    private long stopDeadlineNs = Long.MAX_VALUE;
    private final long costNs = commandNs;
    private long chargedInstance;
    private long busyUntilNs = Long.MIN_VALUE;

    LedgerProcess(final SimulatedNode node, final SeededRandom random) {
      this.node = node;
      ledger =
          new FaultyLedger(
              deployed, hashed, hostFiles.computeIfAbsent(node.id(), id -> new AtomicLong()));
      group =
          new ReplicaGroup(
              config(node),
              ledger,
              new Environment(
                  this::nanoTime,
                  node::wallNs,
                  random.split(),
                  node.peers(),
                  null,
                  events.network().start(node.id()),
                  node.disk(),
                  node.disk().openSnapshots(Addresses.CLUSTER_ID, 1, null),
                  name -> node.disk().createWorker(name, random.split()),
                  EventSink.NONE,
                  node.deploy(deployed.label().hashCode()),
                  new Metrics(),
                  CommitTracer.UNTIMED,
                  this,
                  Interceptor.NONE));
    }

    /** The node reads its clock after each instance, so this charges it for every command. */
    private long nanoTime() {
      busyUntilNs = Math.max(busyUntilNs, node.monotonicNs());
      if (ledger.lastInstance() != chargedInstance) {
        chargedInstance = ledger.lastInstance();
        busyUntilNs += costNs;
      }
      return busyUntilNs;
    }

    void beginStop() {
      group.prepareToStop();
      stopDeadlineNs = node.monotonicNs() + 1000 * MS;
    }

    @Override
    public Replica replica() {
      return group.replica();
    }

    @Override
    public void start(final long nowNs) {
      group.start(nowNs);
    }

    @Override
    public int doWork(final long nowNs) {
      if (stopDeadlineNs != Long.MAX_VALUE && (!group.awaitsLastHash() || nowNs > stopDeadlineNs)) {
        node.store().markChosen();
        node.store().sync();
        throw new CrashSignal();
      }
      if (nanoTime() > node.monotonicNs()) {
        return 0;
      }
      try {
        final int work = node.advanceDisk() + group.doWork(nowNs);
        group.doSlowWork(nowNs);
        node.peers().flush();
        return work;
      } catch (final DivergenceException e) {
        throw end(e.isInReplay() ? Outcome.REPLAY_STOPS : Outcome.DIVERGES, e);
      } catch (final SnapshotException e) {
        throw end(Outcome.LOAD_FAILS, e);
      }
    }

    @Override
    public void onCrash() {
      events.network().onCrash(node.id());
    }

    @Override
    public void onWarning(final String message) {}

    @Override
    public void onError(final String message, final Throwable cause) {
      assertTrue(cause.toString().contains(Mistake.THROWING_SAVE.label()), message + ": " + cause);
    }

    @Override
    public String toString() {
      return outcome
          + " "
          + group.replayPhase()
          + " applied="
          + replica().status().appliedThrough()
          + " "
          + error;
    }

    private CrashSignal end(final Outcome reason, final RuntimeException cause) {
      outcome = reason;
      error = cause.getMessage();
      return new CrashSignal();
    }
  }
}
