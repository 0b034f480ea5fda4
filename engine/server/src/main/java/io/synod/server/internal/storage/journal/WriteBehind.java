package io.synod.server.internal.storage.journal;

import io.synod.server.internal.runtime.Libc;
import io.synod.server.internal.runtime.NativeLibraries;
import io.synod.server.internal.runtime.Worker;
import java.nio.file.Path;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;

/**
 * Starts the write-back of segment pages as soon as the appender has passed them, and evicts older
 * pages from the page cache. It runs on a background thread.
 *
 * <p>Left alone, the kernel accumulates gigabytes of dirty pages and then writes them all at once,
 * and the journal pushes everything else out of memory. Early eviction also helps on a hypervisor
 * that supplies guest memory on demand and reclaims idle pages. There a fresh page costs ten times
 * as much as a recently used one, and the appender gets the pages that were just evicted.
 *
 * <p>This class makes nothing durable. Evicted records are read back from the disk.
 */
final class WriteBehind implements AutoCloseable {
  /**
   * The number of bytes that stay cached behind the appender, for followers that lag a little. It
   * is about one second at full load.
   */
  static final int KEPT_LENGTH = 64 * 1024 * 1024;

  private final int piece;
  private final PageCache pageCache;
  private final Queue<Written> begun = new ConcurrentLinkedQueue<>();
  private final Worker worker;
  private volatile boolean isClosed;
  private Written current;

  // Only the background thread uses these two fields.
  private Written older;
  private Written newest;

  /**
   * Starts the thread.
   *
   * @param piece the bytes per system call, which must be those of the {@link Pretoucher}. If a
   *     call covers a part of a large page, the kernel writes all of that page and evicts nothing.
   */
  WriteBehind(final PageCache pageCache, final int piece, final Worker.Factory workers) {
    this.piece = piece;
    this.pageCache = pageCache;
    worker = workers.create("synod-writeback");
    worker.start(this::run);
  }

  /**
   * Announces that the journal has rolled to a new segment, which is mapped at the given address.
   */
  void begin(final Path file, final long address) {
    current = new Written(file, address);
    begun.add(current);
    worker.wake();
  }

  /** Reports the offset before which the active segment no longer changes. This call is cheap. */
  void through(final long offset) {
    if (offset - current.through >= piece) {
      // The piece that is still being appended to is left out, or it would be written twice.
      current.through = offset - (offset % piece);
      worker.wake();
    }
  }

  @Override
  public void close() {
    isClosed = true;
    worker.wake();
  }

  private void run() {
    while (!isClosed) {
      if (newest != null && newest.writeOut()) {
        newest.drop(newest.writtenOut - KEPT_LENGTH);
        if (older != null) {
          older.drop(older.writtenOut + newest.writtenOut - KEPT_LENGTH);
        }
      } else if (!begun.isEmpty()) {
        if (older != null) {
          older.drop(Long.MAX_VALUE);
          older.close();
        }
        if (newest != null) {
          newest.writeOut();
        }
        older = newest;
        newest = begun.remove();
        newest.open();
      } else {
        worker.idle();
      }
    }
    if (older != null) {
      older.close();
    }
    if (newest != null) {
      newest.close();
    }
  }

  /** The progress of write-back and eviction in one segment. */
  private final class Written {
    private static final int NONE = -1;

    private final Path file;
    private final long address;
    private volatile long through;
    private int descriptor = NONE;
    private long writtenOut;
    private long dropped;

    Written(final Path file, final long address) {
      this.file = file;
      this.address = address;
    }

    /** Opens the file. A file that has already been deleted is skipped. */
    void open() {
      descriptor = NativeLibraries.load().open(file.toString(), Libc.O_RDWR);
    }

    /** Starts the write-back of the pieces that are new, and returns whether there were any. */
    boolean writeOut() {
      final long end = through;
      final boolean hasNewPieces = writtenOut < end;
      for (; writtenOut < end; writtenOut += piece) {
        if (descriptor >= 0) {
          pageCache.writeOut(descriptor, writtenOut, piece);
          worker.yieldCore();
        }
      }
      return hasNewPieces;
    }

    /** Evicts the pieces before an offset, but none whose write-back has not been started. */
    void drop(final long to) {
      for (; dropped + piece <= Math.min(to, writtenOut) && descriptor >= 0; dropped += piece) {
        pageCache.drop(descriptor, address, dropped, piece);
        worker.yieldCore();
      }
    }

    void close() {
      if (descriptor >= 0) {
        NativeLibraries.load().close(descriptor);
        descriptor = NONE;
      }
    }
  }
}
