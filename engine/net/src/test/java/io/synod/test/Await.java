package io.synod.test;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import java.time.Duration;
import java.util.concurrent.Callable;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.awaitility.core.ConditionTimeoutException;

/**
 * Awaitility with the settings that these tests need.
 *
 * <p>The condition runs on the calling thread, because many of them use objects that are not
 * thread-safe. Whatever it throws ends the wait. The exceptions of other threads do not, because
 * tests provoke them.
 */
public final class Await {
  /** Outlasts the pauses of a busy host. */
  private static final Duration TIMEOUT = Duration.ofMinutes(3);

  private Await() {}

  /** Waits for a condition that is cheap to check. */
  public static void await(final Callable<Boolean> condition) {
    polling(1).until(condition);
  }

  /** Waits for a condition that is cheap to check, and names it if the wait times out. */
  public static void await(final String what, final Callable<Boolean> condition) {
    polling(1).alias(what).until(condition);
  }

  /** Waits for a condition. If the wait times out, the failure shows a state, such as a log. */
  public static void await(
      final ConditionFactory polling,
      final Callable<String> state,
      final Callable<Boolean> condition) {
    try {
      polling.until(condition);
    } catch (final ConditionTimeoutException e) {
      throw new AssertionError("timed out: " + assertDoesNotThrow(state::call), e);
    }
  }

  /** Begins a wait that checks its condition at once, and then after each interval. */
  public static ConditionFactory polling(final long intervalMs) {
    return Awaitility.await()
        .pollInSameThread()
        .dontCatchUncaughtExceptions()
        .pollDelay(Duration.ZERO)
        .pollInterval(Duration.ofMillis(intervalMs))
        .atMost(TIMEOUT);
  }
}
