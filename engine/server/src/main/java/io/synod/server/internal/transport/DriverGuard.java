package io.synod.server.internal.transport;

import io.aeron.Image;
import io.aeron.driver.CongestionControl;
import io.aeron.driver.CongestionControlSupplier;
import io.aeron.driver.DefaultCongestionControlSupplier;
import io.aeron.driver.MediaDriver;
import io.aeron.driver.media.UdpChannel;
import io.aeron.exceptions.AeronEvent;
import io.aeron.exceptions.AeronException;
import io.synod.server.internal.runtime.HostLimits;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.EnumMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import org.agrona.collections.Long2ObjectHashMap;

/**
 * Protects one embedded media driver from the network and from a full host.
 *
 * <p>Aeron trusts the lengths, offsets and term sizes in the frames that it receives. The sockets
 * of a guarded driver ({@link ReceiveEndpoint}, {@link GuardedSendEndpoint}) validate each datagram
 * first, and its log buffers are reserved before use ({@link ReservingLogFactory}). This class
 * holds their limits and counters. It is thread-safe. With an external driver it has no effect.
 */
public final class DriverGuard {
  private static final DatagramDrop[] REASONS = DatagramDrop.values();

  private record StreamKey(UdpChannel channel, int streamId, int sessionId) {}

  private final StreamLimits defaultLimits;
  private final Map<Integer, StreamLimits> limitsByStreamId = new ConcurrentHashMap<>();
  private final Set<Integer> adaptiveStreamIds = ConcurrentHashMap.newKeySet();
  private final Map<StreamKey, InboundStream> expected = new ConcurrentHashMap<>();

  /** The streams by the correlation id of their image. Access is synchronized on the map. */
  private final Long2ObjectHashMap<InboundStream> streams = new Long2ObjectHashMap<>();

  private final Map<DatagramDrop, AtomicLong> dropped = new EnumMap<>(DatagramDrop.class);
  private final AtomicLong evicted = new AtomicLong();
  private final AtomicLong reset = new AtomicLong();
  private final AtomicLong rejected = new AtomicLong();

  /** Makes it cheap to call {@link #trust} for each message. A stale value costs one look-up. */
  private Image lastTrusted;

  private MediaDriver.Context context;
  private ReservingLogFactory logs;
  private boolean hasReportedTermLength;
  private volatile boolean isIsolated;
  private volatile StreamActivity activity = StreamActivity.NONE;

  /**
   * Creates the guard of a driver that has not been launched.
   *
   * @param defaultLimits the limits of stream ids for which {@link #limit} is not called.
   */
  public DriverGuard(final StreamLimits defaultLimits) {
    this.defaultLimits = defaultLimits;
    for (final DatagramDrop reason : DatagramDrop.values()) {
      dropped.put(reason, new AtomicLong());
    }
  }

  /**
   * Returns a placeholder for an external driver, which cannot be guarded. Its counters stay at
   * zero.
   */
  public static DriverGuard external() {
    return new DriverGuard(StreamLimits.NONE);
  }

  /**
   * Launches a driver after checking that its files fit.
   *
   * @param context a context that {@link GuardedSockets#configure} has prepared.
   * @throws IllegalStateException if the file system of the driver's directory is too full.
   */
  public static MediaDriver launch(final MediaDriver.Context context) {
    final Path directory = Path.of(context.aeronDirectoryName());
    if (HostLimits.usableBytes(directory) < HostLimits.driverBytes(context)) {
      throw new IllegalStateException(HostLimits.outOfSpace(directory));
    }
    try {
      return MediaDriver.launch(context);
    } catch (final InternalError e) {
      // Another process took the space while the driver was filling its mapped control file.
      throw new IllegalStateException(HostLimits.outOfSpace(directory), e);
    }
  }

  /**
   * Sets the limits of a stream id, which apply to each of the driver's ports separately. Call this
   * before subscribing to the stream.
   */
  public void limit(final int streamId, final StreamLimits limits) {
    limitsByStreamId.put(streamId, limits);
  }

  /**
   * Makes the streams with this id slow down if their link loses datagrams. Call this before
   * subscribing to the stream.
   */
  public void adaptWindow(final int streamId) {
    adaptiveStreamIds.add(streamId);
  }

