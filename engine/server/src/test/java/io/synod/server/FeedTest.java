package io.synod.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.api.CommandContext;
import io.synod.api.SnapshotInput;
import io.synod.api.SnapshotOutput;
import io.synod.api.StateMachine;
import io.synod.client.ClientContext;
import io.synod.client.FeedListener;
import io.synod.client.FeedReader;
import io.synod.client.FeedSubscriber;
import io.synod.client.SynodClient;
import io.synod.codec.frame.FeedFrame;
import io.synod.net.protocol.Greeting;
import io.synod.net.protocol.Service;
import io.synod.net.tls.Identity.Role;
import io.synod.pki.TemporaryAuthority;
import io.synod.server.internal.peers.transport.TransportException;
import io.synod.server.internal.runtime.metrics.Metric;
import io.synod.test.TestPorts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import net.openhft.chronicle.queue.ChronicleQueue;
import net.openhft.chronicle.queue.ExcerptTailer;
import org.agrona.CloseHelper;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests with real nodes that every subscriber gets every event exactly once and in order. */
@Timeout(180)
@Tag("slow")
class FeedTest {
  private static final int BASE_PORT = TestPorts.reserve();

  private static final int LONG_COMMAND = 4096;

  @TempDir private Path directory;

  private final UnsafeBuffer command = new UnsafeBuffer(new byte[LONG_COMMAND]);

  /** Publishes each command, prefixed with its number. */
  private static final class Publisher implements StateMachine {
    private final UnsafeBuffer event = new UnsafeBuffer(new byte[Long.BYTES + LONG_COMMAND]);

    @Override
    public void onCommand(
        final CommandContext context,
        final DirectBuffer buffer,
        final int offset,
        final int length) {
      event.putLong(0, event.getLong(0) + 1);
      event.putBytes(Long.BYTES, buffer, offset, length);
      context.publish(event, 0, Long.BYTES + length);
    }

    @Override
    public void saveSnapshot(final SnapshotOutput output) {
      output.write(event, 0, Long.BYTES);
    }

    @Override
    public void loadSnapshot(final SnapshotInput input) {
      input.read(event, 0, Long.BYTES);
    }

    @Override
    public long stateHash() {
      return event.getLong(0);
    }
  }

  /** A listener that fails at the first event that is out of order. */
  private static final class Follower implements FeedListener {
    private long first;
    private long last;

    @Override
    public void onEvent(
        final long number,
        final long clusterTimeNs,
        final DirectBuffer buffer,
        final int offset,
        final int length) {
      if (first == 0) {
        first = number;
      }
      assertEquals(last == 0 ? first : last + 1, number);
      assertEquals(number, buffer.getLong(offset), "the event of another number");
      assertTrue(clusterTimeNs > 0);
      last = number;
    }
  }

  @Test
  void shouldDeliverEachEventOnceWhenItsSourceAndTheLeaderDie() {
    try (TestCluster cluster = start(3, context -> {})) {
      final SynodClient client = connect(cluster, 1, 2, 3);
      final Follower follower = new Follower();
      try (FeedSubscriber feed =
          FeedSubscriber.connect(cluster.clientContext(1, 2, 3), 1, follower)) {
        for (int died = 0; died < 3; died++) {
          for (int i = 0; i < 1000; i++) {
            send(cluster, client, 100);
            feed.poll();
          }
          // Stop the leader first and then the others, because any of them may be the subscriber's
          // source.
          final int next = died == 0 ? cluster.awaitLeader() : died == 1 ? 1 : 2;
          cluster.stop(next);
          cluster.start(next, false, new Publisher());
        }
        cluster.await("all events", () -> feed.poll() >= 0 && follower.last == 3000);
        assertEquals(1, follower.first);
        assertEquals(3001, feed.nextEventNumber());
      }
      // A restarted node stores its last events only after its replay has been confirmed.
      for (final int id : List.of(1, 2, 3)) {
        cluster.await("its events", () -> cluster.metric(id, Metric.FEED_STORED_SEQUENCE) == 3000);
      }
    }
    for (int id = 1; id <= 3; id++) {
      assertEquals(LongStream.rangeClosed(1, 3000).boxed().toList(), tail(id));
    }
  }

