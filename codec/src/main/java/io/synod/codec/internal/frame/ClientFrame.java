package io.synod.codec.internal.frame;

import io.synod.codec.internal.client.CommandsDecoder;
import io.synod.codec.internal.client.FrameHeaderDecoder;
import io.synod.codec.internal.client.MessageHeaderDecoder;
import java.nio.ByteOrder;
import org.agrona.DirectBuffer;

/**
 * Validates an untrusted message between a client and a node. It checks the checksum, the header
 * and the lengths, so that an SBE decoder can then read the message safely.
 */
public final class ClientFrame {
  /** The oldest supported schema version, which is the first with client authentication. */
  private static final int OLDEST_VERSION = 5;

  private static final int DATA_LENGTH_BYTES = 4;
  private static final int CLUSTER_OFFSET =
      MessageHeaderDecoder.ENCODED_LENGTH + FrameHeaderDecoder.clusterIdEncodingOffset();
  private static final int GROUP_OFFSET =
      MessageHeaderDecoder.ENCODED_LENGTH + FrameHeaderDecoder.groupIdEncodingOffset();
  private static final int MIN_LENGTH =
      MessageHeaderDecoder.ENCODED_LENGTH + FrameHeaderDecoder.ENCODED_LENGTH;

  private final WireChecksum checksum = new WireChecksum();

  private final MessageHeaderDecoder header = new MessageHeaderDecoder();
  private DirectBuffer buffer;
  private int bodyOffset;
  private int end;

  /**
   * Wraps a message, and verifies its checksum and then its header.
   *
   * @return null if both are valid, otherwise the reason to drop the message.
   */
  public DropReason wrap(final DirectBuffer buffer, final int offset, final int length) {
    if (length < MIN_LENGTH) {
      return DropReason.MALFORMED;
    }
    if (!checksum.matches(buffer, offset, length)) {
      return DropReason.CORRUPTED;
    }
    this.buffer = buffer;
    header.wrap(buffer, offset);
    bodyOffset = offset + MessageHeaderDecoder.ENCODED_LENGTH;
    end = offset + length;
    if (header.schemaId() != CommandsDecoder.SCHEMA_ID) {
      return DropReason.MALFORMED;
    }
    if (buffer.getByte(offset + GROUP_OFFSET) != 0) {
      return DropReason.FOREIGN_GROUP;
    }
    return header.version() < OLDEST_VERSION ? DropReason.UNSUPPORTED_VERSION : null;
  }

  /** Returns the id of the cluster that the message is meant for. */
  public long clusterId() {
    return buffer.getLong(
        bodyOffset - MessageHeaderDecoder.ENCODED_LENGTH + CLUSTER_OFFSET, ByteOrder.LITTLE_ENDIAN);
  }

  /** Returns the SBE template id, which identifies the message type. */
  public int templateId() {
    return header.templateId();
  }

  /** Returns the SBE header, for wrapping a decoder. */
  public MessageHeaderDecoder header() {
    return header;
  }

  /**
   * Returns true if the message contains a complete block of at least {@code blockLength} bytes. A
   * later schema version may have a longer block.
   */
  public boolean hasBlock(final int blockLength) {
    return header.blockLength() >= blockLength && end - bodyOffset >= header.blockLength();
  }

  /**
   * Returns true if the message contains a complete block and one complete variable-length field of
   * at most {@code maxLength} bytes.
   */
  public boolean hasBlockAndData(final int blockLength, final int maxLength) {
    return hasBlock(blockLength) && dataEnd(bodyOffset + header.blockLength(), maxLength) >= 0;
  }

  /**
   * Returns true if the message contains a complete block and two complete variable-length fields,
   * of at most {@code maxFirst} and {@code maxSecond} bytes.
   */
  public boolean hasBlockAndData(final int blockLength, final int maxFirst, final int maxSecond) {
    if (!hasBlock(blockLength)) {
      return false;
    }
    final int second = dataEnd(bodyOffset + header.blockLength(), maxFirst);
    return second >= 0 && dataEnd(second, maxSecond) >= 0;
  }

  /**
   * Returns the end of the variable-length field at an offset, or -1 if the field is truncated or
   * too long.
   */
  private int dataEnd(final int at, final int maxLength) {
    final int remaining = end - at - DATA_LENGTH_BYTES;
    if (remaining < 0) {
      return -1;
    }
    // The length is read as signed, so a value above 2^31 - 1 is negative and is rejected.
    final int length = buffer.getInt(at, ByteOrder.LITTLE_ENDIAN);
    return length >= 0 && length <= remaining && length <= maxLength
        ? at + DATA_LENGTH_BYTES + length
        : -1;
  }
}
