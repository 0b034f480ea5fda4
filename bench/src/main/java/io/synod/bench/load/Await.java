package io.synod.bench.load;

import io.synod.cli.UserException;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/** Waits for other threads and processes. */
public final class Await {
  private Await() {}

  /**
   * Polls a condition every millisecond. The condition may throw to end the wait.
   *
   * @param what the awaited event, for the error message.
   * @throws UserException after the timeout.
   */
  public static void until(final String what, final long timeoutS, final BooleanSupplier condition)
      throws InterruptedException {
    final long deadlineNs = System.nanoTime() + TimeUnit.SECONDS.toNanos(timeoutS);
    while (!condition.getAsBoolean()) {
      if (System.nanoTime() - deadlineNs > 0) {
        throw new UserException("timed out waiting for " + what + ": " + timeoutS + " s");
      }
      TimeUnit.MILLISECONDS.sleep(1);
    }
  }
}
