package io.synod.server.internal.statemachine;

import io.synod.api.SnapshotOutput;
import io.synod.api.StateMachine;
import org.agrona.DirectBuffer;

/**
 * Hashes one instance of a state machine without its {@linkplain SnapshotOutput#endBookkeeping
 * bookkeeping}, so that a test can tell whether a callback has changed the state.
 */
public final class StateProbe implements SnapshotOutput {
  private SnapshotHash bytes;
  private long length;

  public StateProbe(final int applicationVersion) {
    bytes = new SnapshotHash(applicationVersion);
  }

  /** Saves the state, and returns a hash of it. Call this once. */
  public long hash(final StateMachine machine) {
    UserCode.saveSnapshot(machine, this);
    return Hash.add(bytes.value(), UserCode.hashOf(machine));
  }

  /** Returns the number of bytes that were saved. */
  public long length() {
    return length;
  }

  @Override
  public int applicationVersion() {
    return bytes.applicationVersion();
  }

  @Override
  public void write(final DirectBuffer buffer, final int offset, final int count) {
    length += count;
    bytes.write(buffer, offset, count);
  }

  @Override
  public void endBookkeeping() {
    bytes = new SnapshotHash(applicationVersion());
  }
}
