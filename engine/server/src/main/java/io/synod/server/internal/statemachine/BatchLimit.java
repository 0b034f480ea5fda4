package io.synod.server.internal.statemachine;

/**
 * The length up to which commands share a batch. Long batches cost less for each command, but a
 * node neither votes nor answers while it applies one. The limit therefore follows the speed of the
 * state machine, so that a batch takes about {@link ServiceTimeouts#BATCH_NS} to apply.
 */
final class BatchLimit {
  /** The limit falls no further than to this part of its maximum, which is one datagram. */
  private static final int MIN_DIVISOR = 16;

  /** Each instance has this part of the weight, so that one pause of the host changes little. */
  private static final int SMOOTHING = 4;

  private final int maxLength;
  private int length;

  BatchLimit(final int maxLength) {
    this.maxLength = maxLength;
    length = maxLength;
  }

  int length() {
    return length;
  }

  /** Takes the length of a batch with commands, and the time that applying it has taken. */
  void onApplied(final int batchLength, final long elapsedNs) {
    final long fitting = batchLength * ServiceTimeouts.BATCH_NS / Math.max(1, elapsedNs);
    final int target = (int) Math.max(maxLength / MIN_DIVISOR, Math.min(maxLength, fitting));
    length = target + (length - target) * (SMOOTHING - 1) / SMOOTHING;
  }
}
