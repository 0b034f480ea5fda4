package io.synod.examples.exchange.fix;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import org.agrona.CloseHelper;
import org.agrona.concurrent.BackoffIdleStrategy;
import org.agrona.concurrent.IdleStrategy;
import org.apache.mina.core.session.AbstractIoSession;
import org.apache.mina.core.session.IoSession;
import quickfix.FieldNotFound;
import quickfix.IncorrectDataFormat;
import quickfix.IncorrectTagValue;
import quickfix.InvalidMessage;
import quickfix.Message;
import quickfix.MessageUtils;
import quickfix.RejectLogon;
import quickfix.Responder;
import quickfix.Session;
import quickfix.UnsupportedMessageType;
import quickfix.field.BeginSeqNo;
import quickfix.field.HeartBtInt;
import quickfix.field.MsgSeqNum;
import quickfix.field.MsgType;
import quickfix.field.NewSeqNo;
import quickfix.field.Password;
import quickfix.field.ResetSeqNumFlag;
import quickfix.field.Text;
import quickfix.fix44.Logout;

/**
 * An authenticated connection, which runs on its session's thread. Each duty cycle passes the
 * waiting input to QuickFIX/J, polls the exchange, commits the output to the store, and sends what
 * the client can take. A cycle needs one fsync, so the batches grow with the load.
 *
 * <p>Any failure ends the connection, and the next Logon recovers as it does after a crash.
 */
final class FixConnection implements Responder {
  /** Bounds each of the unread input and the requests that wait for the exchange, in bytes. */
  static final int MAX_QUEUED_BYTES = 256 * 1024;

  /**
   * Bounds the bytes that follow sequence gaps during one connection. QuickFIX/J keeps a message
   * until its gap is filled, and one that is skipped until the connection ends.
   */
  static final int MAX_AHEAD_BYTES = 256 * 1024;

  private static final String STORE_NEARLY_FULL =
      "the message store is nearly full: first log on without a reset and fetch the messages that"
          + " you have missed, and then empty the store with ResetSeqNumFlag=Y";
  private static final String STORE_FULL =
      "the message store is full: log on with ResetSeqNumFlag=Y, and reconcile your orders";

  private static final int MESSAGES_PER_CYCLE = 128;
  private static final int IDLE_YIELDS = 100;
  private static final long MIN_PARK_NS = TimeUnit.MICROSECONDS.toNanos(50);
  private static final long MAX_PARK_NS = TimeUnit.MILLISECONDS.toNanos(1);
  private static final long PATIENCE_NS = TimeUnit.SECONDS.toNanos(1);

  private final Queue<String> input = new ConcurrentLinkedQueue<>();
  private final AtomicInteger inputBytes = new AtomicInteger();
  private final IdleStrategy idle =
      new BackoffIdleStrategy(0, IDLE_YIELDS, MIN_PARK_NS, MAX_PARK_NS);
  private final FixSession owner;
  private final Session session;
  private final SessionStore store;
  private final IoSession socket;

  private volatile Thread thread;
  private volatile String inputError;
  private volatile boolean isDisconnected;
  private volatile boolean isResuming;
  private StoreSender sender;
  private ExchangeLink link;
  private Requests requests;
  private long storeLimit = Long.MAX_VALUE;
  private long openNs = System.nanoTime();
  private int aheadBytes;

  /**
   * True from a Logon until the client's next message, which is its ResendRequest if it has one.
   */
  private boolean mayRequestResend;

  FixConnection(final FixSession owner, final IoSession socket) {
    this.owner = owner;
    this.socket = socket;
    session = owner.engine();
    store = owner.store;
    sender = new StoreSender(session, store, socket);
  }

  /** Queues a message, on an I/O thread. TCP holds back a client that sends too fast. */
  void offer(final String message) {
    if (inputError == null && !isDisconnected) {
      isResuming = false;
      input.add(message);
      if (inputBytes.addAndGet(message.length()) > MAX_QUEUED_BYTES) {
        socket.suspendRead();
      }
      LockSupport.unpark(thread);
    }
  }

  /** Ends the connection after the messages that have already been queued. */
  void refuseInput(final String reason) {
    inputError = reason;
  }

  boolean isOpen() {
    return !isDisconnected && !socket.isClosing();
  }

  /** Only wakes the thread, because the message is sent from the store after the next commit. */
  @Override
  public boolean send(final String message) {
    if (!Thread.currentThread().equals(thread)) {
      LockSupport.unpark(thread);
    }
    return true;
  }

  @Override
  public void disconnect() {
    isDisconnected = true;
  }

  @Override
  public String getRemoteAddress() {
    return Objects.toString(socket.getRemoteAddress());
  }

