package io.synod.client.internal.core;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.codec.frame.CommandEntry;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.Random;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

class InFlightBufferTest {
  private final UnsafeBuffer command = new UnsafeBuffer(new byte[256]);

  @Test
  void shouldLimitTheNumberOfEntriesUntilTheOldestCompletes() {
    final InFlightBuffer inFlight = new InFlightBuffer(4, 1024);
    for (int i = 1; i <= 4; i++) {
      assertTrue(inFlight.hasCapacity(8));
      assertEquals(i, inFlight.add(command, 0, 8));
    }
    assertFalse(inFlight.hasCapacity(8));

    assertTrue(inFlight.complete(2));
    assertFalse(inFlight.hasCapacity(8), "the oldest is still in flight");

    assertTrue(inFlight.complete(1));
    assertTrue(inFlight.hasCapacity(8));
    assertEquals(3, inFlight.first());
  }

  @Test
  void shouldCompleteOnceWhenRepliesAreRepeated() {
    final InFlightBuffer inFlight = new InFlightBuffer(4, 1024);
    inFlight.add(command, 0, 8);
    assertFalse(inFlight.complete(0));
    assertFalse(inFlight.complete(2));
    assertTrue(inFlight.complete(1));
    assertFalse(inFlight.complete(1));
  }

  @Test
  void shouldPreserveInFlightCommandsWhenTheRingWraps() {
    final Random random = new Random(3);
    final InFlightBuffer inFlight = new InFlightBuffer(16, 1024);
    final Map<Long, byte[]> expected = new HashMap<>();
    int rejected = 0;
    for (int run = 0; run < 100_000; run++) {
      final int length = random.nextInt(200);
      if (inFlight.hasCapacity(length)) {
        final byte[] bytes = new byte[length];
        random.nextBytes(bytes);
        command.putBytes(0, bytes);
        expected.put(inFlight.add(command, 0, length), bytes);
      } else {
        rejected++;
        assertFalse(expected.isEmpty(), "an empty ring must have capacity");
      }
      if (random.nextInt(3) > 0 || inFlight.next() - inFlight.first() > 12) {
        final long any =
            inFlight.first() + random.nextInt((int) (inFlight.next() - inFlight.first()) + 1);
        assertEquals(expected.remove(any) != null, inFlight.complete(any));
      }
      if (run % 16 == 0) {
        expected.forEach((sequence, bytes) -> assertSame(inFlight, sequence, bytes));
      }
    }
    assertTrue(rejected > 100);
  }

  @Test
  void shouldBatchAdjacentEntries() {
    final InFlightBuffer inFlight = new InFlightBuffer(16, 128);
    for (int i = 1; i <= 4; i++) {
      inFlight.add(command, 0, 24);
    }
    assertEquals(5, inFlight.batchEnd(1, 1000));
    assertEquals(3, inFlight.batchEnd(1, 2 * 32));
    assertEquals(2, inFlight.batchEnd(1, 8), "a longer entry is sent alone");
    inFlight.complete(3);
    assertEquals(3, inFlight.batchEnd(1, 1000), "a completed entry is not resent");
    inFlight.complete(1);
    inFlight.complete(2);
    inFlight.add(command, 0, 24);
    assertEquals(5, inFlight.batchEnd(4, 1000), "the next entry has wrapped around");
  }

  @Test
  void shouldStoreTheBytesWrittenIntoAClaim() {
    final InFlightBuffer inFlight = new InFlightBuffer(4, 128);
    final UnsafeBuffer claim = new UnsafeBuffer(new byte[0]);
    for (int i = 1; i <= 20; i++) {
      final byte[] bytes = new byte[i];
      Arrays.fill(bytes, (byte) i);
      final long sequence = inFlight.add(i);
      inFlight.wrap(sequence, claim);
      assertEquals(i, claim.capacity());
      claim.putBytes(0, bytes);
      assertSame(inFlight, sequence, bytes);
      inFlight.complete(sequence);
    }
  }

  @Test
  void shouldRestoreItsStateWhenTheLastEntryIsRemoved() {
    final InFlightBuffer inFlight = new InFlightBuffer(4, 128);
    command.setMemory(0, 8, (byte) 1);
    inFlight.add(command, 0, 8);
    for (int i = 0; i < 100; i++) {
      assertTrue(inFlight.hasCapacity(40));
      assertEquals(2, inFlight.add(command, 0, 40));
      inFlight.removeLast();
    }
    assertEquals(2, inFlight.next());
    assertSame(inFlight, 1, new byte[] {1, 1, 1, 1, 1, 1, 1, 1});
  }

  private static void assertSame(
      final InFlightBuffer inFlight, final long sequence, final byte[] expected) {
    assertTrue(inFlight.contains(sequence));
    final UnsafeBuffer entry = new UnsafeBuffer(new byte[CommandEntry.lengthOf(expected.length)]);
    CommandEntry.write(entry, 0, new UnsafeBuffer(expected), 0, expected.length);
    assertEquals(entry.capacity(), inFlight.length(sequence));
    for (int i = 0; i < entry.capacity(); i++) {
      assertEquals(entry.getByte(i), inFlight.buffer().getByte(inFlight.offset(sequence) + i));
    }
  }
}
