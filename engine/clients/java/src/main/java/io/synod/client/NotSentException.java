package io.synod.client;

/**
 * Indicates that a command was not sent, because its timeout expired, the client's queue was full,
 * or the client was rejected or stopped. The command is never applied, so it is safe to send it
 * again.
 */
public final class NotSentException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  /** Creates the exception. The cause may be null. */
  public NotSentException(final String message, final Throwable cause) {
    super(message, cause);
  }
}