  /** Serves the connection from its Logon to its end. */
  void run(final Message logon) {
    thread = Thread.currentThread();
    try {
      try {
        logOn(logon);
        serve();
      } catch (final IOException | RuntimeException e) {
        logOut(e instanceof quickfix.RuntimeError && e.getCause() != null ? e.getCause() : e);
      } finally {
        session.disconnect("the connection has ended", false);
      }
      commit();
      CloseHelper.quietClose(link);
      linger();
    } catch (final IOException | RuntimeException e) {
      owner.onErrorEvent(e.toString());
    } finally {
      CloseHelper.quietClose(link);
      store.rewind();
      input.clear();
      socket.closeNow();
    }
  }

  /** Handles a session-level message before QuickFIX/J answers it. */
  void onAdminMessage(final Message message) throws FieldNotFound, RejectLogon {
    switch (message.getHeader().getString(MsgType.FIELD)) {
      case MsgType.LOGON -> {
        Fields.checkLogon(message, owner.options);
        if (link != null) {
          return;
        }
        try {
          link = owner.connect(message.getHeader().getInt(MsgSeqNum.FIELD) == 1);
          requests = new Requests(owner.options, link);
        } catch (final RuntimeException e) {
          throw new RejectLogon(e.getMessage());
        }
      }
      case MsgType.LOGOUT -> awaitResponses();
      // The client may be testing the connection, so a failover must not delay the answer for long.
      case MsgType.TEST_REQUEST -> awaitResponses(PATIENCE_NS / 2);
      case MsgType.RESEND_REQUEST -> {
        // For 0, QuickFIX/J would store its gap fill as a new message.
        message.setInt(BeginSeqNo.FIELD, Math.max(1, message.getInt(BeginSeqNo.FIELD)));
        awaitResponses(PATIENCE_NS / 2);
      }
      // QuickFIX/J would do this itself, and then count from 1 to the new number.
      case MsgType.SEQUENCE_RESET ->
          store.setNextTargetMsgSeqNum(
              Math.max(store.getNextTargetMsgSeqNum(), message.getInt(NewSeqNo.FIELD)));
      default -> {}
    }
  }

  void onRequest(final Message request)
      throws FieldNotFound, IncorrectTagValue, UnsupportedMessageType {
    requests.handle(request, link.begin(request));
  }

  /** Queues a resend after everything that has been sent so far. */
  void onResendRequest(final int first, final int last) {
    commit();
    sender.resend(first, last);
  }

  /** Waits until all requests have been answered. */
  void awaitResponses() {
    awaitResponses(Long.MAX_VALUE);
  }

  private void awaitResponses(final long timeoutNs) {
    final long startNs = System.nanoTime();
    while (link != null && link.queuedBytes() > 0 && System.nanoTime() - startNs < timeoutNs) {
      idle.idle(doWork());
    }
  }

  private void logOn(final Message logon) throws IOException {
    store.commit();
    // The timer must not send a Heartbeat before the response.
    session.setHeartBeatInterval(0);
    session.setResponder(this);
    next(logon);
    commit();
    if (session.isLoggedOn()) {
      session.setHeartBeatInterval(
          Integer.parseInt(logon.getOptionalString(HeartBtInt.FIELD).orElse("0")));
      // After the first Logout, the client still has room to fetch what it has missed.
      storeLimit = isStoreNearlyFull() ? owner.options.maxStoreBytes() : warningBytes();
      mayRequestResend = true;
    } else {
      disconnect();
    }
  }

  /**
   * Handles a further Logon, with which a client resets the sequence numbers and stays connected.
   * The link is not polled meanwhile, so no report can come between the reset and its response.
   */
  private void reset(final Message logon) throws IOException {
    awaitResponses();
    commit();
    linger();
    final String password = owner.options.password();
    if (!logon.getOptionalString(ResetSeqNumFlag.FIELD).orElse("").equals("Y")
        || !logon.getHeader().getOptionalString(MsgSeqNum.FIELD).orElse("").equals("1")
        || !(password.isEmpty()
            || logon.getOptionalString(Password.FIELD).orElse("").equals(password))) {
      throw new IllegalStateException(
          "a further Logon needs ResetSeqNumFlag=Y, MsgSeqNum=1 and the Password");
    } else if (!sender.isDone()) {
      throw new IllegalStateException("read all messages before a reset");
    }
    // Without a responder, this only discards the messages that have waited behind a gap.
    session.setResponder(null);
    session.disconnect("the sequence numbers are reset", false);
    aheadBytes = 0;
    final int epoch = store.epoch();
    sender = new StoreSender(session, store, socket);
    logOn(logon);
    store.begin(Math.addExact(epoch, 1));
    commit();
  }

  private void serve() throws IOException {
    while (!isDisconnected) {
      final boolean isInputOver = inputError != null || socket.isClosing();
      if (isInputOver && input.isEmpty()) {
        awaitResponses();
        if (inputError != null) {
          throw new IllegalStateException(inputError);
        }
        return;
      }
      final int work = readInput();
      idle.idle(isDisconnected ? 1 : work + doWork());
    }
  }

