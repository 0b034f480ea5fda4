package io.synod.server.internal.peers.transport;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;

/**
 * Collects datagrams for one connected socket, and sends them with one system call. The kernel or
 * the network card splits them again, so the wire carries the same datagrams as without a train.
 * All of them must have the same length, except that the last may be shorter.
 */
final class DatagramTrain {
  // The limits of Linux for one call.
  private static final int MAX_DATAGRAMS = 64;
  private static final int MAX_LENGTH = 65_507;

  private final DatagramChannel channel;

  /** The unsent datagrams are between the position and the limit. */
  private final ByteBuffer bytes = ByteBuffer.allocateDirect(MAX_LENGTH).limit(0);

  /** Null if the system cannot send several datagrams at once. */
  private final SocketMessage message;

  private int segmentLength;

  DatagramTrain(final DatagramChannel channel) {
    this.channel = channel;
    final int socket = SystemCalls.descriptorOf(channel);
    message =
        socket != SystemCalls.NO_DESCRIPTOR && knowsSegments(socket)
            ? new SocketMessage(socket)
            : null;
  }

  boolean isEmpty() {
    return !bytes.hasRemaining();
  }

  /** Returns true if a datagram of a length may be added. That is always so if there is none. */
  boolean hasRoom(final int length) {
    return isEmpty()
        || (length <= segmentLength
            && bytes.limit() % segmentLength == 0
            && bytes.limit() + length <= Math.min(MAX_LENGTH, MAX_DATAGRAMS * segmentLength));
  }

  /** Copies the remaining bytes of a buffer, for which there must be room. */
  void add(final ByteBuffer datagram) {
    if (isEmpty()) {
      bytes.limit(0);
      segmentLength = datagram.remaining();
    }
    final int end = bytes.limit();
    bytes.limit(end + datagram.remaining());
    bytes.put(end, datagram, datagram.position(), datagram.remaining());
  }

  /**
   * Sends the datagrams, and returns false if some remain because the socket's buffer is full. If
   * the kernel refuses the train, as for a device without checksum offload, they are sent singly.
   *
   * @throws IOException if that fails too. The remaining datagrams are then lost.
   */
  boolean send() throws IOException {
    final int end = bytes.limit();
    if (message != null
        && bytes.remaining() > segmentLength
        && message.send(bytes, segmentLength)) {
      bytes.position(end);
    }
    try {
      while (bytes.position() < end) {
        if (channel.write(bytes.limit(Math.min(end, bytes.position() + segmentLength))) == 0) {
          return false;
        }
      }
      return true;
    } catch (final IOException e) {
      bytes.limit(end).position(end);
      throw e;
    } finally {
      bytes.limit(end);
    }
  }

  /** Linux before 4.18 would ignore the length of the segments, and send one long datagram. */
  private static boolean knowsSegments(final int socket) {
    final int[] length = {Integer.BYTES};
    return SystemCalls.LIBC.getsockopt(
            socket, SocketMessage.SOL_UDP, SocketMessage.UDP_SEGMENT, new int[1], length)
        == 0;
  }
}
