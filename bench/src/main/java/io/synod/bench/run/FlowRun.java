package io.synod.bench.run;

import io.synod.bench.load.CommandSupplier;
import io.synod.bench.load.Connection;
import io.synod.bench.load.Idle;
import io.synod.bench.load.LoadGenerator;
import io.synod.bench.load.LoadRun;
import io.synod.bench.load.Pacing;
import io.synod.bench.load.SynodConnection;
import io.synod.bench.report.HostInfo;
import io.synod.bench.report.LatencyReport;
import io.synod.cli.Table;
import io.synod.cli.Terminal;
import io.synod.cli.UserException;
import io.synod.client.ClientContext;
import io.synod.client.SynodClient;
import io.synod.examples.exchange.protocol.AccountLimits;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongPredicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.HdrHistogram.Histogram;

/**
 * Sends an order flow to a cluster, shows its progress and measures its latency. It is the client
 * side of {@code synod demo} and {@code synod load}.
 */
public final class FlowRun implements AutoCloseable {
  private static final long LEADER_TIMEOUT_S = 60;
  private static final long NOTICE_S = 5;

  /** On a host with few cores, starting nodes may be silent for several seconds without a fault. */
  private static final long WARNING_S = 20;

  private static final long SAMPLE_MS = 250;
  private static final Duration WARM_UP = Duration.ofSeconds(8);
  private static final Duration MAX_DEMO_WARM_UP = Duration.ofSeconds(25);

  /** A change of the load takes other code paths, which the compilers need time for. */
  private static final long MAX_SETTLE_MS = 15_000;

  /** Allows for bursts: a run may end just after many commands became due. */
  private static final double MIN_ANSWERED_SHARE = 0.97;

  private static final Connection.ReplyHandler IGNORE_REPLIES =
      (sequence, buffer, offset, length) -> {};

  private final LoadOptions options;
  private final PrintWriter out;
  private final SessionPool sessions;
  private final Connection combined;
  private final Map<String, SynodClient> traders = new LinkedHashMap<>();
  private List<ProgressLine.Second> progress = List.of();
  private boolean isWarm;
  private long warmUpMs;
  private boolean isMissed;
  private long unsent;
  private int reportedDays;
  private double compilerShare;

  /**
   * Opens the sessions.
   *
   * @param window the most commands in flight over all sessions.
   * @param clients supplies a new context for each session.
   * @param taker supplies the context of one more session, which sends the commands of the flow's
   *     taker. If it is null, one account plays both roles.
   */
  public FlowRun(
      final LoadOptions options,
      final int window,
      final Supplier<ClientContext> clients,
      final Supplier<ClientContext> taker,
      final PrintWriter out) {
    this.options = options;
    this.out = out;
    final int count = options.sessions();
    final Iterator<ClientContext> contexts =
        Stream.concat(
                Stream.generate(clients).limit(count), Stream.ofNullable(taker).map(Supplier::get))
            .iterator();
    sessions = new SessionPool(taker == null ? count : count + 1, window, contexts::next);
    combined =
        options.hasBooks()
            ? new ResultCounts(sessions.combined(), options.flow())
            : sessions.combined();
    traders.put(taker == null ? "position" : "maker position", connection().client());
    if (taker != null) {
      traders.put("taker position", sessions.connections().get(count).client());
      sessions.reserveLast(options.flow()::isTaker);
    }
  }

  /** Defines the instruments and accounts on the first session. See {@link Market#define}. */
  void define(final Map<String, AccountLimits> accounts) {
    market().define(connection().client(), accounts);
  }

  /** Defines the instruments and accounts on a session of the operator. */
  public void define(final ClientContext operator, final Map<String, AccountLimits> accounts) {
    final LoadRun polling = keepAlive();
    try (polling;
        SynodClient client = SynodClient.connect(operator)) {
      new Market(options.flow()).define(client, accounts);
    }
  }

  /** Prepares the accounts for the order flow. See {@link Market#clear}. */
  public void clearAccounts() {
    market().clear(traders.values());
  }

  private Market market() {
    return new Market(options.flow(), () -> combined.poll(IGNORE_REPLIES));
  }

  /**
   * Polls the sessions on another thread until the caller closes the result. They would otherwise
   * expire while the caller waits for something else.
   */
  public LoadRun keepAlive() {
    return LoadRun.start(combined, (buffer, offset) -> 0, Pacing.closed(1), Idle.BACK_OFF);
  }

  /**
   * Returns the first session's connection. The caller may use it only while no flow is running.
   */
  public SynodConnection connection() {
    return sessions.connections().get(0);
  }

  /** Starts the flow without measuring it. It runs until the caller closes the result. */
  public LoadRun start(final CommandSupplier source, final Idle idle) {
    return LoadRun.start(combined, source, options.pacing(), idle);
  }

