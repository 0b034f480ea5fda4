package io.synod.server.internal.storage.journal;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import org.agrona.DirectBuffer;

/**
 * Detects sectors that never reached the disk, whatever bytes a client has chosen.
 *
 * <p>A CRC is linear, with or without a seed, so a client can choose a value whose checksum does
 * not change if some of its sectors are replaced by zeros. That is what a power loss does to data
 * that was not synced. Every lost sector raises the number of all-zero sectors, so the writer
 * stores that number next to the checksum.
 */
public final class Sectors {
  /** The smallest unit that a disk writes atomically, in bytes. */
  public static final int LENGTH = 512;

  private Sectors() {}

  /**
   * Counts the sectors in which a range has only zeros, including partly covered sectors. It
   * usually reads one word per sector.
   *
   * @param fileOffset the offset of the range in its file, which determines the sector boundaries.
   */
  public static int countZero(
      final DirectBuffer buffer, final int offset, final int length, final long fileOffset) {
    int count = 0;
    int done = 0;
    while (done < length) {
      final int part = Math.min(length - done, LENGTH - (int) ((fileOffset + done) & (LENGTH - 1)));
      if (isZero(buffer, offset + done, offset + done + part)) {
        count++;
      }
      done += part;
    }
    return count;
  }

  /** Reads as {@link FileChannel#read} does, but returns false if the disk cannot. */
  static boolean tryRead(final FileChannel channel, final ByteBuffer to, final long offset) {
    try {
      channel.read(to, offset);
      return true;
    } catch (final IOException ex) {
      return false;
    }
  }

  private static boolean isZero(final DirectBuffer buffer, final int from, final int to) {
    int at = from;
    for (; at <= to - Long.BYTES; at += Long.BYTES) {
      if (buffer.getLong(at) != 0) {
        return false;
      }
    }
    for (; at < to; at++) {
      if (buffer.getByte(at) != 0) {
        return false;
      }
    }
    return true;
  }
}
