package io.synod.server.internal.storage.journal;

import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.BitSet;

/**
 * Tells whether a range of a mapped file may be read. If the disk cannot supply a page, touching it
 * raises SIGBUS, which no {@code catch} handles reliably. HotSpot crashes in intrinsics such as
 * CRC32C. Elsewhere it continues with garbage, and throws an {@link InternalError} at some later
 * point. This class therefore loads the pages with a system call first, which returns an error
 * instead.
 *
 * <p>It remembers the last range that it has loaded, and the pages that have failed, until {@link
 * #forget}. This class is not thread-safe.
 */
public final class MappedPages {
  /** The argument of {@link #forget} if no part of the file has just been written. */
  public static final long NONE_FRESH = Long.MAX_VALUE;

  private static final int PAGE_SHIFT = 12;
  private static final int PAGE_LENGTH = 1 << PAGE_SHIFT;

  /** A sequential reader makes one system call for this many bytes. */
  private static final int MIN_LOADED = 64 * 1024;

  private final PageCache cache = PageCache.ofSystem();
  private final BitSet unreadable = new BitSet(0);
  private final Path file;
  private final FileChannel channel;
  private final long address;
  private final long capacity;
  private ByteBuffer oneByte;
  private long freshFrom = NONE_FRESH;
  private long loadedFrom;
  private long loadedTo;

  /**
   * Describes a mapping that starts at the file's first byte.
   *
   * @param channel reads the file. The caller closes it when it unmaps the file.
   */
  public MappedPages(
      final Path file, final FileChannel channel, final long address, final long capacity) {
    this.file = file;
    this.channel = channel;
    this.address = address;
    this.capacity = capacity;
  }

  /** Returns true if a range within the mapping is in memory now. */
  public boolean isReadable(final long offset, final long length) {
    return offset >= freshFrom || length == 0 || isLoaded(offset, offset + length);
  }

  /**
   * Forgets what is known about the pages, because the kernel may evict them, and a read error may
   * pass.
   *
   * @param newFreshFrom the offset from which the file has just been written. Those bytes are in
   *     memory, so reading them needs no check.
   */
  public void forget(final long newFreshFrom) {
    freshFrom = newFreshFrom;
    loadedTo = 0;
    unreadable.clear();
  }

  private boolean isLoaded(final long from, final long to) {
    if (from < loadedFrom || to > loadedTo) {
      final long first = from & -PAGE_LENGTH;
      final long end = Math.min(capacity, Math.max(to, Math.min(first + MIN_LOADED, freshFrom)));
      if (hasUnreadable(first, end) || !cache.populate(address + first, end - first)) {
        readEachPage(first, end);
      }
      loadedFrom = first;
      loadedTo = end;
    }
    return !hasUnreadable(from, to);
  }

  private boolean hasUnreadable(final long from, final long to) {
    final int next = unreadable.isEmpty() ? -1 : unreadable.nextSetBit(page(from));
    return next >= 0 && next <= page(to - 1);
  }

  /** This also serves kernels before 5.14, which cannot populate a mapping. */
  private void readEachPage(final long first, final long end) {
    for (long at = first; at < end; at += PAGE_LENGTH) {
      if (!unreadable.get(page(at)) && !tryRead(at)) {
        // One bad sector fails a whole large page, which can hold many values.
        cache.reloadInSmallPages(file, at);
        unreadable.set(page(at), !tryRead(at));
      }
    }
  }

  private boolean tryRead(final long offset) {
    if (oneByte == null) {
      oneByte = ByteBuffer.allocate(1);
    }
    return Sectors.tryRead(channel, oneByte.clear(), offset) && !oneByte.hasRemaining();
  }

  private static int page(final long offset) {
    return (int) (offset >> PAGE_SHIFT);
  }
}
