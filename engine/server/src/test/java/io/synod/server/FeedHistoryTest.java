package io.synod.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.client.ClientContext;
import io.synod.client.FeedPosition;
import io.synod.client.FeedReader;
import io.synod.client.FeedSubscriber;
import io.synod.client.HistoryChangedException;
import io.synod.client.SynodClient;
import io.synod.server.internal.clients.feed.EventFeed;
import io.synod.server.internal.node.host.NodeInternals;
import io.synod.server.internal.node.startup.RestoreSource;
import io.synod.server.internal.node.startup.RestoredData;
import io.synod.server.internal.runtime.metrics.Metric;
import io.synod.server.internal.storage.journal.RecoveryProgress;
import io.synod.server.internal.storage.journal.tools.UnsafeRecovery;
import io.synod.test.DiskImage;
import io.synod.test.PublishingMachine;
import io.synod.test.TestPorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import org.agrona.CloseHelper;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests with real nodes that a subscriber never continues in another history. */
@Timeout(180)
@Tag("slow")
class FeedHistoryTest {
  @TempDir private Path directory;

  private final List<FeedSubscriber> subscribers = new ArrayList<>();
  private TestCluster cluster;
  private long clusterId = TestCluster.CLUSTER_ID;
  private int[] ids;
  private int[] running;

  /** A subscriber, and the payloads of its events. */
  private record Reader(FeedSubscriber feed, List<Integer> payloads) {}

  @AfterEach
  void close() {
    CloseHelper.closeAll(subscribers);
    cluster.close();
  }

  /** A node that is not recovered has kept its votes, but has never seen the lost commands. */
  @ParameterizedTest
  @Tag("essential")
  @CsvSource({"server, 1", "server server server, 1 2 3", "server server witness, 3"})
  void shouldStopOnlyTheSubscribersOfLostEvents(final String roles, final String recovered)
      throws Exception {
    bootstrap(roles.split(" "));
    publish(1, 2);
    final Reader safe = read(new FeedPosition(0, 1), 2);
    final List<DiskImage> images = takeImages();
    publish(10, 20, 30);
    final Reader ahead = read(new FeedPosition(0, 1), 5);
    final FeedPosition lost = ahead.feed.position();

    stopAll();
    for (final DiskImage image : images) {
      image.rollBack();
    }
    final int[] unsafe = Arrays.stream(recovered.split(" ")).mapToInt(Integer::parseInt).toArray();
    recover(unsafe);
    // The only quorum must include the recovered witness.
    start(unsafe.length < ids.length ? new int[] {1, 3} : ids);
    publish(100, 200, 300, 400, 500);

    final HistoryChangedException refusal = awaitRefusal(ahead);
    assertEquals(2, refusal.lastSafeEvent());
    assertEquals(List.of(1, 2, 10, 20, 30), ahead.payloads);
    assertEquals(2, awaitRefusal(subscribe(lost)).lastSafeEvent());
    await(safe, 7);
    assertEquals(List.of(1, 2, 100, 200, 300, 400, 500), safe.payloads);
    final FeedPosition current = safe.feed.position();
    assertNotEquals(lost.historyId(), current.historyId());
    assertEquals(current, read(refusal.safePosition(), 5).feed.position());
    cluster.await(
        "the end of the recovery",
        () ->
            Arrays.stream(unsafe)
                .noneMatch(id -> Files.exists(data(id).resolve("unsafe-recovery"))));

    // The histories survive a replay and a snapshot, and an ordinary election begins none.
    for (int round = 0; round < 2; round++) {
      stopAll();
      start(ids);
      assertEquals(2, awaitRefusal(subscribe(lost)).lastSafeEvent());
      assertEquals(current, read(new FeedPosition(current.historyId(), 7), 1).feed.position());
      final int follower = ids.length > 1 && cluster.awaitLeader() == 1 ? 2 : 1;
      cluster.awaitResult("a snapshot", cluster.node(follower).takeSnapshot());
    }
  }

  @Test
  void shouldStopAReaderThatHasDeliveredLostEvents() throws Exception {
    bootstrap("server");
    publish(1, 2);
    final DiskImage image = takeImages().get(0);
    publish(10);
    read(new FeedPosition(0, 1), 3);
    try (FeedReader reader = FeedReader.create(cluster.clientContext(ids))) {
      assertEquals(1, reader.read(3, (number, timeNs, buffer, offset, length) -> {}));
      stopAll();
      image.rollBack();
      recover(1);
      start(ids);
      publish(100, 200);
      read(new FeedPosition(0, 1), 4);

      assertThrows(
          HistoryChangedException.class,
          () -> reader.read(1, (number, timeNs, buffer, offset, length) -> {}));
    }
  }

