package io.synod.bench.compare;

import io.synod.bench.load.CommandSupplier;
import io.synod.bench.load.Pacing;
import io.synod.bench.process.LoopbackCluster;
import io.synod.bench.run.Measurement;
import io.synod.server.internal.latency.LatencyStats;
import io.synod.server.internal.runtime.metrics.Metric;
import java.io.IOException;

/** Measures the loads of a trial in sequence, for each of its lengths. */
final class SteadyTrial extends SituationTrial {
  private static final int WARM_UP_WINDOW = 256;
  private static final long SETTLE_MS = 3_000;

  /** Longer, because the small batches of an open loop may take paths that are not yet compiled. */
  private static final long OPEN_LOOP_SETTLE_MS = 12_000;

  /** A reading of the leader's counters. The collections are those of its whole JVM. */
  private record Heap(long timeNs, long commands, long bytes, double collections, double seconds) {}

  SteadyTrial(final Trial trial) {
    super(trial);
  }

  @Override
  void measure() throws IOException, InterruptedException {
    if (trial.system().isSynod() && !trial.remote().isEmpty()) {
      // The other systems start their leader on the first host.
      system.pollForLeader("a leader on the first host", id -> id == 1);
    }
    for (final int length : trial.lengths()) {
      measureLoads(trial.setup().withLength(length));
    }
  }

  private void measureLoads(final Setup setup) throws IOException, InterruptedException {
    final CommandSupplier source = trial.system().source(setup.length());
    measure(
        system.connection(),
        source,
        Pacing.closed(WARM_UP_WINDOW),
        workload.warmUpMs(),
        1,
        () -> 0);
    boolean hasRunOpenLoop = false;
    for (final Pacing load : trial.loads()) {
      final boolean showsHeap =
          trial.system().isSynod() && trial.remote().isEmpty() && !load.isOpen();
      final int leader = showsHeap ? system.pollForLeader() : 0;
      final Heap before = showsHeap ? heap(leader) : null;
      final long settleMs = load.isOpen() && !hasRunOpenLoop ? OPEN_LOOP_SETTLE_MS : SETTLE_MS;
      hasRunOpenLoop |= load.isOpen();
      final LoadResult result =
          measureLoad(setup, source, load, Math.min(settleMs, workload.warmUpMs()));
      if (showsHeap) {
        addHeap(setup, load, before, heap(leader));
      }
      outcome.loads.add(result);
      if (result.isOverloaded()) {
        // The remaining loads have higher rates.
        break;
      }
    }
  }

  private Heap heap(final int id) throws IOException, InterruptedException {
    final LoopbackCluster cluster = system.cluster();
    final String metrics = cluster.admin().metrics(cluster.endpoint(id).adminApi());
    return new Heap(
        System.nanoTime(),
        cluster.metric(id, Metric.COMMANDS_APPLIED),
        cluster.metric(id, Metric.DUTY_CYCLE_ALLOCATED_BYTES),
        sum(metrics, "jvm_gc_collection_seconds_count"),
        sum(metrics, "jvm_gc_collection_seconds_sum"));
  }

  private static double sum(final String metrics, final String name) {
    return metrics
        .lines()
        .filter(line -> line.startsWith(name))
        .mapToDouble(line -> Double.parseDouble(line.substring(line.lastIndexOf(' '))))
        .sum();
  }

  private void addHeap(final Setup setup, final Pacing load, final Heap before, final Heap after) {
    final double collections = after.collections - before.collections;
    outcome
        .sample(
            "Allocation on the node's thread, and collections, " + setup, Trial.describeLoad(load))
        .ratio(
            "bytes/command",
            (double) (after.bytes - before.bytes),
            (double) (after.commands - before.commands))
        .ratio("collections/s", collections, (after.timeNs - before.timeNs) / 1e9)
        .time("mean collection", 1e6 * (after.seconds - before.seconds) / Math.max(1, collections));
  }

  private LoadResult measureLoad(
      final Setup setup, final CommandSupplier source, final Pacing load, final long settleMs)
      throws InterruptedException {
    final Measurement.Result<Usage> result =
        measure(system.connection(), source, load, settleMs, workload.measuredMs(), system::usage);
    return new LoadResult(
        trial.round(),
        trial.system(),
        setup,
        load,
        result.report().perSecond(),
        (result.after().cpuNs() - result.before().cpuNs()) / 1e3 / result.commands(),
        Math.max(result.stealShare(), result.after().stealShare()),
        result.pauses().plus(result.after().pauses()),
        LatencyStats.encode(result.report().latencies()));
  }
}
