package io.synod.server.common;

/**
 * A node has stored a peer's snapshot, which its state machine can load only at a start (see {@link
 * io.synod.api.SnapshotPolicy#ON_REQUEST}). Nothing is wrong with its data. Start the process
 * again.
 */
public final class RestartRequiredException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  /** Creates the exception for the snapshot of an instance. */
  public RestartRequiredException(final long instance) {
    super(
        "no peer supplies the log that it lacks, so it has stored the snapshot of instance "
            + instance
            + ", which its service can load only in a new process: start the node again");
  }
}
