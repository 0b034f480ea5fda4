package io.synod.simulator.internal.run;

import io.synod.api.StateMachine;
import io.synod.api.StateMachineException;
import io.synod.api.Throttle;
import io.synod.paxos.Ballot;
import io.synod.server.internal.config.NodeConfig;
import io.synod.simulator.CommandSource;
import io.synod.simulator.OutputInvariant;
import io.synod.simulator.SimulationFailure;
import io.synod.simulator.SimulationResult;
import io.synod.simulator.internal.check.ExecutionCheck;
import io.synod.simulator.internal.check.SafetyChecker;
import io.synod.simulator.internal.check.SimulatedMachine;
import io.synod.simulator.internal.client.ClientRecorder;
import io.synod.simulator.internal.client.Principals;
import io.synod.simulator.internal.client.SimulatedClients;
import io.synod.simulator.internal.cluster.SimulatedCluster;
import io.synod.simulator.internal.cluster.SimulatedDisk;
import io.synod.simulator.internal.cluster.SimulatedNode;
import io.synod.simulator.internal.cluster.SimulatedStore;
import io.synod.simulator.internal.fault.CrashHints;
import io.synod.simulator.internal.fault.DivergedNode;
import io.synod.simulator.internal.fault.ElectionFaults;
import io.synod.simulator.internal.fault.FaultInjector;
import io.synod.simulator.internal.fault.LeadershipTransferCheck;
import io.synod.simulator.internal.fault.Operator;
import io.synod.simulator.internal.fault.PartialPartition;
import io.synod.simulator.internal.fault.RolledBackDisk;
import io.synod.simulator.internal.fault.SlowCallbacks;
import io.synod.simulator.internal.fault.SlowSeries;
import io.synod.simulator.internal.fault.StableLeaderCheck;
import io.synod.simulator.internal.fault.UnreachableLeader;
import io.synod.simulator.internal.fault.WrongClock;
import io.synod.simulator.internal.history.AppliedCommand;
import io.synod.simulator.internal.history.AppliedEvent;
import io.synod.simulator.internal.history.History;
import io.synod.simulator.internal.history.LinearizabilitySearch;
import io.synod.simulator.internal.history.LogOrderCheck;
import io.synod.simulator.internal.history.Operation;
import io.synod.simulator.internal.history.SearchResult;
import io.synod.simulator.internal.history.Violation;
import io.synod.simulator.internal.node.EventfulMachine;
import io.synod.simulator.internal.node.GroupProcess;
import io.synod.simulator.internal.node.VersionedMachine;
import io.synod.simulator.internal.plan.Fault;
import io.synod.simulator.internal.plan.SeededRandom;
import io.synod.simulator.internal.plan.SimulationPlan;
import io.synod.simulator.internal.plan.Workload;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * One run of a simulated cluster with clients. It injects the faults of its plan while checking
 * safety continuously. It then stops the faults for at least a quorum of nodes and checks liveness.
 * Finally it checks the clients' history for linearizability. The same plan always gives the same
 * run.
 */
public final class SimulationRun {
  private static final int LAST_COMMANDS = 3;

  private record Sent(long session, long sequence) {}

  private static final int LAST_TIMERS = 4;
  private static final long MAX_TIMER_WAIT_NS = 10_000 * SimulationPlan.MILLISECOND;

  /** A snapshot may delay a timer by this long. */
  private static final long TIMER_GRACE_NS = 400 * SimulationPlan.MILLISECOND;

  private static final long LIVENESS_NS = 60_000 * SimulationPlan.MILLISECOND;

  private final SimulationPlan plan;
  private final SeededRandom random;
  private final SimulatedCluster cluster;
  private final SimulatedClients clients;
  private final SafetyChecker checker;
  private final FaultInjector faults;
  private final UnreachableLeader unreachableLeader;
  private final CrashHints crashHints;
  private final SlowSeries slowSeries;
  private final LogOrderCheck logOrder;
  private final SnapshotDiagnosis diagnosis;
  private final Principals principals;
  private final LinearizabilitySearch<?> search;
  private final History history = new History();
  private final Map<Sent, Integer> operations = new HashMap<>();
  private final Set<Integer> dead = new HashSet<>();
  private final Map<String, Long> endedMetrics = new HashMap<>();
  private Function<StateMachine, Throttle> throttles;
  private byte[] invalidOutput;
  private long replies;
  private long repliesHash;
  private boolean isInconclusive;

