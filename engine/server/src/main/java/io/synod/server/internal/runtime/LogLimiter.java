package io.synod.server.internal.runtime;

import java.util.concurrent.TimeUnit;

/**
 * Limits the log lines about one problem. The first few lines pass at once, and after that one
 * passes in each interval. Each quiet interval restores one line of the burst.
 *
 * <p>The caller supplies the time, so deterministic code may use this class. It is not thread-safe.
 */
public final class LogLimiter {
  public static final int BURST = 5;
  public static final long INTERVAL_NS = TimeUnit.SECONDS.toNanos(30);

  /** The quiet time that would restore the whole burst, as of {@link #previousNs}. */
  private long debtNs;

  private long previousNs;
  private long suppressed;

  /** Returns true if a line may be logged now. It allocates nothing, and accepts any clock. */
  public boolean tryAcquire(final long nowNs) {
    debtNs = debtAt(nowNs);
    previousNs = nowNs;
    if (debtNs > (BURST - 1) * INTERVAL_NS) {
      return false;
    }
    debtNs += INTERVAL_NS;
    return true;
  }

  /** Counts a line that was not logged. A caller whose lines state a total need not call this. */
  public void onSuppressed() {
    suppressed++;
  }

  /** Returns the end of a line, which counts the lines suppressed since the previous call. */
  public String takeSuffix() {
    final long count = suppressed;
    suppressed = 0;
    return count == 0 ? "" : " (" + count + " similar suppressed)";
  }

  /** Returns true if the whole burst is available again. */
  boolean isRested(final long nowNs) {
    return debtAt(nowNs) == 0;
  }

  private long debtAt(final long nowNs) {
    return Math.max(0, debtNs - Math.max(0, nowNs - previousNs));
  }
}
