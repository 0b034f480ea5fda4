package io.synod.api;

import org.agrona.DirectBuffer;

/**
 * The sink to which a state machine writes a snapshot. It is valid only during {@link
 * StateMachine#saveSnapshot}.
 */
@FunctionalInterface
public interface SnapshotOutput {
  /**
   * Appends any number of bytes, which are copied before the call returns. If the snapshot is
   * aborted, this method throws an unchecked exception, which the caller must let propagate.
   */
  void write(DirectBuffer buffer, int offset, int length);

  /**
   * Returns the application version whose format the state machine must write. In a node's
   * snapshots, this is the active version.
   *
   * @throws UnsupportedOperationException by default. Every output that Synod passes overrides this
   *     method, and one that wraps another must delegate it.
   */
  default int applicationVersion() {
    throw new UnsupportedOperationException(
        "this SnapshotOutput has no application version: implement applicationVersion()");
  }
}
