package io.synod.bench.compare;

import io.synod.bench.load.Pacing;
import io.synod.bench.load.SynodConnection;
import io.synod.bench.process.LoopbackCluster;
import io.synod.bench.report.LatencyReport;
import io.synod.bench.run.Measurement;
import io.synod.server.internal.runtime.metrics.Metric;
import java.io.IOException;
import java.util.Map;

/**
 * Measures one command in flight while the kernel drops packets at random. Periods with and without
 * loss are interleaved. It runs in a network namespace of its own.
 */
final class LossTrial extends SituationTrial {
  private static final int PAIRS = 2;

  private final String outerNamespace;
  private LossyLoopback network;

  /** Creates a trial that refuses to run in the network namespace of the comparison. */
  LossTrial(final Trial trial, final String outerNamespace) {
    super(trial);
    this.outerNamespace = outerNamespace;
  }

  @Override
  Map<String, String> prepare() throws IOException, InterruptedException {
    network = new LossyLoopback(outerNamespace);
    return Map.of();
  }

  @Override
  void measure() throws InterruptedException {
    // Without loss, a system gets through enough commands. With loss, it compiles its repairs.
    run(0, workload.warmUpMs() / 2, 1);
    run(workload.lossPercent(), workload.warmUpMs() / 2, 1);
    measurePairs("all nodes up");
    if (trial.system().isSynod()) {
      // Otherwise the second follower hides nearly every loss between the nodes.
      system.processes().kill(system.pollForLeader() % LoopbackCluster.NODES + 1);
      // The JVMs compile again, in bursts that are too far apart to detect their end.
      run(workload.lossPercent(), 0, Math.min(workload.warmUpMs(), 2 * workload.measuredMs()));
      measurePairs("one follower down");
    }
  }

  private void measurePairs(final String state) throws InterruptedException {
    for (int i = 0; i < PAIRS; i++) {
      final LatencyReport lossless = measurePeriod(state + ", no loss", 0);
      final LatencyReport lossy =
          measurePeriod(state + ", " + workload.lossPercent() + "% loss", workload.lossPercent());
      outcome
          .sample("Effect of the loss within a pair of periods", state)
          .time("added to the p99.9", lossy.percentileUs(99.9) - lossless.percentileUs(99.9))
          .ratio("share of the throughput", lossy.perSecond(), lossless.perSecond());
    }
  }

  private LatencyReport measurePeriod(final String row, final double lossPercent)
      throws InterruptedException {
    final long clientProbes = clientProbes();
    final Measurement.Result<Long> result = run(lossPercent, 0, workload.measuredMs());
    final LossyLoopback.Counts packets = network.counts();
    final double thousands = Math.max(1, result.report().latencies().getTotalCount()) / 1e3;
    outcome
        .sample("Commit latency with lost packets", row)
        .latencies(result.report().latencies())
        .count("commands/s", result.report().perSecond())
        .pauses(result.pauses());
    outcome
        .sample("Traffic per 1,000 commands", row)
        .count("packets", packets.sent() / thousands)
        .ratio("dropped", (double) packets.dropped(), thousands)
        .ratio("client's probes", (double) (clientProbes() - clientProbes), thousands)
        .ratio("leader's probes", (double) (result.after() - result.before()), thousands);
    return result.report();
  }

  private Measurement.Result<Long> run(
      final double lossPercent, final long warmUpMs, final long measuredMs)
      throws InterruptedException {
    network.drop((int) Math.round(lossPercent * 1e4));
    return measure(
        system.connection(),
        trial.source(),
        Pacing.closed(1),
        warmUpMs,
        measuredMs,
        () -> system.sum(Metric.TAIL_LOSS_PROBES));
  }

  /** No load may be running, because the client is not thread-safe. */
  private long clientProbes() {
    return system.connection() instanceof SynodConnection synod
        ? synod.client().tailLossProbes()
        : 0;
  }
}
