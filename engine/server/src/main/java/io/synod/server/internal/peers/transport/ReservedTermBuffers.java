package io.synod.server.internal.peers.transport;

import io.aeron.driver.buffer.RawLog;
import io.aeron.logbuffer.LogBufferDescriptor;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.util.function.Consumer;
import org.agrona.CloseHelper;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * A log buffer whose pages are allocated before they are accessed. Reading or writing a hole of a
 * mapped file raises SIGBUS if the file system is full, whereas writing zeros to the file fails
 * with an exception.
 */
final class ReservedTermBuffers implements RawLog {
  /** Divides every term length, and is small enough to write between two datagrams. */
  private static final int CHUNK_LENGTH = 16 * 1024;

  private static final byte[] ZEROS = new byte[4 * CHUNK_LENGTH];

  /** Frees a buffer now or later, and returns false if the driver must try again. */
  interface Deallocator {
    boolean free(RawLog log, long allocatedBytes);
  }

  private final RawLog log;
  private final Deallocator deallocator;
  private final long termsLength;
  private final Runnable onFreed;
  private final Consumer<IOException> onFull;

  /** Not a FileChannel, because an interrupt of the calling thread would close that. */
  private final RandomAccessFile file;

  private long reservedPosition;
  private volatile long unreservedBytes;
  private volatile boolean isFreed;

  /** Wraps a sparse log buffer and reserves its metadata. */
  ReservedTermBuffers(
      final RawLog log,
      final Runnable onFreed,
      final Consumer<IOException> onFull,
      final Deallocator deallocator)
      throws IOException {
    this.log = log;
    this.deallocator = deallocator;
    this.onFreed = onFreed;
    this.onFull = onFull;
    termsLength = (long) LogBufferDescriptor.PARTITION_COUNT * log.termLength();
    unreservedBytes = termsLength;
    file = new RandomAccessFile(log.fileName(), "rw");
    try {
      writeZeros(file, termsLength, file.length() - termsLength);
    } catch (final IOException e) {
      CloseHelper.quietClose(file);
      throw e;
    }
  }

  static void writeZeros(final RandomAccessFile file, final long offset, final long length)
      throws IOException {
    file.seek(offset);
    for (long left = length; left > 0; left -= ZEROS.length) {
      file.write(ZEROS, 0, (int) Math.min(left, ZEROS.length));
    }
  }

  /** Reserves all terms. Nothing may have been written to them. */
  void reserveAll() throws IOException {
    writeZeros(file, 0, termsLength);
    unreservedBytes = 0;
    file.close();
  }

  /** Reserves the position at which the reader of an image starts. */
  void reserveFrom(final long joinPosition) throws IOException {
    reservedPosition = joinPosition & -CHUNK_LENGTH;
    reserveChunk();
  }

  /**
   * Reserves everything from the join position up to another position.
   *
   * @return false if the file system is full.
   */
  boolean reserveThrough(final long position) {
    try {
      while (reservedPosition < position && unreservedBytes > 0) {
        reserveChunk();
      }
      return true;
    } catch (final IOException e) {
      onFull.accept(e);
      return false;
    }
  }

  boolean isFreed() {
    return isFreed;
  }

  @Override
  public int termLength() {
    return log.termLength();
  }

  @Override
  public UnsafeBuffer[] termBuffers() {
    return log.termBuffers();
  }

  @Override
  public UnsafeBuffer metaData() {
    return log.metaData();
  }

  @Override
  public ByteBuffer[] sliceTerms() {
    return log.sliceTerms();
  }

  @Override
  public String fileName() {
    return log.fileName();
  }

  @Override
  public boolean free() {
    release();
    return deallocator.free(log, termsLength - unreservedBytes);
  }

  @Override
  public void close() {
    release();
    log.close();
  }

  private void release() {
    if (!isFreed) {
      isFreed = true;
      CloseHelper.quietClose(file);
      onFreed.run();
    }
  }

  private void reserveChunk() throws IOException {
    writeZeros(file, reservedPosition % termsLength, CHUNK_LENGTH);
    reservedPosition += CHUNK_LENGTH;
    final long left = unreservedBytes - CHUNK_LENGTH;
    unreservedBytes = left;
    if (left == 0) {
      file.close();
    }
  }
}
