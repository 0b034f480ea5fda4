package io.synod.client;

import org.agrona.DirectBuffer;

/** Receives the events of a cluster exactly once and in order, on the thread that polls. */
@FunctionalInterface
public interface FeedListener {
  /**
   * Called for each event. If this method throws, the event is delivered again.
   *
   * @param number the event's number. Numbers start at 1 and have no gaps.
   * @param clusterTimeNs the cluster time of the event, in nanoseconds since the Unix epoch.
   * @param buffer contains the event, and is valid only during the call.
   */
  void onEvent(long number, long clusterTimeNs, DirectBuffer buffer, int offset, int length);

  /**
   * Called if no reachable node retains the events in the given inclusive range. If this method
   * returns, the feed continues after them. By default it throws {@link IllegalStateException}, and
   * the subscriber does not advance.
   */
  default void onLost(final long from, final long through) {
    throw new IllegalStateException(
        "no reachable node retains events "
            + from
            + " to "
            + through
            + ": start with a later event, override onLost to continue without them, or raise"
            + " the nodes' feed.max.bytes");
  }
}
