package io.synod.examples.orderbook;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.synod.api.CommandContext;
import io.synod.api.QueryContext;
import io.synod.examples.orderbook.codec.Side;
import io.synod.examples.orderbook.codec.TimeInForce;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

/**
 * Checks that a query gets the same reply as the same bytes sent as a command, and changes nothing.
 */
class OrderBookQueryTest {
  private final OrderBookMachine machine = new OrderBookMachine(new BookLimits(2, 64, 8));
  private final OrderBookCommands commands = new OrderBookCommands();
  private final UnsafeBuffer buffer = new UnsafeBuffer(new byte[128]);
  private byte[] answer;

  @Test
  void shouldAnswerAsACommandWouldAndChangeNothingWhenAsked() {
    command(commands.newOrder(buffer, 0, 1, 7, Side.BUY, 100, 5, TimeInForce.GTC));
    command(commands.newOrder(buffer, 0, 1, 8, Side.SELL, 102, 3, TimeInForce.GTC));
    final long hash = machine.stateHash();

    check(commands.topOfBook(buffer, 0, 1));
    check(commands.depth(buffer, 0, 1, 3));
    check(commands.depth(buffer, 0, 9, 3));
    assertEquals(hash, machine.stateHash());
    assertEquals(2, machine.commandCount());
  }

  @Test
  void shouldRefuseWhenTheBytesAreNoQuery() {
    final long hash = machine.stateHash();
    final int order = commands.newOrder(buffer, 0, 1, 7, Side.BUY, 100, 5, TimeInForce.GTC);

    assertThrows(IllegalArgumentException.class, () -> query(order));
    assertThrows(IllegalArgumentException.class, () -> query(3));
    assertEquals(hash, machine.stateHash());
  }

  private void check(final int length) {
    query(length);
    final byte[] byQuery = answer;
    command(length);
    assertArrayEquals(answer, byQuery);
  }

  private void command(final int length) {
    machine.onCommand(new Context(), buffer, 0, length);
  }

  private void query(final int length) {
    machine.onQuery(new Context(), buffer, 0, length);
  }

  private final class Context implements CommandContext, QueryContext {
    @Override
    public long instance() {
      return 1;
    }

    @Override
    public int applicationVersion() {
      return 1;
    }

    @Override
    public long clusterTimeNs() {
      return 1;
    }

    @Override
    public long sessionId() {
      return 1;
    }

    @Override
    public String principal() {
      return "";
    }

    @Override
    public long sequence() {
      return 1;
    }

    @Override
    public void reply(final DirectBuffer reply, final int offset, final int length) {
      answer = new byte[length];
      reply.getBytes(offset, answer);
    }

    @Override
    public boolean schedule(final long timerId, final long deadlineNs, final long intervalNs) {
      return true;
    }

    @Override
    public void cancel(final long timerId) {}

    @Override
    public void publish(final DirectBuffer buffer, final int offset, final int length) {}

    @Override
    public void push(
        final long sessionId, final DirectBuffer buffer, final int offset, final int length) {}
  }
}
