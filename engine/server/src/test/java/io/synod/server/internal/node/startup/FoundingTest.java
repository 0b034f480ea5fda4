package io.synod.server.internal.node.startup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.synod.paxos.Configuration;
import io.synod.paxos.Member;
import io.synod.paxos.Quorums;
import io.synod.paxos.Role;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Nodes 1 and 2 are the founders, and node 3 is an observer. */
class FoundingTest {
  private static final Configuration UNUSED =
      new Configuration(
          1,
          List.of(Member.server(1), Member.server(2), new Member(3, Set.of(Role.LEARNER))),
          Quorums.majority(2));

  @Test
  void shouldDrawTheDiskIdOnlyAtTheFirstStart() {
    assertNotEquals(started(1, 11), started(1, 12));
    assertEquals(started(1, 11), new Founding(1, started(1, 11), 13).origin());
  }

  @Test
  void shouldEnterOnlyAHistoryThatNamesItsOwnDisk() {
    final Founding second = new Founding(2, UNUSED, 21);
    second.onAnswers(Map.of(1, history(11, 22)));
    assertNull(second.toRecord());

    second.onAnswers(Map.of(1, history(11, 21)));
    assertEquals(history(11, 21), second.toRecord());
  }

  @Test
  void shouldLetAnObserverWaitUntilTheAnswersAgree() {
    final Founding observer = new Founding(3, UNUSED, 31);
    observer.onAnswers(Map.of(1, started(1, 11), 2, started(2, 21)));
    observer.onAnswers(Map.of(1, started(1, 11), 2, history(12, 22)));
    observer.onAnswers(Map.of(1, history(11, 21), 2, history(12, 22)));
    assertNull(observer.toRecord());

    observer.onAnswers(Map.of(1, history(11, 21)));
    assertEquals(history(11, 21), observer.toRecord());
  }

  private static Configuration started(final int id, final long diskId) {
    return new Founding(id, UNUSED, diskId).origin();
  }

  private static Configuration history(final long firstDiskId, final long secondDiskId) {
    final Founding first = new Founding(1, UNUSED, firstDiskId);
    first.onAnswers(Map.of(2, started(2, secondDiskId)));
    return first.toRecord();
  }
}
