package io.synod.server.internal.runtime;

import static io.synod.server.internal.runtime.LogLimiter.BURST;
import static io.synod.server.internal.runtime.LogLimiter.INTERVAL_NS;
import static io.synod.server.internal.runtime.SimilarWarnings.MAX_KINDS;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class SimilarWarningsTest {
  private final SimilarWarnings warnings = new SimilarWarnings();
  private final List<String> lines = new ArrayList<>();

  @Test
  void shouldSummariseSimilarMessagesOncePerInterval() {
    for (int i = 0; i < 200; i++) {
      warnings.log("disk full: " + i, lines::add, i * INTERVAL_NS / 100);
    }
    warnings.doWork(2 * INTERVAL_NS);

    assertEquals(
        List.of("disk full: 99 (94 similar suppressed)", "disk full: 199 (99 similar suppressed)"),
        lines.subList(BURST, lines.size()));
  }

  @Test
  void shouldLogADifferentMessageAtOnce() {
    for (int i = 0; i < 100; i++) {
      warnings.log("disk full", lines::add, 0);
    }
    warnings.log("clock is wrong", lines::add, 0);

    assertEquals("clock is wrong", lines.get(BURST));
  }

  @Test
  void shouldLiftTheLimitAfterAQuietInterval() {
    for (int i = 0; i < 100; i++) {
      warnings.log("disk full", lines::add, 0);
    }
    warnings.doWork(INTERVAL_NS);
    lines.clear();
    warnings.log("disk full", lines::add, 2 * INTERVAL_NS);

    assertEquals(List.of("disk full"), lines);
  }

  @Test
  void shouldBoundMessagesThatAreAllDifferent() {
    for (char c = 'A'; c < 10_000; c++) {
      warnings.log("client " + c, lines::add, 0);
    }

    assertEquals(MAX_KINDS + BURST, lines.size());
  }
}
