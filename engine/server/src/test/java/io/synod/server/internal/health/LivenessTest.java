package io.synod.server.internal.health;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.paxos.internal.SafetyViolationException;
import io.synod.server.common.StateDivergedException;
import io.synod.server.internal.datadir.JournalException;
import org.junit.jupiter.api.Test;

class LivenessTest {
  private static final long STUCK = Liveness.STUCK_NS;

  @Test
  void shouldFailOnlyIfARestartCouldHelp() {
    assertEquals("", Liveness.notLiveReason(null, STUCK - 1));
    assertTrue(Liveness.notLiveReason(null, STUCK).contains("duty cycle for 60 s"));
    assertEquals(
        "has failed and no longer votes (OutOfMemoryError)",
        Liveness.notLiveReason(new OutOfMemoryError("application data"), 0));

    // The thread of a failed node has ended, so it also looks stuck.
    assertEquals("", Liveness.notLiveReason(new JournalException("I/O error"), STUCK));
    assertEquals("", Liveness.notLiveReason(new StateDivergedException("differs"), STUCK));
    assertEquals("", Liveness.notLiveReason(new SafetyViolationException("two values"), STUCK));
  }
}
