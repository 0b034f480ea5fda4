package io.synod.server.internal.storage.journal;

import io.synod.codec.journal.MessageHeaderDecoder;
import io.synod.codec.journal.RecordDecoder;
import io.synod.codec.journal.SegmentHeaderDecoder;
import io.synod.server.internal.storage.datadir.Checksum;
import io.synod.server.internal.storage.datadir.JournalException;

/**
 * A flyweight that validates and decodes a record in a mapped segment. Do not use the header before
 * {@link #tryWrap} has succeeded, or the body before {@link #isBodyIntact()} has.
 */
public final class RecordView {
  /** The length of the SBE message header, which precedes the {@code Record} composite. */
  static final int MESSAGE_HEADER_LENGTH = MessageHeaderDecoder.ENCODED_LENGTH;

  /** The length of everything before the body: the message header and the {@code Record}. */
  public static final int HEADER_LENGTH = MESSAGE_HEADER_LENGTH + RecordDecoder.ENCODED_LENGTH;

  /** The body length of a segment header record. */
  public static final int SEGMENT_BODY_LENGTH =
      SegmentHeaderDecoder.BLOCK_LENGTH - RecordDecoder.ENCODED_LENGTH;

  /** The number of header bytes that the header checksum covers. */
  static final int CHECKED_LENGTH =
      MESSAGE_HEADER_LENGTH + RecordDecoder.headerChecksumEncodingOffset();

  private final MessageHeaderDecoder header = new MessageHeaderDecoder();
  private final RecordDecoder record = new RecordDecoder();
  private final Checksum checksum = new Checksum();
  private SegmentMemory memory;
  private int offset;
  private boolean isTrusted;

  /**
   * Wraps the record at an offset if its header is intact.
   *
   * @param limit the end of the readable range.
   * @return false if there is no intact header. The view must then not be used.
   * @throws JournalException if the header is intact but its block length is impossible.
   */
  public boolean tryWrap(final SegmentMemory segment, final int at, final int limit) {
    return tryWrap(segment, at, limit, false);
  }

  /** Like the overload above, but skips the checksums if they have already been verified. */
  public boolean tryWrap(
      final SegmentMemory segment, final int at, final int limit, final boolean isKnownIntact) {
    if (limit - at < HEADER_LENGTH || !segment.isReadable(at, HEADER_LENGTH)) {
      return false;
    }
    header.wrap(segment.buffer(), at);
    if (header.schemaId() != RecordDecoder.SCHEMA_ID) {
      return false;
    }
    record.wrap(segment.buffer(), at + MESSAGE_HEADER_LENGTH);
    final int length = record.bodyLength();
    if (record.tag() != segment.tag(at)
        || length < 0
        || length > limit - at - HEADER_LENGTH
        || (!isKnownIntact
            && record.headerChecksum() != checksum.compute(segment.bytes(), at, CHECKED_LENGTH))) {
      return false;
    }
    final int blockLength = header.blockLength();
    if (blockLength < RecordDecoder.ENCODED_LENGTH
        || blockLength - RecordDecoder.ENCODED_LENGTH > length) {
      throw new JournalException(
          "a record of this journal has an unknown layout; run the version of Synod that wrote it: recordVersion="
              + header.version()
              + " blockLength="
              + blockLength);
    }
    memory = segment;
    offset = at;
    isTrusted = isKnownIntact;
    return true;
  }

  public boolean isBodyIntact() {
    return isBodyReadable() && (isTrusted || matchesHeader());
  }

  /** Whether the disk can read the body, which may still be corrupt. */
  public boolean isBodyReadable() {
    return memory.isReadable(bodyOffset(), bodyLength());
  }

  private boolean matchesHeader() {
    return record.bodyChecksum() == checksum.compute(memory.bytes(), bodyOffset(), bodyLength())
        && record.zeroSectors()
            == Sectors.countZero(memory.buffer(), bodyOffset(), bodyLength(), bodyOffset());
  }

  public int templateId() {
    return header.templateId();
  }

  public RecordDecoder record() {
    return record;
  }

  /** Decodes the record as a segment header. Its body must have {@link #SEGMENT_BODY_LENGTH}. */
  public SegmentHeaderDecoder segmentHeader() {
    return new SegmentHeaderDecoder()
        .wrap(
            memory.buffer(),
            offset + MESSAGE_HEADER_LENGTH,
            header.blockLength(),
            header.version());
  }

  public int offset() {
    return offset;
  }

  int bodyOffset() {
    return offset + HEADER_LENGTH;
  }

  public int bodyLength() {
    return record.bodyLength();
  }

  /** Returns the offset of the value, which follows any fields that a later version has added. */
  public int valueOffset() {
    return offset + MESSAGE_HEADER_LENGTH + header.blockLength();
  }

  public int valueLength() {
    return limit() - valueOffset();
  }

  /** Returns the offset at which the record ends, exclusive. */
  public int limit() {
    return bodyOffset() + bodyLength();
  }
}
