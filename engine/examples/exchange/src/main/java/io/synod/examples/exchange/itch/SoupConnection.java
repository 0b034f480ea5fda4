package io.synod.examples.exchange.itch;

import java.io.IOException;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.TimeUnit;

/**
 * The server's side of a SoupBinTCP 3.0 session that delivers one snapshot, without ever blocking.
 * Nassau's server does not suit, because it spins until a slow client has read each packet.
 */
final class SoupConnection {
  private static final long HEARTBEAT_NS = TimeUnit.SECONDS.toNanos(1);
  private static final int LOGIN_LENGTH = 47;
  private static final int LOGIN_SESSION_OFFSET = 19;

  /** A write copies its bytes to a native buffer first, however few the socket then takes. */
  private static final int MAX_WRITE_LENGTH = 32 * 1024;

  final SocketChannel channel;
  final InetAddress address;
  final long openedNs = System.nanoTime();

  boolean isLoggedIn;

  /** True if the snapshot that is being built is for this connection. */
  boolean isInBatch;

  /** The packets that this connection shares with others, or null while it waits for them. */
  ByteBuffer snapshot;

  private final ByteBuffer input = ByteBuffer.allocate(256);
  private final String session;
  private ByteBuffer control = ByteBuffer.allocate(0);
  private long controlNs;
  private int sent;

  SoupConnection(final SocketChannel channel, final String session) {
    this.channel = channel;
    this.session = session;
    address = channel.socket().getInetAddress();
  }

  static ByteBuffer packet(final char type, final String payload) {
    final byte[] bytes = (type + payload).getBytes(StandardCharsets.US_ASCII);
    return ByteBuffer.allocate(Short.BYTES + bytes.length)
        .putShort((short) bytes.length)
        .put(bytes)
        .flip();
  }

  /**
   * Reads and writes a bounded number of bytes, and returns false if the client has left.
   *
   * @throws IOException if the connection has failed or the client violates the protocol.
   */
  boolean poll() throws IOException {
    if (!receive()) {
      return false;
    }
    if (isLoggedIn
        && snapshot == null
        && !control.hasRemaining()
        && System.nanoTime() - controlNs >= HEARTBEAT_NS) {
      send(packet('H', ""));
    }
    if (control.hasRemaining()) {
      channel.write(control);
    } else if (snapshot != null && sent < snapshot.limit()) {
      sent +=
          channel.write(snapshot.slice(sent, Math.min(snapshot.limit() - sent, MAX_WRITE_LENGTH)));
      if (sent == snapshot.limit()) {
        // Closing would discard the unsent bytes as soon as a heartbeat of the client arrives.
        channel.shutdownOutput();
      }
    }
    return true;
  }

  private boolean receive() throws IOException {
    if (channel.read(input) < 0) {
      return false;
    }
    while (input.position() >= Short.BYTES) {
      final int length = input.getShort(0);
      if (length < 1 || length > input.capacity() - Short.BYTES) {
        throw new IOException("it does not speak SoupBinTCP");
      }
      if (input.position() < Short.BYTES + length) {
        break;
      }
      final byte type = input.get(Short.BYTES);
      if (type == 'O') {
        return false;
      } else if (type == 'L' && length == LOGIN_LENGTH && !isLoggedIn) {
        logIn();
      } else if (type != 'R' && type != '+') {
        throw new IOException("it sent an unexpected packet");
      }
      input.flip().position(Short.BYTES + length).compact();
    }
    return true;
  }

  /** Every connection gets a new snapshot, so the session always continues at message 1. */
  private void logIn() throws IOException {
    final String requested =
        new String(
            input.array(),
            LOGIN_SESSION_OFFSET,
            MoldPacket.SESSION_LENGTH,
            StandardCharsets.US_ASCII);
    if (!requested.isBlank() && !requested.strip().equals(session)) {
      channel.write(packet('J', "S"));
      throw new IOException("it requested another session than " + session);
    }
    isLoggedIn = true;
    send(packet('A', "%10s%20s".formatted(session, "1")));
  }

  private void send(final ByteBuffer packet) {
    control = packet;
    controlNs = System.nanoTime();
  }
}
