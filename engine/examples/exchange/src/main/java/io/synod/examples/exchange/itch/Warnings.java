package io.synod.examples.exchange.itch;

import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** Logs at most one warning in five seconds, so that no sender can flood the log. */
final class Warnings {
  private static final long INTERVAL_NS = TimeUnit.SECONDS.toNanos(5);

  private final Consumer<String> logger;
  private long warnedNs = System.nanoTime() - INTERVAL_NS;

  Warnings(final Consumer<String> logger) {
    this.logger = logger;
  }

  void warn(final String warning) {
    if (System.nanoTime() - warnedNs >= INTERVAL_NS) {
      warnedNs = System.nanoTime();
      logger.accept(warning);
    }
  }
}
