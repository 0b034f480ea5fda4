package io.synod.bench.compare;

import io.synod.bench.load.CommandSupplier;
import io.synod.bench.load.LoadRun;
import io.synod.bench.load.Pacing;
import io.synod.bench.process.LoopbackCluster;
import io.synod.server.internal.latency.LatencyStats;
import io.synod.server.internal.runtime.metrics.Metric;
import java.io.IOException;

/** Measures the loads of a trial in sequence. Each has a warm-up of its own. */
final class SteadyTrial extends SituationTrial {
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
    final CommandSupplier source = trial.source();
    awaitService(source);
    for (final Pacing load : trial.loads()) {
      final boolean showsHeap =
          trial.system().isSynod() && trial.remote().isEmpty() && !load.isOpen();
      final int leader = showsHeap ? system.pollForLeader() : 0;
      final Heap before = showsHeap ? heap(leader) : null;
      final LoadResult result = measureLoad(source, load);
      if (showsHeap) {
        addHeap(load, before, heap(leader));
      }
      outcome.loads.add(result);
      if (result.isOverloaded()) {
        // The remaining loads have higher rates.
        break;
      }
    }
  }

  /** An open loop that started before the nodes would spend its warm-up on a backlog. */
  private void awaitService(final CommandSupplier source) throws InterruptedException {
    try (LoadRun run =
        LoadRun.start(system.connection(), source, Trial.SINGLE, trial.tuning().otherIdle())) {
      run.awaitFirstReply();
      run.finish("");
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

  private void addHeap(final Pacing load, final Heap before, final Heap after) {
    final double collections = after.collections - before.collections;
    outcome
        .sample(
            "Allocation on the node's thread, and collections, " + trial.setup(),
            Trial.describeLoad(load))
        .ratio(
            "bytes/command",
            (double) (after.bytes - before.bytes),
            (double) (after.commands - before.commands))
        .ratio("collections/s", collections, (after.timeNs - before.timeNs) / 1e9)
        .time("mean collection", 1e6 * (after.seconds - before.seconds) / Math.max(1, collections));
  }

  private LoadResult measureLoad(final CommandSupplier source, final Pacing load)
      throws InterruptedException {
    final Measurement.Result<Usage> result =
        measure(
            system.connection(),
            source,
            load,
            workload.warmUpMs(),
            workload.measuredMs(),
            system::usage);
    return new LoadResult(
        trial.round(),
        trial.system(),
        trial.setup(),
        load,
        result.report().perSecond(),
        (result.after().cpuNs() - result.before().cpuNs()) / 1e3 / result.commands(),
        Math.max(result.stealShare(), result.after().stealShare()),
        result.pauses().plus(result.after().pauses()),
        LatencyStats.encode(result.report().latencies()),
        result.windows());
  }
}
