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
    time.queries().begin();
    call(time.queries(), 320 * MS);
    time.onCycle(320 * MS, false, isElecting);

    int cycles = 0;
    for (; !time.queries().begin(); cycles++) {
      assertTrue(time.log().begin());
      time.onCycle(MS, isIdle, isElecting);
    }
    assertEquals(restMs, cycles);
  }

  @Test
  void shouldNotCountTheSlowCallOfAnotherStepAsARest() {
    time.queries().begin();
    call(time.queries(), 20 * MS);
    time.onCycle(20 * MS, false, false);
    time.log().begin();
    call(time.log(), 500 * MS);
    time.onCycle(500 * MS, false, false);

    assertFalse(time.queries().begin());
  }

  private void call(final TimeSlices.Slice slice, final long durationNs) {
    slice.beginCall();
    nowNs += durationNs;
    slice.endCall();
  }
}
