package io.synod.bench.demo;

import io.synod.api.ReadConsistency;
import io.synod.client.ClientContext;
import io.synod.client.QueryListener;
import io.synod.client.SynodClient;
import io.synod.examples.exchange.client.ExchangeCommands;
import io.synod.examples.exchange.codec.DepthDecoder;
import io.synod.examples.exchange.codec.ExecType;
import io.synod.examples.exchange.codec.ExecutionReportDecoder;
import io.synod.examples.exchange.codec.MessageHeaderDecoder;
import io.synod.examples.exchange.codec.Side;
import io.synod.examples.exchange.protocol.Symbols;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.agrona.DirectBuffer;

/**
 * Follows the busiest book of a {@link LiveDemo} as an ordinary client. The depth comes from
 * linearizable queries, and the trades are the fills that the exchange pushes to the taker's
 * account. A push that is lost in a failover is not fetched again.
 *
 * <p>One thread calls {@link #poll}. Any thread may call {@link #view}.
 */
final class BookView implements AutoCloseable {
  private static final int LEVELS = 7;
  private static final int TRADES = 16;
  private static final long QUERY_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(250);

  private final ExchangeCommands commands = new ExchangeCommands();
  private final MessageHeaderDecoder header = new MessageHeaderDecoder();
  private final DepthDecoder depth = new DepthDecoder();
  private final ExecutionReportDecoder report = new ExecutionReportDecoder();
  private final long symbol;
  private final Deque<Map<String, Long>> trades = new ArrayDeque<>();
  private final SynodClient client;
  private boolean isSubscribed;
  private long dueNs = System.nanoTime();
  private volatile Map<String, Object> view = Map.of();

  BookView(final ClientContext context, final long symbol) {
    this.symbol = symbol;
    client =
        SynodClient.connect(
            context
                .queryListener(new Depths())
                .pushListener((instance, buffer, offset, length) -> onReport(buffer, offset)));
  }

  /** Returns the latest depth and trades for the page. It is empty before the first answer. */
  Map<String, Object> view() {
    return view;
  }

  void poll() {
    while (client.poll() > 0 && System.nanoTime() - dueNs < 0) {
      // This thread sleeps between its calls, so several messages may be waiting.
    }
    if (!isSubscribed) {
      commands.subscribe();
      isSubscribed = client.offer(commands.buffer(), 0, commands.length()) > 0;
    }
    if (System.nanoTime() - dueNs >= 0) {
      commands.depthQuery(symbol, LEVELS);
      // If the query is refused during an election, the next one takes its place.
      client.offerQuery(commands.buffer(), 0, commands.length(), ReadConsistency.LINEARIZABLE);
      dueNs = System.nanoTime() + QUERY_INTERVAL_NS;
    }
  }

  @Override
  public void close() {
    client.close();
  }

  private void onDepth(final DirectBuffer buffer, final int offset) {
    final List<Map<String, Long>> bids = new ArrayList<>();
    final List<Map<String, Long>> asks = new ArrayList<>();
    for (final DepthDecoder.LevelsDecoder level :
        depth.wrapAndApplyHeader(buffer, offset, header).levels()) {
      (level.side() == Side.BUY ? bids : asks).add(entry(level.price(), level.quantity()));
    }
    view =
        Map.of(
            "symbol",
            Symbols.unpack(symbol),
            "timeMs",
            System.currentTimeMillis(),
            "bids",
            bids,
            "asks",
            asks,
            "trades",
            List.copyOf(trades));
  }

  private void onReport(final DirectBuffer buffer, final int offset) {
    report.wrapAndApplyHeader(buffer, offset, header);
    if (report.execType() == ExecType.TRADE && report.symbol() == symbol) {
      trades.addFirst(
          Map.of(
              "timeMs", System.currentTimeMillis(),
              "price", report.lastPrice(),
              "quantity", report.lastQuantity()));
      if (trades.size() > TRADES) {
        trades.removeLast();
      }
    }
  }

  private static Map<String, Long> entry(final long price, final long quantity) {
    return Map.of("price", price, "quantity", quantity);
  }

  private final class Depths implements QueryListener {
    @Override
    public void onResult(
        final long number,
        final long instance,
        final DirectBuffer buffer,
        final int offset,
        final int length) {
      onDepth(buffer, offset);
    }

    @Override
    public void onTimeout(final long number, final String reason) {
      // The page keeps the last depth until the cluster is back.
    }
  }
}
