package io.synod.server.internal.storage.journal;

import io.synod.server.internal.runtime.UninterruptibleFiles;
import io.synod.server.internal.runtime.Worker;
import io.synod.server.internal.storage.datadir.Directories;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import net.openhft.chronicle.bytes.Bytes;
import net.openhft.chronicle.bytes.BytesStore;
import net.openhft.chronicle.bytes.PointerBytesStore;
import net.openhft.chronicle.core.io.BackgroundResourceReleaser;
import net.openhft.chronicle.core.io.Closeable;
import net.openhft.chronicle.queue.ExcerptAppender;
import net.openhft.chronicle.queue.impl.single.SingleChronicleQueue;
import net.openhft.chronicle.wire.DocumentContext;
import org.agrona.CloseHelper;

/**
 * Appends to one segment, which is a Chronicle Queue with a single file. As with Aeron's {@code
 * tryClaim}, the caller claims space, encodes a record in place and commits it. The segment is one
 * mapping, so offsets stay valid.
 *
 * <p>The constructor makes all the system calls. It normally runs on the preallocator's thread, so
 * the appending thread only takes over a reference.
 *
 * <p>The queue never opens a file or a lock that an earlier process left, so it cannot append after
 * a corrupt record.
 */
final class SegmentAppender implements AutoCloseable {
  private static final int OVERLAP_DIVISOR = 4;
  private static final int MAX_IN_PLACE_LENGTH = 16 * 1024;
  private static final String ASIDE = "aside";

  private final SegmentMemory memory = new SegmentMemory();
  private final PointerBytesStore inPlace = BytesStore.nativePointer();
  private final BlockIndex index;
  private final long segment;
  private final int length;
  private final Path work;
  private final Path file;
  private final FileChannel channel;
  private final FileChannel reading;
  private final SingleChronicleQueue queue;
  private final ExcerptAppender appender;
  private final Pretoucher pretoucher;
  private DocumentContext context;
  private int offset;
  private int claimed;
  private int tail;

  /**
   * Turns a blank file into a segment.
   *
   * @param blank a zeroed, fully allocated file from {@link SegmentPool#take}. It has the name that
   *     the queue gives to this segment, and a directory of its own.
   * @param directory the directory to which the file is moved.
   * @param isFirst whether this is the first segment of the incarnation.
   * @param workers creates the pretoucher's thread.
   * @throws IOException if a file operation fails. The file may then be in either directory.
   */
  SegmentAppender(
      final Path blank,
      final Path directory,
      final long segment,
      final SegmentLengths lengths,
      final boolean isFirst,
      final Worker.Factory workers)
      throws IOException {
    this.segment = segment;
    length = lengths.segmentLength();
    index = new BlockIndex(length);
    work = blank.getParent();
    file = directory.resolve(blank.getFileName());
    // Open the channel before the first write. A descriptor that is opened later may not be told
    // about a lost page.
    channel = UninterruptibleFiles.open(blank, StandardOpenOption.WRITE);
    final SegmentCycle cycle = new SegmentCycle(segment);
    FileChannel newReading = null;
    SingleChronicleQueue newQueue = null;
    ExcerptAppender newAppender = null;
    Pretoucher newPretoucher = null;
    try {
      newReading = UninterruptibleFiles.open(blank, StandardOpenOption.READ);
      final int block = Math.max(lengths.allocated(), lengths.maxRecord() * OVERLAP_DIVISOR);
      newQueue = QueueBuilder.build(work, cycle, cycle, block);
      // Hide the file for a moment. If Chronicle finds an empty file, it waits for another process
      // to initialize it.
      final Path aside = Files.move(blank, work.resolve(ASIDE), StandardCopyOption.ATOMIC_MOVE);
      newAppender = newQueue.createAppender();
      Files.move(aside, blank, StandardCopyOption.ATOMIC_MOVE);
      newAppender.singleThreadedCheckDisabled(true);
      tail = map(newAppender, newReading) - Integer.BYTES;
      memory.appendFrom(tail);
      newPretoucher = new Pretoucher(blank, memory.buffer(), tail, lengths, isFirst, workers);
      Files.move(blank, file, StandardCopyOption.ATOMIC_MOVE);
    } catch (final IOException | RuntimeException | Error ex) {
      CloseHelper.quietCloseAll(newPretoucher, channel, newReading);
      Closeable.closeQuietly(newAppender, newQueue);
      throw ex;
    }
    reading = newReading;
    queue = newQueue;
    appender = newAppender;
    pretoucher = newPretoucher;
  }

