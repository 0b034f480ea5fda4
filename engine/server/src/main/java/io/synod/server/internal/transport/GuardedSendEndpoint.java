package io.synod.server.internal.transport;

import io.aeron.driver.DriverConductorProxy;
import io.aeron.driver.MediaDriver;
import io.aeron.driver.NetworkPublication;
import io.aeron.driver.media.SendChannelEndpoint;
import io.aeron.driver.media.UdpChannel;
import io.aeron.protocol.ErrorFlyweight;
import io.aeron.protocol.NakFlyweight;
import io.aeron.protocol.RttMeasurementFlyweight;
import io.aeron.protocol.StatusMessageFlyweight;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import org.agrona.collections.Hashing;
import org.agrona.collections.Long2ObjectHashMap;
import org.agrona.concurrent.NanoClock;
import org.agrona.concurrent.UnsafeBuffer;
import org.agrona.concurrent.status.AtomicCounter;

/**
 * A socket that sends streams. It passes a control frame to the driver only after validating it.
 *
 * <p>On a dynamic multi-destination channel, Aeron would send the whole stream to the source of any
 * status message. Here a new source gets one SETUP frame or one challenge for each message until it
 * has verified its address.
 */
class GuardedSendEndpoint extends SendChannelEndpoint {
  private final DriverGuard guard;
  private final NanoClock clock;
  private final Long2ObjectHashMap<OutboundStream> streams = new Long2ObjectHashMap<>();
  private final AddressVerifier verifier = new AddressVerifier();
  private final ReplyLimiter replies = new ReplyLimiter();
  private DriverConductorProxy conductorProxy;

  GuardedSendEndpoint(
      final UdpChannel channel,
      final AtomicCounter status,
      final MediaDriver.Context context,
      final DriverGuard guard) {
    super(channel, status, context);
    this.guard = guard;
    clock = context.senderCachedNanoClock();
  }

  @Override
  public void registerForSend(final NetworkPublication publication) {
    super.registerForSend(publication);
    streams.put(
        Hashing.compoundKey(publication.sessionId(), publication.streamId()),
        new OutboundStream(publication, clock.nanoTime()));
  }

  @Override
  public void unregisterForSend(final NetworkPublication publication) {
    super.unregisterForSend(publication);
    streams.remove(Hashing.compoundKey(publication.sessionId(), publication.streamId()));
  }

  @Override
  public boolean isValidFrame(final UnsafeBuffer buffer, final int length) {
    if (guard.isIsolated()) {
      return false;
    }
    if (Frames.isValidForSender(buffer, length)) {
      return true;
    }
    guard.onDropped(DatagramDrop.MALFORMED);
    return false;
  }

  @Override
  public void onStatusMessage(
      final StatusMessageFlyweight status,
      final UnsafeBuffer buffer,
      final int length,
      final InetSocketAddress source,
      final DriverConductorProxy proxy) {
    conductorProxy = proxy;
    final OutboundStream stream = stream(status.sessionId(), status.streamId());
    final boolean asksForSetup = (status.flags() & StatusMessageFlyweight.SEND_SETUP_FLAG) != 0;
    if (asksForSetup) {
      guard.activity().onRequest(status.sessionId(), status.streamId());
    }
    if (asksForSetup && udpChannel.isDynamicControlMode()) {
      sendSetupFrames(source);
    } else if (stream == null) {
      guard.onDropped(DatagramDrop.UNKNOWN_SOURCE);
    } else if (!asksForSetup && !stream.isValid(status)) {
      guard.onDropped(DatagramDrop.MALFORMED);
    } else if (stream.refresh(source, status.receiverId(), clock.nanoTime())) {
      super.onStatusMessage(status, buffer, length, source, proxy);
    } else if (udpChannel.isDynamicControlMode()) {
      challenge(status, source);
    } else {
      onNewReceiver(stream, status, source);
    }
  }

  @Override
  public void onNakMessage(
      final NakFlyweight nak,
      final UnsafeBuffer buffer,
      final int length,
      final InetSocketAddress source) {
    final OutboundStream stream = stream(nak.sessionId(), nak.streamId());
    guard.activity().onRequest(nak.sessionId(), nak.streamId());
    if (stream == null || !stream.hasReceiverAt(source)) {
      guard.onDropped(DatagramDrop.UNKNOWN_SOURCE);
    } else if (!stream.mayRetransmit(clock.nanoTime())) {
      guard.onDropped(DatagramDrop.OVER_LIMIT);
    } else if (!stream.trim(nak)) {
      guard.onDropped(DatagramDrop.MALFORMED);
    } else {
      super.onNakMessage(nak, buffer, length, source);
    }
  }

