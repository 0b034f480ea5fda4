package io.synod.client.internal.feed;

import io.synod.client.HistoryChangedException;
import java.util.function.LongSupplier;

/** The history of the events that a reader has taken, which all its connections share. */
public final class FeedHistory {
  private final LongSupplier next;
  private long id;
  private HistoryChangedException refusal;

  /**
   * Starts in a history.
   *
   * @param id 0 to adopt the history of the first node that answers.
   * @param next supplies the number after the last event that the reader has taken.
   */
  public FeedHistory(final long id, final LongSupplier next) {
    this.id = id;
    this.next = next;
  }

  public long id() {
    return id;
  }

  public void set(final long value) {
    id = value;
  }

  /** Throws if a node has refused the reader's position. */
  public void check() {
    if (refusal != null) {
      throw refusal;
    }
  }

  /** Continues in a node's history if it has all events taken. Otherwise returns the reason. */
  String enter(final long nodeHistoryId, final long lastSafeEvent) {
    if (next.getAsLong() - 1 > lastSafeEvent) {
      refusal = new HistoryChangedException(next.getAsLong(), nodeHistoryId, lastSafeEvent);
      return refusal.getMessage();
    }
    id = nodeHistoryId;
    return null;
  }
}