  /**
   * Marks a stream as authenticated, which lifts the limits for unauthenticated streams. Null and
   * IPC images are ignored.
   */
  public void trust(final Image image) {
    if (image != null && image != lastTrusted) {
      lastTrusted = image;
      synchronized (streams) {
        final InboundStream stream = streams.get(image.correlationId());
        if (stream != null && stream.sessionId == image.sessionId()) {
          stream.trust();
        }
      }
    }
  }

  /**
   * Returns true if {@link #trust} has not been called for a stream yet. Returns false for every
   * stream of an external driver.
   */
  public boolean isUnauthenticated(final Image image) {
    synchronized (streams) {
      final InboundStream stream = streams.get(image.correlationId());
      return stream != null && !stream.isTrusted();
    }
  }

  /** Returns the number of datagrams that were dropped for the given reason. */
  public long dropped(final DatagramDrop reason) {
    return dropped.get(reason).get();
  }

  /** Returns the number of datagrams that were dropped, not counting duplicates. */
  public long dropped() {
    long total = 0;
    for (final DatagramDrop reason : REASONS) {
      total += reason == DatagramDrop.DUPLICATE ? 0 : dropped(reason);
    }
    return total;
  }

  /** Returns the number of unauthenticated streams that were evicted to admit another. */
  public long evictedStreams() {
    return evicted.get();
  }

  /** Returns the number of streams that were reset because they did not advance. */
  public long resetStreams() {
    return reset.get();
  }

  /** Returns the number of new streams that were rejected for lack of resources. */
  public long rejectedStreams() {
    return rejected.get();
  }

  /** Sets the listener that the driver's sockets and publishers tell about active streams. */
  public void activity(final StreamActivity listener) {
    activity = listener;
  }

  /** Returns the listener that a publisher must tell about its offers. */
  public StreamActivity activity() {
    return activity;
  }

  /** Installs the log factory. {@link GuardedSockets} installs the sockets. */
  void configure(final MediaDriver.Context driverContext) {
    context = driverContext;
    logs = new ReservingLogFactory(context, this::onLogFreed);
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
          return adaptiveStreamIds.contains(streamId)
              ? new AdaptiveWindow(mtu, fixed.maxWindowLength())
              : fixed;
        });
  }

  /** Returns the log factory, or null if the driver is external. */
  ReservingLogFactory logs() {
    return logs;
  }

  StreamLimits limits(final int streamId) {
    return limitsByStreamId.getOrDefault(streamId, defaultLimits);
  }

  /**
   * Makes the driver's sockets drop every datagram in both directions, or stop doing so. The test
   * kit simulates a network partition with this. It costs production one load per datagram.
   */
  public void isolate(final boolean isolated) {
    isIsolated = isolated;
  }

  boolean isIsolated() {
    return isIsolated;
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

  void onEvicted() {
    evicted.incrementAndGet();
  }

  void onReset() {
    reset.incrementAndGet();
  }

  void onTermTooLong(final int streamId, final int termLength, final InetSocketAddress source) {
    onDropped(DatagramDrop.OVER_LIMIT);
    if (!hasReportedTermLength) {
      hasReportedTermLength = true;
      warn(
          source
              + " asks for a term length of "
              + termLength
              + " bytes, but at most "
              + limits(streamId).maxTermLength()
              + " are accepted; if it is a node, set the same term.length on all nodes");
    }
  }

  private void warn(final String message) {
    context.errorHandler().onError(new AeronEvent(message, AeronException.Category.WARN));
  }

  private void onImageCreated(final long correlationId, final StreamKey key) {
    final InboundStream stream = expected.remove(key);
    if (stream == null) {
      throw new AeronEvent("the media driver was too slow to set up a stream; it will try again");
    }
    try {
      if (stream.limits.headroomBytes() > 0) {
        logs.requireHeadroom(stream.limits.headroomBytes() + promisedBytes());
      }
      stream.bind(correlationId, logs.openNewestImage(stream.joinPosition));
    } catch (final AeronEvent e) {
      rejected.incrementAndGet();
      throw e;
    }
    synchronized (streams) {
      streams.put(correlationId, stream);
    }
  }

  /**
   * Returns the space that authenticated streams will still take as their data fills their buffers.
   */
  private long promisedBytes() {
    long bytes = 0;
    synchronized (streams) {
      for (final InboundStream stream : streams.values()) {
        if (stream.isTrusted() && stream.limits.headroomBytes() > 0) {
          bytes += stream.unreservedBytes();
        }
      }
    }
    return bytes;
  }

  private void onLogFreed(final long correlationId) {
    synchronized (streams) {
      streams.remove(correlationId);
    }
  }
}
