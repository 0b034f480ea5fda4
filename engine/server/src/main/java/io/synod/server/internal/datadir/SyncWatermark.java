package io.synod.server.internal.datadir;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.zip.CRC32C;

/**
 * The last synced position and the highest promise, stored in a file apart from the records. No
 * later record describes the tail of a journal, so without the watermark a lost tail would look as
 * if it had never been written.
 *
 * <p>The file has four slots and holds the two newest watermarks. Writes alternate between the even
 * and the odd slots, so one watermark is intact whenever the host crashes. Each is stored twice,
 * because it may be the only durable copy of a new promise.
 *
 * @param sequence increases by one with every write; -1 if the file is missing or corrupt.
 * @param position the number of the record through which everything is synced.
 * @param promised the highest ballot promised.
 */
public record SyncWatermark(long sequence, long position, long promised) {
  public static final String FILE_NAME = "sync-watermark";

  /** The distance between slots in bytes. Each slot has a disk block of its own. */
  public static final int SLOT_LENGTH = 4096;

  /** The watermark of a new directory. */
  public static final SyncWatermark NONE = new SyncWatermark(0, 0, 0);

  private static final SyncWatermark UNKNOWN = new SyncWatermark(-1, 0, 0);
  private static final int GENERATIONS = 2;
  private static final int SLOTS = 2 * GENERATIONS;
  private static final int LENGTH = 4 * Long.BYTES;
  private static final long FORMAT = 1;

  /**
   * Reads the newest intact watermark of a directory. If the file is missing or all its slots are
   * corrupt, the result is not {@linkplain #isKnown() known}.
   *
   * @throws JournalException if a newer version of Synod wrote the file.
   */
  public static SyncWatermark read(final Path directory) throws IOException {
    final Path file = directory.resolve(FILE_NAME);
    SyncWatermark newest = UNKNOWN;
    if (Files.exists(file)) {
      try (FileChannel channel = FileChannel.open(file, StandardOpenOption.READ)) {
        for (int slot = 0; slot < SLOTS; slot++) {
          final SyncWatermark found = read(channel, slot);
          newest = found.sequence > newest.sequence ? found : newest;
        }
      }
    }
    return newest;
  }

  /** Whether an intact watermark was found. */
  public boolean isKnown() {
    return sequence >= 0;
  }

  /** Returns the successor of this watermark. */
  SyncWatermark next(final long newPosition, final long newPromised) {
    return new SyncWatermark(sequence + 1, newPosition, newPromised);
  }

  /**
   * Writes to the slots that do not hold the previous watermark. It writes whole blocks, so the
   * kernel need not first read a block that may be unreadable.
   */
  void write(final FileChannel channel) throws IOException {
    final ByteBuffer bytes = ByteBuffer.allocate(SLOT_LENGTH);
    bytes.putLong(FORMAT).putLong(sequence).putLong(position).putLong(promised);
    bytes.putLong(checksum(bytes));
    for (long slot = sequence % GENERATIONS; slot < SLOTS; slot += GENERATIONS) {
      bytes.clear();
      while (bytes.hasRemaining()) {
        channel.write(bytes, slot * SLOT_LENGTH + bytes.position());
      }
    }
  }

  private static SyncWatermark read(final FileChannel channel, final int slot) {
    final ByteBuffer bytes = ByteBuffer.allocate(LENGTH + Long.BYTES);
    try {
      channel.read(bytes, (long) slot * SLOT_LENGTH);
    } catch (final IOException ex) {
      // The disk cannot read this block. Rely on the other slots.
      return UNKNOWN;
    }
    if (bytes.hasRemaining() || bytes.getLong(LENGTH) != checksum(bytes)) {
      return UNKNOWN;
    }
    if (bytes.getLong(0) != FORMAT) {
      throw new JournalException(
          "a newer version of Synod wrote the sync watermark; run that version: format="
              + bytes.getLong(0)
              + " supported="
              + FORMAT);
    }
    return new SyncWatermark(
        bytes.getLong(Long.BYTES), bytes.getLong(2 * Long.BYTES), bytes.getLong(3 * Long.BYTES));
  }

  private static long checksum(final ByteBuffer bytes) {
    final CRC32C crc = new CRC32C();
    crc.update(bytes.slice(0, LENGTH));
    return crc.getValue();
  }
}
