package io.synod.client.internal.tuning;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.aeron.Aeron;
import io.aeron.ExclusivePublication;
import io.aeron.Image;
import io.aeron.Subscription;
import io.aeron.driver.MediaDriver;
import io.aeron.driver.ThreadingMode;
import io.aeron.driver.status.SystemCounterDescriptor;
import io.aeron.logbuffer.ControlledFragmentHandler.Action;
import io.aeron.logbuffer.Header;
import io.synod.client.internal.driver.DriverGuard;
import io.synod.client.internal.driver.GuardedSockets;
import io.synod.client.internal.driver.StreamLimits;
import io.synod.client.internal.net.AeronMessageChannel;
import io.synod.client.internal.protocol.ClientStreams;
import io.synod.client.internal.protocol.MessageChannel;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.agrona.CloseHelper;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The driver's clock advances only when a test says so. A missed event then never heals. */
@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class SelectiveDriverTest {
  private static final String CHANNEL = "aeron:udp?endpoint=127.0.0.1:28920|term-length=64k";
  private static final int STREAMS = SelectiveDriver.MAX_STOCK_STREAMS;
  private static final int LENGTH = 1000;
  private static final int MAX_CYCLES = 20_000;
  private static final long LIVENESS_MS = 2_000;

  private final UnsafeBuffer message = new UnsafeBuffer(new byte[LENGTH]);
  private final DriverGuard guard = new DriverGuard(StreamLimits.NONE);
  private final List<ExclusivePublication> publications = new ArrayList<>();
  private final List<MessageChannel> channels = new ArrayList<>();
  private final Set<Integer> firstPolled = new HashSet<>();
  private long nowNs = TimeUnit.DAYS.toNanos(1);
  private MediaDriver driver;
  private Aeron aeron;
  private SelectiveDriver selective;
  private Subscription subscription;
  private Action action = Action.CONTINUE;
  private boolean isFirstOfPoll;
  private int received;

  @BeforeEach
  void connect(@TempDir final Path directory) {
    driver =
        MediaDriver.launch(
            GuardedSockets.configure(guard, new MediaDriver.Context())
                .threadingMode(ThreadingMode.INVOKER)
                .asyncExecutorEnabled(false)
                .nanoClock(() -> nowNs)
                .timerIntervalNs(TimeUnit.MILLISECONDS.toNanos(100))
                .publicationLingerTimeoutNs(TimeUnit.MILLISECONDS.toNanos(100))
                .imageLivenessTimeoutNs(TimeUnit.MILLISECONDS.toNanos(LIVENESS_MS))
                .counterValuesBufferLength(1 << 20)
                .dirDeleteOnShutdown(true)
                .aeronDirectoryName(directory.resolve("aeron").toString()));
    aeron =
        Aeron.connect(
            new Aeron.Context()
                .aeronDirectoryName(driver.aeronDirectoryName())
                .useConductorAgentInvoker(true)
                .driverAgentInvoker(driver.sharedAgentInvoker()));
    selective = new SelectiveDriver(driver, guard);
    subscription = aeron.addSubscription(CHANNEL, ClientStreams.INGRESS, guard::trust, null);
    for (int i = 0; i < STREAMS; i++) {
      final long id = aeron.asyncAddExclusivePublication(CHANNEL, ClientStreams.INGRESS);
      await(() -> aeron.getExclusivePublication(id) != null);
      final ExclusivePublication publication = aeron.getExclusivePublication(id);
      await(() -> publication.isConnected() && subscription.imageCount() > channels.size());
      publications.add(publication);
      channels.add(new AeronMessageChannel(publication, publication::close, guard.activity()));
    }
    advance(700);
    await(() -> selective.visitedStreams() == 0);
  }

  @AfterEach
  void close() {
    CloseHelper.closeAll(aeron, driver);
  }

  @Test
  void shouldVisitOnlyTheStreamsOfABusySenderAndKeepItsWindowOpen() {
    final int count = 500;
    for (int i = 0; i < count; i++) {
      await(() -> channels.get(3).offer(message, 0, LENGTH) > 0);
      assertTrue(selective.visitedStreams() <= 2);
    }

    await(() -> received == count && selective.visitedStreams() == 0);
  }

  @Test
  void shouldSendAClaimWithoutAFullCycle() throws Exception {
    assertTrue(channels.get(0).tryClaim(LENGTH) > 0);
    channels.get(0).commit();

    assertTrue(selective.send() > LENGTH);
  }

  @Test
  void shouldSendAnOfferThatOverflowsTheQueueOfWakeUps() {
    for (int i = 0; i < SelectiveDriver.MAX_QUEUED_OFFERS; i++) {
      selective.onOffer(publications.get(0));
    }

    assertTrue(channels.get(1).offer(message, 0, LENGTH) > 0);

    await(() -> received == 1);
  }

  @Test
  void shouldKeepIdleStreamsOpenWithFewerHeartbeats() {
    final long before = counter(SystemCounterDescriptor.HEARTBEATS_SENT);
    final int seconds = 12;

    advance(seconds * 1_000);

    assertEquals(STREAMS, subscription.imageCount());
    assertTrue(publications.stream().allMatch(ExclusivePublication::isConnected));
    assertTrue(counter(SystemCounterDescriptor.HEARTBEATS_SENT) - before <= 2 * seconds * STREAMS);
    assertEquals(0, guard.resetStreams());
  }

  @Test
  void shouldRepairAGapWithoutATimer() {
    sendAndLose(0);

    assertTrue(channels.get(0).offer(message, 0, LENGTH) > 0);

    await(() -> received == 2);
  }

  @Test
  void shouldRepairALostLastDatagramWithTheFirstHeartbeat() {
    for (int i = 0; i < STREAMS; i++) {
      sendAndLose(i);
      advance(150);

      assertEquals(i + 1, received);
    }
  }

  @Test
  void shouldRepeatARetransmissionThatWasLost() {
    sendAndLose(0);
    assertTrue(channels.get(0).offer(message, 0, LENGTH) > 0);
    await(() -> counter(SystemCounterDescriptor.RETRANSMITS_SENT) > 0);
    loseCycles();
    assertEquals(0, received);

    advance(60);

    assertEquals(2, received);
  }

  @Test
  void shouldOfferBackPressuredMessagesAgainAndStartWithEachStream() {
    action = Action.ABORT;
    channels.forEach(channel -> assertTrue(channel.offer(message, 0, LENGTH) > 0));
    await(() -> firstPolled.size() == STREAMS);
    advance(1_000);

    action = Action.CONTINUE;

    await(() -> received == STREAMS);
  }

  @Test
  void shouldAnnounceTheEndOfAnIdleStream() {
    for (int i = 0; i < STREAMS / 4; i++) {
      final Image image = subscription.imageBySessionId(publications.get(i).sessionId());
      channels.get(i).close();
      advance(370);

      assertTrue(image.isEndOfStream());
    }
  }

  @Test
  void shouldCloseSilentImagesAndOpenThemAgain() {
    guard.isolate(true);
    advance(2 * LIVENESS_MS);
    assertEquals(0, subscription.imageCount());

    guard.isolate(false);
    advance(2 * LIVENESS_MS);

    assertEquals(STREAMS, subscription.imageCount());
  }

  @Test
  void shouldReadAndFreeAnImageWhoseSenderDiedDuringBackPressure() {
    // This stream keeps the cycles selective after all images have gone.
    aeron.addExclusivePublication(CHANNEL, ClientStreams.EGRESS);
    action = Action.ABORT;
    assertTrue(channels.get(0).offer(message, 0, LENGTH) > 0);
    await(() -> !firstPolled.isEmpty());
    guard.isolate(true);
    advance(2 * LIVENESS_MS);

    action = Action.CONTINUE;
    advance(300);

    assertEquals(1, received);
    assertEquals(0, subscription.imageCount());
  }

  @Test
  void shouldUpdateTheLimitOfAnIpcPublication() {
    final ExclusivePublication local =
        aeron.addExclusivePublication("aeron:ipc?term-length=64k", 1);
    final Subscription reader = aeron.addSubscription("aeron:ipc", 1);

    for (int i = 0; i < 500; i++) {
      await(() -> local.offer(message) > 0);
      cycle();
      reader.poll((buffer, offset, length, header) -> {}, 2);
    }
  }

  private void sendAndLose(final int stream) {
    assertTrue(channels.get(stream).offer(message, 0, LENGTH) > 0);
    loseCycles();
  }

  private void loseCycles() {
    guard.isolate(true);
    cycle();
    cycle();
    guard.isolate(false);
  }

  private long counter(final SystemCounterDescriptor descriptor) {
    return aeron.countersReader().getCounterValue(descriptor.id());
  }

  private void advance(final long durationMs) {
    for (int i = 0; i < durationMs; i++) {
      nowNs += TimeUnit.MILLISECONDS.toNanos(1);
      cycle();
      cycle();
    }
  }

  private void await(final BooleanSupplier condition) {
    for (int i = 0; !condition.getAsBoolean(); i++) {
      assertTrue(i < MAX_CYCLES, () -> "visited=" + selective.visitedStreams());
      // All cycles together take less time than any of Aeron's timers, except the delay of a NAK.
      nowNs += 10;
      cycle();
    }
  }

  private void cycle() {
    selective.doWork();
    aeron.conductorAgentInvoker().invoke();
    isFirstOfPoll = true;
    selective.poll(subscription, this::onFragment, STREAMS);
  }

  private Action onFragment(
      final DirectBuffer buffer, final int offset, final int length, final Header header) {
    if (isFirstOfPoll) {
      firstPolled.add(header.sessionId());
    }
    isFirstOfPoll = false;
    received += action == Action.CONTINUE ? 1 : 0;
    return action;
  }
}
