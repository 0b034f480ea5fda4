package io.synod.acceptance.chaos;

import static io.synod.cli.Table.left;

import io.synod.cli.Json;
import io.synod.cli.Table;
import io.synod.cli.UserException;
import io.synod.server.common.Membership;
import io.synod.server.common.Membership.Role;
import io.synod.server.internal.runtime.metrics.Metric;
import io.synod.simulator.internal.history.Operation;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.LocalTime;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/**
 * Runs one round inside a {@link Sandbox}: a new cluster, each fault once or a scenario, then the
 * checks.
 */
@Command(name = "chaos-round", hidden = true)
public final class RoundCommand implements Callable<Integer> {
  private static final Table EPISODES =
      new Table(left("", 12), left("", 17), left("", 57), left("", 0));
  private static final Duration CALM = Duration.ofSeconds(1);
  private static final Duration DISK_FULL_TIMEOUT = Duration.ofSeconds(30);
  private static final DateTimeFormatter TIME = DateTimeFormatter.ofPattern("HH:mm:ss.SSS");

  @Spec private CommandSpec spec;

  @Parameters(description = "The round's directory, which contains its plan.")
  private Path directory;

  private final long startNs = System.nanoTime();
  private final List<RoundResult.Gap> gaps = new ArrayList<>();
  private final List<String> failures = new ArrayList<>();
  private RoundPlan plan;
  private Testbed testbed;
  private ClientHistories clients;
  private Monitor monitor;
  private RunbookOperator operator;
  private Injector injector;
  private MembershipScenario scenario;
  private ExchangeScenario exchange;
  private int changes;
  private String activity = "start-up";

  @Override
  public Integer call() throws Exception {
    if (ProcessHandle.current().pid() != 1) {
      throw new UserException("a round needs its own namespaces: run synod chaos instead");
    }
    plan = Json.read(directory.resolve(RoundPlan.FILE), RoundPlan.class);
    testbed = new Testbed(plan, directory);
    clients = new ClientHistories(directory);
    monitor = new Monitor(plan.topology(), testbed, clients);
    operator = new RunbookOperator(testbed, monitor, directory.resolve("operator.log"));
    injector = new Injector(testbed, operator);
    scenario = new MembershipScenario(testbed, monitor, operator, plan.seed());
    exchange = new ExchangeScenario(plan, testbed, monitor, injector);
    try {
      run();
    } catch (final UserException e) {
      fail(activity + ": " + e.getMessage());
    }
    testbed.killAll();
    clients.poll();
    report();
    if (!failures.isEmpty()) {
      testbed.saveData();
    }
    return 0;
  }

  private void run() throws IOException, InterruptedException {
    testbed.startAll();
    if (plan.isExchange()) {
      exchange.start(directory);
    }
    monitor.awaitRecovery();
    print("the cluster serves all clients after " + elapsedMs() / 1000 + " s");
    monitor.sleep(CALM);
    if (plan.isMembership()) {
      for (final MembershipScenario.Step step : MembershipScenario.Step.values()) {
        runStep(step, step.description, () -> scenario.run(step));
      }
    } else if (plan.isExchange()) {
      runExchange();
    } else if (plan.isLargeState()) {
      final LargeStateScenario largeState =
          new LargeStateScenario(plan, testbed, monitor, operator, this::print);
      for (final LargeStateScenario.Step step : LargeStateScenario.Step.values()) {
        runStep(step, step.description, () -> largeState.run(step));
      }
    } else {
      runFaults();
    }
    activity = "final comparison";
    testbed.clientHosts().forEach(testbed::kill);
    monitor.checkStateHashes();
  }

  private void runExchange() throws IOException, InterruptedException {
    for (final ExchangeScenario.Step step : ExchangeScenario.Step.values()) {
      runStep(step, step.description, () -> exchange.run(step));
    }
    activity = "reconciliation";
    exchange.reconcile().forEach(this::fail);
    print(exchange.totals());
  }

  private interface StepBody {
    void run() throws IOException, InterruptedException;
  }

  /** A quorum is connected throughout a step, so the whole step counts for the gap. */
  private void runStep(final Enum<?> step, final String description, final StepBody body)
      throws IOException, InterruptedException {
    final String time = TIME.format(LocalTime.now(ZoneId.systemDefault()));
    activity = step + " (" + description + ")";
    final long beginNs = System.nanoTime();
    try {
      body.run();
      awaitRecovery();
    } finally {
      final long endNs = System.nanoTime();
      judge(new Episode(step.toString(), beginNs, endNs), maxGap(), time, description);
    }
  }

  /** Also checks that every new node has received the vote of the node that it replaces. */
  private void awaitRecovery() throws IOException, InterruptedException {
    monitor.awaitRecovery();
    final Membership membership = operator.membership();
    changes = membership.number() - 1;
    final long nonVoters =
        membership.members().stream()
            .filter(member -> member.role() != Role.SERVER && member.role() != Role.WITNESS)
            .count();
    if (nonVoters != plan.topology().observers) {
      throw new UserException("the members have the wrong roles: " + membership.members());
    }
  }

