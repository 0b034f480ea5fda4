package io.synod.server.internal.statemachine;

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
   * Receives the state's histories, before any event of the current one.
   *
   * @param continuesAfter the last event before the current history if the node has just applied
   *     its start, and otherwise 0.
   */
  default void onHistories(final Histories histories, final long continuesAfter) {}

  /**
   * Returns false if the node should apply no further instance for now, because the sink is far
   * behind. Only the node's thread may call this method.
   */
  default boolean hasRoom() {
    return true;
  }

  /** Sets what the node's thread does repeatedly while {@link #onEvent} waits for room. */
  default void backPressure(final Runnable wait) {}

  /**
   * Holds back the events after a number, because they come from a replay that may still prove
   * wrong. A later call releases more of them, and {@link Long#MAX_VALUE} releases all.
   */
  default void holdAfter(final long number) {}

  /** Discards the events that are held back, because a snapshot has replaced their state. */
  default void discardHeld() {}

  /**
   * Blocks until the events that the sink has received and does not hold back are on disk, or until
   * the sink has failed for good. Any thread but the node's may call this method.
   *
   * @throws java.io.UncheckedIOException if the events cannot be stored now.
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
