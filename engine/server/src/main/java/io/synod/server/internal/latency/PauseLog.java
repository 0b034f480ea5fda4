package io.synod.server.internal.latency;

import io.synod.server.internal.runtime.ErrorLogger;
import io.synod.server.internal.runtime.NodeEvent;
import io.synod.server.internal.runtime.metrics.Metric;
import io.synod.server.internal.runtime.metrics.Metrics;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Counts the pauses of one cause, and logs the long ones. A client can provoke pauses at will, so
 * after a burst only one is logged in each interval, and any that is twice as long as the last.
 */
final class PauseLog {
  static final long LONG_NS = TimeUnit.MILLISECONDS.toNanos(50);
  static final long INTERVAL_NS = TimeUnit.SECONDS.toNanos(30);
  static final int BURST = 5;

  /** Such pauses are too long to be frequent. */
  private static final long ALWAYS_LOGGED_NS = TimeUnit.SECONDS.toNanos(1);

  private final LatencyEvent.Kind kind;
  private final ErrorLogger logger;
  private final AtomicLong totalNs = new AtomicLong();
  private final AtomicLong longestNs = new AtomicLong();
  private final AtomicLong longPauses = new AtomicLong();
  private double allowedLines = BURST;
  private long previousStartNs;
  private long loggedDurationNs;
  private long suppressed;

  PauseLog(final LatencyEvent.Kind kind, final ErrorLogger logger) {
    this.kind = kind;
    this.logger = logger;
  }

  void registerMetrics(final Metrics metrics) {
    metrics.register(Metric.PAUSE_NANOSECONDS, kind, totalNs::get);
    metrics.register(Metric.PAUSE_MAX_NANOSECONDS, kind, longestNs::get);
    metrics.register(Metric.LONG_PAUSES, kind, longPauses::get);
  }

  void onPause(
      final long startNs, final long durationNs, final long detail, final String principal) {
    totalNs.addAndGet(durationNs);
    longestNs.set(Math.max(longestNs.get(), durationNs));
    if (durationNs < LONG_NS) {
      return;
    }
    longPauses.incrementAndGet();
    if (tryTakeLine(startNs) || durationNs >= Math.min(2 * loggedDurationNs, ALWAYS_LOGGED_NS)) {
      logger.onInfo(
          NodeEvent.Kind.PAUSE,
          "was paused for {} ms by {}{}",
          TimeUnit.NANOSECONDS.toMillis(durationNs),
          kind.cause(detail, principal),
          suppressed == 0 ? "" : " (" + suppressed + " similar suppressed)");
      loggedDurationNs = durationNs;
      suppressed = 0;
    } else {
      suppressed++;
    }
  }

  private boolean tryTakeLine(final long startNs) {
    final double earned = (double) Math.max(0, startNs - previousStartNs) / INTERVAL_NS;
    previousStartNs = startNs;
    allowedLines = Math.min(BURST, allowedLines + earned);
    if (allowedLines < 1) {
      return false;
    }
    allowedLines--;
    return true;
  }
}
