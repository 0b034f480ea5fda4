package io.synod.archive;

import com.github.luben.zstd.Zstd;
import com.github.luben.zstd.ZstdException;
import io.synod.server.internal.statemachine.BatchReader;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.zip.CRC32C;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.collections.IntArrayList;
import org.agrona.collections.LongArrayList;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Consecutive chosen values in memory. The object is a header of eight little-endian longs (format,
 * cluster id, first and last instance, first and last cluster time, and the start and the value of
 * the digest), and one Zstandard frame with each value after its length.
 *
 * <p>The digest covers the log from {@code digestStart}, exclusive, to the chunk. It is computed
 * value by value, so it does not depend on where the chunks were cut. It starts again after a gap.
 */
final class Chunk {
  /** A chunk ends with the value that takes it to this length. */
  static final int FULL_LENGTH = 8 << 20;

  /** No value is long enough to take a chunk beyond this length, which bounds a reader's memory. */
  static final int MAX_LENGTH = 2 * FULL_LENGTH;

  /** The bytes {@code SYNODLG1}. */
  private static final long FORMAT = 0x31474C444F4E5953L;

  private static final int HEADER_LENGTH = 8 * Long.BYTES;
  private static final int COMPRESSION_LEVEL = 1;

  private final ExpandableArrayBuffer values;
  private final IntArrayList ends = new IntArrayList();
  private final LongArrayList digests = new LongArrayList(16, 0);
  private final CRC32C crc = new CRC32C();
  private final BatchReader batches = new BatchReader();
  private final long first;
  private final long digestStart;
  private long firstTimeNs;
  private long lastTimeNs;

  /** An object that is ready to be stored. */
  record Encoded(ChunkEntry entry, byte[] bytes) {}

  /** Creates an empty chunk whose digest starts after an instance. */
  Chunk(final long after) {
    this(after + 1, after, 0, 0);
  }

  private Chunk(final long first, final long digestStart, final long digest, final int capacity) {
    this.first = first;
    this.digestStart = digestStart;
    values = new ExpandableArrayBuffer(capacity);
    ends.addInt(0);
    digests.addLong(digest);
  }

  /** Returns the empty chunk that continues this one. */
  Chunk next() {
    return new Chunk(last() + 1, digestStart, digestAt(last()), length());
  }

  long first() {
    return first;
  }

  long last() {
    return first + ends.size() - 2;
  }

  int length() {
    return ends.getInt(ends.size() - 1);
  }

  /** Returns the latest cluster time, or 0 if no value has one. */
  long lastTimeNs() {
    return lastTimeNs;
  }

  boolean isFull() {
    return length() >= FULL_LENGTH
        || (length() > 0 && (last() + 1) % ChunkEntry.FOLDER_INSTANCES == 0);
  }

  void append(final DirectBuffer buffer, final int offset, final int length) {
    final int at = length();
    values.putInt(at, length, ByteOrder.LITTLE_ENDIAN);
    values.putBytes(at + Integer.BYTES, buffer, offset, length);
    index(length);
  }

  /** Appends the values of another chunk that follow this one's. */
  void append(final Chunk other) {
    for (long instance = last() + 1; instance <= other.last(); instance++) {
      append(other.values, other.offsetOf(instance), other.lengthOf(instance));
    }
  }

  private void index(final int length) {
    final int at = length() + Integer.BYTES;
    crc.reset();
    crc.update(values.byteArray(), at, length);
    final long mixed =
        (digestAt(last()) ^ (((long) length << Integer.SIZE) | crc.getValue()))
            * 0x9E3779B97F4A7C15L;
    digests.addLong((mixed ^ (mixed >>> 29)) + 1);
    ends.addInt(at + length);
    lastTimeNs = Math.max(lastTimeNs, batches.clusterTimeNs(values, at, length));
    if (firstTimeNs == 0) {
      firstTimeNs = lastTimeNs;
    }
  }

  boolean visit(final long instance, final ValueVisitor visitor) {
    return visitor.onValue(instance, values, offsetOf(instance), lengthOf(instance));
  }

