package io.synod.examples.exchange.guide;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.synod.api.ReadConsistency;
import io.synod.client.SynodClient;
import io.synod.examples.exchange.client.ExchangeCommands;
import io.synod.examples.exchange.codec.DepthDecoder;
import io.synod.examples.exchange.codec.ExecutionReportDecoder;
import io.synod.examples.exchange.codec.Flag;
import io.synod.examples.exchange.codec.MessageHeaderDecoder;
import io.synod.examples.exchange.codec.Side;
import io.synod.examples.exchange.engine.ExchangeMachine;
import io.synod.examples.exchange.guide.ShardedClient.Shard;
import io.synod.examples.exchange.protocol.AccountLimits;
import io.synod.examples.exchange.protocol.ClientOrderId;
import io.synod.examples.exchange.protocol.InstrumentSpec;
import io.synod.examples.exchange.protocol.Symbols;
import io.synod.testkit.LocalCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import org.agrona.DirectBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

class ShardedClientTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(60);

  private final ExchangeCommands commands = new ExchangeCommands();
  private final List<String> eastReports = new ArrayList<>();
  private final List<String> westReports = new ArrayList<>();

  @Test
  @Tag("slow")
  @Timeout(180)
  void shouldTradeOnOneClusterWhileTheOtherIsDown() throws InterruptedException {
    try (LocalCluster east = start("ACME");
        LocalCluster west = start("ZETA");
        ShardedClient client = new ShardedClient(shards(east, west))) {
      assertThrows(IllegalArgumentException.class, () -> client.offer("OTHER", commands));
      enter(client, "ACME", "a", Side.BUY);
      enter(client, "ZETA", "a", Side.BUY);
      await(client, () -> eastReports.size() == 1 && westReports.size() == 1);

      west.stop(1);
      enter(client, "ACME", "b", Side.SELL);
      await(client, () -> eastReports.size() == 4);
      assertEquals(List.of("1 NEW a", "2 NEW b", "3 TRADE a", "4 TRADE b"), eastReports);

      // The client is not polled, so its session expires, which cancels its order.
      west.restart(1);
      awaitEmptyBook(west, "ZETA");
      await(client, () -> westReports.size() == 2);
      enter(client, "ZETA", "b", Side.SELL);
      await(client, () -> westReports.size() == 3);
      assertEquals(List.of("1 NEW a", "2 CANCELLED a", "3 NEW b"), westReports);
    }
  }

  private Map<String, Shard> shards(final LocalCluster east, final LocalCluster west) {
    return Map.of(
        "ACME", new Shard(east::clientContext, this::onEastReport),
        "ZETA", new Shard(west::clientContext, this::onWestReport));
  }

  private void onEastReport(final ExecutionReportDecoder report) {
    eastReports.add(describe(report));
  }

  private void onWestReport(final ExecutionReportDecoder report) {
    westReports.add(describe(report));
  }

  private LocalCluster start(final String symbol) {
    final LocalCluster cluster =
        LocalCluster.start(
            1, () -> new ExchangeMachine(8 << 20), node -> node.feedMaxBytes(16 << 20));
    try (SynodClient operator = SynodClient.connect(cluster.clientContext())) {
      commands.defineAccount("", AccountLimits.ofOpenOrders(10));
      operator.call(commands.buffer(), 0, commands.length(), TIMEOUT);
      commands.defineInstrument(new InstrumentSpec(Symbols.pack(symbol), 1, 1, 1, 100));
      operator.call(commands.buffer(), 0, commands.length(), TIMEOUT);
    }
    return cluster;
  }

  private void enter(
      final ShardedClient client, final String symbol, final String id, final Side side)
      throws InterruptedException {
    commands
        .newOrder(ClientOrderId.of(id), Symbols.pack(symbol), side, 50, 7)
        .cancelOnDisconnect(Flag.YES);
    await(client, () -> client.offer(symbol, commands) > 0);
  }

  private void awaitEmptyBook(final LocalCluster cluster, final String symbol)
      throws InterruptedException {
    commands.depthQuery(Symbols.pack(symbol), 1);
    try (SynodClient reader = SynodClient.connect(cluster.clientContext().readOnly(true))) {
      DirectBuffer depth;
      do {
        Thread.sleep(100);
        depth =
            reader.query(
                commands.buffer(), 0, commands.length(), ReadConsistency.LINEARIZABLE, TIMEOUT);
      } while (new DepthDecoder()
              .wrapAndApplyHeader(depth, 0, new MessageHeaderDecoder())
              .levels()
              .count()
          > 0);
    }
  }

  private static void await(final ShardedClient client, final BooleanSupplier condition)
      throws InterruptedException {
    while (!condition.getAsBoolean()) {
      client.poll();
      Thread.sleep(1);
    }
  }

  private static String describe(final ExecutionReportDecoder report) {
    return report.sequence() + " " + report.execType() + " " + report.clientOrderId();
  }
}
