package io.synod.server.internal.latency;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class HiccupMeterTest {
  @Test
  void shouldKeepWatchingAfterTheHeapWasFull() throws InterruptedException {
    final CountDownLatch visits = new CountDownLatch(2);
    final Runnable watch =
        () -> {
          visits.countDown();
          throw new OutOfMemoryError();
        };
    final HiccupMeter meter =
        new HiccupMeter(1, HiccupMeter.SLEEP_NS, new StageHistograms(), new HeapMeter(), watch);
    try (meter) {
      assertTrue(visits.await(1, TimeUnit.MINUTES));
    }
  }
}