  /**
   * Creates a run of the plan's workload with in-memory disks.
   *
   * @throws IllegalArgumentException if the plan has no workload.
   */
  public SimulationRun(final SimulationPlan plan) {
    this(plan, node -> new SimulatedStore(plan));
  }

  /**
   * Creates a run of a user's state machine, ignoring the plan's workload.
   *
   * @param machines supplies a state machine in its initial state.
   * @param queries the source of queries, or null if clients send only commands.
   * @param invariant returns a description of the violation in a state, or null if the state is
   *     valid. It is called on every node after every instance.
   */
  public SimulationRun(
      final SimulationPlan plan,
      final Supplier<? extends StateMachine> machines,
      final CommandSource commands,
      final CommandSource queries,
      final Function<StateMachine, String> invariant) {
    this(
        plan.withWorkload(null),
        machines,
        commands,
        queries,
        invariant,
        null,
        node -> new SimulatedStore(plan));
  }

  /**
   * Creates a run of the plan's workload on the caller's disks, which are closed when the run ends.
   */
  public SimulationRun(final SimulationPlan plan, final SimulatedDisk.Factory disks) {
    this(plan, disks, UnaryOperator.identity());
  }

  /**
   * Creates a run on the caller's disks, with commands that the caller may alter.
   *
   * @param commands wraps the source of the workload's commands.
   */
  public SimulationRun(
      final SimulationPlan plan,
      final SimulatedDisk.Factory disks,
      final UnaryOperator<CommandSource> commands) {
    this(
        plan,
        workloadMachines(plan),
        commands.apply(commandsOf(plan)),
        plan.workload().queries(),
        machine -> null,
        plan.workload().search(plan.clients() * plan.commandsPerClient()),
        disks);
  }

  private SimulationRun(
      final SimulationPlan plan,
      final Supplier<? extends StateMachine> machines,
      final CommandSource commands,
      final CommandSource queries,
      final Function<StateMachine, String> invariant,
      final LinearizabilitySearch<?> search,
      final SimulatedDisk.Factory disks) {
    this.plan = plan;
    this.search = search;
    principals = new Principals(plan);
    random = new SeededRandom(SeededRandom.mix(plan.seed()));
    cluster = new SimulatedCluster(plan.origin(), plan::replica, disks, random.nextLong());
    if (plan.gathersArrivals()) {
      cluster.gatherArrivals();
    }
    final int release = machines.get().declaration().maxVersion();
    cluster.forEachNode(node -> node.release(release));
    checker = new SafetyChecker(plan, cluster);
    clients =
        new SimulatedClients(cluster, plan, commands, queries, new Recorder(), random.split());
    cluster.run(
        (node, seeded) ->
            newProcess(
                node,
                new SimulatedMachine(
                    node.id(),
                    plan,
                    machinesOf(node.release(), machines),
                    invariant,
                    checker.executions()),
                seeded),
        clients);
    faults = new FaultInjector(plan, cluster, clients, checker, random.split());
    unreachableLeader = new UnreachableLeader(plan, cluster, clients);
    crashHints = new CrashHints(plan, cluster, faults);
    slowSeries = new SlowSeries(plan, cluster, clients);
    logOrder =
        new LogOrderCheck(machines, principals::name, plan.origin().agreed().applicationVersion());
    diagnosis =
        new SnapshotDiagnosis(
            machines, invariant, principals::name, plan.origin().agreed().applicationVersion());
  }

  /** Adds a user's invariant. Call this method before {@link #run}. */
  public void check(final String name, final OutputInvariant invariant) {
    final ExecutionCheck executions = checker.executions();
    executions.observe(
        (command, reply) ->
            require(
                name,
                reply,
                () ->
                    invariant.onReply(
                        executions.principal(command.session()),
                        command.command().clone(),
                        reply.clone())));
    checker.feed().observe(event -> require(name, event, () -> invariant.onEvent(event.clone())));
  }

  /** Lets the state machine throw these exceptions. Call this method before {@link #run}. */
  public void allow(final Class<? extends Throwable> type) {
    checker.executions().expect(type::isInstance);
  }

  /** Fails the run if a callback throws an allowed exception after it has changed the state. */
  public void forbidPartialChanges() {
    checker.executions().forbidPartialChanges();
  }

