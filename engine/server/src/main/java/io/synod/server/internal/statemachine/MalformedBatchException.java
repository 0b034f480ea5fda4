package io.synod.server.internal.statemachine;

/**
 * Thrown if a chosen value is not a batch that this version can decode. A chosen value must not be
 * skipped, so the node stops.
 */
public final class MalformedBatchException extends IllegalStateException {
  private static final long serialVersionUID = 1L;

  MalformedBatchException(final long instance, final String problem) {
    super(
        "the value of instance="
            + instance
            + " cannot be applied: "
            + problem
            + "; it is corrupt or was written by another version of Synod. This node stops so"
            + " that it does not diverge from the others");
  }
}
