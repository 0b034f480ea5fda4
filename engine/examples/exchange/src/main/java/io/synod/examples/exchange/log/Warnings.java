package io.synod.examples.exchange.log;

import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Limits warnings, so that no client can flood the log. The first few are logged at once, and after
 * that one in each interval. This class is thread-safe.
 */
public final class Warnings {
  public static final int BURST = 5;

  private static final long INTERVAL_NS = TimeUnit.SECONDS.toNanos(5);

  private final Consumer<String> logger;

  /** The time from which the whole burst is available again. */
  private long restedNs = System.nanoTime();

  private long suppressed;

  public Warnings(final Consumer<String> logger) {
    this.logger = logger;
  }

  public synchronized void warn(final String warning) {
    final long nowNs = System.nanoTime();
    final long debtNs = Math.max(0, restedNs - nowNs);
    if (debtNs > (BURST - 1) * INTERVAL_NS) {
      suppressed++;
      return;
    }
    restedNs = nowNs + debtNs + INTERVAL_NS;
    if (suppressed > 0) {
      logger.accept(suppressed + " warnings were suppressed");
      suppressed = 0;
    }
    logger.accept(warning);
  }
}