  /** Gives each node its state machine's throttle. Call this method before {@link #run}. */
  public void throttle(final Function<StateMachine, Throttle> ofMachine) {
    throttles = ofMachine;
  }

  private GroupProcess newProcess(
      final SimulatedNode node, final SimulatedMachine machine, final SeededRandom seeded) {
    final NodeConfig config =
        clients.contexts().of(node, throttles == null ? null : machine.throttle(throttles));
    return new GroupProcess(
        node, plan, config, machine, checker, clients.network(), endedMetrics, seeded);
  }

  private void require(final String name, final byte[] output, final BooleanSupplier holds) {
    RuntimeException thrown = null;
    try {
      if (holds.getAsBoolean()) {
        return;
      }
    } catch (final RuntimeException ex) {
      thrown = ex;
    }
    invalidOutput = output;
    throw new SimulationFailure(
        "an invariant does not hold: "
            + name
            + (thrown == null ? "" : ", which threw " + thrown)
            + ": output="
            + Operation.show(output),
        thrown);
  }

  public SimulatedCluster cluster() {
    return cluster;
  }

  /**
   * The nodes' metrics at the end of the run by {@code Metric.key()}, summed over all nodes and
   * incarnations.
   */
  public Map<String, Long> metrics() {
    return endedMetrics;
  }

  /** Returns the number of configuration changes that have been chosen so far. */
  public int changes() {
    return cluster.configuration().number() - 1;
  }

  public FaultInjector faults() {
    return faults;
  }

  public SimulatedClients clients() {
    return clients;
  }

  /** Returns the clients' history so far. */
  public History history() {
    return history;
  }

  /** Returns the commands, queries and replies whose bytes a failure message may quote. */
  public Stream<byte[]> named() {
    return Stream.concat(
            history.operations().stream()
                .flatMap(operation -> Stream.of(operation.command(), operation.reply())),
            Stream.concat(
                checker.executions().diverged().stream(), Stream.ofNullable(invalidOutput)))
        .filter(bytes -> bytes != null && bytes.length > 0);
  }

  /**
   * Describes up to {@code max} of the last commands, timers and session events that any node
   * applied, in log order and one per element.
   */
  public List<String> lastApplied(final int max, final Function<byte[], String> formatter) {
    final ExecutionCheck executions = checker.executions();
    return LastCalls.tail(
        executions.log(), executions.events(), executions::principal, formatter, max);
  }

  /**
   * Lists every command with its reply, and the state hashes of a user's state machine, in log
   * order.
   */
  public List<String> account() {
    final List<String> lines = new ArrayList<>();
    final Map<Long, Long> states = checker.states().hashes();
    long instance = 0;
    for (final AppliedCommand command : checker.executions().log()) {
      if (command.instance() != instance && instance > 0) {
        lines.add("instance=" + instance + " state=" + states.get(instance));
      }
      instance = command.instance();
      final byte[] reply = checker.executions().reply(command);
      lines.add(command + " -> " + Operation.show(reply) + " hash=" + Arrays.hashCode(reply));
    }
    lines.add("instance=" + instance + " state=" + states.get(instance));
    return lines;
  }

  /**
   * Runs the simulation and all checks.
   *
   * @throws SimulationFailure if a check fails. The message names the rule and the plan.
   */
  public SimulationResult run() {
    try {
      cluster.endAfter(plan.length());
      try {
        cluster.startAll();
        injectFaults();
        heal();
      } catch (final SimulatedCluster.EndOfRun ex) {
        // A truncated run is checked as far as it got.
      }
      faults.admin().checkAnswers();
      faults.operator().requests().checkAnswers();
      checkHistory();
      checkActivations();
      cluster.nodes().stream()
          .filter(SimulatedNode::isUp)
          .forEach(node -> GroupProcess.of(node).addMetricsTo(endedMetrics));
    } catch (final RuntimeException | AssertionError thrown) {
      throw report(thrown instanceof StateMachineException ? thrown.getCause() : thrown);
    } finally {
      cluster.nodes().forEach(node -> node.disk().close());
    }
    return new SimulationResult(
        plan.seed(),
        SeededRandom.mix(cluster.fingerprint() + repliesHash),
        cluster.events(),
        cluster.nowNs(),
        checker.chosenCount(),
        replies,
        isInconclusive);
  }

  /** Ends the run early. Its history so far is still checked. Any thread may call this method. */
  public void stop() {
    cluster.stop();
  }

