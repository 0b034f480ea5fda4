package io.synod.server.internal.transport;

import io.aeron.protocol.HeaderFlyweight;
import io.aeron.protocol.RttMeasurementFlyweight;
import io.aeron.protocol.SetupFlyweight;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.security.SecureRandom;
import java.util.concurrent.TimeUnit;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Holds a request until its source proves that it receives datagrams, like a TCP SYN cache. The
 * challenge is an RTT measurement with a random timestamp, which every Aeron driver echoes. A
 * sender with a spoofed address never sees the timestamp.
 */
final class AddressVerifier {
  /** A request that was held, and the address that it came from. */
  record Request(long nonce, InetSocketAddress source, UnsafeBuffer frame) {}

  /** A request is forgotten if a later one draws the same slot. Its sender then repeats it. */
  private static final int SLOTS = 1024;

  private static final long VERIFIED_NS = TimeUnit.SECONDS.toNanos(2);

  private final ReplyLimiter limiter = new ReplyLimiter();
  private final ByteBuffer bytes = ByteBuffer.allocate(RttMeasurementFlyweight.HEADER_LENGTH);
  private final RttMeasurementFlyweight challenge = new RttMeasurementFlyweight(bytes);
  private Request[] requests;
  private SecureRandom random;
  private InetSocketAddress lastVerified;
  private long verifiedNs;

  /**
   * Holds a SETUP frame or a status message.
   *
   * @return the challenge to send, or null if the source has had too many.
   */
  ByteBuffer challenge(
      final DirectBuffer frame,
      final int sessionId,
      final int streamId,
      final InetSocketAddress source,
      final long nowNs) {
    if (!limiter.tryAcquire(source, nowNs)) {
      return null;
    }
    if (requests == null) {
      requests = new Request[SLOTS];
      random = new SecureRandom();
    }
    final long nonce = random.nextLong();
    final UnsafeBuffer copy = new UnsafeBuffer(new byte[2 * SetupFlyweight.HEADER_LENGTH]);
    copy.putBytes(0, frame, 0, Frames.length(frame, 0));
    requests[slot(nonce)] = new Request(nonce, source, copy);
    challenge
        .sessionId(sessionId)
        .streamId(streamId)
        .echoTimestampNs(nonce)
        .version(HeaderFlyweight.CURRENT_VERSION)
        .flags(RttMeasurementFlyweight.REPLY_FLAG)
        .headerType(HeaderFlyweight.HDR_TYPE_RTTM)
        .frameLength(RttMeasurementFlyweight.HEADER_LENGTH);
    return bytes.clear();
  }

  /** Returns the request that an echo verifies, or null. */
  Request verify(
      final RttMeasurementFlyweight echo, final InetSocketAddress source, final long nowNs) {
    final long nonce = echo.echoTimestampNs();
    final Request request = requests == null ? null : requests[slot(nonce)];
    if (request == null || request.nonce() != nonce || !request.source().equals(source)) {
      return null;
    }
    requests[slot(nonce)] = null;
    limiter.refund(source);
    lastVerified = source;
    verifiedNs = nowNs;
    return request;
  }

  /**
   * Returns true if the source is the most recently verified one. A socket that opens many streams
   * at once then needs no challenge for each of them.
   */
  boolean hasJustVerified(final InetSocketAddress source, final long nowNs) {
    return source.equals(lastVerified) && nowNs - verifiedNs < VERIFIED_NS;
  }

  private static int slot(final long nonce) {
    return (int) nonce & (SLOTS - 1);
  }
}
