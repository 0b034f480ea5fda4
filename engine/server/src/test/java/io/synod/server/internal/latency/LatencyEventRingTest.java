package io.synod.server.internal.latency;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.server.internal.runtime.NodeLogger;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class LatencyEventRingTest {
  private final LatencyEventRing log = new LatencyEventRing(1, NodeLogger.silent());

  @Test
  void shouldReturnOnlyLaterEvents() {
    final long startNs = System.nanoTime() - TimeUnit.SECONDS.toNanos(5);
    final long aboutUs = TimeUnit.MILLISECONDS.toMicros(System.currentTimeMillis() - 5_000);
    log.add(LatencyEvent.Kind.ELECTION, startNs, 7_000, 3);
    final LatencyEvent first = log.after(0).get(0);
    assertEquals(LatencyEvent.Kind.ELECTION, first.kind());
    assertEquals(7, first.durationUs());
    assertEquals("node 3 leads", first.description());
    assertTrue(Math.abs(first.startUs() - aboutUs) < 2_000_000, first::toString);
    assertEquals(List.of(), log.after(first.number()));
    log.add(LatencyEvent.Kind.ROLL, startNs, 0, 2);
    assertEquals(2, log.after(first.number()).get(0).number());
  }

  @Test
  void shouldKeepTheLastWhenThereAreTooMany() {
    for (int i = 1; i <= LatencyEventRing.CAPACITY + 10; i++) {
      log.add(LatencyEvent.Kind.ENGINE, 0, 0, i);
    }
    final List<LatencyEvent> kept = log.after(3);
    assertEquals(LatencyEventRing.CAPACITY, kept.size());
    assertEquals(11, kept.get(0).detail());
  }
}
