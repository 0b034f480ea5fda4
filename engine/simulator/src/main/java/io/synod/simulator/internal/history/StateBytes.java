package io.synod.simulator.internal.history;

import io.synod.api.StateMachine;
import io.synod.server.internal.rsm.SnapshotBytes;
import java.util.Arrays;

/** A state machine's snapshot as an immutable value. Equal states have equal bytes. */
public final class StateBytes {
  private final byte[] bytes;
  private final int hash;

  StateBytes(final byte[] bytes) {
    this.bytes = bytes;
    hash = Arrays.hashCode(bytes);
  }

  void load(final StateMachine machine) {
    SnapshotBytes.load(machine, machine.maxVersion(), bytes);
  }

  @Override
  public boolean equals(final Object other) {
    return other instanceof StateBytes that
        && hash == that.hash
        && Arrays.equals(bytes, that.bytes);
  }

  @Override
  public int hashCode() {
    return hash;
  }
}
