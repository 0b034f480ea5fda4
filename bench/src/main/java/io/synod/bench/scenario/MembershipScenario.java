package io.synod.bench.scenario;

import io.synod.bench.cluster.LoopbackCluster;
import io.synod.bench.cluster.Preflight;
import io.synod.bench.cluster.WorkDirectory;
import io.synod.bench.load.CommandSource;
import io.synod.bench.load.Idle;
import io.synod.bench.load.LoadRun;
import io.synod.bench.load.Pacing;
import io.synod.bench.load.SynodConnection;
import io.synod.bench.report.LinePlot;
import io.synod.bench.report.Report;
import io.synod.bench.report.Spread;
import io.synod.bench.report.Table;
import io.synod.bench.run.Scenario;
import io.synod.cli.internal.AdminClient;
import io.synod.cli.internal.Durations;
import io.synod.cli.internal.Progress;
import io.synod.cli.internal.UserException;
import io.synod.server.internal.group.ChangeRequest;
import io.synod.server.internal.group.Edit;
import io.synod.server.internal.metrics.Metric;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Measures what membership changes cost the clients: the wait for one change against the wait for a
 * leadership transfer, and the throughput while a new node catches up against the throughput
 * before. Each of the two parts starts its own node processes.
 */
public final class MembershipScenario implements Scenario {
  private static final int NEW_NODE = LoopbackCluster.NODES + 1;
  private static final int WAIT_LENGTH = 64;
  private static final int LOAD_LENGTH = 128;
  private static final int LOAD_WINDOW = 256;
  private static final long RETRY_MS = 200;
  private static final int MAX_CHANGE_ATTEMPTS = 20;
  private static final long SAMPLE_MS = 100;
  private static final long STALL_TIMEOUT_NS = TimeUnit.SECONDS.toNanos(120);
  private static final long MIB = 1 << 20;

  private static final String TRANSFERRED = "leadership transferred";
  private static final String STAYS = "change, leader stays";
  private static final String DEMOTED = "change, leader demoted";

  /** A period of the load with the number of commands that were answered in it. */
  private record Phase(String name, double seconds, long commands) {
    double perSecond() {
      return commands / seconds;
    }
  }

  private final int port;
  private final int rounds;
  private final long bytes;
  private final int warmUpS;
  private final Map<String, List<Double>> waitsMs = new LinkedHashMap<>();
  private final LinePlot waitPlot = LinePlot.ofTimes("Client wait", "round", "wait");
  private final LinePlot loadPlot =
      LinePlot.ofCounts("Throughput while a node joins", "seconds", "commands per second");
  private LoopbackCluster cluster;
  private SynodConnection connection;
  private LoadRun load;
  private double loadSeconds;
  private long requestId;
  private int observer = NEW_NODE;

  /**
   * Creates a scenario.
   *
   * @param rounds how often each kind of wait is measured.
   * @param mib the commands that the new node must fetch, in MiB.
   * @param warmUpS how long the JVMs may settle before the first round.
   */
  public MembershipScenario(final int port, final int rounds, final int mib, final int warmUpS) {
    this.port = port;
    this.rounds = rounds;
    this.warmUpS = warmUpS;
    bytes = mib * MIB;
  }

  @Override
  public void run(final Report report) throws IOException, InterruptedException {
    report.heading("Client wait");
    report.text(
        "One 64-byte command in flight, three servers and an observer, default timeouts. Each"
            + " change promotes the observer and demotes a server.");
    withCluster(WAIT_LENGTH, 1, this::measureWaits);
    reportWaits(report);

    report.heading("Throughput while a node joins");
    report.text(
        "%d commands of %d bytes in flight. A new node joins three servers after %,d MiB of commands."
            .formatted(LOAD_WINDOW, LOAD_LENGTH, bytes / MIB));
    withCluster(LOAD_LENGTH, LOAD_WINDOW, () -> measureJoin(report));
    loadPlot.write(report.plot("throughput.png", "Throughput while a node joins"));
  }

  private interface Part {
    void run() throws InterruptedException;
  }

  private void withCluster(final int length, final int window, final Part part)
      throws IOException, InterruptedException {
    try (WorkDirectory directory = new WorkDirectory()) {
      // The load goes on while the new node catches up, so each of the four logs outgrows the size.
      Preflight.checkSpace(directory.path(), 2 * NEW_NODE * bytes, 0);
      try (LoopbackCluster nodes =
              LoopbackCluster.processes(
                  directory.path(),
                  port,
                  // The echo service's snapshot is tiny, and would spare the new node the log.
                  Map.of("snapshot.interval.bytes", "0"),
                  List.of("--application=echo"));
          SynodConnection client = new SynodConnection(nodes.client());
          LoadRun run =
              LoadRun.start(
                  client, CommandSource.echo(length), Pacing.closed(window), Idle.YIELD)) {
        cluster = nodes;
        connection = client;
        load = run;
        load.awaitFirstReply();
        part.run();
        load.finish("membership");
      }
    }
  }

  private void measureWaits() throws InterruptedException {
    addNewNode();
    final ClientWait wait = new ClientWait(cluster, connection, load, NEW_NODE);
    try (Progress progress = Progress.ofSteps("rounds", rounds)) {
      TimeUnit.SECONDS.sleep(warmUpS);
      for (int round = 1; round <= rounds; round++) {
        wait.settle();
        record(TRANSFERRED, round, wait.transfer());
        wait.settle();
        record(STAYS, round, swap(wait, false));
        wait.settle();
        record(DEMOTED, round, swap(wait, true));
        progress.to(round);
      }
    }
  }