  /** The subscriber starts with one address, and strangers occupy the ports throughout. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void shouldDeliverEachEventOnceThroughPartitionsAndRestarts(final boolean hasTls)
      throws IOException {
    final TemporaryAuthority authority = new TemporaryAuthority(directory, TestCluster.CLUSTER_ID);
    final Path identity = authority.issue(Role.CLIENT, "app");
    final UnaryOperator<ClientContext> secure = context -> hasTls ? context.tls(identity) : context;
    final List<Socket> strangers = new ArrayList<>();
    final Follower follower = new Follower();
    try (TestCluster cluster = cluster(3, context -> {});
        FeedSubscriber feed =
            FeedSubscriber.connect(secure.apply(cluster.clientContext(1)), 1, follower)) {
      final IntConsumer start =
          id -> {
            final NodeContext context = cluster.context(id).bootstrap(follower.last == 0);
            if (hasTls) {
              authority.nodeSettings(cluster.endpoint(id)).forEach(context::set);
            }
            cluster.start(id, context, new Publisher());
          };
      cluster.tap(1, 2, 3);
      IntStream.rangeClosed(1, 3).forEach(start);
      final SynodClient client = cluster.connect(secure.apply(cluster.clientContext(1, 2, 3)));
      final Runnable round =
          () -> {
            final long goal = follower.last + 100;
            publish(cluster, client, 100, 2000);
            cluster.await("the events", () -> feed.poll() >= 0 && follower.last == goal);
          };
      round.run();
      for (int id = 1; id <= 3; id++) {
        for (int i = 0; i < 100; i++) {
          final Socket stranger = new Socket(InetAddress.getLoopbackAddress(), port(id % 3 + 1));
          strangers.add(stranger);
          stranger
              .getOutputStream()
              .write(
                  Greeting.hello(Service.values()[i % 2], i % 4, TestCluster.CLUSTER_ID)
                      .encode()
                      .array(),
                  0,
                  i % 5 == 0 ? 3 : Greeting.LENGTH);
        }
        cluster.isolate(id, true);
        round.run();
        cluster.isolate(id, false);
        cluster.awaitHashes(1, 2, 3);
        cluster.stop(id);
        round.run();
        start.accept(id);
        cluster.awaitHashes(1, 2, 3);
      }
    } finally {
      CloseHelper.closeAll(strangers);
    }
    assertEquals(700, follower.last);
  }

  @Test
  void shouldStartAtTheGivenNumberOrAtTheNextEvent() {
    try (TestCluster cluster = start(1, context -> {})) {
      final SynodClient client = connect(cluster, 1);
      publish(cluster, client, 500, 8);
      final Follower late = new Follower();
      final Follower fresh = new Follower();
      try (FeedSubscriber fromNumber = FeedSubscriber.connect(cluster.clientContext(1), 200, late);
          FeedSubscriber fromNow =
              FeedSubscriber.connect(cluster.clientContext(1), FeedSubscriber.NOW, fresh)) {
        cluster.await("the past", () -> fromNumber.poll() >= 0 && late.last == 500);
        cluster.await(
            "the current position", () -> fromNow.poll() >= 0 && fromNow.nextEventNumber() == 501);
        publish(cluster, client, 100, 8);
        cluster.await(
            "the new events", () -> fromNumber.poll() + fromNow.poll() >= 0 && fresh.last == 600);
        cluster.await("the same", () -> fromNumber.poll() >= 0 && late.last == 600);
      }
      assertEquals(200, late.first);
      assertEquals(501, fresh.first);
    }
  }

  @Test
  void shouldNotWaitForAPausedSubscriberAndLetItCatchUp() throws IOException {
    try (TestCluster cluster = start(1, context -> {})) {
      final SynodClient client = connect(cluster, 1);
      final Follower slow = new Follower();
      final Follower quick = new Follower();
      try (FeedSubscriber paused = FeedSubscriber.connect(cluster.clientContext(1), 1, slow);
          FeedSubscriber running = FeedSubscriber.connect(cluster.clientContext(1), 1, quick);
          Socket silent = new Socket(InetAddress.getLoopbackAddress(), port(1))) {
        publish(cluster, client, 10, 1000);
        cluster.await("a stream", () -> paused.poll() >= 0 && slow.last == 10);
        // This caller never reads its response either.
        silent
            .getOutputStream()
            .write(Greeting.hello(Service.FEED, 0, TestCluster.CLUSTER_ID).encode().array());
        silent.getOutputStream().write(FeedFrame.request(1, true, false, "").array());
        for (int i = 0; i < 20_000; i++) {
          send(cluster, client, 1000);
          running.poll();
        }
        cluster.await("all events", () -> running.poll() >= 0 && quick.last == 20_010);
        assertEquals(10, slow.last);

        cluster.await("all events later", () -> paused.poll() >= 0 && slow.last == 20_010);
      }
    }
  }

  @Test
  void shouldKeepEachEventOnceWhenANodeStartsAgainOrIsGivenASnapshot() throws IOException {
    final long[] events = {3300};
    try (TestCluster cluster =
        start(
            3,
            context ->
                context
                    .set("segment.length", 64 * 1024)
                    .snapshotIntervalBytes(150_000)
                    .set("history.max.bytes", 0))) {
      final SynodClient client = connect(cluster, 1, 2, 3);
      publish(cluster, client, 300, 1000);
      final int away = cluster.leader() % 3 + 1;
      cluster.stop(away);
      publish(cluster, client, 3000, 1000);
      cluster.awaitUnderLoad(
          "a truncated log",
          () -> {
            publish(cluster, client, 200, 1000);
            events[0] += 200;
          },
          () ->
              Stream.of(1, 2, 3)
                  .filter(id -> id != away)
                  .allMatch(id -> cluster.metric(id, Metric.JOURNAL_COMPACTED_INSTANCE) > 400));

      cluster.start(away, false, new Publisher());

      cluster.await(
          "all events", () -> cluster.metric(away, Metric.FEED_STORED_SEQUENCE) == events[0]);
      assertTrue(cluster.metric(away, Metric.SNAPSHOTS_FETCHED) >= 1);
      cluster.stop(away);
      cluster.start(away, false, new Publisher());
      publish(cluster, client, 10, 1000);
      cluster.await(
          "further ones",
          () ->
              Stream.of(1, 2, 3)
                  .allMatch(
                      id -> cluster.metric(id, Metric.FEED_STORED_SEQUENCE) == events[0] + 10));
    }
    for (int id = 1; id <= 3; id++) {
      assertEquals(LongStream.rangeClosed(1, events[0] + 10).boxed().toList(), tail(id));
    }
  }

  @Test
  void shouldReportEventsThatNoNodeRetains() throws IOException, InterruptedException {
    try (TestCluster cluster = start(1, context -> {})) {
      final SynodClient client = connect(cluster, 1);
      publish(cluster, client, 50, 8);
      cluster.await("the snapshot", cluster.node(1).takeSnapshot()::isDone);
      cluster.stop(1);
      delete(directory.resolve("node-1").resolve("feed"));
      cluster.start(1, false, new Publisher());
      publish(cluster, client, 50, 8);

      try (FeedSubscriber feed =
          FeedSubscriber.connect(cluster.clientContext(1), 1, new Follower())) {
        final IllegalStateException thrown =
            assertThrows(
                IllegalStateException.class, () -> cluster.await("a gap", () -> feed.poll() < 0));
        assertTrue(thrown.getMessage().contains("retains events 1 to 50"), thrown::getMessage);
      }
      final List<Long> lost = new ArrayList<>();
      final Follower behind = new Follower();
      final FeedListener listener =
          new FeedListener() {
            @Override
            public void onEvent(
                final long number,
                final long clusterTimeNs,
                final DirectBuffer buffer,
                final int offset,
                final int length) {
              behind.onEvent(number, clusterTimeNs, buffer, offset, length);
            }

            @Override
            public void onLost(final long from, final long through) {
              lost.addAll(List.of(from, through));
            }
          };
      try (FeedSubscriber feed = FeedSubscriber.connect(cluster.clientContext(1), 1, listener)) {
        cluster.await("the rest", () -> feed.poll() >= 0 && behind.last == 100);
      }
      assertEquals(List.of(1L, 50L), lost);
      assertEquals(51, behind.first);

      // Nothing listens at the first endpoint.
      final FeedReader reader =
          FeedReader.create(
              cluster
                  .clientContext(1)
                  .ingressEndpoints("127.0.0.1:" + port(2), "127.0.0.1:" + port(1)));
      assertThrows(IllegalStateException.class, () -> reader.read(50, new Follower()));
      behind.first = 0;
      behind.last = 0;
      assertEquals(50, reader.read(7, listener));
      assertEquals(List.of(1L, 50L, 7L, 50L), lost);
      assertEquals(11, reader.read(90, new Follower()));
      assertEquals(0, reader.read(101, new Follower()));
      reader.close();
    }
  }

  /** At REPLICATED, the event queue may be ahead of the log after a crash of all hosts. */
  @Test
  void shouldTruncateEventsThatTheLogHasLost() throws IOException {
    final Path node = directory.resolve("node-1");
    final Path further = directory.resolve("further");
    try (TestCluster cluster = start(1, context -> {})) {
      publish(cluster, connect(cluster, 1), 50, 8);
    }
    Files.move(node.resolve("feed"), further);
    Files.writeString(further.resolve("boot"), "another");
    delete(node);
    try (TestCluster cluster = start(1, context -> {})) {
      final SynodClient client = connect(cluster, 1);
      publish(cluster, client, 20, 8);
      cluster.stop(1);
      delete(node.resolve("feed"));
      Files.move(further, node.resolve("feed"));

      cluster.start(1, false, new Publisher());
      publish(cluster, client, 1, 8);

      cluster.await("the new event", () -> cluster.metric(1, Metric.FEED_STORED_SEQUENCE) == 21);
      final Follower follower = new Follower();
      try (FeedSubscriber feed = FeedSubscriber.connect(cluster.clientContext(1), 1, follower)) {
        cluster.await("all events", () -> feed.poll() >= 0 && follower.last == 21);
      }
    }
    assertEquals(LongStream.rangeClosed(1, 21).boxed().toList(), tail(1));
  }

