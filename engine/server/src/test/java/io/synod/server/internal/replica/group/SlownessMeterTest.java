package io.synod.server.internal.replica.group;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.server.internal.statemachine.TimeSlices;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class SlownessMeterTest {
  private final SlownessMeter meter = new SlownessMeter(new TimeSlices());

  @Test
  void shouldCountTheStallsOfTheEventFeed() {
    runWithProgressEvery(1_000);

    assertTrue(meter.percent() > 80, () -> meter.percent() + "%");
  }

  /** At full load, the feed of any leader may be the bottleneck. */
  @Test
  void shouldNotCountAFeedThatIsMerelyBusy() {
    runWithProgressEvery(10);

    assertEquals(0, meter.percent());
  }

  private void runWithProgressEvery(final int intervalMs) {
    for (int ms = 1; ms < 10_000; ms++) {
      meter.onHeldUp(ms % intervalMs == 0 ? 1 : 0);
      meter.onCycle(TimeUnit.MILLISECONDS.toNanos(1));
    }
  }
}
