package io.synod.server.internal.storage.datadir;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;

/**
 * The last synced position and the highest promise, stored in a file apart from the records. No
 * later record describes the tail of a journal, so without the watermark a lost tail would look as
 * if it had never been written.
 *
 * <p>It is a {@link SlottedFile}, because an election waits for it, and it may hold the only
 * durable copy of a new promise.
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

  /** Stands for a watermark that is lost. */
  public static final SyncWatermark UNKNOWN = new SyncWatermark(-1, 0, 0);

  private static final int LENGTH = 3 * Long.BYTES;
  private static final long FORMAT = 1;

  /**
   * Reads the newest intact watermark of a directory. If the file is missing or all its slots are
   * corrupt, the result is not {@linkplain #isKnown() known}.
   *
   * @throws JournalException if a newer version of Synod wrote the file.
   */
  public static SyncWatermark read(final Path directory) throws IOException {
    final SlottedFile.Revision found = file(directory).read();
    if (found == null || found.sequence() < 0) {
      return UNKNOWN;
    }
    final ByteBuffer bytes = found.contents();
    if (bytes.remaining() != LENGTH || bytes.getLong() != FORMAT) {
      throw new JournalException(
          "a newer version of Synod wrote the sync watermark; run that version: file="
              + directory.resolve(FILE_NAME));
    }
    return new SyncWatermark(found.sequence(), bytes.getLong(), bytes.getLong());
  }

  /** Whether an intact watermark was found. */
  public boolean isKnown() {
    return sequence >= 0;
  }

  /** Returns the successor of this watermark. */
  SyncWatermark next(final long newPosition, final long newPromised) {
    return new SyncWatermark(sequence + 1, newPosition, newPromised);
  }

  byte[] encode() {
    return ByteBuffer.allocate(LENGTH).putLong(FORMAT).putLong(position).putLong(promised).array();
  }

  static SlottedFile file(final Path directory) {
    return new SlottedFile(directory.resolve(FILE_NAME), SLOT_LENGTH);
  }
}
