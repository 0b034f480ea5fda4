package io.synod.examples.exchange.itch;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import org.agrona.DirectBuffer;

/**
 * Builds MoldUDP64 downstream packets. A packet has a session name, the sequence number of its
 * first message, a count, and the messages with their lengths. A request consists of the same
 * header.
 */
final class MoldPacket {
  static final int SESSION_LENGTH = 10;
  static final int SEQUENCE_OFFSET = SESSION_LENGTH;
  static final int COUNT_OFFSET = SEQUENCE_OFFSET + Long.BYTES;
  static final int HEADER_LENGTH = COUNT_OFFSET + Short.BYTES;

  /** The length of the longest message of ITCH 5.0. */
  static final int MAX_MESSAGE_LENGTH = 50;

  /** Leaves room for IPv6 and a tunnel within an MTU of 1,500 bytes. */
  private static final int MAX_LENGTH = 1400;

  private final ByteBuffer bytes = ByteBuffer.allocateDirect(MAX_LENGTH);
  private int count;
  private int length = HEADER_LENGTH;

  MoldPacket(final String session) {
    if (!session.matches("[A-Za-z0-9]{1,10}")) {
      throw new IllegalArgumentException(
          "a session must have 1 to 10 letters or digits: " + session);
    }
    bytes.put(String.format("%10s", session).getBytes(StandardCharsets.US_ASCII));
  }

  /** Empties the packet. Without messages, it is a heartbeat that announces the next number. */
  void begin(final long sequence) {
    bytes.clear().putLong(SEQUENCE_OFFSET, sequence);
    count = 0;
    length = HEADER_LENGTH;
  }

  int count() {
    return count;
  }

  boolean hasRoomFor(final int messageLength) {
    return length + Short.BYTES + messageLength <= MAX_LENGTH;
  }

  void append(final DirectBuffer message, final int offset, final int messageLength) {
    bytes.putShort(length, (short) messageLength);
    message.getBytes(offset, bytes, length + Short.BYTES, messageLength);
    length += Short.BYTES + messageLength;
    count++;
  }

  /** Returns the packet, ready to be sent once. */
  ByteBuffer toSend() {
    return bytes.limit(length).position(0).putShort(COUNT_OFFSET, (short) count);
  }

  /** Returns true if another header names the session of this packet. */
  boolean hasSessionOf(final ByteBuffer header) {
    return header.getLong(0) == bytes.getLong(0)
        && header.getShort(Long.BYTES) == bytes.getShort(Long.BYTES);
  }
}
