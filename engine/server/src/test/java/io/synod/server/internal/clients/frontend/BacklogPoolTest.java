package io.synod.server.internal.clients.frontend;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.net.protocol.FrameChannel;
import io.synod.net.protocol.MemoryStream;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

class BacklogPoolTest {
  private static final int CHUNK = 16 << 10;

  private final BacklogPool pool = new BacklogPool(8 * CHUNK);
  private final BacklogPool.Backlog deaf = pool.newBacklog();
  private final BacklogPool.Backlog reader = pool.newBacklog();
  private final MemoryStream stream = new MemoryStream();

  @Test
  void shouldDiscardOnlyTheLongestBacklog() {
    add(deaf, 7);
    add(reader, 1);
    assertFalse(deaf.isDiscarded());

    add(reader, 7);
    add(deaf, 1);

    assertTrue(deaf.isDiscarded());
    assertEquals(0, deaf.writeTo(stream, Integer.MAX_VALUE));
    assertEquals(8 * CHUNK, reader.writeTo(stream, Integer.MAX_VALUE));
    assertTrue(reader.isDrained());
  }

  @Test
  void shouldSpareALongerBacklogWhoseClientReads() {
    add(deaf, 3);
    add(reader, 5);
    reader.writeTo(stream, CHUNK);
    add(reader, 2);

    assertTrue(deaf.isDiscarded());
    assertFalse(reader.isDiscarded());
  }

  @Test
  void shouldDiscardABacklogThatAloneExceedsThePool() {
    add(deaf, 9);
    add(reader, 8);

    assertTrue(deaf.isDiscarded());
    assertFalse(deaf.isDrained());
    assertFalse(reader.isDiscarded());
  }

  private static void add(final BacklogPool.Backlog backlog, final int chunks) {
    final int length = chunks * CHUNK - FrameChannel.PREFIX_LENGTH;
    backlog.add(new UnsafeBuffer(new byte[length]), length);
  }
}
