package io.synod.examples.exchange.cli;

import io.synod.examples.exchange.codec.AccountStateDecoder;
import io.synod.examples.exchange.codec.AccountsDecoder;
import io.synod.examples.exchange.codec.DepthDecoder;
import io.synod.examples.exchange.codec.Flag;
import io.synod.examples.exchange.codec.InstrumentsDecoder;
import io.synod.examples.exchange.codec.MessageHeaderDecoder;
import io.synod.examples.exchange.codec.OpenOrdersDecoder;
import io.synod.examples.exchange.protocol.AccountLimits;
import io.synod.examples.exchange.protocol.InstrumentSpec;
import io.synod.examples.exchange.protocol.Messages;
import io.synod.examples.exchange.protocol.Prices;
import io.synod.examples.exchange.protocol.Symbols;
import java.math.BigDecimal;
import java.time.Instant;
import java.util.Locale;
import org.agrona.DirectBuffer;
import picocli.CommandLine.Command;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.ParseResult;
import picocli.CommandLine.Spec;
import picocli.CommandLine.TypeConversionException;

/** The operator's tools, and the parent of the commands that run the gateways. */
@Command(
    name = "exchange",
    subcommands = {CapacityCommand.class, GatewayCommand.class, MarketDataCommand.class},
    description = "Operates the example exchange and runs its gateways.")
public final class ExchangeCommand {
  private final MessageHeaderDecoder header = new MessageHeaderDecoder();

  @Spec private CommandSpec spec;

  @Command(
      description =
          "Open an account, or change the given limits. The defaults apply only to a new account.")
  void account(
      @Parameters(
              paramLabel = "NAME",
              description = "The account's principal. Use '' for clients without a name.")
          final String name,
      @Mixin final LimitOptions limits,
      @Mixin final RequestOptions request) {
    final ParseResult given = spec.commandLine().getParseResult().subcommand();
    request.call(
        c ->
            c.defineAccount(name, limits.toLimits())
                .maxOrderQuantity(!given.hasMatchedOption("--max-order-quantity"))
                .maxPosition(!given.hasMatchedOption("--max-position"))
                .maxNotional(!given.hasMatchedOption("--max-notional"))
                .maxOpenOrders(!given.hasMatchedOption("--max-open-orders"))
                .maxOrderValue(!given.hasMatchedOption("--max-order-value"))
                .maxMessageRate(!given.hasMatchedOption("--max-message-rate")),
        "no limit may be negative, --max-message-rate must be positive,"
            + " and --max-open-orders may not exceed "
            + AccountLimits.MAX_COUNT);
    print("set the limits of account '%s'", name);
  }

  @Command(description = "Suspend an account: cancel its orders and reject new ones.")
  void suspend(
      @Parameters(paramLabel = "NAME", description = "The account.") final String name,
      @Mixin final RequestOptions request) {
    request.call(c -> c.setSuspended(name, true), "");
    print("suspended account '%s'", name);
  }

  @Command(description = "Let a suspended account trade again.")
  void reinstate(
      @Parameters(paramLabel = "NAME", description = "The account.") final String name,
      @Mixin final RequestOptions request) {
    request.call(c -> c.setSuspended(name, false), "");
    print("reinstated account '%s'", name);
  }

  @Command(description = "Cancel the open orders of an account, which may enter new ones.")
  void cancel(
      @Parameters(paramLabel = "NAME", description = "The account.") final String name,
      @Option(names = "--symbol", paramLabel = "SYMBOL", description = "Only in this instrument.")
          final String symbol,
      @Option(names = "--order", paramLabel = "ID", description = "Only the order with this id.")
          final Long orderId,
      @Mixin final RequestOptions request) {
    if (orderId != null && orderId < 1) {
      throw new IllegalArgumentException("--order must be an id that synod exchange orders shows");
    }
    final long only = symbol == null ? Symbols.NONE : Symbols.pack(symbol);
    request.call(c -> c.killOrders(name).symbol(only).orderId(orderId == null ? 0 : orderId), "");
    print(
        "cancelled %s of account '%s'", orderId == null ? "the orders" : "order " + orderId, name);
  }

  @Command(description = "Close an account that has no open orders.")
  void close(
      @Parameters(paramLabel = "NAME", description = "The account.") final String name,
      @Option(names = "--force", description = "Discard its positions and the day's order ids.")
          final boolean isForced,
      @Mixin final RequestOptions request) {
    request.call(
        c -> c.closeAccount(name, isForced),
        "suspend it to cancel its orders; if synod exchange positions then shows positions, --force discards them");
    print("closed account '%s'", name);
  }

