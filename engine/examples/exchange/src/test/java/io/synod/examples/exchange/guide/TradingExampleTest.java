package io.synod.examples.exchange.guide;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.synod.client.SynodClient;
import io.synod.examples.exchange.client.ExchangeCommands;
import io.synod.examples.exchange.codec.Side;
import io.synod.examples.exchange.engine.ExchangeMachine;
import io.synod.examples.exchange.protocol.AccountLimits;
import io.synod.examples.exchange.protocol.ClientOrderId;
import io.synod.examples.exchange.protocol.InstrumentSpec;
import io.synod.examples.exchange.protocol.Symbols;
import io.synod.testkit.LocalCluster;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.Timeout.ThreadMode;

@Tag("thorough")
class TradingExampleTest {
  private static final long ACME = Symbols.pack("ACME");

  private final ExchangeCommands commands = new ExchangeCommands();

  @Test
  @Timeout(value = 120, threadMode = ThreadMode.SEPARATE_THREAD)
  void shouldBuyTheSharesThatAreOffered() {
    try (LocalCluster cluster =
            LocalCluster.start(
                1, () -> new ExchangeMachine(1 << 20), node -> node.feedMaxBytes(16 << 20));
        SynodClient seller = SynodClient.connect(cluster.clientContext())) {
      commands.defineAccount("", AccountLimits.ofOpenOrders(10));
      call(seller);
      commands.defineInstrument(new InstrumentSpec(ACME, 1, 1, 1, 100));
      call(seller);
      commands.newOrder(ClientOrderId.of("offer"), ACME, Side.SELL, 50, 7);
      call(seller);

      try (TradingExample trader = new TradingExample(cluster.clientContext())) {
        assertEquals(5, trader.buy("first", "ACME", 50, 5));
        assertEquals(2, trader.buy("second", "ACME", 50, 5));
        assertEquals(0, trader.buy("rejected", "OTHER", 50, 5));
      }
    }
  }

  private void call(final SynodClient client) {
    client.call(commands.buffer(), 0, commands.length(), Duration.ofSeconds(30));
  }
}
