package io.synod.server.internal.peers.transport;

import io.aeron.logbuffer.FrameDescriptor;
import io.aeron.protocol.HeaderFlyweight;
import io.aeron.protocol.RttMeasurementFlyweight;
import io.synod.server.internal.peers.cipher.DatagramCipher;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.PortUnreachableException;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;

/**
 * Measures the longest datagram that reaches a peer. A probe is an Aeron RTT measurement frame,
 * padded to the length under test. The peer's media driver echoes its header, so probes use the
 * same port as the streams, and a lost probe blocks no stream. All methods block.
 */
final class PathProbe implements AutoCloseable {
  /** The shortest datagram length that is tried. IPv4 hosts must accept it. */
  static final int MIN_LENGTH = 512;

  /** The result if short probes arrive but those of {@link #MIN_LENGTH} do not. */
  static final int TOO_SHORT = 0;

  private static final int STEP = FrameDescriptor.FRAME_ALIGNMENT;
  private static final int SHORT = RttMeasurementFlyweight.HEADER_LENGTH;

  /**
   * A length counts as too long after this many consecutive long probes were lost while short ones
   * arrived.
   */
  private static final int MAX_LOSSES = 8;

  private static final int MAX_TIMEOUTS = 4;
  private static final int REORDER_TIMEOUT_MS = 5;

  private final DatagramChannel channel;
  private final DatagramSocket socket;
  private final ByteBuffer bytes;
  private final RttMeasurementFlyweight frame;
  private final ByteBuffer received = ByteBuffer.allocate(SHORT + DatagramCipher.OVERHEAD);
  private final DatagramPacket packet = new DatagramPacket(received.array(), received.capacity());
  private final RttMeasurementFlyweight answer = new RttMeasurementFlyweight();
  private final int maxLength;
  private final int peerId;
  private final DatagramCipher cipher;
  private final int overhead;

  /** Each probe carries a number, which its answer repeats. */
  private long number = ThreadLocalRandom.current().nextLong(Long.MAX_VALUE / 2);

  /**
   * Opens a socket and looks up the route. Sends nothing.
   *
   * @param maxLength the configured MTU.
   * @param cipher null without TLS.
   * @throws IOException if there is no route.
   */
  PathProbe(
      final InetSocketAddress peer,
      final int maxLength,
      final int peerId,
      final DatagramCipher cipher)
      throws IOException {
    this.peerId = peerId;
    this.cipher = cipher;
    overhead = cipher == null ? 0 : DatagramCipher.OVERHEAD;
    this.maxLength = maxLength;
    bytes = ByteBuffer.allocate(maxLength);
    frame = new RttMeasurementFlyweight(bytes);
    answer.wrap(packet.getData());
    channel = DatagramChannel.open();
    try {
      socket = channel.connect(peer).socket();
    } catch (final IOException | RuntimeException e) {
      channel.close();
      throw new IOException(e.getMessage() == null ? e.toString() : e.getMessage(), e);
    }
  }

  /** The source address that the operating system has chosen for this peer. */
  InetAddress localAddress() {
    return socket.getLocalAddress();
  }

  /**
   * Finds the longest datagram that arrives.
   *
   * @param sessionId of this node's control stream; the peer only answers for a stream it receives.
   * @return a multiple of 32 up to the configured MTU, or {@link #TOO_SHORT}.
   * @throws SocketTimeoutException if the peer does not answer.
   * @throws IOException if the operating system reports an error.
   */
  int measure(final int sessionId, final int streamId) throws IOException {
    frame.sessionId(sessionId).streamId(streamId);
    frame
        .version(HeaderFlyweight.CURRENT_VERSION)
        .flags(RttMeasurementFlyweight.REPLY_FLAG)
        .headerType(HeaderFlyweight.HDR_TYPE_RTTM)
        .frameLength(SHORT);
    if (arrives(maxLength)) {
      return maxLength;
    }
    int good = MIN_LENGTH - STEP;
    int bad = maxLength;
    while (bad - good > STEP) {
      final int middle = (good + bad) / 2 / STEP * STEP;
      if (arrives(middle)) {
        good = middle;
      } else {
        bad = middle;
      }
    }
    // A second try tells random loss from a limit.
    if (arrives(maxLength)) {
      return maxLength;
    }
    return good < MIN_LENGTH ? TOO_SHORT : good;
  }

  @Override
  public void close() throws IOException {
    channel.close();
  }

  /** Sends pairs of a long and a short probe. Only an answered short probe proves a loss. */
  private boolean arrives(final int length) throws IOException {
    number += 2 - number % 2;
    final long first = number;
    int losses = 0;
    int timeouts = 0;
    while (losses < MAX_LOSSES) {
      sendLong(length);
      send(SHORT);
      long answered = receive(first, TransportTimeouts.PROBE_ANSWER_MS);
      if (answered >= first && answered % 2 == 1) {
        losses++;
        timeouts = 0;
        answered = receive(first, REORDER_TIMEOUT_MS);
      } else if (answered < first && ++timeouts == MAX_TIMEOUTS) {
        throw new SocketTimeoutException();
      }
      if (answered >= first && answered % 2 == 0) {
        return true;
      }
    }
    return false;
  }

  private void sendLong(final int length) throws IOException {
    try {
      send(length - overhead);
    } catch (final PortUnreachableException | SocketTimeoutException e) {
      throw e;
    } catch (final IOException ignored) {
      // A local filter may reject only long datagrams. Any other error recurs for the short probe.
    }
  }

  /** Long probes have even numbers and short probes odd ones. */
  private void send(final int length) throws IOException {
    frame.echoTimestampNs(number++);
    bytes.clear().limit(length);
    final ByteBuffer datagram =
        cipher == null ? bytes : cipher.encrypt(peerId, DatagramCipher.PROBE_LANE, bytes);
    if (datagram == null) {
      throw new SocketTimeoutException("there is no key yet");
    }
    channel.write(datagram);
  }

  /** Returns the number of the next answer to a probe since the first, or -1 after the timeout. */
  private long receive(final long first, final int timeoutMs) throws IOException {
    final long deadlineNs = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(timeoutMs);
    socket.setSoTimeout(timeoutMs);
    try {
      do {
        socket.receive(packet);
        received.clear().position(packet.getLength());
        final boolean isAuthentic = cipher == null || cipher.decrypt(received) == peerId;
        final long answered = answer.echoTimestampNs();
        if (isAuthentic && received.position() == SHORT && answered >= first && answered < number) {
          return answered;
        }
      } while (System.nanoTime() - deadlineNs < 0);
      return -1;
    } catch (final SocketTimeoutException e) {
      return -1;
    }
  }
}