  /** Lets the observer take a server's place, and returns the client's wait in nanoseconds. */
  private long swap(final ClientWait wait, final boolean demotesLeader)
      throws InterruptedException {
    final int leader = wait.begin();
    int demoted = leader;
    while (!demotesLeader && (demoted == leader || demoted == observer)) {
      demoted = demoted % NEW_NODE + 1;
    }
    change(new Edit.Promote(observer), new Edit.Demote(demoted));
    observer = demoted;
    return demotesLeader ? wait.awaitNewLeader(leader) : wait.awaitReplies();
  }

  private void record(final String event, final int round, final long waitNs) {
    waitsMs.computeIfAbsent(event, key -> new ArrayList<>()).add(waitNs / 1e6);
    waitPlot.add(event, round, waitNs / 1e3);
  }

  private void reportWaits(final Report report) throws IOException {
    final Table table = new Table("client wait", "first", "min", "median", "max");
    waitsMs.forEach(
        (event, waits) -> {
          final Spread us = Spread.of(waits.stream().mapToDouble(ms -> 1e3 * ms));
          table.row(
              event,
              Durations.format(1e3 * waits.get(0)),
              Durations.format(us.min()),
              Durations.format(us.median()),
              Durations.format(us.max()));
        });
    report.table(table);
    report.result("waitsMs", waitsMs);
    final double transferMs = Spread.median(waitsMs.get(TRANSFERRED));
    report.ratio(
        "leaderStaysRatio",
        "Change in which the leader stays / transfer (target: at most 3)",
        Spread.median(waitsMs.get(STAYS)) / transferMs);
    report.ratio(
        "leaderDemotedRatio",
        "Change that demotes the leader / transfer (target: at most 3)",
        Spread.median(waitsMs.get(DEMOTED)) / transferMs);
    waitPlot.write(report.plot("waits.png", "Client wait in each round"));
  }

  private void measureJoin(final Report report) throws InterruptedException {
    // The load fills the log itself. The first three quarters warm up the JVMs.
    final long commands = bytes / LOAD_LENGTH;
    final LongSupplier replied = load.generator()::replied;
    phase("warm-up", replied, commands * 3 / 4);
    final Phase before = phase("before", replied, commands);

    final long instances = cluster.metric(leader(), Metric.CHOSEN_INSTANCE);
    final LongSupplier applied = this::appliedByNewNode;
    addNewNode();
    final Phase starting = phase("new node starts", applied, 1);
    final Phase catchingUp = phase("new node catches up", applied, instances);

    final Table table = new Table("phase", "seconds", "commands/s");
    for (final Phase phase : List.of(before, starting, catchingUp)) {
      table.row(
          phase.name(), "%.1f".formatted(phase.seconds()), "%,.0f".formatted(phase.perSecond()));
    }
    report.table(table);
    report.text(
        "The new node then lagged by %,d of %,d instances, because the load went on."
            .formatted(
                Math.max(0, cluster.metric(leader(), Metric.CHOSEN_INSTANCE) - applied.getAsLong()),
                cluster.metric(leader(), Metric.CHOSEN_INSTANCE)));
    report.result("catchUpSeconds", catchingUp.seconds());
    report.result("commandsPerSecondBefore", before.perSecond());
    report.ratio(
        "throughputRatio",
        "Throughput during the catch-up / before (target: at least 0.5)",
        catchingUp.perSecond() / before.perSecond());
  }

  /** Samples the throughput at least once, and until a counter has reached its target. */
  private Phase phase(final String name, final LongSupplier counter, final long target)
      throws InterruptedException {
    load.sample();
    double seconds = 0;
    long commands = 0;
    long done = 0;
    long progressNs = System.nanoTime();
    try (Progress progress = Progress.ofSteps(name, target)) {
      do {
        TimeUnit.MILLISECONDS.sleep(SAMPLE_MS);
        final LoadRun.Sample sample = load.sample();
        final long count = sample.latencies().getTotalCount();
        seconds += sample.seconds();
        commands += count;
        loadPlot.add(name, loadSeconds + seconds, count / sample.seconds());
        cluster.checkAlive();
        final long earlier = done;
        done = counter.getAsLong();
        if (done > earlier) {
          progressNs = System.nanoTime();
        } else if (System.nanoTime() - progressNs > STALL_TIMEOUT_NS) {
          throw new UserException("no progress for two minutes in the phase '" + name + "'");
        }
        progress.to(Math.min(done, target));
      } while (done < target);
    }
    loadSeconds += seconds;
    return new Phase(name, seconds, commands);
  }

  private long appliedByNewNode() {
    try {
      return cluster.metric(NEW_NODE, Metric.APPLIED_INSTANCE);
    } catch (final UncheckedIOException | IllegalArgumentException e) {
      // The node has not finished creating its counters file.
      return 0;
    }
  }

  private void addNewNode() throws InterruptedException {
    change(new Edit.Add(cluster.endpoint(NEW_NODE).toString(), false, 0));
    cluster.start(NEW_NODE);
  }

  /** Makes one change. On a busy host, a member may lag or the leader may change meanwhile. */
  private void change(final Edit... edits) throws InterruptedException {
    final ChangeRequest request = ChangeRequest.of(++requestId, edits);
    String problem = "";
    for (int attempt = 0; attempt < MAX_CHANGE_ATTEMPTS; attempt++) {
      try {
        final var answer = AdminClient.PLAIN.changeMembers(cluster.endpoint(leader()), request);
        if (!answer.has("error")) {
          return;
        }
        problem = answer.get("error").getAsString();
      } catch (final IOException e) {
        problem = AdminClient.describe(e);
      }
      TimeUnit.MILLISECONDS.sleep(RETRY_MS);
    }
    throw new UserException("the change " + request.edits() + " failed: " + problem);
  }

  private int leader() throws InterruptedException {
    return ClientWait.awaitLeader(connection, load);
  }
}
