package io.synod.aeron.internal;

import static io.aeron.protocol.DataHeaderFlyweight.HEADER_LENGTH;

import io.aeron.archive.CatalogView;
import io.aeron.archive.client.AeronArchive;
import io.aeron.logbuffer.FrameDescriptor;
import io.aeron.protocol.DataHeaderFlyweight;
import java.io.IOException;
import java.nio.MappedByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import org.agrona.BitUtil;
import org.agrona.BufferUtil;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.collections.MutableReference;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * A recording in the directory of an Aeron Archive. It is read from its segment files, because a
 * running archive would write to the directory.
 *
 * @param stop the position after the last frame, or -1 if the archive was killed while it recorded.
 */
record ArchiveRecording(
    Path directory, long id, long start, long stop, int segmentLength, int termLength, int mtu) {

  /** Receives a reassembled message at index 0 of a buffer, and the position after it. */
  @FunctionalInterface
  interface Handler {
    void onMessage(DirectBuffer buffer, int length, long reservedValue, long position);
  }

  static ArchiveRecording find(final Path directory, final long id) throws IOException {
    final MutableReference<ArchiveRecording> found = new MutableReference<>();
    CatalogView.listRecording(
        directory.toFile(),
        id,
        (control,
            correlation,
            recordingId,
            startTime,
            stopTime,
            start,
            stop,
            termId,
            segmentLength,
            termLength,
            mtu,
            session,
            stream,
            stripped,
            original,
            source) ->
            found.set(
                new ArchiveRecording(directory, id, start, stop, segmentLength, termLength, mtu)));
    if (found.get() == null) {
      throw new IOException(
          directory + " has no recording " + id + ", so it is not the archive of this member");
    }
    return found.get();
  }

  /** Passes on the messages from a position to the end. */
  void read(final long from, final Handler handler) throws IOException {
    final Assembler assembler = new Assembler(handler);
    long position = from;
    while (stop < 0 || position < stop) {
      final long base =
          AeronArchive.segmentFileBasePosition(start, position, termLength, segmentLength);
      final Path file = directory.resolve(id + "-" + base + ".rec");
      if (stop < 0 && !Files.exists(file)) {
        return;
      }
      position = readSegment(file, base, position, assembler);
      if (position < base + segmentLength && stop < 0) {
        return;
      }
    }
  }

  /** Returns the position after the last frame that it has read. */
  private long readSegment(
      final Path file, final long base, final long from, final Assembler assembler)
      throws IOException {
    try (FileChannel channel = FileChannel.open(file)) {
      final MappedByteBuffer mapped = channel.map(FileChannel.MapMode.READ_ONLY, 0, channel.size());
      try {
        return readFrames(new UnsafeBuffer(mapped), file, base, from, assembler);
      } finally {
        BufferUtil.free(mapped);
      }
    }
  }

  private long readFrames(
      final UnsafeBuffer segment,
      final Path file,
      final long base,
      final long from,
      final Assembler assembler)
      throws IOException {
    final DataHeaderFlyweight frame = new DataHeaderFlyweight();
    final long end = stop < 0 ? base + segmentLength : Math.min(stop, base + segmentLength);
    long position = from;
    while (position < end) {
      final int offset = (int) (position - base);
      requireIntact(offset + HEADER_LENGTH <= segment.capacity(), file, position);
      frame.wrap(segment, offset, HEADER_LENGTH);
      final int length = frame.frameLength();
      if (length == 0 && stop < 0) {
        break;
      }
      requireIntact(
          length >= HEADER_LENGTH
              && length <= segment.capacity() - offset
              && frame.termOffset() == (position & (termLength - 1)),
          file,
          position);
      position += BitUtil.align(length, FrameDescriptor.FRAME_ALIGNMENT);
      if (frame.headerType() == DataHeaderFlyweight.HDR_TYPE_DATA) {
        assembler.onFrame(frame, segment, offset + HEADER_LENGTH, position);
      }
    }
    return position;
  }

  private static void requireIntact(final boolean holds, final Path file, final long position)
      throws IOException {
    if (!holds) {
      throw new IOException(file + " is damaged at position " + position);
    }
  }

  private static final class Assembler {
    private final ExpandableArrayBuffer message = new ExpandableArrayBuffer();
    private final Handler handler;
    private int length;

    Assembler(final Handler handler) {
      this.handler = handler;
    }

    void onFrame(
        final DataHeaderFlyweight frame,
        final DirectBuffer segment,
        final int offset,
        final long position) {
      final int payloadLength = frame.frameLength() - HEADER_LENGTH;
      message.putBytes(length, segment, offset, payloadLength);
      length += payloadLength;
      if ((frame.flags() & DataHeaderFlyweight.END_FLAG) != 0) {
        handler.onMessage(message, length, frame.reservedValue(), position);
        length = 0;
      }
    }
  }
}
