package io.synod.server.internal.statemachine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

class BatchLimitTest {
  private static final int MAX = 20_000;
  private static final int COMMAND = 80;

  private final BatchLimit limit = new BatchLimit(MAX);

  @Test
  void shouldFitABatchIntoItsTime() {
    apply(COMMAND, ServiceTimeouts.BATCH_NS / 100);

    assertEquals(100 * COMMAND, limit.length());
  }

  @Test
  void shouldLearnFromLoneCommandsThatABacklogWouldBeSlowAndThenRecover() {
    apply(COMMAND, 2 * ServiceTimeouts.BATCH_NS);
    assertEquals(MAX / 16, limit.length());

    apply(COMMAND, 0);
    assertEquals(MAX, limit.length());
  }

  @Test
  void shouldKeepMostOfItsLengthAfterOnePause() {
    limit.onApplied(MAX, 1_000 * ServiceTimeouts.BATCH_NS);

    assertTrue(limit.length() > MAX / 2);
  }

  private void apply(final int length, final long elapsedNs) {
    for (int i = 0; i < 50; i++) {
      limit.onApplied(length, elapsedNs);
    }
  }
}
