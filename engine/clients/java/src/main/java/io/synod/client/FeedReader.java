package io.synod.client;

import io.synod.client.internal.feed.EventPages;
import io.synod.client.internal.feed.FeedHistory;
import org.agrona.DirectBuffer;

/**
 * Reads stored events from any position of the feed, for example to serve retransmissions. It needs
 * no session. It keeps its connections for the next read until it is closed. To follow the feed,
 * use {@link FeedSubscriber} instead.
 *
 * <p>This class is not thread-safe.
 */
public final class FeedReader implements AutoCloseable {
  private final EventPages pages;
  private boolean isClosed;

  /** The number after the highest event that has been delivered. */
  private long reached;

  private FeedReader(final ClientContext context) {
    pages = new EventPages(FeedSubscriber.nodesOf(context, new FeedHistory(0, () -> reached)));
  }

  /**
   * Creates a reader without contacting a node.
   *
   * @param context supplies the cluster's id and the nodes' endpoints, as for a subscriber.
   * @throws IllegalArgumentException if settings are invalid; the message lists all of them.
   */
  public static FeedReader create(final ClientContext context) {
    return new FeedReader(context);
  }

  /**
   * Delivers up to about 256 KiB of consecutive events to the listener. This method blocks until a
   * node has returned them or all nodes have been asked, which takes seconds if a host is down. It
   * does not wait for a node that is down, so a later read may find events that this one reports as
   * lost.
   *
   * @param from the number of the first event to deliver, from 1.
   * @return the number of events delivered, which is 0 if the first does not exist yet.
   * @throws IllegalStateException if no reachable node serves the feed to this reader, or if none
   *     retains the first event and the listener does not override {@link FeedListener#onLost}.
   * @throws HistoryChangedException if an unsafe recovery may have replaced events that this reader
   *     has delivered. Every later read throws it too.
   * @throws InterruptedException if the thread is interrupted while it waits.
   */
  public int read(final long from, final FeedListener listener) throws InterruptedException {
    if (from < 1) {
      throw new IllegalArgumentException("from=" + from + ": events are numbered from 1");
    }
    if (isClosed) {
      throw new IllegalStateException("the reader is closed; create another one");
    }
    return pages.read(from, new FeedSubscriber.Listener(new Tracker(listener)));
  }

  /** Closes the connections. Further calls do nothing. */
  @Override
  public void close() {
    isClosed = true;
    pages.close();
  }

  private final class Tracker implements FeedListener {
    private final FeedListener listener;

    Tracker(final FeedListener listener) {
      this.listener = listener;
    }

    @Override
    public void onEvent(
        final long number,
        final long clusterTimeNs,
        final DirectBuffer buffer,
        final int offset,
        final int length) {
      reached = Math.max(reached, number + 1);
      listener.onEvent(number, clusterTimeNs, buffer, offset, length);
    }

    @Override
    public void onLost(final long from, final long through) {
      listener.onLost(from, through);
    }
  }
}
