package io.synod.server.internal.statemachine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TimeSlicesTest {
  private static final long MS = 1_000_000;

  private final TimeSlices time = new TimeSlices();
  private long nowNs;

  @BeforeEach
  void start() {
    time.clock(() -> nowNs);
  }

  @Test
  void shouldEndASliceWithoutARestAfterFastCalls() {
    time.log().begin();
    int calls = 0;
    while (time.log().mayCall()) {
      call(time.log(), MS / 10);
      calls++;
    }

    assertEquals(10, calls);
    assertTrue(time.log().begin());
  }

  @ParameterizedTest
  @CsvSource({"false, false, 320", "true, false, 20", "true, true, 1280"})
  void shouldRestOnlyTheStepThatWasSlow(
      final boolean isIdle, final boolean isElecting, final int restMs) {
    slowCycle(time.queries(), 320 * MS);
    assertTrue(time.queries().begin(), "an isolated call needs no rest");
    slowCycle(time.queries(), 320 * MS);

    int cycles = 0;
    for (; !time.queries().begin(); cycles++) {
      assertTrue(time.log().begin() && time.subscribers().begin());
      time.onCycle(MS, isIdle, isElecting);
    }
    assertEquals(restMs, cycles);
  }

  @Test
  void shouldNotCountTheSlowCallOfAnotherStepAsARest() {
    slowCycle(time.queries(), 20 * MS);
    slowCycle(time.queries(), 20 * MS);
    slowCycle(time.log(), 500 * MS);

    assertFalse(time.queries().begin());
  }

  @Test
  void shouldLetTheLogKeepUpOnANodeThatIsNeverIdle() {
    slowCycle(time.log(), 320 * MS);
    slowCycle(time.log(), 320 * MS);
    time.onCycle(19 * MS, false, false);
    assertFalse(time.log().begin());
    time.onCycle(MS, false, false);
    assertTrue(time.log().begin());
  }

  private void slowCycle(final TimeSlices.Slice slice, final long durationNs) {
    slice.begin();
    call(slice, durationNs);
    time.onCycle(durationNs, false, false);
  }

  private void call(final TimeSlices.Slice slice, final long durationNs) {
    slice.beginCall();
    nowNs += durationNs;
    slice.endCall();
  }
}
