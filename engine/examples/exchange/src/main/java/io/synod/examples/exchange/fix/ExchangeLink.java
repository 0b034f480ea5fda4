package io.synod.examples.exchange.fix;

import io.synod.api.ReadConsistency;
import io.synod.client.ClientContext;
import io.synod.client.HistoryChangedException;
import io.synod.examples.exchange.client.ExchangeClient;
import io.synod.examples.exchange.client.ExchangeCommands;
import io.synod.examples.exchange.client.ExchangeListener;
import io.synod.examples.exchange.client.ReportPosition;
import io.synod.examples.exchange.codec.AccountStateDecoder;
import io.synod.examples.exchange.codec.CancelOrderEncoder;
import io.synod.examples.exchange.codec.ExecutionReportDecoder;
import io.synod.examples.exchange.codec.MessageHeaderDecoder;
import io.synod.examples.exchange.codec.Reason;
import io.synod.examples.exchange.codec.ResultDecoder;
import io.synod.examples.exchange.protocol.ClientOrderId;
import io.synod.examples.exchange.protocol.Messages;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.Map;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import quickfix.FieldNotFound;
import quickfix.Message;
import quickfix.Session;
import quickfix.field.BodyLength;
import quickfix.field.ClOrdID;
import quickfix.field.MsgSeqNum;
import quickfix.field.OrigClOrdID;
import quickfix.field.PossDupFlag;
import quickfix.field.PossResend;

/**
 * The Synod session behind one FIX connection. It exists from the Logon to the disconnection, so
 * the reports of a client that is logged out wait in the event feed.
 *
 * <p>Commands are pipelined. A request that the gateway answers itself holds back the later ones,
 * which keeps the responses in order. A request beyond the account's message rate is rejected, so
 * that no cancel has to wait behind it.
 */
final class ExchangeLink implements ExchangeListener, AutoCloseable {
  private static final int MAX_IN_FLIGHT = 256;
  private static final int MAX_THROTTLED_IDS = 1 << 14;

  /** A cancel and a replace have the field at the same place. */
  private static final int ORIG_ID_OFFSET =
      Messages.HEADER_LENGTH + CancelOrderEncoder.origClientOrderIdEncodingOffset();

  private static final String RECONCILE =
      ": reconcile your orders, and log on with ResetSeqNumFlag=Y";

  /** Creates the response to a request from its outcome. */
  interface Answer<T> {
    Message to(T outcome) throws FieldNotFound;
  }

  private static final class Request {
    Message message;
    String origId;
    int sequence;
    int length;
    boolean isResent;

    /** The command or the query, or null if the request needs neither. */
    UnsafeBuffer bytes;

    boolean isQuery;

    /** Is null if the reports are the only response. */
    Answer<Request> answer;

    Reason reason;
    ExecutionReportDecoder order;

    /** The report that must be sent before the request is complete. */
    long lastReport;
  }

  // A request moves from waiting to inFlight, and then to decided.
  private final Deque<Request> waiting = new ArrayDeque<>();
  private final Deque<Request> inFlight = new ArrayDeque<>();
  private final Deque<Request> decided = new ArrayDeque<>();

  /** Maps the ClOrdIDs of recently throttled replaces to the ids that they named. */
  private final Map<String, String> throttledIds = new LinkedHashMap<>();

  private final ExchangeCommands queries = new ExchangeCommands();
  private final MessageHeaderDecoder header = new MessageHeaderDecoder();
  private final Session session;
  private final SessionStore store;
  private final Duration timeout;
  private final ExchangeClient client;
  private Request current;
  private int queuedBytes;
  private boolean isOutputPaused;
  private long progressNs = System.nanoTime();

  /** The account's state at the Logon, which no earlier connection can change any more. */
  private long usedRequestId;

  private long lastSequence;

  /** True if the client may have received the reports of that state before its reset. */
  private boolean mayRepeat;

  /**
   * True while an answer of the gateway is not durable. After a crash a throttled request would be
   * resent, and the exchange would ignore it if a later one had been entered.
   */
  private boolean isAnswerUnstored;

  /**
   * Connects to the cluster, and checks that the store matches the account's state.
   *
   * @param isFirstMessage is true if the Logon has MsgSeqNum 1.
   */
  ExchangeLink(
      final Session session,
      final SessionStore store,
      final ClientContext context,
      final SessionOptions options,
      final boolean isFirstMessage) {
    this.session = session;
    this.store = store;
    timeout = options.clusterTimeout();
    context.maxInFlightBytes(256 * 1024).queryTimeoutMs(timeout.toMillis());
    client = ExchangeClient.connect(context, store.reports(), this);
    try {
      queries.supersede();
      client.synod().call(queries.buffer(), 0, queries.length(), timeout);
      checkStore(isFirstMessage);
      queries.setDayEnd(options.dayEnd().toSecondOfDay());
      client.synod().call(queries.buffer(), 0, queries.length(), timeout);
    } catch (final RuntimeException e) {
      client.close();
      throw e;
    }
  }

