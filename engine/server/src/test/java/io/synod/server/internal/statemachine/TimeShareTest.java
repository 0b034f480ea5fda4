package io.synod.server.internal.statemachine;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.server.internal.statemachine.TimeShare.Party;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class TimeShareTest {
  private static final long MS = 1_000_000;

  private final TimeShare time = new TimeShare();
  private long nowNs;

  @BeforeEach
  void start() {
    time.clock(() -> nowNs);
  }

  @Test
  void shouldNotRestAfterAnIsolatedSlowCall() {
    final Party party = new Party(Callback.QUERY);

    assertTrue(cycle(party, 600));
    assertTrue(cycle(party, 600));
    assertFalse(cycle(party, 600));
  }

  @Test
  void shouldServeShortCallsDuringTheRestAfterALongOne() {
    final Party scanner = new Party(Callback.QUERY);
    final Party writer = new Party(Callback.AUTHORISER);
    cycle(scanner, 600);
    cycle(scanner, 600);

    int calls = 0;
    while (!cycle(scanner, 600)) {
      if (cycle(writer, 2)) {
        calls++;
      }
    }

    assertTrue(calls > 100, "calls=" + calls);
  }

  @Test
  void shouldNotQueueAPartyBehindThoseThatHaveGone() {
    for (int i = 0; i < 100_000; i++) {
      cycle(new Party(Callback.QUERY), 300);
    }
    final Party party = new Party(Callback.LIFECYCLE);
    cycle(party, 10);

    final long startNs = nowNs;
    while (!time.mayCall(party)) {
      cycle(new Party(Callback.QUERY), 300);
    }

    assertTrue(nowNs - startNs < 2_000 * MS);
  }

  /** Runs a duty cycle of a millisecond, and returns true if it has made the party's call. */
  private boolean cycle(final Party party, final long callMs) {
    nowNs += MS;
    time.onCycle(nowNs, false);
    if (!time.mayCall(party)) {
      return false;
    }
    time.beginCall();
    nowNs += callMs * MS;
    time.endCall(party);
    return true;
  }
}
