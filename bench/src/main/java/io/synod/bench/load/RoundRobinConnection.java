package io.synod.bench.load;

import java.util.Arrays;
import java.util.List;
import org.agrona.BitUtil;
import org.agrona.DirectBuffer;

/**
 * Presents several sessions as one connection, and sends on them round-robin. Commands are numbered
 * across all sessions. Replies are ordered only within each session.
 */
public final class RoundRobinConnection implements Connection {
  /**
   * One poll serves at most this many sessions. The load generator sends as many commands between
   * two polls, so the client's time for each command does not grow with the sessions.
   */
  public static final int MAX_POLLED = 64;

  private final Session[] sessions;
  private ReplyHandler handler;
  private long last;
  private int next;
  private int nextToPoll;

  /**
   * Combines the connections, and takes ownership of them.
   *
   * @param window the maximum number of commands in flight on one session.
   */
  public RoundRobinConnection(final List<? extends Connection> connections, final int window) {
    final int capacity = BitUtil.findNextPositivePowerOfTwo(window);
    sessions =
        connections.stream().map(each -> new Session(each, capacity)).toArray(Session[]::new);
  }

  @Override
  public long offer(final DirectBuffer buffer, final int offset, final int length) {
    long failure = 0;
    for (int i = 0; i < sessions.length; i++) {
      final Session session = sessions[next];
      next = next + 1 == sessions.length ? 0 : next + 1;
      final long sequence = session.connection.offer(buffer, offset, length);
      if (sequence > 0) {
        session.sent(sequence, ++last);
        return last;
      }
      failure = sequence;
    }
    return failure;
  }

  @Override
  public int poll(final ReplyHandler replies) {
    handler = replies;
    int work = 0;
    for (int i = Math.min(sessions.length, MAX_POLLED); i > 0; i--) {
      final Session session = sessions[nextToPoll];
      nextToPoll = nextToPoll + 1 == sessions.length ? 0 : nextToPoll + 1;
      work += session.connection.poll(session);
    }
    return work;
  }

  /** Returns a leader only if all sessions are connected to it. */
  @Override
  public int leaderId() {
    final int leaderId = sessions[0].connection.leaderId();
    return Arrays.stream(sessions).allMatch(each -> each.connection.leaderId() == leaderId)
        ? leaderId
        : NO_LEADER;
  }

  @Override
  public void close() {
    for (final Session session : sessions) {
      session.connection.close();
    }
  }

  private final class Session implements ReplyHandler {
    private final Connection connection;
    private final long[] sequences;
    private final long[] numbers;

    Session(final Connection connection, final int capacity) {
      this.connection = connection;
      sequences = new long[capacity];
      numbers = new long[capacity];
    }

    void sent(final long sequence, final long number) {
      final int slot = (int) sequence & (sequences.length - 1);
      sequences[slot] = sequence;
      numbers[slot] = number;
    }

    @Override
    public void onReply(
        final long sequence, final DirectBuffer buffer, final int offset, final int length) {
      final int slot = (int) sequence & (sequences.length - 1);
      // A duplicate reply may arrive after another command has reused its slot.
      if (sequences[slot] == sequence) {
        handler.onReply(numbers[slot], buffer, offset, length);
      }
    }
  }
}
