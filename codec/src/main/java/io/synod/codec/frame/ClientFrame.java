package io.synod.codec.frame;

import io.synod.codec.client.MessageHeaderDecoder;
import java.nio.ByteOrder;
import org.agrona.DirectBuffer;

/**
 * Checks the lengths in an untrusted message between a client and a node, so that an SBE decoder
 * can then read it safely.
 */
public final class ClientFrame {
  /** No command, query, reply or push is longer, in bytes. No setting can raise this limit. */
  public static final int MAX_PAYLOAD_LENGTH = 1 << 20;

  /** The bytes by which a frame may be longer than its longest payload. */
  public static final int MAX_OVERHEAD = 512;

  /** Several commands, queries or replies share a frame only up to this length in bytes. */
  public static final int BATCH_LENGTH = 16 << 10;

  private final MessageHeaderDecoder header = new MessageHeaderDecoder();
  private final int schemaId;
  private DirectBuffer buffer;
  private int blockEnd;
  private int end;

  /** Creates a checker for the messages of a session. */
  public ClientFrame() {
    this(MessageHeaderDecoder.SCHEMA_ID);
  }

  /**
   * Creates a checker for another schema. All schemas on a client's connection share the header.
   */
  ClientFrame(final int schemaId) {
    this.schemaId = schemaId;
  }

  /** Wraps a message, and returns false unless it has a header of this schema and its block. */
  public boolean wrap(final DirectBuffer message, final int offset, final int length) {
    if (length < MessageHeaderDecoder.ENCODED_LENGTH) {
      return false;
    }
    header.wrap(message, offset);
    buffer = message;
    blockEnd = offset + MessageHeaderDecoder.ENCODED_LENGTH + header.blockLength();
    end = offset + length;
    return header.schemaId() == schemaId && blockEnd <= end;
  }

  /** Returns the SBE template id, which identifies the message type. */
  public int templateId() {
    return header.templateId();
  }

  /** Returns the SBE header, for wrapping a decoder. */
  public MessageHeaderDecoder header() {
    return header;
  }

  /** Returns true if the block has at least this length. A later version may have a longer one. */
  public boolean hasBlock(final int blockLength) {
    return header.blockLength() >= blockLength;
  }

  /**
   * Returns true if the block has at least this length, and a complete variable-length field of at
   * most {@code maxLength} bytes follows it.
   */
  public boolean hasBlockAndData(final int blockLength, final int maxLength) {
    final int remaining = end - blockEnd - Integer.BYTES;
    if (!hasBlock(blockLength) || remaining < 0) {
      return false;
    }
    // The length is read as signed, so a value above 2^31 - 1 is negative and is rejected.
    final int length = buffer.getInt(blockEnd, ByteOrder.LITTLE_ENDIAN);
    return length >= 0 && length <= remaining && length <= maxLength;
  }
}
