package io.synod.server.internal.runtime;

import static io.synod.server.internal.runtime.LoggingThrottle.BURST;
import static io.synod.server.internal.runtime.LoggingThrottle.INTERVAL_NS;
import static io.synod.server.internal.runtime.LoggingThrottle.MAX_KINDS;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class LoggingThrottleTest {
  private final LoggingThrottle throttle = new LoggingThrottle();
  private final List<String> lines = new ArrayList<>();

  @Test
  void shouldSummariseSimilarMessagesOncePerInterval() {
    for (int i = 0; i < 200; i++) {
      throttle.log("disk full: " + i, lines::add, i * INTERVAL_NS / 100);
    }
    throttle.doWork(2 * INTERVAL_NS);

    assertEquals(
        List.of("disk full: 99 (94 similar suppressed)", "disk full: 199 (99 similar suppressed)"),
        lines.subList(BURST, lines.size()));
  }

  @Test
  void shouldLogADifferentMessageAtOnce() {
    for (int i = 0; i < 100; i++) {
      throttle.log("disk full", lines::add, 0);
    }
    throttle.log("clock is wrong", lines::add, 0);

    assertEquals("clock is wrong", lines.get(BURST));
  }

  @Test
  void shouldLiftTheLimitAfterAQuietInterval() {
    for (int i = 0; i < 100; i++) {
      throttle.log("disk full", lines::add, 0);
    }
    throttle.doWork(INTERVAL_NS);
    lines.clear();
    throttle.log("disk full", lines::add, 2 * INTERVAL_NS);

    assertEquals(List.of("disk full"), lines);
  }

  @Test
  void shouldBoundMessagesThatAreAllDifferent() {
    for (char c = 'A'; c < 10_000; c++) {
      throttle.log("client " + c, lines::add, 0);
    }

    assertEquals(MAX_KINDS + BURST, lines.size());
  }
}
