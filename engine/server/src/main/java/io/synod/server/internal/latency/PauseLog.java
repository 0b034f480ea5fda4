package io.synod.server.internal.latency;

import io.synod.server.internal.runtime.ErrorLogger;
import io.synod.server.internal.runtime.LogLimiter;
import io.synod.server.internal.runtime.NodeEvent;
import io.synod.server.internal.runtime.metrics.Metric;
import io.synod.server.internal.runtime.metrics.Metrics;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Counts the pauses of one cause, and logs the long ones. A client can provoke pauses at will, so
 * their lines are limited, unless a pause is twice as long as the last one logged.
 */
final class PauseLog {
  static final long LONG_NS = TimeUnit.MILLISECONDS.toNanos(50);

  /** Such pauses are too long to be frequent. */
  private static final long ALWAYS_LOGGED_NS = TimeUnit.SECONDS.toNanos(1);

  private final LatencyEvent.Kind kind;
  private final ErrorLogger logger;
  private final AtomicLong totalNs = new AtomicLong();
  private final AtomicLong longestNs = new AtomicLong();
  private final AtomicLong longPauses = new AtomicLong();
  private final LogLimiter limiter = new LogLimiter();
  private long loggedDurationNs;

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
    if (limiter.tryAcquire(startNs)
        || durationNs >= Math.min(2 * loggedDurationNs, ALWAYS_LOGGED_NS)) {
      logger.onInfo(
          NodeEvent.Kind.PAUSE,
          "was paused for {} ms by {}{}",
          TimeUnit.NANOSECONDS.toMillis(durationNs),
          kind.cause(detail, principal),
          limiter.takeSuffix());
      loggedDurationNs = durationNs;
    } else {
      limiter.onSuppressed();
    }
  }
}
