package io.synod.server.internal.storage.journal;

import io.synod.server.internal.runtime.Libc;
import io.synod.server.internal.runtime.NativeLibraries;
import io.synod.server.internal.runtime.UninterruptibleFiles;
import io.synod.server.internal.runtime.Worker;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.agrona.BitUtil;
import org.agrona.CloseHelper;
import org.agrona.DirectBuffer;

/**
 * Zeroes and maps the pages of a segment ahead of the appender, on a background thread, so that the
 * node's thread takes no page faults. The file's disk blocks are already allocated.
 *
 * <p>The first store to an uncached page makes the kernel read that page and a full read-ahead
 * window, although the file holds no data there. That can pause the appending thread for
 * milliseconds. Writing zeros is cheaper than reading them page by page.
 */
final class Pretoucher implements AutoCloseable {
  private static final int MIN_AHEAD = 1024 * 1024;

  private static final int MAX_AHEAD = 16 * 1024 * 1024;

  private static final int PAGE_LENGTH = 4096;
  private static final ByteBuffer ZEROS = ByteBuffer.allocateDirect(SegmentLengths.MAX_PIECE);

  private static final int MADV_RANDOM = 1;
  private static final int MADV_POPULATE_WRITE = 23;

  private final Path file;
  private final ByteBuffer zeros = ZEROS.duplicate();
  private final FileChannel channel;
  private final Libc libc = NativeLibraries.load();
  private final long address;
  private final long length;
  private final int piece;
  private final Worker worker;
  private volatile long ready;
  private volatile long wanted;
  private volatile boolean isClosed;

  /**
   * Starts the thread, after pretouching the first pages unless this is the first segment.
   *
   * @param file the mapped file, whose blocks are all allocated.
   * @param mapped a mapping of at least the whole file.
   * @param used the end of the data in the file. Nothing before this offset is touched.
   * @param isFirst whether this is the first segment of the incarnation.
   * @throws IOException if the file cannot be opened or written.
   */
  Pretoucher(
      final Path file,
      final DirectBuffer mapped,
      final long used,
      final SegmentLengths lengths,
      final boolean isFirst,
      final Worker.Factory workers)
      throws IOException {
    this.file = file;
    piece = lengths.piece();
    length = lengths.allocated();
    address = mapped.addressOffset();
    ready = BitUtil.align(used, PAGE_LENGTH);
    channel = UninterruptibleFiles.open(file, StandardOpenOption.WRITE);
    // Otherwise the first touch of a page would trigger the disk's full read-ahead.
    libc.madvise(address, length, MADV_RANDOM);
    worker = workers.create("synod-pretouch");
    try {
      // This skips the first segment, so that opening a journal does not wait for pages that it may
      // never use.
      while (!isFirst && ready < Math.min(MIN_AHEAD, length)) {
        prepare();
      }
    } catch (final IOException ex) {
      CloseHelper.quietClose(channel);
      throw ex;
    }
    worker.start(this::prepareAhead);
  }

  /**
   * Ensures that the pages up to an offset are ready. It blocks only if the appender has overtaken
   * the background thread.
   *
   * @param ahead how many further bytes the thread should prepare. It is kept between 1 and 16 MiB.
   * @throws IOException if the file cannot be written.
   */
  void ensure(final long through, final long ahead) throws IOException {
    if (through > length) {
      throw new IllegalStateException(
          "an append exceeds the allocated length of the segment: through="
              + through
              + " length="
              + length);
    }
    while (through > ready && ready < length) {
      prepare();
    }
    final long aheadLength = Math.max(MIN_AHEAD, Math.min(MAX_AHEAD, ahead));
    if (through + aheadLength - MIN_AHEAD / 2 > ready && wanted <= ready) {
      wanted = Math.min(through + aheadLength, length);
      if (wanted > ready) {
        worker.wake();
      }
    }
  }

  @Override
  public void close() {
    if (isClosed) {
      return;
    }
    isClosed = true;
    worker.wake();
    synchronized (this) {
      CloseHelper.quietClose(channel);
    }
  }

  private void prepareAhead() {
    while (!isClosed) {
      if (wanted > ready) {
        try {
          prepare();
          worker.yieldCore();
        } catch (final IOException ex) {
          // The appender hits the same error when it needs these pages, and reports it.
          return;
        }
      } else {
        worker.idle();
      }
    }
  }

  private synchronized void prepare() throws IOException {
    final long from = ready;
    final long to = Math.min((from / piece + 1) * piece, length);
    if (isClosed) {
      throw new IOException("the segment is closed: file=" + file);
    }
    if (from >= to) {
      return;
    }
    zeros.clear().limit((int) (to - from));
    while (zeros.hasRemaining()) {
      channel.write(zeros, from + zeros.position());
    }
    // If the kernel lacks this advice, the appending thread faults the pages in itself.
    libc.madvise(address + from, to - from, MADV_POPULATE_WRITE);
    ready = to;
  }
}
