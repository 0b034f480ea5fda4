package io.synod.server.internal.observe.latency;

import com.sun.management.GarbageCollectionNotificationInfo;
import com.sun.management.GcInfo;
import io.synod.server.internal.node.runtime.ThreadWorker;
import java.lang.management.GarbageCollectorMXBean;
import java.lang.management.ManagementFactory;
import java.lang.management.RuntimeMXBean;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import javax.management.ListenerNotFoundException;
import javax.management.Notification;
import javax.management.NotificationEmitter;
import javax.management.NotificationListener;
import javax.management.openmbean.CompositeData;

/**
 * Detects pauses of the host or the JVM independently of the node's work, as jHiccup does. A thread
 * sleeps repeatedly for a short time and records how late it wakes. Garbage collection pauses are
 * also taken from the JVM's notifications. The same thread ends each interval of the {@link
 * StageHistograms}, and watches the node's thread.
 */
public final class HiccupMeter implements AutoCloseable {
  /**
   * The usual sleep, which is long enough not to disturb the node's thread. A pause that overlaps
   * the sleep is measured only in part.
   */
  public static final long SLEEP_NS = TimeUnit.MILLISECONDS.toNanos(5);

  private static final long LATE_NS = TimeUnit.MILLISECONDS.toNanos(1);
  private static final long INTERVAL_NS = TimeUnit.SECONDS.toNanos(1);

  private final long sleepNs;
  private final StageHistograms histograms;
  private final LatencyEventRing latencyEvents;
  private final Runnable watch;
  private final ThreadWorker worker;
  private final NotificationListener collections = (notification, none) -> onGc(notification);
  private volatile boolean isRunning = true;

  /**
   * Starts the measuring thread, which is named after the node and adds pauses to {@code
   * latencyEvents}. It runs {@code watch} after each sleep.
   */
  public HiccupMeter(
      final int nodeId,
      final long sleepNs,
      final StageHistograms histograms,
      final LatencyEventRing latencyEvents,
      final Runnable watch) {
    this.watch = watch;
    this.sleepNs = sleepNs;
    this.histograms = histograms;
    this.latencyEvents = latencyEvents;
    worker = new ThreadWorker("synod-hiccups-" + nodeId);
    worker.start(this::run);
  }

  @Override
  public void close() {
    isRunning = false;
    worker.wake();
    // The thread removes its listeners from the JVM as it ends.
    worker.join();
  }

  private void run() {
    for (final GarbageCollectorMXBean bean : ManagementFactory.getGarbageCollectorMXBeans()) {
      if (stopsTheWorld(bean.getName()) && bean instanceof NotificationEmitter emitter) {
        emitter.addNotificationListener(collections, null, null);
      }
    }
    long intervalStartNs = System.nanoTime();
    while (isRunning) {
      final long startNs = System.nanoTime();
      LockSupport.parkNanos(this, sleepNs);
      final long lateNs = System.nanoTime() - startNs - sleepNs;
      watch.run();
      // Correct for coordinated omission: a wake-up that was due during a long pause would have
      // waited for the rest of it.
      histograms.recordPause(lateNs, sleepNs);
      if (lateNs >= LATE_NS) {
        latencyEvents.add(LatencyEvent.Kind.PAUSE, startNs + sleepNs, lateNs, 0);
      }
      if (startNs - intervalStartNs >= INTERVAL_NS) {
        intervalStartNs = startNs;
        histograms.endInterval(System.currentTimeMillis());
      }
    }
    for (final GarbageCollectorMXBean bean : ManagementFactory.getGarbageCollectorMXBeans()) {
      if (stopsTheWorld(bean.getName()) && bean instanceof NotificationEmitter emitter) {
        try {
          emitter.removeNotificationListener(collections);
        } catch (final ListenerNotFoundException e) {
          throw new IllegalStateException(e);
        }
      }
    }
  }

  /** Concurrent collectors also report their whole cycles, which do not pause the application. */
  private static boolean stopsTheWorld(final String collector) {
    return !collector.contains("Cycles") && !collector.contains("Concurrent");
  }

  private void onGc(final Notification notification) {
    if (!notification
        .getType()
        .equals(GarbageCollectionNotificationInfo.GARBAGE_COLLECTION_NOTIFICATION)) {
      return;
    }
    final GcInfo gc =
        GarbageCollectionNotificationInfo.from((CompositeData) notification.getUserData())
            .getGcInfo();
    final RuntimeMXBean runtime = ManagementFactory.getRuntimeMXBean();
    final long agoMs = runtime.getUptime() - gc.getStartTime();
    latencyEvents.add(
        LatencyEvent.Kind.GC,
        System.nanoTime() - TimeUnit.MILLISECONDS.toNanos(agoMs),
        TimeUnit.MILLISECONDS.toNanos(gc.getDuration()),
        0);
  }
}
