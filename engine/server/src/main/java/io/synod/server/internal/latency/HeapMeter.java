package io.synod.server.internal.latency;

import io.synod.server.internal.runtime.metrics.Metric;
import io.synod.server.internal.runtime.metrics.Metrics;
import java.lang.management.GarbageCollectorMXBean;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryPoolMXBean;
import java.lang.management.MemoryUsage;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Reads the JVM's heap and collectors. That takes locks in the JVM, so the {@link HiccupMeter}'s
 * thread does it for the node's. It allocates only after a collection.
 */
public final class HeapMeter {
  private static final double FULL = 0.9;

  private final Runtime runtime = Runtime.getRuntime();
  private final long maxBytes = runtime.maxMemory();
  private final List<GarbageCollectorMXBean> collectors =
      ManagementFactory.getGarbageCollectorMXBeans();

  /** Concurrent collectors also report their whole cycles, which do not pause the application. */
  private final GarbageCollectorMXBean[] pausing =
      collectors.stream()
          .filter(each -> !each.getName().contains("Cycles"))
          .toArray(GarbageCollectorMXBean[]::new);

  private long collections;
  private volatile long usedBytes = readUsedBytes();
  private volatile long retainedBytes;

  public void registerMetrics(final Metrics metrics) {
    metrics.register(Metric.HEAP_USED_BYTES, () -> usedBytes);
    metrics.register(Metric.HEAP_RETAINED_BYTES, () -> retainedBytes);
    metrics.register(Metric.HEAP_MAX_BYTES, () -> maxBytes);
  }

  /** Updates the metrics. */
  void update() {
    usedBytes = readUsedBytes();
    long count = 0;
    for (int i = 0; i < collectors.size(); i++) {
      count += collectors.get(i).getCollectionCount();
    }
    if (count != collections) {
      collections = count;
      // The generations are collected at different times, so their sum can be out of date.
      retainedBytes = Math.min(usedBytes, readRetainedBytes());
    }
  }

  /** Returns the total length of the stop-the-world pauses, to the millisecond. */
  long pausedNs() {
    long totalMs = 0;
    for (final GarbageCollectorMXBean collector : pausing) {
      totalMs += collector.getCollectionTime();
    }
    return TimeUnit.MILLISECONDS.toNanos(totalMs);
  }

  boolean isFull() {
    return readUsedBytes() > FULL * maxBytes;
  }

  private long readUsedBytes() {
    return runtime.totalMemory() - runtime.freeMemory();
  }

  private static long readRetainedBytes() {
    long bytes = 0;
    for (final MemoryPoolMXBean pool : ManagementFactory.getMemoryPoolMXBeans()) {
      final MemoryUsage usage = pool.getCollectionUsage();
      if (usage != null) {
        bytes += usage.getUsed();
      }
    }
    return bytes;
  }
}
