package io.synod.examples.exchange;

import static io.synod.examples.exchange.Trader.id;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.examples.exchange.codec.Flag;
import io.synod.examples.exchange.codec.NewOrderEncoder;
import io.synod.examples.exchange.codec.OrderStatus;
import io.synod.examples.exchange.codec.Reason;
import io.synod.examples.exchange.codec.TimeInForce;
import io.synod.examples.exchange.protocol.AccountLimits;
import io.synod.server.NodeContext;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Tests that ids and outcomes last exactly for the trading day, also if the pool is full. */
class TradingDayTest {
  private final Venue venue = new Venue(2 << 20, new NodeContext());
  private final Trader ann = venue.open("ann", AccountLimits.ofOpenOrders(2_000));
  private final Trader bob = venue.open("bob");

  @Test
  void shouldRefuseNewIdsAndForgetNoneIfTheShareIsUsedUp() {
    bob.sell("offer", 5, 100);
    ann.buy("filled", 2, 100);
    IntStream.range(0, 50).forEach(i -> ann.buy("open" + i, 1, 50));
    int count = 0;
    while (ann.buy("i" + count, 1, 1, TradingDayTest::ioc) == Reason.NONE) {
      count++;
    }
    assertEquals(Reason.NO_CAPACITY, ann.result().reason());
    assertTrue(count > 4_000, "count=" + count);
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
    assertTrue(bob.account().remainingIds() > count / 16);
  }

  @Test
  void shouldKeepOnlyTheCurrentIdsOfOpenOrdersAfterTheDay() {
    ann.buy("first", 1, 100);
    ann.send(c -> c.replace(id("second"), id("first"), 99, 1));
    ann.buy("closed", 1, 100, TradingDayTest::ioc);
    final int remaining = ann.account().remainingIds();
    venue.harness.jumpTime(untilDayEnd().minusNanos(1));
    assertEquals(Reason.DUPLICATE_CLIENT_ORDER_ID, ann.buy("closed", 1, 100));

    venue.harness.jumpTime(Duration.ofNanos(1));

    assertEquals(Reason.DUPLICATE_CLIENT_ORDER_ID, ann.buy("second", 1, 100));
    assertEquals(remaining + 2, ann.account().remainingIds());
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

  private Duration untilDayEnd() {
    return Duration.ofNanos(ann.account().dayEndNs() - venue.harness.clusterTimeNs());
  }

  private static void ioc(final NewOrderEncoder order) {
    order.timeInForce(TimeInForce.IOC);
  }
}
