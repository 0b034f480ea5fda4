package io.synod.server.internal.storage.datadir;

import io.synod.server.internal.runtime.Libc;
import io.synod.server.internal.runtime.NativeLibraries;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.WritableByteChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * Writes a large file without stalling the votes on the same disk. A vote's write queues behind all
 * earlier writes, so one fsync of a whole snapshot would delay it for seconds. This class syncs
 * each piece before it writes the next, as Redis does with its snapshots. It then rests for as long
 * as the sync took, so it needs no setting for the disk's speed.
 *
 * <p>The caller must sync the last piece. After a failure every further write fails too, because
 * the next sync would succeed although the piece is lost.
 */
public final class PacedWriter extends OutputStream {
  /** A cloud volume of 125 MB/s writes this many bytes in 17 ms. */
  public static final int PIECE_LENGTH = 2 * 1024 * 1024;

  /** A disk that has hung for a moment must not delay the file for as long again. */
  private static final long MAX_REST_NS = TimeUnit.MILLISECONDS.toNanos(100);

  /** The flags of {@code sync_file_range} that start a range's write-back and wait for its end. */
  private static final int WRITE_AND_WAIT = 7;

  /** The flag that only starts the write-back. It leaves an error for a later fsync to report. */
  private static final int WRITE = 2;

  /** Makes the bytes durable that have been written so far. */
  @FunctionalInterface
  public interface Sync {
    void run() throws IOException;
  }

  private final WritableByteChannel channel;
  private final Sync sync;
  private final boolean rests;
  private int unsyncedBytes;
  private IOException failure;

  /**
   * Creates a writer that appends at the channel's position, and closes the channel with itself.
   *
   * @param rests false if the caller slows itself down.
   */
  public PacedWriter(final WritableByteChannel channel, final Sync sync, final boolean rests) {
    this.channel = channel;
    this.sync = sync;
    this.rests = rests;
  }

  /** Empties a file, or creates one that only its owner can read. */
  public static PacedWriter create(final Path file) throws IOException {
    final FileChannel channel =
        FileChannel.open(
            file,
            Set.of(
                StandardOpenOption.CREATE,
                StandardOpenOption.TRUNCATE_EXISTING,
                StandardOpenOption.WRITE),
            PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
    return new PacedWriter(channel, () -> Disk.SYSTEM.sync(file, channel), true);
  }

  /**
   * Writes back, at the same pace, a file that had to be written to the page cache in a hurry. The
   * caller must still sync the file, which then has at most one piece left to write.
   *
   * @throws IOException if a piece is lost. A later sync may not report that again.
   */
  public static void writeBack(final Path file) throws IOException {
    final long length = Files.size(file);
    final Libc libc = NativeLibraries.load();
    final int descriptor = Fallocate.open(file, Libc.O_RDONLY);
    try {
      for (long offset = 0; offset + PIECE_LENGTH < length; offset += PIECE_LENGTH) {
        final long startNs = System.nanoTime();
        if (libc.sync_file_range(descriptor, offset, PIECE_LENGTH, WRITE_AND_WAIT) != 0) {
          throw new IOException(NativeLibraries.lastError());
        }
        restAfter(startNs);
      }
    } finally {
      libc.close(descriptor);
    }
  }

  /**
   * Starts to write back the piece at an offset of a growing file, and does not wait. The kernel
   * would collect the pieces for half a minute, and then write them all at once.
   */
  public static void startWriteBack(final Path file, final long offset) {
    final Libc libc = NativeLibraries.load();
    final int descriptor = libc.open(file.toString(), Libc.O_RDONLY);
    if (descriptor >= 0) {
      libc.sync_file_range(descriptor, offset, PIECE_LENGTH, WRITE);
      libc.close(descriptor);
    }
  }

  /** Writes the remaining bytes of a buffer. */
  public void write(final ByteBuffer bytes) throws IOException {
    checkIntact();
    final int limit = bytes.limit();
    try {
      while (bytes.position() < limit) {
        if (unsyncedBytes == PIECE_LENGTH) {
          final long startNs = System.nanoTime();
          sync();
          if (rests) {
            restAfter(startNs);
          }
        }
        final int length = Math.min(limit - bytes.position(), PIECE_LENGTH - unsyncedBytes);
        unsyncedBytes += channel.write(bytes.limit(bytes.position() + length));
      }
    } catch (final IOException ex) {
      failure = ex;
      throw ex;
    }
  }

  @Override
  public void write(final byte[] bytes, final int offset, final int length) throws IOException {
    write(ByteBuffer.wrap(bytes, offset, length));
  }

  @Override
  public void write(final int value) throws IOException {
    write(new byte[] {(byte) value});
  }

  /** Makes all bytes durable that have been written. */
  public void sync() throws IOException {
    checkIntact();
    try {
      sync.run();
      unsyncedBytes = 0;
    } catch (final IOException ex) {
      failure = ex;
      throw ex;
    }
  }

  @Override
  public void close() throws IOException {
    channel.close();
  }

  private void checkIntact() throws IOException {
    if (failure != null) {
      throw failure;
    }
  }

  /** A worker is unparked for each new task, which must not end the rest. An interrupt does. */
  private static void restAfter(final long startNs) {
    long nowNs = System.nanoTime();
    final long endNs = nowNs + Math.min(nowNs - startNs, MAX_REST_NS);
    while (nowNs - endNs < 0 && !Thread.currentThread().isInterrupted()) {
      LockSupport.parkNanos(endNs - nowNs);
      nowNs = System.nanoTime();
    }
  }
}
