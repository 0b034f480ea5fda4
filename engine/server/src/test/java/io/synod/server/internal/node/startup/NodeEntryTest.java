package io.synod.server.internal.node.startup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.net.protocol.Endpoint;
import io.synod.paxos.Configuration;
import io.synod.paxos.Member;
import io.synod.paxos.Quorums;
import io.synod.paxos.Role;
import io.synod.server.internal.config.NodeConfig;
import io.synod.server.internal.config.OverruledSettings;
import io.synod.server.internal.peers.control.ControlMessage.Description;
import io.synod.server.internal.peers.control.TestService;
import io.synod.server.internal.storage.journal.Journal;
import io.synod.server.internal.storage.snapshot.SnapshotDirectory;
import io.synod.server.internal.storage.snapshot.SnapshotMetadata;
import io.synod.test.TestPorts;
import java.io.IOException;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** How a starting node finds its identity. The seed is a TCP port without a node. */
class NodeEntryTest {
  private static final int PORT = TestPorts.reserve(30);
  private static final String ADDRESS = "127.0.0.1:" + PORT;

  @TempDir private Path directory;

  private final BlockingQueue<String> log = new LinkedBlockingQueue<>();
  private volatile Description page;

  @Test
  void shouldSayWhatItWaitsForAndTakeOnlyTheIdOfANonVotingMember() throws Exception {
    final Configuration origin = bootstrap().set("lease.ms", "50").build().configuration();
    publish(origin, origin);
    try (TestService seed = seed()) {
      final NodeConfig.Builder joiner =
          common().set("join", "127.0.0.1:" + seed.port()).set("address", ADDRESS);
      assertWaitsUntilInterrupted(joiner.build(), "run synod members add " + ADDRESS);

      final Member added = new Member(3, Set.of(Role.LEARNER), 2, ADDRESS, 0);
      publish(origin, with(origin, added.withRoles(Set.of(Role.values()))));
      assertWaitsUntilInterrupted(joiner.build(), "run synod members replace 3");

      publish(origin, with(origin, added));
      final NodeConfig joined = NodeEntry.resolve(joiner.build(), log::add);
      assertEquals(
          List.of(7L, 3, origin),
          List.of(joined.clusterId(), joined.nodeId(), joined.configuration()));
      assertEquals(Discovery.fingerprint(page), joined.fingerprint());
      assertTrue(joined.replicaSettings().applies());
      assertThrows(
          IllegalArgumentException.class,
          () -> NodeEntry.resolve(joiner.set("node.id", "4").build(), log::add));
    }
  }

  @Test
  void shouldBootstrapLateButNotTwice() throws IOException {
    try (TestService peer = seed()) {
      final NodeConfig config =
          bootstrap().set("members", "1=localhost:" + PORT + ",2=127.0.0.1:" + peer.port()).build();
      publish(config.configuration(), config.configuration());
      assertSame(config, NodeEntry.resolve(config, log::add));

      peer.listener().enterHistory(5);
      final Exception problem =
          assertThrows(IllegalStateException.class, () -> NodeEntry.resolve(config, log::add));
      assertTrue(problem.getMessage().contains("has already run with node 1"), problem::getMessage);
    }
  }

  @Test
  void shouldRestartAWipedObserverWhoseSettingsHaveChangedSinceTheBootstrap() throws IOException {
    try (TestService peer = seed()) {
      final NodeConfig.Builder observer =
          bootstrap()
              .set("bootstrap", "false")
              .set("members", "1=localhost:" + PORT + "/observer,2=127.0.0.1:" + peer.port());
      final Configuration origin = observer.build().configuration();
      final Configuration latest =
          origin.next(
              9, origin.members(), origin.quorums(), origin.agreed().withApplicationVersion(2), 0);
      publish(origin, latest);

      final NodeConfig upgraded = observer.build().withDefaultApplicationVersion(2);
      final NodeConfig restarted = NodeEntry.resolve(upgraded, log::add);
      assertEquals(Discovery.fingerprint(page), restarted.fingerprint());
      assertFalse(PackageSettings.journal(restarted).enrollment().isBootstrapped());

      final NodeConfig foreign = observer.set("application.name", "other").build();
      assertSame(foreign, NodeEntry.resolve(foreign, log::add));
    }
  }

