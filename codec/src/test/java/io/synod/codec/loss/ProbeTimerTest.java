package io.synod.codec.loss;

import static io.synod.codec.loss.ProbeTimer.GRACE_NS;
import static io.synod.codec.loss.ProbeTimer.GRANULARITY_NS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class ProbeTimerTest {
  private static final long STEP_NS = 10_000;
  private static final long ROUND_TRIP_NS = 100_000;
  private static final long TIMEOUT_NS = ROUND_TRIP_NS + GRANULARITY_NS;

  private final ProbeTimer timer = new ProbeTimer();

  /** The clock overflows during each test. */
  private long nowNs = Long.MAX_VALUE - ROUND_TRIP_NS;

  private long sent;
  private long answered;

  @Test
  void shouldNotProbeBeforeTheFirstRoundTripOrWhileIdle() {
    assertEquals(List.of(), request(100 * TIMEOUT_NS));
    assertEquals(List.of(), probesDuring(1000 * TIMEOUT_NS));
  }

  @Test
  void shouldDoubleTheTimeoutWithEachProbe() {
    request(ROUND_TRIP_NS);

    assertEquals(
        List.of(
            TIMEOUT_NS + GRACE_NS, 3 * TIMEOUT_NS + 2 * GRACE_NS, 7 * TIMEOUT_NS + 3 * GRACE_NS),
        request(14 * TIMEOUT_NS));
  }

  @Test
  void shouldFollowTheRoundTripUpAndDown() {
    request(ROUND_TRIP_NS);
    request(30 * TIMEOUT_NS);
    request(30 * TIMEOUT_NS);
    for (int i = 0; i < 50; i++) {
      assertEquals(List.of(), request(30 * TIMEOUT_NS));
    }
    for (int i = 0; i < 200; i++) {
      request(ROUND_TRIP_NS);
    }

    assertEquals(1, request(2 * TIMEOUT_NS).size());
  }

  @Test
  void shouldNotProbeWhileNewRequestsAreSent() {
    request(ROUND_TRIP_NS);

    for (int i = 0; i < 10; i++) {
      sent++;
      assertEquals(List.of(), probesDuring(TIMEOUT_NS));
    }
  }

  @Test
  void shouldWaitForTheResponseAfterAPauseOfTheCaller() {
    request(ROUND_TRIP_NS);
    assertFalse(timer.isDue(++sent, answered, nowNs));

    nowNs += 100 * TIMEOUT_NS;

    assertEquals(List.of(), probesDuring(ROUND_TRIP_NS));
  }

  @Test
  void shouldNotMeasureARoundTripAcrossARestart() {
    request(ROUND_TRIP_NS);
    sent++;
    probesDuring(100 * TIMEOUT_NS);

    timer.restart(--sent);
    request(ROUND_TRIP_NS);

    assertEquals(List.of(TIMEOUT_NS + GRACE_NS), request(2 * TIMEOUT_NS));
  }

  private List<Long> request(final long roundTripNs) {
    sent++;
    final List<Long> probes = probesDuring(roundTripNs);
    answered = sent;
    assertFalse(timer.isDue(sent, answered, nowNs));
    return probes;
  }

  /** Returns the times of the probes, counted from now. */
  private List<Long> probesDuring(final long durationNs) {
    final List<Long> probes = new ArrayList<>();
    for (long elapsedNs = 0; elapsedNs < durationNs; elapsedNs += STEP_NS) {
      if (timer.isDue(sent, answered, nowNs)) {
        timer.onProbe(nowNs);
        probes.add(elapsedNs);
      }
      nowNs += STEP_NS;
    }
    return probes;
  }
}
