package io.synod.examples.exchange;

import io.synod.examples.exchange.client.ExchangeCommands;
import io.synod.examples.exchange.codec.AccountStateDecoder;
import io.synod.examples.exchange.codec.DepthDecoder;
import io.synod.examples.exchange.codec.ExecType;
import io.synod.examples.exchange.codec.ExecutionReportDecoder;
import io.synod.examples.exchange.codec.MessageHeaderDecoder;
import io.synod.examples.exchange.codec.NewOrderEncoder;
import io.synod.examples.exchange.codec.Reason;
import io.synod.examples.exchange.codec.ResultDecoder;
import io.synod.examples.exchange.codec.Side;
import io.synod.examples.exchange.protocol.ClientOrderId;
import io.synod.examples.exchange.protocol.Messages;
import io.synod.testkit.StateMachineHarness;
import java.util.List;
import java.util.StringJoiner;
import java.util.function.Consumer;
import org.agrona.DirectBuffer;

/** A session of a {@link Venue}. Orders are for ACME, unless their options say otherwise. */
public final class Trader {
  private final ExchangeCommands commands = new ExchangeCommands();
  private final StateMachineHarness<?> harness;
  private final long session;
  private ResultDecoder result;
  private int seenPushes;

  Trader(final StateMachineHarness<?> harness, final long session) {
    this.harness = harness;
    this.session = session;
  }

  public long session() {
    return session;
  }

  public Reason send(final Consumer<ExchangeCommands> command) {
    command.accept(commands);
    return sendBytes(commands.toBytes());
  }

  public Reason sendBytes(final byte[] command) {
    result = result(harness.command(session, command));
    return result.reason();
  }

  /** Returns the reply to the latest command. */
  public ResultDecoder result() {
    return result;
  }

  public Reason buy(final String id, final long quantity, final long price) {
    return buy(id, quantity, price, order -> {});
  }

  public Reason buy(
      final String id,
      final long quantity,
      final long price,
      final Consumer<NewOrderEncoder> options) {
    return send(c -> options.accept(c.newOrder(id(id), Venue.ACME, Side.BUY, price, quantity)));
  }

  public Reason sell(final String id, final long quantity, final long price) {
    return sell(id, quantity, price, order -> {});
  }

  public Reason sell(
      final String id,
      final long quantity,
      final long price,
      final Consumer<NewOrderEncoder> options) {
    return buy(id, quantity, price, order -> options.accept(order.side(Side.SELL)));
  }

  public Reason cancel(final String id) {
    return send(c -> c.cancel(id(""), id(id)));
  }

  public Reason replace(final String id, final long quantity, final long price) {
    return send(c -> c.replace(id(""), id(id), price, quantity));
  }

  public Reason endDay() {
    return send(c -> c.setDayEnd(Messages.END_DAY_NOW));
  }

  public DirectBuffer query(final Consumer<ExchangeCommands> query) {
    query.accept(commands);
    return harness.query(session, commands.toBytes());
  }

  /** Returns the reason for which a query fails. */
  public Reason refusal(final Consumer<ExchangeCommands> query) {
    return result(query(query)).reason();
  }

  public AccountStateDecoder account() {
    return new AccountStateDecoder()
        .wrapAndApplyHeader(query(c -> c.accountQuery("")), 0, new MessageHeaderDecoder());
  }

  /** Returns the net position in the first instrument that has a position or an open order. */
  public long position() {
    final AccountStateDecoder.PositionsDecoder positions = account().positions();
    return positions.hasNext() ? positions.next().netQuantity() : 0;
  }

  public ExecutionReportDecoder status(final String id) {
    return report(query(c -> c.orderQuery(id(id))), 0);
  }

  public String depth(final long symbol) {
    final DirectBuffer reply = query(c -> c.depthQuery(symbol, Messages.MAX_DEPTH));
    final StringJoiner text = new StringJoiner(", ");
    for (final DepthDecoder.LevelsDecoder level :
        new DepthDecoder().wrapAndApplyHeader(reply, 0, new MessageHeaderDecoder()).levels()) {
      text.add(level.side() + " " + level.quantity() + "@" + level.price());
    }
    return text.toString();
  }

  /** Returns the reports that were pushed to this session since the previous call. */
  public List<ExecutionReportDecoder> pushes() {
    final List<DirectBuffer> all = harness.pushes(session);
    final List<DirectBuffer> unseen = all.subList(seenPushes, all.size());
    seenPushes = all.size();
    return unseen.stream().map(push -> report(push, 0)).toList();
  }

  /** Describes the new {@link #pushes}, such as {@code TRADE a 4@100} or {@code EXPIRED b}. */
  public List<String> reports() {
    return pushes().stream().map(Trader::describe).toList();
  }

  public static ClientOrderId id(final String text) {
    return ClientOrderId.of(text);
  }

  public static String describe(final ExecutionReportDecoder report) {
    final String text = report.execType() + " " + report.clientOrderId();
    if (report.execType() == ExecType.TRADE) {
      return text + " " + report.lastQuantity() + "@" + report.lastPrice();
    }
    return report.reason() == Reason.NONE ? text : text + " " + report.reason();
  }

  static ExecutionReportDecoder report(final DirectBuffer buffer, final int offset) {
    return new ExecutionReportDecoder()
        .wrapAndApplyHeader(buffer, offset, new MessageHeaderDecoder());
  }

  private static ResultDecoder result(final DirectBuffer reply) {
    return new ResultDecoder().wrapAndApplyHeader(reply, 0, new MessageHeaderDecoder());
  }
}
