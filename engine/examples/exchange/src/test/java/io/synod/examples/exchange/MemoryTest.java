package io.synod.examples.exchange;

import static io.synod.examples.exchange.Trader.id;
import static io.synod.examples.exchange.Venue.ACME;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.management.ThreadMXBean;
import io.synod.api.CommandContext;
import io.synod.api.QueryContext;
import io.synod.api.SessionCloseReason;
import io.synod.api.SnapshotInput;
import io.synod.api.Throttle;
import io.synod.examples.exchange.client.ExchangeCommands;
import io.synod.examples.exchange.codec.Flag;
import io.synod.examples.exchange.codec.MessageHeaderDecoder;
import io.synod.examples.exchange.codec.NewOrderEncoder;
import io.synod.examples.exchange.codec.OrderType;
import io.synod.examples.exchange.codec.Reason;
import io.synod.examples.exchange.codec.ResultDecoder;
import io.synod.examples.exchange.codec.SelfTradePrevention;
import io.synod.examples.exchange.codec.Side;
import io.synod.examples.exchange.codec.TimeInForce;
import io.synod.examples.exchange.engine.Exchange;
import io.synod.examples.exchange.engine.ExchangeMachine;
import io.synod.examples.exchange.protocol.AccountLimits;
import io.synod.examples.exchange.protocol.ClientOrderId;
import io.synod.examples.exchange.protocol.InstrumentSpec;
import io.synod.examples.exchange.protocol.Messages;
import io.synod.examples.exchange.protocol.Symbols;
import java.lang.management.ManagementFactory;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.List;
import java.util.stream.LongStream;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Measures the allocations of the state machine. The harness allocates, so it is not used here. */
class MemoryTest {
  private static final ThreadMXBean THREADS = (ThreadMXBean) ManagementFactory.getThreadMXBean();
  private static final long HEAP_BYTES = 8 << 20;
  private static final int ROUNDS = 200;

  private ExchangeMachine machine = new ExchangeMachine(HEAP_BYTES);
  private final Throttle throttle = machine.throttle();
  private final ExchangeCommands commands = new ExchangeCommands();
  private final ClientOrderId id = new ClientOrderId();
  private final ClientOrderId origId = new ClientOrderId();
  private final Context context = new Context();
  private long ids;

  @Test
  void shouldAllocateNothingInTheSteadyState() {
    commands.defineInstrument(Venue.SPEC);
    apply("operator");
    for (final String name : List.of("alice", "bob")) {
      commands.defineAccount(name, AccountLimits.ofOpenOrders(10));
      apply("operator");
      commands.subscribe();
      apply(name);
    }

    // The JVM itself may allocate once, for example when it resolves a constant.
    long least = Long.MAX_VALUE;
    for (int attempt = 0; attempt < 5; attempt++) {
      final long before = THREADS.getCurrentThreadAllocatedBytes();
      for (int i = 0; i < ROUNDS; i++) {
        tradeOneRound();
      }
      least = Math.min(least, THREADS.getCurrentThreadAllocatedBytes() - before);
    }

    assertEquals(0, least);
    assertEquals(5 * ROUNDS * 4, machine.exchange().tradeCount());
    assertTrue(context.pushes > 5 * ROUNDS * 20 && context.events > 5 * ROUNDS * 10);
  }

  /** All allocated bytes together are an upper bound of the retained ones. */
  @ParameterizedTest
  @CsvSource({"1, 1", "1000000, 1", "1000000, 10000"})
  @Tag("thorough")
  void shouldStayWithinItsDeclaredHeapWhenItIsFull(final int orders, final int ticks) {
    final int instruments = ticks == 1 ? Exchange.MAX_INSTRUMENTS : 16;
    final long[] symbols =
        LongStream.range(0, instruments).map(i -> Symbols.pack("S" + i)).toArray();
    for (final long symbol : symbols) {
      commands.defineInstrument(new InstrumentSpec(symbol, 1, 1, 1, ticks));
      apply("operator");
    }
    commands.defineAccount("0", AccountLimits.ofOpenOrders(orders));
    for (int account = 0; send("operator") == Reason.NONE; account++) {
      fill(Integer.toString(account), symbols);
      commands.defineAccount(Integer.toString(account + 1), AccountLimits.ofOpenOrders(orders));
    }
    final ByteBuffer snapshot = ByteBuffer.allocate((int) HEAP_BYTES);
    machine.saveSnapshot((buffer, offset, length) -> buffer.getBytes(offset, snapshot, length));
    snapshot.flip();

    final long before = THREADS.getCurrentThreadAllocatedBytes();
    machine.loadSnapshot(new Input(snapshot.order(ByteOrder.LITTLE_ENDIAN)));
    final long allocated = THREADS.getCurrentThreadAllocatedBytes() - before;

    assertEquals(Reason.NO_CAPACITY, context.reason);
    assertTrue(allocated <= HEAP_BYTES, "allocated=" + allocated);
    assertTrue(allocated > HEAP_BYTES / 3, "allocated=" + allocated);
  }

  /** 2 GiB hold the 23.4 million ids of a day if one takes less than 91 bytes. */
  @Test
  @Tag("slow")
  void shouldHoldTwoMillionLongIdsOfOneAccountByDefaultAndReuseTheirMemory() {
    final int count = 2_000_000;
    machine = new ExchangeMachine(ExchangeMachine.DEFAULT_HEAP_BYTES);
    commands.defineInstrument(Venue.SPEC);
    apply("operator");
    for (final String name : List.of("alice", "bob")) {
      commands.defineAccount(name, Venue.LIMITS);
      apply("operator");
    }

    final long firstDay = allocatedForADay("alice", count);
    final long secondDay = allocatedForADay("bob", count / 10);

    assertTrue(firstDay < 75L * count, "firstDay=" + firstDay);
    assertTrue(secondDay < count / 10, "secondDay=" + secondDay);
  }

