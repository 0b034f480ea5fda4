package io.synod.server.internal.peers.transport;

import io.aeron.driver.DriverConductorProxy;
import io.aeron.driver.MediaDriver;
import io.aeron.driver.NetworkPublication;
import io.aeron.driver.media.SendChannelEndpoint;
import io.aeron.driver.media.UdpChannel;
import io.aeron.protocol.HeaderFlyweight;
import io.aeron.protocol.NakFlyweight;
import io.aeron.protocol.StatusMessageFlyweight;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.PortUnreachableException;
import java.nio.ByteBuffer;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.agrona.collections.Hashing;
import org.agrona.collections.Long2ObjectHashMap;
import org.agrona.concurrent.NanoClock;
import org.agrona.concurrent.UnsafeBuffer;
import org.agrona.concurrent.status.AtomicCounter;

/**
 * The socket that sends streams to one peer. It passes a status message or a NAK to the driver only
 * after validating it, and handles a failure to send without delaying other peers.
 */
class SendEndpoint extends SendChannelEndpoint {
  private static final int MAX_READS = 1024;
  private static final long ERROR_PAUSE_NS = TimeUnit.MILLISECONDS.toNanos(5);
  private static final long FULL_PAUSE_NS = TimeUnit.MICROSECONDS.toNanos(50);

  private final Long2ObjectHashMap<OutboundStream> streams = new Long2ObjectHashMap<>();
  private final StatusMessageFlyweight statusFrame = new StatusMessageFlyweight();
  private final NakFlyweight nakFrame = new NakFlyweight();
  private final BooleanSupplier isReadEnabled;
  private final DriverGuard guard;
  private final DatagramFilter filter;
  private final NanoClock clock;

  /** Aeron reveals this with the first status message that it handles itself. */
  private DriverConductorProxy conductor;

  /** Null until the driver first sends several datagrams in a row. */
  private DatagramTrain train;

  private boolean isCollecting;
  private boolean isPaused;
  private long resumeNs;

  /** Creates an endpoint that reads its socket only while {@code isReadEnabled} returns true. */
  SendEndpoint(
      final UdpChannel channel,
      final AtomicCounter status,
      final MediaDriver.Context context,
      final DriverGuard guard,
      final BooleanSupplier isReadEnabled) {
    super(channel, status, context);
    this.guard = guard;
    this.isReadEnabled = isReadEnabled;
    filter = new DatagramFilter(guard, DatagramFilter.Side.SENDER);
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

  /**
   * Aeron retries a failed send in every duty cycle. The system calls and exceptions would slow
   * down all other streams, so the socket pauses after a failure.
   */
  @Override
  public int send(final ByteBuffer buffer) {
    if (isStillPaused()) {
      return 0;
    }
    final int length = buffer.remaining();
    final ByteBuffer bytes = filter.outgoing(buffer);
    if (bytes == null) {
      return length;
    }
    if (sendDatagramChannel == null || !sendDatagramChannel.isConnected()) {
      return super.send(bytes) > 0 ? length : 0;
    }
    try {
      return collectOrWrite(bytes) ? length : pause(FULL_PAUSE_NS);
    } catch (final IOException e) {
      return onFailure(e);
    }
  }

  /** Lets long datagrams wait for their successors, until {@link #flush} is called. */
  void collect() {
    isCollecting = true;
  }

  /** Sends the waiting datagrams. Those that the socket refuses wait for the next call. */
  void flush() {
    isCollecting = false;
    try {
      if (train != null && !train.isEmpty() && !isStillPaused() && !train.send()) {
        pause(FULL_PAUSE_NS);
      }
    } catch (final IOException e) {
      onFailure(e);
    }
  }

  /** Handles all waiting datagrams, of which Aeron would read one in a cycle. */
  @Override
  public InetSocketAddress receive(final ByteBuffer buffer) {
    for (int reads = 0; reads < MAX_READS && isReadEnabled.getAsBoolean(); reads++) {
      final InetSocketAddress source = super.receive(buffer);
      if (source == null) {
        break;
      }
      if (filter.admit(buffer)) {
        if (conductor == null) {
          return source;
        }
        dispatch(buffer, source);
      }
    }
    return null;
  }

  @Override
  public void onStatusMessage(
      final StatusMessageFlyweight status,
      final UnsafeBuffer buffer,
      final int length,
      final InetSocketAddress source,
      final DriverConductorProxy proxy) {
    conductor = proxy;
    final OutboundStream stream = stream(status.sessionId(), status.streamId());
    if (stream == null) {
      guard.onDropped(DatagramDrop.UNKNOWN_SOURCE);
    } else if ((status.flags() & StatusMessageFlyweight.SEND_SETUP_FLAG) == 0
        && !stream.isValid(status)) {
      guard.onDropped(DatagramDrop.MALFORMED);
    } else {
      super.onStatusMessage(status, buffer, length, source, proxy);
    }
  }

  @Override
  public void onNakMessage(
      final NakFlyweight nak,
      final UnsafeBuffer buffer,
      final int length,
      final InetSocketAddress source) {
    final OutboundStream stream = stream(nak.sessionId(), nak.streamId());
    if (stream == null) {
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

  private void dispatch(final ByteBuffer buffer, final InetSocketAddress source) {
    statusFrame.wrap(buffer);
    if (statusFrame.headerType() == HeaderFlyweight.HDR_TYPE_SM) {
      onStatusMessage(statusFrame, statusFrame, buffer.position(), source, conductor);
    } else {
      nakFrame.wrap(buffer);
      onNakMessage(nakFrame, nakFrame, buffer.position(), source);
    }
  }

  /** A short datagram is likely to be the last, so it starts no train. */
  private boolean collectOrWrite(final ByteBuffer bytes) throws IOException {
    if (train != null && !train.hasRoom(bytes.remaining()) && !train.send()) {
      return false;
    }
    if (train == null || train.isEmpty()) {
      if (!isCollecting || bytes.remaining() < TunedSockets.LONG_DATAGRAM) {
        return sendDatagramChannel.write(bytes) > 0;
      }
      if (train == null) {
        train = new DatagramTrain(sendDatagramChannel);
      }
    }
    train.add(bytes);
    return true;
  }

  private int onFailure(final IOException failure) {
    if (!(failure instanceof PortUnreachableException)) {
      onSendError(failure, connectAddress, errorHandler);
    }
    return pause(ERROR_PAUSE_NS);
  }

  private boolean isStillPaused() {
    isPaused = isPaused && System.nanoTime() - resumeNs < 0;
    return isPaused;
  }

  private int pause(final long durationNs) {
    isPaused = true;
    resumeNs = System.nanoTime() + durationNs;
    return 0;
  }

  private OutboundStream stream(final int sessionId, final int streamId) {
    return streams.get(Hashing.compoundKey(sessionId, streamId));
  }
}
