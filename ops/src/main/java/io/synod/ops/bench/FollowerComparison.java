package io.synod.ops.bench;

import io.synod.bench.load.CommandSource;
import io.synod.bench.load.Idle;
import io.synod.bench.load.LoadRun;
import io.synod.bench.load.Pacing;
import io.synod.bench.load.SynodConnection;
import io.synod.bench.report.LatencyReport;
import io.synod.bench.report.Machine;
import io.synod.ops.Await;
import io.synod.ops.Progress;
import io.synod.ops.UserException;
import io.synod.ops.load.Measurement;
import io.synod.ops.process.LocalCluster;
import io.synod.ops.process.WorkDirectory;
import io.synod.ops.status.NodeStatus;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.HdrHistogram.Histogram;

/**
 * What a slow follower costs the others' commits: a steady load, by turns while all nodes run,
 * while one follower runs only now and then, and while it stands still. That one has a core to
 * itself or gives way to the others, as if it had a host of its own.
 */
final class FollowerComparison {
  private static final double MOST_RATIO = 1.1;
  private static final int LENGTH = 64;
  private static final long TIMEOUT_S = 120;
  private static final long DRAIN_MS = 10_000;
  private static final long CALM_MS = 300;
  private static final long STANDS_MS = 45;
  private static final long RUNS_MS = 5;
  private static final String MEMORY = "RssAnon:";

  /** How one follower is. */
  private enum Kind {
    RUNS("all nodes run"),
    SLOW("one follower runs a tenth of the time"),
    STOPPED("one follower stands still");

    private final String words;

    Kind(final String words) {
      this.words = words;
    }
  }

  private final PrintWriter out;
  private final int port;
  private final int rate;
  private final int rounds;
  private final long partMs;
  private final Map<Kind, Histogram> latencies = new EnumMap<>(Kind.class);
  private long leaderGrewKib;

  /**
   * Prepares a comparison.
   *
   * @param out takes what is told.
   * @param port first of the cluster's ports.
   * @param rate of commands, per second.
   * @param rounds of three parts each.
   * @param partMs length of a part, in milliseconds.
   */
  FollowerComparison(
      final PrintWriter out, final int port, final int rate, final int rounds, final long partMs) {
    this.out = out;
    this.port = port;
    this.rate = rate;
    this.rounds = rounds;
    this.partMs = partMs;
    for (final Kind kind : Kind.values()) {
      latencies.put(kind, new Histogram(3));
    }
  }

  /** Runs, and answers the figures for JSON. */
  Map<String, Object> run() throws IOException, InterruptedException {
    out.println(Machine.inWords());
    try (WorkDirectory directory = new WorkDirectory();
        LocalCluster cluster =
            new LocalCluster(directory.path(), port, Map.of(), List.of("--service=echo"));
        SynodConnection connection = new SynodConnection(cluster.client())) {
      // At the rate that is measured the compilers would be at it for minutes, and make the tail.
      out.println("warm-up, not measured: the JVMs compile their code");
      out.flush();
      new Measurement(Idle.YIELD, 2L * rounds * partMs, 1).run("warm-up", connection, LENGTH, 1);
      compare(cluster, connection);
    }
    return summary();
  }

  private void compare(final LocalCluster cluster, final SynodConnection connection)
      throws IOException, InterruptedException {
    try (LoadRun load =
            LoadRun.start(connection, CommandSource.echo(LENGTH), Pacing.open(rate), Idle.YIELD);
        Progress progress = Progress.ofSteps("parts", (long) rounds * Kind.values().length)) {
      final int follower = Math.max(1, connection.leaderId()) % LocalCluster.NODES + 1;
      // When it goes on, it has much to do, for which it would take the others' cores.
      final boolean isApart = TwoCores.areAll() && keepApart(cluster, follower);
      if (isApart) {
        out.println(
            "the slow follower has one of the two cores and all others share the other, in all parts");
      } else if (!cluster.giveWay(follower)) {
        out.println("no chrt here: the slow follower takes its share of the others' cores");
      }
      // And the code that lets a follower catch up.
      for (int i = 0; i < 3; i++) {
        measure(cluster, load, Kind.SLOW, Math.max(1, connection.leaderId()), follower);
      }
      latencies.get(Kind.SLOW).reset();
      int done = 0;
      for (int round = 0; round < rounds; round++) {
        for (int part = 0; part < Kind.values().length; part++) {
          // By turns also in their order.
          final Kind kind = Kind.values()[(part + round) % Kind.values().length];
          final int leader = Math.max(1, connection.leaderId());
          if (leader == follower) {
            throw new UserException("the slow follower was elected: run it again");
          }
          measure(cluster, load, kind, leader, follower);
          progress.to(++done);
        }
      }
      load.finish("all", DRAIN_MS);
      if (isApart) {
        TwoCores.pin(ProcessHandle.current().pid(), TwoCores.BOTH);
      }
    }
  }

