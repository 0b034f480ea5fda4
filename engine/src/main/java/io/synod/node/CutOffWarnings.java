package io.synod.node;

import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Tells people of clients that were cut off: of the first at once, and then now and then how often
 * it has happened since. One that comes again and again does not fill the log.
 */
final class CutOffWarnings {
  static final long INTERVAL_NS = TimeUnit.MINUTES.toNanos(1);

  private final Consumer<String> warnings;
  private boolean isQuiet;
  private long toldNs;
  private long untold;
  private String last;

  CutOffWarnings(final Consumer<String> warnings) {
    this.warnings = warnings;
  }

  void onCutOff(final Connection connection, final long nowNs) {
    last = connection.endpoint + " sessionId=" + connection.sessionId;
    if (connection.principal != null && !connection.principal.isEmpty()) {
      last += " principal=" + connection.principal;
    }
    if (isQuiet) {
      untold++;
    } else {
      isQuiet = true;
      toldNs = nowNs;
      warnings.accept("cuts off a client, which leaves its replies unread: " + last);
    }
  }

  /** Tells what is due; to be called now and then. */
  void doWork(final long nowNs) {
    if (isQuiet && nowNs - toldNs >= INTERVAL_NS) {
      isQuiet = untold > 0;
      toldNs = nowNs;
      tellRest();
    }
  }

  /** Tells how often it has happened since the last warning, if it has. */
  void tellRest() {
    if (untold > 0) {
      warnings.accept(
          "has cut off clients " + untold + " more times since it told of one; the last: " + last);
      untold = 0;
    }
  }
}