  /** A faulty snapshot replaces the symptom in the report, because that would mislead. */
  private SimulationFailure report(final Throwable symptom) {
    final String when =
        "\n  at " + cluster.nowNs() / SimulationPlan.MILLISECOND + " ms of the run " + plan;
    final ExecutionCheck executions = checker.executions();
    final SimulationFailure cause =
        plan.hasCustomWorkload()
            ? diagnosis.find(history, executions.log(), executions.events())
            : null;
    if (cause != null) {
      return new SimulationFailure(cause.getMessage() + when, cause);
    }
    final String parted = checker.states().parted();
    return new SimulationFailure(
        (symptom instanceof SimulationFailure ? symptom.getMessage() : symptom.toString())
            + (parted.isEmpty() ? "" : "\n  " + parted)
            + when,
        symptom);
  }

  private Supplier<? extends StateMachine> machinesOf(
      final int release, final Supplier<? extends StateMachine> machines) {
    return plan.has(Fault.UPGRADE) && !plan.hasCustomWorkload()
        ? () -> new VersionedMachine(workloadMachine(plan, release), release)
        : machines;
  }

  private static Supplier<StateMachine> workloadMachines(final SimulationPlan plan) {
    final AtomicInteger serial = new AtomicInteger();
    return () -> workloadMachine(plan, serial.getAndIncrement());
  }

  private static StateMachine workloadMachine(final SimulationPlan plan, final int serial) {
    final StateMachine workload = plan.workload().machine();
    return plan.isEventful() ? new EventfulMachine(workload, plan, serial) : workload;
  }

  /** Three long replies overflow the buffer that a node has for a slow client. */
  private static CommandSource commandsOf(final SimulationPlan plan) {
    final CommandSource usual = workloadOf(plan).commands(plan.clients(), plan.valuePadding());
    final CommandSource other = plan.has(Fault.SLOW_CLIENT) ? plan.workload().longReplies() : usual;
    return (random, client, sequence) ->
        (sequence % 2 == 0 ? other : usual).next(random, client, sequence);
  }

  private static Workload workloadOf(final SimulationPlan plan) {
    if (plan.hasCustomWorkload()) {
      throw new IllegalArgumentException("the plan has no workload: run it with Simulation.of(…)");
    }
    return plan.workload();
  }

  private void injectFaults() {
    for (int round = 0; round < plan.rounds(); round++) {
      faults.change();
      unreachableLeader.change();
      slowSeries.change();
      if (plan.has(Fault.TAIL_LOSS)) {
        cluster.datagramLoss().loseAtRandom(random, clients::schedule);
      }
      final int parts = 1 + random.nextInt(4);
      for (int i = 0; i < parts; i++) {
        crashHints.disturb();
        faults.disturb();
        cluster.runFor(1 + random.nextLong(plan.roundNs() / parts));
      }
    }
  }

  /**
   * Runs the liveness phase. The faults stop for at least a quorum, the other nodes stay down, and
   * the cluster must make progress.
   */
  private void heal() {
    unreachableLeader.stop();
    cluster.datagramLoss().stop();
    final Set<Integer> away = faults.finish();
    dead.addAll(away.isEmpty() ? faults.budget().drawDead(random) : away);
    faults.stop(dead);
    clients.extend(LAST_COMMANDS);
    slowSeries.checkRecovery(checker::chosenCount);
    if (plan.has(Fault.RECONFIGURATION)) {
      awaitLastChange();
    }
    await(() -> clients.areDone() && isCaughtUp(), "the faults stopped");
    await(() -> faults.admin().areAnswered(dead), "an operator's request");
    final int preferred = plan.preferredLeader();
    if (preferred != 0 && !dead.contains(preferred) && cluster.member(preferred).isServer()) {
      // The remaining checks would take the transfer to this node for a disruption.
      await(() -> cluster.leader() == cluster.node(preferred), "the preferred leader caught up");
      return;
    }
    final StableLeaderCheck stableLeader = new StableLeaderCheck(plan, cluster, faults, dead);
    stableLeader.awaitLastingLeader();
    unreachableLeader.attempt(dead, this::commit, this::isTerminated);
    stableLeader.isolate(random);
    new LeadershipTransferCheck(plan, cluster, stableLeader, this::commit).attempt();
    awaitTimers();
    crashHints.check(dead, this::commit);
    new SlowCallbacks(plan, cluster, clients, stableLeader, this::commit)
        .attempt(this::isTerminated);
    new PartialPartition(plan, cluster, faults, dead, this::commit).attempt();
    await(this::isCaughtUp, "the partial partition ended");
    new WrongClock(plan, cluster, checker, dead, this::commit).attempt();
    await(this::isCaughtUp, "a clock went wrong");
    new ElectionFaults(plan, cluster, faults, dead, this::commit).attempt();
    await(this::isCaughtUp, "an election was disturbed");
    if (!new RolledBackDisk(plan, cluster, clients, faults, stableLeader).attempt()
        && !DivergedNode.attempt(plan, cluster, clients, faults, dead)
        && plan.has(Fault.RECONFIGURATION)) {
      faults.operator().makeMistake();
    }
  }

