package io.synod.server.internal.transport;

import io.aeron.driver.DataPacketDispatcher;
import io.aeron.driver.MediaDriver;
import io.aeron.driver.PublicationImage;
import io.aeron.driver.media.ImageConnection;
import io.aeron.driver.media.ReceiveChannelEndpoint;
import io.aeron.driver.media.UdpChannel;
import io.aeron.logbuffer.FrameDescriptor;
import io.aeron.protocol.DataHeaderFlyweight;
import io.aeron.protocol.HeaderFlyweight;
import io.aeron.protocol.RttMeasurementFlyweight;
import io.aeron.protocol.SetupFlyweight;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import org.agrona.collections.Int2ObjectHashMap;
import org.agrona.concurrent.NanoClock;
import org.agrona.concurrent.UnsafeBuffer;
import org.agrona.concurrent.status.AtomicCounter;

/** A socket that receives streams. It passes a datagram to the driver only after validating it. */
public class ReceiveEndpoint extends ReceiveChannelEndpoint {
  private final DriverGuard guard;
  private final NanoClock clock;
  private final int windowLength;
  private final Int2ObjectHashMap<InboundStreams> byStreamId = new Int2ObjectHashMap<>();
  private final AddressVerifier verifier = new AddressVerifier();
  private final ReplyLimiter replies = new ReplyLimiter();
  private final ReplyLimiter echoes = new ReplyLimiter();
  private final DataHeaderFlyweight dataFrame = new DataHeaderFlyweight();
  private final SetupFlyweight setupFrame = new SetupFlyweight();
  private final RttMeasurementFlyweight roundTripFrame = new RttMeasurementFlyweight();

  protected ReceiveEndpoint(
      final UdpChannel channel,
      final DataPacketDispatcher dispatcher,
      final AtomicCounter status,
      final MediaDriver.Context context,
      final DriverGuard guard) {
    super(channel, dispatcher, status, context);
    this.guard = guard;
    clock = context.receiverCachedNanoClock();
    windowLength = channel.receiverWindowLengthOrDefault(context.initialWindowLength());
  }

  /** Validates and handles a datagram that was read outside the driver's receiver. */
  public final void dispatch(
      final UnsafeBuffer buffer, final int length, final InetSocketAddress source) {
    if (!isValidFrame(buffer, length)) {
      return;
    }
    switch (FrameDescriptor.frameType(buffer, 0)) {
      case HeaderFlyweight.HDR_TYPE_PAD, HeaderFlyweight.HDR_TYPE_DATA -> {
        dataFrame.wrap(buffer);
        onDataPacket(dataFrame, buffer, length, source, 0);
      }
      case HeaderFlyweight.HDR_TYPE_SETUP -> {
        setupFrame.wrap(buffer);
        onSetupMessage(setupFrame, buffer, length, source, 0);
      }
      case HeaderFlyweight.HDR_TYPE_RTTM -> {
        roundTripFrame.wrap(buffer);
        onRttMeasurement(roundTripFrame, buffer, length, source, 0);
      }
      default -> {
        // No other frame is addressed to a receiver.
      }
    }
  }

  @Override
  public boolean isValidFrame(final UnsafeBuffer buffer, final int length) {
    if (guard.isIsolated()) {
      return false;
    }
    if (Frames.isValidForReceiver(buffer, length)) {
      return true;
    }
    guard.onDropped(DatagramDrop.MALFORMED);
    return false;
  }