  /**
   * Waits until every session is connected to a leader, and returns the leader's id.
   *
   * @param check is called periodically, and may throw to end the wait.
   * @throws UserException if no leader is found in time, or if the nodes reject the client.
   */
  public int awaitLeader(final Runnable check) throws InterruptedException {
    for (final SynodConnection each : sessions.connections()) {
      awaitLeader(each.client(), check);
    }
    return connection().leaderId();
  }

  private void awaitLeader(final SynodClient client, final Runnable check)
      throws InterruptedException {
    final long startNs = System.nanoTime();
    long nextNoticeS = NOTICE_S;
    while (!client.isConnected()) {
      if (combined.poll(IGNORE_REPLIES) == 0) {
        check.run();
        TimeUnit.MILLISECONDS.sleep(1);
      }
      if (client.isPermanentlyRejected()) {
        throw new UserException(
            "the nodes reject this client; check --cluster and --identity: "
                + client.connectionProblem());
      }
      final long waitedS = TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - startNs);
      if (waitedS >= LEADER_TIMEOUT_S) {
        throw new UserException(
            "no leader within "
                + LEADER_TIMEOUT_S
                + " s; last attempt: "
                + client.connectionProblem());
      }
      if (waitedS >= nextNoticeS) {
        out.println(
            waitedS < WARNING_S
                ? "waiting for a leader, up to " + LEADER_TIMEOUT_S + " s"
                : "still no leader after " + waitedS + " s: " + client.connectionProblem());
        nextNoticeS = waitedS < WARNING_S ? WARNING_S : LEADER_TIMEOUT_S;
      }
    }
  }

  /**
   * Warms up if this is the first run, and then measures the flow with the pacing and duration of
   * the options.
   *
   * @param hook is called on this thread while the flow runs.
   */
  public LatencyReport run(final CommandSupplier source, final String name, final FaultHook hook)
      throws InterruptedException {
    final LatencyReport report = run(source, options.pacing(), name, hook);
    reportMissedRate(report);
    return report;
  }

  /**
   * Warms up the nodes that this JVM has started. Unless the options give a duration, the warm-up
   * ends as soon as the JIT compilers of all processes are idle.
   */
  public void warmUpPhase(final CommandSupplier source, final FaultHook hook)
      throws InterruptedException {
    final long maxMs = options.warmUp().orElse(MAX_DEMO_WARM_UP).toMillis();
    final boolean endsWhenIdle = options.warmUp().isEmpty();
    warmUpMs = warmUp(source, options.pacing(), "warming up the JIT", maxMs, endsWhenIdle, hook);
  }

  /**
   * Measures one load after {@link #warmUpPhase}, and leaves no progress output on a terminal. The
   * measurement starts after the compilers have adapted to this load, or after fifteen seconds.
   */
  public LatencyReport measurePhase(
      final CommandSupplier source, final Pacing pacing, final String name, final FaultHook hook)
      throws InterruptedException {
    final long totalMs = options.duration().toMillis();
    final LatencyReport report;
    final long settleMs = Math.min(MAX_SETTLE_MS, warmUpMs);
    warmUp(source, pacing, "warming up: " + name, settleMs, true, hook);
    try (LoadRun run = LoadRun.start(combined, source, pacing, Idle.YIELD);
        ProgressLine line = phaseLine("measuring " + name, totalMs)) {
      line.show(0, "starting", new Histogram(3));
      final WarmUpDetector compilers = WarmUpDetector.ofOwnProcesses();
      run.restartMeasurement();
      send(run, line, totalMs, ms -> false, true, hook);
      compilerShare = Math.max(compilerShare, compilers.busyShare(totalMs));
      report = finish(run, name, hook, line::print);
    }
    reportMissedRate(report);
    return report;
  }

  /** Sends a load, awaits its replies so that it leaves no backlog, and returns its duration. */
  private long warmUp(
      final CommandSupplier source,
      final Pacing pacing,
      final String phase,
      final long maxMs,
      final boolean endsWhenIdle,
      final FaultHook hook)
      throws InterruptedException {
    if (maxMs == 0) {
      return 0;
    }
    final LongPredicate isOver =
        endsWhenIdle ? WarmUpDetector.ofOwnProcesses()::isOver : ms -> false;
    try (LoadRun run = LoadRun.start(combined, source, pacing, Idle.YIELD);
        ProgressLine line = phaseLine(phase, maxMs)) {
      final long elapsedMs = send(run, line, maxMs, isOver, false, hook);
      run.finish("warm-up");
      return elapsedMs;
    }
  }

  /**
   * Returns the largest share of one core that the JIT compilers demanded during a measured phase,
   * or 0 if that is unknown.
   */
  public double compilerShare() {
    return compilerShare;
  }

  private ProgressLine phaseLine(final String phase, final long totalMs) {
    return ProgressLine.ofPhase(out, phase, totalMs, Terminal.columns());
  }

  private void reportMissedRate(final LatencyReport report) {
    if (isMissed) {
      out.println(
          String.format(
              Locale.ROOT,
              "the rate was missed: %,.0f of %,d commands/s were answered in time; latencies"
                  + " are measured from the intended send time%s",
              report.perSecond(),
              options.pacing().ratePerSecond(),
              unsent == 0 ? "" : String.format(Locale.ROOT, ", and %,d were never sent", unsent)));
    }
  }

  /** Measures the flow with the given pacing. The caller must report a missed rate. */
  LatencyReport run(
      final CommandSupplier source, final Pacing pacing, final String name, final FaultHook hook)
      throws InterruptedException {
    try (LoadRun run = LoadRun.start(combined, source, pacing, Idle.YIELD)) {
      if (!isWarm) {
        warmUp(run, hook);
        isWarm = true;
      }
      send(run, options.duration().toMillis(), true, hook);
      return finish(run, name, hook, out::println);
    }
  }

  private LatencyReport finish(
      final LoadRun run, final String name, final FaultHook hook, final Consumer<String> print)
      throws InterruptedException {
    final LatencyReport report = run.finish(name);
    unsent = run.generator().unsent();
    isMissed = unsent > 0 || run.answeredShare() < MIN_ANSWERED_SHARE;
    hook.onEnd(run.generator(), print);
    return report;
  }

  /**
   * Returns the number of commands that were due in the last open loop but were never sent, and
   * therefore have no latency.
   */
  public long unsent() {
    return unsent;
  }

  /** Returns true if the last run was an open loop in which the cluster did not keep up. */
  public boolean isMissed() {
    return isMissed;
  }

  /**
   * Prints a table of latencies and one of the market, and returns the JSON results.
   *
   * @param report the result of the load that the options describe.
   */
  public Map<String, Object> summarize(final LatencyReport report, final Table latencies) {
    final Map<String, Object> results = options.toJson();
    results.put("flow", options.describe());
    results.put("warmUpSeconds", warmUpMs / 1e3);
    results.put("latency", report.toJson());
    results.put("rateMissed", isMissed);
    results.put("unsent", unsent);
    results.put("progress", progress);
    results.put("machine", HostInfo.describe());
    out.println(System.lineSeparator() + latencies);
    if (combined instanceof ResultCounts rejections) {
      out.print(market().summarize(traders, results));
      out.println(rejections.summarize(results));
      reportEndedDays(results);
      out.println();
    }
    return results;
  }

  /**
   * Says how often the flow had to end the trading day, unless that has been said, and adds it to
   * the JSON results.
   */
  public void reportEndedDays(final Map<String, Object> results) {
    final int days = options.hasBooks() ? options.flow().endedDays() : 0;
    results.put("endedTradingDays", days);
    if (days > reportedDays) {
      reportedDays = days;
      out.println(
          "The load ended its trading day "
              + (days == 1 ? "once" : days + " times")
              + " to free order ids. See synod exchange capacity.");
    }
  }

  private void warmUp(final LoadRun run, final FaultHook hook) throws InterruptedException {
    warmUpMs = options.warmUp().orElse(WARM_UP).toMillis();
    if (warmUpMs > 0) {
      out.println("warming up (not measured)");
      send(run, warmUpMs, false, hook);
      out.println("measuring");
      run.restartMeasurement();
    }
  }

  private void send(
      final LoadRun run, final long totalMs, final boolean isMeasured, final FaultHook hook)
      throws InterruptedException {
    try (ProgressLine line = new ProgressLine(out, totalMs, Terminal.columns())) {
      send(run, line, totalMs, ms -> false, isMeasured, hook);
    }
  }

  /**
   * Lets the load run until the time is up or the condition holds, and returns the elapsed
   * milliseconds.
   */
  private long send(
      final LoadRun run,
      final ProgressLine line,
      final long totalMs,
      final LongPredicate isOver,
      final boolean isMeasured,
      final FaultHook hook)
      throws InterruptedException {
    final long startNs = System.nanoTime();
    long elapsedMs = 0;
    while (elapsedMs < totalMs && !isOver.test(elapsedMs)) {
      final long nextMs = SAMPLE_MS - elapsedMs % SAMPLE_MS;
      TimeUnit.MILLISECONDS.sleep(Math.min(nextMs, totalMs - elapsedMs));
      elapsedMs = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNs);
      hook.onTime(isMeasured ? elapsedMs : 0, run.generator(), line::print);
      final LoadRun.Sample sample = run.sample();
      line.show(elapsedMs, leader(run.generator(), sample), sample.latencies());
    }
    progress = line.seconds();
    return Math.min(elapsedMs, totalMs);
  }

  @Override
  public void close() {
    combined.close();
  }

  /**
   * A client detects a dead leader only after a timeout, so missing replies also count as "no
   * leader".
   */
  private String leader(final LoadGenerator generator, final LoadRun.Sample sample) {
    final int id = connection().leaderId();
    final boolean isSilent =
        sample.latencies().getTotalCount() == 0 && generator.sent() > generator.replied();
    return id == SynodConnection.NO_LEADER || isSilent ? "no leader" : "leader " + id;
  }
}
