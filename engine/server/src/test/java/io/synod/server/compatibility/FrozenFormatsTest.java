package io.synod.server.compatibility;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.client.FeedSubscriber;
import io.synod.client.SynodClient;
import io.synod.paxos.AgreedSettings;
import io.synod.server.SynodNode;
import io.synod.server.TestCluster;
import io.synod.server.internal.node.host.NodeInternals;
import io.synod.server.internal.node.startup.RestoreSource;
import io.synod.server.internal.node.startup.RestoredData;
import io.synod.server.internal.runtime.metrics.Metric;
import io.synod.test.TestPorts;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Reads the {@link Fixtures} of every release with this build. If one of these tests fails, the
 * build breaks the compatibility promise: fix the build, and never the fixtures.
 */
@Timeout(120)
class FrozenFormatsTest {
  private static final String ALL = "io.synod.server.compatibility.Fixtures#all";
  private static final String FORMATS = "engine/server/src/test/formats";
  private static final List<String> FROZEN =
      List.of(
          FORMATS,
          "engine/aeron-cluster/src/test/specimens",
          "ops/acceptance/src/test/specimens",
          "ops/archive/src/test/resources/io/synod/archive",
          "ops/kafka/src/test/specimens");

  @AutoClose final Closeable ports = TestPorts.lock(TestPorts.RECORDED);
  @TempDir private Path directory;

  @Test
  void shouldHaveFixturesOfTheHighestFormatVersion() throws IOException {
    final Set<Long> versions = new HashSet<>();
    for (final Fixtures fixtures : Fixtures.all()) {
      versions.add(fixtures.number("formatVersion"));
    }
    assertEquals(
        AgreedSettings.HIGHEST_FORMAT_VERSION,
        versions.size(),
        "add fixtures as CONTRIBUTING.md describes");
  }

  @Test
  void shouldNeverChangeAddOrDeleteAFrozenFile() throws Exception {
    final Path project = Path.of(System.getProperty("synod.project"));
    final List<Path> files = new ArrayList<>();
    for (final String root : FROZEN) {
      try (Stream<Path> paths = Files.walk(project.resolve(root))) {
        paths.filter(Files::isRegularFile).forEach(files::add);
      }
    }
    final Path sums = project.resolve(FORMATS).resolve("SHA256SUMS");
    files.remove(sums);
    final Set<String> lines = new HashSet<>();
    for (final Path file : files) {
      final byte[] hash = MessageDigest.getInstance("SHA-256").digest(Files.readAllBytes(file));
      lines.add(HexFormat.of().formatHex(hash) + "  " + project.relativize(file));
    }
    assertEquals(
        List.of(),
        Files.readAllLines(sums).stream().filter(line -> !lines.remove(line)).toList(),
        "restore these files, because the fixtures of a release never change");
    assertEquals(Set.of(), lines, "append the files of a new release to " + sums);
  }

  @ParameterizedTest
  @MethodSource(ALL)
  void shouldWriteTheSameMessagesUntilTheSchemaVersionRises(final Fixtures fixtures)
      throws IOException {
    for (final String schema : Samples.SCHEMAS) {
      if (fixtures.schema(schema).version() == SbeSchema.current(schema).version()) {
        final Map<String, byte[]> current = Samples.of(schema);
        fixtures
            .samples(schema)
            .forEach((name, bytes) -> assertArrayEquals(bytes, current.get(name), name));
      }
    }
  }

  @Test
  void shouldHaveASampleOfEveryMessage() {
    for (final String schema : Samples.SCHEMAS) {
      final Map<Integer, SbeSchema.Block> missing = SbeSchema.current(schema).messages();
      missing.values().removeIf(block -> block.semanticType().equals(SbeSchema.HEADERLESS));
      for (final byte[] sample : Samples.of(schema).values()) {
        missing.remove((int) new UnsafeBuffer(sample).getShort(2, ByteOrder.LITTLE_ENDIAN));
      }
      assertEquals(List.of(), missing.values().stream().map(SbeSchema.Block::name).toList());
    }
  }

  @ParameterizedTest
  @MethodSource(ALL)
  void shouldOnlyExtendTheSchemas(final Fixtures fixtures) throws IOException {
    for (final String name : SbeSchema.NAMES) {
      assertEquals(
          List.of(),
          ExtensionRules.violations(fixtures.schema(name), SbeSchema.current(name)),
          name);
    }
  }

