package io.synod.server.internal.node.export;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.client.ReplyTooLongException;
import io.synod.client.SynodClient;
import io.synod.codec.export.MessageHeaderDecoder;
import io.synod.net.protocol.Endpoint;
import io.synod.net.protocol.Greeting;
import io.synod.net.protocol.Service;
import io.synod.net.socket.BlockingStream;
import io.synod.net.socket.SocketStream;
import io.synod.net.tls.Identity.Role;
import io.synod.net.tls.TlsContext;
import io.synod.server.EchoMachine;
import io.synod.server.MembershipChange;
import io.synod.server.NodeContext;
import io.synod.server.TcpProxy;
import io.synod.server.TestCluster;
import io.synod.server.internal.node.export.ExportMessage.ReadValues;
import io.synod.server.internal.node.export.ExportMessage.ValueRun;
import io.synod.server.internal.node.host.InProcessCluster.Mode;
import io.synod.server.internal.peers.control.ControlClient;
import io.synod.server.internal.peers.control.ControlMessage.Describe;
import io.synod.server.internal.replica.group.LogReaders;
import io.synod.server.internal.runtime.metrics.Metric;
import io.synod.server.internal.storage.snapshot.SnapshotReader;
import io.synod.test.TestPorts;
import java.io.IOException;
import java.net.ProtocolException;
import java.net.ServerSocket;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.agrona.CloseHelper;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
@Timeout(180)
class ExportClientTest {
  private static final Duration POLL = Duration.ofMillis(100);

  @TempDir private Path directory;

  private final List<AutoCloseable> resources = new ArrayList<>();
  private final List<String> messages = new ArrayList<>();
  private final List<byte[]> values = new ArrayList<>();
  private TestCluster cluster;
  private boolean isolates;
  private SynodClient client;
  private int maxCommandLength = 65_536;

  @AfterEach
  void close() {
    CloseHelper.closeAll(resources);
    CloseHelper.close(cluster);
  }

  @Test
  void shouldReadFromAFollowerAndMoveOnIfItIsCutOff() throws Exception {
    maxCommandLength = 600_000;
    isolates = true;
    start(
        3,
        false,
        context -> context.set("max.command.length", maxCommandLength).set("term.length", 8 << 20));
    final ExportClient subscriber = subscribe(null);
    send(50, 100);
    readAll(subscriber);
    final int first = source();
    assertNotEquals(cluster.awaitLeader(), first);

    cluster.isolate(first, true);
    send(2, 600_000);
    send(50, 100);
    readAll(subscriber);

    assertNotEquals(first, source());
    assertEquals(2, values.stream().filter(value -> value.length > 600_000).count());
    final List<byte[]> moved = List.copyOf(values);
    values.clear();
    subscriber.seek(0);
    readAll(subscriber);
    IntStream.range(0, moved.size())
        .forEach(i -> assertTrue(Arrays.equals(moved.get(i), values.get(i))));
  }

  @Test
  void shouldTryAgainIfTheFirstAnswerIsLate() throws Exception {
    start(1, false, context -> {});
    final Endpoint address = new Endpoint("127.0.0.1", TestPorts.reserve());
    final ExportClient subscriber;
    try (ServerSocket silent = new ServerSocket(address.port())) {
      subscriber = new ExportClient(List.of(address), Greeting.ANY_CLUSTER, null, messages::add);
      resources.add(subscriber);
      resources.add(silent.accept());
    }
    resources.add(new TcpProxy(address.toString(), seed().toString()));

    assertEquals(cluster.clusterId(), subscriber.cluster().clusterId());
  }

  @Test
  void shouldDeliverAValueAgainIfTheHandlerThrows() throws Exception {
    start(1, false, context -> {});
    send(5, 100);
    final ExportClient subscriber = subscribe(null);
    final ValueHandler failing =
        (instance, buffer, offset, length) -> {
          if (instance == 2) {
            throw new IllegalStateException();
          }
          values.add(new byte[0]);
        };
    assertThrows(IllegalStateException.class, () -> pollForever(subscriber, failing));

    readAll(subscriber);
  }

  @Test
  void shouldKeepTheLogForTheArchiverAndOtherwiseSendASnapshot() throws Exception {
    start(1, false, context -> context.set("history.max.bytes", 0));
    final ExportClient subscriber = subscribe(null);
    send(5, 100);
    subscriber.report(2, 0);
    awaitMetric(1, Metric.ARCHIVE_INSTANCE, 2);
    final long snapshot = cluster.awaitResult("a snapshot", cluster.node(1).takeSnapshot());

    final ValueHandler ignore = (instance, buffer, offset, length) -> {};
    assertThrows(LogCompactedException.class, () -> awaitCompacted(subscriber, 1));
    subscriber.seek(2);
    assertTrue(subscriber.poll(ignore, Duration.ofSeconds(60)) >= snapshot - 2);

    subscriber.report(snapshot, 0);
    assertThrows(LogCompactedException.class, () -> awaitCompacted(subscriber, 2));
    final Path file = directory.resolve("snapshot");
    assertEquals(snapshot, subscriber.downloadSnapshot(3, file, bytes -> {}));
  }

