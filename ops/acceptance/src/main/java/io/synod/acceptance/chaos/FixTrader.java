package io.synod.acceptance.chaos;

import io.synod.acceptance.chaos.ClientHistories.Kind;
import io.synod.acceptance.chaos.Reconciler.Order;
import io.synod.acceptance.chaos.Reconciler.Report;
import io.synod.examples.exchange.codec.ExecType;
import io.synod.examples.exchange.codec.OrderStatus;
import io.synod.examples.exchange.codec.Side;
import io.synod.examples.exchange.protocol.Prices;
import java.io.IOException;
import java.nio.file.Path;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import quickfix.ApplicationAdapter;
import quickfix.FieldNotFound;
import quickfix.Message;
import quickfix.Session;
import quickfix.SessionID;
import quickfix.field.ClOrdID;
import quickfix.field.CumQty;
import quickfix.field.ExecID;
import quickfix.field.ExecInst;
import quickfix.field.ExpireTime;
import quickfix.field.LastPx;
import quickfix.field.LastQty;
import quickfix.field.LeavesQty;
import quickfix.field.MsgType;
import quickfix.field.OrdStatus;
import quickfix.field.OrdType;
import quickfix.field.OrderID;
import quickfix.field.OrderQty;
import quickfix.field.OrigClOrdID;
import quickfix.field.Password;
import quickfix.field.Price;
import quickfix.field.SecondaryExecID;
import quickfix.field.Symbol;
import quickfix.field.TimeInForce;
import quickfix.field.TransactTime;

/**
 * A QuickFIX/J application that sends random requests and keeps every report. It also sends while
 * it is disconnected, so the gateway must request those messages after the next Logon. It does not
 * filter messages with PossDupFlag, because a correct gateway never makes one arrive twice.
 */
final class FixTrader extends ApplicationAdapter {
  private static final int MAX_UNANSWERED = 64;
  private static final int SIDE = quickfix.field.Side.FIELD;
  private static final Map<Character, OrderStatus> STATUSES =
      Map.of(
          OrdStatus.NEW, OrderStatus.NEW,
          OrdStatus.PARTIALLY_FILLED, OrderStatus.PARTIALLY_FILLED,
          OrdStatus.FILLED, OrderStatus.FILLED,
          OrdStatus.CANCELED, OrderStatus.CANCELLED,
          OrdStatus.EXPIRED, OrderStatus.EXPIRED);
  private static final Map<Character, ExecType> TYPES =
      Map.of(
          '0', ExecType.NEW,
          'F', ExecType.TRADE,
          '5', ExecType.REPLACED,
          '4', ExecType.CANCELLED,
          'C', ExecType.EXPIRED,
          '8', ExecType.REJECTED,
          'I', ExecType.STATUS);

  final int number;
  final SessionID session;
  private final Random random;
  private final LineFile.Writer history;
  private final Set<String> requests = new HashSet<>();
  private final Set<String> unanswered = new HashSet<>();
  private final List<Report> reports = new ArrayList<>();
  private final TreeMap<Long, Report> open = new TreeMap<>();
  private final Set<String> goodTillDate = new HashSet<>();
  private final Set<Long> expiring = new HashSet<>();
  private final List<String> problems = new ArrayList<>();
  private int logons;
  private int logouts;

  FixTrader(final int number, final long seed, final Path directory) throws IOException {
    this.number = number;
    session = new SessionID("FIX.4.4", Venue.account(number), "SYNOD");
    random = new Random(31 * seed + number);
    history = new LineFile.Writer(ClientHistories.file(directory, number));
  }

  /** Sends one request, unless too many are unanswered. It holds no lock while it sends. */
  void trade() {
    final Message request = nextRequest();
    if (request != null) {
      Session.lookupSession(session).send(request);
    }
  }

  synchronized int logons() {
    return logons;
  }

  synchronized int logouts() {
    return logouts;
  }

  /** Returns the session-level errors and the unexpected messages. */
  synchronized List<String> problems() {
    return List.copyOf(problems);
  }

  /** Whether all requests are answered, and no order is going to expire. */
  synchronized boolean isSettled() {
    return unanswered.isEmpty() && expiring.stream().noneMatch(open::containsKey);
  }

  synchronized Reconciler.ClientView view() {
    return new Reconciler.ClientView(
        session.getSenderCompID(), Set.copyOf(requests), List.copyOf(reports));
  }

  @Override
  public synchronized void onLogon(final SessionID id) {
    logons++;
  }

  @Override
  public synchronized void onLogout(final SessionID id) {
    logouts++;
  }

  @Override
  public void toAdmin(final Message message, final SessionID id) {
    if (type(message).equals(MsgType.LOGON)) {
      message.setString(Password.FIELD, Venue.password(number));
    }
    fromAdmin(message, id);
  }

  /** A Reject from this side means that a message of the gateway violates the dictionary. */
  @Override
  public void fromAdmin(final Message message, final SessionID id) {
    if (type(message).equals(MsgType.REJECT) || type(message).equals(MsgType.LOGOUT)) {
      onUnexpected(message);
    }
  }

  @Override
  public synchronized void fromApp(final Message message, final SessionID id) {
    try {
      final Report report = parse(message);
      if (report.type() != ExecType.STATUS) {
        onReport(report);
      }
    } catch (final FieldNotFound | RuntimeException e) {
      onUnexpected(message);
    }
  }

  private synchronized void onUnexpected(final Message message) {
    problems.add("unexpected FIX message " + message.toString().replace('\001', '|'));
  }

