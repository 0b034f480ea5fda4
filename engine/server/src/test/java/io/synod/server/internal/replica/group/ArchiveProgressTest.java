package io.synod.server.internal.replica.group;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

class ArchiveProgressTest {
  private static final long SECOND_NS = 1_000_000_000;

  private long nowNs = SECOND_NS;
  private final ArchiveProgress progress = new ArchiveProgress(() -> nowNs);

  @Test
  void shouldNotCountTheTimeInWhichAnArchivedClusterWasQuiet() {
    progress.report(5, 0);
    pass(3600, 5);
    assertEquals(0, progress.lagNs());

    pass(0, 6);
    pass(7, 6);
    assertEquals(7 * SECOND_NS, progress.lagNs());

    progress.report(6, 0);
    pass(1, 6);
    assertEquals(0, progress.lagNs());
  }

  @Test
  void shouldNeverUnderstateTheAgeWhileAnArchiverCatchesUpAfterALongOutage() {
    progress.report(0, 0);
    for (int instance = 1; instance <= 5000; instance++) {
      pass(1, instance);
    }
    assertEquals(4999 * SECOND_NS, progress.lagNs());
    for (int archived = 0; archived < 5000; archived++) {
      progress.report(archived, 0);
      pass(0, 5000);
      assertTrue(progress.lagNs() >= (4999 - archived) * SECOND_NS);
    }
    assertEquals(0, progress.lagNs());
  }

  @Test
  void shouldKeepTheAgeWhileARestartedNodeReplaysItsLog() {
    progress.restore(10, 0, nowNs);
    pass(60, 3);
    pass(60, 20);
    assertEquals(120 * SECOND_NS, progress.lagNs());
  }

  private void pass(final long seconds, final long chosenThrough) {
    nowNs += seconds * SECOND_NS;
    progress.doSlowWork(chosenThrough);
  }
}
