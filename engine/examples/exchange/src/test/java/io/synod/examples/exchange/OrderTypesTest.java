package io.synod.examples.exchange;

import static io.synod.examples.exchange.Trader.id;
import static io.synod.examples.exchange.Venue.ACME;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.synod.examples.exchange.client.ExchangeCommands;
import io.synod.examples.exchange.codec.NewOrderEncoder;
import io.synod.examples.exchange.codec.OrderStatus;
import io.synod.examples.exchange.codec.OrderType;
import io.synod.examples.exchange.codec.Reason;
import io.synod.examples.exchange.codec.SelfTradePrevention;
import io.synod.examples.exchange.codec.Side;
import io.synod.examples.exchange.codec.TimeInForce;
import io.synod.examples.exchange.protocol.InstrumentSpec;
import io.synod.examples.exchange.protocol.Symbols;
import io.synod.server.internal.statemachine.SnapshotHash;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests matching, the order types, cancel/replace and the rules of an instrument. */
class OrderTypesTest {
  private final Venue venue = new Venue();
  private final Trader alice = venue.open("alice");
  private final Trader bob = venue.open("bob");

  @Test
  void shouldMatchByPriceAndThenTimeAtTheRestingPrice() {
    alice.sell("worse", 5, 101);
    alice.sell("first", 5, 100);
    alice.sell("second", 5, 100);
    alice.reports();

    bob.buy("b", 20, 102);

    assertEquals(
        List.of("TRADE first 5@100", "TRADE second 5@100", "TRADE worse 5@101"), alice.reports());
    assertEquals(1_505, bob.status("b").filledNotional());
    assertEquals(OrderStatus.PARTIALLY_FILLED, bob.status("b").status());
    assertEquals("BUY 5@102", venue.depth());
  }

  @Test
  void shouldNeverRestAMarketOrAnImmediateOrder() {
    alice.sell("near", 2, 100);
    alice.sell("far", 2, 1_000);

    bob.buy("ioc", 5, 100, order -> order.timeInForce(TimeInForce.IOC));
    bob.buy(
        "market", 5, 0, order -> order.orderType(OrderType.MARKET).timeInForce(TimeInForce.IOC));

    assertEquals(
        List.of(
            "NEW ioc",
            "TRADE ioc 2@100",
            "CANCELLED ioc NO_LIQUIDITY",
            "NEW market",
            "TRADE market 2@1000",
            "CANCELLED market NO_LIQUIDITY"),
        bob.reports());
    assertEquals("", venue.depth());
  }

  @Test
  void shouldFillOrKill() {
    alice.sell("a", 3, 100);
    alice.sell("b", 3, 101);

    bob.buy("killed", 6, 100, order -> order.timeInForce(TimeInForce.FOK));
    bob.buy("filled", 6, 101, order -> order.timeInForce(TimeInForce.FOK));

    assertEquals(
        List.of(
            "NEW killed",
            "CANCELLED killed NO_LIQUIDITY",
            "NEW filled",
            "TRADE filled 3@100",
            "TRADE filled 3@101"),
        bob.reports());
  }

  @Test
  void shouldNotCountOwnOrdersAsLiquidityOfAFillOrKill() {
    alice.sell("a", 3, 100);
    bob.sell("own", 3, 100);

    bob.buy(
        "b",
        6,
        100,
        order ->
            order
                .timeInForce(TimeInForce.FOK)
                .selfTradePrevention(SelfTradePrevention.CANCEL_RESTING));

    assertEquals(List.of("NEW own", "NEW b", "CANCELLED b NO_LIQUIDITY"), bob.reports());
    assertEquals("SELL 6@100", venue.depth());
  }

  @Test
  void shouldRejectAPostOnlyOrderThatWouldTrade() {
    final Consumer<NewOrderEncoder> postOnly = order -> order.orderType(OrderType.POST_ONLY);
    alice.sell("a", 1, 100);

    assertEquals(Reason.WOULD_TRADE, bob.buy("b", 1, 100, postOnly));
    assertEquals(Reason.NONE, bob.buy("b", 1, 99, postOnly));
    assertEquals(Reason.WOULD_TRADE, bob.replace("b", 1, 100));
    assertEquals(
        Reason.INVALID_TIME_IN_FORCE,
        bob.buy("c", 1, 99, postOnly.andThen(order -> order.timeInForce(TimeInForce.IOC))));
    assertEquals("BUY 1@99, SELL 1@100", venue.depth());
  }

  @Test
  void shouldExpireAGoodTillDateOrderAtItsTime() {
    assertEquals(Reason.INVALID_TIME_IN_FORCE, alice.buy("past", 1, 100, expiresIn(0)));
    alice.buy("a", 5, 100, expiresIn(1_000));
    alice.send(c -> c.replace(id("renamed"), id("a"), 101, 5));
    alice.reports();
    venue.harness.snapshotRoundTrip();

    venue.harness.advanceTime(Duration.ofNanos(999));
    assertEquals("BUY 5@101", venue.depth());

    venue.harness.advanceTime(Duration.ofNanos(1));
    assertEquals(List.of("EXPIRED renamed"), alice.reports());
    assertEquals("", venue.depth());
  }

  @Test
  void shouldReleaseTheTimerOfAClosedOrder() {
    alice.buy("filled", 1, 100, expiresIn(1_000));
    alice.buy("cancelled", 1, 99, expiresIn(1_000));
    assertEquals(2, venue.harness.timerCount());

    bob.sell("b", 1, 100, expiresIn(1_000));
    alice.cancel("cancelled");

    assertEquals(0, venue.harness.timerCount());
  }