  /** The simulated clients know no rate limit, so a throttle may close their sessions too. */
  private boolean isTerminated(final long sessionId) {
    return checker.executions().hasEnded(AppliedEvent.Kind.TERMINATED, sessionId)
        || (throttles != null
            && checker.executions().hasEnded(AppliedEvent.Kind.CLOSED, sessionId));
  }

  /** Waits for the final configuration. The later checks then treat wiped voters as dead. */
  private void awaitLastChange() {
    final Operator operator = faults.operator();
    await(
        () ->
            isCaughtUp()
                && cluster.leader().replica().status().isSettled()
                && operator.supervisor().hasConverged()
                && operator.requests().areAnswered(dead),
        "the faults and changes stopped");
    for (final SimulatedNode node : cluster.nodes()) {
      if (!node.isInService() || (node.isUp() && node.replica().status().hasForeignDisk())) {
        dead.add(node.id());
        if (node.isUp()) {
          cluster.crash(node.id());
        }
      }
    }
  }

  private void commit(final int commands, final String event) {
    clients.extend(commands);
    await(clients::areDone, event);
  }

  private void await(final BooleanSupplier progress, final String event) {
    final long from = cluster.nowNs();
    if (!cluster.runUntil(progress, LIVENESS_NS)) {
      throw new SimulationFailure(
          "no progress "
              + (cluster.nowNs() - from) / SimulationPlan.MILLISECOND
              + " ms after "
              + event
              + ": clients done="
              + clients.areDone()
              + state()
              + clients.describe());
    }
  }

  /** Timers must fire even if no command is written that would advance cluster time. */
  private void awaitTimers() {
    final ExecutionCheck executions = checker.executions();
    for (int i = 0; i < LAST_TIMERS; i++) {
      final long deadlineNs = executions.nextDeadlineNs();
      final long leftNs = deadlineNs - executions.timeNs();
      if (leftNs < MAX_TIMER_WAIT_NS
          && !cluster.runUntil(
              // The end of a session may cancel the timer meanwhile.
              () -> executions.timeNs() >= deadlineNs || executions.nextDeadlineNs() != deadlineNs,
              2 * leftNs + TIMER_GRACE_NS)) {
        throw new SimulationFailure("a timer is overdue: at " + deadlineNs + state());
      }
    }
  }

  private boolean isCaughtUp() {
    final SimulatedNode leader = cluster.leader();
    if (leader == null || leader.replica().status().inFlightInstances() > 0) {
      return false;
    }
    final long through = leader.replica().status().chosenThrough();
    for (final SimulatedNode node : cluster.nodes()) {
      if (node.isUp()
          && !dead.contains(node.id())
          && (node.replica().status().isRecoveringVotes()
              || node.replica().status().chosenThrough() != through
              || node.replica().status().appliedThrough() != through)) {
        return false;
      }
    }
    return true;
  }

  private void checkActivations() {
    final ExecutionCheck executions = checker.executions();
    final SimulationFailure failure =
        plan.hasCustomWorkload()
            ? diagnosis.findAtActivation(executions.log(), executions.events())
            : null;
    if (failure != null) {
      throw failure;
    }
  }