  private long allocatedForADay(final String name, final int count) {
    final long before = THREADS.getCurrentThreadAllocatedBytes();
    for (int i = 0; i < count; i++) {
      order(Side.BUY, 500, 500)
          .timeInForce(TimeInForce.IOC)
          .clientOrderId(ClientOrderId.LENGTH - 1, (byte) 'x');
      apply(name);
    }
    endDay(name);
    return THREADS.getCurrentThreadAllocatedBytes() - before;
  }

  private void fill(final String name, final long[] symbols) {
    do {
      commands.newOrder(id.set(++ids), symbols[(int) ids % symbols.length], Side.BUY, 1, 1);
    } while (send(name) == Reason.NONE);
    do {
      commands.newOrder(id.set(++ids), symbols[0], Side.BUY, 1, 1).timeInForce(TimeInForce.IOC);
    } while (send(name) == Reason.NONE);
  }

  private void tradeOneRound() {
    order(Side.SELL, 101, 10).orderType(OrderType.POST_ONLY).cancelOnDisconnect(Flag.YES);
    apply("alice");
    replace(101, 9);
    replace(100, 9);
    order(Side.BUY, 100, 1).timeInForce(TimeInForce.IOC);
    apply("bob");
    order(Side.BUY, 100, 1).timeInForce(TimeInForce.FOK);
    apply("bob");
    order(Side.BUY, 100, 99).timeInForce(TimeInForce.FOK);
    apply("bob");
    order(Side.BUY, 0, 1).orderType(OrderType.MARKET).timeInForce(TimeInForce.IOC);
    apply("bob");
    order(Side.BUY, 99, 1);
    apply("alice");
    replace(100, 1);
    order(Side.BUY, 100, 1).selfTradePrevention(SelfTradePrevention.CANCEL_INCOMING);
    apply("alice");
    order(Side.BUY, 0, 1);
    assertEquals(Reason.PRICE_BAND, send("bob"));
    order(Side.BUY, 90, 1);
    apply("bob");
    commands.cancel(id.set(++ids), origId.set(ids - 1));
    apply("bob");
    order(Side.BUY, 90, 1).timeInForce(TimeInForce.GTD).expireTimeNs(1);
    apply("bob");
    queryEverything();
    machine.onTimer(context, context.timerId);
    order(Side.BUY, 90, 1);
    apply("bob");
    commands.massCancel();
    apply("bob");
    machine.onSessionClosed(context, context.sessionId(), SessionCloseReason.CLOSED);
    endDay("alice");
    endDay("bob");
  }

  private void queryEverything() {
    commands.orderQuery(id);
    query();
    commands.accountQuery("");
    query();
    commands.depthQuery(ACME, 5);
    query();
    commands.instrumentsQuery();
    query();
  }

  private NewOrderEncoder order(final Side side, final long price, final long quantity) {
    return commands.newOrder(id.set(++ids), ACME, side, price, quantity);
  }

  private void replace(final long price, final long quantity) {
    commands.replace(id.set(++ids), origId.set(ids - 1), price, quantity);
    apply("alice");
  }

  private void endDay(final String principal) {
    commands.setDayEnd(Messages.END_DAY_NOW);
    apply(principal);
  }

  private void query() {
    machine.onQuery(context, commands.buffer(), 0, commands.length());
  }

  private void apply(final String principal) {
    assertEquals(Reason.NONE, send(principal));
  }

  private Reason send(final String principal) {
    context.principal = principal;
    throttle.delayNs(
        Throttle.Request.COMMAND, principal, ids, commands.buffer(), 0, commands.length());
    machine.onCommand(context, commands.buffer(), 0, commands.length());
    return context.reason;
  }

  private static final class Context implements CommandContext, QueryContext {
    private final MessageHeaderDecoder header = new MessageHeaderDecoder();
    private final ResultDecoder result = new ResultDecoder();
    private String principal;
    private Reason reason;
    private long timerId;
    private int pushes;
    private int events;

    @Override
    public void reply(final DirectBuffer buffer, final int offset, final int length) {
      if (header.wrap(buffer, offset).templateId() == ResultDecoder.TEMPLATE_ID) {
        reason = result.wrapAndApplyHeader(buffer, offset, header).reason();
      }
    }

    @Override
    public boolean schedule(final long id, final long deadlineNs, final long intervalNs) {
      timerId = id;
      return true;
    }

    @Override
    public void cancel(final long id) {}

    @Override
    public void closeSession(final long sessionId) {}

    @Override
    public void push(
        final long session, final DirectBuffer buffer, final int offset, final int length) {
      pushes++;
    }

    @Override
    public boolean publish(final DirectBuffer buffer, final int offset, final int length) {
      events++;
      return true;
    }

    @Override
    public String principal() {
      return principal;
    }

    @Override
    public long sessionId() {
      return 1;
    }

    @Override
    public long sequence() {
      return 1;
    }

    @Override
    public long instance() {
      return events;
    }

    @Override
    public long clusterTimeNs() {
      return 0;
    }

    @Override
    public int applicationVersion() {
      return 1;
    }
  }

  /** Reads numbers without allocating, as the input of a node does. */
  private record Input(ByteBuffer bytes) implements SnapshotInput {
    @Override
    public void read(final MutableDirectBuffer buffer, final int offset, final int length) {
      buffer.putBytes(offset, bytes, length);
    }

    @Override
    public byte readByte() {
      return bytes.get();
    }

    @Override
    public int readInt() {
      return bytes.getInt();
    }

    @Override
    public long readLong() {
      return bytes.getLong();
    }
  }
}
