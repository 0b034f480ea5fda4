package io.synod.api;

import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * The sink to which a state machine writes a snapshot. It is valid only during {@link
 * StateMachine#saveSnapshot}.
 */
@FunctionalInterface
public interface SnapshotOutput {
  /**
   * Appends any number of bytes, which are copied before the call returns. If the snapshot is
   * aborted, this method throws an unchecked exception, which the caller must let propagate.
   */
  void write(DirectBuffer buffer, int offset, int length);

  /** Appends one byte. */
  default void writeByte(final byte value) {
    write(new UnsafeBuffer(new byte[] {value}), 0, Byte.BYTES);
  }

  /** Appends four bytes, in little-endian order. */
  default void writeInt(final int value) {
    final UnsafeBuffer bytes = new UnsafeBuffer(new byte[Integer.BYTES]);
    bytes.putInt(0, value, ByteOrder.LITTLE_ENDIAN);
    write(bytes, 0, Integer.BYTES);
  }

  /** Appends eight bytes, in little-endian order. */
  default void writeLong(final long value) {
    final UnsafeBuffer bytes = new UnsafeBuffer(new byte[Long.BYTES]);
    bytes.putLong(0, value, ByteOrder.LITTLE_ENDIAN);
    write(bytes, 0, Long.BYTES);
  }

  /**
   * Appends a string in UTF-8, preceded by its length in bytes as an {@code int}. A string with an
   * unpaired surrogate has no UTF-8 form, so it gets a longer one that preserves every char.
   */
  default void writeString(final String value) {
    if (SnapshotStreams.hasUnpairedSurrogate(value)) {
      writeInt(SnapshotStreams.CHARS);
      writeInt(value.length());
      value.chars().forEach(this::writeInt);
      return;
    }
    final byte[] bytes = value.getBytes(StandardCharsets.UTF_8);
    writeInt(bytes.length);
    write(new UnsafeBuffer(bytes), 0, bytes.length);
  }

  /**
   * Appends what a task writes to a stream, for {@link SnapshotInput#readStream}. The task must
   * flush any stream that it wraps around this one.
   *
   * @throws UncheckedIOException if the task throws an {@link IOException}.
   */
  default void writeStream(final StreamTask<OutputStream> task) {
    final SnapshotStreams.Output stream = new SnapshotStreams.Output(this);
    try {
      task.run(stream);
    } catch (final IOException e) {
      throw new UncheckedIOException(e);
    }
    stream.writeChunk();
  }

  /**
   * Declares that this snapshot holds none of the application's state. An adapter calls this if the
   * service that it wraps has saved nothing. Unless {@code application.stateless} is set, a node
   * then fails the snapshot by throwing from this method, and keeps its log.
   */
  default void declareEmpty() {}

  /**
   * Declares that the bytes written so far are bookkeeping that even a failed callback may change,
   * such as a count of all commands. They are saved as usual, but the test kit and the simulator
   * ignore them when they check that a callback has not thrown after changing the state.
   */
  default void endBookkeeping() {}

  /**
   * Returns the application version whose format the state machine must write. In a node's
   * snapshots, this is the active version.
   *
   * @throws UnsupportedOperationException by default. Every output that Synod passes overrides this
   *     method, and one that wraps another must delegate it.
   */
  default int applicationVersion() {
    throw new UnsupportedOperationException(
        "this SnapshotOutput has no application version: implement applicationVersion()");
  }
}
