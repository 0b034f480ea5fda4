package io.synod.bench.compare;

import io.synod.bench.load.CommandSource;
import io.synod.bench.load.Pacing;
import io.synod.bench.run.Measurement;
import io.synod.server.internal.latency.LatencyStats;
import java.nio.file.Path;

/** Measures the loads of a trial in sequence. */
final class SteadyTrial extends SituationTrial {
  private static final int WARM_UP_WINDOW = 256;
  private static final long SETTLE_MS = 3_000;

  /** Longer, because the small batches of an open loop may take paths that are not yet compiled. */
  private static final long OPEN_LOOP_SETTLE_MS = 12_000;

  SteadyTrial(final Trial trial) {
    super(trial);
  }

  @Override
  void measure(final Path directory) throws InterruptedException {
    if (trial.system().isSynod() && !trial.agents().isEmpty()) {
      // The other systems start their leader on the first host.
      system.pollForLeader("a leader on the first host", id -> id == 1);
    }
    final CommandSource source = trial.source();
    measure(
        system.connection(),
        source,
        Pacing.closed(WARM_UP_WINDOW),
        workload.warmUpMs(),
        1,
        () -> 0);
    double lastPerSecond = 0;
    for (final int load : trial.loads()) {
      final long rate =
          workload.ratePerSecond() > 0
              ? workload.ratePerSecond()
              : Math.max(1, Math.round(lastPerSecond / 2));
      final LoadResult result =
          measureLoad(source, load, load == Trial.OPEN ? Pacing.open(rate) : Pacing.closed(load));
      outcome.loads.add(result);
      lastPerSecond = result.perSecond();
    }
  }

  private LoadResult measureLoad(final CommandSource source, final int load, final Pacing pacing)
      throws InterruptedException {
    final long settleMs =
        Math.min(pacing.isOpen() ? OPEN_LOOP_SETTLE_MS : SETTLE_MS, workload.warmUpMs());
    final Measurement.Result<Usage> result =
        measure(
            system.connection(), source, pacing, settleMs, workload.measuredMs(), system::usage);
    return new LoadResult(
        trial.round(),
        trial.system(),
        trial.setup(),
        load,
        pacing.ratePerSecond(),
        result.report().perSecond(),
        (result.after().cpuNs() - result.before().cpuNs()) / 1e3 / result.commands(),
        Math.max(result.stealShare(), result.after().stealShare()),
        result.pauses().plus(result.after().pauses()),
        LatencyStats.encode(result.report().latencies()));
  }
}
