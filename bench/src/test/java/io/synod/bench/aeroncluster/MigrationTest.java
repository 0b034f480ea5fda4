package io.synod.bench.aeroncluster;

import static io.synod.aeron.Inbox.await;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.aeron.cluster.RecordingLog;
import io.aeron.cluster.client.AeronCluster;
import io.aeron.cluster.service.ClusteredService;
import io.aeron.driver.MediaDriver;
import io.aeron.driver.ThreadingMode;
import io.aeron.samples.cluster.tutorial.BasicAuctionClusteredService;
import io.synod.aeron.AuctionHouse;
import io.synod.aeron.ClusteredServiceMachine;
import io.synod.aeron.Inbox;
import io.synod.aeron.LeadingAuctionHouse;
import io.synod.aeron.SynodCluster;
import io.synod.bench.aeroncluster.AeronClusterSettings.Threads;
import io.synod.bench.baseline.BaselineSettings;
import io.synod.bench.load.Idle;
import io.synod.cli.Synod;
import io.synod.client.ClientContext;
import io.synod.server.NodeContext;
import io.synod.server.SynodNode;
import io.synod.testkit.LocalCluster;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.agrona.CloseHelper;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Runs the same services on three members of Aeron Cluster and on Synod, and moves one's state. */
@Tag("slow")
@Timeout(value = 5, unit = TimeUnit.MINUTES)
class MigrationTest {
  private static final String ENDPOINT = "127.0.0.1:23980";
  private static final AeronClusterSettings SETTINGS =
      new AeronClusterSettings(BaselineSettings.of(23_960, Idle.BACK_OFF), Threads.INVOKER, 0);

  @TempDir private Path directory;

  /** The member whose files are imported. */
  private int follower;

  @Test
  void shouldAnswerAsAeronClusterDoesForItsOwnSample() {
    final List<String> answers =
        compare(
            BasicAuctionClusteredService::new,
            engine -> {
              engine.call(bid(1, 100), 1);
              engine.call(bid(2, 90), 1);
              engine.restartFollowersFromASnapshot();
              engine.call(bid(3, 95), 1);
              engine.failOver();
              engine.call(bid(4, 99), 1);
              engine.call(bid(5, 101), 1);
            });

    assertEquals(
        List.of(1, 0, 0, 0, 1), answers.stream().map(each -> (int) each.charAt(24)).toList());
  }

  @Test
  void shouldAnswerAsAeronClusterDoesWithTimersAndRoles() {
    final List<String> answers =
        compare(
            LeadingAuctionHouse::new,
            engine -> {
              engine.call("open 1 3600000", 1);
              engine.call("bid 1 70", 1);
              engine.call("open 2 100", 2);
              engine.call("open 3 3600000", 1);
              engine.restartFollowersFromASnapshot();
              engine.call("withdraw 3", 1);
              engine.failOver();
              engine.call("bid 1 60", 1);
              engine.call("open 4 0", 2);
              engine.call("list", 2);
              engine.call("sessions", 1);
              engine.call("leave", 1);
            });

    assertEquals(
        "opened 1; best 70; opened 2; sold 2 for 0; opened 3; withdrawn 0; best 70; opened 4;"
            + " sold 4 for 0; open {1=70}; settled {2=1, 4=1}; 1 open, {opened=1}; goodbye",
        String.join("; ", answers));
  }

