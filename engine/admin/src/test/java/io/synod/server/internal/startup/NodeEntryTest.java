package io.synod.server.internal.startup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.net.httpserver.HttpServer;
import io.synod.codec.internal.frame.MessageKeys;
import io.synod.paxos.internal.Configuration;
import io.synod.paxos.internal.Member;
import io.synod.paxos.internal.Quorums;
import io.synod.paxos.internal.Role;
import io.synod.server.internal.admin.AdminResponse;
import io.synod.server.internal.config.NodeConfig;
import io.synod.server.internal.config.OverruledSettings;
import io.synod.server.internal.journal.Journal;
import io.synod.server.internal.snapshot.SnapshotDirectory;
import io.synod.server.internal.snapshot.SnapshotMetadata;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.ObjIntConsumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

/** How a starting node finds its identity. The seed is an admin server without a node. */
class NodeEntryTest {
  private static final MessageKeys KEYS = new MessageKeys(List.of("ab".repeat(32)));
  private static final String ADDRESS = "127.0.0.1:25500";

  @TempDir private Path directory;

  private final BlockingQueue<String> log = new LinkedBlockingQueue<>();
  private volatile ConfigurationPage page;

  @Test
  void shouldSayWhatItWaitsForAndTakeOnlyTheIdOfANonVotingMember() throws Exception {
    final Configuration origin = bootstrap().set("lease.ms", "50").build().configuration();
    publish(origin, origin, List.of());
    try (Seed seed = new Seed(KEYS)) {
      final NodeConfig.Builder joiner =
          common().set("join", "127.0.0.1:" + seed.port()).set("address", ADDRESS);
      assertWaitsUntilInterrupted(joiner.build(), "set key.file");
      assertWaitsUntilInterrupted(joiner.keys(KEYS).build(), "run synod members add " + ADDRESS);

      final Member added = new Member(3, Set.of(Role.LEARNER), 2, ADDRESS, 0, 0);
      publish(origin, with(origin, added.withRoles(Set.of(Role.values()))), List.of());
      assertWaitsUntilInterrupted(joiner.build(), "run synod members replace 3");

      publish(origin, with(origin, added), List.of());
      final NodeConfig joined = NodeEntry.resolve(joiner.build(), log::add);
      assertEquals(
          List.of(7L, 3, origin),
          List.of(joined.clusterId(), joined.nodeId(), joined.configuration()));
      assertEquals(page.fingerprint(), joined.fingerprint());
      assertTrue(joined.replicaSettings().applies());
      assertThrows(
          IllegalArgumentException.class,
          () -> NodeEntry.resolve(joiner.set("node.id", "4").build(), log::add));
    }
  }

  @Test
  void shouldBootstrapLateButNotTwice() throws IOException {
    try (Seed peer = new Seed(null)) {
      final NodeConfig config =
          bootstrap().set("members", "1=localhost:25500,2=127.0.0.1:" + peer.port()).build();
      publish(config.configuration(), config.configuration(), List.of(3));
      assertSame(config, NodeEntry.resolve(config, log::add));
    }
    final Configuration origin = bootstrap().build().configuration();
    publish(origin, origin, List.of(1));
    assertTrue(NodeEntry.hasRun(page, 1));
    publish(
        origin,
        origin.next(9, List.of(origin.member(2)), Quorums.majority(1), origin.terms(), 0),
        List.of());
    assertTrue(NodeEntry.hasRun(page, 1));
    assertFalse(NodeEntry.hasRun(page, 2));
  }

  @Test
  void shouldRestartAWipedObserverWhoseSettingsHaveChangedSinceTheBootstrap() throws IOException {
    try (Seed peer = new Seed(null)) {
      final NodeConfig.Builder observer =
          bootstrap()
              .set("bootstrap", "false")
              .set("members", "1=localhost:25500/observer,2=127.0.0.1:" + peer.port());
      final Configuration origin = observer.build().configuration();
      final Configuration latest =
          origin.next(
              9, origin.members(), origin.quorums(), origin.terms().withApplicationVersion(2), 0);
      publish(origin, latest, List.of(1));

      final NodeConfig upgraded = observer.build().withDefaultApplicationVersion(2);
      final NodeConfig restarted = NodeEntry.resolve(upgraded, log::add);
      assertEquals(page.fingerprint(), restarted.fingerprint());
      assertFalse(PackageSettings.journal(restarted).enrollment().isBootstrapped());

      final NodeConfig foreign = observer.set("application.name", "other").build();
      assertSame(foreign, NodeEntry.resolve(foreign, log::add));
    }
  }

