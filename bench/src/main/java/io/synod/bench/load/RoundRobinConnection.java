package io.synod.bench.load;

import io.synod.client.ClientPoller;
import java.util.Arrays;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.agrona.BitUtil;
import org.agrona.CloseHelper;
import org.agrona.DirectBuffer;

/**
 * Presents several sessions as one connection, and sends on them round-robin. Commands are numbered
 * across all sessions. Replies are ordered only within each session.
 */
public final class RoundRobinConnection implements Connection {
  /**
   * Without a poller, one poll serves at most this many sessions. The load generator sends as many
   * commands between two polls, so the client's time for each command does not grow with the
   * sessions.
   */
  public static final int MAX_POLLED = 64;

  private final Session[] sessions;
  private final ClientPoller poller;
  private ReplyHandler handler;
  private BooleanSupplier isForLast = () -> false;
  private int rotating;
  private long last;
  private int next;
  private int nextToPoll;

  /**
   * Combines the connections, and takes ownership of them.
   *
   * @param window the maximum number of commands in flight on one session.
   */
  public RoundRobinConnection(final List<? extends Connection> connections, final int window) {
    this(connections, window, null);
  }

  /** Combines the connections of a poller, and takes ownership of that too. It may be null. */
  public RoundRobinConnection(
      final List<? extends Connection> connections, final int window, final ClientPoller poller) {
    this.poller = poller;
    final int capacity = BitUtil.findNextPositivePowerOfTwo(window);
    sessions =
        connections.stream().map(each -> new Session(each, capacity)).toArray(Session[]::new);
    rotating = sessions.length;
  }

  /** Sends a command on the last session if and only if the condition holds during its offer. */
  public void reserveLast(final BooleanSupplier condition) {
    isForLast = condition;
    rotating = sessions.length - 1;
  }

  @Override
  public long offer(final DirectBuffer buffer, final int offset, final int length) {
    if (isForLast.getAsBoolean()) {
      return sessions[rotating].offer(buffer, offset, length);
    }
    long result = 0;
    for (int i = 0; i < rotating && result <= 0; i++) {
      result = sessions[next].offer(buffer, offset, length);
      next = next + 1 == rotating ? 0 : next + 1;
    }
    return result;
  }

  @Override
  public int poll(final ReplyHandler replies) {
    handler = replies;
    if (poller != null) {
      return poller.poll();
    }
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
    CloseHelper.close(poller);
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

    long offer(final DirectBuffer buffer, final int offset, final int length) {
      final long sequence = connection.offer(buffer, offset, length);
      if (sequence <= 0) {
        return sequence;
      }
      final int slot = (int) sequence & (sequences.length - 1);
      connection.deliverTo(this);
      sequences[slot] = sequence;
      numbers[slot] = ++last;
      return last;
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