  @Test
  void shouldMoveOpenAuctionsAndTheirTimers() throws IOException {
    try (OnAeron aeron = new OnAeron(AuctionHouse::new)) {
      aeron.call("open 1 3600000", 1);
      aeron.call("bid 1 70", 1);
      aeron.snapshot();
      assertImportFails("was running");
      aeron.call("open 2 3600000", 1);
      follower = (aeron.leader() + 1) % 3;
      aeron.stop(follower);
      aeron.start(follower);
      aeron.stop(follower);
      assertImportFails("1 commands and 0 expired timers");
      aeron.start(follower);
      // This timer is pending in the snapshot, unless the machine stalls.
      aeron.call("open 3 8000", 1);
      aeron.call("bid 3 33", 1);
      aeron.snapshot();
      IntStream.range(0, 3).forEach(aeron::stop);
    }
    final List<String> before = listFiles();

    final String report = synod(0, importArguments());
    assertEquals(before, listFiles());
    assertTrue(report.matches("(?s).*timers +3\n.*sessions to close 1\n.*"), report);
    final Path settings = directory.resolve("node.properties");
    Files.writeString(
        settings,
        "cluster.id=7\nnode.id=1\nmembers=1="
            + ENDPOINT
            + "\ndata.dir="
            + directory.resolve("data"));
    synod(0, "restore", "--from=" + directory.resolve("backup"), settings.toString());

    final NodeContext context = NodeContext.load(settings).applicationName("AuctionHouse");
    final Inbox inbox = new Inbox();
    try (SynodNode node = SynodNode.launch(context, ClusteredServiceMachine.of(AuctionHouse::new));
        SynodCluster client =
            SynodCluster.connect(
                new ClientContext().clusterId(7).ingressEndpoints(ENDPOINT), inbox)) {
      awaitAnswer(client, inbox, "list", "settled {3=1}");
      awaitAnswer(client, inbox, "list", "open {1=70, 2=0}");
      awaitAnswer(client, inbox, "sessions", "1 open, {TIMEOUT=1, opened=2}");
      assertTrue(node.isLeader());
    }
  }

  @Test
  void shouldRefuseAMemberWithoutASnapshotOrWithSeveralServices() throws IOException {
    final Path cluster = Files.createDirectories(member(follower).resolve("cluster"));
    Files.createFile(
        Files.createDirectories(member(follower).resolve("archive")).resolve("archive.catalog"));
    try (RecordingLog log = new RecordingLog(cluster.toFile(), true)) {
      log.appendTerm(0, 0, 0, 1);
      assertImportFails("has no snapshot");
      for (int serviceId = 1; serviceId >= -1; serviceId--) {
        log.appendSnapshot(2 - serviceId, 0, 0, 96, 2, serviceId);
      }
      assertImportFails("of 2 services");
    }
  }

  private static void awaitAnswer(
      final SynodCluster client, final Inbox inbox, final String command, final String answer) {
    await(
        () -> {
          client.offer(bytes(command), 0, command.length());
          client.pollEgress();
          return inbox.messages.contains(answer);
        });
  }

  private List<String> compare(
      final Supplier<ClusteredService> services, final Consumer<Engine> script) {
    final List<String> expected;
    try (Engine aeron = new OnAeron(services)) {
      script.accept(aeron);
      expected = aeron.answers;
    }
    try (Engine synod = new OnSynod(services)) {
      script.accept(synod);
      assertEquals(expected, synod.answers);
    }
    return expected;
  }

  private void assertImportFails(final String reason) {
    final String output = synod(1, importArguments());
    assertTrue(output.contains(reason), output);
    assertFalse(Files.exists(directory.resolve("backup")));
  }

  private String[] importArguments() {
    return new String[] {
      "import",
      "--cluster-dir=" + member(follower).resolve("cluster"),
      "--archive-dir=" + member(follower).resolve("archive"),
      "--application=" + AuctionHouse.class.getName(),
      "--to=" + directory.resolve("backup")
    };
  }

  private List<String> listFiles() throws IOException {
    try (Stream<Path> files = Files.walk(member(follower))) {
      return files.map(file -> file + " " + file.toFile().lastModified()).sorted().toList();
    }
  }

  private Path member(final int id) {
    return directory.resolve("member-" + id);
  }

  private static String synod(final int exitCode, final String... arguments) {
    final StringWriter output = new StringWriter();
    final PrintWriter writer = new PrintWriter(output, true);
    assertEquals(exitCode, Synod.run(writer, writer, arguments), output::toString);
    return output.toString();
  }

  private static String bid(final long customer, final long price) {
    final ByteBuffer bid = ByteBuffer.allocate(24).order(ByteOrder.LITTLE_ENDIAN);
    return new String(bid.putLong(customer).putLong(customer).putLong(price).array(), ISO_8859_1);
  }

  private static DirectBuffer bytes(final String text) {
    return new UnsafeBuffer(text.getBytes(ISO_8859_1));
  }

  /** A cluster of three with one client. */
  private abstract static class Engine implements AutoCloseable {
    final Inbox inbox = new Inbox();
    final List<String> answers = new ArrayList<>();

    void call(final String command, final int answerCount) {
      await(() -> poll() && offer(bytes(command)));
      for (int i = 0; i < answerCount; i++) {
        answers.add(inbox.next(this::poll));
      }
    }

