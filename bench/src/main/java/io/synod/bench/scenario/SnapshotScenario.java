package io.synod.bench.scenario;

import io.synod.bench.cluster.LoopbackCluster;
import io.synod.bench.cluster.WorkDirectory;
import io.synod.bench.flow.RestingOrders;
import io.synod.bench.load.Idle;
import io.synod.bench.load.LoadRun;
import io.synod.bench.load.Pacing;
import io.synod.bench.load.SynodConnection;
import io.synod.bench.report.LatencyReport;
import io.synod.bench.report.Report;
import io.synod.bench.run.Scenario;
import io.synod.cli.internal.AdminClient;
import io.synod.cli.internal.UserException;
import io.synod.cli.internal.status.NodeStatus;
import io.synod.client.internal.protocol.Endpoint;
import io.synod.server.internal.metrics.Metric;
import io.synod.server.internal.snapshot.SnapshotDirectory;
import io.synod.server.internal.snapshot.SnapshotManager;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * Measures how a follower's snapshot of a large order book affects commit latency under a constant
 * load. Each snapshot is followed by an interval of the same length without one.
 */
public final class SnapshotScenario implements Scenario {
  private static final int FILL_WINDOW = 512;
  private static final long MIN_SETTLE_NS = TimeUnit.MILLISECONDS.toNanos(200);
  private static final int WARM_UP_ROUNDS = 4;

  private final int port;
  private final int orders;
  private final Pacing pacing;
  private final int rounds;
  private final Intervals during = new Intervals();
  private final Intervals after = new Intervals();
  private long maxSnapshotNs;

  /** Creates a scenario with the number of resting orders, and commands per second. */
  public SnapshotScenario(final int port, final int orders, final int rate, final int rounds) {
    this.port = port;
    this.orders = orders;
    this.rounds = rounds;
    pacing = Pacing.open(rate);
  }

  @Override
  public void run(final Report report) throws IOException, InterruptedException {
    report.text("%,d resting orders; %s.".formatted(orders, pacing));
    report.result("orders", orders);
    try (WorkDirectory directory = new WorkDirectory();
        LoopbackCluster cluster =
            LoopbackCluster.processes(
                directory.path(),
                port,
                Map.of("snapshot.interval.bytes", "0"),
                List.of("--application=exchange"));
        SynodConnection connection = new SynodConnection(cluster.client())) {
      LoadRun.sendAll(
          connection, RestingOrders.fill(orders).withDefinitions(), orders, FILL_WINDOW);
      try (LoadRun load =
          LoadRun.start(connection, RestingOrders.churn(orders), pacing, Idle.YIELD)) {
        for (int round = 1 - WARM_UP_ROUNDS; round <= rounds; round++) {
          final List<Endpoint> followers = new ArrayList<>(cluster.endpoints());
          followers.remove(Math.max(1, connection.leaderId()) - 1);
          measure(report, load, followers.get(Math.floorMod(round, followers.size())), round);
        }
        load.finish("all");
      }
      summarize(report, cluster);
    }
  }

  private void measure(
      final Report report, final LoadRun load, final Endpoint follower, final int round)
      throws InterruptedException {
    load.sample();
    final long startNs = System.nanoTime();
    try {
      AdminClient.PLAIN.takeSnapshot(follower, new PrintWriter(Writer.nullWriter()));
    } catch (final IOException e) {
      throw new UserException(follower + " took no snapshot: " + AdminClient.describe(e), e);
    }
    final long durationNs = System.nanoTime() - startNs;
    final boolean isMeasured = round > 0;
    (isMeasured ? during : new Intervals()).add(load.sample());

    // The follower catches up after its snapshot, which must not count as a quiet interval.
    TimeUnit.NANOSECONDS.sleep(Math.max(durationNs, MIN_SETTLE_NS));
    load.sample();
    TimeUnit.NANOSECONDS.sleep(durationNs);
    if (isMeasured) {
      after.add(load.sample());
      maxSnapshotNs = Math.max(maxSnapshotNs, durationNs);
      report.progress("round %2d  snapshot in %,7.0f ms".formatted(round, durationNs / 1e6));
    }
  }

  private void summarize(final Report report, final LoopbackCluster cluster)
      throws IOException, InterruptedException {
    final LatencyReport quiet = after.sum("no snapshot", pacing);
    final LatencyReport busy = during.sum("during a follower's snapshot", pacing);
    report.latencies(List.of(quiet, busy));
    report.ratio(
        "p999Ratio",
        "p99.9, with / without a snapshot (target: at most 1.2)",
        busy.percentileUs(99.9) / quiet.percentileUs(99.9));

    long maxPauseNs = 0;
    long bytes = 0;
    for (int id = 1; id <= LoopbackCluster.NODES; id++) {
      final NodeStatus status = NodeStatus.of(AdminClient.PLAIN, cluster.endpoint(id));
      maxPauseNs = Math.max(maxPauseNs, status.metric(Metric.SNAPSHOT_SAVE_MAX_NANOSECONDS));
      for (final Path file :
          SnapshotDirectory.list(cluster.dataDirectory(id).resolve(SnapshotManager.DIRECTORY))) {
        bytes = Math.max(bytes, Files.size(file));
      }
    }
    report.text(
        "A snapshot of %,d bytes was on disk within %.0f ms, and paused the follower's state machine for up to %.0f ms."
            .formatted(bytes, maxSnapshotNs / 1e6, maxPauseNs / 1e6));
    report.result("snapshotBytes", bytes);
    report.result("maxSnapshotMs", maxSnapshotNs / 1e6);
    report.result("maxApplyPauseMs", maxPauseNs / 1e6);
  }
}
