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
import org.agrona.BufferUtil;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Reads a socket that several peers send to, without allocating. The JDK remembers only the last
 * source, and creates a new address whenever two peers take turns. This class calls {@code recvmsg}
 * instead, and remembers the recent sources. On other systems than Linux it uses the JDK.
 */
final class DatagramReader {
  private static final int MAX_SOURCES = 64;

  // The layouts of sockaddr_in and sockaddr_in6.
  private static final int AF_INET = 2;
  private static final int PORT_OFFSET = 2;
  private static final int IPV4_OFFSET = 4;
  private static final int IPV6_OFFSET = 8;
  private static final int SCOPE_OFFSET = 24;
  private static final int ADDRESS_LENGTH = 32;

  // The layout of msghdr on 64-bit systems. Its one iovec follows it.
  private static final int NAME_LENGTH_OFFSET = 8;
  private static final int VECTORS_OFFSET = 16;
  private static final int VECTOR_COUNT_OFFSET = 24;
  private static final int VECTOR_OFFSET = 56;

  private record Source(UnsafeBuffer bytes, InetSocketAddress address) {}

  private final DatagramChannel channel;
  private final int descriptor;
  private final UnsafeBuffer bytes = new UnsafeBuffer(ByteBuffer.allocateDirect(ADDRESS_LENGTH));
  private final UnsafeBuffer message =
      new UnsafeBuffer(ByteBuffer.allocateDirect(VECTOR_OFFSET + 2 * Long.BYTES));

  /** The most recent source is first. */
  private final Source[] sources = new Source[MAX_SOURCES];

  private InetSocketAddress jdkSource;

  /** Creates the reader of a channel that does not block. */
  DatagramReader(final DatagramChannel channel) {
    this.channel = channel;
    descriptor = SystemCalls.descriptorOf(channel);
    message.putLong(0, bytes.addressOffset());
    message.putLong(VECTORS_OFFSET, message.addressOffset() + VECTOR_OFFSET);
    message.putLong(VECTOR_COUNT_OFFSET, 1);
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
    message.putInt(NAME_LENGTH_OFFSET, ADDRESS_LENGTH);
    message.putLong(VECTOR_OFFSET, BufferUtil.address(target));
    message.putLong(VECTOR_OFFSET + Long.BYTES, target.capacity());
    final long received = SystemCalls.LIBC.recvmsg(descriptor, message.addressOffset(), 0);
    target.position((int) Math.max(0, received));
    return received >= 0;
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