  private void onReport(final Report report) {
    reports.add(report);
    if (report.isResponse() && unanswered.remove(report.id())) {
      log(Kind.REPLY, report.id(), report.type().name());
    }
    final Order order = report.order();
    if (order != null) {
      open.compute(order.orderId(), (orderId, old) -> order.leaves() > 0 ? report : null);
      if (goodTillDate.remove(report.id())) {
        expiring.add(order.orderId());
      } else if (report.type() == ExecType.REPLACED) {
        expiring.remove(order.orderId());
      }
    }
  }

  private synchronized Message nextRequest() {
    if (unanswered.size() >= MAX_UNANSWERED) {
      return null;
    }
    final Message request = new Message();
    final String id = Integer.toString(requests.size() + 1);
    request.setString(ClOrdID.FIELD, id);
    final int kind = open.isEmpty() ? 100 : random.nextInt(100);
    if (kind >= 45) {
      newOrder(request, id);
    } else {
      final Report target =
          open.ceilingEntry(random.nextLong(open.firstKey(), open.lastKey() + 1)).getValue();
      request.setString(Symbol.FIELD, target.order().symbol());
      request.setChar(SIDE, target.order().side() == Side.BUY ? '1' : '2');
      if (kind < 5) {
        // The gateway's own answers use sequence numbers between those of the reports.
        request.getHeader().setString(MsgType.FIELD, MsgType.ORDER_STATUS_REQUEST);
        request.setString(ClOrdID.FIELD, target.id());
        return request;
      }
      request.setString(OrigClOrdID.FIELD, target.id());
      request.getHeader().setString(MsgType.FIELD, MsgType.ORDER_CANCEL_REQUEST);
      if (kind < 25) {
        request.getHeader().setString(MsgType.FIELD, MsgType.ORDER_CANCEL_REPLACE_REQUEST);
        setTerms(request, target.order().side());
      }
    }
    request.setUtcTimeStamp(TransactTime.FIELD, LocalDateTime.now(ZoneOffset.UTC));
    requests.add(id);
    unanswered.add(id);
    log(Kind.COMMAND, id, type(request));
    return request;
  }

  private void newOrder(final Message request, final String id) {
    final Side side = random.nextBoolean() ? Side.BUY : Side.SELL;
    request.getHeader().setString(MsgType.FIELD, MsgType.ORDER_SINGLE);
    request.setString(Symbol.FIELD, Venue.SYMBOLS.get(random.nextInt(Venue.SYMBOLS.size())));
    request.setChar(SIDE, side == Side.BUY ? '1' : '2');

    setTerms(request, side);
    switch (random.nextInt(16)) {
      case 0 -> request.setChar(TimeInForce.FIELD, TimeInForce.IMMEDIATE_OR_CANCEL);
      case 1 -> request.setChar(TimeInForce.FIELD, TimeInForce.FILL_OR_KILL);
      case 2 -> request.setString(ExecInst.FIELD, "6");
      case 3 -> {
        request.setChar(OrdType.FIELD, OrdType.MARKET);
        request.removeField(Price.FIELD);
        request.setInt(OrderQty.FIELD, 1 + random.nextInt(500));
      }
      case 4, 5 -> {
        request.setChar(TimeInForce.FIELD, TimeInForce.GOOD_TILL_DATE);
        request.setUtcTimeStamp(ExpireTime.FIELD, LocalDateTime.now(ZoneOffset.UTC).plusSeconds(2));
        goodTillDate.add(id);
      }
      default -> {}
    }
  }

  private void setTerms(final Message request, final Side side) {
    final long distance = Venue.TICK * (random.nextInt(12) - 3);
    request.setChar(OrdType.FIELD, OrdType.LIMIT);
    request.setChar(TimeInForce.FIELD, TimeInForce.GOOD_TILL_CANCEL);
    request.setString(
        Price.FIELD, Prices.format(Venue.MIDDLE + (side == Side.BUY ? -distance : distance)));
    request.setInt(OrderQty.FIELD, 1 + random.nextInt(100));
  }

  private void log(final Kind kind, final String id, final String text) {
    history.append(
        new ClientHistories.Event(System.nanoTime(), number, kind, Long.parseLong(id), 0, text)
            .format());
  }

  private static Report parse(final Message message) throws FieldNotFound {
    final String id = message.getString(ClOrdID.FIELD);
    if (type(message).equals(MsgType.ORDER_CANCEL_REJECT)) {
      return new Report(0, ExecType.CANCEL_REJECTED, id, true, null, null);
    }
    final long sequence = Long.parseLong(message.getString(ExecID.FIELD));
    final ExecType type = TYPES.get(message.getChar(quickfix.field.ExecType.FIELD));
    if (type.equals(ExecType.REJECTED) || type == ExecType.STATUS) {
      return new Report(sequence, type, id, true, null, null);
    }
    final Order order =
        new Order(
            message.getInt(OrderID.FIELD),
            message.getString(Symbol.FIELD),
            message.getChar(SIDE) == '1' ? Side.BUY : Side.SELL,
            STATUSES.get(message.getChar(OrdStatus.FIELD)),
            message.isSetField(Price.FIELD) ? Prices.toUnits(message.getDecimal(Price.FIELD)) : 0,
            message.getInt(OrderQty.FIELD),
            message.getInt(CumQty.FIELD),
            message.getInt(LeavesQty.FIELD));
    final Fill fill =
        type == ExecType.TRADE
            ? new Fill(
                message.getInt(SecondaryExecID.FIELD),
                Prices.toUnits(message.getDecimal(LastPx.FIELD)),
                message.getInt(LastQty.FIELD))
            : null;
    final boolean isResponse = type == ExecType.NEW || message.isSetField(OrigClOrdID.FIELD);
    return new Report(sequence, type, id, isResponse, order, fill);
  }

  private static String type(final Message message) {
    return message.getHeader().getOptionalString(MsgType.FIELD).orElse("");
  }
}
