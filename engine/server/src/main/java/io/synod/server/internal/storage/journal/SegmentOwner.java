package io.synod.server.internal.storage.journal;

import io.synod.codec.journal.RecordDecoder;
import io.synod.codec.journal.SegmentHeaderDecoder;
import io.synod.server.internal.runtime.UninterruptibleFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;

/**
 * The data directory that wrote a segment, according to the segment's own header. A node uses this
 * only to refuse a foreign segment, which would otherwise look like garbage. The offline tools also
 * use it to read a directory that has lost its manifest.
 *
 * @param highestBefore the highest instance in any earlier segment.
 */
public record SegmentOwner(long clusterId, int nodeId, long salt, long highestBefore) {
  /** The header follows Chronicle's own metadata, within the first page. */
  private static final int MAX_HEADER_END = 4096;

  /**
   * Reads a segment's header without knowing the salt. To rule out a look-alike inside a value, the
   * header must be both the first intact record in the file and the first data frame.
   *
   * @return the owner, or null if the segment is blank or its header is corrupt or unreadable.
   */
  public static SegmentOwner read(final Path file) throws IOException {
    final ByteBuffer bytes = ByteBuffer.allocate(MAX_HEADER_END);
    try (FileChannel channel = UninterruptibleFiles.open(file)) {
      if (!Sectors.tryRead(channel, bytes, 0)) {
        return null;
      }
    }
    final SegmentMemory page = new SegmentMemory();
    page.wrap(bytes);
    final RecordView view = new RecordView();
    final int expected = firstDataOffset(page);
    for (int at = Integer.BYTES; at <= expected; at += Integer.BYTES) {
      if (tryWrapWithItsOwnSalt(view, page, at)) {
        return at == expected ? decode(view, page) : null;
      }
    }
    return null;
  }

  /** Omits the salt, which must not appear in logs. */
  @Override
  public String toString() {
    return "clusterId=" + clusterId + " nodeId=" + nodeId;
  }

  private static int firstDataOffset(final SegmentMemory page) {
    int frame = 0;
    while (frame < MAX_HEADER_END - RecordView.HEADER_LENGTH - Integer.BYTES) {
      final int word = page.buffer().getInt(frame);
      if (!FrameHeader.isCompleteMetadata(word)) {
        return frame + Integer.BYTES;
      }
      frame = SegmentScanner.align(frame + Integer.BYTES + FrameHeader.length(word));
    }
    return 0;
  }

  private static boolean tryWrapWithItsOwnSalt(
      final RecordView view, final SegmentMemory page, final int at) {
    final int tagOffset = RecordView.MESSAGE_HEADER_LENGTH + RecordDecoder.tagEncodingOffset();
    page.salt(page.buffer().getLong(at + tagOffset, RecordDecoder.BYTE_ORDER) - at);
    return view.tryWrap(page, at, MAX_HEADER_END);
  }

  private static SegmentOwner decode(final RecordView view, final SegmentMemory page) {
    if (view.templateId() != SegmentHeaderDecoder.TEMPLATE_ID
        || view.bodyLength() < RecordView.SEGMENT_BODY_LENGTH
        || !view.isBodyIntact()) {
      return null;
    }
    final SegmentHeaderDecoder header = view.segmentHeader();
    return new SegmentOwner(
        header.clusterId(), header.nodeId(), page.tag(0), view.record().highestInstance());
  }
}
