package io.synod.cli;

/**
 * An error that the user can fix. It is printed without a stack trace, so its message must name the
 * cause and the remedy.
 */
public final class UserException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  public UserException(final String message) {
    super(message);
  }

  public UserException(final String message, final Throwable cause) {
    super(message, cause);
  }
}
