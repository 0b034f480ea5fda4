package io.synod.server.internal.peers.transport;

import static io.aeron.protocol.HeaderFlyweight.HDR_TYPE_SM;
import static io.synod.server.internal.peers.transport.DatagramDrop.DUPLICATE;
import static io.synod.server.internal.peers.transport.DatagramDrop.MALFORMED;
import static io.synod.server.internal.peers.transport.DatagramDrop.OVERLAPPING;
import static io.synod.server.internal.peers.transport.DatagramDrop.OVER_LIMIT;
import static io.synod.server.internal.peers.transport.DatagramDrop.UNKNOWN_SOURCE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.aeron.Aeron;
import io.aeron.ExclusivePublication;
import io.aeron.Subscription;
import io.aeron.driver.MediaDriver;
import io.aeron.driver.ThreadingMode;
import io.aeron.protocol.HeaderFlyweight;
import io.synod.server.internal.config.NetworkTap;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.agrona.CloseHelper;
import org.agrona.concurrent.SleepingMillisIdleStrategy;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Sends hand-made datagrams from a plain socket to a real, guarded media driver. */
class DriverGuardTest {
  private static final int STREAM = 7;
  private static final int TERM_ID = 100;
  private static final int TERM = 64 * 1024;
  private static final RawFrames FRAMES = new RawFrames(5000, STREAM, TERM_ID);

  private final DriverGuard guard = new DriverGuard(TERM, null, NetworkTap.NONE);

  /** The driver's clock is ahead of the system's by this much. */
  private final AtomicLong skippedNs = new AtomicLong();

  private final List<Throwable> errors = new CopyOnWriteArrayList<>();
  private final List<Integer> fragments = new ArrayList<>();
  private final List<DatagramChannel> sockets = new ArrayList<>();
  private final DatagramChannel socket = open();
  @TempDir private Path directory;
  private MediaDriver driver;
  private Aeron aeron;
  private Subscription subscription;
  private InetSocketAddress target;

  @AfterEach
  void close() {
    CloseHelper.closeAll(aeron, driver);
    CloseHelper.closeAll(sockets);
  }

  @ParameterizedTest
  @EnumSource(names = {"INVOKER", "SHARED", "DEDICATED"})
  void shouldDropMalformedData(final ThreadingMode mode) {
    launch(mode);
    connect();
    final List<ByteBuffer> datagrams =
        List.of(
            FRAMES.data(TERM_ID, 0, 1 << 20, 64),
            FRAMES.data(TERM_ID, 0, Integer.MAX_VALUE, 64),
            FRAMES.data(TERM_ID, 0, -64, 64),
            FRAMES.data(TERM_ID, 0, 8, 32),
            FRAMES.data(TERM_ID, 0, 0, 64),
            FRAMES.data(TERM_ID, 0, 40, 40),
            FRAMES.data(-1 << 20, 64),
            FRAMES.data(8, 64),
            FRAMES.data(TERM - 32, 64),
            FRAMES.data(0, 2048),
            FRAMES.data(TERM_ID - 1, 0, 64, 64),
            FRAMES.heartbeat(TERM_ID, -32),
            FRAMES.padding(TERM_ID, 0, Integer.MAX_VALUE),
            FRAMES.padding(TERM_ID, 0, TERM),
            FRAMES.padding(TERM_ID, TERM - 64, 128),
            RawFrames.join(FRAMES.padding(TERM_ID, 0, 64), FRAMES.data(32, 64)),
            RawFrames.join(FRAMES.data(0, 64), FRAMES.data(TERM_ID, 64, 1 << 20, 64)),
            RawFrames.join(FRAMES.data(0, 64), FRAMES.data(128, 64)),
            FRAMES.data(0, 64).limit(12),
            FRAMES.setup(TERM).limit(24),
            FRAMES.setup(TERM + 32),
            FRAMES.setup(1024),
            FRAMES.setup(TERM_ID, -32, TERM),
            FRAMES.setup(TERM_ID, TERM, TERM),
            FRAMES.setup(TERM_ID - 1, 0, TERM),
            FRAMES.setup(TERM).putInt(32, 33),
            FRAMES.nak(TERM_ID, 0, 64));
    datagrams.forEach(datagram -> assertDropped(MALFORMED, datagram));
    send(RawFrames.join(FRAMES.data(0, 64), FRAMES.padding(TERM_ID, 64, 128)));
    send(FRAMES.data(192, 96));
    await(() -> fragments.size() == 2);
    assertEquals(List.of(32, 64), fragments);
    assertEquals(List.of(), errors);
  }

  @Test
  void shouldNeverLeaveTheReaderInsideAPayload() {
    launch(ThreadingMode.INVOKER);
    connect();
    send(FRAMES.data(64, 256).putInt(64, 1 << 20));
    assertDropped(OVERLAPPING, FRAMES.data(0, 128));
    assertDropped(OVERLAPPING, FRAMES.padding(TERM_ID, 0, 128));
    assertDropped(OVERLAPPING, FRAMES.data(256, 128).putInt(64, 1 << 20));
    assertDropped(DUPLICATE, FRAMES.data(160, 64));
    // A retransmission fills the gap, and its second frame does not replace the first one there.
    send(RawFrames.join(FRAMES.data(0, 64), FRAMES.data(64, 64)));
    await(() -> fragments.size() == 2);
    assertEquals(List.of(32, 224), fragments);
  }

