package io.synod.server.internal.storage.datadir;

import io.synod.server.internal.runtime.UninterruptibleFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.agrona.BitUtil;

/**
 * A small file that is overwritten in place. That takes one fdatasync, whereas a rename takes two
 * fsyncs that both commit file system metadata.
 *
 * <p>The file has four slots. Writes alternate between the even and the odd slots, so the previous
 * contents are intact whenever the host crashes. Each write fills two slots, so that one bad sector
 * cannot bring the previous contents back. A slot holds a CRC32C of its other fields, the length of
 * the contents, a sequence number and the contents.
 *
 * @param slotLength the distance between slots in bytes, a multiple of a disk block.
 */
record SlottedFile(Path path, int slotLength) {
  private static final int BLOCK_LENGTH = 4096;
  private static final int GENERATIONS = 2;
  private static final int SLOTS = 2 * GENERATIONS;
  private static final int LENGTH_OFFSET = Integer.BYTES;
  private static final int SEQUENCE_OFFSET = LENGTH_OFFSET + Integer.BYTES;
  private static final int HEADER_LENGTH = SEQUENCE_OFFSET + Long.BYTES;

  /** The outcome of one write. */
  record Revision(long sequence, ByteBuffer contents) {}

  /** Reads the file's bytes at a position. */
  @FunctionalInterface
  interface Source {
    void read(ByteBuffer target, long position) throws IOException;
  }

  /**
   * Returns the newest intact revision, or null if the file is missing or has none.
   *
   * @throws IOException if a slot cannot be read and its twin is neither intact nor unused.
   */
  Revision read() throws IOException {
    try (FileChannel channel = UninterruptibleFiles.open(path, StandardOpenOption.READ)) {
      return read(channel::read);
    } catch (final NoSuchFileException ex) {
      return null;
    } catch (final FileSystemException ex) {
      throw ex;
    } catch (final IOException ex) {
      throw new IOException(
          path + " cannot be read (" + ex + "); check the disk, and try again", ex);
    }
  }

  Revision read(final Source source) throws IOException {
    Revision newest = null;
    IOException besideBlank = null;
    for (int slot = 0; slot < SLOTS; slot++) {
      try {
        final Revision found = decode(readSlot(source, slot));
        if (found != null && (newest == null || found.sequence > newest.sequence)) {
          newest = found;
        }
      } catch (final IOException ex) {
        final ByteBuffer twin = readSlot(source, (slot + GENERATIONS) % SLOTS);
        if (twin.equals(ByteBuffer.allocate(slotLength))) {
          besideBlank = ex;
        } else if (decode(twin) == null) {
          throw ex;
        }
      }
    }
    // Only the first write leaves slots unused. Later, a blank slot has lost its contents.
    if (besideBlank != null && (newest == null || newest.sequence > 1)) {
      throw besideBlank;
    }
    return newest;
  }

  /** Creates or blanks the file, and syncs its directory entry. */
  void create(final Disk disk) throws IOException {
    try (FileChannel channel =
        UninterruptibleFiles.open(path, StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
      disk.write(path, channel, ByteBuffer.allocate(SLOTS * slotLength), 0);
    }
    disk.sync(path.getParent());
  }

  /**
   * Writes a revision, and syncs it before returning.
   *
   * @param sequence one more than that of the newest revision, or the same to write that one again.
   */
  void write(final Disk disk, final FileChannel channel, final long sequence, final byte[] contents)
      throws IOException {
    // Whole blocks are written, so the kernel need not first read a block that may be unreadable.
    final int length = BitUtil.align(HEADER_LENGTH + contents.length, BLOCK_LENGTH);
    if (length > slotLength) {
      throw new IllegalArgumentException(
          "the contents exceed a slot; report a bug: file=" + path + " length=" + contents.length);
    }
    final ByteBuffer bytes = ByteBuffer.allocate(length);
    bytes.putInt(0).putInt(contents.length).putLong(sequence).put(contents);
    bytes.putInt(0, checksum(bytes, contents.length));
    for (long slot = Math.floorMod(sequence, GENERATIONS); slot < SLOTS; slot += GENERATIONS) {
      disk.write(path, channel, bytes.clear(), slot * slotLength);
    }
    disk.sync(path, channel);
  }

  private ByteBuffer readSlot(final Source source, final int slot) throws IOException {
    final ByteBuffer bytes = ByteBuffer.allocate(slotLength);
    source.read(bytes, (long) slot * slotLength);
    return bytes.clear();
  }

  /** Returns null if the slot is blank or torn. */
  private Revision decode(final ByteBuffer bytes) {
    final int length = bytes.getInt(LENGTH_OFFSET);
    if (length < 1
        || length > slotLength - HEADER_LENGTH
        || bytes.getInt(0) != checksum(bytes, length)) {
      return null;
    }
    return new Revision(bytes.getLong(SEQUENCE_OFFSET), bytes.slice(HEADER_LENGTH, length));
  }

  private static int checksum(final ByteBuffer slot, final int length) {
    return new Checksum()
        .compute(slot.duplicate(), LENGTH_OFFSET, HEADER_LENGTH - LENGTH_OFFSET + length);
  }
}
