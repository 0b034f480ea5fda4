package io.synod.server.compatibility;

import static org.junit.jupiter.api.Assertions.assertFalse;

import io.synod.client.SynodClient;
import io.synod.paxos.AgreedSettings;
import io.synod.server.MembershipChange;
import io.synod.server.SynodNode;
import io.synod.server.TestCluster;
import io.synod.server.internal.node.host.NodeInternals;
import io.synod.server.internal.runtime.metrics.Metric;
import io.synod.test.TestPorts;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import java.util.zip.CRC32C;
import java.util.zip.Deflater;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

/**
 * Freezes this build's formats as the {@link Fixtures} of a release. It runs only with {@code
 * -Dsynod.fixtures.write=RELEASE}, and never overwrites the fixtures of a release.
 */
@Tag("slow")
@Timeout(120)
@EnabledIfSystemProperty(named = FixtureWriterTest.RELEASE, matches = ".+")
class FixtureWriterTest {
  static final String RELEASE = "synod.fixtures.write";

  /** The first two describe this host, and a node creates the others at each start. */
  private static final Set<String> OMITTED =
      Set.of(
          "lock", "feed/boot", "counters.dat", "safety-stop.reserve", "ballast", "service-build");

  /**
   * The end of the last command. The crash loses it from its segment, but not from the redo log.
   */
  private static final String UNSYNCED = "only in the redo log";

  private static final String FOREIGN_BOOT_ID = "bootId=00000000-0000-0000-0000-000000000000";

  private final Map<String, Object> facts = new TreeMap<>();
  private final FixtureMachine machine = new FixtureMachine();

  @AutoClose final Closeable ports = TestPorts.lock(TestPorts.RECORDED);
  @TempDir private Path scratch;
  @TempDir private Path written;

  @Test
  void shouldWriteTheFixturesOfANewRelease() throws IOException {
    final Path target = Fixtures.ROOT.resolve(System.getProperty(RELEASE));
    assertFalse(Files.exists(target), target + " exists: the fixtures of a release never change");

    for (final String schema : SbeSchema.NAMES) {
      Files.writeString(written.resolve(schema + ".xml"), SbeSchema.text(schema));
    }
    for (final String schema : Samples.SCHEMAS) {
      final Map<String, Object> lines = new TreeMap<>();
      Samples.of(schema).forEach((name, bytes) -> lines.put(name, HexFormat.of().formatHex(bytes)));
      write(schema + ".hex", lines);
    }
    try (TestCluster cluster = Fixtures.cluster(scratch, 0)) {
      final SynodNode node = cluster.start(1, true, machine);
      writeHistory(cluster, node);
      archive(Fixtures.CRASHED);
      cluster.stop(1);
      archive(Fixtures.STOPPED);
    }
    facts.put("certificateId", Samples.CERTIFIED.certificateId());
    facts.put("formatVersion", AgreedSettings.HIGHEST_FORMAT_VERSION);
    write(Fixtures.FACTS, facts);

    Files.createDirectories(target);
    for (final Path file : files(written)) {
      Files.copy(file, target.resolve(file.getFileName()));
    }
  }

  /** Leaves a compacted log, with one change inside its snapshot and one after it. */
  private void writeHistory(final TestCluster cluster, final SynodNode node) throws IOException {
    final SynodClient client = cluster.connect(cluster.clientContext(1));
    send(cluster, client, 40, 4_000);
    await(cluster, node.changeMembership(new MembershipChange().set("lease.ms", "50")));
    send(cluster, client, 3, 8);
    final long snapshot = await(cluster, node.takeSnapshot());
    Files.copy(cluster.snapshotFile(1, snapshot), written.resolve(Fixtures.SNAPSHOT));
    facts.put("snapshotTotal", machine.total());
    cluster.await("compaction", () -> cluster.metric(1, Metric.JOURNAL_COMPACTED_INSTANCE) > 0);

    send(cluster, client, 2, 8);
    facts.put(
        "configuration",
        await(
                cluster,
                node.changeMembership(new MembershipChange().addObserver(cluster.endpoint(3))))
            .number());
    send(cluster, client, 2, 8);
    send(
        cluster,
        client,
        new UnsafeBuffer(("12345678" + UNSYNCED).getBytes(StandardCharsets.US_ASCII)));
    facts.put("nextSequence", client.nextSequence());

    facts.put("total", machine.total());
    facts.put("stateHash", await(cluster, node.stateHash()).hash());
    facts.put("fingerprint", NodeInternals.runner(node).config().fingerprint());
    cluster.await(
        "the feed",
        () -> cluster.metric(1, Metric.FEED_STORED_SEQUENCE) == client.nextSequence() - 1);
    facts.put("sessionToken", client.detach());
  }

  private static void send(
      final TestCluster cluster, final SynodClient client, final int count, final int length) {
    final UnsafeBuffer command = new UnsafeBuffer(new byte[length]);
    for (int i = 1; i <= count; i++) {
      command.putLong(0, i, ByteOrder.LITTLE_ENDIAN);
      send(cluster, client, command);
    }
  }

  private static void send(
      final TestCluster cluster, final SynodClient client, final UnsafeBuffer command) {
    cluster.await("an accepted offer", () -> client.offer(command, 0, command.capacity()) > 0);
    cluster.await("the reply", () -> !client.hasInFlightCommands());
  }

  private static <T> T await(final TestCluster cluster, final CompletableFuture<T> result) {
    cluster.await("a result", result::isDone);
    return result.join();
  }

  private void archive(final String name) throws IOException {
    final Path data = scratch.resolve("node-1");
    try (ZipOutputStream zip = new ZipOutputStream(Files.newOutputStream(written.resolve(name)))) {
      zip.setLevel(Deflater.BEST_COMPRESSION);
      for (final Path file : files(data)) {
        final String path = data.relativize(file).toString();
        if (!OMITTED.contains(path) && !path.startsWith("spare/")) {
          zip.putNextEntry(new ZipEntry(path));
          String content = Files.readString(file, StandardCharsets.ISO_8859_1);
          if (path.equals("manifest")) {
            content = ofAnotherBoot(content);
          } else if (path.startsWith("segments") && name.equals(Fixtures.CRASHED)) {
            content = content.replace(UNSYNCED, "\0".repeat(UNSYNCED.length()));
          }
          zip.write(content.getBytes(StandardCharsets.ISO_8859_1));
        }
      }
    }
  }

  /** Replaces the boot id, so that recovery takes the same path on every host, including this. */
  private static String ofAnotherBoot(final String manifest) {
    final String text =
        manifest.replaceFirst("bootId=.*", FOREIGN_BOOT_ID).replaceFirst("crc32c=.*\n", "");
    final CRC32C crc = new CRC32C();
    crc.update(text.getBytes(StandardCharsets.US_ASCII));
    return text + "crc32c=" + HexFormat.of().toHexDigits((int) crc.getValue()) + "\n";
  }

  private void write(final String name, final Map<String, Object> values) throws IOException {
    Files.write(written.resolve(name), values.entrySet().stream().map(Object::toString).toList());
  }

  private static Iterable<Path> files(final Path directory) throws IOException {
    try (Stream<Path> paths = Files.walk(directory)) {
      return paths
          .filter(path -> Files.isRegularFile(path, LinkOption.NOFOLLOW_LINKS))
          .sorted()
          .toList();
    }
  }
}