  SegmentMemory memory() {
    return memory;
  }

  long segment() {
    return segment;
  }

  /** Returns the length in bytes at which this segment is full. */
  int length() {
    return length;
  }

  Path file() {
    return file;
  }

  /** Returns the channel for syncing the file. The syncer closes it. */
  FileChannel channel() {
    return channel;
  }

  BlockIndex index() {
    return index;
  }

  /** Returns the offset at which the appended data ends. */
  int tail() {
    return tail;
  }

  /**
   * Claims space for a record and returns its offset in {@link #memory()}. The record is appended
   * only by {@link #commit()}.
   *
   * @param ahead how many further bytes should be pretouched.
   * @throws IOException if the file cannot be written.
   */
  int claim(final int recordLength, final long ahead) throws IOException {
    claimed = recordLength;
    offset = SegmentScanner.align(tail) + Integer.BYTES;
    pretoucher.ensure(offset + claimed + SegmentLengths.FRAME_SLACK, ahead);
    if (claimed > MAX_IN_PLACE_LENGTH) {
      context = appender.writingDocument();
      final Bytes<?> bytes = context.wire().bytes();
      checkOffset((int) bytes.writePosition());
      bytes.writeSkip(claimed);
    }
    return offset;
  }

  /** Appends the record that was encoded into the claimed space. */
  void commit() {
    if (context != null) {
      context.close();
      context = null;
    } else {
      // The record is already where the queue will put it, so the queue copies it onto itself. That
      // is faster than opening and closing a document, for which the queue searches for its end
      // each time.
      inPlace.set(memory.buffer().addressOffset() + offset, claimed);
      appender.writeBytes(inPlace);
      if (memory.buffer().getInt(offset - Integer.BYTES) != claimed) {
        checkOffset(-1);
      }
    }
    tail = offset + claimed;
  }

  /** Tells tailers that nothing more will be appended. The last claim has reserved the space. */
  void end() {
    memory.buffer().putIntRelease(SegmentScanner.align(tail), FrameHeader.END_OF_FILE);
  }

  /** Releases everything except the file's channel. The memory must not be read afterwards. */
  @Override
  public void close() {
    CloseHelper.quietClose(reading);
    CloseHelper.close(pretoucher);
    if (context != null) {
      context.rollbackIfNotComplete();
    }
    Closeable.closeQuietly(appender, queue);
    // By default, Chronicle unmaps and closes files later, on a thread of its own.
    BackgroundResourceReleaser.releasePendingResources();
    // The queue's metadata is never read again.
    CloseHelper.quietClose(() -> Directories.delete(work));
  }

  /** Makes the queue map the file, and returns the offset of its first record. */
  private int map(final ExcerptAppender newAppender, final FileChannel newReading) {
    try (DocumentContext first = newAppender.writingDocument()) {
      final Bytes<?> bytes = first.wire().bytes();
      memory.wrap(bytes.bytesStore().toTemporaryDirectByteBuffer(), file, newReading);
      first.rollbackOnClose();
      return (int) bytes.writePosition();
    }
  }

  private void checkOffset(final int actual) {
    if (actual != offset) {
      throw new IllegalStateException(
          "Chronicle Queue placed a record at an unexpected offset; report a bug: offset="
              + offset
              + " actual="
              + actual);
    }
  }
}
