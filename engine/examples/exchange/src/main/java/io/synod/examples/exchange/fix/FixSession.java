package io.synod.examples.exchange.fix;

import io.synod.client.ClientContext;
import io.synod.examples.exchange.log.Warnings;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import org.agrona.CloseHelper;
import org.apache.mina.core.session.IoSession;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import quickfix.Log;
import quickfix.Message;
import quickfix.Session;
import quickfix.SessionID;
import quickfix.field.ResetSeqNumFlag;

/** The FIX session of one account. Its one thread serves its connections one after another. */
final class FixSession implements Log {
  private static final Logger LOG = LoggerFactory.getLogger(FixSession.class);

  /** The {@code synod} command prints this log at every level. */
  private static final Logger AUDIT = LoggerFactory.getLogger("io.synod.audit");

  /** A Logon opens a Synod session and syncs the store, so its rate is limited. */
  private static final long LOGON_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(250);

  private static final int MAX_WARNING_LENGTH = 1000;

  private static final long STACK_BYTES = 8 << 20;
  private static final ThreadLocal<FixConnection> SERVED = new ThreadLocal<>();

  final SessionID id;
  final SessionOptions options;
  final SessionStore store;
  private final Supplier<ClientContext> cluster;
  private final Warnings warnings = new Warnings(FixSession::logWarning);
  private final ThreadPoolExecutor executor;
  private FixConnection latest;
  private long nextLogonNs = System.nanoTime();

  FixSession(
      final SessionID id,
      final SessionOptions options,
      final Path directory,
      final Supplier<ClientContext> cluster)
      throws IOException {
    this.id = id;
    this.options = options;
    this.cluster = cluster;
    final String name = id.getTargetCompID();
    store =
        new SessionStore(
            directory.resolve(name + ".fix"),
            options.isSynced(),
            (first, last) -> served().onResendRequest(first, last));
    // QuickFIX/J recurses through the messages that have waited for a gap to be filled.
    executor =
        new ThreadPoolExecutor(
            0,
            1,
            1,
            TimeUnit.SECONDS,
            new ArrayBlockingQueue<>(2),
            task -> new Thread(null, task, "fix-" + name, STACK_BYTES));
  }

  /** Returns the connection that the current thread serves, or null. */
  static FixConnection served() {
    return SERVED.get();
  }

  Session engine() {
    return Session.lookupSession(id);
  }

  /**
   * Starts to serve an authenticated connection, without blocking.
   *
   * @throws IllegalStateException if the connection is refused.
   */
  synchronized FixConnection accept(final IoSession socket, final Message logon) {
    final String name = id.getTargetCompID();
    if (latest != null && latest.isOpen()) {
      throw new IllegalStateException(name + " is already logged on");
    } else if (store.size() > options.maxStoreBytes()
        && !logon.getOptionalString(ResetSeqNumFlag.FIELD).orElse("").equals("Y")) {
      throw new IllegalStateException(
          "the store of " + name + " is full: it must send ResetSeqNumFlag=Y");
    }
    final FixConnection connection = new FixConnection(this, socket);
    try {
      executor.execute(() -> serve(connection, logon));
    } catch (final RejectedExecutionException e) {
      throw new IllegalStateException(name + " logs on too often", e);
    }
    latest = connection;
    return connection;
  }

  synchronized boolean isLatest(final FixConnection connection) {
    return connection.equals(latest);
  }

  /** Connects to the cluster for a Logon, which may have MsgSeqNum 1. */
  ExchangeLink connect(final boolean isFirstMessage) {
    final ExchangeLink link =
        new ExchangeLink(engine(), store, options.secure(cluster.get()), options, isFirstMessage);
    AUDIT.info("{} logged on from {}", id.getTargetCompID(), engine().getRemoteAddress());
    return link;
  }

  void onLogout() {
    AUDIT.info("{} logged out", id.getTargetCompID());
  }

  /** Waits until the connections have ended. Their sockets must have been closed. */
  void close() {
    executor.shutdown();
    try {
      executor.awaitTermination(Long.MAX_VALUE, TimeUnit.NANOSECONDS);
    } catch (final InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    CloseHelper.quietClose(store::closeFile);
  }

  @Override
  public void onErrorEvent(final String text) {
    warnings.warn(id.getTargetCompID() + ": " + text);
  }

  /** Logs a warning that may quote a client's message, with a bounded length and no password. */
  static void logWarning(final String text) {
    LOG.warn("{}", redact(text.substring(0, Math.min(text.length(), MAX_WARNING_LENGTH))));
  }

  private static String redact(final String text) {
    return text.replaceAll("\001(554|925)=[^\001]*", "\001$1=***").replaceAll("\\p{Cntrl}", "|");
  }

  @Override
  public void onEvent(final String text) {
    if (LOG.isDebugEnabled()) {
      LOG.debug("{}: {}", id.getTargetCompID(), redact(text));
    }
  }

  @Override
  public void onIncoming(final String message) {
    onEvent(message);
  }

  @Override
  public void onOutgoing(final String message) {
    onEvent(message);
  }

  @Override
  public void clear() {}

  private void serve(final FixConnection connection, final Message logon) {
    if (!connection.isOpen() && !isLatest(connection)) {
      return;
    }
    while (nextLogonNs - System.nanoTime() > 0) {
      LockSupport.parkNanos(nextLogonNs - System.nanoTime());
    }
    nextLogonNs = System.nanoTime() + LOGON_INTERVAL_NS;
    SERVED.set(connection);
    connection.run(logon);
  }
}
