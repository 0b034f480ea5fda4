package io.synod.examples.exchange;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.api.StateMachine;
import io.synod.examples.exchange.client.ExchangeCommands;
import io.synod.examples.exchange.codec.Side;
import io.synod.examples.exchange.protocol.AccountLimits;
import io.synod.examples.exchange.protocol.ClientOrderId;
import io.synod.examples.exchange.protocol.InstrumentSpec;
import io.synod.examples.exchange.protocol.Messages;
import io.synod.examples.exchange.protocol.Symbols;
import io.synod.testkit.StateMachineHarness;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.agrona.BitUtil;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

class ExchangeApplicationTest {
  private static final long ACME = Symbols.pack("ACME");

  private final ExchangeFormatter formatter = new ExchangeFormatter();
  private final ExchangeCommands commands = new ExchangeCommands();
  private final ExchangeWarmUp warmUp = new ExchangeWarmUp();
  private final StateMachineHarness<StateMachine> harness =
      StateMachineHarness.of(warmUp::createStateMachine);
  private final long operator = harness.openSession("");

  @Test
  void shouldFormatACommandOnOneLine() {
    commands.newOrder(ClientOrderId.of("a-1"), ACME, Side.BUY, 1_000_000, 5);
    final byte[] order = commands.toBytes();
    order[Messages.HEADER_LENGTH + Long.BYTES + 1] = '\n';

    assertEquals(
        "NewOrder requestId=0 clientOrderId=a?1 symbol=ACME price=1000000 quantity=5 expireTimeNs=0"
            + " side=BUY orderType=LIMIT timeInForce=GTC selfTradePrevention=NONE"
            + " cancelOnDisconnect=NO possResend=NO label=",
        formatter.format(order));
    final byte[] truncated = Arrays.copyOf(order, 20);
    assertEquals(BitUtil.toHex(truncated), formatter.format(truncated));
  }

  @Test
  void shouldUnpackOnlyNumbersThatFollowTheWordSymbol() {
    commands.newOrder(ClientOrderId.of("symbol=-|symbol=65"), Symbols.pack("A|B"), Side.BUY, 1, 5);
    final String line = formatter.format(commands.toBytes());
    assertTrue(line.contains(" clientOrderId=symbol=- symbol=A symbol=A|B price=1 "), line);

    commands.newOrder(ClientOrderId.of("1"), -1, Side.BUY, 1, 5);
    assertTrue(formatter.format(commands.toBytes()).contains(" symbol=???????? price=1 "));
  }

  @Test
  void shouldFormatTheMarketDataAndTheState() {
    trade();

    assertEquals(
        List.of(
            "SystemEvent code=O",
            "StockDirectory stock=ACME locate=1",
            "TradingAction stock=ACME state=T",
            "AddOrder locate=1 reference=1 side=B shares=9 stock=ACME price=1.5",
            "OrderCancel locate=1 reference=1 shares=1",
            "OrderReplace locate=1 reference=1 newReference=2 shares=8 price=1.6",
            "OrderExecuted locate=1 reference=2 shares=3 match=1"),
        harness.events().stream()
            .map(e -> formatter.formatEvent(e, 0, e.capacity()))
            .filter(line -> !line.startsWith("ExecutionReport sequence="))
            .toList());
    assertEquals(
        List.of(
            "1 trades",
            "ACME",
            "  bid 5 at 1.6, orders=1",
            "  position of '': 3",
            "  position of 'bob': -3"),
        formatter.formatState(harness.stateMachine(), Map.of("symbols", "ACME")).lines().toList());
    for (final var options :
        List.of(Map.of("symbols", "X"), Map.of("levels", "0"), Map.of("a", ""))) {
      assertThrows(
          IllegalArgumentException.class,
          () -> formatter.formatState(harness.stateMachine(), options));
    }
  }

  @Test
  void shouldWarmUpWithCommandsThatAreAcceptedAndTrade() {
    final UnsafeBuffer buffer = new UnsafeBuffer(new byte[Messages.MAX_REQUEST_LENGTH]);
    for (int sequence = 1; sequence <= 1_500; sequence++) {
      harness.command(operator, buffer, 0, warmUp.encodeCommand(sequence, buffer));
    }

    final Map<String, Long> metrics = harness.metrics();
    assertTrue(metrics.get("exchange_commands_total{outcome=\"accepted\"}") > 1_000, "" + metrics);
    assertTrue(metrics.get("exchange_trades_total") > 10, "" + metrics);
    assertTrue(harness.pushes(operator).size() > 1_000);
  }

  private void trade() {
    final ClientOrderId id = ClientOrderId.of("1");
    commands.defineInstrument(new InstrumentSpec(ACME, 100, 1, 10_000, 20_000));
    harness.command(operator, commands.toBytes());
    for (final String name : List.of("", "bob")) {
      commands.defineAccount(name, AccountLimits.ofOpenOrders(10));
      harness.command(operator, commands.toBytes());
    }
    commands.newOrder(id, ACME, Side.BUY, 15_000, 9);
    harness.command(operator, commands.toBytes());
    commands.replace(id, id, 15_000, 8);
    harness.command(operator, commands.toBytes());
    commands.replace(id, id, 16_000, 8);
    harness.command(operator, commands.toBytes());
    commands.newOrder(id, ACME, Side.SELL, 15_000, 3);
    harness.command(harness.openSession("bob"), commands.toBytes());
  }
}
