package io.synod.server.internal.storage.snapshot;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.api.SnapshotOutput;
import io.synod.codec.snapshot.SnapshotChunkDecoder;
import io.synod.paxos.Configuration;
import io.synod.test.FuzzInput;
import io.synod.test.FuzzTarget;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;
import java.util.zip.CRC32C;
import org.agrona.concurrent.UnsafeBuffer;

/** Snapshot files. A file that passes verification must be readable to its end. */
public final class SnapshotFuzzTarget implements FuzzTarget {
  private static final long CLUSTER_ID = 7;
  private static final int LENGTH_OFFSET =
      SnapshotWriter.MESSAGE_HEADER_LENGTH + SnapshotChunkDecoder.lengthEncodingOffset();

  private static final SnapshotMetadata HEAD =
      new SnapshotMetadata(CLUSTER_ID, Configuration.servers(1), 2, 3, 4, 5, 1, "a", 1, 1);
  private static final int HEADER_LENGTH = SnapshotHeaders.encode(HEAD).length;

  private final Path file;

  /** Uses a scratch directory. */
  public SnapshotFuzzTarget(final Path directory) {
    file = directory.resolve("snapshot");
  }

  @Override
  public List<byte[]> seeds() throws IOException {
    final Consumer<SnapshotOutput> part =
        output -> output.write(new UnsafeBuffer(new byte[9]), 0, 9);
    Files.deleteIfExists(file);
    SnapshotWriter.write(SnapshotDisk.SYSTEM, file, HEAD, true, part, part);
    return List.of(Files.readAllBytes(file));
  }

  @Override
  public boolean run(final byte[] input) throws IOException {
    // Truncating a file to rewrite it would make ext4 flush it.
    Files.deleteIfExists(file);
    Files.write(file, withChecksum(input.clone()));
    assertTrue(
        SnapshotReader.intactPart(SnapshotDisk.SYSTEM, file, CLUSTER_ID).length() <= input.length);
    try {
      SnapshotReader.verify(file, CLUSTER_ID);
    } catch (final SnapshotException expected) {
      return false;
    }
    // An intact file of a newer format passes that check, so it is opened as a node opens it.
    try (SnapshotReader reader = SnapshotReader.open(SnapshotDisk.SYSTEM, file, CLUSTER_ID)) {
      reader.copyTo((buffer, offset, length) -> buffer.boundsCheck(offset, length));
      reader.beginSessions();
      reader.copyTo((buffer, offset, length) -> buffer.boundsCheck(offset, length));
      reader.finish();
    }
    return true;
  }

  private static byte[] withChecksum(final byte[] bytes) {
    final ByteBuffer buffer = ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN);
    final int end = bytes.length - SnapshotWriter.END_LENGTH;
    if (end < HEADER_LENGTH) {
      return bytes;
    }
    buffer.put(0, SnapshotHeaders.withChecksum(Arrays.copyOf(bytes, HEADER_LENGTH)));
    int at = HEADER_LENGTH;
    while (at + SnapshotWriter.CHUNK_HEAD_LENGTH <= end) {
      final int length = buffer.getInt(at + LENGTH_OFFSET);
      if (length < 0 || length > end - at - SnapshotWriter.CHUNK_HEAD_LENGTH) {
        break;
      }
      putChecksum(buffer, at, SnapshotWriter.CHUNK_HEAD_LENGTH, length);
      at += SnapshotWriter.CHUNK_HEAD_LENGTH + length;
    }
    buffer.putInt(bytes.length - 2 * Integer.BYTES, FuzzInput.checksum(bytes, 0, end));
    putChecksum(buffer, end, SnapshotWriter.END_LENGTH, 0);
    return bytes;
  }

  /** The last field of a chunk header or end marker is the checksum of the header and its body. */
  private static void putChecksum(
      final ByteBuffer buffer, final int at, final int head, final int body) {
    final CRC32C crc = new CRC32C();
    crc.update(buffer.slice(at, head - Integer.BYTES));
    crc.update(buffer.slice(at + head, body));
    buffer.putInt(at + head - Integer.BYTES, (int) crc.getValue());
  }
}
