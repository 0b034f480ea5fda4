package io.synod.bench.baseline;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.concurrent.locks.LockSupport;
import org.agrona.BitUtil;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Syncs the messages of a baseline node to disk on a background thread. Each synchronous write
 * covers all messages that arrived since the previous one (group commit). This is the minimum work
 * for a vote that must survive a host crash.
 */
final class BaselineSyncer implements AutoCloseable {
  private static final int FILE_LENGTH = 16 * 1024 * 1024;
  private static final int BLOCK_LENGTH = 4096;
  private static final int CAPACITY = 1024 * 1024;

  private final int length;
  private final int slots;
  private final UnsafeBuffer received = new UnsafeBuffer(ByteBuffer.allocateDirect(CAPACITY));
  private final ByteBuffer blocks = ByteBuffer.allocateDirect(CAPACITY + BLOCK_LENGTH);
  private final UnsafeBuffer target = new UnsafeBuffer(blocks);
  private final FileChannel channel;
  private final Thread thread;
  private long count;
  private long flushed;
  private volatile long appended;
  private volatile long synced;
  private volatile IOException failure;
  private volatile boolean isClosed;

  /**
   * Creates and preallocates a file that must not exist yet, and starts the thread.
   *
   * @param length the length of every message in bytes.
   */
  BaselineSyncer(final Path file, final int length) throws IOException {
    this.length = length;
    slots = CAPACITY / length;
    try (FileChannel zeros =
        FileChannel.open(file, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE)) {
      for (int at = 0; at < FILE_LENGTH; at += CAPACITY) {
        zeros.write(blocks.clear().limit(CAPACITY), at);
      }
      zeros.force(true);
    }
    channel = FileChannel.open(file, StandardOpenOption.WRITE, StandardOpenOption.DSYNC);
    thread = new Thread(this::run, "baseline-syncer");
    thread.setDaemon(true);
    thread.start();
  }

  /** Returns true if {@code count} more messages can be appended. */
  boolean hasCapacity(final int count) {
    return appended - synced <= slots - count;
  }

  void append(final DirectBuffer buffer, final int offset) {
    received.putBytes((int) (count % slots) * length, buffer, offset, length);
    count++;
    appended = count;
  }

  /** Starts to store the appended messages. Call it once per duty cycle. */
  void flush() {
    if (flushed != count) {
      flushed = count;
      LockSupport.unpark(thread);
    }
  }

  /**
   * Returns the number of messages that are on disk.
   *
   * @throws UncheckedIOException if a write has failed.
   */
  long storedCount() {
    if (failure != null) {
      throw new UncheckedIOException(failure);
    }
    return synced;
  }

  @Override
  public void close() throws IOException {
    isClosed = true;
    LockSupport.unpark(thread);
    while (thread.isAlive()) {
      Thread.onSpinWait();
    }
    channel.close();
  }

  private void run() {
    long position = 0;
    try {
      while (!isClosed) {
        final long from = synced;
        final long to = appended;
        if (from == to) {
          LockSupport.park(this);
        } else {
          final int bytes = BitUtil.align(copy(from, to), BLOCK_LENGTH);
          if (position + bytes > FILE_LENGTH) {
            position = 0;
          }
          channel.write(blocks.clear().limit(bytes), position);
          position += bytes;
          synced = to;
        }
      }
    } catch (final IOException ex) {
      failure = ex;
    }
  }

  private int copy(final long from, final long to) {
    final int first = (int) (from % slots);
    final int messages = (int) (to - from);
    final int untilEnd = Math.min(messages, slots - first);
    target.putBytes(0, received, first * length, untilEnd * length);
    target.putBytes(untilEnd * length, received, 0, (messages - untilEnd) * length);
    return messages * length;
  }
}
