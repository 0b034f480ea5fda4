package io.synod.server.internal.replica.health;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.paxos.SafetyViolationException;
import io.synod.server.common.StateDivergedException;
import io.synod.server.internal.replica.ReplicaTimeouts;
import io.synod.server.internal.storage.datadir.JournalException;
import org.junit.jupiter.api.Test;

class LivenessTest {
  private static final long STUCK = ReplicaTimeouts.STUCK_NS;

  @Test
  void shouldFailOnlyIfARestartCouldHelp() {
    assertEquals("", reason(null, STUCK - 1));
    assertTrue(reason(null, STUCK).contains("duty cycle for 60 s"));
    assertEquals(
        "has failed and no longer votes (OutOfMemoryError)",
        reason(new OutOfMemoryError("application data"), 0));

    assertEquals(
        "",
        Liveness.notLiveReason(new HostState(HostState.Phase.STOPPING, null, STUCK, "a query")));

    // The thread of a failed node has ended, so it also looks stuck.
    assertEquals("", reason(new JournalException("I/O error"), STUCK));
    assertEquals("", reason(new StateDivergedException("differs"), STUCK));
    assertEquals("", reason(new SafetyViolationException("two values"), STUCK));
  }

  private static String reason(final Throwable failure, final long stalledNs) {
    return Liveness.notLiveReason(
        new HostState(HostState.Phase.RUNNING, failure, stalledNs, "a query"));
  }
}
