package io.synod.examples.exchange;

import static io.synod.examples.exchange.Trader.id;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.api.Lifecycle;
import io.synod.api.LocalNode;
import io.synod.examples.exchange.codec.CapacityDecoder;
import io.synod.examples.exchange.codec.Flag;
import io.synod.examples.exchange.codec.MessageHeaderDecoder;
import io.synod.examples.exchange.codec.NewOrderEncoder;
import io.synod.examples.exchange.codec.OrderStatus;
import io.synod.examples.exchange.codec.Reason;
import io.synod.examples.exchange.codec.TimeInForce;
import io.synod.examples.exchange.protocol.AccountLimits;
import io.synod.server.NodeContext;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests that ids and outcomes last exactly for the trading day, also if the pool is full. */
class TradingDayTest {
  private final Venue venue = new Venue(5 << 20, new NodeContext());
  private final Trader ann = venue.open("ann", AccountLimits.ofOpenOrders(2_000));
  private final Trader bob = venue.open("bob");

  @Test
  @Tag("thorough")
  void shouldRefuseNewIdsAndForgetNoneIfTheShareIsUsedUp() {
    bob.sell("offer", 5, 100);
    ann.buy("filled", 2, 100);
    IntStream.range(0, 50).forEach(i -> ann.buy("open" + i, 1, 50));
    final int count = useUpShare(ann);
    assertTrue(count > 60_000, "count=" + count);
    venue.harness.snapshotRoundTrip();

    assertEquals(OrderStatus.FILLED, ann.status("filled").status());
    for (final String id : List.of("filled", "i0")) {
      assertEquals(
          Reason.DUPLICATE_CLIENT_ORDER_ID, ann.buy(id, 1, 100, o -> o.possResend(Flag.YES)));
    }
    assertEquals(2, ann.position());
    assertEquals(Reason.NO_CAPACITY, ann.send(c -> c.replace(id("new"), id("open0"), 49, 1)));
    for (int i = 0; i < 50; i++) {
      final String id = "open" + i;
      assertEquals(Reason.NONE, ann.send(c -> c.cancel(id("cancel " + id), id(id))));
      assertEquals(OrderStatus.CANCELLED, ann.status(id).status());
    }
    assertTrue(useUpShare(bob) > count / 16);
  }

  @Test
  @Tag("thorough")
  void shouldReduceOrdersBeyondTheShareWithoutTakingTheRoomOfOthers() {
    ann.buy("r0", 100_000, 50);
    ann.buy("partial", 5, 60);
    bob.sell("offer", 1, 60);
    bob.buy("bid", 2, 50);
    useUpShare(ann);
    final int remaining = bob.account().remainingIds();

    int count = 0;
    while (replace(ann, "r" + (count + 1), "r" + count, 50, 99_999 - count) == Reason.NONE) {
      count++;
    }

    assertTrue(count > 500 && count < 5_000, "count=" + count);
    venue.harness.snapshotRoundTrip();
    assertEquals(remaining, bob.account().remainingIds(), 1);
    assertEquals(Reason.NONE, replace(ann, "prepaid", "partial", 60, 4));
    assertEquals(Reason.NO_CAPACITY, replace(ann, "more", "r0", 50, 2));
    assertEquals(Reason.NONE, ann.replace("r0", 2, 50));
    assertEquals(Reason.NONE, replace(ann, "closing", "partial", 60, 1));
    assertEquals(Reason.NONE, ann.send(c -> c.cancel(id("cancel"), id("r7"))));
    assertEquals("cancel", ann.status("r100").clientOrderId());
    useUpShare(bob);
    assertEquals(Reason.NO_CAPACITY, replace(bob, "same", "bid", 50, 2));
    assertEquals(Reason.NONE, replace(bob, "less", "same", 50, 1));
  }

  @Test
  @Tag("thorough")
  void shouldLetOnlyTheOperatorRaiseTheCapacity() {
    useUpShare(ann);
    assertEquals(100, capacity().usedPercent());
    assertEquals(Reason.NOT_AUTHORISED, ann.send(c -> c.setCapacity(8 << 20)));
    assertEquals(Reason.NOT_AUTHORISED, ann.refusal(c -> c.capacityQuery()));
    assertEquals(Reason.INVALID_ARGUMENT, venue.operator.send(c -> c.setCapacity(4 << 20)));
    assertEquals(Reason.INVALID_ARGUMENT, venue.operator.send(c -> c.setCapacity(Long.MAX_VALUE)));

    assertEquals(Reason.NONE, venue.operator.send(c -> c.setCapacity(1L << 30)));
    assertEquals(Reason.NONE, venue.operator.send(c -> c.setCapacity(9 << 20)));
    venue.harness.snapshotRoundTrip();

    assertEquals(49, capacity().usedPercent());
    assertEquals(Reason.NONE, ann.buy("again", 1, 100));
    assertEquals(Reason.DUPLICATE_CLIENT_ORDER_ID, ann.buy("i0", 1, 100));
    useUpShare(bob);
    bob.endDay();
    assertEquals(Reason.INVALID_ARGUMENT, venue.operator.send(c -> c.setCapacity(8 << 20)));
  }

