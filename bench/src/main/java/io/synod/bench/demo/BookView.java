package io.synod.bench.demo;

import io.synod.api.ReadConsistency;
import io.synod.client.ClientContext;
import io.synod.client.SynodClient;
import io.synod.examples.orderbook.OrderBookCommands;
import io.synod.examples.orderbook.OrderBookReplies;
import io.synod.examples.orderbook.codec.EventKind;
import io.synod.examples.orderbook.codec.OrderOutcomeDecoder;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Follows the busiest book of a {@link LiveDemo} as an ordinary client. The depth comes from
 * linearizable queries, and the trades are the outcomes that the order book pushes to all sessions.
 *
 * <p>One thread calls {@link #poll}. Any thread may call {@link #view}.
 */
final class BookView implements AutoCloseable {
  private static final int SYMBOL = 0;
  private static final int LEVELS = 7;
  private static final int TRADES = 16;
  private static final long QUERY_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(250);

  private final OrderBookReplies replies = new OrderBookReplies();
  private final UnsafeBuffer query =
      new UnsafeBuffer(new byte[OrderBookCommands.MAX_COMMAND_LENGTH]);
  private final int queryLength = new OrderBookCommands().depth(query, 0, SYMBOL, LEVELS);
  private final Deque<Map<String, Long>> trades = new ArrayDeque<>();
  private final SynodClient client;
  private long dueNs = System.nanoTime();
  private volatile Map<String, Object> view = Map.of();

  BookView(final ClientContext context) {
    client =
        SynodClient.connect(
            context
                .queryListener(
                    (number, instance, buffer, offset, length) -> onDepth(buffer, offset, length))
                .pushListener(
                    (instance, buffer, offset, length) -> onOutcome(buffer, offset, length)));
  }

  /** Returns the latest depth and trades for the page. It is empty before the first answer. */
  Map<String, Object> view() {
    return view;
  }

  void poll() {
    while (client.poll() > 0 && System.nanoTime() - dueNs < 0) {
      // This thread sleeps between its calls, so several messages may be waiting.
    }
    if (System.nanoTime() - dueNs >= 0) {
      // If the query is refused during an election, the next one takes its place.
      client.offerQuery(query, 0, queryLength, ReadConsistency.LINEARIZABLE);
      dueNs = System.nanoTime() + QUERY_INTERVAL_NS;
    }
  }

  @Override
  public void close() {
    client.close();
  }

  private void onDepth(final DirectBuffer buffer, final int offset, final int length) {
    if (replies.wrap(buffer, offset, length) != OrderBookReplies.Kind.DEPTH) {
      return;
    }
    final List<Map<String, Long>> bids = new ArrayList<>();
    final List<Map<String, Long>> asks = new ArrayList<>();
    replies.depth().bids().forEach(level -> bids.add(entry(level.price(), level.quantity())));
    replies.depth().asks().forEach(level -> asks.add(entry(level.price(), level.quantity())));
    view =
        Map.of(
            "timeMs",
            System.currentTimeMillis(),
            "bids",
            bids,
            "asks",
            asks,
            "trades",
            List.copyOf(trades));
  }

  private void onOutcome(final DirectBuffer buffer, final int offset, final int length) {
    if (replies.wrap(buffer, offset, length) != OrderBookReplies.Kind.OUTCOME
        || replies.outcome().symbolId() != SYMBOL) {
      return;
    }
    for (final OrderOutcomeDecoder.EventsDecoder event : replies.outcome().events()) {
      if (event.kind() == EventKind.TRADE) {
        trades.addFirst(
            Map.of(
                "timeMs", System.currentTimeMillis(),
                "price", event.price(),
                "quantity", event.quantity()));
        if (trades.size() > TRADES) {
          trades.removeLast();
        }
      }
    }
  }

  private static Map<String, Long> entry(final long price, final long quantity) {
    return Map.of("price", price, "quantity", quantity);
  }
}
