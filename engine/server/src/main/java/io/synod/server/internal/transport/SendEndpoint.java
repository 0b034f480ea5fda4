package io.synod.server.internal.transport;

import io.aeron.driver.DriverConductorProxy;
import io.aeron.driver.MediaDriver;
import io.aeron.driver.SendChannelEndpointSupplier;
import io.aeron.driver.media.UdpChannel;
import io.aeron.driver.status.SystemCounterDescriptor;
import io.aeron.logbuffer.FrameDescriptor;
import io.aeron.protocol.HeaderFlyweight;
import io.aeron.protocol.NakFlyweight;
import io.aeron.protocol.RttMeasurementFlyweight;
import io.aeron.protocol.StatusMessageFlyweight;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.PortUnreachableException;
import java.nio.ByteBuffer;
import java.util.concurrent.TimeUnit;
import java.util.function.BiPredicate;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import org.agrona.concurrent.UnsafeBuffer;
import org.agrona.concurrent.status.AtomicCounter;

/**
 * A send endpoint that drains its socket of control frames and handles send errors without delaying
 * other streams.
 *
 * <p>Aeron's driver reads one control datagram per duty cycle, and each cycle visits every stream.
 * That is too slow if a thousand streams share the socket: its buffer overflows, status messages
 * are lost, and the streams time out as if they had no receivers. This endpoint therefore reads
 * until the socket is empty.
 */
public final class SendEndpoint extends GuardedSendEndpoint {
  private static final int MAX_READS = 1024;
  private static final long ERROR_PAUSE_NS = TimeUnit.MILLISECONDS.toNanos(5);
  private static final long FULL_PAUSE_NS = TimeUnit.MICROSECONDS.toNanos(50);

  private final StatusMessageFlyweight statusFrame = new StatusMessageFlyweight();
  private final NakFlyweight nakFrame = new NakFlyweight();
  private final RttMeasurementFlyweight rttFrame = new RttMeasurementFlyweight();
  private final UnsafeBuffer datagram = new UnsafeBuffer();
  private final BooleanSupplier isReadEnabled;
  private final DriverGuard guard;
  private final AtomicCounter shortSends;
  private DriverConductorProxy conductor;
  private boolean isPaused;
  private long resumeNs;

  /** Decides which status messages are acted on. Null admits all. */
  private BiPredicate<StatusMessageFlyweight, InetSocketAddress> filter;

  /**
   * Creates an endpoint that reads control frames only while {@code isReadEnabled} returns true.
   */
  public SendEndpoint(
      final UdpChannel channel,
      final AtomicCounter status,
      final MediaDriver.Context context,
      final DriverGuard guard,
      final BooleanSupplier isReadEnabled) {
    super(channel, status, context, guard);
    this.guard = guard;
    this.isReadEnabled = isReadEnabled;
    shortSends = context.systemCounters().get(SystemCounterDescriptor.SHORT_SENDS);
  }

  /**
   * Installs a filter on the selected sockets of a driver that {@link GuardedSockets} configured.
   */
  static MediaDriver.Context restrict(
      final MediaDriver.Context context,
      final Predicate<UdpChannel> selected,
      final BiPredicate<StatusMessageFlyweight, InetSocketAddress> filter) {
    final SendChannelEndpointSupplier senders = context.sendChannelEndpointSupplier();
    return context.sendChannelEndpointSupplier(
        (channel, status, of) -> {
          final SendEndpoint sender = (SendEndpoint) senders.newInstance(channel, status, of);
          sender.filter = selected.test(channel) ? filter : sender.filter;
          return sender;
        });
  }

  /**
   * Sends a datagram of a response stream. All clients share this socket, so it must not pause. A
   * send error counts as a lost datagram, which the client asks for again.
   */
  @Override
  public int send(final ByteBuffer buffer, final InetSocketAddress address) {
    final int length = buffer.remaining();
    try {
      return guard.isIsolated() ? length : sendDatagramChannel.send(buffer, address);
    } catch (final IOException e) {
      shortSends.increment();
      return length;
    }
  }

  /**
   * Aeron retries a failed send in every duty cycle. The system calls and exceptions would slow
   * down all other streams, so a socket with one destination pauses after a failure.
   */
  @Override
  public int send(final ByteBuffer buffer) {
    if (guard.isIsolated()) {
      return buffer.remaining();
    }
    if (connectAddress == null
        || sendDatagramChannel == null
        || !sendDatagramChannel.isConnected()) {
      final int length = buffer.remaining();
      final int sent = super.send(buffer);
      // After a failure for one feed subscriber, Aeron would repeat the datagram to all of them.
      return udpChannel.isDynamicControlMode() ? length : sent;
    }
    if (isPaused && System.nanoTime() - resumeNs < 0) {
      return 0;
    }
    isPaused = false;
    try {
      final int sent = sendDatagramChannel.write(buffer);
      return sent > 0 ? sent : pause(FULL_PAUSE_NS);
    } catch (final PortUnreachableException e) {
      return pause(ERROR_PAUSE_NS);
    } catch (final IOException e) {
      onSendError(e, connectAddress, errorHandler);
      return pause(ERROR_PAUSE_NS);
    }
  }

  private int pause(final long durationNs) {
    isPaused = true;
    resumeNs = System.nanoTime() + durationNs;
    return 0;
  }

  @Override
  public InetSocketAddress receive(final ByteBuffer buffer) {
    if (!isReadEnabled.getAsBoolean()) {
      return null;
    }
    InetSocketAddress source = super.receive(buffer);
    if (source != null && conductor != null) {
      datagram.wrap(buffer);
      statusFrame.wrap(buffer);
      nakFrame.wrap(buffer);
      rttFrame.wrap(buffer);
      int reads = 0;
      while (reads < MAX_READS && source != null && tryDispatch(buffer.position(), source)) {
        source = super.receive(buffer);
        reads++;
      }
    }
    return source;
  }

  @Override
  public void onStatusMessage(
      final StatusMessageFlyweight message,
      final UnsafeBuffer buffer,
      final int length,
      final InetSocketAddress source,
      final DriverConductorProxy proxy) {
    conductor = proxy;
    if (filter == null || filter.test(message, source)) {
      super.onStatusMessage(message, buffer, length, source, proxy);
    }
  }

  /**
   * Handles the common types of control frame. Returns false if the datagram must be left to the
   * driver.
   */
  private boolean tryDispatch(final int length, final InetSocketAddress source) {
    if (!isValidFrame(datagram, length)) {
      return true;
    }
    switch (FrameDescriptor.frameType(datagram, 0)) {
      case HeaderFlyweight.HDR_TYPE_SM ->
          onStatusMessage(statusFrame, datagram, length, source, conductor);
      case HeaderFlyweight.HDR_TYPE_NAK -> onNakMessage(nakFrame, datagram, length, source);
      case HeaderFlyweight.HDR_TYPE_RTTM -> onRttMeasurement(rttFrame, datagram, length, source);
      default -> {
        return false;
      }
    }
    return true;
  }
}