  @Override
  public void resendHook(
      final int sessionId,
      final int streamId,
      final int termId,
      final int termOffset,
      final int length) {
    final OutboundStream stream = stream(sessionId, streamId);
    if (stream != null) {
      stream.onRetransmit(length);
    }
  }

  /** Treats the error as the end of the stream, which keeps the remote text out of every log. */
  @Override
  public void onError(
      final ErrorFlyweight error,
      final UnsafeBuffer buffer,
      final int length,
      final InetSocketAddress source,
      final DriverConductorProxy proxy) {
    final OutboundStream stream = stream(error.sessionId(), error.streamId());
    if (stream != null && stream.refresh(source, error.receiverId(), clock.nanoTime())) {
      // A restarted node has a new receiver id. Its old id would keep the publication connected.
      for (final long receiverId : stream.receiverIdsAt(source)) {
        final StatusMessageFlyweight end = stream.endOfStream(receiverId);
        super.onStatusMessage(end, end, end.frameLength(), source, proxy);
      }
    } else {
      guard.onDropped(DatagramDrop.UNKNOWN_SOURCE);
    }
  }

  @Override
  public void onRttMeasurement(
      final RttMeasurementFlyweight frame,
      final UnsafeBuffer buffer,
      final int length,
      final InetSocketAddress source) {
    if (stream(frame.sessionId(), frame.streamId()) == null) {
      guard.onDropped(DatagramDrop.UNKNOWN_SOURCE);
    } else if ((frame.flags() & RttMeasurementFlyweight.REPLY_FLAG) == 0) {
      onEcho(verifier.verify(frame, source, clock.nanoTime()));
    } else if (!udpChannel.isMulticast()) {
      echo(frame, source);
    } else if (replies.tryAcquire(source, clock.nanoTime())) {
      super.onRttMeasurement(frame, buffer, length, source);
    }
  }

  /**
   * Echoes an RTT measurement to its source. Aeron would echo it to all destinations, and not to a
   * source that is not a destination yet.
   */
  private void echo(final RttMeasurementFlyweight frame, final InetSocketAddress source) {
    // One receiver may challenge a thousand streams at once, so receivers are not rate-limited. A
    // connected socket receives only from its receiver.
    final boolean isReceiver =
        connectAddress != null || stream(frame.sessionId(), frame.streamId()).hasReceiverAt(source);
    if (!isReceiver && !replies.tryAcquire(source, clock.nanoTime())) {
      guard.onDropped(DatagramDrop.OVER_LIMIT);
      return;
    }
    final byte[] bytes = new byte[RttMeasurementFlyweight.HEADER_LENGTH];
    frame.flags((short) 0);
    frame.getBytes(0, bytes);
    reply(ByteBuffer.wrap(bytes), source);
  }

  private void onEcho(final AddressVerifier.Request request) {
    if (request == null) {
      guard.onDropped(DatagramDrop.UNKNOWN_SOURCE);
      return;
    }
    final StatusMessageFlyweight status = new StatusMessageFlyweight(request.frame());
    final OutboundStream stream = stream(status.sessionId(), status.streamId());
    if (stream != null
        && !stream.refresh(request.source(), status.receiverId(), clock.nanoTime())) {
      onNewReceiver(stream, status, request.source());
    }
  }

  private void onNewReceiver(
      final OutboundStream stream,
      final StatusMessageFlyweight status,
      final InetSocketAddress source) {
    if (stream.add(source, status.receiverId(), clock.nanoTime())) {
      super.onStatusMessage(status, status, status.frameLength(), source, conductorProxy);
    } else {
      guard.onDropped(DatagramDrop.OVER_LIMIT);
    }
  }

  private void sendSetupFrames(final InetSocketAddress source) {
    if (replies.tryAcquire(source, clock.nanoTime())) {
      streams.values().forEach(stream -> reply(stream.setupFrame(), source));
    } else {
      guard.onDropped(DatagramDrop.OVER_LIMIT);
    }
  }

  private void challenge(final StatusMessageFlyweight status, final InetSocketAddress source) {
    final ByteBuffer challenge =
        verifier.challenge(status, status.sessionId(), status.streamId(), source, clock.nanoTime());
    if (challenge == null) {
      guard.onDropped(DatagramDrop.OVER_LIMIT);
    } else {
      reply(challenge, source);
    }
  }

  private void reply(final ByteBuffer datagram, final InetSocketAddress address) {
    try {
      sendDatagramChannel.send(datagram, address);
    } catch (final IOException ignored) {
      // The address may be forged. A real receiver asks again.
    }
  }

  private OutboundStream stream(final int sessionId, final int streamId) {
    return streams.get(Hashing.compoundKey(sessionId, streamId));
  }
}
