package io.synod.server.internal.statemachine;

import io.synod.api.SnapshotOutput;
import io.synod.api.StateMachine;
import java.nio.ByteOrder;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Hashes the bytes of a snapshot, regardless of how they are split into writes. The order of the
 * entries matters, so use {@link SnapshotDigest} to compare replicas.
 */
public final class SnapshotHash implements SnapshotOutput {
  private static final int BLOCK_LENGTH = 1024;

  private final byte[] block = new byte[BLOCK_LENGTH];
  private final UnsafeBuffer number = new UnsafeBuffer(new byte[Long.BYTES]);
  private final int applicationVersion;
  private int filled;
  private long hash;

  public SnapshotHash(final int applicationVersion) {
    this.applicationVersion = applicationVersion;
  }

  /**
   * Returns a hash of a state machine's whole state: its snapshot in the format of a version, and
   * its own hash. The cost is one serialisation.
   */
  public static long of(final StateMachine machine, final int applicationVersion) {
    return Hash.add(ofBytes(machine, applicationVersion), UserCode.hashOf(machine));
  }

  /** Returns the hash of the snapshot alone. */
  public static long ofBytes(final StateMachine machine, final int applicationVersion) {
    final SnapshotHash bytes = new SnapshotHash(applicationVersion);
    UserCode.saveSnapshot(machine, bytes);
    return bytes.value();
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

  /** Returns the hash of the bytes written so far. */
  public long value() {
    return Hash.add(hash, block, 0, filled);
  }
}
