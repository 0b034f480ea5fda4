package io.synod.server.internal.storage.datadir;

/**
 * Thrown if the journal cannot be opened or has failed. After an open journal has thrown it, every
 * later call throws it again, because a failed write or fsync leaves the state of the disk unknown.
 */
public final class JournalException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  /** Creates an exception whose message gives the problem and the remedy. */
  public JournalException(final String message) {
    super(message);
  }

  /** Creates an exception with a cause. The message gives the problem and the remedy. */
  public JournalException(final String message, final Throwable cause) {
    super(message, cause);
  }
}