  @Test
  void shouldKeepTheLogForTheArchiverAcrossARestart() throws Exception {
    start(1, false, context -> context.set("history.max.bytes", 0));
    final ExportClient subscriber = subscribe(null);
    send(5, 100);
    subscriber.report(2, 0);
    awaitMetric(1, Metric.ARCHIVE_INSTANCE, 2);
    final long snapshot = cluster.awaitResult("a snapshot", cluster.node(1).takeSnapshot());

    cluster.stop(1);
    cluster.start(1, false, new EchoMachine());

    assertThrows(LogCompactedException.class, () -> awaitCompacted(subscriber, 1));
    subscriber.seek(2);
    assertTrue(subscriber.poll((i, b, o, l) -> {}, Duration.ofSeconds(60)) >= snapshot - 2);
    subscriber.report(snapshot, 0);
    assertThrows(LogCompactedException.class, () -> awaitCompacted(subscriber, 2));
  }

  @Test
  void shouldTakeASnapshotOnTheLastSurvivingVoter() throws Exception {
    start(3, false, context -> {});
    send(20, 100);
    cluster.awaitHashes(1, 2, 3);
    cluster.stop(2);
    cluster.stop(3);
    awaitMetric(1, Metric.LEADER_ID, -1);
    final ExportClient subscriber = subscribe(null);
    final long applied = subscriber.cluster().appliedThrough();
    final Path file = directory.resolve("snapshot");

    assertEquals(applied, subscriber.downloadSnapshot(applied, file, bytes -> {}));
    assertEquals(applied, SnapshotReader.verify(file, TestCluster.CLUSTER_ID).instance());
  }

  @Test
  void shouldShowADeadArchiverAlsoAfterARestartUntilItIsRetired() throws Exception {
    start(1, false, context -> context.set("archive.max.lag.ms", 1));
    assertNull(cluster.runner(1).metrics().get(Metric.ARCHIVE_LAG_INSTANCES.key()));
    send(5, 100);
    final ExportClient subscriber = subscribe(null);
    subscriber.report(1, 3);
    awaitMetric(1, Metric.ARCHIVE_GAPS, 3);
    subscriber.close();
    cluster.await("a lag", () -> cluster.metric(1, Metric.ARCHIVE_LAG_NANOSECONDS) > 1e9);
    final long lagNs = cluster.metric(1, Metric.ARCHIVE_LAG_NANOSECONDS);

    cluster.stop(1);
    cluster.start(1, false, new EchoMachine());
    assertTrue(cluster.metric(1, Metric.ARCHIVE_LAG_NANOSECONDS) >= lagNs);
    final String warnings = cluster.runner(1).warnings().toString();
    assertTrue(warnings.contains("archive lags") && warnings.contains("archive lacks"), warnings);

    cluster.stop(1);
    cluster.start(1, cluster.context(1).set("archive.max.lag.ms", 0), new EchoMachine());
    assertFalse(cluster.runner(1).warnings().toString().contains("the archive"));
  }

  @Test
  void shouldReportToAMemberThatJoinsLater() throws Exception {
    start(1, false, context -> {});
    subscribe(null).report(1, 0);
    awaitMetric(1, Metric.ARCHIVE_INSTANCE, 1);

    cluster.change(new MembershipChange().addObserver(cluster.endpoint(2)));
    cluster.join(2, 1, new EchoMachine());

    awaitMetric(2, Metric.ARCHIVE_INSTANCE, 1);
  }

  @Test
  void shouldServeOnlyArchiversAndOperatorsAndTreatNoArchiverAsAMember() throws Exception {
    start(1, true, context -> {});
    send(5, 100);
    final TlsContext archiver = tls(Role.ARCHIVER, "a");
    readAll(subscribe(archiver));
    assertEquals(TestCluster.CLUSTER_ID, subscribe(tls(Role.OPERATOR, "o")).cluster().clusterId());
    for (final TlsContext other :
        List.of(tls(Role.CLIENT, "c"), tls(Role.MEMBER, cluster.endpoint(1)))) {
      final String refusal =
          assertThrows(IOException.class, subscribe(other)::cluster).getMessage();
      assertTrue(refusal.contains("does not allow reading the log"), refusal);
    }
    try (BlockingStream member = new BlockingStream(dial(Service.MEMBER, archiver))) {
      assertThrows(
          ProtocolException.class, () -> ControlClient.exchange(member, Describe.ANONYMOUS));
    }
  }

