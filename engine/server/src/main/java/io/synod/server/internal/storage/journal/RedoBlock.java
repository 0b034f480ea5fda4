package io.synod.server.internal.storage.journal;

import io.synod.server.internal.storage.datadir.Checksum;
import io.synod.server.internal.storage.datadir.JournalException;
import java.nio.ByteBuffer;

/**
 * A flyweight over the blocks of the redo log. Each block holds a byte range of one segment and
 * describes where it belongs. A torn block therefore affects no other block, blocks from earlier
 * rounds of the ring are harmless, and the bytes of a value are never parsed as a block header.
 *
 * <p>A torn write mixes the sectors of two rounds, and a client can choose values for which the mix
 * has the right CRC. Each sector therefore starts with the number of its round. The bytes that this
 * stamp displaces are kept in the block's header.
 */
final class RedoBlock {
  /** The length of a block in bytes, which matches a disk block. */
  static final int LENGTH = 4096;

  private static final int LENGTH_OFFSET = 4;
  private static final int INCARNATION_OFFSET = 8;
  private static final int SEGMENT_OFFSET = 16;
  private static final int FILE_OFFSET = 24;
  private static final int FORMAT_OFFSET = 28;
  private static final int ROUND_OFFSET = 32;
  private static final int SECTORS = LENGTH / Sectors.LENGTH;
  private static final int HEAD_LENGTH = ROUND_OFFSET + SECTORS * Integer.BYTES;
  private static final int FORMAT = 1;

  /** The maximum number of segment bytes in one block. */
  static final int MAX_BYTES = LENGTH - HEAD_LENGTH;

  private final Checksum checksum = new Checksum();
  private final ByteBuffer blocks;
  private int at;

  /**
   * Wraps the first block in a direct buffer. The flyweight changes the buffer's position and
   * limit.
   */
  RedoBlock(final ByteBuffer blocks) {
    this.blocks = blocks;
  }

  /** Moves to the block with the given index in the buffer. */
  RedoBlock wrap(final int index) {
    at = index * LENGTH;
    return this;
  }

  /** Returns the buffer, with its position and limit set to the block's payload. */
  ByteBuffer bytes(final int length) {
    return blocks.limit(at + HEAD_LENGTH + length).position(at + HEAD_LENGTH);
  }

  /**
   * Writes the header, stamps and checksum of a block whose payload is in place.
   *
   * @param offset the offset of the payload in its segment file.
   * @param length the length of the payload, from 1 to {@link #MAX_BYTES}.
   * @param round counts the writes to this slot of the log, from 1.
   */
  void complete(
      final long incarnation,
      final long segment,
      final int offset,
      final int length,
      final int round) {
    blocks.clear().putInt(at + ROUND_OFFSET, round);
    for (int sector = 1; sector < SECTORS; sector++) {
      blocks.putInt(displacedOffset(sector), blocks.getInt(stampOffset(sector)));
      blocks.putInt(stampOffset(sector), round);
    }
    blocks
        .putInt(at + LENGTH_OFFSET, length)
        .putLong(at + INCARNATION_OFFSET, incarnation)
        .putLong(at + SEGMENT_OFFSET, segment)
        .putInt(at + FILE_OFFSET, offset)
        .putInt(at + FORMAT_OFFSET, FORMAT)
        .putInt(at, checksum(length));
  }

  /**
   * Returns whether the block is intact. If it is not, none of its fields may be used. Call this
   * once for each block, because it replaces the stamps with the bytes that they displaced.
   *
   * @throws JournalException if a newer version of Synod wrote the block.
   */
  boolean tryRestore() {
    blocks.clear();
    final int length = length();
    if (length < 1 || length > MAX_BYTES || offset() < 0 || blocks.getInt(at) != checksum(length)) {
      return false;
    }
    blocks.clear();
    if (blocks.getInt(at + FORMAT_OFFSET) != FORMAT) {
      throw new JournalException(
          "a newer version of Synod wrote the redo log; run that version: format="
              + blocks.getInt(at + FORMAT_OFFSET)
              + " supported="
              + FORMAT);
    }
    for (int sector = 1; sector * Sectors.LENGTH < HEAD_LENGTH + length; sector++) {
      if (blocks.getInt(stampOffset(sector)) != blocks.getInt(at + ROUND_OFFSET)) {
        return false;
      }
      blocks.putInt(stampOffset(sector), blocks.getInt(displacedOffset(sector)));
    }
    return true;
  }

  int length() {
    return blocks.getInt(at + LENGTH_OFFSET);
  }

  long incarnation() {
    return blocks.getLong(at + INCARNATION_OFFSET);
  }

  long segment() {
    return blocks.getLong(at + SEGMENT_OFFSET);
  }

  int offset() {
    return blocks.getInt(at + FILE_OFFSET);
  }

  private int stampOffset(final int sector) {
    return at + sector * Sectors.LENGTH;
  }

  private int displacedOffset(final int sector) {
    return at + ROUND_OFFSET + sector * Integer.BYTES;
  }

  private int checksum(final int length) {
    return checksum.compute(blocks, at + LENGTH_OFFSET, HEAD_LENGTH - LENGTH_OFFSET + length);
  }
}
