package io.synod.acceptance.chaos;

import io.synod.acceptance.chaos.Reconciler.AccountState;
import io.synod.acceptance.chaos.Reconciler.Order;
import io.synod.api.ReadConsistency;
import io.synod.cli.UserException;
import io.synod.client.ClientContext;
import io.synod.client.FeedSubscriber;
import io.synod.client.SynodClient;
import io.synod.examples.exchange.client.ExchangeCommands;
import io.synod.examples.exchange.codec.AccountStateDecoder;
import io.synod.examples.exchange.codec.ExecutionReportDecoder;
import io.synod.examples.exchange.codec.MessageHeaderDecoder;
import io.synod.examples.exchange.codec.OrderType;
import io.synod.examples.exchange.codec.Reason;
import io.synod.examples.exchange.codec.ResultDecoder;
import io.synod.examples.exchange.engine.ExchangeMachine;
import io.synod.examples.exchange.protocol.AccountLimits;
import io.synod.examples.exchange.protocol.ClientOrderId;
import io.synod.examples.exchange.protocol.InstrumentSpec;
import io.synod.examples.exchange.protocol.Symbols;
import java.nio.file.Path;
import java.time.Duration;
import java.time.LocalTime;
import java.time.ZoneOffset;
import java.time.temporal.ChronoUnit;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.IdleStrategy;
import org.agrona.concurrent.SleepingMillisIdleStrategy;

/**
 * The accounts, instruments and gateways of an exchange round, and a native client that defines and
 * queries them.
 */
final class Venue {
  /** The hosts of the gateways. */
  static final List<Integer> GATEWAYS = List.of(111, 112);

  static final int FIX_PORT = 9880;
  static final List<String> SYMBOLS = List.of("ACME", "ZETA");
  static final long TICK = 100;
  static final long MIDDLE = 1_000_000;

  private static final int MAX_OPEN_ORDERS = 2048;
  private static final Duration TIMEOUT = Duration.ofMinutes(2);

  private final ExchangeCommands commands = new ExchangeCommands();
  private final MessageHeaderDecoder header = new MessageHeaderDecoder();
  private final IdleStrategy idle = new SleepingMillisIdleStrategy(1);
  private final Function<String, ClientContext> cluster;

  Venue(final Function<String, ClientContext> cluster) {
    this.cluster = cluster;
  }

  static String account(final int client) {
    return "trader-" + client;
  }

  static String password(final int client) {
    return "password-" + client;
  }

  /** The first gateway serves two clients, and the second serves one. */
  static int gateway(final int client) {
    return GATEWAYS.get(client == Schedule.SECOND_WRITER ? 1 : 0);
  }

  /**
   * Returns the settings of a gateway. Its timeout allows for a busy machine.
   *
   * @param identities returns the directory with the certificate of an account.
   */
  static String gatewaySettings(final int gateway, final Function<String, Path> identities) {
    final StringBuilder text =
        new StringBuilder(
            "[default]\nSocketAcceptAddress=%s\nSocketAcceptPort=%s\nTlsRequired=N\nClusterTimeout=60\nDayEnd=%s\n"
                .formatted(EmulatedHost.address(gateway), FIX_PORT, dayEnd()));
    for (final int client : Schedule.CLIENTS) {
      if (gateway(client) == gateway) {
        text.append(
            "[session]\nTargetCompID=%s\nPassword=%s\nIdentity=%s\n"
                .formatted(account(client), password(client), identities.apply(account(client))));
      }
    }
    return text.toString();
  }

  /**
   * Returns the time at which a client's trading day ends. The reconciliation needs all its orders,
   * so the day must not end during the round.
   */
  private static String dayEnd() {
    return LocalTime.now(ZoneOffset.UTC).minusHours(1).truncatedTo(ChronoUnit.MINUTES).toString();
  }

  /** Lists the instruments and opens the accounts. */
  void open() {
    try (SynodClient operator = SynodClient.connect(context(ExchangeMachine.OPERATOR))) {
      for (final String symbol : SYMBOLS) {
        commands.defineInstrument(
            new InstrumentSpec(Symbols.pack(symbol), TICK, 1, MIDDLE / 2, MIDDLE * 2));
        call(operator);
      }
      for (final int client : Schedule.CLIENTS) {
        commands.defineAccount(account(client), AccountLimits.ofOpenOrders(MAX_OPEN_ORDERS));
        call(operator);
      }
    }
  }

