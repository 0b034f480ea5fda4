package io.synod.acceptance.chaos;

import static io.synod.examples.exchange.codec.OrderStatus.FILLED;
import static io.synod.examples.exchange.codec.OrderStatus.NEW;
import static io.synod.examples.exchange.codec.OrderStatus.PARTIALLY_FILLED;
import static io.synod.examples.exchange.codec.Side.BUY;
import static io.synod.examples.exchange.codec.Side.SELL;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.acceptance.chaos.Reconciler.AccountState;
import io.synod.acceptance.chaos.Reconciler.ClientView;
import io.synod.acceptance.chaos.Reconciler.Order;
import io.synod.acceptance.chaos.Reconciler.Report;
import io.synod.examples.exchange.codec.ExecType;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Alice bids for 10 shares, Bob sells her 4, and her cancel of an unknown order is rejected. */
class ReconcilerTest {
  private static final Fill FILL = new Fill(1, 500, 4);
  private static final Order BID = new Order(1, "ACME", BUY, PARTIALLY_FILLED, 500, 10, 4, 6);
  private static final Order ASK = new Order(2, "ACME", SELL, FILLED, 500, 4, 4, 0);

  private final Set<String> requests = new HashSet<>(Set.of("a1", "a2"));
  private final List<Report> reports =
      new ArrayList<>(
          List.of(
              accepted("a1", new Order(1, "ACME", BUY, NEW, 500, 10, 0, 10)),
              new Report(2, ExecType.TRADE, "a1", false, BID, FILL),
              new Report(0, ExecType.CANCEL_REJECTED, "a2", true, null, null)));
  private AccountState state = new AccountState(3, 1, Map.of("ACME", 4L), Map.of("a1", BID));

  private final MarketView market = new MarketView("alice");

  @BeforeEach
  void publish() {
    market.trades.add(FILL);
    market.ordersByReference.put(1L, new MarketView.Resting("ACME", BUY, 500, 6));
  }

  @Test
  void shouldFindMarketDataThatDiffersFromTheReportsOrRevealsThem() {
    market.trades.set(0, new Fill(1, 501, 4));
    market.ordersByReference.clear();
    market.onEvent(1, 0, new UnsafeBuffer(new byte[8]), 0, 8);

    assertViolation("only the market data has the trade");
    assertViolation("only the reports have the resting order");
    assertViolation("can read 1 reports of others");
  }

  @Test
  void shouldAcceptMatchingReports() {
    assertEquals(List.of(), reconcile());
  }

  @Test
  void shouldFindEveryLostReport() {
    for (int i = 0; i < reports.size(); i++) {
      final Report lost = reports.remove(i);
      assertViolation("the number of reports: 2 and 3");
      reports.add(i, lost);
    }
  }

  @Test
  void shouldFindARepeatedReport() {
    reports.add(1, reports.get(1));
    assertViolation("instead of report 3");
    assertViolation("fills that do not add up");
  }

  @Test
  void shouldFindReorderedReports() {
    Collections.swap(reports, 0, 1);
    assertViolation("instead of report 1");
  }

  @Test
  void shouldFindAnOrderThatWasEnteredTwice() {
    reports.add(new Report(4, ExecType.REJECTED, "a1", true, null, null));
    state = new AccountState(4, 1, state.positions(), state.orders());
    assertViolation("sent a1 1 times and has 2 responses");
  }

  @Test
  void shouldFindAnOrderThatWasNotEntered() {
    requests.add("a3");
    assertViolation("sent a3 1 times and has 0 responses");
  }

  @Test
  void shouldFindAWrongTradePrice() {
    reports.set(1, new Report(2, ExecType.TRADE, "a1", false, BID, new Fill(1, 501, 4)));
    assertViolation("trade 1 does not have two matching sides");
  }

  @Test
  void shouldFindAStateThatDiffersFromTheReports() {
    final Order other = new Order(1, "ACME", BUY, PARTIALLY_FILLED, 500, 11, 4, 7);
    state = new AccountState(3, 2, Map.of("ACME", 5L), Map.of("a1", other));
    assertViolation("disagree on order a1");
    assertViolation("disagree on the positions");
    assertViolation("disagree on the number of open orders");
  }

  private void assertViolation(final String text) {
    final List<String> violations = reconcile();
    assertTrue(violations.stream().anyMatch(each -> each.contains(text)), violations::toString);
  }

  private List<String> reconcile() {
    final Reconciler reconciler = new Reconciler();
    reconciler.add(new ClientView("alice", requests, reports), state);
    reconciler.add(
        new ClientView(
            "bob",
            Set.of("b1"),
            List.of(
                accepted("b1", new Order(2, "ACME", SELL, NEW, 500, 4, 0, 4)),
                new Report(2, ExecType.TRADE, "b1", false, ASK, FILL))),
        new AccountState(2, 0, Map.of("ACME", -4L), Map.of("b1", ASK)));
    return reconciler.finish(market);
  }

  private static Report accepted(final String id, final Order order) {
    return new Report(1, ExecType.NEW, id, true, order, null);
  }
}
