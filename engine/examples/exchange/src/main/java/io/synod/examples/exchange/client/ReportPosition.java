package io.synod.examples.exchange.client;

/**
 * A place in the execution reports of one account. An application stores it together with the
 * effects of the reports, and continues from it after a restart.
 *
 * @param sequence the sequence of the last report that has been processed, or 0.
 * @param event the number of that report in the event feed, or a later number through which the
 *     feed has no further report of the account.
 * @param historyId the history of the event feed to which both numbers belong, or 0 to accept the
 *     cluster's current one.
 */
public record ReportPosition(long sequence, long event, long historyId) {
  /** Starts with the oldest report that the nodes retain. */
  public static final ReportPosition OLDEST = new ReportPosition(0, 0);

  /** Starts with the next report that the exchange produces. */
  public static final ReportPosition NOW = new ReportPosition(-1, -1);

  /** Creates a position that was stored without its history. */
  public ReportPosition(final long sequence, final long event) {
    this(sequence, event, 0);
  }
}
