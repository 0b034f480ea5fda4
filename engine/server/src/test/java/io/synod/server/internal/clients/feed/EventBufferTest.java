package io.synod.server.internal.clients.feed;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.util.Map;
import org.agrona.collections.MutableLong;
import org.agrona.concurrent.ControlledMessageHandler.Action;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The test's thread plays both the node's thread and the feed's thread. */
class EventBufferTest {
  private static final long MAX_BYTES = 64 << 20;
  private static final long RESERVE_BYTES = 100 << 20;

  private final UnsafeBuffer event = new UnsafeBuffer(new byte[64 << 10]);
  @AutoClose private EventSpill spill;
  private EventBuffer buffer;
  private long freeBytes = 1L << 40;
  private long oldEventBytes;
  private long published;

  @BeforeEach
  void fillTheBuffer(@TempDir final Path directory) {
    final FeedMembers members = new FeedMembers(1, Map.of(), Map.of());
    final FeedSettings settings =
        new FeedSettings(1, directory, MAX_BYTES, RESERVE_BYTES, 8, members);
    spill = new EventSpill(settings, ignored -> freeBytes, this::deleteOldEvents);
    buffer = new EventBuffer(number -> true, isStored -> {}, spill);
    buffer.hasReader(true);
    while (buffer.hasRoom()) {
      publish();
    }
  }

  /** Shared storage can stall on all nodes at once, and then none has the events. */
  @Test
  void shouldHoldUpTheLogForAsLongAsTheFeedIsStuck() {
    assertFalse(buffer.hasRoom());

    assertEquals(published, read(false));
    assertTrue(buffer.hasRoom());
  }

  @Test
  void shouldWaitWithinAnInstanceUntilTheFeedReads() {
    final MutableLong waits = new MutableLong();
    final MutableLong read = new MutableLong();
    buffer.backPressure(() -> read.addAndGet(waits.incrementAndGet() < 1_000 ? 0 : read(false)));
    while (read.get() == 0) {
      publish();
    }

    assertEquals(published, read.get() + read(false));
  }

  @Test
  void shouldNotWaitForAFeedThatHasFailed() {
    buffer.hasReader(false);

    assertTrue(buffer.hasRoom());
  }

  @Test
  void shouldLeaveTheReserveAndTheRoomOfTheQueueFree() {
    buffer.holdAfter(0);
    freeBytes = RESERVE_BYTES + 2 * MAX_BYTES / EventQueue.FILES;
    assertEquals(0, read(false));

    freeBytes += MAX_BYTES;
    assertEquals(published, read(false));
  }

  @Test
  void shouldPauseAReplayUntilItsHeldEventsFitOnTheDisk() {
    buffer.holdAfter(0);
    freeBytes = 0;
    read(false);
    assertFalse(buffer.hasRoom());
    assertTrue(spill.problem().contains("free some, or lower feed.max.bytes"), spill::problem);

    freeBytes = 1L << 40;
    read(false);
    assertTrue(buffer.hasRoom());
    assertEquals("", spill.problem());
  }

  @Test
  void shouldDeleteOldEventsToMakeRoomForHeldOnes() {
    buffer.holdAfter(0);
    freeBytes = RESERVE_BYTES;
    oldEventBytes = MAX_BYTES;
    read(false);

    assertTrue(buffer.hasRoom());
  }

  @Test
  void shouldWaitForAGapToBeFetchedIfLaterEventsDoNotFitOnTheDisk() {
    freeBytes = 0;
    read(true);

    assertFalse(buffer.hasRoom());
  }

  private boolean deleteOldEvents() {
    final long fileLength = Math.min(oldEventBytes, MAX_BYTES / EventQueue.FILES);
    oldEventBytes -= fileLength;
    freeBytes += fileLength;
    return fileLength > 0;
  }

  private void publish() {
    buffer.onEvent(++published, 0, event, 0, event.capacity());
  }

  private int read(final boolean hasGap) {
    final Action action = hasGap ? Action.ABORT : Action.CONTINUE;
    return buffer.read((type, source, index, length) -> action, 1_000, hasGap);
  }
}
