package io.synod.acceptance.specimen;

import io.synod.api.ReadConsistency;
import io.synod.client.AsyncClient;
import io.synod.client.ClientContext;
import io.synod.client.FeedSubscriber;
import io.synod.examples.exchange.client.ExchangeCommands;
import io.synod.examples.exchange.codec.AccountStateDecoder;
import io.synod.examples.exchange.codec.DepthDecoder;
import io.synod.examples.exchange.codec.ExecutionReportDecoder;
import io.synod.examples.exchange.codec.InstrumentsDecoder;
import io.synod.examples.exchange.codec.MessageHeaderDecoder;
import io.synod.examples.exchange.codec.NewOrderEncoder;
import io.synod.examples.exchange.codec.ResultDecoder;
import io.synod.examples.exchange.codec.Side;
import io.synod.examples.exchange.codec.TimeInForce;
import io.synod.examples.exchange.protocol.AccountLimits;
import io.synod.examples.exchange.protocol.ClientOrderId;
import io.synod.examples.exchange.protocol.InstrumentSpec;
import io.synod.examples.exchange.protocol.Symbols;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import org.agrona.CloseHelper;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Trades on an exchange, and describes its contents. The {@link SpecimenWriter} runs this class on
 * the jars of an earlier release, so it may use only what that release has.
 */
final class Market implements AutoCloseable {
  static final String OPERATOR = "operator";
  static final List<String> TRADERS = List.of("ann", "bob");

  /** The account that trades through the FIX gateway. */
  static final String FIX_TRADER = "carl";

  private static final Duration TIMEOUT = Duration.ofMinutes(2);
  private static final long[] SYMBOLS = {Symbols.pack("ACME"), Symbols.pack("Z")};
  private static final long TICK = 100;

  private final Map<String, AsyncClient> clients = new LinkedHashMap<>();
  private final ExchangeCommands commands = new ExchangeCommands();
  private final MessageHeaderDecoder header = new MessageHeaderDecoder();
  private final Random random = new Random(1);
  private final Function<String, ClientContext> contexts;
  private int ids;

  /** Creates a market, which asks for the context of a principal when it needs its session. */
  Market(final Function<String, ClientContext> contexts) {
    this.contexts = contexts;
  }

  AsyncClient client(final String principal) {
    return clients.computeIfAbsent(principal, name -> AsyncClient.launch(contexts.apply(name)));
  }

  /** Returns the number of client order ids that {@link #trade} has used. */
  int ids() {
    return ids;
  }

  void open() {
    for (final long symbol : SYMBOLS) {
      commands.defineInstrument(new InstrumentSpec(symbol, TICK, 1, 50 * TICK, 150 * TICK));
      send(OPERATOR);
    }
    for (final String name : List.of(TRADERS.get(0), TRADERS.get(1), FIX_TRADER, "closed")) {
      commands.defineAccount(name, AccountLimits.ofOpenOrders(1_000));
      send(OPERATOR);
    }
    commands.closeAccount("closed", false);
    send(OPERATOR);
  }

  /** Sends commands, many of which name an id of any age, whether its order is open or not. */
  void trade(final int count) {
    for (int i = 0; i < count; i++) {
      final int id = ids++;
      final ClientOrderId earlier = id(id - TRADERS.size() * random.nextInt(1 + id / 2));
      final int kind = random.nextInt(10);
      if (kind == 0) {
        commands.cancel(id(id), earlier);
      } else if (kind < 4) {
        commands.replace(id(id), earlier, (98 + random.nextInt(5)) * TICK, 1 + random.nextInt(20));
      } else {
        newOrder(kind == 4 ? earlier : id(id));
      }
      send(owner(id));
    }
  }

