package io.synod.bench.load;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

class RoundRobinConnectionTest {
  private static final UnsafeBuffer COMMAND = new UnsafeBuffer(new byte[8]);

  /** A session that numbers its commands from 1 and delivers the replies that the test queues. */
  private static final class Session implements Connection {
    private final int remaining;
    private final List<Long> replies = new ArrayList<>();
    private long last;

    Session(final int remaining) {
      this.remaining = remaining;
    }

    @Override
    public long offer(final DirectBuffer buffer, final int offset, final int length) {
      return last == remaining ? 0 : ++last;
    }

    @Override
    public int poll(final ReplyHandler handler) {
      replies.forEach(sequence -> handler.onReply(sequence, COMMAND, 0, 8));
      final int count = replies.size();
      replies.clear();
      return count;
    }

    @Override
    public void close() {}
  }

  private final Session first = new Session(1);
  private final Session second = new Session(9);
  private final RoundRobinConnection sessions = new RoundRobinConnection(List.of(first, second), 2);
  private final List<Long> replied = new ArrayList<>();

  @Test
  void shouldNumberCommandsAcrossSessionsAndSkipFullOnes() {
    for (long number = 1; number <= 4; number++) {
      assertEquals(number, sessions.offer(COMMAND, 0, 8));
    }
    assertEquals(1, first.last);
    assertEquals(3, second.last);
  }

  @Test
  void shouldUseAReservedSessionOnlyForItsOwnCommands() {
    final AtomicBoolean isForLast = new AtomicBoolean();
    sessions.reserveLast(isForLast::get);

    assertEquals(1, sessions.offer(COMMAND, 0, 8));
    assertEquals(0, sessions.offer(COMMAND, 0, 8), "the first session is full");
    isForLast.set(true);
    assertEquals(2, sessions.offer(COMMAND, 0, 8));
    assertEquals(1, second.last);
  }

  @Test
  void shouldNotAttributeALateReplyToAnotherCommand() {
    for (int i = 0; i < 4; i++) {
      sessions.offer(COMMAND, 0, 8);
    }
    first.replies.add(1L);
    // The second session's third command has reused the slot of its first.
    second.replies.addAll(List.of(1L, 3L, 2L));
    sessions.poll((sequence, buffer, offset, length) -> replied.add(sequence));
    assertEquals(List.of(1L, 4L, 3L), replied);
  }
}
