package io.synod.bench.report;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

class StolenTimeTest {
  @Test
  void shouldLeaveOutGuestsWhichAreCountedAsUserTimeAlready() {
    final StolenTime before = StolenTime.of("cpu  100 0 100 100 0 0 0 10 0 0");
    final StolenTime after = StolenTime.of("cpu  150 5 120 110 2 3 5 15 40 0");

    assertEquals(0.05, after.shareSince(before), 1e-9);
  }
}