  @Test
  void shouldMakeAWipedObserverWaitForTheIdentityOfItsRestoredCluster() throws Exception {
    final NodeConfig.Builder observer = bootstrap().set("bootstrap", "false");
    final String members = "1=localhost:25500/observer,2=127.0.0.1:";
    assertWaitsUntilInterrupted(
        observer.set("members", members + 25_520).build(), "waits for the admin API");
    try (Seed peer = new Seed(null)) {
      final NodeConfig config = observer.set("members", members + peer.port()).build();
      final Configuration origin = config.configuration().restoredFrom(99);
      publish(origin, origin, List.of());
      assertEquals(page.fingerprint(), NodeEntry.resolve(config, log::add).fingerprint());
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

    final Member added = new Member(3, Set.of(Role.LEARNER), 2, ADDRESS, 0, 0);
    publish(first.configuration(), with(first.configuration(), added), List.of());
    try (Seed seed = new Seed(null)) {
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
        .save(new SnapshotMetadata(6, instance, 1, 1, stateHash, "test"), state -> {}, none -> {});
    final NodeConfig config =
        bootstrap()
            .set("bootstrap", "false")
            .set("node.id", Integer.toString(id))
            .set("segment.length", Integer.toString(8 << 20))
            .set("data.dir", host.resolve("data").toString())
            .build();
    try (Stream<Path> files = Files.list(backup)) {
      RestoredData.create(config, files.findFirst().orElseThrow(), bytes -> {});
    }
    return NodeEntry.resolve(config, log::add);
  }

  @Test
  void shouldIgnoreACallerThatIsForgedOrMalformed() {
    final NodeConfig config = bootstrap().keys(KEYS).build();
    publish(config.configuration(), config.configuration(), List.of());
    final String query = "nonce=1" + ConfigurationPage.caller(config, 5);
    final String unsigned = query.substring(0, query.indexOf("&signature"));
    final List<String> callers = new ArrayList<>();
    final ObjIntConsumer<Member> listener =
        (from, number) -> callers.add(from.id() + " " + from.address() + " " + number);

    ConfigurationPage.readCaller(query, KEYS, listener);
    ConfigurationPage.readCaller(query.replace("25510", "25511"), KEYS, listener);
    ConfigurationPage.readCaller(unsigned, KEYS, listener);
    ConfigurationPage.readCaller(unsigned.replace("id=1", "id=0"), null, listener);
    ConfigurationPage.readCaller(unsigned.replace("%3A", "%"), null, listener);
    ConfigurationPage.readCaller(null, null, listener);

    assertEquals(List.of("1 127.0.0.1:25510 5"), callers);
    assertEquals(200, page.answer(query, KEYS).status());
  }

  @Test
  void shouldRefuseAForgedReplayedOrMalformedPage() {
    final Configuration origin = bootstrap().build().configuration();
    publish(origin, origin, List.of(1, 2));
    final AdminResponse answer = page.answer("nonce=1", KEYS);
    final String json = new String(answer.body(), StandardCharsets.UTF_8);
    final String signature = answer.headers().get(ConfigurationPage.SIGNATURE_HEADER);
    final MessageKeys rotated = new MessageKeys(List.of("cd".repeat(32), "ab".repeat(32)));
    assertEquals(page, ConfigurationPage.parse("nonce=1", json, signature, rotated));
    assertEquals(
        page, ConfigurationPage.parse(null, json.replace("{", "{\"later\":1,"), null, null));
    assertEquals(400, page.answer("nonce=1&x", KEYS).status());

    final List<Executable> invalid =
        new ArrayList<>(
            List.of(
                () -> ConfigurationPage.parse("nonce=2", json, signature, KEYS),
                () ->
                    ConfigurationPage.parse(
                        "nonce=1", json.replace("true", "false"), signature, KEYS),
                () -> ConfigurationPage.parse("nonce=1", json, null, KEYS),
                () ->
                    ConfigurationPage.parse(
                        "nonce=1", json, signature, new MessageKeys(List.of("cd".repeat(32))))));
    IntStream.range(0, json.indexOf(']'))
        .forEach(
            end ->
                invalid.add(
                    () -> ConfigurationPage.parse(null, json.substring(0, end), null, null)));
    invalid.forEach(parse -> assertThrows(IllegalArgumentException.class, parse));

    assertTrue(page.isOfCluster(bootstrap().set("members", "1=x:1000,2=y:1000").build()));
    assertFalse(page.isOfCluster(bootstrap().set("cluster.id", "8").build()));
    assertFalse(page.isOfCluster(bootstrap().set("quorum.phase2", "1").build()));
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

  private void publish(
      final Configuration origin, final Configuration latest, final List<Integer> heard) {
    page = new ConfigurationPage(7, "test", origin, latest, true, heard);
  }

  private static Configuration with(final Configuration origin, final Member added) {
    final List<Member> members = List.of(origin.member(1), origin.member(2), added);
    return origin.next(5, members, Quorums.majority(added.isAcceptor() ? 3 : 2), origin.terms(), 0);
  }

  private NodeConfig.Builder bootstrap() {
    return common()
        .set("cluster.id", "7")
        .set("node.id", "1")
        .set("members", "1=127.0.0.1:25510,2=127.0.0.1:25520")
        .set("bootstrap", "true");
  }

  private NodeConfig.Builder common() {
    return NodeConfig.builder()
        .set("application.name", "test")
        .set("data.dir", directory.resolve("data").toString());
  }

  /** Serves the current page as another node would. */
  private final class Seed implements AutoCloseable {
    private final HttpServer server =
        HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);

    Seed(final MessageKeys keys) throws IOException {
      server.createContext(
          ConfigurationPage.PATH,
          exchange -> {
            final AdminResponse answer = page.answer(exchange.getRequestURI().getRawQuery(), keys);
            answer.headers().forEach(exchange.getResponseHeaders()::set);
            exchange.sendResponseHeaders(answer.status(), answer.body().length);
            exchange.getResponseBody().write(answer.body());
            exchange.close();
          });
      server.start();
    }

    int port() {
      return server.getAddress().getPort();
    }

    @Override
    public void close() {
      server.stop(0);
    }
  }
}
