package io.synod.server.internal.runtime;

/** A failure whose message names the cause and the remedy. It is logged without a stack trace. */
public abstract class ExplainedException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  protected ExplainedException(final String message, final Throwable cause) {
    super(message, cause);
  }
}
