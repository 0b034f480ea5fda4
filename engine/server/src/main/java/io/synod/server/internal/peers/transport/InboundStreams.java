package io.synod.server.internal.peers.transport;

import io.aeron.driver.DataPacketDispatcher;
import io.aeron.driver.media.UdpChannel;
import io.aeron.protocol.SetupFlyweight;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.agrona.collections.Int2ObjectHashMap;

/** Tracks the streams that the port has accepted for one stream id, and limits their number. */
final class InboundStreams {
  /** A peer has one stream at a time, but those that it has replaced linger for a few seconds. */
  static final int MAX_STREAMS = 16;

  private static final long SWEEP_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(50);

  private final DriverGuard guard;
  private final DataPacketDispatcher dispatcher;
  private final UdpChannel channel;
  private final int streamId;
  private final Int2ObjectHashMap<InboundStream> bySessionId = new Int2ObjectHashMap<>();
  private final List<InboundStream> all = new ArrayList<>();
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

  /** Returns true if the driver may create an image from the SETUP frame. */
  boolean admit(final SetupFlyweight setup, final InetSocketAddress source, final long nowNs) {
    if (all.size() >= MAX_STREAMS) {
      return false;
    }
    final InboundStream stream = new InboundStream(setup, source, nowNs);
    bySessionId.put(stream.sessionId, stream);
    all.add(stream);
    guard.expectImage(channel, streamId, stream);
    return true;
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
        stream.isFreed()
            || (nowNs - stream.createdNs > TransportTimeouts.IMAGE_CREATION_NS
                && !stream.isBound());
    if (isGone) {
      guard.cancelImage(channel, streamId, stream);
      if (bySessionId.get(stream.sessionId) == stream) {
        bySessionId.remove(stream.sessionId);
        AeronInternals.forgetFailedSetup(dispatcher, streamId, stream.sessionId);
      }
    }
    return isGone;
  }
}
