package io.synod.client;

/**
 * Thrown if the cluster cannot vouch for the events before a position. After an unsafe recovery, a
 * restore or another bootstrap, their numbers may denote other events. Discard what you have
 * derived from the events after {@link #lastSafeEvent}, and subscribe again at {@link
 * #safePosition}.
 */
public final class HistoryChangedException extends IllegalStateException {
  private static final long serialVersionUID = 1L;

  private final long historyId;
  private final long lastSafeEvent;

  /**
   * Creates the exception.
   *
   * @param nextEventNumber the event at which the subscriber wanted to continue.
   * @param historyId the cluster's current history.
   */
  public HistoryChangedException(
      final long nextEventNumber, final long historyId, final long lastSafeEvent) {
    super(
        "cannot continue at event "
            + nextEventNumber
            + ", because the cluster has lost or never had earlier events: the last safe event is "
            + lastSafeEvent
            + ". Discard what was derived from later ones, and continue at event "
            + (lastSafeEvent + 1)
            + " of history "
            + historyId);
    this.historyId = historyId;
    this.lastSafeEvent = lastSafeEvent;
  }

  /** Returns the last event that is the same in the cluster's current history, or 0 if none is. */
  public long lastSafeEvent() {
    return lastSafeEvent;
  }

  /** Returns the position after the last safe event, in the cluster's current history. */
  public FeedPosition safePosition() {
    return new FeedPosition(historyId, lastSafeEvent + 1);
  }
}