  @Test
  void shouldMakeAWipedObserverWaitForTheIdentityOfItsRestoredCluster() throws Exception {
    final NodeConfig.Builder observer = bootstrap().set("bootstrap", "false");
    final String members = "1=localhost:" + PORT + "/observer,2=127.0.0.1:";
    assertWaitsUntilInterrupted(
        observer.set("members", members + (PORT + 20)).build(), "waits for another node");
    try (TestService peer = seed()) {
      final NodeConfig config = observer.set("members", members + peer.port()).build();
      final Configuration origin = config.configuration().restoredFrom(99);
      publish(origin, origin);
      assertEquals(Discovery.fingerprint(page), NodeEntry.resolve(config, log::add).fingerprint());
    }
  }

  @Test
  void shouldIgnoreEditedSettingsAfterTheBootstrapAndSayHowToChangeThem() {
    final NodeConfig first = bootstrap().build();
    new Journal(PackageSettings.journal(first)).close();
    final NodeConfig.Builder edited =
        bootstrap()
            .set("bootstrap", "false")
            .set("members", "2=c:9000,5=d:9000")
            .set("quorum.phase1", "1")
            .set("lease.ms", "50");

    final NodeConfig restarted = NodeEntry.resolve(edited.build(), log::add);
    assertEquals(first.configuration(), restarted.configuration());
    assertEquals(first.fingerprint(), restarted.fingerprint());
    assertEquals(first.self(), restarted.self());
    assertEquals(
        List.of("settings set", "members quorums", "members move", "members add"),
        OverruledSettings.find(restarted, restarted.latestConfiguration()).stream()
            .map(text -> text.replaceAll(".*synod (\\w+ \\w+).*", "$1"))
            .toList());
  }

  @Test
  void shouldShareAFingerprintOnlyWithNodesFromTheSameBackup() throws IOException {
    final NodeConfig first = restored(1, 10, 111);
    assertEquals(first.fingerprint(), restored(2, 10, 111).fingerprint());
    assertNotEquals(first.fingerprint(), restored(2, 11, 111).fingerprint());
    assertNotEquals(first.fingerprint(), restored(2, 10, 112).fingerprint());
    assertNotEquals(first.fingerprint(), bootstrap().build().fingerprint());

    final Member added = new Member(3, Set.of(Role.LEARNER), 2, ADDRESS, 0);
    publish(first.configuration(), with(first.configuration(), added));
    try (TestService seed = seed()) {
      final NodeConfig joiner =
          common().set("join", "127.0.0.1:" + seed.port()).set("address", ADDRESS).build();
      assertEquals(first.fingerprint(), NodeEntry.resolve(joiner, log::add).fingerprint());
    }
  }

  /** Restores a node from a backup of its own, and returns the settings with which it starts. */
  private NodeConfig restored(final int id, final long instance, final long stateHash)
      throws IOException {
    final Path host = Files.createTempDirectory(directory, "host");
    final Path backup = host.resolve("backup");
    new SnapshotDirectory(backup, 6, 1)
        .save(
            new SnapshotMetadata(6, null, instance, 1, 1, stateHash, 1, "test", 1, 1),
            state -> {},
            none -> {});
    final NodeConfig config =
        bootstrap()
            .set("bootstrap", "false")
            .set("node.id", Integer.toString(id))
            .set("segment.length", Integer.toString(8 << 20))
            .set("data.dir", host.resolve("data").toString())
            .build();
    try (Stream<Path> files = Files.list(backup)) {
      RestoredData.create(
          config,
          RestoreSource.of(files.findFirst().orElseThrow()),
          List.of(),
          bytes -> {},
          settings -> true);
    }
    return NodeEntry.resolve(config, log::add);
  }

