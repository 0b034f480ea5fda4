package io.synod.simulator.internal.check;

import io.synod.server.internal.statemachine.CommandApplier;
import io.synod.server.internal.statemachine.SnapshotBytes;
import io.synod.server.internal.statemachine.SnapshotDigest;
import java.nio.ByteBuffer;
import java.util.Arrays;

/**
 * The replicated state of a node, as a snapshot holds it: the state machine and the system state.
 */
public final class ServiceState {
  private final SimulatedMachine machine;
  private final CommandApplier applier;

  public ServiceState(final SimulatedMachine machine, final CommandApplier applier) {
    this.machine = machine;
    this.applier = applier;
  }

  /** Only the hashes of state machines with the same newest version are comparable. */
  int hashVersion() {
    return machine.declaration().maxVersion();
  }

  long hash() {
    return CommandApplier.stateHash(
        machine.wholeHash(applier.applicationVersion()), applier.systemHash());
  }

  /** Serialises the length of the state machine's snapshot, that snapshot, and the system state. */
  public byte[] save() {
    final byte[] state = SnapshotBytes.save(machine, applier.applicationVersion());
    final byte[] tables = SnapshotBytes.save(applier.systemState()::save);
    return ByteBuffer.allocate(Integer.BYTES + state.length + tables.length)
        .putInt(state.length)
        .put(state)
        .put(tables)
        .array();
  }

  /** Replaces the state machine with another instance, and loads the snapshot into it. */
  public void reload(final byte[] snapshot) {
    machine.reload(applier.applicationVersion(), machinePart(snapshot));
    SnapshotBytes.load(applier.systemState()::load, systemPart(snapshot));
  }

  /** Whether two results of {@link #save} have the same digest and the same system state. */
  static boolean isEquivalent(final byte[] one, final byte[] other) {
    return SnapshotDigest.of(machinePart(one)) == SnapshotDigest.of(machinePart(other))
        && Arrays.equals(systemPart(one), systemPart(other));
  }

  private static byte[] machinePart(final byte[] snapshot) {
    return Arrays.copyOfRange(snapshot, Integer.BYTES, systemOffset(snapshot));
  }

  private static byte[] systemPart(final byte[] snapshot) {
    return Arrays.copyOfRange(snapshot, systemOffset(snapshot), snapshot.length);
  }

  private static int systemOffset(final byte[] snapshot) {
    return Integer.BYTES + ByteBuffer.wrap(snapshot).getInt();
  }
}