  @Command(description = "Show the accounts.")
  void accounts(@Mixin final RequestOptions request) {
    final AccountsDecoder page = new AccountsDecoder();
    final String row = "%-32s %12s  %s";
    print(row, "account", "open orders", "state");
    int cursor = 0;
    do {
      final int from = cursor;
      page.wrapAndApplyHeader(request.query(c -> c.accountsQuery(from), ""), 0, header);
      cursor = page.nextCursor();
      for (final var entry : page.entries()) {
        print(row, entry.name(), entry.openOrders(), state(entry.suspended()));
      }
    } while (cursor != 0);
  }

  @Command(description = "Show the open orders of an account.")
  void orders(
      @Parameters(
              paramLabel = "NAME",
              description = "The account. Only the operator may name another's.")
          final String name,
      @Mixin final RequestOptions request) {
    final OpenOrdersDecoder page = new OpenOrdersDecoder();
    final String row = "%12s %-8s %-4s %12s %12s  %s";
    print(row, "id", "symbol", "side", "price", "open", "client order id");
    int cursor = 0;
    do {
      final int from = cursor;
      page.wrapAndApplyHeader(request.query(c -> c.openOrdersQuery(name, from), ""), 0, header);
      cursor = page.nextCursor();
      for (final var order : page.entries()) {
        // A client chooses its ids, which must not be able to control the operator's terminal.
        print(
            row,
            order.orderId(),
            Symbols.unpack(order.symbol()),
            order.side(),
            Prices.format(order.price()),
            order.leavesQuantity(),
            order.clientOrderId().replaceAll("[^ -~]", "?"));
      }
    } while (cursor != 0);
  }

  @Command(
      description = "List an instrument, or move its price band and cancel the orders outside it.")
  void instrument(
      @Parameters(paramLabel = "SYMBOL", description = "Up to 8 characters.") final String symbol,
      @Mixin final TermOptions terms,
      @Mixin final RequestOptions request) {
    final long packed = Symbols.pack(symbol);
    request.call(
        c ->
            c.defineInstrument(
                new InstrumentSpec(packed, terms.tick, terms.lot, terms.low, terms.high)),
        "--low and --high must be ascending multiples of --tick, at most 200000 and fewer than "
            + InstrumentSpec.MAX_TICKS
            + " ticks apart; --tick and --lot must be positive, and cannot change after the listing");
    print("set the terms of %s", symbol);
  }

  @Command(description = "Halt an instrument. Its orders stay in the book and can be cancelled.")
  void halt(
      @Parameters(paramLabel = "SYMBOL", description = "The instrument.") final String symbol,
      @Mixin final RequestOptions request) {
    request.call(c -> c.setHalted(Symbols.pack(symbol), true), "");
    print("halted %s", symbol);
  }

  @Command(description = "Resume trading in a halted instrument.")
  void resume(
      @Parameters(paramLabel = "SYMBOL", description = "The instrument.") final String symbol,
      @Mixin final RequestOptions request) {
    request.call(c -> c.setHalted(Symbols.pack(symbol), false), "");
    print("resumed %s", symbol);
  }

  @Command(description = "Show the listed instruments.")
  void instruments(@Mixin final RequestOptions request) {
    final DirectBuffer reply = request.query(c -> c.instrumentsQuery(), "");
    final String row = "%-8s %10s %8s %12s %12s  %s";
    print(row, "symbol", "tick", "lot", "low", "high", "state");
    for (final var entry :
        new InstrumentsDecoder().wrapAndApplyHeader(reply, 0, header).entries()) {
      print(
          row,
          Symbols.unpack(entry.symbol()),
          Prices.format(entry.tickSize()),
          entry.lotSize(),
          Prices.format(entry.lowPrice()),
          Prices.format(entry.highPrice()),
          entry.halted() == Flag.YES ? "halted" : "trading");
    }
  }

  @Command(description = "Show the best price levels of an instrument.")
  void depth(
      @Parameters(paramLabel = "SYMBOL", description = "The instrument.") final String symbol,
      @Option(
              names = "--levels",
              paramLabel = "N",
              defaultValue = "10",
              description = "The number of levels per side (default: ${DEFAULT-VALUE}).")
          final int levels,
      @Mixin final RequestOptions request) {
    final DirectBuffer reply =
        request.query(
            c -> c.depthQuery(Symbols.pack(symbol), levels),
            "--levels must be from 1 to " + Messages.MAX_DEPTH);
    final String row = "%-4s %12s %12s %8s";
    print(row, "side", "price", "quantity", "orders");
    for (final var level : new DepthDecoder().wrapAndApplyHeader(reply, 0, header).levels()) {
      print(row, level.side(), Prices.format(level.price()), level.quantity(), level.orders());
    }
  }

