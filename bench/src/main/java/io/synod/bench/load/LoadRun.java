package io.synod.bench.load;

import io.synod.bench.report.LatencyReport;
import io.synod.cli.UserException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.HdrHistogram.Histogram;
import org.agrona.concurrent.AgentRunner;

/** Runs a {@link LoadGenerator} on its own thread. One other thread controls and samples it. */
public final class LoadRun implements AutoCloseable {
  private static final long SWAP_POLL_NS = TimeUnit.MICROSECONDS.toNanos(20);
  private static final long FIRST_REPLY_TIMEOUT_S = 60;
  private static final long DRAIN_TIMEOUT_S = 30;

  private final LoadGenerator generator;
  private final Pacing pacing;
  private final AgentRunner runner;
  private final AtomicReference<Throwable> failure = new AtomicReference<>();
  private final Histogram total = LoadGenerator.histogram();
  private Histogram interval = LoadGenerator.histogram();
  private long startNs;
  private long lastSampleNs;
  private long dueBefore;
  private double answeredShare = 1;

  /**
   * The interval since the previous sample.
   *
   * @param latencies in nanoseconds; valid until the next sample.
   */
  public record Sample(double seconds, Histogram latencies) {}

  private LoadRun(
      final Connection connection,
      final CommandSupplier source,
      final Pacing pacing,
      final Idle idle) {
    this.pacing = pacing;
    generator = new LoadGenerator(connection, source, pacing);
    runner =
        new AgentRunner(
            idle.strategy(), error -> failure.compareAndSet(null, error), null, generator);
    startNs = System.nanoTime();
    lastSampleNs = startNs;
  }

  /** Starts a load. No other thread may use the connection until {@link #close}. */
  public static LoadRun start(
      final Connection connection,
      final CommandSupplier source,
      final Pacing pacing,
      final Idle idle) {
    final LoadRun run = new LoadRun(connection, source, pacing, idle);
    AgentRunner.startOnThread(run.runner);
    return run;
  }

  public LoadGenerator generator() {
    return generator;
  }

  /** Waits for a condition, and fails early if the load fails. */
  public void await(final String description, final long timeoutS, final BooleanSupplier condition)
      throws InterruptedException {
    Await.until(
        description,
        timeoutS,
        () -> {
          checkFailure();
          return condition.getAsBoolean();
        });
  }

  public void awaitFirstReply() throws InterruptedException {
    await("the first reply", FIRST_REPLY_TIMEOUT_S, () -> generator.replied() > 0);
  }

  /** Discards everything that was measured so far, at the end of a warm-up. */
  public void restartMeasurement() {
    sample();
    total.reset();
    startNs = lastSampleNs;
    dueBefore = pacing.isOpen() ? generator.due() : 0;
  }

  /** Returns the interval since the previous sample. It also counts towards the final result. */
  public Sample sample() {
    checkFailure();
    generator.swap(interval);
    Histogram recorded = generator.recorded();
    while (recorded == null) {
      checkFailure();
      LockSupport.parkNanos(SWAP_POLL_NS);
      recorded = generator.recorded();
    }
    interval = recorded;
    final long nowNs = System.nanoTime();
    final double seconds = Math.max(1, nowNs - lastSampleNs) / 1e9;
    lastSampleNs = nowNs;
    total.add(interval);
    return new Sample(seconds, interval);
  }

  /**
   * Stops sending and waits for the commands in flight. Their replies count towards the latencies,
   * but not towards the throughput.
   *
   * @throws UserException if replies are still missing after 30 seconds.
   */
  public LatencyReport finish(final String name) throws InterruptedException {
    sample();
    final double seconds = (lastSampleNs - startNs) / 1e9;
    final long inTime = total.getTotalCount();
    if (pacing.isOpen()) {
      answeredShare = (double) inTime / Math.max(1, generator.due() - dueBefore);
    }
    generator.stop();
    await(
        "the replies to the commands in flight, whose outcome is unknown",
        DRAIN_TIMEOUT_S,
        generator::isDone);
    sample();
    return new LatencyReport(name, pacing.toString(), seconds, inTime / seconds, total.copy());
  }

  /**
   * After {@link #finish}, returns the share of due commands answered in time; 1 if closed-loop.
   */
  public double answeredShare() {
    return answeredShare;
  }

  /** Throws an {@link IllegalStateException} with the cause if the load thread has failed. */
  public void checkFailure() {
    final Throwable cause = failure.get();
    if (cause != null) {
      throw new IllegalStateException("the load has failed: " + cause.getMessage(), cause);
    }
  }

  /** Stops the load thread. The connection stays open. */
  @Override
  public void close() {
    runner.close();
  }
}