  @ParameterizedTest
  @MethodSource(ALL)
  void shouldReadEveryMessageLikeItsCurrentEncoding(final Fixtures fixtures) throws IOException {
    for (final String schema : Samples.SCHEMAS) {
      final Map<String, byte[]> current = Samples.of(schema);
      fixtures
          .samples(schema)
          .forEach(
              (name, frozen) -> {
                final List<String> calls = Readers.read(schema, frozen);
                assertEquals(IngressSession.MESSAGES.contains(name), calls.isEmpty(), name);
                assertEquals(Readers.read(schema, current.get(name)), calls, name);
              });
    }
  }

  @ParameterizedTest
  @MethodSource(ALL)
  void shouldRevokeTheSameCertificate(final Fixtures fixtures) throws IOException {
    assertEquals(fixtures.number("certificateId"), Samples.CERTIFIED.certificateId());
  }

  @ParameterizedTest
  @MethodSource(ALL)
  void shouldRunOnTheStoppedDirectoryAndServeTheOldClient(final Fixtures fixtures)
      throws IOException {
    try (TestCluster cluster = Fixtures.cluster(directory, 1);
        IngressSession session = new IngressSession(cluster, fixtures.samples("client"))) {
      recover(cluster, fixtures, Fixtures.STOPPED);
      session.connect();
      session.useAndClose(fixtures.number("total"));
    }
  }

  @ParameterizedTest
  @MethodSource(ALL)
  @Tag("slow")
  @Tag("essential")
  void shouldRecoverTheCrashedDirectoryWithItsSessionAndItsEvents(final Fixtures fixtures)
      throws IOException {
    final long sequence = fixtures.number("nextSequence");
    final long total = fixtures.number("total");
    final List<Long> events = new ArrayList<>();
    try (TestCluster cluster = Fixtures.cluster(directory, 1)) {
      recover(cluster, fixtures, Fixtures.CRASHED);
      final SynodClient client =
          cluster.connect(cluster.clientContext(1).resume(fixtures.fact("sessionToken")));
      cluster.await("the session", client::isConnected);
      assertEquals(sequence, client.nextSequence());

      try (FeedSubscriber feed =
          FeedSubscriber.connect(
              cluster.clientContext(1),
              1,
              (number, timeNs, buffer, offset, length) ->
                  events.add(buffer.getLong(offset, ByteOrder.LITTLE_ENDIAN)))) {
        cluster.await("every event", () -> feed.poll() >= 0 && events.size() == sequence - 1);
      }
      assertEquals(total, events.get(events.size() - 1));
    }
  }

  /** The node checks the state hash when it loads the snapshot. */
  @ParameterizedTest
  @MethodSource(ALL)
  @Tag("slow")
  @Tag("essential")
  void shouldRestoreTheSnapshotAsANewCluster(final Fixtures fixtures) throws IOException {
    final FixtureMachine machine = new FixtureMachine();
    try (TestCluster cluster = Fixtures.cluster(directory, 1)) {
      RestoredData.create(
          NodeInternals.config(cluster.context(1).clusterId(1)),
          RestoreSource.of(fixtures.directory().resolve(Fixtures.SNAPSHOT)),
          List.of(),
          read -> {},
          settings -> true);
      try (SynodNode node =
          SynodNode.launchOnCallerThread(cluster.context(1).clusterId(1), machine)) {
        cluster.await(
            "the state", () -> node.doWork() >= 0 && node.isLeader() && machine.total() != 0);
        assertEquals(fixtures.number("snapshotTotal"), machine.total());
      }
    }
  }

  private void recover(final TestCluster cluster, final Fixtures fixtures, final String archive)
      throws IOException {
    final FixtureMachine machine = new FixtureMachine();
    fixtures.extract(archive, directory.resolve("node-1"));
    final SynodNode node = cluster.start(1, false, machine);
    final long total = fixtures.number("total");
    cluster.await("the whole log", () -> node.isLeader() && machine.total() == total);

    assertEquals(
        fixtures.number("stateHash"),
        cluster.awaitResult("a hash", cluster.node(1).stateHash()).hash());

    assertEquals(fixtures.number("configuration"), cluster.metric(1, Metric.CONFIGURATION));
    assertEquals(fixtures.number("fingerprint"), NodeInternals.runner(node).config().fingerprint());
    assertTrue(cluster.metric(1, Metric.JOURNAL_COMPACTED_INSTANCE) > 0);
    assertFalse(node.warnings().toString().contains("corrupt"), node.warnings()::toString);
  }
}
