package io.synod.bench.scenario;

import io.synod.bench.cluster.LoopbackCluster;
import io.synod.bench.cluster.WorkDirectory;
import io.synod.bench.load.CommandSource;
import io.synod.bench.load.Idle;
import io.synod.bench.load.Pacing;
import io.synod.bench.load.SynodConnection;
import io.synod.bench.report.PauseMeter.Pauses;
import io.synod.bench.report.PercentilePlot;
import io.synod.bench.report.Report;
import io.synod.bench.report.Spread;
import io.synod.bench.report.Table;
import io.synod.bench.run.Measurement;
import io.synod.bench.run.Scenario;
import io.synod.cli.internal.Durations;
import io.synod.cli.internal.UserException;
import io.synod.server.internal.metrics.Metric;
import java.io.IOException;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import net.openhft.affinity.Affinity;
import org.HdrHistogram.Histogram;

/**
 * Compares {@code idle.strategy=auto} with {@code yield}. In one placement the leader's thread has
 * the last core to itself, so that {@code auto} spins. In the other, all threads share all cores.
 */
public final class OwnCoreScenario implements Scenario {
  private static final int COMMAND_LENGTH = 64;

  /** At this rate, the leader is idle before each command. */
  private static final int LOW_RATE = 1_000;

  /** Longer than the interval at which {@code auto} tries to spin. */
  private static final long SETTLE_MS = 1_200;

  private static final String OWN_CORE = "own core";
  private static final String SHARED = "shared cores";

  private record Sample(Histogram latencies, boolean wasSpinning, Pauses pauses) {}

  private final int port;
  private final int rounds;
  private final long warmUpMs;
  private final long measuredMs;
  private final BitSet cores = Affinity.getAffinity();
  private final Map<String, List<Sample>> samples = new TreeMap<>();

  public OwnCoreScenario(
      final int port, final int rounds, final long warmUpMs, final long measuredMs) {
    this.port = port;
    this.rounds = rounds;
    this.warmUpMs = warmUpMs;
    this.measuredMs = measuredMs;
  }

  @Override
  public void run(final Report report) throws IOException, InterruptedException {
    if (cores.cardinality() < 2) {
      throw new UserException("this benchmark reserves a core: run it with at least two cores");
    }
    report.text(
        "64-byte echo commands and four processes. With an own core, the followers, the client and"
            + " the leader's other threads share the remaining cores.");
    for (int round = 1; round <= rounds; round++) {
      for (final String strategy : List.of("yield", "auto")) {
        report.progress("round " + round + " of " + rounds + ": idle.strategy=" + strategy);
        measureCluster(strategy);
      }
    }
    summarize(report);
  }

  private void measureCluster(final String strategy) throws IOException, InterruptedException {
    try (WorkDirectory directory = new WorkDirectory();
        LoopbackCluster cluster =
            LoopbackCluster.processes(
                directory.path(),
                port,
                Map.of("idle.strategy", strategy),
                List.of("--application=echo"));
        SynodConnection client = new SynodConnection(cluster.client())) {
      new Measurement(Idle.YIELD, warmUpMs, 1).run("warm-up", client, COMMAND_LENGTH, 1);
      measureLoads(cluster, client, SHARED + ", %s, " + strategy);
      try {
        reserveCore(cluster, ClientWait.pollForLeader(client));
        measureLoads(cluster, client, OWN_CORE + ", %s, " + strategy);
      } finally {
        CpuAffinity.pin(ProcessHandle.current().pid(), describe(cores));
      }
    }
  }

  private void reserveCore(final LoopbackCluster cluster, final int leader)
      throws IOException, InterruptedException {
    final int reserved = cores.length() - 1;
    final String others = describe(cores.get(0, reserved));
    if (!CpuAffinity.pin(ProcessHandle.current().pid(), others)) {
      throw new UserException("taskset cannot pin this process: install util-linux");
    }
    for (int id = 1; id <= LoopbackCluster.NODES; id++) {
      CpuAffinity.pin(cluster.pid(id), others);
    }
    CpuAffinity.pinThread(cluster.pid(leader), "synod-" + leader, Integer.toString(reserved));
    TimeUnit.MILLISECONDS.sleep(SETTLE_MS);
  }

  private void measureLoads(
      final LoopbackCluster cluster, final SynodConnection client, final String nameFormat)
      throws InterruptedException {
    for (final Pacing pacing : List.of(Pacing.closed(1), Pacing.open(LOW_RATE))) {
      final String name = nameFormat.replace("%s", pacing.isOpen() ? "1,000/s" : "1 in flight");
      final int leader = ClientWait.pollForLeader(client);
      final Measurement.Result<Boolean> result =
          new Measurement(Idle.YIELD, Math.min(warmUpMs, SETTLE_MS), measuredMs)
              .run(
                  name,
                  client,
                  CommandSource.echo(COMMAND_LENGTH),
                  pacing,
                  () -> cluster.metric(leader, Metric.IS_SPINNING) == 1);
      samples
          .computeIfAbsent(name, key -> new ArrayList<>())
          .add(
              new Sample(
                  result.report().latencies(), result.before() && result.after(), result.pauses()));
    }
  }

  private void summarize(final Report report) throws IOException {
    final Table table = new Table("", "leader spun", "p50", "p99", "host pauses");
    final Map<String, Histogram> curves = new LinkedHashMap<>();
    samples.forEach(
        (name, all) -> {
          final long spun = all.stream().filter(Sample::wasSpinning).count();
          final Spread p50Us = percentileUs(all, 50);
          final Spread p99Us = percentileUs(all, 99);
          final Pauses pauses = all.stream().map(Sample::pauses).reduce(Pauses.NONE, Pauses::plus);
          table.row(
              name,
              spun + " of " + all.size(),
              p50Us.format(Durations::format),
              p99Us.format(Durations::format),
              pauses.toString());
          report.result(
              name, Map.of("spun", spun, "p50Us", p50Us, "p99Us", p99Us, "pauses", pauses));
          if (name.startsWith(OWN_CORE)) {
            final Histogram sum = new Histogram(3);
            all.forEach(sample -> sum.add(sample.latencies()));
            curves.put(name, sum);
          }
        });
    report.table(table);
    if (samples.values().stream().flatMap(List::stream).noneMatch(Sample::wasSpinning)) {
      report.text(
          "The leader never spun, so these results do not show the effect of spinning. Another"
              + " process probably used its core: repeat the run on an idle host.");
    }
    PercentilePlot.write(
        report.plot("own-core.png", "Commit latency by percentile"),
        "A leader on its own core",
        "all rounds",
        curves);
  }

  private static Spread percentileUs(final List<Sample> all, final double percentile) {
    return Spread.of(
        all.stream().mapToDouble(each -> each.latencies().getValueAtPercentile(percentile) / 1e3));
  }

  private static String describe(final BitSet set) {
    return set.stream().mapToObj(Integer::toString).collect(Collectors.joining(","));
  }
}