  /** To give way is not enough there: whoever yields to it waits for a whole time slice. */
  private static boolean keepApart(final LocalCluster cluster, final int follower)
      throws InterruptedException {
    for (int id = 1; id <= LocalCluster.NODES; id++) {
      if (!TwoCores.pin(cluster.pid(id), id == follower ? TwoCores.SECOND : TwoCores.FIRST)) {
        return false;
      }
    }
    return TwoCores.pin(ProcessHandle.current().pid(), TwoCores.FIRST);
  }

  private void measure(
      final LocalCluster cluster,
      final LoadRun load,
      final Kind kind,
      final int leader,
      final int follower)
      throws IOException, InterruptedException {
    final long memoryKib = memoryKib(cluster.pid(leader));
    load.sample();
    final long endNs = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(partMs);
    while (System.nanoTime() - endNs < 0) {
      // As many signals where it runs: they take time of the same cores.
      if (kind == Kind.RUNS) {
        cluster.resume(follower);
      } else {
        cluster.suspend(follower);
      }
      try {
        TimeUnit.MILLISECONDS.sleep(kind == Kind.STOPPED ? partMs : STANDS_MS);
      } finally {
        cluster.resume(follower);
      }
      if (kind != Kind.STOPPED) {
        TimeUnit.MILLISECONDS.sleep(RUNS_MS);
      }
    }
    latencies.get(kind).add(load.sample().latencies());
    if (kind == Kind.STOPPED) {
      leaderGrewKib = Math.max(leaderGrewKib, memoryKib(cluster.pid(leader)) - memoryKib);
    }
    final long chosen = applied(cluster, leader);
    Await.until("the follower", TIMEOUT_S, () -> applied(cluster, follower) >= chosen);
    TimeUnit.MILLISECONDS.sleep(CALM_MS);
  }

  private Map<String, Object> summary() {
    final double seconds = rounds * partMs / 1e3;
    final List<LatencyReport> reports =
        latencies.entrySet().stream()
            .map(
                entry ->
                    new LatencyReport(
                        entry.getKey().words,
                        Pacing.open(rate).toString(),
                        seconds,
                        entry.getValue().getTotalCount() / seconds,
                        entry.getValue()))
            .toList();
    out.print(LatencyReport.table(reports));
    final double slow = reports.get(1).percentileUs(99) / reports.get(0).percentileUs(99);
    final double stopped = reports.get(2).percentileUs(99) / reports.get(0).percentileUs(99);
    out.println(
        String.format(
            Locale.ROOT,
            "ratio of p99 %.2f with a slow follower, %.2f with a stopped one (at most %.1f); the"
                + " leader's memory grew by %,d KiB at most while one stood still",
            slow,
            stopped,
            MOST_RATIO,
            leaderGrewKib));
    final Map<String, Object> figures = new LinkedHashMap<>();
    figures.put("machine", Machine.describe());
    figures.put("reports", reports.stream().map(LatencyReport::figures).toList());
    figures.put("slowP99Ratio", slow);
    figures.put("stoppedP99Ratio", stopped);
    figures.put("leaderGrewKib", leaderGrewKib);
    return figures;
  }

  private static long applied(final LocalCluster cluster, final int node) {
    try {
      return NodeStatus.of(cluster.endpoints().get(node - 1)).counter("applied through");
    } catch (final InterruptedException e) {
      Thread.currentThread().interrupt();
      return -1;
    }
  }

  /** What a process holds beside its files; 0 where the system does not tell. */
  private static long memoryKib(final long pid) throws IOException {
    final Path status = Path.of("/proc", Long.toString(pid), "status");
    if (!Files.exists(status)) {
      return 0;
    }
    return Files.readAllLines(status).stream()
        .filter(line -> line.startsWith(MEMORY))
        .mapToLong(line -> Long.parseLong(line.replaceAll("[^0-9]", "")))
        .findFirst()
        .orElse(0);
  }
}
