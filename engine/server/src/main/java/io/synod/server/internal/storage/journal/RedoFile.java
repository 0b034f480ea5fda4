package io.synod.server.internal.storage.journal;

import io.synod.server.internal.runtime.UninterruptibleFiles;
import io.synod.server.internal.runtime.Worker;
import io.synod.server.internal.storage.datadir.Disk;
import io.synod.server.internal.storage.datadir.Host;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.agrona.BufferUtil;
import org.agrona.CloseHelper;

/**
 * The fixed-length ring file of the {@link RedoLog}. It is fully written and synced before its
 * first use, so that a synchronous write changes only data and needs no metadata update.
 */
public final class RedoFile implements AutoCloseable {
  public static final String FILE_NAME = "redo";

  private static final int MAX_WRITE_LENGTH = 256 * 1024;

  /** The number of bytes that are zeroed between two checks of whether the journal is closed. */
  private static final int STEP_LENGTH = 4 * 1024 * 1024;

  // Keep these writes small. The kernel caches one write as a unit, and may later sync the whole
  // unit if any part of it changes.
  private static final int ZEROS_LENGTH = 16 * 1024;

  private final Host host;
  private final Path directory;
  private final Path file;
  private final int length;
  private final long reserveBytes;
  private final ByteBuffer buffer =
      BufferUtil.allocateDirectAligned(MAX_WRITE_LENGTH, Disk.BLOCK_LENGTH);
  private final ByteBuffer payloads = ByteBuffer.allocateDirect(MAX_WRITE_LENGTH);
  private final RedoBlock block = new RedoBlock(buffer);
  private Worker worker;
  private FileChannel channel;
  private long written;
  private volatile boolean isBeingCreated;
  private volatile boolean isReady;
  private volatile boolean isClosed;
  private volatile Throwable failure;

  /** Does not create the file. {@link #make()} does that. */
  RedoFile(final Host host, final JournalSettings settings) {
    this.host = host;
    directory = settings.directory();
    file = directory.resolve(FILE_NAME);
    length = SegmentLengths.of(settings).redo();
    reserveBytes = settings.quota().reserveBytes();
  }

  /** Starts to create the file on a background thread, unless it is ready or being created. */
  void make() {
    if (!isReady && !isBeingCreated) {
      worker = host.workers().create("synod-redo-file");
      isBeingCreated = true;
      worker.start(this::run);
    }
  }

  /** Whether the file can be written. */
  boolean isReady() {
    return isReady;
  }

  /**
   * Returns the error that occurred while creating the file, or null. A full disk is not an error.
   */
  Throwable failure() {
    return failure;
  }

  /** Returns the number of blocks in the file. */
  int capacity() {
    return length / RedoBlock.LENGTH;
  }

  /** Returns the number of blocks written in all rounds. */
  long written() {
    return written;
  }

  /**
   * Copies a range of a segment into the log. The copy is durable when this returns.
   *
   * @param source the segment's file.
   * @param from the offset of the first byte.
   * @param to the offset after the last byte.
   */
  void write(
      final long incarnation,
      final long segment,
      final FileChannel source,
      final int from,
      final int to)
      throws IOException {
    int offset = from;
    while (offset < to) {
      final int slot = (int) (written % capacity());
      final int maxBlocks = Math.min(capacity() - slot, MAX_WRITE_LENGTH / RedoBlock.LENGTH);
      final int wanted = Math.min(to - offset, maxBlocks * RedoBlock.MAX_BYTES);
      read(source, offset, payloads.clear().limit(wanted));
      int count = 0;
      for (int at = 0; at < wanted; at += RedoBlock.MAX_BYTES) {
        final int bytes = Math.min(RedoBlock.MAX_BYTES, wanted - at);
        block.wrap(count).bytes(bytes).put(payloads.limit(at + bytes).position(at));
        block.complete(incarnation, segment, offset, bytes, (int) (written / capacity()) + 1);
        offset += bytes;
        count++;
      }
      buffer.limit(count * RedoBlock.LENGTH).position(0);
      host.disk().writeThrough(file, channel, buffer, (long) slot * RedoBlock.LENGTH);
      written += count;
    }
  }

  /** Waits for the creating thread to end and closes the file, which stays on disk. */
  @Override
  public void close() {
    isClosed = true;
    if (worker != null) {
      worker.join();
    }
    CloseHelper.quietClose(channel);
  }

  /** Reads through the channel, because a segment may be unmapped after the journal has rolled. */
  private static void read(final FileChannel source, final int offset, final ByteBuffer bytes)
      throws IOException {
    while (bytes.hasRemaining()) {
      if (source.read(bytes, offset + bytes.position()) < 0) {
        throw new EOFException("a segment file is shorter than the data that was appended to it");
      }
    }
  }

  private void run() {
    try (FileChannel zeroed = create()) {
      for (int at = 0; at < length && zeroed != null; at += STEP_LENGTH) {
        if (isClosed || !tryZero(zeroed, at, Math.min(length, at + STEP_LENGTH))) {
          return;
        }
        host.disk().sync(file, zeroed);
      }
      if (zeroed != null) {
        host.disk().sync(directory);
        channel = host.disk().openForBlocks(file);
        isReady = true;
      }
    } catch (final IOException | RuntimeException ex) {
      failure = ex;
    } finally {
      isBeingCreated = false;
    }
  }

  /** Returns null if the file would use up the disk's reserve. */
  private FileChannel create() throws IOException {
    if (host.freeSpace().freeBytes(directory) - length < reserveBytes) {
      return null;
    }
    return UninterruptibleFiles.open(
        file,
        StandardOpenOption.CREATE,
        StandardOpenOption.TRUNCATE_EXISTING,
        StandardOpenOption.WRITE);
  }

  /** Returns false, and deletes the file, if the disk turns out to be full. */
  private boolean tryZero(final FileChannel zeroed, final int from, final int to)
      throws IOException {
    // The buffer has not been used yet, so it holds only zeros.
    final ByteBuffer zeros = buffer.duplicate();
    try {
      for (int at = from; at < to; at += ZEROS_LENGTH) {
        zeros.clear().limit(Math.min(ZEROS_LENGTH, to - at));
        while (zeros.hasRemaining()) {
          zeroed.write(zeros, at + zeros.position());
        }
      }
      return true;
    } catch (final IOException ex) {
      Files.deleteIfExists(file);
      return false;
    }
  }
}
