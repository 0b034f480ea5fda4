package io.synod.simulator.internal.node;

import io.synod.paxos.Replica;
import io.synod.server.common.RestartRequiredException;
import io.synod.server.internal.config.NodeConfig;
import io.synod.server.internal.latency.CommitTracer;
import io.synod.server.internal.node.startup.PackageSettings;
import io.synod.server.internal.replica.group.DivergenceException;
import io.synod.server.internal.replica.group.Environment;
import io.synod.server.internal.replica.group.ReplicaGroup;
import io.synod.server.internal.runtime.ErrorLogger;
import io.synod.server.internal.runtime.NodeEvent;
import io.synod.server.internal.runtime.metrics.Metrics;
import io.synod.server.internal.statemachine.UnsupportedVersionException;
import io.synod.server.internal.storage.snapshot.SnapshotDirectory;
import io.synod.server.internal.storage.snapshot.SnapshotException;
import io.synod.simulator.SimulationFailure;
import io.synod.simulator.internal.check.InjectedException;
import io.synod.simulator.internal.check.SafetyChecker;
import io.synod.simulator.internal.check.SaveCheck;
import io.synod.simulator.internal.check.SimulatedMachine;
import io.synod.simulator.internal.client.ClientNetwork;
import io.synod.simulator.internal.cluster.CrashSignal;
import io.synod.simulator.internal.cluster.NodeProcess;
import io.synod.simulator.internal.cluster.SimulatedDisk;
import io.synod.simulator.internal.cluster.SimulatedNode;
import io.synod.simulator.internal.plan.Addresses;
import io.synod.simulator.internal.plan.ChangeFeature;
import io.synod.simulator.internal.plan.SeededRandom;
import io.synod.simulator.internal.plan.SimulationPlan;
import java.util.Arrays;
import java.util.Map;

/**
 * Hosts a production {@link ReplicaGroup} on simulated ports, as {@code NodeAgent} does on real
 * ones.
 */
public final class GroupProcess implements NodeProcess, ErrorLogger, CommitTracer {
  private final SimulatedNode node;
  private final SafetyChecker checker;
  private final ClientNetwork clients;
  private final Metrics metrics = new Metrics();
  private final Map<String, Long> totals;
  private final GroupObserver observer;
  private final ReplicaGroup group;
  private final SimulatedMachine machine;
  private final SimulatedWatchdog watchdog;
  private final SaveCheck saves;

  /** Null in most runs, because a reader delays compaction. */
  private final SimulatedArchiver archiver;

  private long slowWorkNs;
  private boolean isStarted;
  private boolean isDiverged;
  private boolean hasStoppedForDivergence;

  /**
   * Assembles the group.
   *
   * @param totals receives the group's metrics when it crashes.
   */
  public GroupProcess(
      final SimulatedNode node,
      final SimulationPlan plan,
      final NodeConfig config,
      final SimulatedMachine machine,
      final SafetyChecker checker,
      final ClientNetwork clients,
      final Map<String, Long> totals,
      final SeededRandom random) {
    this.node = node;
    this.checker = checker;
    this.clients = clients;
    this.totals = totals;
    this.machine = machine;
    final int id = node.id();
    final SimulatedDisk disk = node.disk();

    observer = new GroupObserver(node, plan, checker, machine);
    final SnapshotDirectory snapshots = openSnapshots(plan);
    node.restored(snapshots.newestInstance());
    group =
        new ReplicaGroup(
            PackageSettings.group(
                config,
                node.settingsLike(plan.replica(node.origin().members().get(0).id())),
                plan.snapshots(id),
                node.peers().config(),
                plan.batchLength(),
                plan.clientWindow(),
                Integer.MAX_VALUE),
            machine,
            new Environment(
                node::monotonicNs,
                node::wallNs,
                random.split(),
                node.peers(),
                plan.membersUseTls() ? new SimulatedSigner(node::address) : null,
                clients.start(id),
                disk,
                snapshots,
                name -> disk.createWorker(name, random.split()),
                observer,
                node.deploy(ChangedCode.build(node)),
                metrics,
                this,
                this,
                observer));
    disk.closeWithProcess(group);
    node.peers().registerMetrics(metrics);
    watchdog = new SimulatedWatchdog(node, plan, group.watchdog());
    saves = new SaveCheck(node, group);
    observer.attach(group, watchdog);
    archiver =
        plan.oneIn(4, "archiver")
            ? new SimulatedArchiver(node, group, checker, plan.random("archiver " + id))
            : null;
  }

