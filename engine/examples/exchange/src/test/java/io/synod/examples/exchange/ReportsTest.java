package io.synod.examples.exchange;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.synod.examples.exchange.codec.ExecutionReportDecoder;
import io.synod.examples.exchange.engine.ExchangeMachine;
import io.synod.examples.exchange.protocol.AccountLimits;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** Tests that every execution report is in the event feed, where only its account can read it. */
class ReportsTest {
  private final Venue venue = new Venue();

  @Test
  void shouldReportEveryFillOfASweepAtItsOwnPrice() {
    final int orders = 2_000;
    final Trader maker = venue.open("maker", AccountLimits.ofOpenOrders(orders));
    final Trader taker = venue.open("taker");
    final List<String> expected = new ArrayList<>(List.of("NEW sweep"));
    for (int i = 0; i < orders; i++) {
      maker.sell("m" + i, 1 + i % 7, 1 + i / 2);
      expected.add("TRADE sweep " + (1 + i % 7) + "@" + (1 + i / 2));
    }
    venue.harness.snapshotRoundTrip();

    taker.buy("sweep", 1_000_000, 1_000);

    assertEquals(expected, taker.reports());
    assertEquals(expected, venue.feed("taker").stream().map(Trader::describe).toList());
    assertEquals(
        LongStream.rangeClosed(1, 2 * orders).boxed().toList(),
        venue.feed("maker").stream().map(ExecutionReportDecoder::sequence).toList());
  }

  @Test
  void shouldReportEverySmallFillOfAnAbsentAccount() {
    venue.define("absent", Venue.LIMITS);
    venue.connect("absent").buy("bid", 10_000, 100);
    final Trader rival = venue.open("rival");

    IntStream.range(0, 2_000).forEach(i -> rival.sell("r" + i, 1, 100));

    assertEquals(
        LongStream.rangeClosed(0, 2_000).boxed().toList(),
        venue.feed("absent").stream().map(ExecutionReportDecoder::tradeId).toList());
  }

  @Test
  void shouldShowAReportOnlyToItsAccountAndTheOperator() {
    final String longest = "n".repeat(32);
    venue.open("ann").buy("a", 1, 100);
    venue.open(longest).sell("b", 1, 100);

    for (final String other : List.of("an", "anna", "ann ", longest + "n", "n".repeat(31))) {
      assertEquals(List.of(), venue.feed(other), other);
    }
    assertEquals(List.of("ann", "ann"), venue.feed("ann").stream().map(r -> r.account()).toList());
    assertEquals(2, venue.feed(longest).size());
    assertEquals(4, venue.feed(ExchangeMachine.OPERATOR).size());
    for (final ExecutionReportDecoder report : venue.feed("ann")) {
      assertEquals(report.buffer(), venue.harness.events().get((int) report.eventNumber() - 1));
    }
  }

  @Test
  void shouldPushOnlyToTheLatestSubscriber() {
    final Trader former = venue.open("alice");
    final Trader latest = venue.open("alice");

    former.buy("a", 1, 100);

    assertEquals(List.of(), former.reports());
    assertEquals(List.of("NEW a"), latest.reports());
  }
}
