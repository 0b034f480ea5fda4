package io.synod.verification.disk;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.util.Arrays;
import java.util.BitSet;
import java.util.function.IntPredicate;

/**
 * The model of one file: its bytes on stable storage, and the bytes that the kernel believes to be
 * there. The two differ after a failed fsync, because the kernel marks the pages as clean anyway.
 */
final class FileImage {
  static final int PAGE_LENGTH = 4096;
  static final int SECTOR_LENGTH = 512;
  private static final byte[] NOTHING = {};
  private static final byte[] BLANK_PAGE = new byte[PAGE_LENGTH];

  private final FileChannel channel;
  private final boolean isReplaced;
  private byte[] stable;
  private byte[] clean;

  /** The pages that were written since the last fsync, even if their bytes did not change. */
  private BitSet rewritten = new BitSet();

  private SegmentRecords records;
  private long newestSync;

  private FileImage(
      final FileChannel channel,
      final boolean isReplaced,
      final byte[] stable,
      final byte[] clean) {
    this.channel = channel;
    this.isReplaced = isReplaced;
    this.stable = stable;
    this.clean = clean;
  }

  /**
   * Returns the image of a file that has nothing on stable storage.
   *
   * @param isReplaced whether writers replace the file's entire content instead of writing in
   *     place.
   */
  static FileImage blank(final FileChannel channel, final boolean isReplaced) {
    return new FileImage(channel, isReplaced, NOTHING, NOTHING);
  }

  /** Returns the image of a file that is entirely on stable storage. */
  static FileImage synced(
      final FileChannel channel, final boolean isReplaced, final byte[] content) {
    return new FileImage(channel, isReplaced, content, content);
  }

  /** Counts the consecutive zeros at an offset, up to the length of a page. */
  static int zeros(final byte[] bytes, final int offset) {
    final int length = Math.min(PAGE_LENGTH, bytes.length - offset);
    final int found = Arrays.mismatch(bytes, offset, offset + length, BLANK_PAGE, 0, length);
    return found < 0 ? length : found;
  }

  /** Returns a copy of this image that is backed by another channel. */
  FileImage at(final FileChannel other) {
    final FileImage image = new FileImage(other, isReplaced, stable, clean);
    image.rewritten = (BitSet) rewritten.clone();
    return image;
  }

  FileChannel channel() {
    return channel;
  }

  byte[] stable() {
    return stable;
  }

  /** Returns the records on stable storage, if this file is a segment. */
  SegmentRecords records() {
    if (records == null) {
      records = SegmentRecords.of(stable);
    }
    return records;
  }

  /** Returns the bytes that a process would read. */
  byte[] content() {
    if (channel == null) {
      return stable;
    }
    try {
      final byte[] bytes = new byte[(int) channel.size()];
      final ByteBuffer buffer = ByteBuffer.wrap(bytes);
      int read = 0;
      while (read >= 0 && buffer.hasRemaining()) {
        read = channel.read(buffer, buffer.position());
      }
      return bytes;
    } catch (final IOException ex) {
      throw new UncheckedIOException(ex);
    }
  }

  /** Marks a range as dirty, even if the write does not change its bytes. */
  void rewritten(final long from, final long to) {
    rewritten.set((int) from / PAGE_LENGTH, (int) (to - 1) / PAGE_LENGTH + 1);
  }

  /**
   * Completes an fsync by storing the content that the file had when it began. It does nothing if
   * an fsync that began later has already completed.
   */
  void sync(final byte[] content, final long begin) {
    if (!isNewest(begin)) {
      return;
    }
    // A page that an earlier fsync lost stays lost until it is rewritten, even with the same bytes.
    stable =
        clean == stable || isReplaced ? content : merged(content, page -> isDirty(content, page));
    isSynced(content);
  }

  /**
   * Fails an fsync. The selected pages are lost, but the kernel treats them as clean from now on.
   */
  void failSync(final byte[] content, final long begin, final IntPredicate lost) {
    if (!isNewest(begin)) {
      return;
    }
    stable = merged(content, page -> isDirty(content, page) && !lost.test(page));
    isSynced(content);
  }

  private boolean isNewest(final long begin) {
    final boolean isNewest = begin > newestSync;
    newestSync = Math.max(newestSync, begin);
    return isNewest;
  }

  /**
   * Returns the bytes that survive a host crash.
   *
   * @param written whether an unsynced sector reached the disk anyway.
   */
  byte[] left(final IntPredicate written) {
    final byte[] content = content();
    if (isReplaced && content.length > 0 && isDirty(content, 0) && written.test(-1)) {
      // The file was truncated before it was rewritten, and only the truncation reached the disk.
      return NOTHING;
    }
    final int sectors = PAGE_LENGTH / SECTOR_LENGTH;
    final byte[] left = Arrays.copyOf(stable, Math.max(stable.length, content.length));
    int length = stable.length;
    boolean isPageDirty = false;
    for (int at = 0; at < content.length; at += SECTOR_LENGTH) {
      final int sector = at / SECTOR_LENGTH;
      final int end = Math.min(content.length, at + SECTOR_LENGTH);
      if (sector % sectors == 0) {
        isPageDirty = isDirty(content, sector / sectors);
      }
      if (isPageDirty && written.test(sector)) {
        System.arraycopy(content, at, left, at, end - at);
        length = Math.max(length, end);
      }
    }
    return Arrays.copyOf(left, length);
  }

  /** Corrupts a byte, both on stable storage and for readers. */
  void corrupt(final int offset, final byte flip) throws IOException {
    final byte[] content = content();
    content[offset] ^= flip;
    channel.write(ByteBuffer.wrap(content, offset, 1), offset);
    stable = corrupt(stable, offset, flip);
    clean = corrupt(clean, offset, flip);
    records = null;
  }

  /** Writes zeros, which reach stable storage only with the next fsync. */
  void zero(final long length) throws IOException {
    final ByteBuffer zeros = ByteBuffer.allocate((int) Math.min(length, channel.size()));
    while (zeros.hasRemaining()) {
      channel.write(zeros, zeros.position());
    }
  }

  private void isSynced(final byte[] content) {
    clean = content;
    rewritten.clear();
    records = null;
  }

  private static byte[] corrupt(final byte[] bytes, final int offset, final byte flip) {
    final byte[] changed = bytes.clone();
    if (offset < changed.length) {
      changed[offset] ^= flip;
    }
    return changed;
  }

  private boolean isDirty(final byte[] content, final int page) {
    final int from = page * PAGE_LENGTH;
    final int to = Math.min(content.length, from + PAGE_LENGTH);
    return rewritten.get(page)
        || to > clean.length
        || !Arrays.equals(content, from, to, clean, from, to);
  }

  private byte[] merged(final byte[] content, final IntPredicate taken) {
    final byte[] merged = Arrays.copyOf(stable, content.length);
    for (int at = 0; at < content.length; at += PAGE_LENGTH) {
      if (taken.test(at / PAGE_LENGTH)) {
        System.arraycopy(content, at, merged, at, Math.min(PAGE_LENGTH, content.length - at));
      }
    }
    return merged;
  }
}
