package io.synod.client;

/**
 * Indicates that the cluster rejected a command or query, because the client is not authorised or
 * the state machine does not support the query. Nothing was applied, and retrying does not help.
 * The session continues.
 */
public final class RejectedException extends IllegalArgumentException {
  private static final long serialVersionUID = 1L;

  /** Creates the exception. */
  public RejectedException(final String message) {
    super(message);
  }
}