  @Test
  void shouldAcceptDataOnlyFromTheSourceOfTheStream() {
    launch(ThreadingMode.INVOKER);
    connect();
    send(open(), FRAMES.data(0, 128));
    await(() -> guard.dropped(UNKNOWN_SOURCE) == 1);
    send(FRAMES.data(0, 64));
    await(() -> !fragments.isEmpty());
    assertEquals(List.of(32), fragments);
  }

  @Test
  void shouldResetAStreamThatAForgedFrameHasPoisoned() {
    launch(ThreadingMode.INVOKER);
    connect();
    send(FRAMES.padding(TERM_ID, 0, 4096));
    // The real sender is still at position 64, and only sends heartbeats.
    await(
        () -> {
          skippedNs.addAndGet(TimeUnit.MILLISECONDS.toNanos(20));
          send(FRAMES.heartbeat(TERM_ID, 64));
          return subscription.hasNoImages();
        });
    await(
        () -> {
          send(FRAMES.setup(TERM_ID, 64, TERM));
          send(FRAMES.data(64, 64));
          return !fragments.isEmpty();
        });
  }

  @Test
  void shouldLimitTheStreamsOfOneIdAndTheirTerms() {
    launch(ThreadingMode.INVOKER);
    assertDropped(OVER_LIMIT, FRAMES.setup(2 * TERM));
    assertDropped(UNKNOWN_SOURCE, new RawFrames(1, STREAM + 1, TERM_ID).setup(TERM));
    for (int session = 1; session <= InboundStreams.MAX_STREAMS; session++) {
      final int count = session;
      send(new RawFrames(session, STREAM, TERM_ID).setup(TERM));
      await(() -> subscription.imageCount() == count);
    }

    assertDropped(OVER_LIMIT, FRAMES.setup(TERM));
  }

  @ParameterizedTest
  @EnumSource(names = {"INVOKER", "SHARED", "DEDICATED"})
  void shouldDropForgedControlFrames(final ThreadingMode mode) throws IOException {
    launch(mode);
    final int port = ((InetSocketAddress) socket.getLocalAddress()).getPort();
    final ExclusivePublication publication =
        aeron.addExclusivePublication(
            "aeron:udp?term-length=64k|endpoint=127.0.0.1:" + port, STREAM);
    await(() -> !publication.localSocketAddresses().isEmpty());
    target = address(publication.localSocketAddresses().get(0));
    final int termId = publication.initialTermId();
    final RawFrames frames = new RawFrames(publication.sessionId(), STREAM, termId);
    assertDropped(UNKNOWN_SOURCE, new RawFrames(1, STREAM, termId).nak(termId, 0, 64));
    send(frames.status(termId, 0, 4096, 1));
    final UnsafeBuffer payload = new UnsafeBuffer(new byte[96]);
    payload.putInt(0, Integer.MAX_VALUE);
    await(() -> publication.offer(payload) > 0);
    await(() -> receive().stream().anyMatch(datagram -> datagram.limit() == 128));

    assertDropped(MALFORMED, frames.nak(termId, 32, 1024));
    assertDropped(MALFORMED, frames.nak(termId, 4, 1024));
    assertDropped(MALFORMED, frames.nak(termId, 128, 1024));
    assertDropped(MALFORMED, frames.status(termId, 0, Integer.MAX_VALUE, 1));
    assertDropped(MALFORMED, frames.status(termId, 4096, 4096, 1));
    assertDropped(MALFORMED, frames.status(termId, 0, 4096, 1).limit(20));
    assertDropped(MALFORMED, frames.data(0, 64));
    assertDropped(MALFORMED, frames.error(1, Integer.MAX_VALUE));
    send(frames.nak(termId, 0, 1024));
    await(() -> receive().stream().anyMatch(datagram -> datagram.limit() == 128));
    assertEquals(List.of(), errors);
  }

  /** The driver's own NAKs are delayed for longer than the test runs. */
  @Test
  void shouldRequestEveryGapAtOnceAndTheFirstLessAndLessOften() {
    launch(ThreadingMode.INVOKER, "|nak-delay=3600s");
    connect();
    send(FRAMES.data(0, 64));
    assertEquals(List.of(FRAMES.nak(TERM_ID, 64, 64)), naksAfter(FRAMES.data(128, 64)));
    assertEquals(List.of(FRAMES.nak(TERM_ID, 192, 128)), naksAfter(FRAMES.data(320, 64)));

    final List<Integer> counts = new ArrayList<>();
    for (int i = 0; i < 8; i++) {
      final List<ByteBuffer> naks = naksAfter(FRAMES.data(384 + 64 * i, 64));
      naks.forEach(nak -> assertEquals(FRAMES.nak(TERM_ID, 64, 64), nak));
      counts.add(naks.size());
    }

    assertEquals(List.of(1, 0, 1, 0, 0, 0, 1, 0), counts);
    assertEquals(List.of(FRAMES.nak(TERM_ID, 192, 128)), naksAfter(FRAMES.data(64, 64)));
    assertEquals(List.of(), naksAfter(FRAMES.data(192, 64)));
    assertEquals(List.of(), naksAfter(FRAMES.data(256, 64)));
    assertEquals(14, fragments.size());
  }

