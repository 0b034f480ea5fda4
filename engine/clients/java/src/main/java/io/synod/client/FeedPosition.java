package io.synod.client;

/**
 * A place in the event feed. Save both numbers together with the results of the earlier events.
 *
 * @param historyId the history of the earlier events, or 0 to accept the cluster's current one.
 * @param nextEventNumber the number of the next event, from 1, or {@link FeedSubscriber#NOW}.
 */
public record FeedPosition(long historyId, long nextEventNumber) {
  /**
   * Checks the numbers.
   *
   * @throws IllegalArgumentException if one is negative.
   */
  public FeedPosition {
    if (nextEventNumber < FeedSubscriber.NOW) {
      throw new IllegalArgumentException(
          "from=" + nextEventNumber + ": events are numbered from 1");
    }
    if (historyId < 0) {
      throw new IllegalArgumentException(
          "historyId=" + historyId + ": pass the id that a subscriber has returned, or 0");
    }
  }
}
