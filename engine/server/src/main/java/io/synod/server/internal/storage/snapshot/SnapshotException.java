package io.synod.server.internal.storage.snapshot;

import java.io.IOException;

/** Thrown if a snapshot cannot be written or read, or is invalid. */
public final class SnapshotException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  /** Creates an exception whose message gives the problem and, if there is one, the file. */
  public SnapshotException(final String message) {
    super(message);
  }

  public SnapshotException(final String message, final Throwable cause) {
    super(message, cause);
  }

  /** Returns true if the operating system has failed, which says nothing about the file's bytes. */
  public boolean isIoError() {
    return getCause() instanceof IOException;
  }
}