    /** The next leader has then got its state from a snapshot. */
    void restartFollowersFromASnapshot() {
      snapshot();
      for (int id = 0; id < 3; id++) {
        if (id != leader()) {
          stop(id);
          start(id);
        }
      }
    }

    void failOver() {
      final int before = inbox.newLeaders;
      stop(leader());
      await(() -> poll() && inbox.newLeaders > before);
    }

    abstract boolean offer(DirectBuffer command);

    /** Polls and keeps the session alive. Always returns true. */
    abstract boolean poll();

    abstract int leader();

    abstract void snapshot();

    abstract void stop(int id);

    abstract void start(int id);

    @Override
    public abstract void close();
  }

  private final class OnAeron extends Engine {
    private final Supplier<ClusteredService> services;
    private final AeronClusterNode[] nodes = new AeronClusterNode[3];
    private final MediaDriver driver;
    private final AeronCluster client;

    OnAeron(final Supplier<ClusteredService> services) {
      this.services = services;
      for (int id = 0; id < 3; id++) {
        nodes[id] = new AeronClusterNode(SETTINGS, id, member(id), services.get());
      }
      driver =
          MediaDriver.launch(
              new MediaDriver.Context()
                  .aeronDirectoryName(directory.resolve("client").toString())
                  .threadingMode(ThreadingMode.SHARED)
                  .dirDeleteOnShutdown(true));
      client =
          AeronCluster.connect(
              new AeronCluster.Context()
                  .aeronDirectoryName(driver.aeronDirectoryName())
                  .messageTimeoutNs(TimeUnit.MINUTES.toNanos(1))
                  .newLeaderTimeoutNs(TimeUnit.MINUTES.toNanos(1))
                  .ingressChannel("aeron:udp")
                  .ingressEndpoints(SETTINGS.ingressEndpoints())
                  .egressChannel(SETTINGS.egressChannel())
                  .egressListener(inbox));
    }

    @Override
    boolean offer(final DirectBuffer command) {
      return client.offer(command, 0, command.capacity()) > 0;
    }

    @Override
    boolean poll() {
      client.pollEgress();
      client.sendKeepAlive();
      return true;
    }

    @Override
    int leader() {
      return client.leaderMemberId();
    }

    @Override
    void snapshot() {
      final long[] before =
          IntStream.range(0, 3).mapToLong(id -> AeronClusterNode.snapshots(member(id))).toArray();
      await(() -> poll() && AeronClusterNode.requestSnapshot(member(leader())));
      for (int id = 0; id < 3; id++) {
        final int each = id;
        await(() -> poll() && AeronClusterNode.snapshots(member(each)) > before[each]);
      }
    }

    @Override
    void stop(final int id) {
      nodes[id].close();
    }

    @Override
    void start(final int id) {
      nodes[id] = new AeronClusterNode(SETTINGS, id, member(id), services.get());
      await(() -> poll() && AeronClusterNode.hasJoined(member(id)));
    }

    @Override
    public void close() {
      CloseHelper.quietCloseAll(client, driver, nodes[0], nodes[1], nodes[2]);
    }
  }

  private static final class OnSynod extends Engine {
    private final LocalCluster cluster;
    private final SynodCluster client;

    OnSynod(final Supplier<ClusteredService> services) {
      cluster = LocalCluster.start(3, () -> ClusteredServiceMachine.of(services));
      cluster.awaitLeader();
      client = SynodCluster.connect(cluster.clientContext(), inbox);
    }

    @Override
    boolean offer(final DirectBuffer command) {
      return client.offer(command, 0, command.capacity()) > 0;
    }

    @Override
    boolean poll() {
      client.pollEgress();
      return true;
    }

    @Override
    int leader() {
      poll();
      return client.leaderMemberId() - 1;
    }

    @Override
    void snapshot() {
      cluster.awaitSameState();
      IntStream.range(0, 3)
          .filter(id -> id != leader())
          .forEach(id -> cluster.takeSnapshot(id + 1));
    }

    @Override
    void stop(final int id) {
      cluster.stop(id + 1);
    }

    @Override
    void start(final int id) {
      cluster.restart(id + 1);
      cluster.awaitSameState();
    }

    @Override
    public void close() {
      CloseHelper.closeAll(client, cluster);
    }
  }
}
