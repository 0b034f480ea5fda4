package io.synod.client;

/**
 * Indicates that a query had no result before its timeout expired or the client stopped. A query
 * changes nothing, so it is safe to retry.
 */
public final class QueryTimeoutException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  /** Creates the exception. The cause may be null. */
  public QueryTimeoutException(final String message, final Throwable cause) {
    super(message, cause);
  }
}