  /** Whether the value of an instance has these bytes. */
  boolean has(final long instance, final DirectBuffer buffer, final int offset, final int length) {
    return new UnsafeBuffer(values.byteArray(), offsetOf(instance), lengthOf(instance))
            .compareTo(new UnsafeBuffer(buffer, offset, length))
        == 0;
  }

  /** Whether a chunk that begins within this one, or right after it, has the same history. */
  boolean agreesWith(final Chunk later) {
    final long through = Math.min(last(), later.last());
    return (digestStart != later.digestStart || digestAt(through) == later.digestAt(through))
        && Arrays.equals(
            values.byteArray(),
            endOf(later.first - 1),
            endOf(through),
            later.values.byteArray(),
            0,
            later.endOf(through));
  }

  private long digestAt(final long instance) {
    return digests.getLong((int) (instance - first + 1));
  }

  private int endOf(final long instance) {
    return ends.getInt((int) (instance - first + 1));
  }

  private int offsetOf(final long instance) {
    return endOf(instance - 1) + Integer.BYTES;
  }

  private int lengthOf(final long instance) {
    return endOf(instance) - offsetOf(instance);
  }

  Encoded encode(final long clusterId) {
    final byte[] room = new byte[HEADER_LENGTH + compressBound(length())];
    ByteBuffer.wrap(room)
        .order(ByteOrder.LITTLE_ENDIAN)
        .asLongBuffer()
        .put(
            new long[] {
              FORMAT,
              clusterId,
              first,
              last(),
              firstTimeNs,
              lastTimeNs,
              digestStart,
              digestAt(first - 1)
            });
    final long compressed =
        Zstd.compressByteArray(
            room,
            HEADER_LENGTH,
            room.length - HEADER_LENGTH,
            values.byteArray(),
            0,
            length(),
            COMPRESSION_LEVEL);
    final byte[] bytes = Arrays.copyOf(room, HEADER_LENGTH + (int) compressed);
    return new Encoded(
        new ChunkEntry(first, last(), length(), clusterId, ObjectDigest.of(bytes)), bytes);
  }

  static Chunk read(final ObjectStore store, final ChunkEntry entry) {
    final String object = store.locate(entry.name());
    if (entry.length() > MAX_LENGTH) {
      throw ArchiveException.damaged(object, "no chunk is that long");
    }
    final int limit = HEADER_LENGTH + compressBound(entry.length()) + 1;
    final byte[] bytes =
        store.getIntact(
            entry.name(),
            input -> input.readNBytes(limit),
            read -> ObjectDigest.of(read).equals(entry.checksum()));
    if (bytes.length < HEADER_LENGTH) {
      throw ArchiveException.damaged(object, "no chunk is that short");
    }
    final long[] head = new long[HEADER_LENGTH / Long.BYTES];
    ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN).asLongBuffer().get(head);
    if (head[0] != FORMAT) {
      throw new ArchiveException(object + " has an unknown format: upgrade Synod");
    }
    final Chunk chunk = new Chunk(head[2], head[6], head[7], entry.length());
    if (head[1] != entry.clusterId()
        || chunk.first != entry.first()
        || !chunk.decompress(bytes, entry.length())
        || chunk.last() != entry.last()) {
      throw ArchiveException.damaged(object, "its contents do not match its name");
    }
    return chunk;
  }

  private boolean decompress(final byte[] bytes, final int total) {
    try {
      if (total
          != Zstd.decompressByteArray(
              values.byteArray(), 0, total, bytes, HEADER_LENGTH, bytes.length - HEADER_LENGTH)) {
        return false;
      }
    } catch (final ZstdException e) {
      return false;
    }
    while (total - length() >= Integer.BYTES) {
      final int length = values.getInt(length(), ByteOrder.LITTLE_ENDIAN);
      if (length < 0 || length > total - length() - Integer.BYTES) {
        return false;
      }
      index(length);
    }
    return length() == total;
  }

  /** This is the first native call of a writer and of a reader. */
  private static int compressBound(final long length) {
    try {
      return (int) Zstd.compressBound(length);
    } catch (final LinkageError e) {
      throw new ArchiveException(
          ArchiveException.Kind.FATAL,
          "the zstd library cannot be loaded. It needs a directory that is writable and not mounted noexec: name one with the JVM flag -DZstdTempFolder=DIR",
          e);
    }
  }
}
