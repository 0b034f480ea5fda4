package io.synod.api;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * The source from which a state machine reads a snapshot. It is valid only during {@link
 * StateMachine#loadSnapshot}. Every method that reads throws {@link IllegalArgumentException} if
 * the snapshot ends too early.
 */
@FunctionalInterface
public interface SnapshotInput {
  /**
   * Reads exactly {@code length} bytes into a buffer. Reads need not have the same lengths as the
   * writes that produced the snapshot.
   *
   * @throws IllegalArgumentException if fewer bytes remain.
   */
  void read(MutableDirectBuffer buffer, int offset, int length);

  /** Reads what {@link SnapshotOutput#writeByte} wrote. */
  default byte readByte() {
    return next(Byte.BYTES).getByte(0);
  }

  /** Reads what {@link SnapshotOutput#writeInt} wrote. */
  default int readInt() {
    return next(Integer.BYTES).getInt(0, ByteOrder.LITTLE_ENDIAN);
  }

  /** Reads what {@link SnapshotOutput#writeLong} wrote. */
  default long readLong() {
    return next(Long.BYTES).getLong(0, ByteOrder.LITTLE_ENDIAN);
  }

  /** Reads what {@link SnapshotOutput#writeString} wrote. */
  default String readString() {
    final int prefix = readInt();
    if (prefix == SnapshotStreams.CHARS) {
      final StringBuilder chars = new StringBuilder();
      for (int left = SnapshotStreams.checkLength(readInt(), Integer.MAX_VALUE); left > 0; left--) {
        chars.append((char) readInt());
      }
      return chars.toString();
    }
    // Reading in parts lets a wrong length reach the end of the snapshot, and not that of the heap.
    final ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    final int length = SnapshotStreams.checkLength(prefix, Integer.MAX_VALUE);
    for (int left = length; left > 0; left -= SnapshotStreams.CHUNK_LENGTH) {
      bytes.writeBytes(next(Math.min(left, SnapshotStreams.CHUNK_LENGTH)).byteArray());
    }
    return bytes.toString(StandardCharsets.UTF_8);
  }

  /**
   * Passes a task the bytes of one call of {@link SnapshotOutput#writeStream}. The stream ends
   * where they end, so the task may buffer it. Bytes that the task leaves unread are skipped.
   *
   * @throws IllegalArgumentException if the task throws an {@link IOException}.
   */
  default void readStream(final StreamTask<InputStream> task) {
    final SnapshotStreams.Input stream = new SnapshotStreams.Input(this);
    try {
      task.run(stream);
    } catch (final IOException e) {
      throw new IllegalArgumentException(
          "readStream must read what writeStream wrote, but its task threw " + e, e);
    }
    stream.skipToEnd();
  }

  /**
   * Returns the application version that was active when the snapshot was taken, and whose format
   * it has.
   *
   * @throws UnsupportedOperationException by default. Every input that Synod passes overrides this
   *     method, and one that wraps another must delegate it.
   */
  default int applicationVersion() {
    throw new UnsupportedOperationException(
        "this SnapshotInput has no application version: implement applicationVersion()");
  }

  private UnsafeBuffer next(final int length) {
    final UnsafeBuffer bytes = new UnsafeBuffer(new byte[length]);
    read(bytes, 0, length);
    return bytes;
  }
}
