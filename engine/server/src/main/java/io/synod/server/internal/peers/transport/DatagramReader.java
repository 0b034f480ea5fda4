package io.synod.server.internal.peers.transport;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.DatagramChannel;
import java.util.Arrays;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Reads a socket that several peers send to, without allocating. The JDK remembers only the last
 * source, and creates a new address whenever two peers take turns. This class calls {@code recvmsg}
 * instead, and remembers the recent sources. One call may deliver a whole {@link DatagramTrain}. On
 * other systems than Linux it uses the JDK.
 */
final class DatagramReader {
  private static final int MAX_SOURCES = 64;
  private static final int MAX_RECEIVED_LENGTH = 1 << 16;

  // The layouts of sockaddr_in and sockaddr_in6.
  private static final int AF_INET = 2;
  private static final int PORT_OFFSET = 2;
  private static final int IPV4_OFFSET = 4;
  private static final int IPV6_OFFSET = 8;
  private static final int SCOPE_OFFSET = 24;
  private static final int ADDRESS_LENGTH = 32;

  private record Source(UnsafeBuffer bytes, InetSocketAddress address) {}

  private final DatagramChannel channel;
  private final int descriptor;
  private final UnsafeBuffer bytes = new UnsafeBuffer(ByteBuffer.allocateDirect(ADDRESS_LENGTH));
  private final SocketMessage message;

  /** The datagrams of the last system call that are still to be read. */
  private final ByteBuffer received = ByteBuffer.allocateDirect(MAX_RECEIVED_LENGTH).limit(0);

  /** The most recent source is first. */
  private final Source[] sources = new Source[MAX_SOURCES];

  private InetSocketAddress jdkSource;

  /** Creates the reader of a channel that does not block. */
  DatagramReader(final DatagramChannel channel, final boolean receivesTrains) {
    this.channel = channel;
    descriptor = SystemCalls.descriptorOf(channel);
    message = new SocketMessage(descriptor);
    if (receivesTrains && !allocates()) {
      // A kernel that refuses this option delivers one datagram at a time.
      SystemCalls.LIBC.setsockopt(
          descriptor, SocketMessage.SOL_UDP, SocketMessage.UDP_GRO, new int[] {1}, Integer.BYTES);
    }
  }

  boolean allocates() {
    return descriptor == SystemCalls.NO_DESCRIPTOR;
  }

  /** Reads one datagram to the start of a direct buffer, and returns false if there is none. */
  boolean read(final ByteBuffer target) {
    target.clear();
    if (!channel.isOpen()) {
      return false;
    }
    if (allocates()) {
      try {
        jdkSource = (InetSocketAddress) channel.receive(target);
        return jdkSource != null;
      } catch (final IOException e) {
        throw new UncheckedIOException(e);
      }
    }
    if (!hasMore()) {
      final int length = message.receive(received.clear(), bytes);
      received.limit(Math.max(0, length));
      if (length < 0) {
        return false;
      }
    }
    final int segment = message.segmentLength();
    final int length = segment > 0 ? Math.min(segment, received.remaining()) : received.remaining();
    final int kept = Math.min(length, target.capacity());
    target.put(0, received, received.position(), kept).position(kept);
    received.position(received.position() + length);
    return true;
  }

  /** Returns true if the last system call has delivered further datagrams, of the same source. */
  boolean hasMore() {
    return received.hasRemaining();
  }

  /** Returns the source of the last datagram. Only a source that is not remembered allocates. */
  InetSocketAddress source() {
    if (allocates()) {
      return jdkSource;
    }
    int index = 0;
    while (index < MAX_SOURCES - 1 && sources[index] != null && !isCurrent(sources[index])) {
      index++;
    }
    final Source found = sources[index];
    final Source source = found != null && isCurrent(found) ? found : decode();
    System.arraycopy(sources, 0, sources, 1, index);
    sources[0] = source;
    return source.address;
  }

  private boolean isCurrent(final Source source) {
    for (int offset = 0; offset < ADDRESS_LENGTH; offset += Long.BYTES) {
      if (source.bytes.getLong(offset) != bytes.getLong(offset)) {
        return false;
      }
    }
    return true;
  }

  private Source decode() {
    final byte[] copy = new byte[ADDRESS_LENGTH];
    bytes.getBytes(0, copy);
    final byte[] host =
        bytes.getShort(0) == AF_INET
            ? Arrays.copyOfRange(copy, IPV4_OFFSET, IPV6_OFFSET)
            : Arrays.copyOfRange(copy, IPV6_OFFSET, SCOPE_OFFSET);
    final int scope = bytes.getInt(SCOPE_OFFSET);
    try {
      return new Source(
          new UnsafeBuffer(copy),
          new InetSocketAddress(
              scope == 0
                  ? InetAddress.getByAddress(host)
                  : Inet6Address.getByAddress(null, host, scope),
              bytes.getShort(PORT_OFFSET, ByteOrder.BIG_ENDIAN) & 0xFFFF));
    } catch (final UnknownHostException e) {
      throw new IllegalStateException(e);
    }
  }
}