  @Command(description = "Show the positions of an account, and how much of its limits it uses.")
  void positions(
      @Parameters(
              paramLabel = "NAME",
              arity = "0..1",
              defaultValue = "",
              description = "The account (default: your own). Only the operator may name another.")
          final String name,
      @Mixin final RequestOptions request) {
    final AccountStateDecoder state =
        new AccountStateDecoder()
            .wrapAndApplyHeader(request.query(c -> c.accountQuery(name), ""), 0, header);
    print("state: %s", state(state.suspended()));
    print("open orders: %d of %d", state.openOrders(), state.maxOpenOrders());
    print(
        "remaining order ids: %d until %s",
        state.remainingIds(), Instant.EPOCH.plusNanos(state.dayEndNs()));
    print(
        "open notional: %s of %s",
        Prices.format(state.openNotional()), Prices.format(state.maxNotional()));
    print("largest order: %d shares", state.maxOrderQuantity());
    print("largest order value: %s", Prices.format(state.maxOrderValue()));
    print("messages per second: %d", state.maxMessageRate());
    print("largest position: %d shares", state.maxPosition());
    final String row = "%-8s %12s %12s %12s";
    print(row, "symbol", "position", "open buys", "open sells");
    for (final var position : state.positions()) {
      print(
          row,
          Symbols.unpack(position.symbol()),
          position.netQuantity(),
          position.openBuyQuantity(),
          position.openSellQuantity());
    }
  }

  private static String state(final Flag suspended) {
    return suspended == Flag.YES ? "suspended" : "active";
  }

  private void print(final String format, final Object... arguments) {
    spec.commandLine().getOut().println(String.format(Locale.ROOT, format, arguments));
  }

  /** The risk limits of an account. */
  static final class LimitOptions {
    @Option(
        names = "--max-order-quantity",
        paramLabel = "SHARES",
        defaultValue = "100000",
        description = "The largest order (default: ${DEFAULT-VALUE}).")
    private long maxOrderQuantity;

    @Option(
        names = "--max-position",
        paramLabel = "SHARES",
        defaultValue = "1000000",
        description =
            "The largest long or short position in each instrument, including open orders"
                + " (default: ${DEFAULT-VALUE}).")
    private long maxPosition;

    @Option(
        names = "--max-notional",
        paramLabel = "AMOUNT",
        defaultValue = "100000000",
        converter = Amount.class,
        description = "The largest value of all open orders (default: ${DEFAULT-VALUE}).")
    private long maxNotional;

    @Option(
        names = "--max-open-orders",
        paramLabel = "N",
        defaultValue = "" + AccountLimits.DEFAULT_OPEN_ORDERS,
        description = "The largest number of resting orders (default: ${DEFAULT-VALUE}).")
    private int maxOpenOrders;

    @Option(
        names = "--max-order-value",
        paramLabel = "AMOUNT",
        defaultValue = "100000000",
        converter = Amount.class,
        description = "The largest value of one order (default: ${DEFAULT-VALUE}).")
    private long maxOrderValue;

    @Option(
        names = "--max-message-rate",
        paramLabel = "N",
        defaultValue = "50000",
        description =
            "The messages per second. Orders, cancels, mass cancels and queries count separately (default: ${DEFAULT-VALUE}).")
    private int maxMessageRate;

    AccountLimits toLimits() {
      return new AccountLimits(
          maxOrderQuantity, maxPosition, maxNotional, maxOpenOrders, maxOrderValue, maxMessageRate);
    }
  }

  /** The terms of an instrument. */
  static final class TermOptions {
    @Option(
        names = "--tick",
        paramLabel = "PRICE",
        defaultValue = "0.01",
        converter = Amount.class,
        description = "The tick size (default: ${DEFAULT-VALUE}).")
    private long tick;

    @Option(
        names = "--lot",
        paramLabel = "SHARES",
        defaultValue = "1",
        description = "The lot size (default: ${DEFAULT-VALUE}).")
    private long lot;

    @Option(
        names = "--low",
        paramLabel = "PRICE",
        required = true,
        converter = Amount.class,
        description = "The lowest price of the band.")
    private long low;

    @Option(
        names = "--high",
        paramLabel = "PRICE",
        required = true,
        converter = Amount.class,
        description = "The highest price of the band.")
    private long high;
  }

  /** Parses a decimal amount into units of 0.0001. */
  static final class Amount implements ITypeConverter<Long> {
    @Override
    public Long convert(final String text) {
      try {
        return Prices.toUnits(new BigDecimal(text));
      } catch (final NumberFormatException | ArithmeticException e) {
        throw new TypeConversionException(
            "'" + text + "' is not a number with at most 14 digits and 4 decimal places");
      }
    }
  }
}
