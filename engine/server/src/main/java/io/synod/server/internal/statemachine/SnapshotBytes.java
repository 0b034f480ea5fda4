package io.synod.server.internal.statemachine;

import io.synod.api.SnapshotInput;
import io.synod.api.SnapshotOutput;
import io.synod.api.StateMachine;
import io.synod.codec.frame.Bytes;
import java.io.ByteArrayOutputStream;
import java.util.function.Consumer;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/** Saves and loads in-memory snapshots of a state machine or of the {@link SystemState}. */
public final class SnapshotBytes {
  private SnapshotBytes() {}

  /** Returns the snapshot of a state machine in the format of an application version. */
  public static byte[] save(final StateMachine machine, final int version) {
    return save(output -> UserCode.saveSnapshot(machine, versioned(output, version)));
  }

  /** Loads a snapshot of an application version, as {@link #load(Consumer, byte[])} does. */
  public static void load(final StateMachine machine, final int version, final byte[] snapshot) {
    load(input -> UserCode.loadSnapshot(machine, versionedInput(input, version)), snapshot);
  }

  /** Returns an output that writes to another one and reports an application version. */
  public static SnapshotOutput versioned(final SnapshotOutput output, final int version) {
    return new SnapshotOutput() {
      @Override
      public void write(final DirectBuffer buffer, final int offset, final int length) {
        output.write(buffer, offset, length);
      }

      @Override
      public int applicationVersion() {
        return version;
      }
    };
  }

  private static SnapshotInput versionedInput(final SnapshotInput input, final int version) {
    return new SnapshotInput() {
      @Override
      public void read(final MutableDirectBuffer buffer, final int offset, final int length) {
        input.read(buffer, offset, length);
      }

      @Override
      public int applicationVersion() {
        return version;
      }
    };
  }

  /** Returns all bytes that a source writes. */
  public static byte[] save(final Consumer<SnapshotOutput> source) {
    final ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    source.accept(
        (buffer, offset, length) -> {
          bytes.writeBytes(Bytes.copy(buffer, offset, length));
        });
    return bytes.toByteArray();
  }

  /**
   * Lets a target read a snapshot that {@link #save} returned.
   *
   * @throws IllegalStateException if the target leaves bytes unread.
   */
  public static void load(final Consumer<SnapshotInput> target, final byte[] snapshot) {
    final UnsafeBuffer source = new UnsafeBuffer(snapshot);
    final int[] position = new int[1];
    target.accept(
        (buffer, offset, length) -> {
          if (length > snapshot.length - position[0]) {
            throw new IllegalArgumentException(
                "the state machine reads past the end of its snapshot: length="
                    + length
                    + "; loadSnapshot must read what saveSnapshot wrote");
          }
          buffer.putBytes(offset, source, position[0], length);
          position[0] += length;
        });
    if (position[0] != snapshot.length) {
      throw new IllegalStateException(
          "the state machine left bytes of its snapshot unread: "
              + (snapshot.length - position[0]));
    }
  }
}