  /**
   * Reading the whole queue may take long, and nothing would serve the node's media driver
   * meanwhile.
   */
  @Test
  void shouldReadItsEventsBeforeItStartsItsMediaDriver() throws IOException {
    try (TestCluster cluster = start(1, context -> {})) {
      cluster.stop(1);
      final Path events = directory.resolve("node-1").resolve("feed");
      delete(events);
      final Path noDirectory = Files.createFile(directory.resolve("aeron"));
      final NodeContext context = cluster.context(1).aeronDirectory(noDirectory);

      assertThrows(
          TransportException.class, () -> SynodNode.launchOnCallerThread(context, new Publisher()));

      assertTrue(Files.isDirectory(events));
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void shouldStoreEventsWithoutASetting(final boolean subscribesFirst) {
    try (TestCluster cluster = new TestCluster(directory, BASE_PORT, "server")) {
      cluster.start(1, true, new Publisher());
      final SynodClient client = connect(cluster, 1);
      assertFalse(Files.exists(directory.resolve("node-1").resolve("feed")));
      final Follower follower = new Follower();
      try (FeedSubscriber feed = FeedSubscriber.connect(cluster.clientContext(1), 1, follower)) {
        if (subscribesFirst) {
          cluster.await("admission", () -> feed.poll() >= 0 && feed.connectionProblem().isEmpty());
        }
        publish(cluster, client, 5, 8);
        cluster.await("the events", () -> feed.poll() >= 0 && follower.last == 5);
      }
    }
  }

  @Test
  void shouldSaySoWhenThereIsNothingToFollow() {
    try (TestCluster cluster = start(1, context -> context.feedMaxBytes(0));
        FeedSubscriber feed = FeedSubscriber.connect(cluster.clientContext(1), 1, new Follower())) {
      final IllegalStateException thrown =
          assertThrows(
              IllegalStateException.class, () -> cluster.await("word", () -> feed.poll() < 0));
      assertTrue(thrown.getMessage().contains("feed.max.bytes"), thrown::getMessage);
    }
  }

  private TestCluster start(final int count, final Consumer<NodeContext> settings) {
    final TestCluster cluster = cluster(count, settings);
    for (int id = 1; id <= count; id++) {
      cluster.start(id, true, new Publisher());
    }
    return cluster;
  }

  private TestCluster cluster(final int count, final Consumer<NodeContext> settings) {
    final String[] roles = new String[count];
    java.util.Arrays.fill(roles, "server");
    return new TestCluster(
        directory,
        BASE_PORT,
        context -> {
          context.feedMaxBytes(64 << 20).feedReaders("app").set("disk.reserve.bytes", 1 << 20);
          settings.accept(context);
        },
        roles);
  }

  private static SynodClient connect(final TestCluster cluster, final int... ids) {
    final SynodClient client = cluster.connect(cluster.clientContext(ids));
    cluster.await("a connection", client::isConnected);
    return client;
  }

  private void publish(
      final TestCluster cluster, final SynodClient client, final int count, final int length) {
    for (int i = 0; i < count; i++) {
      send(cluster, client, length);
    }
    cluster.await("all replies", () -> !client.hasInFlightCommands());
  }

  private void send(final TestCluster cluster, final SynodClient client, final int length) {
    cluster.await("an accepted offer", () -> client.offer(command, 0, length) > 0);
    cluster.doWork();
  }

  private static int port(final int id) {
    return BASE_PORT + id * 10;
  }

  /** Tails the queue with plain Chronicle, as a process without Synod would. */
  private List<Long> tail(final int id) {
    final List<Long> numbers = new ArrayList<>();
    final Path path = directory.resolve("node-" + id).resolve("feed");
    try (ChronicleQueue queue = ChronicleQueue.single(path.toString());
        ExcerptTailer tailer = queue.createTailer()) {
      while (tailer.readDocument(event -> numbers.add(event.read("number").int64()))) {
        // Read to the end of the queue.
      }
    }
    return numbers;
  }

  private static void delete(final Path root) throws IOException {
    try (Stream<Path> walk = Files.walk(root)) {
      for (final Path path : walk.sorted(java.util.Comparator.reverseOrder()).toList()) {
        Files.delete(path);
      }
    }
  }
}