  @Override
  public int onDataPacket(
      final DataHeaderFlyweight header,
      final UnsafeBuffer buffer,
      final int length,
      final InetSocketAddress source,
      final int transportIndex) {
    final PublicationImage image = image(header.streamId(), header.sessionId());
    if (image == null) {
      elicitSetup(header, source, transportIndex);
      return drop(DatagramDrop.UNKNOWN_SOURCE);
    }
    final InboundStream stream = stream(header.streamId(), header.sessionId());
    if (stream != null && !stream.source.equals(source)) {
      return drop(DatagramDrop.UNKNOWN_SOURCE);
    }
    if (stream == null || !stream.owns(image) || stream.isStuck(clock.nanoTime())) {
      // The sender's next datagrams set the stream up again at the sender's position.
      dispatcher().removePublicationImage(image);
      guard.onReset();
      return 0;
    }
    final DatagramDrop reason = stream.check(header, buffer, length);
    if (reason != null) {
      return drop(reason);
    }
    guard.activity().onData(image, header);
    final int taken =
        super.onDataPacket(header, buffer, stream.acceptedLength(), source, transportIndex);
    if (taken > 0) {
      stream.onInserted();
      if (stream.isNakDue()) {
        sendNakMessage(
            stream.connections,
            header.sessionId(),
            header.streamId(),
            stream.gapTermId(),
            stream.gapTermOffset(),
            stream.gapLength());
      }
    }
    return taken;
  }

  @Override
  public void onSetupMessage(
      final SetupFlyweight setup,
      final UnsafeBuffer buffer,
      final int length,
      final InetSocketAddress source,
      final int transportIndex) {
    if (!Frames.isValidSetup(setup) || setup.mtuLength() > windowLength) {
      drop(DatagramDrop.MALFORMED);
    } else {
      onValidSetup(
          setup, source, verifier.hasJustVerified(source, clock.nanoTime()), transportIndex);
    }
  }

  @Override
  public void onRttMeasurement(
      final RttMeasurementFlyweight frame,
      final UnsafeBuffer buffer,
      final int length,
      final InetSocketAddress source,
      final int transportIndex) {
    if ((frame.flags() & RttMeasurementFlyweight.REPLY_FLAG) == 0) {
      final AddressVerifier.Request request = verifier.verify(frame, source, clock.nanoTime());
      if (request == null) {
        drop(DatagramDrop.UNKNOWN_SOURCE);
      } else {
        onValidSetup(new SetupFlyweight(request.frame()), source, true, transportIndex);
      }
      return;
    }
    // A peer probes from another socket than the one of its stream.
    if (image(frame.streamId(), frame.sessionId()) == null) {
      drop(DatagramDrop.UNKNOWN_SOURCE);
    } else if (echoes.tryAcquire(source, clock.nanoTime())) {
      super.onRttMeasurement(frame, buffer, length, source, transportIndex);
    } else {
      drop(DatagramDrop.OVER_LIMIT);
    }
  }

  @Override
  public void sendNakMessage(
      final ImageConnection[] connections,
      final int sessionId,
      final int streamId,
      final int termId,
      final int termOffset,
      final int length) {
    final InboundStream stream = stream(streamId, sessionId);
    if (stream != null && stream.maySendNak(clock.nanoTime())) {
      super.sendNakMessage(connections, sessionId, streamId, termId, termOffset, length);
    }
  }

  /** Aeron would log an error for each unreachable address, and senders choose the addresses. */
  @Override
  public int sendTo(final ByteBuffer buffer, final InetSocketAddress address) {
    if (guard.isIsolated()) {
      return buffer.remaining();
    }
    try {
      return sendDatagramChannel == null ? 0 : sendDatagramChannel.send(buffer, address);
    } catch (final IOException e) {
      // The driver counts a short send.
      return 0;
    }
  }

  @Override
  public void close() {
    byStreamId.values().forEach(InboundStreams::close);
    super.close();
  }

