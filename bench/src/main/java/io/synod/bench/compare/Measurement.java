package io.synod.bench.compare;

import io.synod.bench.load.CommandSupplier;
import io.synod.bench.load.Connection;
import io.synod.bench.load.Idle;
import io.synod.bench.load.LoadRun;
import io.synod.bench.load.Pacing;
import io.synod.bench.report.LatencyReport;
import io.synod.bench.report.PauseMeter;
import io.synod.bench.report.StealTime;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.HdrHistogram.Histogram;

/**
 * Warms up under one load, and then measures it. The warm-up has a fixed length, because the tail
 * of the latency keeps falling for about a minute, long after the JIT compilers look idle.
 *
 * @param idle the idle strategy of the client thread.
 */
record Measurement(Idle idle, long warmUpMs, long measuredMs) {
  private static final long REPLY_TIMEOUT_S = 60;

  /** The warm-up and the measurement are each divided into this many windows. */
  private static final int WINDOWS = 12;

  /**
   * The p99 of the replies that arrived in one window of time. The last window also has the replies
   * to the commands that were in flight at its end, so that it shows a stall at that time.
   *
   * @param endS the seconds from the start of the measurement to the end of the window. This is not
   *     positive for the windows of the warm-up.
   */
  record Window(double endS, double p99Us) {}

  /**
   * The latencies, with the readings of the meter before and after them.
   *
   * @param windows the windows in which any reply arrived, including those of the warm-up.
   * @param stealShare see {@link StealTime#shareSince}.
   * @param pauses the pauses of the host during the measurement.
   */
  record Result<T>(
      LatencyReport report,
      List<Window> windows,
      T before,
      T after,
      double stealShare,
      PauseMeter.Pauses pauses) {
    /** Returns the commands that were answered between the readings, but at least 1. */
    double commands() {
      return Math.max(1, report.perSecond() * report.seconds());
    }
  }

  /** Measures any load, and reads the meter at the start and at the end of the measurement. */
  <T> Result<T> run(
      final Connection connection,
      final CommandSupplier source,
      final Pacing pacing,
      final Supplier<T> meter)
      throws InterruptedException {
    try (LoadRun run = LoadRun.start(connection, source, pacing, idle);
        PauseMeter pauseMeter = PauseMeter.start()) {
      run.awaitFirstReply();
      final List<Window> windows = windows(watch(run, warmUpMs), -warmUpMs, warmUpMs);
      final StealTime steal = StealTime.now();
      run.restartMeasurement();
      pauseMeter.take();
      final T before = meter.get();
      final long replied = run.generator().replied();
      final List<Histogram> measured = watch(run, measuredMs);
      // A pause or an election can outlast a short measurement, which would then be empty.
      run.await(
          "a reply",
          REPLY_TIMEOUT_S,
          () -> run.generator().replied() > replied || run.generator().isDone());
      final T after = meter.get();
      final LatencyReport report = run.finish("");
      extendLast(measured, report.latencies());
      windows.addAll(windows(measured, 0, measuredMs));
      return new Result<>(
          report, windows, before, after, StealTime.now().shareSince(steal), pauseMeter.take());
    }
  }

  /** Waits for a period, and returns the latencies of each of its windows. */
  private static List<Histogram> watch(final LoadRun run, final long lengthMs)
      throws InterruptedException {
    final List<Histogram> latencies = new ArrayList<>();
    for (int i = 0; i < WINDOWS; i++) {
      TimeUnit.MICROSECONDS.sleep(TimeUnit.MILLISECONDS.toMicros(lengthMs) / WINDOWS);
      latencies.add(run.sample().latencies().copy());
    }
    return latencies;
  }

  /** Gives the last window every latency of the total that no earlier window has. */
  private static void extendLast(final List<Histogram> latencies, final Histogram total) {
    final Histogram rest = total.copy();
    latencies.subList(0, WINDOWS - 1).forEach(rest::subtract);
    latencies.set(WINDOWS - 1, rest);
  }

  private static List<Window> windows(
      final List<Histogram> latencies, final long startMs, final long lengthMs) {
    final List<Window> windows = new ArrayList<>();
    for (int i = 0; i < WINDOWS; i++) {
      if (latencies.get(i).getTotalCount() > 0) {
        final double endMs = startMs + (i + 1.0) * lengthMs / WINDOWS;
        windows.add(new Window(endMs / 1e3, latencies.get(i).getValueAtPercentile(99) / 1e3));
      }
    }
    return windows;
  }
}
