package io.synod.verification.mutation;

/** Reports a failure of the mutation testing itself, as opposed to a violation in a simulation. */
final class MutationException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  MutationException(final String message) {
    super(message);
  }

  MutationException(final String message, final Throwable cause) {
    super(message, cause);
  }
}
