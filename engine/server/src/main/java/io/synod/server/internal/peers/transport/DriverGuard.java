package io.synod.server.internal.peers.transport;

import io.aeron.CncFileDescriptor;
import io.aeron.driver.CongestionControl;
import io.aeron.driver.CongestionControlSupplier;
import io.aeron.driver.DefaultCongestionControlSupplier;
import io.aeron.driver.MediaDriver;
import io.aeron.driver.media.UdpChannel;
import io.aeron.exceptions.AeronEvent;
import io.aeron.exceptions.AeronException;
import io.synod.server.internal.config.NetworkTap;
import io.synod.server.internal.peers.cipher.KeyRing;
import io.synod.server.internal.peers.wire.PeerStream;
import io.synod.server.internal.runtime.HostLimits;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.EnumMap;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import org.agrona.concurrent.status.CountersReader;

/**
 * Protects one embedded media driver from the network and from a full host.
 *
 * <p>Aeron trusts the lengths, offsets and term sizes in the frames that it receives. The sockets
 * of a guarded driver ({@link ReceiveEndpoint}, {@link SendEndpoint}) validate each datagram first,
 * and its log buffers are reserved before use ({@link TermBufferFactory}). This class holds their
 * limits and counters. It is thread-safe. With an external driver it has no effect.
 */
public final class DriverGuard {

  private record StreamKey(UdpChannel channel, int streamId, int sessionId) {}

  private final int maxTermLength;
  private final KeyRing keys;
  private final NetworkTap tap;
  private final Map<StreamKey, InboundStream> expected = new ConcurrentHashMap<>();

  private final Map<DatagramDrop, AtomicLong> dropped = new EnumMap<>(DatagramDrop.class);
  private final AtomicLong reset = new AtomicLong();
  private final AtomicLong rejected = new AtomicLong();

  private MediaDriver.Context context;
  private TermBufferFactory logs;
  private boolean hasReportedTermLength;

  /**
   * Creates the guard of a driver that has not been launched.
   *
   * @param maxTermLength the largest term length that a sender may ask for.
   * @param keys encrypt and decrypt all datagrams, or null without TLS.
   */
  public DriverGuard(final int maxTermLength, final KeyRing keys, final NetworkTap tap) {
    this.maxTermLength = maxTermLength;
    this.keys = keys;
    this.tap = tap;
    for (final DatagramDrop reason : DatagramDrop.values()) {
      dropped.put(reason, new AtomicLong());
    }
  }

  /**
   * Launches a driver after checking that its files fit.
   *
   * @param context a context that {@link DriverTuning#configure} has prepared.
   * @throws IllegalStateException if the file system of the driver's directory is too full.
   */
  public static MediaDriver launch(final MediaDriver.Context context) {
    final Path directory = Path.of(context.aeronDirectoryName());
    if (HostLimits.usableBytes(directory) < driverBytes(context)) {
      throw new IllegalStateException(HostLimits.outOfSpace(directory));
    }
    try {
      return MediaDriver.launch(context);
    } catch (final InternalError e) {
      // Another process took the space while the driver was filling its mapped control file.
      throw new IllegalStateException(HostLimits.outOfSpace(directory), e);
    }
  }

  /** Returns the number of datagrams that were dropped for the given reason. */
  public long dropped(final DatagramDrop reason) {
    return dropped.get(reason).get();
  }

  /** Returns the number of streams that were reset because they did not advance. */
  public long resetStreams() {
    return reset.get();
  }

  /** Returns the number of new streams that were rejected for lack of resources. */
  public long rejectedStreams() {
    return rejected.get();
  }

  /**
   * Installs the log factory, and returns the same context. The sockets are installed separately.
   */
  MediaDriver.Context configure(final MediaDriver.Context driverContext) {
    context = driverContext;
    logs = new TermBufferFactory(context);
    AeronInternals.logFactory(context, logs);
    // This is the only callback between the creation of an image's log buffer and its first use.
    final CongestionControlSupplier standard = new DefaultCongestionControlSupplier();
    context.congestControlSupplier(
        (id, channel, streamId, sessionId, term, mtu, control, source, clock, of, counters) -> {
          onImageCreated(id, new StreamKey(channel, streamId, sessionId));
          final CongestionControl fixed =
              standard.newInstance(
                  id, channel, streamId, sessionId, term, mtu, control, source, clock, of,
                  counters);
          return StreamIds.is(streamId, PeerStream.BULK)
              ? new AdaptiveWindow(mtu, fixed.maxWindowLength())
              : fixed;
        });
    return context;
  }

  /** Returns the log factory, or null if the driver is external. */
  TermBufferFactory logs() {
    return logs;
  }

  int maxTermLength() {
    return maxTermLength;
  }

  /** Returns the keys of the datagrams, or null without TLS. */
  KeyRing keys() {
    return keys;
  }

  NetworkTap tap() {
    return tap;
  }

  void expectImage(final UdpChannel channel, final int streamId, final InboundStream stream) {
    expected.put(new StreamKey(channel, streamId, stream.sessionId), stream);
  }

  void cancelImage(final UdpChannel channel, final int streamId, final InboundStream stream) {
    expected.remove(new StreamKey(channel, streamId, stream.sessionId), stream);
  }

  void onDropped(final DatagramDrop reason) {
    dropped.get(reason).incrementAndGet();
  }

  void onReset() {
    reset.incrementAndGet();
  }

  void onTermTooLong(final int termLength, final InetSocketAddress source) {
    onDropped(DatagramDrop.OVER_LIMIT);
    if (!hasReportedTermLength) {
      hasReportedTermLength = true;
      warn(
          source
              + " asks for a term length of "
              + termLength
              + " bytes, but at most "
              + maxTermLength
              + " are accepted; if it is a node, set the same term.length on all nodes");
    }
  }

  void warn(final String message) {
    context.errorHandler().onError(new AeronEvent(message, AeronException.Category.WARN));
  }

  private void onImageCreated(final long correlationId, final StreamKey key) {
    final InboundStream stream = expected.remove(key);
    if (stream == null) {
      throw new AeronEvent("the media driver was too slow to set up a stream; it will try again");
    }
    try {
      stream.bind(correlationId, logs.openNewestImage(stream.joinPosition));
    } catch (final AeronEvent e) {
      rejected.incrementAndGet();
      throw e;
    }
  }

  /** Returns the size in bytes of the files that a driver creates when it starts. */
  private static long driverBytes(final MediaDriver.Context context) {
    final long countersLength = context.counterValuesBufferLength();
    return CncFileDescriptor.META_DATA_LENGTH
        + countersLength * (1 + CountersReader.METADATA_LENGTH / CountersReader.COUNTER_LENGTH)
        + context.conductorBufferLength()
        + context.toClientsBufferLength()
        + context.errorBufferLength()
        + context.lossReportBufferLength();
  }
}
