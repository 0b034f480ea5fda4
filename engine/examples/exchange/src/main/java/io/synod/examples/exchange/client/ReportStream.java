package io.synod.examples.exchange.client;

import io.synod.client.ClientContext;
import io.synod.client.FeedListener;
import io.synod.client.FeedPosition;
import io.synod.client.FeedSubscriber;
import io.synod.examples.exchange.codec.AccountStateDecoder;
import io.synod.examples.exchange.codec.ExecutionReportDecoder;
import io.synod.examples.exchange.codec.MessageHeaderDecoder;
import io.synod.examples.exchange.protocol.Messages;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.agrona.CloseHelper;
import org.agrona.DirectBuffer;

/**
 * Delivers each execution report of an account exactly once and in order. Reports normally arrive
 * as pushes. If their sequences or the account's state reveal a gap, this class follows the event
 * feed until it has caught up.
 *
 * <p>Only a new leader can begin a new history. On each connection, pushes and states therefore
 * count only after the feed has vouched for the position.
 */
final class ReportStream implements FeedListener, AutoCloseable {
  private final MessageHeaderDecoder header = new MessageHeaderDecoder();
  private final ExecutionReportDecoder report = new ExecutionReportDecoder();
  private final Supplier<ClientContext> cluster;
  private final LongSupplier connection;
  private final ExchangeListener listener;
  private final boolean startsAtOldest;

  /** The account's name, or null until its state has arrived. */
  private String account;

  /** The parts of the {@link ReportPosition}. */
  private long delivered;

  private long event;
  private long historyId;

  /** The highest sequence that is known to exist. */
  private long latest;

  /** The feed has all reports through this sequence among the events through this number. */
  private long stateSequence;

  private long stateEvent;

  /** The connections in which the state has arrived, and in which the feed was last opened. */
  private long stateConnection;

  private long feedConnection;

  /** The last connection in which the feed has vouched for the position. */
  private long confirmedConnection;

  /** Why the first state contradicts the position, or null. The feed may know a better reason. */
  private String contradiction;

  private FeedSubscriber feed;
  private boolean isPolling;
  private boolean isPaused;
  private boolean isClosed;

  /** Creates the stream. {@code connection} counts the connections of the session, from 1. */
  ReportStream(
      final Supplier<ClientContext> cluster,
      final LongSupplier connection,
      final ReportPosition after,
      final ExchangeListener listener) {
    this.cluster = cluster;
    this.listener = listener;
    this.connection = connection;
    startsAtOldest = after.sequence() == 0 && after.event() == 0;
    historyId = after.historyId();
    delivered = after.sequence();
    event = after.event();
  }

  boolean hasStarted() {
    return account != null && contradiction == null;
  }

  ReportPosition position() {
    return new ReportPosition(delivered, event, historyId);
  }

  /** Pushes are dropped during a pause, and their reports are fetched from the feed afterwards. */
  void pause(final boolean value) {
    isPaused = value;
  }

  void onLatest(final long sequence) {
    latest = Math.max(latest, sequence);
  }

  void onState(final AccountStateDecoder state) {
    stateSequence = state.lastSequence();
    stateEvent = state.lastEvent();
    if (stateConnection != connection.getAsLong()) {
      stateConnection = connection.getAsLong();
      latest = 0;
    }
    onLatest(stateSequence);
    if (account == null && (delivered > stateSequence || event > stateEvent)) {
      contradiction =
          "cannot continue after %s, because the account's latest report is %s: check that this is the right cluster"
              .formatted(position(), stateSequence);
    }
    if (delivered < 0) {
      delivered = stateSequence;
    }
    if (delivered >= stateSequence
        && (isConfirmed() || (historyId == 0 && contradiction == null))) {
      event = Math.max(event, stateEvent);
    }
    if (account == null) {
      account = state.name();
    }
  }

  void onPush(final long instance, final DirectBuffer buffer, final int offset, final int length) {
    onLatest(report.wrapAndApplyHeader(buffer, offset, header).sequence());
    if (!isPaused && isConfirmed()) {
      deliver();
    }
  }

  /** Follows the feed while reports are missing, and returns the amount of work. */
  int poll() {
    if (isPaused) {
      return 0;
    }
    if (feed == null || feedConnection != connection.getAsLong()) {
      CloseHelper.close(feed);
      feedConnection = connection.getAsLong();
      feed =
          account != null && (delivered < latest || !isConfirmed())
              ? FeedSubscriber.connect(cluster.get(), new FeedPosition(historyId, event + 1), this)
              : null;
      return 0;
    }
    isPolling = true;
    try {
      final int work = feed.poll();
      if (feed.connectionProblem().isEmpty()) {
        onConfirmed();
      }
      if (isConfirmed() && stateConnection == confirmedConnection && event >= stateEvent) {
        skipThrough(stateSequence);
      }
      return work;
    } finally {
      isPolling = false;
      if (isClosed
          || (delivered >= latest && isConfirmed() && feed.connectionProblem().isEmpty())) {
        feed.close();
        feed = null;
      }
    }
  }

  @Override
  public void onEvent(
      final long number,
      final long clusterTimeNs,
      final DirectBuffer buffer,
      final int offset,
      final int length) {
    onConfirmed();
    if (Messages.isReportOf(account, buffer, offset, length)) {
      skipThrough(report.wrapAndApplyHeader(buffer, offset, header).sequence() - 1);
      deliver();
    }
    event = Math.max(event, number);
  }

  /** The sequences will show whether the lost events included reports of this account. */
  @Override
  public void onLost(final long from, final long through) {
    onConfirmed();
    event = Math.max(event, through);
  }

  @Override
  public void close() {
    isClosed = true;
    // The listener may call this method, and the subscriber cannot be closed during its poll.
    CloseHelper.close(isPolling ? null : feed);
  }

  private boolean isConfirmed() {
    return confirmedConnection == connection.getAsLong();
  }

  private void onConfirmed() {
    if (contradiction != null) {
      throw new IllegalStateException(contradiction);
    }
    historyId = feed.historyId();
    confirmedConnection = feedConnection;
  }

  private void deliver() {
    if (hasStarted() && !isClosed && report.sequence() == delivered + 1) {
      listener.onReport(report);
      delivered++;
      event = Math.max(event, report.eventNumber());
    }
  }

  private void skipThrough(final long sequence) {
    if (sequence > delivered && !isClosed) {
      if (delivered > 0 || !startsAtOldest) {
        listener.onLost(delivered + 1, sequence);
      }
      delivered = sequence;
    }
  }
}
