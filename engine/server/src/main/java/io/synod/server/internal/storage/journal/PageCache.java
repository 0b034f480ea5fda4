package io.synod.server.internal.storage.journal;

import io.synod.server.internal.runtime.Libc;
import io.synod.server.internal.runtime.NativeLibraries;
import io.synod.server.internal.storage.datadir.Directories;
import java.io.IOException;
import java.nio.file.Path;
import org.agrona.BitUtil;

/** Hints to the operating system about the page cache of mapped files. None affects durability. */
interface PageCache {
  /**
   * Starts the write-back of a file range without waiting. It guarantees no durability, and does
   * not consume an error that a later fsync must report.
   */
  void writeOut(int descriptor, long offset, long length);

  /**
   * Evicts a range that has been written back. Pages that are mapped elsewhere stay cached.
   *
   * @param address the address at which this process maps, or mapped, the file. The call is
   *     harmless if something else is mapped there now.
   */
  void drop(int descriptor, long address, long offset, long length);

  /**
   * Faults in a mapped range for reading with one call, instead of one fault every few pages.
   *
   * @return false if a page cannot be read, or if the kernel does not support this.
   */
  default boolean populate(final long address, final long length) {
    return false;
  }

  /** Evicts the large page that has an offset, and starts to read its range in small pages. */
  default void reloadInSmallPages(final Path file, final long offset) {}

  /** Returns the Linux implementation. */
  static PageCache ofSystem() {
    return LinuxPageCache.INSTANCE;
  }

  /**
   * Returns the implementation for the files in an existing directory. On tmpfs the hints do
   * nothing, because the kernel would spend much time looking for somewhere to write the pages.
   */
  static PageCache of(final Path directory) throws IOException {
    return Directories.isInMemory(directory) ? new Idle() : ofSystem();
  }

  /** Ignores all hints. */
  final class Idle implements PageCache {
    @Override
    public void writeOut(final int descriptor, final long offset, final long length) {}

    @Override
    public void drop(
        final int descriptor, final long address, final long offset, final long length) {}
  }

  /** Gives the hints through Linux's C library. */
  final class LinuxPageCache implements PageCache {
    private static final int SYNC_FILE_RANGE_WRITE = 2;
    private static final int POSIX_FADV_WILLNEED = 3;
    private static final int POSIX_FADV_DONTNEED = 4;
    private static final int MADV_NORMAL = 0;
    private static final int MADV_PAGEOUT = 21;
    private static final int MADV_POPULATE_READ = 22;
    private static final int PAGE_LENGTH = 4096;
    private static final int MIN_READ_AHEAD = 128 * 1024;
    private static final PageCache INSTANCE = new LinuxPageCache();

    private final Libc libc = NativeLibraries.load();

    private LinuxPageCache() {}

    @Override
    public void writeOut(final int descriptor, final long offset, final long length) {
      libc.sync_file_range(descriptor, offset, length, SYNC_FILE_RANGE_WRITE);
    }

    @Override
    public void drop(
        final int descriptor, final long address, final long offset, final long length) {
      // The kernel evicts only unmapped pages, and MADV_PAGEOUT unmaps them. Unlike MADV_DONTNEED,
      // it destroys no data if something else is mapped at this address by now.
      final long first = BitUtil.align(address + offset, PAGE_LENGTH);
      final long mapped = address + offset + length - first;
      libc.madvise(first, mapped, MADV_PAGEOUT);
      // Re-enable read-ahead. The appender turned it off, but a later reader reads sequentially.
      libc.madvise(first, mapped, MADV_NORMAL);
      libc.posix_fadvise(descriptor, offset, length, POSIX_FADV_DONTNEED);
    }

    @Override
    public boolean populate(final long address, final long length) {
      final long first = address & -PAGE_LENGTH;
      return libc.madvise(first, address + length - first, MADV_POPULATE_READ) == 0;
    }

    @Override
    public void reloadInSmallPages(final Path file, final long offset) {
      final int descriptor = libc.open(file.toString(), Libc.O_RDONLY);
      if (descriptor >= 0) {
        final long first = offset & -SegmentLengths.MAX_PIECE;
        libc.posix_fadvise(descriptor, first, SegmentLengths.MAX_PIECE, POSIX_FADV_DONTNEED);
        // The kernel shortens a request to the device's limit, which can be as low as this step.
        for (long at = 0; at < SegmentLengths.MAX_PIECE; at += MIN_READ_AHEAD) {
          libc.posix_fadvise(descriptor, first + at, MIN_READ_AHEAD, POSIX_FADV_WILLNEED);
        }
        libc.close(descriptor);
      }
    }
  }
}
