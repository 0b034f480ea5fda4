package io.synod.examples.exchange.client;

/**
 * A place in the execution reports of one account. An application stores it together with the
 * effects of the reports, and continues from it after a restart.
 *
 * @param sequence the sequence of the last report that has been processed, or 0.
 * @param event the number of that report in the event feed, or a later number through which the
 *     feed has no further report of the account.
 */
public record ReportPosition(long sequence, long event) {
  /** Starts with the oldest report that the nodes retain. */
  public static final ReportPosition OLDEST = new ReportPosition(0, 0);

  /** Starts with the next report that the exchange produces. */
  public static final ReportPosition NOW = new ReportPosition(-1, -1);
}
