package io.synod.acceptance.chaos;

import io.synod.acceptance.chaos.MarketView.Resting;
import io.synod.examples.exchange.codec.ExecType;
import io.synod.examples.exchange.codec.OrderStatus;
import io.synod.examples.exchange.codec.Side;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Compares the requests and reports of FIX clients with each other, with the market data and with
 * the exchange's state.
 */
final class Reconciler {
  /** One lost report causes many violations, of which the first are the most useful. */
  private static final int MAX_VIOLATIONS = 10;

  /** The state of an order. Its price is in units of 0.0001, and 0 for a market order. */
  record Order(
      long orderId,
      String symbol,
      Side side,
      OrderStatus status,
      long price,
      long quantity,
      long filled,
      long leaves) {}

  /**
   * An ExecutionReport or an OrderCancelReject.
   *
   * @param sequence the account's number of the report, or 0 if the message does not show it.
   * @param id the ClOrdID.
   * @param isResponse whether this report accepts or rejects the request with that id.
   * @param order null if the request was rejected.
   * @param fill null unless the type is TRADE.
   */
  record Report(
      long sequence, ExecType type, String id, boolean isResponse, Order order, Fill fill) {}

  /** The ids of the requests that a client has sent, and the reports in the order of arrival. */
  record ClientView(String account, Set<String> requests, List<Report> reports) {
    /** Returns the latest report of each accepted order. */
    List<Report> latestReports() {
      final Map<Long, Report> latest = new TreeMap<>();
      reports.stream().filter(r -> r.order != null).forEach(r -> latest.put(r.order.orderId, r));
      return List.copyOf(latest.values());
    }
  }

  /**
   * The replicated state of an account.
   *
   * @param positions the net quantities that are not zero, by symbol.
   * @param orders the orders by their latest ClOrdID.
   */
  record AccountState(
      long lastSequence, int openOrders, Map<String, Long> positions, Map<String, Order> orders) {}

  private final List<String> violations = new ArrayList<>();
  private final TreeMap<Long, List<Report>> trades = new TreeMap<>();

  private final List<Resting> resting = new ArrayList<>();

  /** Checks one account. */
  void add(final ClientView client, final AccountState state) {
    checkSequence(client, state);
    checkResponses(client);
    checkFills(client, state);
    long open = 0;
    for (final Report latest : client.latestReports()) {
      final Order order = latest.order;
      if (order.leaves > 0) {
        open++;
        resting.add(new Resting(order.symbol, order.side, order.price, order.leaves));
      }
      compare(client, "order " + latest.id, latest.order, state.orders.get(latest.id));
    }
    compare(client, "the number of open orders", open, (long) state.openOrders);
  }

  /** Returns the number of trades in the accounts that were added. */
  int trades() {
    return trades.size();
  }

  /** Checks the trades, after all accounts were added, and returns the first violations. */
  List<String> finish(final MarketView market) {
    for (long id = 1; !trades.isEmpty() && id <= trades.lastKey(); id++) {
      final List<Report> sides = trades.getOrDefault(id, List.of());
      if (sides.size() != 2 || !areOpposite(sides.get(0), sides.get(1))) {
        violate("trade " + id + " does not have two matching sides: " + sides);
      }
    }
    compare(
        "trade", trades.values().stream().map(sides -> sides.get(0).fill).toList(), market.trades);
    compare("resting order", resting, market.ordersByReference.values());
    if (market.foreignEvents > 0) {
      violate("an account can read " + market.foreignEvents + " reports of others in the feed");
    }
    return violations;
  }

  private <T> void compare(
      final String kind, final Collection<T> reported, final Collection<T> published) {
    final Map<T, Integer> surplus = new LinkedHashMap<>();
    reported.forEach(each -> surplus.merge(each, 1, Integer::sum));
    published.forEach(each -> surplus.merge(each, -1, Integer::sum));
    surplus.values().removeIf(count -> count == 0);
    surplus.forEach(
        (each, count) ->
            violate(
                "only the %s the %s %s"
                    .formatted(count > 0 ? "reports have" : "market data has", kind, each)));
  }

  private void checkSequence(final ClientView client, final AccountState state) {
    long expected = 1;
    for (final Report report : client.reports) {
      if (report.sequence != 0 && report.sequence != expected) {
        violate(client.account + " received " + report + " instead of report " + expected);
        expected = report.sequence;
      }
      expected++;
    }
    compare(client, "the number of reports", (long) client.reports.size(), state.lastSequence);
  }

  /** A request that is entered twice gets a second response, which rejects its duplicate id. */
  private void checkResponses(final ClientView client) {
    final Map<String, Integer> responses = new HashMap<>();
    client.reports.stream()
        .filter(Report::isResponse)
        .forEach(report -> responses.merge(report.id, 1, Integer::sum));
    final Set<String> ids = new TreeSet<>(client.requests);
    ids.addAll(responses.keySet());
    for (final String id : ids) {
      final int sent = client.requests.contains(id) ? 1 : 0;
      final int answered = responses.getOrDefault(id, 0);
      if (answered != sent) {
        violate(
            "%s sent %s %d times and has %d responses"
                .formatted(client.account, id, sent, answered));
      }
    }
  }

  private void checkFills(final ClientView client, final AccountState state) {
    final Map<String, Long> positions = new TreeMap<>();
    final Map<Long, Long> filled = new HashMap<>();
    for (final Report report : client.reports) {
      final Order order = report.order;
      final long shares = report.fill == null ? 0 : report.fill.quantity();
      if (order != null && filled.merge(order.orderId, shares, Long::sum) != order.filled) {
        violate(client.account + " has fills that do not add up to " + report);
      }
      if (report.fill != null) {
        positions.merge(order.symbol, order.side == Side.BUY ? shares : -shares, Long::sum);
        trades.computeIfAbsent(report.fill.tradeId(), id -> new ArrayList<>()).add(report);
      }
    }
    positions.values().removeIf(shares -> shares == 0);
    compare(client, "the positions", positions, state.positions);
  }

  private static boolean areOpposite(final Report one, final Report other) {
    return one.fill.equals(other.fill)
        && one.order.symbol.equals(other.order.symbol)
        && one.order.side != other.order.side;
  }

  private <T> void compare(
      final ClientView client, final String subject, final T reported, final T replicated) {
    if (!Objects.equals(reported, replicated)) {
      violate(
          "%s and the exchange disagree on %s: %s and %s"
              .formatted(client.account, subject, reported, replicated));
    }
  }

  private void violate(final String violation) {
    if (violations.size() < MAX_VIOLATIONS) {
      violations.add(violation);
    }
  }
}
