package io.synod.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.time.Instant;
import java.util.Random;
import org.junit.jupiter.api.Test;

class TimeTextTest {
  @Test
  void shouldFormatLikeAnInstant() {
    for (final long timeNs : new long[] {0, 1, -1, Long.MIN_VALUE, Long.MAX_VALUE}) {
      assertLikeInstant(timeNs);
    }
    final Random random = new Random(1);
    for (int i = 0; i < 1000; i++) {
      final long timeNs = random.nextLong();
      for (long unitNs = 1; unitNs <= 1_000_000_000_000L; unitNs *= 10) {
        assertLikeInstant(timeNs / unitNs * unitNs);
        assertLikeInstant(unitNs);
      }
    }
  }

  private static void assertLikeInstant(final long timeNs) {
    assertEquals(Instant.ofEpochSecond(0, timeNs).toString(), TimeText.of(timeNs));
  }
}
