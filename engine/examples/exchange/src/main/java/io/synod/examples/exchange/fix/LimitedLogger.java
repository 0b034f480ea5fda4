package io.synod.examples.exchange.fix;

import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Logs the warnings that a client can cause, at a bounded rate and with a bounded length. */
final class LimitedLogger {
  static final int LINES_PER_PERIOD = 20;

  private static final Logger LOG = LoggerFactory.getLogger(LimitedLogger.class);
  private static final long PERIOD_NS = TimeUnit.SECONDS.toNanos(10);
  private static final int MAX_LENGTH = 1000;

  private long startNs = System.nanoTime();
  private long count;

  synchronized void warn(final Object source, final String text) {
    if (System.nanoTime() - startNs > PERIOD_NS) {
      if (count > LINES_PER_PERIOD) {
        LOG.warn("{} warnings were suppressed", count - LINES_PER_PERIOD);
      }
      startNs = System.nanoTime();
      count = 0;
    }
    if (++count <= LINES_PER_PERIOD) {
      LOG.warn("{}: {}", source, redact(text.substring(0, Math.min(text.length(), MAX_LENGTH))));
    }
  }

  static String redact(final String text) {
    return text.replaceAll("\001(554|925)=[^\001]*", "\001$1=***").replaceAll("\\p{Cntrl}", "|");
  }
}