  @Test
  void shouldKeepOnlyTheCurrentIdsOfOpenOrdersAfterTheDay() {
    ann.buy("first", 1, 100);
    ann.send(c -> c.replace(id("second"), id("first"), 99, 1));
    ann.buy("closed", 1, 100, TradingDayTest::ioc);
    assertEquals(2, ann.account().usedIds());
    venue.harness.jumpTime(untilDayEnd().minusNanos(1));
    assertEquals(Reason.DUPLICATE_CLIENT_ORDER_ID, ann.buy("closed", 1, 100));

    venue.harness.jumpTime(Duration.ofNanos(1));

    assertEquals(Reason.DUPLICATE_CLIENT_ORDER_ID, ann.buy("second", 1, 100));
    assertEquals(0, ann.account().usedIds());
    assertEquals(Duration.ofDays(1), untilDayEnd());
    assertEquals(Reason.NONE, ann.buy("first", 1, 100));
    assertEquals(Reason.NONE, ann.buy("closed", 1, 100));
  }

  /** The last orders are only marked when the day ends, and are closed on the next one. */
  @Test
  void shouldFreeTheIdsOfAllDayOrdersButNotOfOneThatExpiresLater() {
    final long endNs = ann.account().dayEndNs();
    final Consumer<NewOrderEncoder> day = o -> o.timeInForce(TimeInForce.DAY).expireTimeNs(endNs);
    IntStream.range(0, 1_500).forEach(i -> ann.buy("d" + i, 1, 100, day));
    bob.buy("late", 1, 100, o -> o.timeInForce(TimeInForce.GTD).expireTimeNs(endNs + 1));

    venue.harness.jumpTime(untilDayEnd().plusSeconds(1));
    assertEquals(Reason.NONE, ann.buy("new", 2, 99));
    venue.harness.snapshotRoundTrip();
    ann.reports();
    ann.buy("d1499", 1, 1, TradingDayTest::ioc);
    assertEquals(List.of("EXPIRED d1499", "NEW d1499"), ann.reports().subList(0, 2));
    venue.harness.advanceTime(Duration.ofSeconds(1));

    assertEquals("BUY 2@99", venue.depth());
    assertEquals(Reason.UNKNOWN_ORDER, ann.cancel("d1498"));
    assertEquals(OrderStatus.EXPIRED, bob.status("late").status());
  }

  @Test
  void shouldEndTheDayOfOneAccountAtItsOwnTime() {
    final long nowS = TimeUnit.NANOSECONDS.toSeconds(venue.harness.clusterTimeNs());
    ann.buy("a", 1, 100, TradingDayTest::ioc);
    bob.buy("a", 1, 100, TradingDayTest::ioc);
    assertEquals(Reason.INVALID_ARGUMENT, ann.send(c -> c.setDayEnd(86_400)));
    ann.send(c -> c.setDayEnd((int) ((nowS + 60) % 86_400)));

    venue.harness.jumpTime(Duration.ofMinutes(1));

    assertEquals(Reason.NONE, ann.buy("a", 1, 100));
    assertEquals(Reason.DUPLICATE_CLIENT_ORDER_ID, bob.buy("a", 1, 100));
  }

  @Test
  @Tag("thorough")
  void shouldWarnBeforeEachBound() {
    assertEquals("", warning());
    IntStream.range(0, 1_200).forEach(i -> ann.buy("o" + i, 1, 1));
    assertTrue(warning().contains("open orders"));
    IntStream.range(0, 45_000).forEach(i -> ann.buy("i" + i, 1, 1, TradingDayTest::ioc));
    assertEquals(Reason.NONE, ann.result().reason());
    assertTrue(warning().contains("over half of the room for the day's order ids"));
    useUpShare(bob);
    assertTrue(warning().contains("refuses the new orders"));
    venue.operator.send(c -> c.setCapacity(1L << 40));
    assertTrue(warning().contains("too little heap"));
  }

  private String warning() {
    final Lifecycle lifecycle = venue.harness.stateMachine().lifecycle().orElseThrow();
    final StringBuilder warning = new StringBuilder();
    lifecycle.onStart(
        (LocalNode)
            Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {LocalNode.class},
                (node, method, arguments) -> warning.append(arguments[0])));
    venue.harness.jumpTime(Duration.ofSeconds(1));
    lifecycle.doWork(venue.harness.clusterTimeNs());
    return warning.toString();
  }

  private CapacityDecoder capacity() {
    return new CapacityDecoder()
        .wrapAndApplyHeader(
            venue.operator.query(c -> c.capacityQuery()), 0, new MessageHeaderDecoder());
  }

  private static int useUpShare(final Trader trader) {
    int count = 0;
    while (trader.buy("i" + count, 1, 1, TradingDayTest::ioc) == Reason.NONE) {
      count++;
    }
    assertEquals(Reason.NO_CAPACITY, trader.result().reason());
    return count;
  }

  private static Reason replace(
      final Trader trader,
      final String id,
      final String origId,
      final long price,
      final long quantity) {
    return trader.send(c -> c.replace(id(id), id(origId), price, quantity));
  }

  private Duration untilDayEnd() {
    return Duration.ofNanos(ann.account().dayEndNs() - venue.harness.clusterTimeNs());
  }

  private static void ioc(final NewOrderEncoder order) {
    order.timeInForce(TimeInForce.IOC);
  }
}
