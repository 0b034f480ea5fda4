package io.synod.server.internal.transport;

import io.aeron.driver.DataPacketDispatcher;
import io.aeron.driver.PublicationImage;
import io.aeron.driver.media.UdpChannel;
import io.aeron.protocol.SetupFlyweight;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.agrona.collections.Int2ObjectHashMap;

/**
 * Tracks the streams that one port has accepted for one stream id, and admits new ones.
 *
 * <p>A few unauthenticated streams are accepted immediately. Further senders must first verify
 * their addresses, so spoofed datagrams cannot fill the remaining slots. A verified sender is
 * admitted while its host and its socket together hold fewer slots than are free, so no host can
 * take more than half of them. A stream holds its slot until it is authenticated or its memory is
 * freed.
 */
final class InboundStreams {
  private static final int MAX_UNVERIFIED_STREAMS = 4;
  private static final long AUTHENTICATION_TIMEOUT_NS = TimeUnit.SECONDS.toNanos(2);
  private static final long CREATION_TIMEOUT_NS = TimeUnit.SECONDS.toNanos(1);
  private static final long SWEEP_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(50);

  private final DriverGuard guard;
  private final DataPacketDispatcher dispatcher;
  private final UdpChannel channel;
  private final int streamId;
  private final Int2ObjectHashMap<InboundStream> bySessionId = new Int2ObjectHashMap<>();
  private final List<InboundStream> all = new ArrayList<>();
  private final List<InboundStream> unauthenticated = new ArrayList<>();
  private long sweptNs;

  InboundStreams(
      final DriverGuard guard,
      final DataPacketDispatcher dispatcher,
      final UdpChannel channel,
      final int streamId,
      final long nowNs) {
    this.guard = guard;
    this.dispatcher = dispatcher;
    this.channel = channel;
    this.streamId = streamId;
    sweptNs = nowNs;
  }

  InboundStream find(final int sessionId) {
    return bySessionId.get(sessionId);
  }

  /** Returns true if a sender must verify its address before it is admitted. */
  boolean needsVerification() {
    unauthenticated.removeIf(InboundStream::isTrusted);
    int unverified = 0;
    for (final InboundStream stream : unauthenticated) {
      unverified += stream.isVerified ? 0 : 1;
    }
    return unverified >= MAX_UNVERIFIED_STREAMS
        || unauthenticated.size() >= 2 * MAX_UNVERIFIED_STREAMS;
  }

  /** Returns true if the driver may create an image from the SETUP frame. */
  boolean admit(
      final SetupFlyweight setup,
      final InetSocketAddress source,
      final boolean isVerified,
      final long nowNs) {
    final StreamLimits limits = guard.limits(streamId);
    if (all.size() >= limits.maxStreams() || !hasSlotFor(source, limits, nowNs)) {
      return false;
    }
    final InboundStream stream = new InboundStream(setup, source, isVerified, limits, nowNs);
    bySessionId.put(stream.sessionId, stream);
    all.add(stream);
    unauthenticated.add(stream);
    guard.expectImage(channel, streamId, stream);
    return true;
  }

  /** Evicts a stream that has had enough time to authenticate and has not. */
  void evictIfOverdue(final InboundStream stream, final long nowNs) {
    if (!stream.isTrusted() && nowNs - stream.createdNs > AUTHENTICATION_TIMEOUT_NS) {
      final PublicationImage image = AeronInternals.image(dispatcher, streamId, stream.sessionId);
      if (image != null && stream.owns(image)) {
        dispatcher.removePublicationImage(image);
        guard.onEvicted();
      }
    }
  }

  /** Forgets streams whose memory has been freed, or whose image was never created. */
  void sweep(final long nowNs) {
    if (nowNs - sweptNs >= SWEEP_INTERVAL_NS) {
      sweptNs = nowNs;
      all.removeIf(stream -> forgetIfGone(stream, nowNs));
    }
  }

  void close() {
    all.forEach(stream -> guard.cancelImage(channel, streamId, stream));
  }

  private boolean forgetIfGone(final InboundStream stream, final long nowNs) {
    final boolean isGone =
        stream.isFreed() || (nowNs - stream.createdNs > CREATION_TIMEOUT_NS && !stream.isBound());
    if (isGone) {
      guard.cancelImage(channel, streamId, stream);
      unauthenticated.remove(stream);
      if (bySessionId.get(stream.sessionId) == stream) {
        bySessionId.remove(stream.sessionId);
        AeronInternals.forgetFailedSetup(dispatcher, streamId, stream.sessionId);
      }
    }
    return isGone;
  }

  private boolean hasSlotFor(
      final InetSocketAddress source, final StreamLimits limits, final long nowNs) {
    unauthenticated.removeIf(InboundStream::isTrusted);
    int ofHost = 0;
    int ofSocket = 0;
    for (final InboundStream stream : unauthenticated) {
      ofHost += ReplyLimiter.isSameHost(stream.source, source) ? 1 : 0;
      ofSocket += stream.source.equals(source) ? 1 : 0;
    }
    if (ofHost + ofSocket < limits.maxUnauthenticatedStreams() - unauthenticated.size()) {
      return true;
    }
    // A sender that is over its share displaces its own streams, not the idle stream of a peer.
    for (final InboundStream stream : unauthenticated) {
      if (ofSocket > 1
          ? stream.source.equals(source)
          : ofHost <= 1 || ReplyLimiter.isSameHost(stream.source, source)) {
        evictIfOverdue(stream, nowNs);
      }
    }
    return false;
  }
}
