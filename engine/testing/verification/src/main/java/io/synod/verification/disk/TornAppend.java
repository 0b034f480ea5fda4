package io.synod.verification.disk;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Comparator;
import org.agrona.BitUtil;

/**
 * Simulates a process that is killed during an append. The value is in the active segment, but the
 * record header and frame header before it are still zero.
 */
final class TornAppend {
  private static final Path SEGMENTS = Path.of("data", "segments");

  private TornAppend() {}

  static void leave(final SimulatedFiles files, final byte[] value) {
    files.named().entrySet().stream()
        .filter(file -> file.getKey().startsWith(SEGMENTS))
        .filter(file -> SegmentRecords.of(file.getValue().content()).last() > 0)
        .max(Comparator.comparing(file -> file.getKey().getFileName()))
        .ifPresent(file -> leave(file.getValue(), value));
  }

  private static void leave(final FileImage segment, final byte[] value) {
    final byte[] content = segment.content();
    final int recordsEnd = SegmentRecords.of(content).end();
    int end = content.length;
    while (end > recordsEnd && content[end - 1] == 0) {
      end--;
    }
    final int at = BitUtil.align(end, Integer.BYTES) + Integer.BYTES + SegmentRecords.HEAD_LENGTH;
    if (end == recordsEnd && at + value.length <= content.length) {
      try {
        segment.channel().write(ByteBuffer.wrap(value), at);
      } catch (final IOException ex) {
        throw new UncheckedIOException(ex);
      }
    }
  }
}