  private void runFaults() throws IOException, InterruptedException {
    final Schedule schedule = new Schedule(plan.topology(), plan.seed());
    for (final ChaosFault fault : schedule.order(plan.faults())) {
      final List<Disruption> phases = schedule.plan(fault, monitor.leader());
      // The first fault always runs, so that a round never passes without one.
      if (gaps.isEmpty() || elapsedMs() + phases.get(0).duration().toMillis() < plan.maxMs()) {
        runEpisode(fault, phases);
      }
    }
  }

  private void runEpisode(final ChaosFault fault, final List<Disruption> phases)
      throws IOException, InterruptedException {
    final String targets =
        phases.stream().map(Disruption::description).collect(Collectors.joining(", "));
    final String time = TIME.format(LocalTime.now(ZoneId.systemDefault()));
    final boolean leavesQuorum = phases.stream().allMatch(p -> p.leavesQuorum(plan.topology()));
    final Disruption last = phases.get(phases.size() - 1);
    activity = fault + " (" + targets + ")";
    long quorumNs = leavesQuorum ? System.nanoTime() : Long.MAX_VALUE;
    try {
      for (final Disruption phase : phases) {
        hold(phase);
      }
      injector.heal(last);
      monitor.awaitQuorum();
      quorumNs = Math.min(quorumNs, System.nanoTime());
      monitor.awaitRecovery();
      monitor.sleep(CALM);
      awaitRecovery();
    } finally {
      final long endNs = System.nanoTime();
      final Episode episode = new Episode(fault.toString(), Math.min(quorumNs, endNs), endNs);

      judge(episode, last.maxGap(maxGap()), time, targets);
    }
  }

  /**
   * Injects a fault and waits. If a quorum is connected, the fault stays until the cluster commits
   * again. Healing it on time would hide a cluster that is stuck for as long as the fault lasts.
   */
  private void hold(final Disruption phase) throws IOException, InterruptedException {
    switch (phase.fault()) {
      case FALSE_HINTS -> holdFalseHints(phase);
      case SLOW_DISK -> holdSlowDisks(phase);
      case NARROW_LINK -> holdNarrowLink(phase);
      case FULL_LINK -> holdFullLink(phase);
      case MISSED_CHANGE ->
          new MissedChange(testbed, monitor, operator, injector).run(phase, maxGap());
      default -> holdUntilCommit(phase);
    }
  }

  private void holdUntilCommit(final Disruption phase) throws IOException, InterruptedException {
    injector.inject(phase);
    if (phase.fault() == ChaosFault.FULL_DISK) {
      awaitOutOfSpace(phase);
    }
    if (phase.fault() == ChaosFault.PACKET_LOSS) {
      holdUntilProbed(phase.duration());
    } else {
      monitor.sleep(phase.duration());
    }
    if (phase.fault() == ChaosFault.UNREACHABLE_LEADER) {
      // The other writer's commits would hide that no follower relays for this one.
      monitor.awaitService(Schedule.FIRST_WRITER, System.nanoTime());
    }
    if (phase.fault() == ChaosFault.HUNG_DISK) {
      awaitDelayedSync(phase);
    }
    if (phase.leavesQuorum(plan.topology())) {
      monitor.awaitCommit(maxGap());
    }
  }

  /** The other nodes must elect a leader and commit while their disks are slow. */
  private void holdSlowDisks(final Disruption phase) throws IOException, InterruptedException {
    injector.inject(phase);
    testbed.crash(monitor.leader());
    monitor.sleep(phase.duration());
    monitor.awaitCommit(phase.maxGap(maxGap()));
    awaitDelayedSync(phase);
    testbed.start(monitor.leader());
  }

  /** A disk fault that no sync has met would prove nothing. */
  private void awaitDelayedSync(final Disruption phase) throws IOException, InterruptedException {
    monitor.require(
        () ->
            phase.hosts().stream().map(testbed::syncDelay).anyMatch(SyncDelay::hasDelayed)
                ? ""
                : "no sync has been delayed");
  }

  /** The node falls behind while it is down, and must catch up while its link is narrow. */
  private void holdNarrowLink(final Disruption phase) throws IOException, InterruptedException {
    injector.kill(phase.hosts());
    injector.inject(phase);
    monitor.sleep(phase.duration());
    phase.hosts().forEach(testbed::start);
    monitor.awaitRecovery();
  }

