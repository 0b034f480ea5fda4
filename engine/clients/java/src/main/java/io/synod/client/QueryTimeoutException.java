package io.synod.client;

/**
 * Indicates that a query had no result before its timeout expired, the client stopped, or the limit
 * on resending it was reached. A query changes nothing, so it is safe to retry.
 */
public final class QueryTimeoutException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  /** Creates the exception. The cause may be null. */
  public QueryTimeoutException(final String message, final Throwable cause) {
    super(message, cause);
  }
}
