package io.synod.server.internal.peers.transport;

import java.nio.ByteBuffer;
import org.agrona.BufferUtil;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * The {@code msghdr} of 64-bit Linux, with one buffer and one control message. That message names
 * the length of the <em>segments</em>, which are the datagrams that follow each other in the buffer
 * if the kernel takes or delivers several at once (see UDP_SEGMENT and UDP_GRO in udp(7)).
 */
final class SocketMessage {
  static final int SOL_UDP = 17;
  static final int UDP_SEGMENT = 103;
  static final int UDP_GRO = 104;

  private static final int NAME_LENGTH_OFFSET = 8;
  private static final int VECTORS_OFFSET = 16;
  private static final int VECTOR_COUNT_OFFSET = 24;
  private static final int CONTROLS_OFFSET = 32;
  private static final int CONTROLS_LENGTH_OFFSET = 40;

  // The iovec and the cmsghdr follow the msghdr.
  private static final int VECTOR_OFFSET = 56;
  private static final int VECTOR_LENGTH_OFFSET = VECTOR_OFFSET + 8;
  private static final int CONTROL_OFFSET = VECTOR_OFFSET + 16;
  private static final int CONTROL_LEVEL_OFFSET = CONTROL_OFFSET + 8;
  private static final int CONTROL_TYPE_OFFSET = CONTROL_OFFSET + 12;
  private static final int CONTROL_DATA_OFFSET = CONTROL_OFFSET + 16;
  private static final int LENGTH = CONTROL_DATA_OFFSET + 8;

  private final UnsafeBuffer message = new UnsafeBuffer(ByteBuffer.allocateDirect(LENGTH));
  private final int socket;

  SocketMessage(final int socket) {
    this.socket = socket;
    message.putLong(VECTORS_OFFSET, message.addressOffset() + VECTOR_OFFSET);
    message.putLong(VECTOR_COUNT_OFFSET, 1);
    message.putLong(CONTROLS_OFFSET, message.addressOffset() + CONTROL_OFFSET);
  }

  /**
   * Sends the remaining bytes of a direct buffer as segments, and returns false if it sent none.
   */
  boolean send(final ByteBuffer bytes, final int segmentLength) {
    prepare(bytes);
    message.putLong(CONTROL_OFFSET, CONTROL_DATA_OFFSET - CONTROL_OFFSET + Short.BYTES);
    message.putInt(CONTROL_LEVEL_OFFSET, SOL_UDP);
    message.putInt(CONTROL_TYPE_OFFSET, UDP_SEGMENT);
    message.putShort(CONTROL_DATA_OFFSET, (short) segmentLength);
    return SystemCalls.LIBC.sendmsg(socket, message.addressOffset(), 0) >= 0;
  }

  /**
   * Receives into the remaining space of a direct buffer, whose position does not change.
   *
   * @param source receives the sender's address.
   * @return the number of bytes, or -1 if nothing has arrived.
   */
  int receive(final ByteBuffer bytes, final UnsafeBuffer source) {
    prepare(bytes);
    message.putLong(0, source.addressOffset());
    message.putInt(NAME_LENGTH_OFFSET, source.capacity());
    return (int) SystemCalls.LIBC.recvmsg(socket, message.addressOffset(), 0);
  }

  /** Returns the length of the segments that were last received, or 0 for a single datagram. */
  int segmentLength() {
    return message.getLong(CONTROLS_LENGTH_OFFSET) > 0
            && message.getInt(CONTROL_LEVEL_OFFSET) == SOL_UDP
            && message.getInt(CONTROL_TYPE_OFFSET) == UDP_GRO
        ? message.getInt(CONTROL_DATA_OFFSET)
        : 0;
  }

  private void prepare(final ByteBuffer bytes) {
    message.putLong(VECTOR_OFFSET, BufferUtil.address(bytes) + bytes.position());
    message.putLong(VECTOR_LENGTH_OFFSET, bytes.remaining());
    message.putLong(CONTROLS_LENGTH_OFFSET, LENGTH - CONTROL_OFFSET);
  }
}
