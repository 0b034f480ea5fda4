package io.synod.server.internal.clients.frontend;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.net.protocol.BufferBudget;
import io.synod.net.protocol.ByteStream;
import io.synod.net.protocol.FrameChannel;
import java.nio.ByteBuffer;
import java.util.concurrent.TimeUnit;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Checks when a node writes again to a client whose socket was full. */
class ReplyChannelTest {
  private static final int MAX_LENGTH = 1024;
  private static final long MILLISECOND_NS = TimeUnit.MILLISECONDS.toNanos(1);

  private final Socket socket = new Socket();
  private final ReplyChannel replies =
      new ReplyChannel(
          new FrameChannel(
              socket,
              new FrameChannel.Scratch(ByteBuffer.allocate(MAX_LENGTH)),
              MAX_LENGTH,
              BufferBudget.unlimited(),
              BufferBudget.unlimited()),
          MAX_LENGTH,
          new BacklogPool(1 << 20));

  @BeforeEach
  void blockAReply() {
    replies.send(new UnsafeBuffer(new byte[8]), 8, 0);
    replies.flush(0);
    assertTrue(replies.isBlocked());
  }

  @Test
  void shouldWaitForAFractionOfTheTimeForWhichTheSocketWasFull() {
    replies.flush(8 * MILLISECOND_NS);
    socket.isFull = false;

    replies.flush(9 * MILLISECOND_NS);
    assertTrue(replies.isBlocked());
    replies.flush(10 * MILLISECOND_NS);
    assertFalse(replies.isBlocked());
  }

  @Test
  void shouldWriteAgainSoonAfterALongPauseOfTheNode() {
    final long resumedNs = TimeUnit.SECONDS.toNanos(3);
    replies.flush(resumedNs);
    socket.isFull = false;

    replies.flush(resumedNs + ReplyChannel.MAX_RETRY_DELAY_NS);

    assertFalse(replies.isBlocked());
  }

  /** A stream that accepts either all bytes or none. */
  private static final class Socket implements ByteStream {
    private boolean isFull = true;

    @Override
    public int read(final ByteBuffer target) {
      return 0;
    }

    @Override
    public int write(final ByteBuffer source) {
      final int length = isFull ? 0 : source.remaining();
      source.position(source.position() + length);
      return length;
    }

    @Override
    public String failure() {
      return null;
    }

    @Override
    public void close() {}
  }
}
