package io.synod.examples.exchange;

import static io.synod.examples.exchange.Trader.id;
import static io.synod.examples.exchange.Venue.ACME;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.examples.exchange.client.ExchangeCommands;
import io.synod.examples.exchange.codec.Flag;
import io.synod.examples.exchange.codec.Side;
import io.synod.examples.exchange.codec.TimeInForce;
import io.synod.examples.exchange.engine.Exchange;
import io.synod.examples.exchange.protocol.AccountLimits;
import io.synod.examples.exchange.protocol.Messages;
import io.synod.server.NodeContext;
import io.synod.test.FuzzInput;
import io.synod.test.FuzzTarget;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Sends each message both as a command and as a query, from a session that is the operator and has
 * an account. Nothing may throw, the invariants must hold, and the state must survive a snapshot.
 */
public final class ExchangeFuzzTarget implements FuzzTarget {
  private static final long HEAP_BYTES = 256 * 1024;
  private static final long EXPIRY_NS = Duration.ofDays(22_000).toNanos();

  @Override
  public List<byte[]> seeds() {
    final ExchangeCommands commands = new ExchangeCommands();
    final Stream<Consumer<ExchangeCommands>> messages =
        Stream.of(
            c ->
                c.defineAccount(
                    "", new AccountLimits(100, 200, 50_000, 4, Long.MAX_VALUE, Integer.MAX_VALUE)),
            c -> c.subscribe(),
            c -> c.newOrder(id("a"), ACME, Side.BUY, 100, 10).cancelOnDisconnect(Flag.YES),
            c ->
                c.newOrder(id("b"), ACME, Side.SELL, 102, 10)
                    .timeInForce(TimeInForce.GTD)
                    .expireTimeNs(EXPIRY_NS),
            c -> c.newOrder(id("c"), ACME, Side.SELL, 100, 3).timeInForce(TimeInForce.FOK),
            c -> c.replace(id("d"), id("a"), 102, 8).requestId(1),
            c -> c.setDayEnd(3),
            c -> c.cancel(id("e"), id("d")),
            c -> c.setDayEnd(Messages.END_DAY_NOW),
            c -> c.massCancel().side(Side.BUY),
            c -> c.defineInstrument(Venue.SPEC),
            c -> c.setHalted(ACME, true),
            c -> c.orderQuery(id("b")),
            c -> c.accountQuery(""),
            c -> c.depthQuery(ACME, 3),
            c -> c.bookPageQuery(0),
            c -> c.instrumentsQuery(),
            c -> c.accountsQuery(0),
            c -> c.openOrdersQuery("", 0),
            c -> c.killOrders("").orderId(2),
            c -> c.setSuspended("", true),
            c -> c.closeAccount("", true));
    return List.of(FuzzInput.join(messages.map(each -> encode(commands, each)).toList()));
  }

  @Override
  public boolean run(final byte[] input) {
    final Venue venue = new Venue(HEAP_BYTES, new NodeContext());
    final Trader trader = venue.connect("");
    for (final byte[] message : FuzzInput.split(input)) {
      trader.sendBytes(message);
      venue.harness.query(trader.session(), message);
    }
    venue.harness.snapshotRoundTrip();
    final Exchange exchange = venue.harness.stateMachine().exchange();
    assertTrue(Invariants.isUncrossed(exchange));
    assertTrue(exchange.account("") == null || trader.position() == 0, "it trades with itself");
    venue.harness.closeSession(trader.session());
    venue.harness.jumpTime(Duration.ofDays(365));
    return exchange.tradeCount() > 0;
  }

  private static byte[] encode(
      final ExchangeCommands commands, final Consumer<ExchangeCommands> message) {
    message.accept(commands);
    return commands.toBytes();
  }
}
