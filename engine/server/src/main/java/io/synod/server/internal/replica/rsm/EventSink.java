package io.synod.server.internal.replica.rsm;

import org.agrona.DirectBuffer;

/**
 * Receives the events that the state machine publishes, on every node. If a node replays the log
 * after a snapshot, the sink receives those events again with the same numbers.
 */
@FunctionalInterface
public interface EventSink {
  /** Discards all events. */
  EventSink NONE = (number, clusterTimeNs, buffer, offset, length) -> {};

  /**
   * Receives an event. The sink must copy the bytes before it returns.
   *
   * @param number the event's number. Numbers are consecutive from 1 and the same on every node.
   * @param clusterTimeNs the cluster time in nanoseconds since 1970-01-01T00:00:00Z.
   */
  void onEvent(long number, long clusterTimeNs, DirectBuffer buffer, int offset, int length);

  /**
   * Blocks until the events that the sink has received so far are on disk, or until it is clear
   * that they cannot be stored. Any thread but the node's may call this method.
   */
  default void sync() {}

  /**
   * Returns true if this node has yet to store some of the published events, other than those that
   * the sink has just received. Events that no node retains do not count. Only the node's thread
   * may call this method.
   *
   * @param published the number of the last event that the state machine has published.
   */
  default boolean isIncomplete(final long published) {
    return false;
  }
}
