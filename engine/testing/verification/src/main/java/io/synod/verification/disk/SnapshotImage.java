package io.synod.verification.disk;

import io.synod.codec.snapshot.MessageHeaderDecoder;
import io.synod.codec.snapshot.Section;
import io.synod.codec.snapshot.SnapshotChunkDecoder;
import io.synod.codec.snapshot.SnapshotEndDecoder;
import io.synod.codec.snapshot.SnapshotHeaderDecoder;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * The contents of an intact snapshot file. It is decoded directly from the schema, because the
 * production reader is the code under test.
 *
 * @param state the length of the state machine's bytes, followed by those bytes and the system
 *     state.
 * @param file all bytes of the file.
 */
record SnapshotImage(long instance, byte[] state, byte[] file) {
  private static final int HEAD_LENGTH = MessageHeaderDecoder.ENCODED_LENGTH;
  private static final int END_LENGTH = HEAD_LENGTH + SnapshotEndDecoder.BLOCK_LENGTH;

  /** Decodes a file, or returns null if it is not a complete, intact snapshot. */
  static SnapshotImage of(final byte[] file) {
    final int end = file.length - END_LENGTH;
    final int first = HEAD_LENGTH + SnapshotHeaderDecoder.BLOCK_LENGTH;
    if (end < first) {
      return null;
    }
    final UnsafeBuffer buffer = new UnsafeBuffer(file);
    final SnapshotEndDecoder mark = new SnapshotEndDecoder();
    mark.wrap(buffer, end + HEAD_LENGTH, SnapshotEndDecoder.BLOCK_LENGTH, 0);
    if (mark.contentChecksum() != SegmentRecords.checksum(file, 0, end)
        || mark.checksum() != SegmentRecords.checksum(file, end, END_LENGTH - Integer.BYTES)) {
      return null;
    }
    final SnapshotHeaderDecoder header = new SnapshotHeaderDecoder();
    header.wrap(buffer, HEAD_LENGTH, SnapshotHeaderDecoder.BLOCK_LENGTH, 0);
    final ByteArrayOutputStream state = new ByteArrayOutputStream();
    final ByteArrayOutputStream sessions = new ByteArrayOutputStream();
    final SnapshotChunkDecoder chunk = new SnapshotChunkDecoder();
    int at = header.length();
    while (at < end) {
      chunk.wrap(buffer, at + HEAD_LENGTH, SnapshotChunkDecoder.BLOCK_LENGTH, 0);
      at += HEAD_LENGTH + SnapshotChunkDecoder.BLOCK_LENGTH;
      (chunk.section() == Section.STATE ? state : sessions).write(file, at, chunk.length());
      at += chunk.length();
    }
    return new SnapshotImage(
        header.instance(),
        ByteBuffer.allocate(Integer.BYTES + state.size() + sessions.size())
            .putInt(state.size())
            .put(state.toByteArray())
            .put(sessions.toByteArray())
            .array(),
        file);
  }
}
