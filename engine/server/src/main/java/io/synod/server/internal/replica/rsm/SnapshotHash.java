package io.synod.server.internal.replica.rsm;

import io.synod.api.SnapshotOutput;
import io.synod.api.StateMachine;
import java.nio.ByteOrder;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/** Hashes the bytes of a snapshot, regardless of how they are split into writes. */
public final class SnapshotHash implements SnapshotOutput {
  private static final int BLOCK_LENGTH = 1024;

  private final byte[] block = new byte[BLOCK_LENGTH];
  private final UnsafeBuffer number = new UnsafeBuffer(new byte[Long.BYTES]);
  private final int applicationVersion;
  private final Runnable progress;
  private int filled;
  private long hash;

  /** Creates the hash of no bytes. It runs {@code progress} once for each KiB. */
  public SnapshotHash(final int applicationVersion, final Runnable progress) {
    this.applicationVersion = applicationVersion;
    this.progress = progress;
  }

  /**
   * Returns a hash of a state machine's whole state: its snapshot in the format of a version, and
   * its own hash. The cost is one serialisation.
   */
  public static long of(final StateMachine machine, final int applicationVersion) {
    final SnapshotHash bytes = new SnapshotHash(applicationVersion, () -> {});
    bytes.add(machine);
    return bytes.with(machine.stateHash());
  }

  /** Adds a state machine's snapshot, unless its bytes may differ for the same state. */
  public void add(final StateMachine machine) {
    if (machine.hasEqualSnapshots()) {
      machine.saveSnapshot(this);
    }
  }

  @Override
  public int applicationVersion() {
    return applicationVersion;
  }

  @Override
  public void write(final DirectBuffer buffer, final int offset, final int length) {
    for (int taken = 0; taken < length; ) {
      final int part = Math.min(length - taken, BLOCK_LENGTH - filled);
      buffer.getBytes(offset + taken, block, filled, part);
      taken += part;
      filled += part;
      if (filled == BLOCK_LENGTH) {
        hash = value();
        filled = 0;
        progress.run();
      }
    }
  }

  @Override
  public void writeInt(final int value) {
    number.putInt(0, value, ByteOrder.LITTLE_ENDIAN);
    write(number, 0, Integer.BYTES);
  }

  @Override
  public void writeLong(final long value) {
    number.putLong(0, value, ByteOrder.LITTLE_ENDIAN);
    write(number, 0, Long.BYTES);
  }

  /** Combines {@link #value()} with another hash of the same state. */
  public long with(final long stateHash) {
    return Hash.add(value(), stateHash);
  }

  /** Returns the hash of the bytes written so far. */
  public long value() {
    return Hash.add(hash, block, 0, filled);
  }
}
