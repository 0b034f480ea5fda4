package io.synod.server.internal.latency;

import io.synod.server.internal.runtime.ThreadWorker;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * Detects pauses of the host or the JVM independently of the node's work, as jHiccup does. A thread
 * sleeps repeatedly for a short time and records how late it wakes. The same thread ends each
 * interval of the {@link StageHistograms}, updates the {@link HeapMeter}, and watches the node's
 * thread.
 */
public final class HiccupMeter implements AutoCloseable {
  /**
   * The usual sleep, which is long enough not to disturb the node's thread. A pause that overlaps
   * the sleep is measured only in part.
   */
  public static final long SLEEP_NS = TimeUnit.MILLISECONDS.toNanos(5);

  private static final long INTERVAL_NS = TimeUnit.SECONDS.toNanos(1);

  private final long sleepNs;
  private final StageHistograms histograms;
  private final HeapMeter heap;
  private final Runnable watch;
  private final ThreadWorker worker;
  private volatile boolean isRunning = true;
  private long intervalStartNs = System.nanoTime();

  /**
   * Starts the measuring thread, which is named after the node. It runs {@code watch} after each
   * sleep.
   */
  public HiccupMeter(
      final int nodeId,
      final long sleepNs,
      final StageHistograms histograms,
      final HeapMeter heap,
      final Runnable watch) {
    this.watch = watch;
    this.sleepNs = sleepNs;
    this.histograms = histograms;
    this.heap = heap;
    worker = new ThreadWorker("synod-hiccups-" + nodeId);
    worker.start(this::run);
  }

  @Override
  public void close() {
    isRunning = false;
    worker.wake();
    worker.join();
  }

  private void run() {
    while (isRunning) {
      measure();
    }
  }

  private void measure() {
    final long startNs = System.nanoTime();
    LockSupport.parkNanos(this, sleepNs);
    final long lateNs = System.nanoTime() - startNs - sleepNs;
    watch.run();
    // Correct for coordinated omission: a wake-up that was due during a long pause would have
    // waited for the rest of it.
    histograms.recordPause(lateNs, sleepNs);
    if (startNs - intervalStartNs >= INTERVAL_NS) {
      intervalStartNs = startNs;
      histograms.endInterval(System.currentTimeMillis());
      heap.update();
    }
  }
}