  /** Reads the state of an account and of the orders with the given ids. */
  AccountState read(final String account, final List<String> ids) {
    final Map<String, Order> orders = new HashMap<>();
    final Set<Long> pending = new HashSet<>();
    final ClientContext context =
        context(account)
            .queryTimeoutMs(TIMEOUT.toMillis())
            .queryListener(
                (number, instance, buffer, offset, length) -> {
                  pending.remove(number);
                  addOrder(orders, buffer, offset);
                });
    try (SynodClient client = SynodClient.connect(context)) {
      final long startNs = System.nanoTime();
      for (int next = 0; next < ids.size() || !pending.isEmpty(); ) {
        final long number = next < ids.size() ? offerOrderQuery(client, ids.get(next)) : 0;
        if (number > 0) {
          pending.add(number);
          next++;
        } else if (System.nanoTime() - startNs > TIMEOUT.toNanos()) {
          throw new UserException("the queries of " + account + " are not answered");
        } else {
          idle.idle(client.poll());
        }
      }
      final AccountStateDecoder state = queryAccount(client);
      final long lastSequence = state.lastSequence();
      final int openOrders = state.openOrders();
      final Map<String, Long> positions = new TreeMap<>();
      state.positions().forEach(p -> positions.put(Symbols.unpack(p.symbol()), p.netQuantity()));
      positions.values().removeIf(shares -> shares == 0);
      return new AccountState(lastSequence, openOrders, positions, orders);
    }
  }

  /** Reads the whole event feed with the certificate of an account. */
  MarketView readFeed(final String account) throws InterruptedException {
    final long lastEvent;
    try (SynodClient client = SynodClient.connect(context(account))) {
      lastEvent = queryAccount(client).lastEvent();
    }
    final MarketView view = new MarketView(account);
    try (FeedSubscriber feed = FeedSubscriber.connect(context(account), 1, view)) {
      final long startNs = System.nanoTime();
      while (feed.nextEventNumber() <= lastEvent) {
        if (System.nanoTime() - startNs > TIMEOUT.toNanos()) {
          throw new UserException("the feed ends before event " + feed.nextEventNumber());
        }
        idle.idle(feed.poll());
      }
    }
    return view;
  }

  private long offerOrderQuery(final SynodClient client, final String id) {
    commands.orderQuery(ClientOrderId.of(id));
    return client.offerQuery(commands.buffer(), 0, commands.length(), ReadConsistency.LINEARIZABLE);
  }

  private AccountStateDecoder queryAccount(final SynodClient client) {
    commands.accountQuery("");
    final DirectBuffer reply =
        client.query(
            commands.buffer(), 0, commands.length(), ReadConsistency.LINEARIZABLE, TIMEOUT);
    return new AccountStateDecoder().wrapAndApplyHeader(reply, 0, header);
  }

  private void addOrder(final Map<String, Order> orders, final DirectBuffer buffer, final int at) {
    if (header.wrap(buffer, at).templateId() == ExecutionReportDecoder.TEMPLATE_ID) {
      final ExecutionReportDecoder order =
          new ExecutionReportDecoder().wrapAndApplyHeader(buffer, at, header);
      orders.put(
          order.clientOrderId(),
          new Order(
              order.orderId(),
              Symbols.unpack(order.symbol()),
              order.side(),
              order.status(),
              order.orderType() == OrderType.MARKET ? 0 : order.price(),
              order.quantity(),
              order.filledQuantity(),
              order.leavesQuantity()));
    }
  }

  private void call(final SynodClient operator) {
    final DirectBuffer reply = operator.call(commands.buffer(), 0, commands.length(), TIMEOUT);
    final Reason reason = new ResultDecoder().wrapAndApplyHeader(reply, 0, header).reason();
    if (reason != Reason.NONE) {
      throw new UserException("the exchange rejected a definition with " + reason);
    }
  }

  private ClientContext context(final String name) {
    return cluster.apply(name).idleStrategy(idle);
  }
}