  private void onValidSetup(
      final SetupFlyweight setup,
      final InetSocketAddress source,
      final boolean isVerified,
      final int transportIndex) {
    final int streamId = setup.streamId();
    final int sessionId = setup.sessionId();
    final long nowNs = clock.nanoTime();
    if (byStreamId.containsKey(streamId)) {
      byStreamId.get(streamId).sweep(nowNs);
    }
    if (image(streamId, sessionId) != null) {
      onRepeatedSetup(setup, source, isVerified, transportIndex);
    } else if (!AeronInternals.awaitsSetup(dispatcher(), streamId, sessionId)) {
      drop(DatagramDrop.UNKNOWN_SOURCE);
    } else if (setup.termLength() > guard.limits(streamId).maxTermLength()) {
      guard.onTermTooLong(streamId, setup.termLength(), source);
    } else if (!isVerified && streams(streamId).needsVerification()) {
      challenge(setup, source, transportIndex);
    } else if (streams(streamId).admit(setup, source, isVerified, nowNs)) {
      if (isVerified) {
        replies.refund(source);
      }
      // Without this flag, each attempt to reply to the stream would fill the driver's error log.
      setup.flags((short) (setup.flags() | SetupFlyweight.SEND_RESPONSE_SETUP_FLAG));
      super.onSetupMessage(setup, setup, SetupFlyweight.HEADER_LENGTH, source, transportIndex);
    } else {
      drop(DatagramDrop.OVER_LIMIT);
    }
  }

  /** A verified sender takes its session id back from a stream that never authenticates. */
  private void onRepeatedSetup(
      final SetupFlyweight setup,
      final InetSocketAddress source,
      final boolean isVerified,
      final int transportIndex) {
    final InboundStream stream = stream(setup.streamId(), setup.sessionId());
    if (stream == null || stream.source.equals(source)) {
      return;
    }
    if (stream.isTrusted()) {
      drop(DatagramDrop.UNKNOWN_SOURCE);
    } else if (isVerified) {
      streams(setup.streamId()).evictIfOverdue(stream, clock.nanoTime());
    } else {
      challenge(setup, source, transportIndex);
    }
  }

  private void challenge(
      final SetupFlyweight setup, final InetSocketAddress source, final int transportIndex) {
    final ByteBuffer challenge =
        verifier.challenge(setup, setup.sessionId(), setup.streamId(), source, clock.nanoTime());
    if (challenge == null) {
      drop(DatagramDrop.OVER_LIMIT);
    } else {
      send(challenge, challenge.limit(), transportIndex, controlAddress(source, transportIndex));
    }
  }

  /** Unlike Aeron, this keeps no state for a session that has not been set up. */
  private void elicitSetup(
      final DataHeaderFlyweight header, final InetSocketAddress source, final int transportIndex) {
    final int streamId = header.streamId();
    final int sessionId = header.sessionId();
    final long nowNs = clock.nanoTime();
    if (byStreamId.containsKey(streamId)) {
      byStreamId.get(streamId).sweep(nowNs);
    }
    if (!DataHeaderFlyweight.isEndOfStream(header)
        && AeronInternals.awaitsSetup(dispatcher(), streamId, sessionId)
        && replies.tryAcquire(source, nowNs)) {
      sendSetupElicitingStatusMessage(
          transportIndex, controlAddress(source, transportIndex), sessionId, streamId);
    }
  }

  private InetSocketAddress controlAddress(
      final InetSocketAddress source, final int transportIndex) {
    return isMulticast(transportIndex) ? udpChannel(transportIndex).remoteControl() : source;
  }

  private PublicationImage image(final int streamId, final int sessionId) {
    return AeronInternals.image(dispatcher(), streamId, sessionId);
  }

  private InboundStream stream(final int streamId, final int sessionId) {
    final InboundStreams streams = byStreamId.get(streamId);
    return streams == null ? null : streams.find(sessionId);
  }

  private InboundStreams streams(final int streamId) {
    if (!byStreamId.containsKey(streamId)) {
      byStreamId.put(
          streamId,
          new InboundStreams(guard, dispatcher(), udpChannel, streamId, clock.nanoTime()));
    }
    return byStreamId.get(streamId);
  }

  private int drop(final DatagramDrop reason) {
    guard.onDropped(reason);
    return 0;
  }
}
