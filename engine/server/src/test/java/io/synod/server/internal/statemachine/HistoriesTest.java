package io.synod.server.internal.statemachine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import io.synod.codec.frame.FeedFrame;
import java.nio.ByteBuffer;
import org.junit.jupiter.api.Test;

class HistoriesTest {
  private final Histories first = Histories.NONE.withFoundingId(5);
  private final Histories second = first.next(1, 10);

  @Test
  void shouldKeepTheFoundingIdThatRelease01HasGivenOut() {
    assertEquals(5, first.currentId());
    assertEquals(FeedFrame.ALL_SAFE, first.lastSafeEvent(5));
  }

  @Test
  void shouldVouchForAHistoryOnlyUntilTheEarliestLaterLoss() {
    assertEquals(10, second.next(2, 20).lastSafeEvent(first.currentId()));
    assertEquals(20, second.next(2, 20).lastSafeEvent(second.currentId()));
    assertEquals(4, second.next(2, 4).lastSafeEvent(first.currentId()));
  }

  @Test
  void shouldNotVouchForAHistoryWhoseStartWasLost() {
    final Histories sibling = first.next(2, 10);
    assertFalse(sibling.contains(second.currentId()));
    assertEquals(0, sibling.lastSafeEvent(second.currentId()));
  }

  /** A restored cluster may replay the former one's log. */
  @Test
  void shouldGiveTheSameEntryAnotherIdInAnotherCluster() {
    assertNotEquals(second.currentId(), first.withFoundingId(6).next(1, 10).currentId());
  }

  @Test
  void shouldFitTheHeaderOfASnapshotAfterAnyNumberOfRecoveries() {
    Histories many = first;
    for (int salt = 1; salt < 5_000; salt++) {
      many = many.next(salt, salt);
    }
    assertEquals(1024, many.ended().size());
    assertEquals(many, Histories.decode(ByteBuffer.wrap(many.encode())));
  }
}
