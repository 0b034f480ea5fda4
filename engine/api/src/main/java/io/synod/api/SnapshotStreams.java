package io.synod.api;

import java.io.InputStream;
import java.io.OutputStream;
import java.util.Objects;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Embeds a stream in a snapshot as chunks, each preceded by its length. The first chunk that is not
 * full is the last. A reader that buffers therefore cannot take the bytes that follow the stream,
 * and the snapshot does not depend on how the writer splits or flushes its bytes.
 */
final class SnapshotStreams {
  /** This length is part of the format of snapshots, so it must never change. */
  static final int CHUNK_LENGTH = 8192;

  /** Stands in place of a string's length if its length in chars and then its chars follow. */
  static final int CHARS = Integer.MIN_VALUE;

  private SnapshotStreams() {}

  static boolean hasUnpairedSurrogate(final String text) {
    for (int i = 0; i < text.length(); ) {
      final int codePoint = text.codePointAt(i);
      if (codePoint >= Character.MIN_SURROGATE && codePoint <= Character.MAX_SURROGATE) {
        return true;
      }
      i += Character.charCount(codePoint);
    }
    return false;
  }

  static final class Output extends OutputStream {
    private final UnsafeBuffer chunk = new UnsafeBuffer(new byte[CHUNK_LENGTH]);
    private final SnapshotOutput output;
    private int length;

    Output(final SnapshotOutput output) {
      this.output = output;
    }

    @Override
    public void write(final int value) {
      chunk.putByte(length++, (byte) value);
      if (length == CHUNK_LENGTH) {
        writeChunk();
      }
    }

    @Override
    public void write(final byte[] bytes, final int offset, final int count) {
      Objects.checkFromIndexSize(offset, count, bytes.length);
      for (int i = 0; i < count; i++) {
        write(bytes[offset + i]);
      }
    }

    void writeChunk() {
      output.writeInt(length);
      output.write(chunk, 0, length);
      length = 0;
    }
  }

  static final class Input extends InputStream {
    private final UnsafeBuffer chunk = new UnsafeBuffer(new byte[CHUNK_LENGTH]);
    private final SnapshotInput input;
    private int length = CHUNK_LENGTH;
    private int position = CHUNK_LENGTH;

    Input(final SnapshotInput input) {
      this.input = input;
    }

    @Override
    public int read() {
      return hasBytes() ? chunk.getByte(position++) & 0xFF : -1;
    }

    @Override
    public int read(final byte[] bytes, final int offset, final int count) {
      Objects.checkFromIndexSize(offset, count, bytes.length);
      if (count > 0 && !hasBytes()) {
        return -1;
      }
      final int part = Math.min(count, length - position);
      System.arraycopy(chunk.byteArray(), position, bytes, offset, part);
      position += part;
      return part;
    }

    void skipToEnd() {
      while (hasBytes()) {
        position = length;
      }
    }

    private boolean hasBytes() {
      if (position == CHUNK_LENGTH) {
        length = checkLength(input.readInt(), CHUNK_LENGTH);
        input.read(chunk, 0, length);
        position = 0;
      }
      return position < length;
    }
  }

  static int checkLength(final int length, final int max) {
    if (length < 0 || length > max) {
      throw new IllegalArgumentException(
          "the snapshot has no valid length at this position: length="
              + length
              + "; loadSnapshot must read what saveSnapshot wrote, in the same order");
    }
    return length;
  }
}
