package io.synod.bench.run;

import io.synod.warmup.internal.CompilerActivity;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.stream.Stream;

/**
 * Detects the end of a warm-up by watching the JIT compiler threads. No fixed duration fits every
 * system: a small program needs five seconds, while three nodes on two cores need thirty, during
 * which their compilers use a third of the machine.
 */
public final class WarmUpDetector {
  private static final long MIN_IDLE_MS = 500;
  private static final long POLL_MS = 100;

  /** The compilers count as idle if they demand less than one core divided by this number. */
  private static final int IDLE_DIVISOR = 20;

  private final LongSupplier compilingNs;
  private long sinceMs;
  private long beforeNs;

  /**
   * Starts watching now.
   *
   * @param compilingNs supplies the compilers' total time so far, or 0 if the system does not
   *     report it.
   */
  WarmUpDetector(final LongSupplier compilingNs) {
    this.compilingNs = compilingNs;
    beforeNs = compilingNs.getAsLong();
  }

  /** Watches this JVM and all of its current descendants. */
  public static WarmUpDetector ofOwnProcesses() {
    final ProcessHandle own = ProcessHandle.current();
    final List<ProcessHandle> all = Stream.concat(Stream.of(own), own.descendants()).toList();
    return new WarmUpDetector(
        () -> all.stream().mapToLong(each -> CompilerActivity.busyNs(each.pid())).sum());
  }

  /**
   * Returns true if the compilers were idle for the last fifteenth of the elapsed time. Call it
   * frequently.
   */
  boolean isOver(final long elapsedMs) {
    final long idleMs = elapsedMs - sinceMs;
    if (idleMs < Math.max(MIN_IDLE_MS, elapsedMs / 15)) {
      return false;
    }
    final long totalNs = compilingNs.getAsLong();
    // This is negative if a compiler thread has exited, because its time is no longer counted.
    final long busyNs = totalNs - beforeNs;
    sinceMs = elapsedMs;
    beforeNs = totalNs;
    return totalNs > 0
        && busyNs >= 0
        && busyNs * IDLE_DIVISOR < TimeUnit.MILLISECONDS.toNanos(idleMs);
  }

  /**
   * Returns the share of one core that the compilers have demanded since the last check, or 0 if
   * that is unknown.
   */
  double busyShare(final long elapsedMs) {
    return Math.max(0, compilingNs.getAsLong() - beforeNs) / 1e6 / Math.max(1, elapsedMs - sinceMs);
  }

  /** Blocks until the compilers are idle, but for at most {@code maxMs} milliseconds. */
  public void await(final long maxMs) throws InterruptedException {
    final long startNs = System.nanoTime();
    long elapsedMs = 0;
    while (elapsedMs < maxMs && !isOver(elapsedMs)) {
      TimeUnit.MILLISECONDS.sleep(Math.min(POLL_MS, maxMs - elapsedMs));
      elapsedMs = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNs);
    }
  }
}
