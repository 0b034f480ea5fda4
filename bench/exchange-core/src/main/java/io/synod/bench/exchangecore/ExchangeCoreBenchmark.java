package io.synod.bench.exchangecore;

import exchange.core2.core.common.CoreSymbolSpecification;
import exchange.core2.core.common.MatcherEventType;
import exchange.core2.core.common.MatcherTradeEvent;
import exchange.core2.core.common.OrderAction;
import exchange.core2.core.common.OrderType;
import exchange.core2.core.common.SymbolType;
import exchange.core2.core.common.cmd.CommandResultCode;
import exchange.core2.core.common.cmd.OrderCommand;
import exchange.core2.core.common.cmd.OrderCommandType;
import exchange.core2.core.common.config.ExchangeConfiguration;
import exchange.core2.core.common.config.OrdersProcessingConfiguration;
import exchange.core2.core.common.config.OrdersProcessingConfiguration.MarginTradingMode;
import exchange.core2.core.common.config.OrdersProcessingConfiguration.RiskProcessingMode;
import exchange.core2.core.orderbook.IOrderBook;
import exchange.core2.core.orderbook.OrderBookDirectImpl;
import exchange.core2.core.processors.MatchingEngineRouter;
import exchange.core2.core.processors.RiskEngine;
import exchange.core2.core.processors.SharedPool;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.infra.BenchmarkParams;

/**
 * Measures exchange-core on a file of commands that {@code synod bench matching} has recorded. One
 * thread calls the stages of its pipeline directly, so the result excludes the Disruptor.
 */
@State(Scope.Thread)
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.NANOSECONDS)
public class ExchangeCoreBenchmark {
  private static final int ACCOUNTS = 100;
  private static final int SYMBOLS = 4;
  private static final int CASH = SYMBOLS;
  private static final long BALANCE = 1L << 50;

  /** The cash that a bid holds for each share, which is the highest price that it can move to. */
  private static final long RESERVE_PRICE = 20_000;

  /** The fields of a command in the file. */
  private static final int FIELDS = 7;

  private static final List<String> KINDS = List.of("GTC", "IOC", "MOVE", "CANCEL");
  private static final OrderCommandType[] TYPES = {
    OrderCommandType.PLACE_ORDER,
    OrderCommandType.PLACE_ORDER,
    OrderCommandType.MOVE_ORDER,
    OrderCommandType.CANCEL_ORDER
  };

  private final OrderCommand command = new OrderCommand();
  private final IOrderBook[] books = new IOrderBook[SYMBOLS];

  @Param("")
  private String file;

  private RiskEngine risk;
  private MatchingEngineRouter router;
  private int[] log;
  private int next;

  /** Reads the commands, and fails unless one pass produces exactly the recorded trades. */
  @Setup
  public void open(final BenchmarkParams parameters) throws IOException {
    createEngines();
    final List<String> lines = Files.readAllLines(Path.of(file));
    final List<String> commands = lines.stream().filter(line -> !line.startsWith("TRADE")).toList();
    log = new int[commands.size() * FIELDS];
    int length = 0;
    for (final String line : commands) {
      final String[] fields = line.split(" ");
      fields[0] = Integer.toString(KINDS.indexOf(fields[0]));
      fields[4] = fields[4].equals("BUY") ? "1" : "0";
      for (final String field : fields) {
        log[length++] = Integer.parseInt(field);
      }
    }
    final boolean hasRisk = parameters.getBenchmark().endsWith("riskAndMatching");
    final Iterator<String> expected = lines.iterator();
    for (final String line : commands) {
      check(expected.next(), line);
      MatcherTradeEvent event = (hasRisk ? riskAndMatching() : orderBook()).matcherEvent;
      for (; event != null; event = event.nextEvent) {
        if (event.eventType == MatcherEventType.TRADE) {
          check(
              expected.next(),
              "TRADE " + event.matchedOrderId + " " + event.price + " " + event.size);
        }
      }
    }
  }

  /** Runs a command through the risk hold, the matching engine and the risk release. */
  @Benchmark
  public OrderCommand riskAndMatching() {
    read(CommandResultCode.NEW);
    risk.preProcessCommand(next, command);
    router.processOrder(next, command);
    risk.handlerRiskRelease(next, command);
    return accepted();
  }

  /** Runs a command through the order book alone. */
  @Benchmark
  public OrderCommand orderBook() {
    read(CommandResultCode.VALID_FOR_MATCHING_ENGINE);
    command.resultCode = IOrderBook.processCommand(books[command.symbol], command);
    return accepted();
  }

  /** Spot instruments without fees or margin trading are the cheapest case of the risk engine. */
  private void createEngines() {
    final ExchangeConfiguration configuration =
        ExchangeConfiguration.defaultBuilder()
            .ordersProcessingCfg(
                new OrdersProcessingConfiguration(
                    RiskProcessingMode.FULL_PER_CURRENCY,
                    MarginTradingMode.MARGIN_TRADING_DISABLED))
            .build();
    final SharedPool pool = SharedPool.createTestSharedPool();
    risk = new RiskEngine(0, 1, null, pool, configuration);
    router = new MatchingEngineRouter(0, 1, null, OrderBookDirectImpl::new, pool, configuration);
    for (int symbol = 0; symbol < SYMBOLS; symbol++) {
      final CoreSymbolSpecification spec =
          CoreSymbolSpecification.builder()
              .symbolId(symbol)
              .type(SymbolType.CURRENCY_EXCHANGE_PAIR)
              .baseCurrency(symbol)
              .quoteCurrency(CASH)
              .baseScaleK(1)
              .quoteScaleK(1)
              .build();
      risk.getSymbolSpecificationProvider().addSymbol(spec);
      books[symbol] =
          new OrderBookDirectImpl(
              spec, router.getObjectsPool(), router.getEventsHelper(), router.getLoggingCfg());
      router.getOrderBooks().put(symbol, books[symbol]);
    }
    for (int account = 0; account < ACCOUNTS; account++) {
      risk.getUserProfileService().addEmptyUserProfile(account);
      for (int currency = 0; currency <= CASH; currency++) {
        risk.getUserProfileService().balanceAdjustment(account, currency, BALANCE, currency + 1);
      }
    }
  }

  /** Fills in the next command, as a publisher fills in a slot of the ring buffer. */
  private void read(final CommandResultCode state) {
    command.command = TYPES[log[next]];
    command.orderType = log[next] == 1 ? OrderType.IOC : OrderType.GTC;
    command.orderId = log[next + 1];
    command.uid = log[next + 2];
    command.symbol = log[next + 3];
    command.action = log[next + 4] == 1 ? OrderAction.BID : OrderAction.ASK;
    command.price = log[next + 5];
    command.size = log[next + 6];
    command.reserveBidPrice = RESERVE_PRICE;
    command.matcherEvent = null;
    command.resultCode = state;
    next = next + FIELDS == log.length ? 0 : next + FIELDS;
  }

  private OrderCommand accepted() {
    if (command.resultCode != CommandResultCode.SUCCESS) {
      throw new IllegalStateException("exchange-core rejects " + command);
    }
    return command;
  }

  private static void check(final String recorded, final String actual) {
    if (!recorded.equals(actual)) {
      throw new IllegalStateException(
          "the trades differ: Synod continues with '%s', and exchange-core with '%s'"
              .formatted(recorded, actual));
    }
  }
}
