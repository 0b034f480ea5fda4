package io.synod.aeron.internal;

import static io.aeron.protocol.DataHeaderFlyweight.HEADER_LENGTH;

import io.aeron.archive.CatalogView;
import io.aeron.archive.client.AeronArchive;
import io.aeron.logbuffer.FrameDescriptor;
import io.aeron.protocol.DataHeaderFlyweight;
import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.agrona.BitUtil;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.collections.MutableReference;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * A recording in the directory of an Aeron Archive. It is read from its segment files, because a
 * running archive would write to the directory.
 *
 * @param stop the position after the last frame, or -1 if the archive was killed while it recorded.
 * @param startTimeMs the wall-clock time at which the recording started.
 * @param stopTimeMs the wall-clock time at which the recording stopped, or -1.
 */
record ArchiveRecording(
    Path directory,
    long id,
    long start,
    long stop,
    long startTimeMs,
    long stopTimeMs,
    int segmentLength,
    int termLength,
    int mtu) {
  private static final int READ_LENGTH = 64 * 1024;

  /** Receives a reassembled message at index 0 of a buffer, and the position after it. */
  @FunctionalInterface
  interface Handler {
    void onMessage(DirectBuffer buffer, int length, long reservedValue, long position);
  }

  static ArchiveRecording find(final Path directory, final long id) throws IOException {
    final ArchiveRecording found;
    try {
      found = lookUp(directory, id);
    } catch (final Exception e) {
      // Aeron throws checked exceptions without declaring them.
      throw new IOException(
          "the catalog in "
              + directory
              + " is truncated or damaged: copy it again ("
              + e.getMessage()
              + ")",
          e);
    }
    if (found == null) {
      throw new IOException(
          directory + " has no recording " + id + ", so it is not the archive of this member");
    }
    return found;
  }

  private static ArchiveRecording lookUp(final Path directory, final long id) {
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
                new ArchiveRecording(
                    directory,
                    id,
                    start,
                    stop,
                    startTime,
                    stopTime,
                    segmentLength,
                    termLength,
                    mtu)));
    return found.get();
  }

  /** Passes on the messages from a position to the end. */
  void read(final long from, final Handler handler) throws IOException {
    read(from, Long.MAX_VALUE, handler);
  }

  /**
   * Passes on the messages from a position, through the first that reaches another position.
   *
   * @return the position after the last frame that was read.
   */
  long read(final long from, final long until, final Handler handler) throws IOException {
    final Assembler assembler = new Assembler(handler, until);
    long position = from;
    while ((stop < 0 || position < stop) && assembler.wantsFrameAt(position)) {
      final long base =
          AeronArchive.segmentFileBasePosition(start, position, termLength, segmentLength);
      // An archive creates the next segment as soon as one is full, so none may be missing.
      position = readSegment(segment(base), base, position, assembler);
      if (stop < 0 && position < base + segmentLength && assembler.wantsFrameAt(position)) {
        requireIntact(!hasSegmentAfter(base), segment(base), position);
        break;
      }
    }
    return position;
  }

  /** Whether the segment in which a read has ended has more data, so that the end is a hole. */
  boolean hasDataAfter(final long position) throws IOException {
    final long base =
        AeronArchive.segmentFileBasePosition(start, position, termLength, segmentLength);
    final byte[] blank = new byte[1 << 16];
    final byte[] block = new byte[blank.length];
    try (InputStream input = Files.newInputStream(segment(base))) {
      input.skipNBytes(position - base);
      for (int length = input.read(block); length > 0; length = input.read(block)) {
        if (!Arrays.equals(block, 0, length, blank, 0, length)) {
          return true;
        }
      }
      return false;
    }
  }

  private Path segment(final long base) {
    return directory.resolve(id + "-" + base + ".rec");
  }

  private boolean hasSegmentAfter(final long base) throws IOException {
    final Pattern name = Pattern.compile(id + "-(\\d{1,18})[.]rec");
    try (Stream<Path> files = Files.list(directory)) {
      return files
          .map(file -> name.matcher(file.getFileName().toString()))
          .anyMatch(matcher -> matcher.matches() && Long.parseLong(matcher.group(1)) > base);
    }
  }

  /** Returns the position after the last frame that it has read. */
  private long readSegment(
      final Path file, final long base, final long from, final Assembler assembler)
      throws IOException {
    requireIntact(Files.exists(file), file, from);
    final long size = Files.size(file);
    final byte[] header = new byte[HEADER_LENGTH];
    final DataHeaderFlyweight frame = new DataHeaderFlyweight(new UnsafeBuffer(header));
    final long end = stop < 0 ? base + segmentLength : Math.min(stop, base + segmentLength);
    long position = from;
    // A mapping would turn a bad sector into SIGBUS, and a stream turns it into an exception.
    try (DataInputStream input =
        new DataInputStream(new BufferedInputStream(Files.newInputStream(file), READ_LENGTH))) {
      long read = base;
      while (position < end && assembler.wantsFrameAt(position)) {
        final long remaining = size - (position - base);
        requireIntact(remaining >= HEADER_LENGTH, file, position);
        input.skipNBytes(position - read);
        input.readFully(header);
        read = position + HEADER_LENGTH;
        final int length = frame.frameLength();
        if (length == 0 && stop < 0) {
          break;
        }
        requireIntact(
            length >= HEADER_LENGTH
                && length <= remaining
                && frame.termOffset() == (position & (termLength - 1)),
            file,
            position);
        position += BitUtil.align(length, FrameDescriptor.FRAME_ALIGNMENT);
        if (frame.headerType() == DataHeaderFlyweight.HDR_TYPE_DATA) {
          assembler.onFrame(frame, input, position);
          read += length - HEADER_LENGTH;
        }
      }
    }
    return position;
  }

  private static void requireIntact(final boolean holds, final Path file, final long position)
      throws IOException {
    if (!holds) {
      throw new IOException(
          file
              + " is missing, truncated or damaged at position "
              + position
              + ": copy it again, or use another member");
    }
  }

  private static final class Assembler {
    private final ExpandableArrayBuffer message = new ExpandableArrayBuffer();
    private final Handler handler;
    private final long until;
    private int length;

    Assembler(final Handler handler, final long until) {
      this.handler = handler;
      this.until = until;
    }

    boolean wantsFrameAt(final long position) {
      return position < until || length > 0;
    }

    void onFrame(
        final DataHeaderFlyweight frame, final DataInputStream payload, final long position)
        throws IOException {
      final int payloadLength = frame.frameLength() - HEADER_LENGTH;
      if ((frame.flags() & DataHeaderFlyweight.BEGIN_FLAG) != 0) {
        // A leader may have failed in the middle of the previous message.
        length = 0;
      }
      message.checkLimit(length + payloadLength);
      payload.readFully(message.byteArray(), length, payloadLength);
      length += payloadLength;
      if ((frame.flags() & DataHeaderFlyweight.END_FLAG) != 0) {
        handler.onMessage(message, length, frame.reservedValue(), position);
        length = 0;
      }
    }
  }
}
