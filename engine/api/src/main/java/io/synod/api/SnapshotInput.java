package io.synod.api;

import org.agrona.MutableDirectBuffer;

/**
 * The source from which a state machine reads a snapshot. It is valid only during {@link
 * StateMachine#loadSnapshot}.
 */
@FunctionalInterface
public interface SnapshotInput {
  /**
   * Reads exactly {@code length} bytes into a buffer. Reads need not have the same lengths as the
   * writes that produced the snapshot.
   *
   * @throws IllegalArgumentException if fewer bytes remain.
   */
  void read(MutableDirectBuffer buffer, int offset, int length);

  /**
   * Returns the application version that was active when the snapshot was taken, and whose format
   * it has.
   *
   * @throws UnsupportedOperationException by default. Every input that Synod passes overrides this
   *     method, and one that wraps another must delegate it.
   */
  default int applicationVersion() {
    throw new UnsupportedOperationException(
        "this SnapshotInput has no application version: implement applicationVersion()");
  }
}
