package io.synod.bench.report;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;

/**
 * Detects pauses of the host, as jHiccup does: a thread sleeps briefly and checks how late it
 * wakes. A pause of this JVM, or a long wait for a core, counts as well. Thread-safe.
 */
public final class PauseMeter implements AutoCloseable {
  /** The shortest delay that counts as a pause. */
  public static final long THRESHOLD_MS = 20;

  /** Long enough that the wake-ups do not disturb the measurement on a host with few cores. */
  private static final long SLEEP_NS = TimeUnit.MILLISECONDS.toNanos(10);

  /** The number of pauses in an interval, and the longest of them in milliseconds. */
  public record Pauses(int count, long longestMs) {
    public static final Pauses NONE = new Pauses(0, 0);

    /** Combines the pauses of two intervals. */
    public Pauses plus(final Pauses other) {
      return new Pauses(count + other.count, Math.max(longestMs, other.longestMs));
    }

    /** Returns the text for a table cell, such as "2, up to 96 ms". */
    @Override
    public String toString() {
      return count == 0 ? "none" : count + ", up to " + longestMs + " ms";
    }
  }

  private final AtomicReference<Pauses> pauses = new AtomicReference<>(Pauses.NONE);
  private final Thread thread = new Thread(this::run, "pause-meter");

  private PauseMeter() {}

  /** Starts a meter on its own thread. */
  public static PauseMeter start() {
    final PauseMeter meter = new PauseMeter();
    meter.thread.setDaemon(true);
    meter.thread.start();
    return meter;
  }

  /** Returns the pauses that have ended since the start or the previous call. */
  public Pauses take() {
    return pauses.getAndSet(Pauses.NONE);
  }

  @Override
  public void close() {
    thread.interrupt();
  }

  private void run() {
    long previousNs = System.nanoTime();
    while (!thread.isInterrupted()) {
      LockSupport.parkNanos(SLEEP_NS);
      final long nowNs = System.nanoTime();
      final long delayMs = TimeUnit.NANOSECONDS.toMillis(nowNs - previousNs - SLEEP_NS);
      if (delayMs >= THRESHOLD_MS) {
        pauses.accumulateAndGet(new Pauses(1, delayMs), Pauses::plus);
      }
      previousNs = nowNs;
    }
  }
}
