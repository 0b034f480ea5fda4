package io.synod.server.internal.replica.health;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

class NodeWarningsTest {
  @Test
  void shouldWarnOfAHeapOnlyBeyondTheMemoryBudget() {
    assertEquals("", NodeWarnings.describeHeap(0, 0));
    assertEquals("", NodeWarnings.describeHeap(8L << 30, 10L << 30));
    assertTrue(NodeWarnings.describeHeap(9L << 30, 10L << 30).startsWith("uses 90% of its heap"));
  }

  @Test
  void shouldWarnOnceHalfOfTheRoomForUnarchivedLogIsUsed() {
    assertEquals("", NodeWarnings.describeArchiveRoom(0, 1L << 30));
    assertEquals("", NodeWarnings.describeArchiveRoom(2L << 30, 1L << 30));
    assertTrue(NodeWarnings.describeArchiveRoom(1L << 30, 2L << 30).contains("another 1024 MiB"));
  }
}
