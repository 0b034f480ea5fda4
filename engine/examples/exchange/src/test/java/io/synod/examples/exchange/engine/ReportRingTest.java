package io.synod.examples.exchange.engine;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

class ReportRingTest {
  @Test
  void shouldKeepEveryUnacknowledgedReportWhileTheRingWrapsAndGrows() {
    final SplittableRandom random = new SplittableRandom(1);
    final ReportRing log = new ReportRing();
    int capacity = 3;
    log.reserve(capacity);

    for (int step = 1; step <= 5000; step++) {
      if (step % 500 == 0) {
        log.reserve(++capacity);
      } else if (log.size() == capacity || random.nextInt(4) == 0) {
        log.acknowledge(log.lastSequence() - random.nextInt(capacity + 1));
      } else {
        final int offset = log.claim();
        log.buffer().putLong(offset, log.lastSequence() + 1);
        log.commit();
      }
      for (long sequence = log.firstSequence(); sequence <= log.lastSequence(); sequence++) {
        assertEquals(sequence, log.buffer().getLong(log.offset(sequence)));
      }
    }
  }
}
