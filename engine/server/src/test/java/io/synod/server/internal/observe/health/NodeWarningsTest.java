package io.synod.server.internal.observe.health;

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
}
