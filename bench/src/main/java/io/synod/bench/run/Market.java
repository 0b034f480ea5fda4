package io.synod.bench.run;

import io.synod.api.ReadConsistency;
import io.synod.bench.flow.OrderFlow;
import io.synod.cli.Table;
import io.synod.cli.UserException;
import io.synod.client.SynodClient;
import io.synod.examples.exchange.client.ExchangeCommands;
import io.synod.examples.exchange.codec.AccountStateDecoder;
import io.synod.examples.exchange.codec.DepthDecoder;
import io.synod.examples.exchange.codec.MessageHeaderDecoder;
import io.synod.examples.exchange.codec.Reason;
import io.synod.examples.exchange.codec.ResultDecoder;
import io.synod.examples.exchange.codec.Side;
import io.synod.examples.exchange.engine.ExchangeMachine;
import io.synod.examples.exchange.protocol.AccountLimits;
import io.synod.examples.exchange.protocol.InstrumentSpec;
import io.synod.examples.exchange.protocol.Messages;
import io.synod.examples.exchange.protocol.Prices;
import io.synod.examples.exchange.protocol.Symbols;
import java.math.BigDecimal;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.agrona.DirectBuffer;

/** Prepares the exchange for an order flow, and reads the result. All calls block. */
public final class Market {
  private static final Duration TIMEOUT = Duration.ofSeconds(60);
  private static final int SHOWN_SYMBOLS = 4;

  private final ExchangeCommands commands = new ExchangeCommands();
  private final MessageHeaderDecoder header = new MessageHeaderDecoder();
  private final List<InstrumentSpec> instruments;
  private final OrderFlow flow;
  private final Runnable beforeCall;

  public Market(final OrderFlow flow) {
    this(flow, () -> {});
  }

  /** A blocking call polls only its own client, so the action must keep other sessions alive. */
  Market(final OrderFlow flow, final Runnable beforeCall) {
    this.flow = flow;
    this.beforeCall = beforeCall;
    instruments = flow.instruments();
  }

  /**
   * Lists the flow's instruments and defines accounts. This can be repeated. It does nothing if the
   * client is not the operator, because the operator may have done it before.
   *
   * @throws UserException if the nodes do not run the exchange, or reject a definition.
   */
  public void define(final SynodClient operator, final Map<String, AccountLimits> accounts) {
    for (final InstrumentSpec spec : instruments) {
      commands.defineInstrument(spec);
      define(operator, "instrument " + Symbols.unpack(spec.symbol()));
    }
    accounts.forEach(
        (name, limits) -> {
          commands.defineAccount(name, limits);
          define(operator, "account '" + name + "'");
        });
  }

  /**
   * Cancels the orders that an earlier run left in the flow's accounts, and tells the flow how many
   * ids remain.
   *
   * @throws UserException if the account or an instrument does not exist.
   */
  void clear(final Collection<SynodClient> traders) {
    traders.forEach(this::cancelAll);
    long used = 0;
    long remaining = Long.MAX_VALUE;
    for (final SynodClient trader : traders) {
      final AccountStateDecoder account = account(trader);
      used += account.usedIds();
      remaining = Math.min(remaining, account.remainingIds());
    }
    flow.continueDay(used, remaining);
  }

  private void cancelAll(final SynodClient trader) {
    for (final InstrumentSpec spec : instruments) {
      commands.massCancel().symbol(spec.symbol());
      final Reason reason = call(trader);
      if (reason != Reason.NONE) {
        throw new UserException(
            ("this client cannot trade %s (%s), and only the operator can define instruments and"
                    + " accounts: use the --identity that 'synod cert issue client %s' creates")
                .formatted(Symbols.unpack(spec.symbol()), reason, ExchangeMachine.OPERATOR));
      }
    }
  }

  /**
   * Returns a table of the best prices and the positions in the first instruments, and adds the
   * figures to the JSON results.
   *
   * @param traders a client of each account, by the heading of its column.
   */
  Table summarize(final Map<String, SynodClient> traders, final Map<String, Object> results) {
    final List<String> headings =
        new ArrayList<>(List.of("symbol", "bid qty", "bid", "ask", "ask qty"));
    headings.addAll(traders.keySet());
    final Table table = new Table(headings);
    final List<Map<String, Object>> rows = new ArrayList<>();
    for (final InstrumentSpec spec : instruments.stream().limit(SHOWN_SYMBOLS).toList()) {
      final Map<String, Object> row = new LinkedHashMap<>();
      row.put("symbol", Symbols.unpack(spec.symbol()));
      addBestPrices(traders.values().iterator().next(), spec.symbol(), row);
      traders.forEach((name, client) -> row.put(name, position(client, spec.symbol())));
      table.row(headings.stream().map(heading -> cell(row.get(heading))).toList());
      rows.add(row);
    }
    results.put("market", rows);
    return table;
  }

  /** Converts a price into dollars, with at least two decimal places. */
  public static BigDecimal dollars(final long price) {
    final BigDecimal exact = BigDecimal.valueOf(price, Prices.SCALE).stripTrailingZeros();
    return exact.setScale(Math.max(2, exact.scale()));
  }

  private void addBestPrices(
      final SynodClient client, final long symbol, final Map<String, Object> row) {
    commands.depthQuery(symbol, 1);
    for (final DepthDecoder.LevelsDecoder level :
        new DepthDecoder().wrapAndApplyHeader(query(client), 0, header).levels()) {
      final String side = level.side() == Side.BUY ? "bid" : "ask";
      row.put(side, dollars(level.price()));
      row.put(side + " qty", level.quantity());
    }
  }

  private long position(final SynodClient client, final long symbol) {
    for (final AccountStateDecoder.PositionsDecoder position : account(client).positions()) {
      if (position.symbol() == symbol) {
        return position.netQuantity();
      }
    }
    return 0;
  }

  private AccountStateDecoder account(final SynodClient client) {
    commands.accountQuery("");
    return new AccountStateDecoder().wrapAndApplyHeader(query(client), 0, header);
  }

  private static String cell(final Object value) {
    if (value instanceof Long number) {
      return String.format(Locale.ROOT, "%,d", number);
    }
    return value == null ? "-" : value.toString();
  }

  private void define(final SynodClient operator, final String what) {
    final Reason reason = call(operator);
    if (reason != Reason.NONE && reason != Reason.NOT_AUTHORISED) {
      throw new UserException(
          "the exchange rejects the definition of %s (%s): use fewer --symbols, or a new cluster"
              .formatted(what, reason));
    }
  }

  private Reason call(final SynodClient client) {
    beforeCall.run();
    final DirectBuffer reply = client.call(commands.buffer(), 0, commands.length(), TIMEOUT);
    if (reply.capacity() != Messages.HEADER_LENGTH + ResultDecoder.BLOCK_LENGTH
        || header.wrap(reply, 0).schemaId() != ResultDecoder.SCHEMA_ID
        || header.templateId() != ResultDecoder.TEMPLATE_ID) {
      throw new UserException(
          "the nodes do not run the exchange: start them with --application exchange, or send"
              + " plain bytes with --payload 64");
    }
    return new ResultDecoder().wrapAndApplyHeader(reply, 0, header).reason();
  }

  private DirectBuffer query(final SynodClient client) {
    beforeCall.run();
    return client.query(
        commands.buffer(), 0, commands.length(), ReadConsistency.LINEARIZABLE, TIMEOUT);
  }
}