  @ParameterizedTest
  @CsvSource({"5, 100, first", "4, 100, first", "6, 100, second", "5, 99, second"})
  void shouldKeepThePriorityOnlyIfAReplaceDoesNotGrowOrMove(
      final long quantity, final long price, final String winner) {
    alice.buy("first", 5, 100);
    alice.buy("second", 5, 100);
    alice.replace("first", quantity, price);
    alice.replace("first", quantity, 100);
    alice.reports();

    bob.sell("b", 1, 100);

    assertEquals(List.of("TRADE " + winner + " 1@100"), alice.reports());
  }

  @Test
  void shouldIncludeTheFilledQuantityInAReplace() {
    alice.buy("a", 10, 100);
    bob.sell("b", 4, 100);
    bob.sell("c", 1, 105);

    assertEquals(Reason.INVALID_QUANTITY, alice.replace("a", 0, 100));
    assertEquals(Reason.NONE, alice.replace("a", 7, 105));

    assertEquals(5, alice.result().filledQuantity());
    assertEquals("BUY 2@105", venue.depth());
  }

  @Test
  void shouldMassCancelBySymbolAndSide() {
    final long other = Symbols.pack("OTHER");
    venue.list(new InstrumentSpec(other, 1, 1, 1, 1_000));
    alice.buy("bid", 1, 99);
    alice.sell("ask", 1, 101);
    alice.buy("other", 1, 99, order -> order.symbol(other));
    alice.reports();

    alice.send(c -> c.massCancel().symbol(ACME).side(Side.BUY));
    assertEquals(List.of("CANCELLED bid"), alice.reports());

    alice.send(c -> c.massCancel());
    assertEquals(List.of("CANCELLED ask", "CANCELLED other"), alice.reports());
  }

  @ParameterizedTest
  @CsvSource({
    "LOTS, 100,        500,        NONE",
    "LOTS, 100,        1000,       NONE",
    "NONE, 100,        500,        UNKNOWN_SYMBOL",
    "LOTS, 100,        505,        INVALID_PRICE",
    "LOTS, 100,        490,        PRICE_BAND",
    "LOTS, 100,        1010,       PRICE_BAND",
    "LOTS, 100,        4294967796, PRICE_BAND",
    "LOTS, 150,        500,        INVALID_QUANTITY",
    "LOTS, 0,          500,        INVALID_QUANTITY",
    "LOTS, -100,       500,        INVALID_QUANTITY",
    "LOTS, 4294967396, 500,        INVALID_QUANTITY",
  })
  void shouldCheckTheTickTheLotAndTheBand(
      final String symbol, final long quantity, final long price, final Reason reason) {
    venue.list(new InstrumentSpec(Symbols.pack("LOTS"), 10, 100, 500, 1_000));

    assertEquals(
        reason, alice.buy("a", quantity, price, order -> order.symbol(Symbols.pack(symbol))));
    assertEquals(
        List.of(reason == Reason.NONE ? "NEW a" : "REJECTED a " + reason), alice.reports());
  }

  @Test
  void shouldOnlyCancelDuringAHalt() {
    alice.buy("a", 1, 100);
    venue.halt(true);

    assertEquals(Reason.HALTED, bob.sell("b", 1, 100));
    assertEquals(Reason.HALTED, alice.replace("a", 1, 101));
    assertEquals(Reason.NONE, alice.cancel("a"));

    venue.halt(false);
    assertEquals(Reason.NONE, bob.sell("b", 1, 100));
  }

  @Test
  void shouldCancelTheOrdersOutsideAMovedBand() {
    alice.buy("outside", 1, 99);
    alice.buy("first", 1, 100);
    alice.buy("second", 1, 100);
    alice.reports();

    assertEquals(Reason.INVALID_ARGUMENT, venue.list(new InstrumentSpec(ACME, 2, 1, 100, 200)));
    assertEquals(Reason.NONE, venue.list(new InstrumentSpec(ACME, 1, 1, 100, 200)));
    bob.sell("b", 1, 100);

    assertEquals(List.of("CANCELLED outside PRICE_BAND", "TRADE first 1@100"), alice.reports());
  }

  @Test
  void shouldRejectAMalformedCommandWithoutAnyEffect() {
    final ExchangeCommands commands = new ExchangeCommands();
    commands.newOrder(id("a"), ACME, Side.BUY, 100, 1).requestId(1).side(Side.NULL_VAL);
    final byte[] command = commands.toBytes();
    final long hash = SnapshotHash.of(venue.harness.stateMachine(), 1);

    for (int length = 0; length <= command.length + 1; length++) {
      assertEquals(Reason.MALFORMED, alice.sendBytes(Arrays.copyOf(command, length)));
    }
    assertEquals(Reason.MALFORMED, alice.send(c -> c.instrumentsQuery()));
    assertEquals(Reason.MALFORMED, alice.refusal(c -> c.massCancel()));
    assertEquals(hash, SnapshotHash.of(venue.harness.stateMachine(), 1));
  }

  private Consumer<NewOrderEncoder> expiresIn(final long nanoseconds) {
    final long expiryNs = venue.harness.clusterTimeNs() + nanoseconds;
    return order -> order.timeInForce(TimeInForce.GTD).expireTimeNs(expiryNs);
  }
}