  /** Names the request to which the next call refers, and returns its request id. */
  long begin(final Message request) throws FieldNotFound {
    final Message.Header fields = request.getHeader();
    current = new Request();
    current.message = request;
    current.sequence = fields.getInt(MsgSeqNum.FIELD);
    current.length = fields.getInt(BodyLength.FIELD);
    current.isResent = fields.isSetField(PossDupFlag.FIELD) && fields.getBoolean(PossDupFlag.FIELD);
    return requestId(current);
  }

  /** Queues a command whose reports are its response. */
  void execute(final ExchangeCommands command) {
    add(command, null);
  }

  /** Queues a command that is answered after its reports. */
  void execute(final ExchangeCommands command, final Answer<Reason> answer) {
    add(command, request -> answer.to(request.reason));
  }

  /** Queues a query for the state of an order, which is null if the order is unknown. */
  void find(final ClientOrderId id, final Answer<ExecutionReportDecoder> answer) {
    queries.orderQuery(id);
    current.isQuery = true;
    add(queries, request -> answer.to(request.order));
  }

  /** Queues a response that does not depend on the exchange. */
  void send(final Message response) {
    add(null, request -> response);
  }

  /** Returns the size of the incomplete requests. */
  int queuedBytes() {
    return queuedBytes;
  }

  /** Returns the MsgSeqNum of the oldest incomplete request, or the argument if there is none. */
  int oldestRequest(final int next) {
    final Request oldest =
        (!decided.isEmpty() ? decided : inFlight.isEmpty() ? waiting : inFlight).peek();
    return oldest == null ? next : oldest.sequence;
  }

  /** Declares that all responses so far are durable. */
  void onStored() {
    isAnswerUnstored = false;
  }

  /**
   * Pauses or resumes all reports and responses. Orders and cancels are still sent, unless they
   * follow a request that the gateway must answer itself.
   */
  void pauseOutput(final boolean isPaused) {
    isOutputPaused = isPaused;
    client.pauseReports(isPaused);
    if (isPaused) {
      progressNs = System.nanoTime();
    }
  }

  /** Runs one duty cycle, and returns the amount of work. */
  int poll() {
    int work = 0;
    while (offerNext()) {
      work++;
    }
    try {
      work += client.poll();
    } catch (final HistoryChangedException e) {
      throw onReportsVoid(
          "the exchange may have lost reports that were sent, after event " + e.lastSafeEvent());
    }
    final ReportPosition position = client.position();
    if (!position.equals(store.reports())) {
      advance(position);
    }
    complete();
    if (queuedBytes > 0 && System.nanoTime() - progressNs > timeout.toNanos()) {
      throw new IllegalStateException("the exchange is unavailable");
    }
    return work;
  }

  @Override
  public void onReport(final ExecutionReportDecoder report) {
    final Outbound message = Outbound.of(report);
    if (mayRepeat && report.sequence() <= lastSequence) {
      message.getHeader().setBoolean(PossResend.FIELD, true);
    }
    session.send(message);
    advance(
        new ReportPosition(report.sequence(), report.eventNumber(), client.position().historyId()));
  }

  private void advance(final ReportPosition position) {
    store.reported(position);
    if (inFlight.isEmpty()) {
      progressNs = System.nanoTime();
    }
    complete();
  }

  /** The client must notice the loss, so it can continue only after a reset. */
  @Override
  public void onLost(final long from, final long through) {
    store.reported(
        new ReportPosition(through, client.position().event(), client.position().historyId()));
    store.begin(SessionStore.NO_EPOCH);
    throw new IllegalStateException(
        String.format(
            "the exchange no longer has the reports with ExecID %s to %s%s",
            from, through, RECONCILE));
  }

  @Override
  public void onResult(final long sequence, final ResultDecoder result) {
    final Request request = inFlight.element();
    final Reason reason = result.reason();
    if (reason == Reason.UNKNOWN_ACCOUNT || reason == Reason.MALFORMED) {
      throw new IllegalStateException("the exchange has refused a request: " + reason);
    } else if (reason == Reason.DUPLICATE_REQUEST) {
      // Otherwise the client would resend the request, which would then be dropped silently.
      store.begin(SessionStore.NO_EPOCH);
      throw new IllegalStateException(
          "the account has used this request id: use one gateway for an account, and log on with"
              + " ResetSeqNumFlag=Y");
    }
    request.reason = reason;
    request.lastReport = result.lastSequence();
    decide(inFlight.remove());
  }

  @Override
  public void onQueryResult(
      final long number, final DirectBuffer reply, final int offset, final int length) {
    final Request request = inFlight.remove();
    if (header.wrap(reply, offset).templateId() == ExecutionReportDecoder.TEMPLATE_ID) {
      final UnsafeBuffer copy = new UnsafeBuffer(new byte[length]);
      copy.putBytes(0, reply, offset, length);
      request.order = new ExecutionReportDecoder().wrapAndApplyHeader(copy, 0, header);
      request.lastReport = request.order.sequence();
    }
    decide(request);
  }

