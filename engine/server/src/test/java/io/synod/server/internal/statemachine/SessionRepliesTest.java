package io.synod.server.internal.statemachine;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.codec.snapshot.Outcome;
import java.util.Random;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

class SessionRepliesTest {

  private static final int LENGTH = 77;

  @Test
  void shouldKeepUnconfirmedRepliesIntactIfTheySpanPages() {
    final Random random = new Random(1);
    final byte[][] expected = new byte[200][];
    final SessionReplies replies = new ReplyCache().open(0, 0);
    for (int last = 1; last < expected.length; last++) {
      final int maxLength = random.nextBoolean() ? LENGTH : 3 * ReplyPage.LENGTH;
      expected[last] = new byte[random.nextInt(maxLength)];
      random.nextBytes(expected[last]);
      replies.add(
          last, Outcome.APPLIED, new UnsafeBuffer(expected[last]), 0, expected[last].length);
      replies.confirm(last - 1 - random.nextInt(8));

      for (int sequence = (int) replies.confirmedThrough() + 1; sequence <= last; sequence++) {
        final SessionReplies.Reader reader = replies.scan(sequence);
        final byte[] actual = new byte[reader.length()];
        reader.payload().getBytes(0, actual);
        assertEquals(sequence, reader.instance());
        assertArrayEquals(expected[sequence], actual);
      }
    }
  }

  @Test
  void shouldVisitFewPagesForARetryOfAnyCommand() {
    final int count = 8000;
    final UnsafeBuffer page = new UnsafeBuffer(new byte[ReplyPage.LENGTH - 100]);
    final SessionReplies replies = new ReplyCache().open(0, 0);
    for (int i = 1; i <= count; i++) {
      replies.add(i, Outcome.APPLIED, page, 0, page.capacity());
      replies.confirm(i / 10);
    }

    long before = 0;
    for (int i = count / 10 + 1; i <= count; i++) {
      for (final int sequence : new int[] {i, count + count / 10 + 1 - i}) {
        final SessionReplies.Reader reader = replies.read(sequence);
        assertEquals(sequence, reader.instance());
        assertTrue(reader.visitedPages() - before <= 100, "sequence " + sequence);
        before = reader.visitedPages();
      }
    }
  }
}
