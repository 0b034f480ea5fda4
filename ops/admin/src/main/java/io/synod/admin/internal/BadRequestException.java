package io.synod.admin.internal;

/** Thrown by the handler of a route to answer with status 400 and this exception's message. */
public final class BadRequestException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  /** Creates the exception with a message that names the mistake and the remedy. */
  public BadRequestException(final String message) {
    super(message, null, false, false);
  }
}