  /** The fault outlasts the longest acceptable gap, so that a client that starves fails it. */
  private void holdFullLink(final Disruption phase) throws IOException, InterruptedException {
    injector.inject(phase);
    final Map<Integer, Duration> waits =
        new FullLink(testbed, monitor, clients).run(phase.duration().plus(maxGap()));
    for (final int id : Schedule.CLIENTS) {
      final String wait = "client " + id + " waited for up to " + waits.get(id).toMillis() + " ms";
      if (waits.get(id).compareTo(maxGap()) > 0) {
        fail(activity + ": " + wait);
      } else {
        print("note: while the link was full, " + wait);
      }
    }
  }

  private Duration maxGap() {
    return Duration.ofMillis(plan.maxGapMs());
  }

  /**
   * Clients must react to the loss with probes. A leader needs one only if so many followers lose a
   * datagram at once that no quorum is left, which may never happen, so its probes are only shown.
   */
  private void holdUntilProbed(final Duration duration) throws IOException, InterruptedException {
    final Monitor.Probes before = monitor.probes();
    monitor.sleep(duration);
    monitor.require(
        () -> clients.probes() > before.ofClients() ? "" : "no client has sent a tail-loss probe");
    final Monitor.Probes after = monitor.probes();
    print(
        "note: during the packet loss, clients sent "
            + (after.ofClients() - before.ofClients())
            + " tail-loss probes and leaders "
            + (after.ofNodes() - before.ofNodes()));
  }

  /**
   * Every other node must get the hint and refute it, and no node may start an election. An
   * election is correct if the host pauses the leader just then, so only a second election is a
   * failure.
   */
  private void holdFalseHints(final Disruption phase) throws IOException, InterruptedException {
    if (!causesElection(phase)) {
      return;
    }
    print("note: an election followed a false crash hint, so the fault is injected again");
    injector.heal(phase);
    monitor.awaitRecovery();
    // The followers ignore a reset until they have been connected to the leader for a while.
    monitor.sleep(CALM);
    final Disruption again =
        new Schedule(plan.topology(), plan.seed()).plan(phase.fault(), monitor.leader()).get(0);
    if (causesElection(again)) {
      fail(activity + ": a false crash hint caused an election");
    }
    injector.heal(again);
  }

  private boolean causesElection(final Disruption phase) throws IOException, InterruptedException {
    final long elections = monitor.sum(Metric.ELECTIONS);
    final long refuted =
        monitor.sum(Metric.CRASH_HINTS_REFUTED) + plan.topology().nodes().size() - 1;
    injector.inject(phase);
    monitor.require(
        () ->
            monitor.sum(Metric.CRASH_HINTS_REFUTED) >= refuted
                    || monitor.sum(Metric.ELECTIONS) > elections
                ? ""
                : "a node has not refuted the false crash hint");
    monitor.sleep(phase.duration());
    return monitor.sum(Metric.ELECTIONS) > elections;
  }

  /** A node preallocates its journal, so a full disk takes a while to affect it. */
  private void awaitOutOfSpace(final Disruption phase) throws IOException, InterruptedException {
    final String obstacle =
        monitor.poll(
            DISK_FULL_TIMEOUT,
            () -> {
              injector.inject(phase);
              return monitor.isOutOfSpace(phase.hosts().get(0)) ? "" : "the node still votes";
            });
    if (!obstacle.isEmpty()) {
      print("note: " + obstacle + " with a full disk; a higher --rate fills its journal sooner");
    }
  }

  private void judge(
      final Episode episode, final Duration maxGap, final String time, final Object details)
      throws IOException {
    clients.poll();
    final long gapMs = TimeUnit.NANOSECONDS.toMillis(episode.longestGapNs(clients.commitTimesNs()));
    gaps.add(new RoundResult.Gap(episode.name(), gapMs));
    print(
        EPISODES.line(
            time, episode.name(), details, String.format(Locale.ROOT, "gap %,6d ms", gapMs)));
    if (gapMs > maxGap.toMillis()) {
      fail(activity + ": no commit for " + gapMs + " ms while a quorum was connected");
    }
  }

  private void checkSafety() throws IOException {
    final SafetyCheck safety =
        SafetyCheck.of(clients, directory, testbed.allNodes(), scenario.upgradeCheck());
    safety.violations().forEach(this::fail);
    if (!safety.isSearchDecided()) {
      print("note: the search gave up, so the history was only checked against the log");
    }
  }

  private void report() throws IOException {
    if (!plan.isExchange()) {
      checkSafety();
    }
    final List<Operation> completed =
        clients.toHistory().operations().stream().filter(Operation::isCompleted).toList();
    final long reads = completed.stream().filter(Operation::isQuery).count();
    Json.write(
        directory.resolve(RoundResult.FILE),
        new RoundResult(
            plan.topology(),
            plan.seed(),
            gaps,
            completed.size() - reads,
            reads,
            changes,
            testbed.kills(),
            failures));
  }

  private long elapsedMs() {
    return TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNs);
  }

  private void fail(final String failure) {
    failures.add(failure);
    print("FAILED: " + failure);
  }

  private void print(final String line) {
    spec.commandLine().getOut().println(line);
  }
}
