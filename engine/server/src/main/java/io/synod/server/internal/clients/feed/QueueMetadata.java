package io.synod.server.internal.clients.feed;

import java.nio.charset.StandardCharsets;
import net.openhft.chronicle.bytes.BytesStore;
import net.openhft.chronicle.wire.BinaryWireCode;

/**
 * Checks the file offsets in Chronicle's own metadata, which has no checksum. Chronicle maps the
 * file up to any offset that it finds there, so a corrupt one can exhaust the heap.
 */
final class QueueMetadata {
  private static final int MAX_HEADER_LENGTH = 1024;
  private static final int INDEX_LENGTH = EventFile.CYCLE.defaultIndexCount() * Long.BYTES;

  /** An array starts with its capacity and the number of entries in use. */
  private static final int ARRAY_HEAD_LENGTH = 2 * Long.BYTES;

  private QueueMetadata() {}

  /** Returns true if the header, which is the first frame of a file, points only into the file. */
  static boolean isValidHeader(final BytesStore<?, ?> file, final long from, final int length) {
    final byte[] bytes = new byte[Math.min(length, MAX_HEADER_LENGTH)];
    for (int i = 0; i < bytes.length; i++) {
      bytes[i] = file.readByte(from + i);
    }
    final String header = new String(bytes, StandardCharsets.ISO_8859_1);
    final int index = valueOffset(header, "index2Index", BinaryWireCode.INT64);
    final int written = valueOffset(header, "writePosition", BinaryWireCode.I64_ARRAY);
    return index > 0
        && written > 0
        && pointsIntoFile(file, from + index)
        && pointsIntoFile(file, from + written + ARRAY_HEAD_LENGTH);
  }

  /** Returns true if an index, which is any later metadata frame, points only into the file. */
  static boolean isValidIndex(final BytesStore<?, ?> file, final long from, final int length) {
    final long end = (from + length) & -Long.BYTES;
    for (long at = Math.max(from, end - INDEX_LENGTH); at < end; at += Long.BYTES) {
      if (!pointsIntoFile(file, at)) {
        return false;
      }
    }
    return true;
  }

  /** A value follows the field's name, padding and a type code. Returns 0 if there is none. */
  private static int valueOffset(final String header, final String field, final int typeCode) {
    final int name = header.indexOf(field);
    return name < 0 ? 0 : header.indexOf(typeCode, name) + 1;
  }

  private static boolean pointsIntoFile(final BytesStore<?, ?> file, final long at) {
    return at <= file.capacity() - Long.BYTES
        && Long.compareUnsigned(file.readLong(at), file.capacity()) < 0;
  }
}
