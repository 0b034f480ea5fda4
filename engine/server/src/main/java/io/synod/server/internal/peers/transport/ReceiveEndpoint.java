package io.synod.server.internal.peers.transport;

import io.aeron.driver.DataPacketDispatcher;
import io.aeron.driver.MediaDriver;
import io.aeron.driver.PublicationImage;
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

/**
 * The socket on which a node receives the streams of all its peers. It passes a datagram to the
 * driver only after validating it.
 */
class ReceiveEndpoint extends ReceiveChannelEndpoint {
  private final DriverGuard guard;
  private final NanoClock clock;
  private final int windowLength;
  private final Int2ObjectHashMap<InboundStreams> byStreamId = new Int2ObjectHashMap<>();
  private final DataHeaderFlyweight dataFrame = new DataHeaderFlyweight();
  private final SetupFlyweight setupFrame = new SetupFlyweight();
  private final RttMeasurementFlyweight roundTripFrame = new RttMeasurementFlyweight();
  private final UnsafeBuffer datagram = new UnsafeBuffer(0, 0);
  private final DatagramFilter filter;
  private final int maxReads;
  private DatagramReader reader;

  /** Creates an endpoint that reads up to {@code maxReads} datagrams in a cycle of the driver. */
  ReceiveEndpoint(
      final UdpChannel channel,
      final DataPacketDispatcher dispatcher,
      final AtomicCounter status,
      final MediaDriver.Context context,
      final DriverGuard guard,
      final int maxReads) {
    super(channel, dispatcher, status, context);
    this.guard = guard;
    this.maxReads = maxReads;
    filter = new DatagramFilter(guard, DatagramFilter.Side.RECEIVER);
    clock = context.receiverCachedNanoClock();
    windowLength = channel.receiverWindowLengthOrDefault(context.initialWindowLength());
  }

  /**
   * Handles the datagrams of one system call, and returns false if there are none. The position of
   * the buffer then tells their length.
   */
  boolean readOne(final ByteBuffer bytes) {
    if (reader == null) {
      reader = new DatagramReader(receiveDatagramChannel, receivesTrains());
      if (reader.allocates()) {
        guard.warn("cannot call recvmsg on this system, so receiving from peers allocates memory");
      }
    }
    int length = 0;
    do {
      if (!reader.read(bytes)) {
        return false;
      }
      if (filter.admit(bytes)) {
        datagram.wrap(bytes);
        dispatch(datagram, bytes.position(), reader.source());
      }
      length += bytes.position();
    } while (reader.hasMore());
    bytes.clear().position(Math.min(length, bytes.capacity()));
    return true;
  }

  /**
   * Handles the waiting datagrams. Aeron would read only one in a cycle, which is too few for a
   * socket that all peers share. The result only makes the driver count their length as work.
   */
  @Override
  public InetSocketAddress receive(final ByteBuffer bytes) {
    int length = 0;
    for (int reads = 0; reads < maxReads && readOne(bytes); reads++) {
      length += bytes.position();
    }
    bytes.clear().position(Math.min(length, bytes.capacity()));
    return length == 0 ? null : udpChannel.localData();
  }

  /** Whether the kernel may deliver several datagrams at once. That is a part of the tuning. */
  boolean receivesTrains() {
    return false;
  }

  /** Keeps the driver from handling the result of {@link #receive}. */
  @Override
  public boolean isValidFrame(final UnsafeBuffer buffer, final int length) {
    return false;
  }

  private void dispatch(
      final UnsafeBuffer buffer, final int length, final InetSocketAddress source) {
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
    final int streamId = setup.streamId();
    if (!Frames.isValidSetup(setup) || setup.mtuLength() > windowLength) {
      drop(DatagramDrop.MALFORMED);
    } else if (image(streamId, setup.sessionId()) != null) {
      // A sender repeats the frame until a status message arrives.
      return;
    } else if (!awaitsSetup(streamId, setup.sessionId())) {
      drop(DatagramDrop.UNKNOWN_SOURCE);
    } else if (setup.termLength() > guard.maxTermLength()) {
      guard.onTermTooLong(setup.termLength(), source);
    } else if (streams(streamId).admit(setup, source, clock.nanoTime())) {
      super.onSetupMessage(setup, buffer, length, source, transportIndex);
    } else {
      drop(DatagramDrop.OVER_LIMIT);
    }
  }

  /** Echoes a path probe, which comes from another socket than its stream. */
  @Override
  public void onRttMeasurement(
      final RttMeasurementFlyweight frame,
      final UnsafeBuffer buffer,
      final int length,
      final InetSocketAddress source,
      final int transportIndex) {
    if ((frame.flags() & RttMeasurementFlyweight.REPLY_FLAG) == 0
        || image(frame.streamId(), frame.sessionId()) == null) {
      drop(DatagramDrop.UNKNOWN_SOURCE);
    } else {
      super.onRttMeasurement(frame, buffer, length, source, transportIndex);
    }
  }

  /** Aeron would log an error for each unreachable address, and senders choose the addresses. */
  @Override
  public int sendTo(final ByteBuffer buffer, final InetSocketAddress address) {
    final int length = buffer.remaining();
    final ByteBuffer bytes = filter.outgoing(buffer);
    try {
      return bytes == null || sendDatagramChannel.send(bytes, address) > 0 ? length : 0;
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

  /** Unlike Aeron, this keeps no state for a session that has not been set up. */
  private void elicitSetup(
      final DataHeaderFlyweight header, final InetSocketAddress source, final int transportIndex) {
    if (!DataHeaderFlyweight.isEndOfStream(header)
        && awaitsSetup(header.streamId(), header.sessionId())) {
      sendSetupElicitingStatusMessage(
          transportIndex, source, header.sessionId(), header.streamId());
    }
  }

  private boolean awaitsSetup(final int streamId, final int sessionId) {
    if (byStreamId.containsKey(streamId)) {
      byStreamId.get(streamId).sweep(clock.nanoTime());
    }
    return AeronInternals.awaitsSetup(dispatcher(), streamId, sessionId);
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
