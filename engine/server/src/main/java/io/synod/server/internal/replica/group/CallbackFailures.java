package io.synod.server.internal.replica.group;

import io.synod.server.internal.runtime.ErrorLogger;
import io.synod.server.internal.runtime.LogLimiter;
import io.synod.server.internal.runtime.metrics.Metric;
import io.synod.server.internal.runtime.metrics.Metrics;
import io.synod.server.internal.statemachine.Callback;
import io.synod.server.internal.statemachine.UserCode;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import org.agrona.concurrent.NanoClock;

/**
 * Counts and logs the exceptions of callbacks. A client can provoke them at will, so the lines are
 * limited. Each kind has its own limit, so that a flood of one kind does not hide another.
 */
final class CallbackFailures implements UserCode.FailureListener {
  private record Kind(Callback callback, Class<?> exception) {}

  private final Map<Kind, LogLimiter> limiters = new HashMap<>();
  private final long[] counts = new long[Callback.values().length];
  private final NanoClock clock;
  private final ErrorLogger logger;

  CallbackFailures(final NanoClock clock, final ErrorLogger logger, final Metrics metrics) {
    this.clock = clock;
    this.logger = logger;
    for (final Callback callback : Callback.values()) {
      metrics.register(
          Metric.CALLBACK_FAILURES,
          callback.name().toLowerCase(Locale.ROOT),
          () -> counts[callback.ordinal()]);
    }
  }

  @Override
  public void onFailure(final Callback callback, final String call, final Throwable thrown) {
    final long count = ++counts[callback.ordinal()];
    final Kind kind = new Kind(callback, thrown.getClass());
    if (limiters.computeIfAbsent(kind, key -> new LogLimiter()).tryAcquire(clock.nanoTime())) {
      logger.onError(
          "caught "
              + thrown.getClass().getSimpleName()
              + " from "
              + call
              + " and continues; failures of this callback so far: "
              + count,
          thrown);
    }
  }
}
