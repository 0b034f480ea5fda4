package io.synod.codec.frame;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

import io.synod.codec.control.MessageHeaderDecoder;
import org.agrona.DirectBuffer;

/**
 * Checks the parts of an untrusted SBE message in the order of its schema. A generated decoder
 * trusts the lengths that it reads, and Agrona's bounds checks may be switched off. Every failed
 * check throws an {@link IllegalArgumentException}. Bytes that a later version has added are
 * ignored.
 */
public final class MessageBounds {
  private final MessageHeaderDecoder header = new MessageHeaderDecoder();
  private final DirectBuffer message;
  private int position;

  /** Checks the header of a message that fills a buffer. */
  public MessageBounds(final DirectBuffer message, final int schemaId) {
    this.message = message;
    header.wrap(message, skip(MessageHeaderDecoder.ENCODED_LENGTH));
    require(header.schemaId() == schemaId);
  }

  /** Checks a condition on a length or a field. */
  public static void require(final boolean isValid) {
    if (!isValid) {
      throw new IllegalArgumentException("the message has an invalid length or field");
    }
  }

  /** Checks a field that must be 0 or 1, and returns it as a boolean. */
  public static boolean flag(final short value) {
    require(value == 0 || value == 1);
    return value == 1;
  }

  public int templateId() {
    return header.templateId();
  }

  /** Returns the exception for a template that the reader does not know. */
  public IllegalArgumentException unknownTemplate() {
    return new IllegalArgumentException(
        "the message has the type " + templateId() + ", which only a newer build knows");
  }

  /** Checks the block of fixed fields. */
  public MessageBounds block(final int minLength) {
    require(header.blockLength() >= minLength);
    skip(header.blockLength());
    return this;
  }

  /** Checks a number of variable-length fields, each with a length of 32 bits. */
  public void data(final int fields) {
    for (int i = 0; i < fields; i++) {
      skip(Integer.toUnsignedLong(message.getInt(skip(Integer.BYTES), LITTLE_ENDIAN)));
    }
  }

  /** Returns the offset of the skipped bytes. */
  private int skip(final long length) {
    if (length > message.capacity() - position) {
      throw new IllegalArgumentException("the message is truncated");
    }
    final int offset = position;
    position += (int) length;
    return offset;
  }
}
