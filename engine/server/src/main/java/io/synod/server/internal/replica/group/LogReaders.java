package io.synod.server.internal.replica.group;

import io.synod.paxos.Replica;
import io.synod.paxos.ValueView;
import java.nio.ByteOrder;
import java.util.Arrays;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Copies applied values from the log for readers on other threads, such as the connection of an
 * archiver. The node's thread copies a bounded amount in each duty cycle into a buffer that the
 * reader has allocated. It never waits for a reader, and never wakes one.
 */
public final class LogReaders {
  public static final int MAX_READERS = 4;

  private static final int VALUES_PER_CYCLE = 64;
  private static final int BYTES_PER_CYCLE = 64 * 1024;

  /** A position in the log. The node's thread owns the buffer from a request until it is filled. */
  public final class Cursor implements AutoCloseable {
    private final UnsafeBuffer buffer = new UnsafeBuffer(new byte[0]);
    private int capacity;
    private int length;
    private boolean isFull;
    private boolean isUnreadable;
    private volatile long position;
    private volatile boolean isRequested;

    /** Discards the buffer's values, and asks for the next ones. The cursor must be filled. */
    public void request() {
      if (buffer.capacity() < capacity) {
        buffer.wrap(new byte[capacity]);
      }
      length = 0;
      isFull = false;
      isUnreadable = false;
      isRequested = true;
    }

    /** Returns true after the node has answered the request, possibly with no values. */
    public boolean isFilled() {
      return !isRequested;
    }

    /** Returns the values. Each follows its length, which is a little-endian int. */
    public DirectBuffer buffer() {
      return buffer;
    }

    public int length() {
      return length;
    }

    /** Returns the instance of the last value that was copied. */
    public long position() {
      return position;
    }

    /** Returns true if the value after the position did not fit the buffer. */
    public boolean isFull() {
      return isFull;
    }

    /** Returns true if the value after the position is compacted or corrupt. */
    public boolean isUnreadable() {
      return isUnreadable;
    }

    @Override
    public void close() {
      synchronized (LogReaders.this) {
        cursors = Arrays.stream(cursors).filter(each -> !equals(each)).toArray(Cursor[]::new);
      }
    }
  }

  private final Replica replica;
  private final ValueView view = new ValueView();
  private volatile Cursor[] cursors = {};
  private volatile long appliedThrough;
  private volatile long chosenThrough;
  private volatile long compactedThrough;

  LogReaders(final Replica replica) {
    this.replica = replica;
  }

  /**
   * Opens a cursor, which holds back compaction until it is closed. Any thread may call this.
   *
   * @param bufferLength grows at a request if the next value is longer.
   * @return null if there are too many readers.
   */
  public synchronized Cursor open(final long afterInstance, final int bufferLength) {
    if (cursors.length == MAX_READERS) {
      return null;
    }
    final Cursor[] next = Arrays.copyOf(cursors, cursors.length + 1);
    final Cursor cursor = new Cursor();
    cursor.position = afterInstance;
    cursor.capacity = bufferLength;
    next[cursors.length] = cursor;
    cursors = next;
    return cursor;
  }

  /** Any thread may call this and the next two methods, which lag by up to a millisecond. */
  public long appliedThrough() {
    return appliedThrough;
  }

  public long chosenThrough() {
    return chosenThrough;
  }

  public long compactedThrough() {
    return compactedThrough;
  }

  int doWork() {
    int work = 0;
    for (final Cursor cursor : cursors) {
      if (cursor.isRequested) {
        work += fill(cursor);
      }
    }
    return work;
  }

  void doSlowWork() {
    appliedThrough = replica.status().appliedThrough();
    chosenThrough = replica.status().chosenThrough();
    compactedThrough = replica.prefix().exportableAfter();
  }

  /**
   * Returns the lowest instance after which a cursor needs the log, or {@link Long#MAX_VALUE}. A
   * reader that has already lost its next value holds nothing back.
   */
  long neededAfter() {
    long lowest = Long.MAX_VALUE;
    for (final Cursor cursor : cursors) {
      lowest = Math.min(lowest, retained(cursor.position));
    }
    return lowest;
  }

  /** Returns the same for the archive. */
  long neededByArchive(final long archivedThrough) {
    // An archiver that is uploading a snapshot reports the instance before it.
    final boolean isUploading =
        archivedThrough >= 0 && archivedThrough + 1 == replica.prefix().exportableAfter();
    return retained(isUploading ? archivedThrough + 1 : archivedThrough);
  }

  private long retained(final long position) {
    return position < replica.prefix().exportableAfter() ? Long.MAX_VALUE : position;
  }

  private int fill(final Cursor cursor) {
    final int limit = cursor.length + BYTES_PER_CYCLE;
    long position = cursor.position;
    int count = 0;
    boolean isDone = false;
    while (!isDone && count < VALUES_PER_CYCLE && cursor.length < limit) {
      isDone = position >= replica.status().appliedThrough() || !copy(position + 1, cursor);
      if (!isDone) {
        position++;
        count++;
      }
    }
    cursor.position = position;
    cursor.isRequested = !isDone;
    return count;
  }

  private boolean copy(final long instance, final Cursor cursor) {
    if (!replica.prefix().export(instance, view)) {
      cursor.isUnreadable = true;
      return false;
    }
    final int needed = Integer.BYTES + view.length();
    if (needed > cursor.buffer.capacity() - cursor.length) {
      cursor.isFull = true;
      cursor.capacity = Math.max(cursor.capacity, needed);
      return false;
    }
    cursor.buffer.putInt(cursor.length, view.length(), ByteOrder.LITTLE_ENDIAN);
    cursor.buffer.putBytes(
        cursor.length + Integer.BYTES, view.buffer(), view.offset(), view.length());
    cursor.length += needed;
    return true;
  }
}
