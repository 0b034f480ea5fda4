package io.synod.bench.run;

import io.synod.bench.load.CommandSupplier;
import io.synod.bench.load.Connection;
import io.synod.bench.load.Idle;
import io.synod.bench.load.LoadRun;
import io.synod.bench.load.Pacing;
import io.synod.bench.report.LatencyReport;
import io.synod.bench.report.PauseMeter;
import io.synod.bench.report.StealTime;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Warms up and then measures one load.
 *
 * @param idle the idle strategy of the client thread.
 * @param warmUpMs the maximum warm-up; it ends earlier if the JIT compilers are idle.
 * @param remoteCompilingNs supplies the total time of the JIT compilers on other hosts.
 */
public record Measurement(
    Idle idle, long warmUpMs, long measuredMs, LongSupplier remoteCompilingNs) {
  private static final long REPLY_TIMEOUT_S = 60;

  /**
   * The latencies, with the readings of the meter before and after them.
   *
   * @param stealShare see {@link StealTime#shareSince}.
   * @param pauses the pauses of the host during the measurement.
   */
  public record Result<T>(
      LatencyReport report, T before, T after, double stealShare, PauseMeter.Pauses pauses) {
    /** Returns the commands that were answered between the readings, but at least 1. */
    public double commands() {
      return Math.max(1, report.perSecond() * report.seconds());
    }
  }

  /** Measures any load, and reads the meter at the start and at the end of the measurement. */
  public <T> Result<T> run(
      final Connection connection,
      final CommandSupplier source,
      final Pacing pacing,
      final Supplier<T> meter)
      throws InterruptedException {
    try (LoadRun run = LoadRun.start(connection, source, pacing, idle);
        PauseMeter pauseMeter = PauseMeter.start()) {
      run.awaitFirstReply();
      WarmUpDetector.ofOwnProcesses().plus(remoteCompilingNs).await(warmUpMs);
      final StealTime steal = StealTime.now();
      run.restartMeasurement();
      pauseMeter.take();
      final T before = meter.get();
      final long replied = run.generator().replied();
      TimeUnit.MILLISECONDS.sleep(measuredMs);
      // A pause or an election can outlast a short measurement, which would then be empty.
      run.await(
          "a reply",
          REPLY_TIMEOUT_S,
          () -> run.generator().replied() > replied || run.generator().isDone());
      final T after = meter.get();
      return new Result<>(
          run.finish(""), before, after, StealTime.now().shareSince(steal), pauseMeter.take());
    }
  }
}