  /** Sends a datagram twice. If the duplicate has been dropped, the first one has been handled. */
  private List<ByteBuffer> naksAfter(final ByteBuffer datagram) {
    send(datagram.duplicate());
    assertDropped(DUPLICATE, datagram);
    return receive().stream()
        .filter(each -> RawFrames.type(each) == HeaderFlyweight.HDR_TYPE_NAK)
        .toList();
  }

  private void launch(final ThreadingMode mode) {
    launch(mode, "");
  }

  private void launch(final ThreadingMode mode, final String parameters) {
    final MediaDriver.Context context =
        new MediaDriver.Context()
            .publicationConnectionTimeoutNs(TimeUnit.HOURS.toNanos(1))
            .aeronDirectoryName(directory.resolve("aeron").toString())
            .threadingMode(mode)
            .nanoClock(() -> System.nanoTime() + skippedNs.get())
            .timerIntervalNs(TimeUnit.MILLISECONDS.toNanos(10))
            .imageLivenessTimeoutNs(TimeUnit.HOURS.toNanos(1))
            .counterValuesBufferLength(1 << 20)
            .sharedIdleStrategy(new SleepingMillisIdleStrategy())
            .senderIdleStrategy(new SleepingMillisIdleStrategy())
            .receiverIdleStrategy(new SleepingMillisIdleStrategy())
            .conductorIdleStrategy(new SleepingMillisIdleStrategy())
            .errorHandler(errors::add);
    driver = DriverGuard.launch(new DriverTuning(guard, true).configure(context));
    aeron =
        Aeron.connect(
            new Aeron.Context()
                .aeronDirectoryName(driver.aeronDirectoryName())
                .useConductorAgentInvoker(true)
                .driverAgentInvoker(driver.sharedAgentInvoker())
                .errorHandler(errors::add));
    subscription = aeron.addSubscription("aeron:udp?endpoint=127.0.0.1:0" + parameters, STREAM);
    await(() -> subscription.resolvedEndpoint() != null);
    target = address(endpoint());
  }

  private String endpoint() {
    return subscription.resolvedEndpoint();
  }

  private void connect() {
    await(
        () -> {
          send(FRAMES.setup(TERM));
          return receive().stream().anyMatch(datagram -> RawFrames.type(datagram) == HDR_TYPE_SM);
        });
    await(() -> subscription.imageCount() == 1);
  }

  private void assertDropped(final DatagramDrop reason, final ByteBuffer datagram) {
    final long before = guard.dropped(reason);
    send(datagram);
    await(() -> guard.dropped(reason) > before);
  }

  private void await(final BooleanSupplier condition) {
    final long deadlineNs = System.nanoTime() + TimeUnit.SECONDS.toNanos(30);
    while (!condition.getAsBoolean()) {
      assertTrue(System.nanoTime() - deadlineNs < 0, () -> "timed out; errors: " + errors);
      drive();
      LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(1));
    }
  }

  private void drive() {
    for (int i = 0; i < 4 && driver.sharedAgentInvoker() != null; i++) {
      driver.sharedAgentInvoker().invoke();
    }
    aeron.conductorAgentInvoker().invoke();
    subscription.poll((buffer, offset, length, header) -> fragments.add(length), 16);
  }

  private void send(final ByteBuffer datagram) {
    send(socket, datagram);
  }

  private void send(final DatagramChannel from, final ByteBuffer datagram) {
    try {
      from.send(datagram, target);
    } catch (final IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private List<ByteBuffer> receive() {
    return receive(socket);
  }

  private static List<ByteBuffer> receive(final DatagramChannel at) {
    final List<ByteBuffer> datagrams = new ArrayList<>();
    try {
      ByteBuffer datagram = RawFrames.allocate(RawFrames.MTU);
      while (at.receive(datagram) != null) {
        datagrams.add(datagram.flip());
        datagram = RawFrames.allocate(RawFrames.MTU);
      }
    } catch (final IOException e) {
      throw new UncheckedIOException(e);
    }
    return datagrams;
  }

  private DatagramChannel open() {
    try {
      final DatagramChannel channel = DatagramChannel.open().bind(address("127.0.0.1:0"));
      sockets.add(channel);
      channel.configureBlocking(false);
      return channel;
    } catch (final IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static InetSocketAddress address(final String endpoint) {
    return new InetSocketAddress(
        InetAddress.getLoopbackAddress(), Integer.parseInt(endpoint.replaceAll(".*:", "")));
  }
}