  @Test
  void shouldSurviveHostileFramesAndBoundItsReaders() throws Exception {
    start(1, false, context -> {});
    final Random random = new Random(47);
    final long[] numbers = {Long.MIN_VALUE, -2, -1, 0, Long.MAX_VALUE - 1, Long.MAX_VALUE};
    for (int i = 0; i < 200; i++) {
      final ByteBuffer frame = ByteBuffer.allocate(64).order(ByteOrder.LITTLE_ENDIAN);
      frame.putInt(i % 2 == 0 ? 24 : random.nextInt() >> random.nextInt(32));
      frame.putShort((short) 16).putShort((short) (random.nextInt(10) - 1));
      frame.putInt(MessageHeaderDecoder.SCHEMA_ID);
      frame.putLong(numbers[random.nextInt(6)]).putLong(numbers[random.nextInt(6)]);
      try (ExportConnection hostile = open()) {
        hostile.stream().write(frame.clear());
        hostile.poll(1_000_000);
      } catch (final IOException e) {
        // The node has refused the frame.
      }
    }
    cluster.await("the end of its threads", () -> serverThreads() == 0);

    for (int i = 0; i < LogReaders.MAX_READERS; i++) {
      openReader().expect(ValueRun.class, Long.MAX_VALUE);
    }
    assertRefused("too many readers", () -> openReader().poll(Long.MAX_VALUE));
    assertRefused(
        "too many subscribers",
        () -> {
          for (int i = 0; i <= ExportServer.MAX_CONNECTIONS; i++) {
            open();
          }
        });
    // The readers never read, and this is more than their sockets hold.
    send(200, 60_000);
  }

  private void start(final int size, final boolean hasTls, final Consumer<NodeContext> settings) {
    final String[] roles = new String[size];
    Arrays.fill(roles, "server");
    cluster =
        new TestCluster(
            Mode.OWN_THREADS,
            directory,
            TestPorts.reserve(),
            context ->
                settings.accept(
                    context.set("election.timeout.ms", TestCluster.LONG_ELECTION_TIMEOUT_MS)),
            roles);
    if (hasTls) {
      cluster.useTls();
    }
    if (isolates) {
      cluster.tap(1, 2, 3);
    }
    cluster.startAll(size);
    cluster.awaitLeader();
  }

  private void send(final int count, final int length) {
    if (client == null) {
      client =
          cluster.connect(
              cluster
                  .clientContext(IntStream.rangeClosed(1, cluster.connectedIds().size()).toArray())
                  .maxCommandLength(maxCommandLength));
    }
    for (int i = 0; i < count; i++) {
      try {
        client.call(new UnsafeBuffer(new byte[length]), 0, length, Duration.ofSeconds(60));
      } catch (final ReplyTooLongException e) {
        // The command is in the log, and its echo does not matter.
      }
    }
  }

  private ExportClient subscribe(final TlsContext tls) {
    final ExportClient subscriber =
        new ExportClient(List.of(seed()), Greeting.ANY_CLUSTER, tls, messages::add);
    resources.add(subscriber);
    return subscriber;
  }

  private void readAll(final ExportClient subscriber) throws Exception {
    final long last = subscriber.cluster().appliedThrough();
    while (values.size() < last) {
      assertFalse(Thread.currentThread().isInterrupted(), messages::toString);
      subscriber.poll(
          (instance, buffer, offset, length) -> {
            assertEquals(values.size() + 1, instance);
            values.add(new byte[length]);
            buffer.getBytes(offset, values.get(values.size() - 1));
          },
          POLL);
    }
  }

  private static void pollForever(final ExportClient subscriber, final ValueHandler handler)
      throws LogCompactedException {
    while (!Thread.currentThread().isInterrupted()) {
      subscriber.poll(handler, POLL);
    }
  }

  private static void awaitCompacted(final ExportClient subscriber, final long after)
      throws LogCompactedException {
    do {
      subscriber.seek(after);
    } while (subscriber.poll((instance, buffer, offset, length) -> {}, Duration.ofSeconds(60)) > 0);
  }

  private int source() {
    return Integer.parseInt(
        messages.get(messages.size() - 1).replaceFirst("reads the log from node (\\d) .*", "$1"));
  }

  private void awaitMetric(final int id, final Metric metric, final long value) {
    cluster.await(metric.key(), () -> cluster.runner(id).metric(metric.key(), -2) == value);
  }

  private TlsContext tls(final Role role, final String name) {
    return TlsContext.of(cluster.certificate(role, name));
  }

  private Endpoint seed() {
    return Endpoint.parse(cluster.endpoint(1));
  }

  private SocketStream dial(final Service service, final TlsContext tls) {
    return SocketStream.connect(
        seed(),
        Greeting.hello(service, Greeting.ANY_NODE, Greeting.ANY_CLUSTER),
        tls,
        SocketStream.Owner.NONE);
  }

  private ExportConnection open() throws IOException {
    final ExportConnection connection = new ExportConnection(dial(Service.EXPORT, null), 1 << 20);
    resources.add(connection);
    connection.awaitStatus(Long.MAX_VALUE);
    return connection;
  }

  private ExportConnection openReader() throws IOException {
    final ExportConnection connection = open();
    connection.send(new ReadValues(0));
    return connection;
  }

  private static long serverThreads() {
    return Thread.getAllStackTraces().keySet().stream()
        .filter(thread -> thread.getName().equals("synod-log-server"))
        .count();
  }

  private static void assertRefused(final String reason, final Executable call) {
    final String refusal = assertThrows(ProtocolException.class, call).getMessage();
    assertTrue(refusal.contains(reason), refusal);
  }
}