  /** The process of a node that is up. */
  public static GroupProcess of(final SimulatedNode node) {
    return (GroupProcess) node.process();
  }

  public ReplicaGroup group() {
    return group;
  }

  public SimulatedWatchdog watchdog() {
    return watchdog;
  }

  /** Shuts the process down from within an action of its node. This method always throws. */
  public void shutDown(final Runnable check) {
    try {
      group.close();
      group.stopStateMachine();
    } catch (final RuntimeException e) {
      throw translate(e);
    }
    check.run();
    throw new CrashSignal();
  }

  /** Makes either the output or the hash of the state machine wrong, so that the node must stop. */
  public void diverge(final boolean isInOutput) {
    isDiverged = true;
    observer.diverge(isInOutput);
  }

  /** Whether the node has contradicted a recorded hash on purpose, or may still do so. */
  public boolean runsChangedCode() {
    return observer.changedCode().isActive();
  }

  public boolean isDiverged() {
    return isDiverged;
  }

  public boolean hasStoppedForDivergence() {
    return hasStoppedForDivergence;
  }

  /** Adds the current value of each metric to a sum. */
  public void addMetricsTo(final Map<String, Long> sums) {
    metrics.values().forEach((key, value) -> sums.merge(key, value, Long::sum));
  }

  @Override
  public Replica replica() {
    return group.replica();
  }

  @Override
  public void start(final long nowNs) {
    try {
      group.start(nowNs);
    } catch (final RuntimeException e) {
      throw translate(e);
    }
    observer.onStarted(nowNs);
    slowWorkNs = nowNs;
    isStarted = true;
  }

  @Override
  public int doWork(final long nowNs) {
    try {
      observer.onCycleStart(nowNs);
      final int work = node.advanceDisk() + group.doWork(nowNs);
      node.peers().flush();
      observer.onCycleEnd(nowNs);
      if (nowNs - slowWorkNs >= ReplicaGroup.SLOW_WORK_INTERVAL_NS) {
        slowWorkNs = nowNs;
        doSlowWork(nowNs);
      }
      return work;
    } catch (final DivergenceException e) {
      if (e.isInReplay() && observer.changedCode().isStateWrong()) {
        throw new CrashSignal();
      }
      if (!isDiverged) {
        throw new SimulationFailure("node " + node.id() + " must stop: " + e.getMessage());
      }
      hasStoppedForDivergence = true;
      throw new CrashSignal();
    } catch (final SimulatedWatchdog.Escape e) {
      throw e.unwrap();
    } catch (final RuntimeException e) {
      throw translate(e);
    }
  }

  @Override
  public void whileBusy() {
    watchdog.checkDuring(group.applier().gate());
  }

  @Override
  public void onCrash() {
    clients.onCrash(node.id());
    if (isStarted) {
      addMetricsTo(totals);
    }
  }

  @Override
  public void onProposing(final long instance) {
    observer.onProposing(instance);
  }

  @Override
  public void onWritten(final long instance) {
    observer.onProposed(instance);
  }

  @Override
  public void onQuorum(final long through) {
    observer.onQuorum();
  }

  @Override
  public void onApplying(final long instance) {
    if (node.peers().hasUnflushed()) {
      throw new SimulationFailure(
          "messages to peers were not flushed before applying: node=" + node.id());
    }
  }

