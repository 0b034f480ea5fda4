package io.synod.server.internal.statemachine;

import io.synod.api.SnapshotOutput;
import io.synod.api.StateMachine;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.stream.IntStream;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * A digest of a snapshot that does not depend on the order of its entries. Only the state machine
 * knows where an entry ends, so the digest covers how often each byte value occurs. It does not
 * change if bytes only trade places.
 *
 * <p>Some encodings are opaque: equal states may consist of different bytes. They are recognised by
 * a signature near the start, and all such snapshots have the same digest.
 */
public final class SnapshotDigest implements SnapshotOutput {
  private static final int BLOCK_LENGTH = 1024;

  /** It records the capacity of a hash table, and numbers the objects in the order of writing. */
  private static final byte[] JAVA_SERIALISATION = HexFormat.of().parseHex("aced0005");

  private static final byte[] GZIP = HexFormat.of().parseHex("1f8b08000000000000ff");

  /** The start of the adapter's snapshot. Aeron lets a service save data of its own node. */
  private static final byte[] CLUSTERED_SERVICE = HexFormat.of().parseHex("41435331");

  /** This leaves room for a few fields, and makes a match with ordinary data unlikely. */
  private static final int HEAD_LENGTH = 64;

  private final byte[] head = new byte[HEAD_LENGTH];
  private final long[] counts = new long[1 << Byte.SIZE];
  private final boolean isSaving;
  private final int applicationVersion;
  private final Runnable progress;
  private long position;

  /** Creates a digest for bytes that were saved earlier. */
  public SnapshotDigest() {
    this(false, 0, () -> {});
  }

  private SnapshotDigest(
      final boolean isSaving, final int applicationVersion, final Runnable progress) {
    this.isSaving = isSaving;
    this.applicationVersion = applicationVersion;
    this.progress = progress;
  }

  /** Returns the digest of a state machine's snapshot, combined with its own hash. */
  public static long of(final StateMachine machine, final int version) {
    return save(machine, version, () -> {}).with(UserCode.hashOf(machine));
  }

  /** Returns the digest of a snapshot in memory. */
  public static long of(final byte[] snapshot) {
    final SnapshotDigest digest = new SnapshotDigest();
    digest.write(new UnsafeBuffer(snapshot), 0, snapshot.length);
    return digest.with(0);
  }

  /**
   * Saves a state machine into a new digest.
   *
   * @param progress runs once for each KiB.
   */
  public static SnapshotDigest save(
      final StateMachine machine, final int version, final Runnable progress) {
    final SnapshotDigest digest = new SnapshotDigest(true, version, progress);
    try {
      UserCode.saveSnapshot(machine, digest);
    } catch (final SaveAborted ignored) {
      // The remaining bytes would not change the digest.
    }
    return digest;
  }

  @Override
  public int applicationVersion() {
    return applicationVersion;
  }

  @Override
  public void write(final DirectBuffer buffer, final int offset, final int length) {
    for (int i = 0; i < length; i++) {
      writeByte(buffer.getByte(offset + i));
    }
  }

  @Override
  public void writeByte(final byte value) {
    if (position < HEAD_LENGTH) {
      head[(int) position] = value;
    } else if (position == HEAD_LENGTH && isSaving && isOfClusteredService()) {
      throw new SaveAborted();
    }
    counts[Byte.toUnsignedInt(value)]++;
    if (++position % BLOCK_LENGTH == 0) {
      progress.run();
    }
  }

  @Override
  public void writeInt(final int value) {
    for (int shift = 0; shift < Integer.SIZE; shift += Byte.SIZE) {
      writeByte((byte) (value >>> shift));
    }
  }

  @Override
  public void writeLong(final long value) {
    writeInt((int) value);
    writeInt((int) (value >>> Integer.SIZE));
  }

  /** Combines the digest of the bytes written so far with another hash of the same state. */
  public long with(final long stateHash) {
    long hash = 0;
    if (!isOpaque()) {
      for (final long count : counts) {
        hash = Hash.add(hash, count);
      }
    }
    return Hash.add(hash, stateHash);
  }

  public boolean isOfClusteredService() {
    return isAt(0, CLUSTERED_SERVICE);
  }

  private boolean isOpaque() {
    return isOfClusteredService() || headContains(JAVA_SERIALISATION) || headContains(GZIP);
  }

  private boolean headContains(final byte[] signature) {
    return IntStream.rangeClosed(0, HEAD_LENGTH - signature.length)
        .anyMatch(offset -> isAt(offset, signature));
  }

  private boolean isAt(final int offset, final byte[] signature) {
    return Arrays.equals(head, offset, offset + signature.length, signature, 0, signature.length);
  }

  /** Ends the adapter's save before it asks the service for a snapshot that nobody needs. */
  private static final class SaveAborted extends RuntimeException {
    private static final long serialVersionUID = 1L;

    SaveAborted() {
      super(null, null, false, false);
    }
  }
}
