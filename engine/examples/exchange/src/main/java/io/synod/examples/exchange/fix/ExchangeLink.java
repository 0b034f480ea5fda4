package io.synod.examples.exchange.fix;

import io.synod.api.ReadConsistency;
import io.synod.client.ClientContext;
import io.synod.examples.exchange.client.ExchangeClient;
import io.synod.examples.exchange.client.ExchangeCommands;
import io.synod.examples.exchange.client.ExchangeListener;
import io.synod.examples.exchange.codec.AccountStateDecoder;
import io.synod.examples.exchange.codec.ExecutionReportDecoder;
import io.synod.examples.exchange.codec.MessageHeaderDecoder;
import io.synod.examples.exchange.codec.MessageHeaderEncoder;
import io.synod.examples.exchange.codec.PipelinedEncoder;
import io.synod.examples.exchange.codec.Reason;
import io.synod.examples.exchange.codec.ResultDecoder;
import io.synod.examples.exchange.protocol.ClientOrderId;
import io.synod.examples.exchange.protocol.Messages;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.TimeUnit;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import quickfix.FieldNotFound;
import quickfix.Message;
import quickfix.Session;
import quickfix.field.BodyLength;
import quickfix.field.MsgSeqNum;
import quickfix.field.PossDupFlag;

/**
 * The Synod session behind one FIX connection. It exists from the Logon to the disconnection, so
 * the reports of a client that is logged out wait in the replicated state.
 *
 * <p>Commands are pipelined. Each names its predecessor, so the exchange refuses all that follow a
 * refused one, and the link sends them again. A request that the gateway answers itself holds back
 * the later ones, which keeps the responses in order.
 */
final class ExchangeLink implements ExchangeListener, AutoCloseable {
  private static final int MAX_IN_FLIGHT = 256;
  private static final long RETRY_NS = TimeUnit.MILLISECONDS.toNanos(1);
  private static final long RATE_RETRY_NS = TimeUnit.MILLISECONDS.toNanos(20);

  /** An acknowledgement is a command, which would otherwise delay each following request. */
  private static final long ACKNOWLEDGE_NS = TimeUnit.MILLISECONDS.toNanos(2);

  /** Creates the response to a request from its outcome. */
  interface Answer<T> {
    Message to(T outcome) throws FieldNotFound;
  }

  private static final class Request {
    int sequence;
    int length;
    boolean isResent;

    /** The command or the query, or null if the request needs neither. */
    byte[] bytes;

    boolean isQuery;

    /** Is null if the reports are the only response. */
    Answer<Request> answer;

    Reason reason;
    ExecutionReportDecoder order;

    /** The report that must be sent before the request is complete. */
    long lastReport;
  }

  // A request moves from waiting to inFlight, and then to decided or, through refused, back.
  private final Deque<Request> waiting = new ArrayDeque<>();
  private final Deque<Request> inFlight = new ArrayDeque<>();
  private final Deque<Request> refused = new ArrayDeque<>();
  private final Deque<Request> decided = new ArrayDeque<>();
  private final ExchangeCommands queries = new ExchangeCommands();
  private final MessageHeaderDecoder header = new MessageHeaderDecoder();
  private final ExpandableArrayBuffer buffer = new ExpandableArrayBuffer();
  private final PipelinedEncoder prefix =
      new PipelinedEncoder().wrapAndApplyHeader(buffer, 0, new MessageHeaderEncoder());
  private final Session session;
  private final SessionStore store;
  private final Duration timeout;
  private final ExchangeClient client;
  private Request current;
  private int queuedBytes;
  private int maxWindow;
  private int window;
  private long delivered;
  private long stored;
  private long acknowledged;
  private long progressNs = System.nanoTime();
  private long retryNs = progressNs;
  private long acknowledgeNs = progressNs;
  private boolean isClosed;

  /**
   * Connects to the cluster, and checks that the store matches the account's state.
   *
   * @param isFirstMessage is true if the Logon has MsgSeqNum 1.
   */
  ExchangeLink(
      final Session session,
      final SessionStore store,
      final ClientContext context,
      final Duration timeout,
      final boolean isFirstMessage) {
    this.session = session;
    this.store = store;
    this.timeout = timeout;
    context.maxInFlightBytes(256 * 1024).queryTimeoutMs(timeout.toMillis());
    client = ExchangeClient.connect(context, ExchangeClient.OLDEST, this);
    try {
      checkStore(isFirstMessage);
    } catch (final RuntimeException e) {
      client.close();
      throw e;
    }
  }

  /** Names the request to which the next call refers, and returns its request id. */
  long begin(final Message request) throws FieldNotFound {
    final Message.Header fields = request.getHeader();
    current = new Request();
    current.sequence = fields.getInt(MsgSeqNum.FIELD);
    current.length = fields.getInt(BodyLength.FIELD);
    current.isResent = fields.isSetField(PossDupFlag.FIELD) && fields.getBoolean(PossDupFlag.FIELD);
    return requestId(current);
  }

  /** Queues a command whose reports are its response. */
  void execute(final ExchangeCommands command) {
    add(command.toBytes(), null);
  }

  /** Queues a command that is answered after its reports. */
  void execute(final ExchangeCommands command, final Answer<Reason> answer) {
    add(command.toBytes(), request -> answer.to(request.reason));
  }

  /** Queues a query for the state of an order, which is null if the order is unknown. */
  void find(final ClientOrderId id, final Answer<ExecutionReportDecoder> answer) {
    queries.orderQuery(id);
    current.isQuery = true;
    add(queries.toBytes(), request -> answer.to(request.order));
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
    final Deque<Request> unsent = refused.isEmpty() && inFlight.isEmpty() ? waiting : inFlight;
    final Request oldest =
        (!decided.isEmpty() ? decided : refused.isEmpty() ? unsent : refused).peek();
    return oldest == null ? next : oldest.sequence;
  }