  @Override
  public void onQueryRejected(final long number, final String reason) {
    throttle(inFlight.element());
    isAnswerUnstored = true;
    decide(inFlight.remove());
  }

  /** Ends the Synod session. */
  @Override
  public void close() {
    client.close();
  }

  private void add(final ExchangeCommands command, final Answer<Request> answer) {
    if (queuedBytes == 0) {
      progressNs = System.nanoTime();
    }
    if (current.isResent && !current.isQuery && requestId(current) <= usedRequestId) {
      current.lastReport = lastSequence;
    } else if (command != null) {
      current.bytes = new UnsafeBuffer(command.toBytes());
    }
    current.answer = answer;
    queuedBytes += current.length;
    waiting.add(current);
  }

  private boolean offerNext() {
    final Request next = waiting.peek();
    if (next == null) {
      return false;
    }
    if (next.bytes != null) {
      skipThrottledIds(next);
      if (client.isThrottled(next.bytes, next.bytes.capacity())) {
        throttle(next);
      }
    }
    final Request previous = (inFlight.isEmpty() ? decided : inFlight).peekLast();
    if (inFlight.size() >= MAX_IN_FLIGHT
        || (previous != null && (previous.answer != null || next.isQuery || next.bytes == null))) {
      return false;
    }
    if (next.bytes == null) {
      isAnswerUnstored = true;
      decide(waiting.remove());
      return true;
    }
    if (isAnswerUnstored || client.offer(next.bytes, next.bytes.capacity()) < 0) {
      return false;
    }
    // The client may use a rejected id again.
    next.message
        .getOptionalString(ClOrdID.FIELD)
        .filter(id -> !next.isQuery)
        .ifPresent(throttledIds::remove);
    return inFlight.add(waiting.remove());
  }

  private void throttle(final Request request) {
    request.bytes = null;
    request.answer = throttled -> Outbound.businessReject(throttled.message, "RATE_LIMIT");
    if (request.origId != null) {
      throttledIds.put(request.message.getOptionalString(ClOrdID.FIELD).orElse(""), request.origId);
    }
    if (throttledIds.size() > MAX_THROTTLED_IDS) {
      throttledIds.remove(throttledIds.keySet().iterator().next());
    }
  }

  /** A pipelined request may name its order by the id of a replace that the exchange never saw. */
  private void skipThrottledIds(final Request request) {
    final String named = request.message.getOptionalString(OrigClOrdID.FIELD).orElse(null);
    if (named != null && !request.isQuery) {
      request.origId = throttledIds.getOrDefault(named, named);
      ClientOrderId.of(request.origId).write(request.bytes, ORIG_ID_OFFSET);
    }
  }

  private void decide(final Request request) {
    progressNs = System.nanoTime();
    decided.add(request);
    complete();
  }

  private void complete() {
    while (!isOutputPaused
        && !decided.isEmpty()
        && decided.peek().lastReport <= store.reports().sequence()) {
      final Request request = decided.peek();
      try {
        if (request.answer != null) {
          session.send(request.answer.to(request));
        }
      } catch (final FieldNotFound e) {
        throw new IllegalStateException("a request lacks tag " + e.field, e);
      }
      queuedBytes -= decided.remove().length;
    }
  }

  /** A request that is resent has the same request id, so the exchange applies it only once. */
  private long requestId(final Request request) {
    return (long) store.epoch() << Integer.SIZE | request.sequence;
  }

  /** The client must notice the loss, and after its reset it gets all reports again. */
  private IllegalStateException onReportsVoid(final String cause) {
    store.reported(ReportPosition.OLDEST);
    store.begin(SessionStore.NO_EPOCH);
    return new IllegalStateException(cause + RECONCILE);
  }

  private void checkStore(final boolean isFirstMessage) {
    queries.accountQuery("");
    final DirectBuffer reply =
        client
            .synod()
            .query(queries.buffer(), 0, queries.length(), ReadConsistency.LINEARIZABLE, timeout);
    if (header.wrap(reply, 0).templateId() != AccountStateDecoder.TEMPLATE_ID) {
      throw new IllegalStateException("the operator has not defined this account");
    }
    final AccountStateDecoder account =
        new AccountStateDecoder().wrapAndApplyHeader(reply, 0, header);
    usedRequestId = account.lastRequestId();
    lastSequence = account.lastSequence();
    final int usedEpoch = (int) (usedRequestId >>> Integer.SIZE);
    if (store.reports().sequence() > account.lastSequence()
        || store.reports().event() > account.lastEvent()) {
      throw onReportsVoid("the exchange has lost reports that were sent");
    } else if (store.epoch() == SessionStore.NO_EPOCH && (isFirstMessage || usedEpoch == 0)) {
      store.begin(Math.addExact(usedEpoch, 1));
      mayRepeat = usedEpoch > 0;
    } else if (store.epoch() < usedEpoch) {
      // Continuing could enter resent orders twice.
      throw new IllegalStateException(
          "the gateway's message store is lost or out of date" + RECONCILE);
    }
  }
}