  /** Returns what the queries reveal: the books, the accounts, and the order of every id. */
  List<String> contents(final int idCount) {
    final List<String> lines = new ArrayList<>();
    commands.instrumentsQuery();
    lines.add(new InstrumentsDecoder().wrapAndApplyHeader(query(OPERATOR), 0, header).toString());
    for (final long symbol : SYMBOLS) {
      commands.depthQuery(symbol, 100);
      lines.add(new DepthDecoder().wrapAndApplyHeader(query(OPERATOR), 0, header).toString());
    }
    for (final String name : List.of(TRADERS.get(0), TRADERS.get(1), FIX_TRADER)) {
      commands.accountQuery(name);
      lines.add(
          new AccountStateDecoder().wrapAndApplyHeader(query(OPERATOR), 0, header).toString());
    }
    for (int id = 0; id < idCount; id++) {
      commands.orderQuery(id(id));
      final DirectBuffer result = query(owner(id));
      lines.add(
          header.wrap(result, 0).templateId() == ResultDecoder.TEMPLATE_ID
              ? new ResultDecoder().wrapAndApplyHeader(result, 0, header).toString()
              : new ExecutionReportDecoder().wrapAndApplyHeader(result, 0, header).toString());
    }
    // The schema's details, the time of a query and the use of memory are no part of the contents.
    lines.replaceAll(
        line -> line.replaceAll("\\(sbe[^)]*\\)|\\b(timeNs|remainingIds|usedIds)=-?\\d+\\|", ""));
    return lines;
  }

  /** Returns every event of the feed, with its number and its time. */
  List<String> events() {
    commands.accountQuery(FIX_TRADER);
    final long last =
        new AccountStateDecoder().wrapAndApplyHeader(query(OPERATOR), 0, header).lastEvent();
    final List<String> events = new ArrayList<>();
    final long deadlineNs = System.nanoTime() + TIMEOUT.toNanos();
    try (FeedSubscriber feed =
        FeedSubscriber.connect(
            contexts.apply(OPERATOR),
            1,
            (number, timeNs, buffer, offset, length) -> {
              final byte[] event = new byte[length];
              buffer.getBytes(offset, event);
              events.add(number + " " + timeNs + " " + HexFormat.of().formatHex(event));
            })) {
      while (events.size() < last && System.nanoTime() < deadlineNs) {
        if (feed.poll() == 0) {
          LockSupport.parkNanos(1_000_000);
        }
      }
    }
    return events;
  }

  @Override
  public void close() {
    CloseHelper.closeAll(clients.values());
  }

  private void newOrder(final ClientOrderId id) {
    final Side side = random.nextBoolean() ? Side.BUY : Side.SELL;
    final int ticks = 100 + (side == Side.BUY ? 1 : -1) * (2 - random.nextInt(12));
    final NewOrderEncoder order =
        commands.newOrder(
            id, SYMBOLS[random.nextInt(2)], side, ticks * TICK, 1 + random.nextInt(20));
    order.label(random.nextBoolean() ? "" : "desk " + random.nextInt(1_000));
    if (random.nextInt(8) == 0) {
      order.timeInForce(TimeInForce.IOC);
    } else if (random.nextInt(4) == 0) {
      final long second = Instant.now().plus(Duration.ofDays(30)).getEpochSecond();
      order.timeInForce(TimeInForce.GTD).expireTimeNs(TimeUnit.SECONDS.toNanos(second) + ids);
    }
  }

  private void send(final String principal) {
    client(principal).call(commands.buffer(), 0, commands.length(), TIMEOUT);
  }

  private DirectBuffer query(final String principal) {
    final UnsafeBuffer query = new UnsafeBuffer(commands.toBytes());
    return client(principal)
        .query(query, 0, query.capacity(), ReadConsistency.LINEARIZABLE, TIMEOUT)
        .buffer();
  }

  private static String owner(final int id) {
    return TRADERS.get(id % TRADERS.size());
  }

  private static ClientOrderId id(final int number) {
    return ClientOrderId.of("x".repeat(number % 5 * 9) + number);
  }
}