  @Test
  void shouldVouchForTheRestoredEventsOfTheFormerCluster() throws Exception {
    bootstrap("server");
    publish(1, 2);
    final long instance = cluster.awaitResult("a snapshot", cluster.node(1).takeSnapshot());
    final Path backup = Files.copy(cluster.snapshotFile(1, instance), directory.resolve("backup"));
    publish(10, 20, 30);
    final FeedPosition lost = read(new FeedPosition(0, 1), 5).feed.position();
    stopAll();
    Files.move(data(1), directory.resolve("former"));

    RestoredData.create(
        NodeInternals.config(cluster.context(1).clusterId(1)),
        RestoreSource.of(backup),
        List.of(),
        read -> {},
        settings -> true);
    cluster.start(1, cluster.context(1).clusterId(1), new PublishingMachine());
    clusterId = 1;

    assertEquals(2, awaitRefusal(subscribe(new FeedPosition(0, 6))).lastSafeEvent());
    publish(100, 200, 300, 400, 500);
    assertEquals(2, awaitRefusal(subscribe(lost)).lastSafeEvent());
    assertEquals(2, awaitRefusal(subscribe(new FeedPosition(0, 9))).lastSafeEvent());
    assertEquals(0, awaitRefusal(subscribe(new FeedPosition(77, 3))).lastSafeEvent());
    final Reader resumed = read(new FeedPosition(lost.historyId(), 3), 5);
    assertEquals(List.of(100, 200, 300, 400, 500), resumed.payloads);
  }

  @Test
  void shouldNotVouchForAPositionWithoutALeader() {
    bootstrap("server", "server", "server");
    publish(1, 2, 3);
    final long historyId = read(new FeedPosition(0, 1), 3).feed.historyId();
    cluster.await("the events", () -> cluster.metric(1, Metric.FEED_STORED_SEQUENCE) == 3);
    cluster.stop(2);
    cluster.stop(3);

    final Reader resumed = subscribe(new FeedPosition(historyId, 2));
    cluster.await(
        "an answer",
        () ->
            (resumed.feed.poll() > 0 && !resumed.payloads.isEmpty())
                || resumed.feed.connectionProblem().contains("no leader has confirmed"));
    assertEquals(List.of(), resumed.payloads);

    start(2, 3);
    await(resumed, 2);
    assertEquals(List.of(2, 3), resumed.payloads);
  }

  private void bootstrap(final String... roles) {
    cluster = new TestCluster(directory, TestPorts.reserve(), roles);
    ids = IntStream.rangeClosed(1, roles.length).toArray();
    Arrays.stream(ids).forEach(id -> cluster.start(id, true, new PublishingMachine()));
    running = ids;
  }

  private void start(final int... some) {
    Arrays.stream(some).forEach(id -> cluster.start(id, false, new PublishingMachine()));
    running = some;
  }

  private void stopAll() {
    Arrays.stream(running).forEach(cluster::stop);
  }

  private List<DiskImage> takeImages() throws Exception {
    stopAll();
    final List<DiskImage> images = new ArrayList<>();
    for (final int id : ids) {
      images.add(DiskImage.take(data(id)));
    }
    start(ids);
    return images;
  }

  private void recover(final int... some) throws IOException {
    for (final int id : some) {
      try (UnsafeRecovery recovery = UnsafeRecovery.open(data(id), 0, RecoveryProgress.NONE)) {
        EventFeed.doubt(data(id));
        recovery.accept();
      }
    }
  }

  private Path data(final int id) {
    return directory.resolve("node-" + id);
  }

  private ClientContext context() {
    return cluster.clientContext(ids).clusterId(clusterId);
  }

  private void publish(final int... payloads) {
    try (SynodClient client = SynodClient.connect(context())) {
      for (final int payload : payloads) {
        final UnsafeBuffer command = new UnsafeBuffer(new byte[Integer.BYTES]);
        command.putInt(0, payload);
        cluster.await(
            "an offer", () -> client.poll() >= 0 && client.offer(command, 0, Integer.BYTES) > 0);
      }
      cluster.await("the replies", () -> client.poll() >= 0 && !client.hasInFlightCommands());
      client.detach();
    }
  }

  private Reader subscribe(final FeedPosition from) {
    final List<Integer> payloads = new ArrayList<>();
    final FeedSubscriber feed =
        FeedSubscriber.connect(
            context(),
            from,
            (number, timeNs, buffer, offset, length) -> payloads.add(buffer.getInt(offset)));
    subscribers.add(feed);
    return new Reader(feed, payloads);
  }

  private Reader read(final FeedPosition from, final int count) {
    final Reader reader = subscribe(from);
    await(reader, count);
    return reader;
  }

  private void await(final Reader reader, final int count) {
    cluster.await("the events", () -> reader.feed.poll() >= 0 && reader.payloads.size() >= count);
  }

  private HistoryChangedException awaitRefusal(final Reader reader) {
    final int before = reader.payloads.size();
    final HistoryChangedException refusal =
        assertThrows(
            HistoryChangedException.class,
            () ->
                cluster.await(
                    "a refusal", () -> reader.feed.poll() < 0 || reader.payloads.size() > before));
    assertTrue(refusal.getMessage().contains("last safe event is " + refusal.lastSafeEvent()));
    return refusal;
  }
}