  private int readInput() throws IOException {
    int count = 0;
    while (count < MESSAGES_PER_CYCLE
        && !isDisconnected
        && !input.isEmpty()
        && link.queuedBytes() < MAX_QUEUED_BYTES) {
      final String text = input.remove();
      inputBytes.addAndGet(-text.length());
      onMessage(text);
      count++;
    }
    if ((isResuming || socket.isReadSuspended()) && inputBytes.get() < MAX_QUEUED_BYTES / 2) {
      // The I/O thread can overwrite this update of its selector, so it is repeated until input
      // arrives. The flush wakes the selector.
      isResuming = true;
      socket.resumeRead();
      flush((AbstractIoSession) socket);
    }
    return count;
  }

  @SuppressWarnings("unchecked")
  private static void flush(final AbstractIoSession socket) {
    socket.getProcessor().flush(socket);
  }

  private void onMessage(final String text) throws IOException {
    owner.onIncoming(text);
    try {
      final Message message = MessageUtils.parse(session, text);
      final Message.Header header = message.getHeader();
      if (header.getOptionalString(MsgType.FIELD).orElse("").equals(MsgType.LOGON)) {
        reset(message);
        return;
      }
      if (sequence(message) > store.getNextTargetMsgSeqNum()) {
        aheadBytes += text.length();
      }
      if (aheadBytes > MAX_AHEAD_BYTES) {
        throw new IllegalStateException(
            "too many messages follow a sequence gap: answer the ResendRequest");
      }
      next(message);
      mayRequestResend = false;
    } catch (final InvalidMessage e) {
      owner.onErrorEvent("Invalid message: " + e.getMessage());
    }
  }

  private static int sequence(final Message message) {
    try {
      return Integer.parseInt(message.getHeader().getOptionalString(MsgSeqNum.FIELD).orElse("0"));
    } catch (final NumberFormatException e) {
      throw new IllegalStateException("a MsgSeqNum is not a number", e);
    }
  }

  private void next(final Message message) throws IOException {
    final int expected = store.getNextTargetMsgSeqNum();
    final boolean isExpected = sequence(message) == expected;
    try {
      session.next(message);
      final int next = store.getNextTargetMsgSeqNum();
      if (isDisconnected && !isExpected && next == expected + 1) {
        // QuickFIX/J counts an invalid Logon or BeginString in place of the missing message.
        store.setNextTargetMsgSeqNum(expected);
      }
    } catch (final FieldNotFound
        | RejectLogon
        | IncorrectDataFormat
        | IncorrectTagValue
        | UnsupportedMessageType
        | InvalidMessage e) {
      owner.onErrorEvent("Invalid message: " + e.getMessage());
    }
  }

  private int doWork() {
    // The requests of a client that has gone must not delay its cancel-on-disconnect for long.
    if (!socket.isClosing()) {
      openNs = System.nanoTime();
    }
    if (isDisconnected || (socket.isClosing() && System.nanoTime() - openNs > PATIENCE_NS)) {
      throw new IllegalStateException("the connection has ended");
    } else if (store.size() > storeLimit) {
      throw new IllegalStateException(
          store.size() > owner.options.maxStoreBytes() ? STORE_FULL : STORE_NEARLY_FULL);
    }
    // Only a reset empties a full store, so new reports must not fill it while older ones are
    // unread.
    link.pauseOutput(isStoreNearlyFull() && (mayRequestResend || !sender.isDone()));
    final int work = link.poll();
    commit();
    return work + sender.send();
  }

  private boolean isStoreNearlyFull() {
    return store.size() > warningBytes();
  }

  private long warningBytes() {
    return owner.options.maxStoreBytes() / 8 * 7;
  }

  /** Makes the output durable, together with the requests that it answers and its last report. */
  private void commit() {
    final int next = store.getNextTargetMsgSeqNum();
    store.received(link == null ? next : link.oldestRequest(next));
    sender.start();
    try {
      store.commit();
    } catch (final IOException e) {
      throw new UncheckedIOException(e);
    }
    if (link != null) {
      link.onStored();
    }
  }

  /** Sends a Logout with the reason, and disconnects without waiting for the response. */
  private void logOut(final Throwable cause) throws IOException {
    final String reason = Objects.toString(cause.getMessage(), cause.toString());
    if (isOpen()) {
      final Logout logout = new Logout();
      logout.setString(Text.FIELD, reason);
      session.send(logout);
    }
    sender.cancelResends();
    session.disconnect(reason, true);
  }

  /** Sends the remaining output for as long as the client reads, and has not logged on again. */
  private void linger() {
    long progressNs = System.nanoTime();
    while (!sender.isDone()
        && !socket.isClosing()
        && System.nanoTime() - progressNs < PATIENCE_NS) {
      final int work = sender.send();
      if (work > 0 && owner.isLatest(this)) {
        progressNs = System.nanoTime();
      }
      idle.idle(work);
    }
  }
}
