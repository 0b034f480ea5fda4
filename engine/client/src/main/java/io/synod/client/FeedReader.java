package io.synod.client;

import io.synod.client.internal.core.ClientConfig;
import io.synod.client.internal.feed.EventPages;

/**
 * Reads stored events from any position of the feed, for example to serve retransmissions. It asks
 * the nodes over HTTP, needs neither a session nor a media driver, and has nothing to close. To
 * follow the feed, use {@link FeedSubscriber} instead.
 *
 * <p>This class is not thread-safe.
 */
public final class FeedReader {
  private final EventPages pages;

  private FeedReader(final ClientConfig config) {
    pages = new EventPages(config.clusterId(), config.endpoints());
  }

  /**
   * Creates a reader without contacting a node.
   *
   * @param context supplies the cluster's id and the nodes' endpoints, as for a subscriber.
   * @throws IllegalArgumentException if settings are invalid; the message lists all of them.
   */
  public static FeedReader create(final ClientContext context) {
    return new FeedReader(context.validate());
  }

  /**
   * Delivers up to about 256 KiB of consecutive events to the listener. This method blocks until a
   * node has returned them or all nodes have been asked, which takes seconds if a host is down.
   *
   * @param from the number of the first event to deliver, from 1.
   * @return the number of events delivered, which is 0 if the first does not exist yet.
   * @throws IllegalStateException if no reachable node has a feed, or if none retains the first
   *     event and the listener does not override {@link FeedListener#onLost}.
   * @throws InterruptedException if the thread is interrupted while it waits.
   */
  public int read(final long from, final FeedListener listener) throws InterruptedException {
    if (from < 1) {
      throw new IllegalArgumentException("from=" + from + ": events are numbered from 1");
    }
    return pages.read(from, new FeedSubscriber.Listener(listener));
  }
}
