package io.synod.server.internal.runtime;

import static io.synod.server.internal.runtime.LogLimiter.BURST;
import static io.synod.server.internal.runtime.LogLimiter.INTERVAL_NS;
import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class LogLimiterTest {
  private final LogLimiter limiter = new LogLimiter();

  @ParameterizedTest
  @ValueSource(longs = {0, -1, Long.MIN_VALUE, Long.MAX_VALUE})
  void shouldPassABurstAndThenOneLinePerInterval(final long startNs) {
    assertEquals(BURST, flood(startNs));
    assertEquals(0, flood(startNs + INTERVAL_NS - 1));
    assertEquals(1, flood(startNs + INTERVAL_NS));
    assertEquals(BURST, flood(startNs + 100 * INTERVAL_NS));
  }

  @Test
  void shouldContinueAfterTheClockStepsBack() {
    assertEquals(BURST, flood(100 * INTERVAL_NS));
    assertEquals(0, flood(0));
    assertEquals(1, flood(INTERVAL_NS));
  }

  private int flood(final long nowNs) {
    int lines = 0;
    for (int i = 0; i < 100; i++) {
      if (limiter.tryAcquire(nowNs)) {
        lines++;
      }
    }
    return lines;
  }
}
