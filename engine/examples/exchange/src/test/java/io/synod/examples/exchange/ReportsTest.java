package io.synod.examples.exchange;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.synod.examples.exchange.codec.ExecutionReportDecoder;
import io.synod.examples.exchange.codec.Reason;
import io.synod.examples.exchange.codec.TimeInForce;
import io.synod.examples.exchange.protocol.AccountLimits;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** Tests that the exchange retains every execution report until it is acknowledged. */
class ReportsTest {
  private final Venue venue = new Venue();

  @Test
  void shouldReportEveryEventOfALargeSweep() {
    final int orders = 2_000;
    final Trader maker = venue.open("maker", AccountLimits.ofCapacity(orders, 2 * orders));
    final Trader taker = venue.open("taker", AccountLimits.ofCapacity(1, orders + 1));
    for (int i = 0; i < orders; i++) {
      maker.sell("m" + i, 1, 1 + i % 1_000);
    }
    final int events = venue.harness.events().size();

    taker.buy("sweep", orders, 1_000);
    venue.harness.snapshotRoundTrip();

    assertEquals(orders, taker.result().filledQuantity());
    assertEquals(orders, venue.harness.events().size() - events);
    assertEquals(range(1, orders + 1), sequences(taker.pushes()));
    assertEquals(range(1, orders + 1), sequences(taker.retained()));
    assertEquals(range(1, 2 * orders), sequences(maker.pushes()));
    assertEquals(range(1, 2 * orders), sequences(maker.retained()));
  }

  @Test
  void shouldDiscardOnlyAcknowledgedReports() {
    final Trader alice = venue.open("alice");
    IntStream.range(0, 5).forEach(i -> alice.buy("a" + i, 1, 100));

    assertEquals(Reason.INVALID_ARGUMENT, alice.send(c -> c.acknowledge(6)));
    assertEquals(Reason.NONE, alice.send(c -> c.acknowledge(3)));
    assertEquals(Reason.NONE, alice.send(c -> c.acknowledge(1)));
    venue.define("alice", AccountLimits.ofCapacity(200, 2_000));

    assertEquals(
        List.of("NEW a3", "NEW a4"), alice.retained().stream().map(Trader::describe).toList());
  }

  @Test
  void shouldPushOnlyToTheLatestSubscriber() {
    final Trader former = venue.open("alice");
    final Trader latest = venue.open("alice");

    former.buy("a", 1, 100);

    assertEquals(List.of(), former.reports());
    assertEquals(List.of("NEW a"), latest.reports());
  }

  @Test
  void shouldAcceptOnlyValidCancelsDuringABacklog() {
    final Trader alice = venue.open("alice", AccountLimits.ofCapacity(10, 2));
    alice.buy("a", 1, 100);
    alice.buy("b", 1, 100);

    assertEquals(Reason.REPORT_BACKLOG, alice.buy("c", 1, 100, order -> order.requestId(1)));
    assertEquals(Reason.REPORT_BACKLOG, alice.replace("a", 2, 100));
    assertEquals(Reason.REPORT_BACKLOG, alice.cancel("unknown"));
    assertEquals(Reason.NONE, alice.cancel("a"));
    assertEquals(List.of("NEW a", "NEW b", "CANCELLED a"), alice.reports());

    alice.acknowledgeAll();
    assertEquals(Reason.NONE, alice.buy("c", 1, 100, order -> order.requestId(1)));
  }

  /** This is the worst case of the log: each open order adds its fills and its cancellation. */
  @Test
  void shouldBoundTheReportsOfAnAccountThatNeverAcknowledges() {
    final Trader absent = venue.open("absent", AccountLimits.ofCapacity(10, 10));
    final Trader bob = venue.open("bob");
    IntStream.range(0, 10).forEach(i -> absent.buy("a" + i, 1_000, 100 + i));
    for (int i = 9; i >= 0; i--) {
      for (int fill = 0; fill < 10; fill++) {
        assertEquals(Reason.NONE, bob.sell("b" + i + fill, 1, 100));
      }
      assertEquals(Reason.NONE, absent.cancel("a" + i));
    }

    assertEquals(100, absent.position());
    assertEquals(range(1, 30), sequences(absent.retained()));
    assertEquals(List.of("TRADE a0 10@100", "CANCELLED a0"), absent.reports().subList(28, 30));
  }

  @Test
  void shouldAddUpSmallFillsAndLeaveRoomForTheOwnersCommands() {
    final Trader victim = venue.open("victim", AccountLimits.ofCapacity(10, 4));
    final Trader rival = venue.open("rival");
    victim.buy("bid", 1_000, 100);
    IntStream.range(0, 100).forEach(i -> rival.sell("r" + i, 1, 100));
    venue.harness.snapshotRoundTrip();

    assertEquals("BUY 900@100", venue.depth());
    assertEquals(Reason.NONE, victim.buy("other", 1, 99));
    assertEquals(List.of("NEW bid", "TRADE bid 1@100", "NEW other"), victim.reports());
    victim.acknowledgeAll();
    assertEquals(List.of("TRADE bid 99@100"), victim.reports());
  }

  @Test
  void shouldSweepThroughSmallOrdersAlthoughTheLogIsFull() {
    final Trader maker = venue.open("maker");
    final Trader taker = venue.open("taker", AccountLimits.ofCapacity(1, 2));
    IntStream.range(0, 6).forEach(i -> maker.sell("m" + i, 1, i < 5 ? 100 : 110));

    taker.buy("t", 6, 110, order -> order.timeInForce(TimeInForce.FOK));

    assertEquals(List.of("NEW t", "TRADE t 1@100", "TRADE t 5@102"), taker.reports());
  }

  private static List<Long> sequences(final List<ExecutionReportDecoder> reports) {
    return reports.stream().map(ExecutionReportDecoder::sequence).toList();
  }

  private static List<Long> range(final long first, final long last) {
    return LongStream.rangeClosed(first, last).boxed().toList();
  }
}