  private void checkHistory() {
    final ExecutionCheck executions = checker.executions();
    final Violation violation =
        logOrder.check(history, executions.log(), executions.events()).orElse(null);
    if (violation != null) {
      throw new SimulationFailure(
          "the clients' history is not linearizable"
              + (plan.hasCustomWorkload() ? ", or the state machine is not deterministic: " : ": ")
              + violation);
    }
    if (search != null) {
      final SearchResult result = search.search(history.modelledOperations());
      if (result.verdict() == SearchResult.Verdict.VIOLATION) {
        throw new SimulationFailure("no order explains the history: " + result.violation());
      }
      isInconclusive = result.verdict() == SearchResult.Verdict.UNDECIDED;
    }
    final Map<List<Long>, Long> hashes = new HashMap<>();
    for (final SimulatedNode node : cluster.nodes()) {
      if (node.isUp()
          && !dead.contains(node.id())
          && node.self().isLearner()
          && !GroupProcess.of(node).isDiverged()
          && !GroupProcess.of(node).runsChangedCode()
          && !GroupProcess.of(node).group().isSnapshotInProgress()) {
        final long mine = GroupProcess.of(node).group().applier().fullStateHash(() -> {});
        final long hashVersion = GroupProcess.of(node).group().applier().supportedVersions().max();
        final Long other = hashes.putIfAbsent(List.of(node.appliedThrough(), hashVersion), mine);
        if (other != null && other != mine) {
          throw new SimulationFailure(
              "state hashes differ at the end: node="
                  + node.id()
                  + " instance="
                  + node.appliedThrough());
        }
      }
    }
  }

  private String state() {
    final StringBuilder text = new StringBuilder();
    for (final SimulatedNode node : cluster.nodes()) {
      text.append("\n  node ").append(node.id());
      if (node.isUp()) {
        text.append(node.replica().status().isRecoveringVotes() ? " recovering" : "")
            .append(dead.contains(node.id()) ? " unreachable" : "")
            .append(" ")
            .append(new TreeSet<>(cluster.member(node.id()).roles()))
            .append(" configuration=")
            .append(node.replica().status().configuration().number())
            .append(" of ")
            .append(node.replica().status().latestConfiguration().number())
            .append(" leads=")
            .append(node.replica().status().isLeader())
            .append(" ballot=")
            .append(Ballot.format(node.replica().status().ballot()))
            .append(" chosen=")
            .append(node.replica().status().chosenThrough())
            .append(" applied=")
            .append(node.replica().status().appliedThrough())
            .append(" tail=")
            .append(node.replica().status().tail());
      } else {
        text.append(node.isInService() ? " is down" : " is not in service");
      }
    }
    return text.toString();
  }

  private final class Recorder implements ClientRecorder {
    @Override
    public int onQuery(final int client, final boolean isLinearizable, final byte[] query) {
      return history.query(client, cluster.nowNs(), isLinearizable, query);
    }

    @Override
    public void onAnswer(final int operation, final long instance, final byte[] answer) {
      repliesHash = SeededRandom.mix(repliesHash + instance + Arrays.hashCode(answer));
      history.complete(operation, cluster.nowNs(), instance, answer);
    }

    @Override
    public void onInvoke(
        final int client, final long session, final long sequence, final byte[] command) {
      if (!principals.name(client).equals(checker.executions().principal(session))) {
        throw new SimulationFailure(
            "the log gives a client's session another principal: client="
                + client
                + " session="
                + session
                + " principal="
                + checker.executions().principal(session));
      }
      operations.put(
          new Sent(session, sequence),
          history.invoke(client, session, sequence, cluster.nowNs(), command));
    }

    @Override
    public void onPush(
        final int client, final long session, final long number, final byte[] message) {
      checker.pushes().onReceived(client, session, number, message);
    }

    @Override
    public void onFailed(
        final int client,
        final int node,
        final long session,
        final long sequence,
        final long instance) {
      onReply(client, node, session, sequence, instance, Operation.failure());
    }

    @Override
    public void onEnded(final long session) {
      checker.executions().onToldOfEnd(session);
    }

    @Override
    public boolean isOpen(final long session) {
      return checker.executions().isOpen(session);
    }

    @Override
    public void onForgotten(final long session, final long sequence) {
      operations.remove(new Sent(session, sequence));
      history.forget(session, sequence);
    }

    @Override
    public void onReply(
        final int client,
        final int node,
        final long session,
        final long sequence,
        final long instance,
        final byte[] reply) {
      replies++;
      repliesHash = SeededRandom.mix(repliesHash + instance + Arrays.hashCode(reply));
      checker.onReply(node, instance);
      history.complete(
          operations.get(new Sent(session, sequence)), cluster.nowNs(), instance, reply);
    }
  }
}
