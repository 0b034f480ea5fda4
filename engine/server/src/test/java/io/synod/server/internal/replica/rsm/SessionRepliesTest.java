package io.synod.server.internal.replica.rsm;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Random;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

class SessionRepliesTest {
  /** Exercises all three loops of the hash: four lanes, single words and single bytes. */
  private static final int LENGTH = 77;

  private final UnsafeBuffer reply = new UnsafeBuffer(new byte[LENGTH]);

  @Test
  void shouldHashOnlyTheCachedRepliesRegardlessOfHistory() {
    final SessionReplies old = new ReplyCache().open(0, 0);
    for (int i = 1; i <= 300; i++) {
      add(old, i, i + 7, i);
      old.confirm(i - 20);
      if (i % 37 == 0) {
        // Some replies are freed after they were hashed, and some before. The last ones are mixed.
        assertNotEquals(0, old.hash());
      }
    }
    old.confirm(290);

    final SessionReplies loaded = new ReplyCache().open(290, 290);
    for (int i = 291; i <= 300; i++) {
      add(loaded, i, i + 7, i);
    }
    assertEquals(loaded.hash(), old.hash());

    old.confirm(Long.MAX_VALUE);
    assertEquals(new ReplyCache().open(300, 300).hash(), old.hash());
    assertEquals(300, old.confirmedThrough());
  }

  @Test
  void shouldChangeTheHashWhenAnyPartOfAReplyChanges() {
    final long hash = hash(0, 5, LENGTH, -1);
    assertNotEquals(hash, hash(1, 5, LENGTH, -1));
    assertNotEquals(hash, hash(0, 6, LENGTH, -1));
    assertNotEquals(hash, hash(0, 5, LENGTH - 1, -1));
    for (int i = 0; i < LENGTH; i++) {
      assertNotEquals(hash, hash(0, 5, LENGTH, i), "byte " + i);
    }
  }

  @Test
  void shouldKeepUnconfirmedRepliesIntactIfTheySpanPages() {
    final Random random = new Random(1);
    final byte[][] expected = new byte[200][];
    final SessionReplies replies = new ReplyCache().open(0, 0);
    for (int last = 1; last < expected.length; last++) {
      final int maxLength = random.nextBoolean() ? LENGTH : 3 * ReplyPage.LENGTH;
      expected[last] = new byte[random.nextInt(maxLength)];
      random.nextBytes(expected[last]);
      replies.add(last, false, new UnsafeBuffer(expected[last]), 0, expected[last].length);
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

  /** Confirming frees unhashed pages wholesale, but must subtract each hashed reply. */
  @Test
  void shouldRemoveRepliesFromTheHashWhenWholePagesAreConfirmed() {
    final SessionReplies replies = new ReplyCache().open(0, 0);
    for (int i = 1; i <= 500; i++) {
      add(replies, i, i, i);
    }
    assertNotEquals(0, replies.hash());

    replies.confirm(499);

    final SessionReplies expected = new ReplyCache().open(499, 499);
    add(expected, 500, 500, 500);
    assertEquals(expected.hash(), replies.hash());
  }

  @Test
  void shouldVisitFewPagesForARetryOfAnyCommand() {
    final int count = 8000;
    final UnsafeBuffer page = new UnsafeBuffer(new byte[ReplyPage.LENGTH - 100]);
    final SessionReplies replies = new ReplyCache().open(0, 0);
    for (int i = 1; i <= count; i++) {
      replies.add(i, false, page, 0, page.capacity());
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

  private void add(
      final SessionReplies replies, final int sequence, final long instance, final long content) {
    reply.putLong(0, content);
    replies.add(instance, false, reply, 0, sequence % (LENGTH + 1));
  }

  private long hash(final long through, final long instance, final int length, final int changed) {
    reply.setMemory(0, LENGTH, (byte) 3);
    if (changed >= 0) {
      reply.putByte(changed, (byte) 4);
    }
    final SessionReplies replies = new ReplyCache().open(through, through);
    replies.add(instance, false, reply, 0, length);
    return replies.hash();
  }
}