  /** Formats the arguments as the log's thread would, so that an exception there fails the run. */
  @Override
  public void onEvent(
      final NodeEvent.Level level,
      final NodeEvent.Kind kind,
      final String format,
      final Object... arguments) {
    final String unused = Arrays.toString(arguments);
    if (format.startsWith("is taking a snapshot")) {
      saves.onSaving();
      observer.onSaving();
    }
  }

  @Override
  public void onWarning(final String message) {
    if (message.startsWith("a snapshot was abandoned")) {
      saves.onAbandoned();
    }
    if (message.startsWith("the state differs") && !node.expectsDivergedPeer()) {
      throw new SimulationFailure(
          "node " + node.id() + " reports a divergence that was not injected: " + message);
    }
    // A node turns every exception in a fetch into a warning, and tries again.
    if (message.startsWith("could not fetch a snapshot")
        && (message.contains(SimulationFailure.class.getName())
            || message.contains("java.lang."))) {
      throw new SimulationFailure(
          "an error that no injected fault explains: node=" + node.id() + " " + message);
    }
  }

  @Override
  public void onError(final String message, final Throwable cause) {
    if (cause.equals(machine.thrown()) || watchdog.explains(message)) {
      return;
    }
    Throwable root = cause;
    while (root.getCause() != null && !(root instanceof SimulationFailure)) {
      root = root.getCause();
    }
    if (root instanceof SimulationFailure failure) {
      throw failure;
    }
    if (!(root instanceof InjectedException) && !node.disk().explains(root)) {
      throw new SimulationFailure(
          "an error that no injected fault explains: node="
              + node.id()
              + " "
              + message
              + ": "
              + root,
          cause);
    }
  }

  /** Returns a {@link CrashSignal} if the node has a reason to stop, or else the failure. */
  private RuntimeException translate(final RuntimeException failure) {
    if (failure.getCause() instanceof SimulatedWatchdog.Escape escape) {
      return escape.unwrap();
    }
    machine.checkException();
    // A node stops if its state machine cannot load a snapshot.
    if (failure instanceof InjectedException
        || (failure instanceof SnapshotException
            && failure.getCause() instanceof InjectedException)) {
      return new CrashSignal();
    }
    if (failure instanceof RestartRequiredException) {
      // The shipped supervisors start such a node again.
      return new CrashSignal(SimulationPlan.MILLISECOND);
    }
    // A node must stop if its code is too old for the log. The operator then upgrades it.

    final int active = checker.cluster().configuration().agreed().applicationVersion();
    if (failure instanceof UnsupportedVersionException
        && group.applier().supportedVersions().max() < active) {
      checker.cluster().history().note(ChangeFeature.OLD_CODE_STOPPED, true);
      node.release(Math.max(node.release(), active));
      return new CrashSignal();
    }
    return node.disk().translate(failure);
  }

  private void doSlowWork(final long nowNs) {
    final long compacted = replica().prefix().compactedThrough();
    final Runnable slowWork = () -> observer.runDetector(() -> group.doSlowWork(nowNs));
    if (archiver == null) {
      slowWork.run();
    } else {
      archiver.around(slowWork, nowNs);
    }
    if (replica().status().isLeader() && replica().prefix().compactedThrough() > compacted) {
      checker.onLeaderTruncated(
          node.id(), replica().status().ballot(), replica().prefix().compactedThrough());
    }
    saves.afterSlowWork();
  }

  private SnapshotDirectory openSnapshots(final SimulationPlan plan) {
    try {
      return node.disk()
          .openSnapshots(
              Addresses.CLUSTER_ID,
              plan.keptSnapshots(),
              (instance, state, file) ->
                  checker.snapshots().onFile(node.id(), instance, state, file));
    } catch (final RuntimeException e) {
      throw node.disk().translate(e);
    }
  }
}
