package io.synod.examples.exchange.client;

import io.synod.client.ClientContext;
import io.synod.client.FeedListener;
import io.synod.client.FeedSubscriber;
import io.synod.examples.exchange.codec.AccountStateDecoder;
import io.synod.examples.exchange.codec.ExecutionReportDecoder;
import io.synod.examples.exchange.codec.MessageHeaderDecoder;
import io.synod.examples.exchange.protocol.Messages;
import java.util.function.Supplier;
import org.agrona.CloseHelper;
import org.agrona.DirectBuffer;

/**
 * Delivers each execution report of an account exactly once and in order. Reports normally arrive
 * as pushes. If their sequences or the account's state reveal a gap, this class follows the event
 * feed until it has caught up.
 */
final class ReportStream implements FeedListener, AutoCloseable {
  private final MessageHeaderDecoder header = new MessageHeaderDecoder();
  private final ExecutionReportDecoder report = new ExecutionReportDecoder();
  private final Supplier<ClientContext> cluster;
  private final ExchangeListener listener;
  private final boolean startsAtOldest;

  /** The account's name, or null until its state has arrived. */
  private String account;

  /** The parts of the {@link ReportPosition}. */
  private long delivered;

  private long event;

  /** The highest sequence that is known to exist. */
  private long latest;

  /** The feed has all reports through this sequence among the events through this number. */
  private long stateSequence;

  private long stateEvent;

  private FeedSubscriber feed;
  private boolean isPolling;
  private boolean isPaused;
  private boolean isClosed;

  ReportStream(
      final Supplier<ClientContext> cluster,
      final ReportPosition after,
      final ExchangeListener listener) {
    this.cluster = cluster;
    this.listener = listener;
    startsAtOldest = after.equals(ReportPosition.OLDEST);
    delivered = after.sequence();
    event = after.event();
  }

  boolean hasStarted() {
    return account != null;
  }

  ReportPosition position() {
    return new ReportPosition(delivered, event);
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
    onLatest(stateSequence);
    if (account == null && (delivered > stateSequence || event > stateEvent)) {
      throw new IllegalStateException(
          "cannot continue after %s, because the account's latest report is %s: check that this is the right cluster"
              .formatted(position(), stateSequence));
    }
    if (delivered < 0) {
      delivered = stateSequence;
    }
    if (delivered >= stateSequence) {
      event = Math.max(event, stateEvent);
    }
    if (account == null) {
      account = state.name();
      // This reveals a cluster without a feed now, and not only after a push has been lost.
      feed = FeedSubscriber.connect(cluster.get(), event + 1, this);
    }
  }

  void onPush(final long instance, final DirectBuffer buffer, final int offset, final int length) {
    onLatest(report.wrapAndApplyHeader(buffer, offset, header).sequence());
    if (!isPaused) {
      deliver();
    }
  }

  /** Follows the feed while reports are missing, and returns the amount of work. */
  int poll() {
    if (isPaused) {
      return 0;
    }
    if (feed == null) {
      feed =
          hasStarted() && delivered < latest
              ? FeedSubscriber.connect(cluster.get(), event + 1, this)
              : null;
      return 0;
    }
    isPolling = true;
    try {
      final int work = feed.poll();
      if (event >= stateEvent) {
        skipThrough(stateSequence);
      }
      return work;
    } finally {
      isPolling = false;
      if (isClosed || (delivered >= latest && feed.connectionProblem().isEmpty())) {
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
    if (Messages.isReportOf(account, buffer, offset, length)) {
      skipThrough(report.wrapAndApplyHeader(buffer, offset, header).sequence() - 1);
      deliver();
    }
    event = Math.max(event, number);
  }

  /** The sequences will show whether the lost events included reports of this account. */
  @Override
  public void onLost(final long from, final long through) {
    event = Math.max(event, through);
  }

  @Override
  public void close() {
    isClosed = true;
    // The listener may call this method, and the subscriber cannot be closed during its poll.
    CloseHelper.close(isPolling ? null : feed);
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