  /** Declares that all reports so far are durable, so that they can be acknowledged. */
  void onStored() {
    stored = delivered;
  }

  /** Runs one duty cycle, and returns the amount of work. */
  int poll() {
    final long nowNs = System.nanoTime();
    if (nowNs - acknowledgeNs >= 0 || window < maxWindow || stored - acknowledged > maxWindow / 2) {
      acknowledged = stored;
      client.acknowledge(stored);
      acknowledgeNs = nowNs + ACKNOWLEDGE_NS;
    }
    int work = 0;
    while (nowNs - retryNs >= 0 && offerNext()) {
      work++;
    }
    work += client.poll();
    if (queuedBytes > 0 && nowNs - progressNs > timeout.toNanos()) {
      throw new IllegalStateException(
          window == 1 ? "the exchange keeps refusing a request" : "the exchange is unavailable");
    }
    return work;
  }

  @Override
  public void onReport(final ExecutionReportDecoder report) {
    if (report.sequence() > store.lastReport()) {
      session.send(Outbound.of(report));
      store.reported(report.sequence());
    }
    delivered = report.sequence();
    progressNs = inFlight.isEmpty() ? System.nanoTime() : progressNs;
    complete();
  }

  @Override
  public void onResult(final long sequence, final ResultDecoder result) {
    final Request request = inFlight.element();
    final Reason reason = result.reason();
    final boolean isRefused =
        reason == Reason.REPORT_BACKLOG
            || reason == Reason.RATE_LIMIT
            || reason == Reason.OUT_OF_ORDER;
    if (reason == Reason.UNKNOWN_ACCOUNT || reason == Reason.MALFORMED) {
      throw new IllegalStateException("the exchange has refused a request: " + reason);
    } else if (reason == Reason.DUPLICATE_REQUEST && !request.isResent) {
      // Otherwise the client would resend the request, which would then be dropped silently.
      store.begin(SessionStore.NO_EPOCH, store.lastReport());
      throw new IllegalStateException(
          "the account has used this request id: use one gateway for an account, and log on with"
              + " ResetSeqNumFlag=Y");
    }
    request.reason = reason;
    request.lastReport = result.lastSequence();
    if (isRefused || !refused.isEmpty()) {
      // A late command of the previous connection can have closed the gap before this one.
      request.isResent |= !isRefused;
      if (refused.isEmpty()) {
        retryNs = System.nanoTime() + (reason == Reason.RATE_LIMIT ? RATE_RETRY_NS : RETRY_NS);
      }
      refused.add(inFlight.remove());
      window = 1;
    } else {
      window = Math.min(window + 1, maxWindow);
      decide(inFlight.remove());
    }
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

  /** Ends the Synod session, after an attempt to acknowledge the stored reports. */
  @Override
  public void close() {
    if (!isClosed) {
      isClosed = true;
      try (client) {
        queries.acknowledge(stored);
        client.offer(queries);
      }
    }
  }

  private void add(final byte[] bytes, final Answer<Request> answer) {
    progressNs = queuedBytes == 0 ? System.nanoTime() : progressNs;
    current.bytes = bytes;
    current.answer = answer;
    queuedBytes += current.length;
    waiting.add(current);
  }

  private boolean offerNext() {
    while (inFlight.isEmpty() && !refused.isEmpty()) {
      waiting.addFirst(refused.removeLast());
    }
    final Request next = waiting.peek();
    final Request previous = (inFlight.isEmpty() ? decided : inFlight).peekLast();
    if (next == null
        || !refused.isEmpty()
        || inFlight.size() >= window
        || (previous != null && (previous.answer != null || next.isQuery || next.bytes == null))) {
      return false;
    }
    if (next.bytes == null) {
      decide(waiting.remove());
      return true;
    }
    final int start = inFlight.isEmpty() ? Messages.PIPELINED_LENGTH : 0;
    final int length = Messages.PIPELINED_LENGTH + next.bytes.length - start;
    prefix.previousRequestId(inFlight.isEmpty() ? 0 : requestId(previous));
    buffer.putBytes(Messages.PIPELINED_LENGTH, next.bytes);
    final long result =
        next.isQuery
            ? client.synod().offerQuery(buffer, start, length, ReadConsistency.LINEARIZABLE)
            : client.synod().offer(buffer, start, length);
    return result > 0 && inFlight.add(waiting.remove());
  }

  private void decide(final Request request) {
    progressNs = System.nanoTime();
    decided.add(request);
    complete();
  }

  private void complete() {
    while (!decided.isEmpty() && decided.peek().lastReport <= store.lastReport()) {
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
    // The reports of one window are acknowledged while the next two are in flight.
    window = maxWindow = Math.max(2, Math.min(account.maxReports() / 3, MAX_IN_FLIGHT));
    final int usedEpoch = (int) (account.lastRequestId() >>> Integer.SIZE);
    final long discarded = account.firstSequence() - 1;
    final long last = store.lastReport();
    final boolean isContiguous = last >= discarded && last <= account.lastSequence();
    if (store.epoch() == SessionStore.NO_EPOCH && (isFirstMessage || usedEpoch == 0)) {
      store.begin(Math.addExact(usedEpoch, 1), isContiguous ? last : discarded);
    } else if (store.epoch() < usedEpoch || !isContiguous) {
      // Continuing could enter resent orders twice, or skip reports.
      throw new IllegalStateException(
          "the gateway's message store is lost or out of date: reconcile your orders, and log on"
              + " with ResetSeqNumFlag=Y");
    }
  }
}
