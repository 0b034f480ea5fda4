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

  /** This is the worst case of the log: each open order adds a partial fill and a cancellation. */
  @Test
  void shouldBoundTheReportsOfAnAccountThatNeverAcknowledges() {
    final Trader absent = venue.open("absent", AccountLimits.ofCapacity(10, 10));
    final Trader bob = venue.open("bob");
    IntStream.range(0, 10).forEach(i -> absent.buy("a" + i, 1_000, 100));

    for (int i = 0; i < 100; i++) {
      assertEquals(Reason.NONE, bob.sell("b" + i, 1, 100));
    }

    assertEquals(10, absent.position());
    assertEquals(range(1, 30), sequences(absent.retained()));
    assertEquals("CANCELLED a9 REPORT_BACKLOG", Trader.describe(absent.retained().get(29)));
  }

  @Test
  void shouldEndASweepAtTheBacklogLimitWithoutBreakingAFillOrKill() {
    final Trader maker = venue.open("maker");
    final Trader taker = venue.open("taker", AccountLimits.ofCapacity(1, 3));
    IntStream.range(0, 5).forEach(i -> maker.sell("m" + i, 1, 100));

    taker.buy("fok", 3, 100, order -> order.timeInForce(TimeInForce.FOK));
    assertEquals(List.of("NEW fok", "CANCELLED fok REPORT_BACKLOG"), taker.reports());

    taker.acknowledgeAll();
    taker.buy("t", 3, 100);
    assertEquals(
        List.of("NEW t", "TRADE t 1@100", "TRADE t 1@100", "CANCELLED t REPORT_BACKLOG"),
        taker.reports());
  }

  private static List<Long> sequences(final List<ExecutionReportDecoder> reports) {
    return reports.stream().map(ExecutionReportDecoder::sequence).toList();
  }

  private static List<Long> range(final long first, final long last) {
    return LongStream.rangeClosed(first, last).boxed().toList();
  }
}
