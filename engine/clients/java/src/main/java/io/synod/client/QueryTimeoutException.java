package io.synod.client;

/**
 * Indicates that a query had no result before its timeout expired or the client stopped, or that it
 * was not resent because it may have stopped its node. A query changes nothing, so a retry cannot
 * harm the state. Limit the retries, because a query that hangs one node can hang the next.
 */
public final class QueryTimeoutException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  /** Creates the exception. The cause may be null. */
  public QueryTimeoutException(final String message, final Throwable cause) {
    super(message, cause);
  }
}
