package io.synod.bench.compare;

import io.synod.bench.load.Await;
import io.synod.bench.load.CommandSupplier;
import io.synod.bench.process.LoopbackCluster;
import io.synod.client.SynodClient;
import io.synod.examples.exchange.client.ExchangeCommands;
import io.synod.examples.exchange.codec.Side;
import io.synod.examples.exchange.codec.TimeInForce;
import io.synod.examples.exchange.engine.ExchangeMachine;
import io.synod.examples.exchange.fix.FixGateway;
import io.synod.examples.exchange.fix.GatewaySettings;
import io.synod.examples.exchange.protocol.AccountLimits;
import io.synod.examples.exchange.protocol.ClientOrderId;
import io.synod.examples.exchange.protocol.InstrumentSpec;
import io.synod.examples.exchange.protocol.Prices;
import io.synod.examples.exchange.protocol.Symbols;
import io.synod.net.tls.Identity.Role;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.math.BigDecimal;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import quickfix.ApplicationAdapter;
import quickfix.ConfigError;
import quickfix.FieldNotFound;
import quickfix.MemoryStoreFactory;
import quickfix.Message;
import quickfix.Session;
import quickfix.SessionID;
import quickfix.SessionSettings;
import quickfix.SocketInitiator;
import quickfix.field.ClOrdID;
import quickfix.field.LeavesQty;
import quickfix.field.OrdStatus;
import quickfix.field.OrdType;
import quickfix.field.OrderQty;
import quickfix.field.Price;
import quickfix.field.Symbol;
import quickfix.field.TransactTime;
import quickfix.fix44.MessageFactory;
import quickfix.fix44.NewOrderSingle;

/**
 * The same orders for the FIX gateway and for the native protocol. Each is an immediate-or-cancel
 * order for an empty book.
 */
final class FixOrders {
  static final String NATIVE_ACCOUNT = "native";

  private static final String FIX_ACCOUNT = "fix";
  private static final String PASSWORD = "benchmark";
  private static final String SYMBOL = "EMPTY";
  private static final long PRICE = Prices.toUnits(BigDecimal.ONE);
  private static final Duration TIMEOUT = Duration.ofSeconds(SituationTrial.TIMEOUT_S);

  private final ExchangeCommands commands = new ExchangeCommands();
  private final LoopbackCluster cluster;
  private final Semaphore window = new Semaphore(TrialStage.WINDOW);

  /** A report that is not the expected one, or null. */
  private volatile Message surprise;

  /** Lists the instrument, and opens the accounts. */
  FixOrders(final LoopbackCluster cluster) {
    this.cluster = cluster;
    try (SynodClient operator = SynodClient.connect(cluster.client(ExchangeMachine.OPERATOR))) {
      commands.defineInstrument(
          new InstrumentSpec(Symbols.pack(SYMBOL), PRICE, 1, PRICE, 2 * PRICE));
      operator.call(commands.buffer(), 0, commands.length(), TIMEOUT);
      for (final String account : List.of(NATIVE_ACCOUNT, FIX_ACCOUNT)) {
        commands.defineAccount(account, AccountLimits.ofOpenOrders(1));
        operator.call(commands.buffer(), 0, commands.length(), TIMEOUT);
      }
    }
  }

  CommandSupplier nativeOrders() {
    final ClientOrderId id = new ClientOrderId();
    final long symbol = Symbols.pack(SYMBOL);
    final long[] sent = {0};
    return (buffer, offset) -> {
      commands.newOrder(id.set(++sent[0]), symbol, Side.BUY, PRICE, 1).timeInForce(TimeInForce.IOC);
      buffer.putBytes(offset, commands.buffer(), 0, commands.length());
      return commands.length();
    };
  }

  /** Returns the microseconds in which a QuickFIX/J client gets the last report of every order. */
  double timeUs(final Path store, final long count) throws IOException, InterruptedException {
    final String identity = cluster.identity(Role.CLIENT, FIX_ACCOUNT).toString();
    final GatewaySettings settings =
        new GatewaySettings()
            .set(GatewaySettings.PORT, 0)
            .session(
                FIX_ACCOUNT,
                Map.of(GatewaySettings.IDENTITY, identity, GatewaySettings.PASSWORD, PASSWORD));
    try (FixGateway gateway = FixGateway.start(settings, store, cluster::client)) {
      final String text = gateway.clientSettings().replace("<password>", PASSWORD);
      final SessionSettings client =
          new SessionSettings(new ByteArrayInputStream(text.getBytes(StandardCharsets.UTF_8)));
      final SocketInitiator initiator =
          new SocketInitiator(
              new Reports(), new MemoryStoreFactory(), client, null, new MessageFactory());
      initiator.start();
      try {
        return send(Session.lookupSession(client.sectionIterator().next()), count);
      } finally {
        initiator.stop(true);
      }
    } catch (final ConfigError e) {
      throw new IllegalStateException("the FIX client cannot start: " + e.getMessage(), e);
    }
  }

  private double send(final Session session, final long count) throws InterruptedException {
    Await.until("the FIX logon", SituationTrial.TIMEOUT_S, session::isLoggedOn);
    final long startNs = System.nanoTime();
    for (long id = 1; id <= count; id++) {
      awaitReports(1);
      final NewOrderSingle order =
          new NewOrderSingle(
              new ClOrdID(Long.toString(id)),
              new quickfix.field.Side(quickfix.field.Side.BUY),
              new TransactTime(),
              new OrdType(OrdType.LIMIT));
      order.set(new Symbol(SYMBOL));
      order.set(new OrderQty(1));
      order.set(new Price(1));
      order.set(new quickfix.field.TimeInForce(quickfix.field.TimeInForce.IMMEDIATE_OR_CANCEL));
      session.send(order);
    }
    awaitReports(TrialStage.WINDOW);
    return TrialStage.usSince(startNs);
  }

  private void awaitReports(final int count) throws InterruptedException {
    if (!window.tryAcquire(count, SituationTrial.TIMEOUT_S, TimeUnit.SECONDS) || surprise != null) {
      throw new IllegalStateException(
          "the FIX gateway has answered an order with "
              + (surprise == null ? "nothing" : surprise));
    }
  }

  private final class Reports extends ApplicationAdapter {
    @Override
    public void fromApp(final Message message, final SessionID id) throws FieldNotFound {
      if (!message.isSetField(OrdStatus.FIELD)
          || message.getChar(OrdStatus.FIELD) == OrdStatus.REJECTED) {
        surprise = message;
        window.release();
      } else if (message.getDouble(LeavesQty.FIELD) == 0) {
        window.release();
      }
    }
  }
}
