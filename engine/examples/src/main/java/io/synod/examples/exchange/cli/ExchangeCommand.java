package io.synod.examples.exchange.cli;

import io.synod.examples.exchange.client.ExchangeCommands;
import io.synod.examples.exchange.codec.AccountStateDecoder;
import io.synod.examples.exchange.codec.DepthDecoder;
import io.synod.examples.exchange.codec.Flag;
import io.synod.examples.exchange.codec.InstrumentsDecoder;
import io.synod.examples.exchange.codec.MessageHeaderDecoder;
import io.synod.examples.exchange.protocol.AccountLimits;
import io.synod.examples.exchange.protocol.InstrumentSpec;
import io.synod.examples.exchange.protocol.Messages;
import io.synod.examples.exchange.protocol.Prices;
import io.synod.examples.exchange.protocol.Symbols;
import java.math.BigDecimal;
import java.util.Locale;
import org.agrona.DirectBuffer;
import picocli.CommandLine.Command;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;
import picocli.CommandLine.TypeConversionException;

/** The operator's tools, and the parent of the commands that run the gateways. */
@Command(
    name = "exchange",
    subcommands = {GatewayCommand.class, MarketDataCommand.class},
    description = "Operate the example exchange and run its gateways.")
public final class ExchangeCommand {
  // Every synod command creates this object, even without the JVM flags that Agrona's buffers need.
  // The methods therefore create their own ExchangeCommands.
  private final MessageHeaderDecoder header = new MessageHeaderDecoder();

  @Spec private CommandSpec spec;

  @Command(description = "Open an account, or replace all of its limits.")
  void account(
      @Parameters(
              paramLabel = "NAME",
              description = "The account's principal. Use '' if clients are not authenticated.")
          final String name,
      @Mixin final LimitOptions limits,
      @Mixin final RequestOptions request) {
    final ExchangeCommands commands = new ExchangeCommands();
    commands.defineAccount(name, limits.toLimits());
    request.call(
        commands,
        "no limit may be negative, --max-reports must be positive, and no count may exceed "
            + AccountLimits.MAX_COUNT);
    print("defined account '%s'", name);
  }

  @Command(
      description = "List an instrument, or move its price band and cancel the orders outside it.")
  void instrument(
      @Parameters(paramLabel = "SYMBOL", description = "Up to 8 characters.") final String symbol,
      @Mixin final TermOptions terms,
      @Mixin final RequestOptions request) {
    final ExchangeCommands commands = new ExchangeCommands();
    commands.defineInstrument(
        new InstrumentSpec(Symbols.pack(symbol), terms.tick, terms.lot, terms.low, terms.high));
    request.call(
        commands,
        "--low and --high must be ascending multiples of --tick, at most 200000 and fewer than "
            + InstrumentSpec.MAX_TICKS
            + " ticks apart; --tick and --lot must be positive, and cannot change after the listing");
    print("defined instrument %s", symbol);
  }

  @Command(description = "Halt an instrument. Its orders stay in the book and can be cancelled.")
  void halt(
      @Parameters(paramLabel = "SYMBOL", description = "The instrument.") final String symbol,
      @Mixin final RequestOptions request) {
    final ExchangeCommands commands = new ExchangeCommands();
    commands.setHalted(Symbols.pack(symbol), true);
    request.call(commands, "");
    print("halted %s", symbol);
  }

  @Command(description = "Resume trading in a halted instrument.")
  void resume(
      @Parameters(paramLabel = "SYMBOL", description = "The instrument.") final String symbol,
      @Mixin final RequestOptions request) {
    final ExchangeCommands commands = new ExchangeCommands();
    commands.setHalted(Symbols.pack(symbol), false);
    request.call(commands, "");
    print("resumed %s", symbol);
  }

  @Command(description = "Show the listed instruments.")
  void instruments(@Mixin final RequestOptions request) {
    final ExchangeCommands commands = new ExchangeCommands();
    commands.instrumentsQuery();
    final DirectBuffer reply = request.query(commands, "");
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
    final ExchangeCommands commands = new ExchangeCommands();
    commands.depthQuery(Symbols.pack(symbol), levels);
    final DirectBuffer reply =
        request.query(commands, "--levels must be from 1 to " + Messages.MAX_DEPTH);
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
    final ExchangeCommands commands = new ExchangeCommands();
    commands.accountQuery(name);
    final AccountStateDecoder state =
        new AccountStateDecoder().wrapAndApplyHeader(request.query(commands, ""), 0, header);
    final long unacknowledged = state.lastSequence() - state.firstSequence() + 1;
    print("open orders: %d of %d", state.openOrders(), state.maxOpenOrders());
    print("unacknowledged reports: %d of %d", unacknowledged, state.maxReports());
    print(
        "open notional: %s of %s",
        Prices.format(state.openNotional()), Prices.format(state.maxNotional()));
    print("largest order: %d shares", state.maxOrderQuantity());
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
        defaultValue = "4096",
        description = "The largest number of resting orders (default: ${DEFAULT-VALUE}).")
    private int maxOpenOrders;

    @Option(
        names = "--max-reports",
        paramLabel = "N",
        defaultValue = "8192",
        description =
            "The number of unacknowledged execution reports at which the account stops trading"
                + " (default: ${DEFAULT-VALUE}).")
    private int maxReports;

    AccountLimits toLimits() {
      return new AccountLimits(
          maxOrderQuantity, maxPosition, maxNotional, maxOpenOrders, maxReports);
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
