package io.synod.examples.exchange;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.examples.exchange.codec.Flag;
import io.synod.examples.exchange.codec.Reason;
import io.synod.examples.exchange.codec.TimeInForce;
import io.synod.examples.exchange.protocol.AccountLimits;
import io.synod.examples.exchange.protocol.InstrumentSpec;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests that no step closes more than a fixed number of orders, however many there are. */
class BoundedStepsTest {
  private static final int BUDGET = 1_024;
  private static final int MATCHES = 4_096;
  private static final int FREE_STEPS = 16;
  private static final int ORDERS = 4_500;
  private static final Duration LIFETIME = Duration.ofHours(1);

  private final Venue venue = new Venue();
  private final Trader whale = venue.open("whale", AccountLimits.ofOpenOrders(ORDERS + 1));
  private final Trader other = venue.open("other", AccountLimits.ofOpenOrders(10));
  private int events;

  @BeforeEach
  void fillTheBook() {
    final long expiryNs = venue.harness.clusterTimeNs() + LIFETIME.toNanos();
    for (int i = 0; i < ORDERS; i++) {
      whale.buy(
          "w" + i,
          1,
          100,
          order ->
              order
                  .timeInForce(TimeInForce.GTD)
                  .expireTimeNs(expiryNs)
                  .cancelOnDisconnect(Flag.YES));
    }
    whale.pushes();
    newEvents();
  }

  @Test
  void shouldSplitAMassCancelAndSpareLaterOrders() {
    assertEquals(Reason.NONE, whale.send(c -> c.massCancel()));
    assertEquals(BUDGET, newEvents());
    assertEquals(Reason.NONE, whale.buy("later", 5, 100));

    finish();

    assertEquals("BUY 5@100", venue.depth());
    assertEquals(ORDERS + 1, whale.pushes().size());
  }

  @Test
  void shouldSplitTheEndOfASession() {
    venue.harness.closeSession(whale.session());
    assertEquals(BUDGET, newEvents());

    finish();

    assertEquals("", venue.depth());
  }

  @Test
  void shouldSplitASimultaneousExpiry() {
    venue.harness.jumpTime(LIFETIME);
    assertEquals(BUDGET, newEvents());

    finish();

    assertEquals(ORDERS, whale.reports().stream().filter(r -> r.startsWith("EXPIRED")).count());
  }

  @Test
  void shouldSplitAMoveOfTheBand() {
    assertEquals(Reason.NONE, venue.list(new InstrumentSpec(Venue.ACME, 1, 1, 200, 2_000)));
    assertEquals(BUDGET, newEvents());
    assertEquals(Reason.PRICE_BAND, other.buy("old", 1, 100));
    assertEquals(Reason.PRICE_BAND, other.sell("early", 1, 2_000));
    assertEquals(Reason.NONE, other.buy("both", 1, 200));

    finish();

    assertEquals(Reason.NONE, other.sell("new", 1, 2_000));
    assertEquals("BUY 1@200, SELL 1@2000", venue.depth());
  }

  @Test
  void shouldNeitherTradeNorReplaceAnOrderThatAwaitsItsCancellation() {
    other.buy("bid", 1, 99);
    whale.send(c -> c.massCancel());
    whale.pushes();
    venue.harness.snapshotRoundTrip();

    assertEquals(Reason.ORDER_CLOSED, whale.replace("w4499", 1, 101));
    assertEquals(
        List.of("CANCELLED w4499", "REPLACE_REJECTED w4499 ORDER_CLOSED"), whale.reports());
    other.sell("fok", 2, 99, order -> order.timeInForce(TimeInForce.FOK));
    assertEquals(0, other.result().filledQuantity());
    other.sell("ask", 2, 99);

    assertEquals(0, whale.position());
    assertEquals("SELL 1@99", venue.depth());
  }

  @Test
  void shouldEndASweepAtTheBudgetWithoutBreakingAFillOrKill() {
    final int most = MATCHES + FREE_STEPS;
    other.sell("fok", most + 1, 100, order -> order.timeInForce(TimeInForce.FOK));
    assertEquals(List.of("NEW fok", "CANCELLED fok SWEEP_LIMIT"), other.reports());

    other.sell("all", ORDERS, 100);

    assertEquals(most, newEvents());
    assertEquals(-most, other.position());
    final List<String> reports = other.reports();
    assertEquals("CANCELLED all SWEEP_LIMIT", reports.get(reports.size() - 1));
  }

  @Test
  void shouldNotHoldDeadOrdersAgainstAnAccountAfterAnotherHasUsedUpTheBudget() {
    final long expiryNs = venue.harness.clusterTimeNs() + LIFETIME.toNanos();
    venue.define(
        "other", new AccountLimits(10, 4, Long.MAX_VALUE, 4, Long.MAX_VALUE, Integer.MAX_VALUE));
    other.buy("live", 1, 99);
    for (int i = 0; i < 3; i++) {
      other.buy(
          "day" + i, 1, 99, order -> order.timeInForce(TimeInForce.DAY).expireTimeNs(expiryNs));
    }
    venue.harness.jumpTime(LIFETIME);
    assertEquals(4, other.account().openOrders());

    assertEquals(Reason.NONE, other.buy("next", 1, 99));
    assertEquals(Reason.NONE, other.replace("live", 3, 99));
    assertEquals(Reason.POSITION_LIMIT, other.buy("more", 1, 99));
  }

  /** Fires the remaining timers, with snapshots in between. */
  private void finish() {
    newEvents();
    for (int step = 0; venue.harness.timerCount() > 0; step++) {
      assertTrue(step < 24, "the cancellation does not end");
      if (step % 8 == 0) {
        venue.harness.snapshotRoundTrip();
      }
      venue.harness.fireNextTimer();
      assertTrue(newEvents() <= BUDGET / 4);
    }
  }

  private int newEvents() {
    final int before = events;
    events = venue.marketData().size();
    return events - before;
  }
}