  @Test
  void shouldRecogniseItsClusterWhateverTheAddresses() {
    final Configuration origin = bootstrap().build().configuration();
    publish(origin, origin);

    assertTrue(
        Discovery.isOfCluster(page, bootstrap().set("members", "1=x:1000,2=y:1000").build()));
    assertFalse(Discovery.isOfCluster(page, bootstrap().set("cluster.id", "8").build()));
    assertFalse(Discovery.isOfCluster(page, bootstrap().set("quorum.phase2", "1").build()));
  }

  @Test
  void shouldFindAReadyNodeWhileAnotherIsSilent() throws IOException, InterruptedException {
    final NodeConfig config = bootstrap().build();
    publish(config.configuration(), config.configuration());
    try (ServerSocket silent = new ServerSocket(0);
        TestService ready = seed()) {
      final Endpoint first = new Endpoint("127.0.0.1", silent.getLocalPort());

      assertFalse(new Discovery(config).isAnyReady(List.of(first), 1));
      assertTrue(new Discovery(config).isAnyReady(List.of(first, ready.endpoint()), 60_000));
    }
  }

  @Test
  void shouldRefuseASeedOfAnotherCluster() {
    try (TestService seed = seed()) {
      final NodeConfig joiner =
          common()
              .set("join", "" + seed.endpoint())
              .set("address", ADDRESS)
              .set("cluster.id", "8")
              .build();

      final Exception problem =
          assertThrows(IllegalArgumentException.class, () -> NodeEntry.resolve(joiner, log::add));
      assertTrue(problem.getMessage().contains("belongs to cluster 7"), problem.getMessage());
    }
  }

  @Test
  void shouldRefuseSeedsOfTwoHistories() {
    try (TestService first = seedOfHistory(11);
        TestService second = seedOfHistory(12)) {
      final String seeds = first.endpoint() + "," + second.endpoint();
      final NodeConfig joiner = common().set("join", seeds).set("address", ADDRESS).build();

      final Exception problem =
          assertThrows(IllegalArgumentException.class, () -> NodeEntry.resolve(joiner, log::add));
      assertTrue(problem.getMessage().contains("than an earlier seed"), problem.getMessage());
    }
  }

  private TestService seedOfHistory(final long diskId) {
    final Configuration unused = bootstrap().build().configuration();
    final Configuration origin =
        unused.withMembers(unused.members().stream().map(each -> each.withDiskId(diskId)).toList());
    return new TestService(
        7, null, (request, caller) -> new Description(7, "test", origin, origin, true, true));
  }

  private void assertWaitsUntilInterrupted(final NodeConfig config, final String expected)
      throws InterruptedException {
    final FutureTask<NodeConfig> entry =
        new FutureTask<>(() -> NodeEntry.resolve(config, log::add));
    final Thread thread = new Thread(entry);
    thread.start();
    String line;
    do {
      line = log.poll(60, TimeUnit.SECONDS);
    } while (line != null && line.contains("does not answer"));
    thread.interrupt();
    assertTrue(line != null && line.contains(expected), line);
    assertInstanceOf(
        IllegalStateException.class, assertThrows(ExecutionException.class, entry::get).getCause());
    log.clear();
  }

  private void publish(final Configuration origin, final Configuration latest) {
    page = new Description(7, "test", origin, latest, true, true);
  }

  private static Configuration with(final Configuration origin, final Member added) {
    final List<Member> members = List.of(origin.member(1), origin.member(2), added);
    return origin.next(
        5, members, Quorums.majority(added.isAcceptor() ? 3 : 2), origin.agreed(), 0);
  }

  private NodeConfig.Builder bootstrap() {
    return common()
        .set("cluster.id", "7")
        .set("node.id", "1")
        .set("members", "1=127.0.0.1:" + (PORT + 10) + ",2=127.0.0.1:" + (PORT + 20))
        .set("bootstrap", "true");
  }

  private NodeConfig.Builder common() {
    return NodeConfig.builder()
        .set("application.name", "test")
        .set("data.dir", directory.resolve("data").toString());
  }

  private TestService seed() {
    return new TestService(7, null, (request, caller) -> page);
  }
}
