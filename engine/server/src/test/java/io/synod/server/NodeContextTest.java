package io.synod.server;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.api.Durability;
import io.synod.server.common.IdleStrategyType;
import io.synod.server.internal.config.NodeConfig;
import io.synod.server.internal.node.startup.PackageSettings;
import io.synod.server.internal.replica.health.NodeWarnings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class NodeContextTest {
  private static final String MEMBERS = "1=127.0.0.1:22000,2=127.0.0.1:22010,3=127.0.0.1:22020";

  @TempDir private Path directory;

  @Test
  void shouldWarnIfOtherUsersCanReadTheDataDirectory(@TempDir final Path directory)
      throws IOException {
    final NodeContext context = valid().dataDirectory(directory);
    Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwx------"));
    assertEquals(List.of(), NodeWarnings.atStart(PackageSettings.health(context.config())));

    Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwxr-x---"));

    final List<String> warnings = NodeWarnings.atStart(PackageSettings.health(context.config()));
    assertTrue(warnings.get(0).endsWith("chmod 700 " + directory), warnings::toString);
  }

  @Test
  void shouldReadEverySettingFromAFile() throws IOException {
    final Path file =
        write(
            "# a comment",
            "cluster.id=5",
            " node.id = 2",
            "members=" + MEMBERS,
            "data.dir=/tmp/x",
            "durability=durable",
            "idle.strategy=busy-spin",
            "reply.cache.bytes=1000000");

    final NodeConfig config = NodeContext.load(file).config();

    assertEquals(5, config.clusterId());
    assertEquals(2, config.nodeId());
    assertEquals(Durability.DURABLE, config.durability());
    assertEquals(IdleStrategyType.BUSY_SPIN, config.idleStrategy());
    assertEquals(1_000_000, config.replyCacheBytes());
    assertEquals(1024, config.windowInstances());
    assertEquals(22010, config.self().endpoint().port());
    assertEquals("durable", config.asText().get("durability"));
  }

  @Test
  void shouldNameAllThatIsWrongInOneMessage() throws IOException {
    final Path file =
        write(
            "cluster.id=5",
            "node.id=9",
            "node.id=9",
            "members=1=127.0.0.1:22000,1=127.0.0.1:22010,3=nowhere,4=h:1/king",
            "snapshot.intervall.ms=5",
            "window.instances=1000",
            "mtu=1401",
            "election.timeout.ms=30",
            "idle.strategy=sleep",
            "durability=maybe",
            "driver.mode=external",
            "bootstrap=true",
            "nonsense",
            "http.port=off-by-one");

    final String message = problems(NodeContext.load(file));

    assertContains(message, "node.id is set twice");
    assertContains(message, "names id 1 twice");
    assertContains(message, "3=nowhere");
    assertContains(message, "unknown role 'king'");
    assertContains(message, "snapshot.intervall.ms; did you mean snapshot.interval.ms?");
    assertContains(message, "window.instances=1000 must be a power of two");
    assertContains(message, "mtu=1401 must be a multiple of 32");

    assertContains(message, "election.timeout.ms=30 must be at least 100 with idle.strategy=sleep");
    assertContains(message, "durability=maybe must be one of replicated, durable");
    assertContains(message, "driver.mode=external needs aeron.dir");
    assertContains(message, "'nonsense' is not of the form name=value");
    assertContains(message, "http.port=off-by-one must be a port");
    assertContains(message, "data.dir is required");
    assertContains(message, "node.id=9 is not among members");
  }

  @ParameterizedTest
  @CsvSource({"1,2", "2,1", "1,1", "4,2", "2,4"})
  void shouldRefuseQuorumsThatNeedNotIntersect(final int phase1, final int phase2) {
    final String message =
        problems(valid().set("quorum.phase1", phase1).set("quorum.phase2", phase2));
    assertContains(message, "quorum.phase");
  }

  @Test
  void shouldAcceptFlexibleQuorumsThatIntersect() {
    final NodeConfig config = valid().set("quorum.phase1", 3).set("quorum.phase2", 1).config();
    assertEquals(3, config.configuration().quorums().phase1());
    assertEquals(1, config.configuration().quorums().phase2());
  }

  @Test
  void shouldRefuseMembersThatSharePorts() {
    assertContains(
        problems(valid().members("1=h:21000,2=h:21005,3=H:21006")),
        "nodes 2 and 3 share ports of host H: 21005-21006 and 21006-21007; put them 2 apart");
    assertDoesNotThrow(valid().members("1=h:21003,2=h:21005,3=other:21005")::conclude);
  }

  @Test
  void shouldRefuseAMemberWhosePortsExceedTheRange() {
    assertContains(
        problems(valid().members("1=h:65535,2=h:1")),
        "node 1 needs the ports 65535-65536, past 65535: choose a lower one");
    assertDoesNotThrow(valid().members("1=h:65534,2=h:1")::conclude);
  }

  @Test
  void shouldRefuseATermThatIsTooShortForTheLongestCommand() {
    final NodeContext context = valid().maxCommandLength(1 << 20).set("term.length", 8 << 20);
    assertContains(problems(context), "raise term.length=8388608, or lower max.command.length");
    assertDoesNotThrow(context.set("term.length", 16 << 20)::conclude);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "term.length=3145728 | must be a power of two",
        "mtu=992 | must be from 1024 to 65504",
        "mtu=many | must be a whole number",
        "disk.reserve.bytes=-1 | must be 0 or at least 65536 bytes",
        "disk.reserve.bytes=256 | must be 0 or at least 65536 bytes: add a unit",
        "snapshot.interval.bytes=1024 | must be 0 or at least 65536 bytes: add a unit",
        "history.max.bytes=50 | must be 0 or at least 1048576 bytes: add a unit",
        "bootstrap=yes | must be true or false",
        "data.dir= | must not be empty",
        "lease.ms=201 | must be at most election.timeout.ms=200",
        "reply.buffer.length=1000000 | must be a power of two",
        "preferred.leaders=1,9 | names 9, which is not a server",
        "preferred.leaders=one | must be a comma-separated list of node ids",
        "feed.readers=audit kafka | must be * or the names of clients, separated by commas",
        "feed.max.bytes=1 | must be 0 or at least 16777216",
        "http.port=base | must be a port, auto or off",
        "bind.address=h:0 | must not have port 0"
      })
  void shouldNameTheSettingAndTheRequirement(final String line, final String requirement) {
    final String[] parts = line.split("=", 2);
    assertContains(problems(valid().set(parts[0], parts[1])), line + " " + requirement);
  }

  @Test
  void shouldListTheChoicesOfASetting() {
    assertContains(
        problems(valid().set("durability", "memory")), "must be one of replicated, durable");
    assertContains(
        problems(valid().set("driver.mode", "shared")),
        "must be one of invoker, dedicated, external");
  }

  @Test
  void shouldLetASetterReplaceAnInvalidLineOfAFile() throws IOException {
    final Path file = write("cluster.id=1", "node.id=TODO", "members=" + MEMBERS, "data.dir=x");
    assertEquals(2, NodeContext.load(file).nodeId(2).config().nodeId());
  }

  @Test
  void shouldRefuseAClusterThatCouldNotWork() {
    assertContains(problems(valid().members("1=h:1/witness")), "no node could lead");
    assertContains(problems(valid().members("1=h:1/proposer")), "no node could vote");
  }

  @Test
  void shouldRefuseAJournalLimitThatIsReachedBeforeCompaction() {
    final NodeContext context =
        valid()
            .snapshotIntervalBytes(1_000_000)
            .set("history.max.bytes", "1MiB")
            .set("segment.length", 65_536);
    assertContains(
        problems(context.set("journal.max.bytes", 3_131_071)),
        "journal.max.bytes=3131071 must be at least");
    assertEquals(3_131_072, context.set("journal.max.bytes", 3_131_072).config().journalMaxBytes());
  }

  @Test
  void shouldGiveMembersTheSameOrderWhereverTheyAreListed() {
    final NodeContext one = valid().members("3=h:1,1=h:11,2=h:21").conclude();
    final NodeContext other = valid().members("2=h:21,3=h:1,1=h:11").conclude();
    assertEquals(one.config().configuration(), other.config().configuration());
  }

  @Test
  void shouldRefuseAFileThatIsNotThere() {
    final Path none = directory.resolve("none");
    final IllegalArgumentException thrown =
        assertThrows(IllegalArgumentException.class, () -> NodeContext.load(none));
    assertEquals("there is no such file: " + none, thrown.getMessage());
  }

  @Test
  void shouldSuggestASettingOnlyWhenItIsClose() {
    final String message =
        problems(valid().set("foo", "1").set("bogus.key", "1").set("botstrap", "true"));
    assertContains(message, "there is no setting foo\n");
    assertContains(message, "there is no setting bogus.key\n");
    assertContains(message, "there is no setting botstrap; did you mean bootstrap?");
  }

  @Test
  void shouldRefuseChangesWhenConcluded() {
    final NodeContext context = valid().conclude();
    assertThrows(IllegalStateException.class, () -> context.nodeId(2));
  }

  @Test
  void shouldWriteNothingWhenSettingsAreWrong() {
    final Path data = directory.resolve("data");
    assertThrows(
        IllegalArgumentException.class,
        () ->
            SynodNode.launchOnCallerThread(
                valid().nodeId(8).dataDirectory(data), new EchoMachine()));
    assertFalse(Files.exists(data));
  }

  private static NodeContext valid() {
    return new NodeContext()
        .clusterId(1)
        .nodeId(1)
        .members(MEMBERS)
        .dataDirectory(Path.of("/tmp/x"));
  }

  private Path write(final String... lines) throws IOException {
    return Files.write(directory.resolve("node.properties"), java.util.List.of(lines));
  }

  private static String problems(final NodeContext context) {
    return assertThrows(IllegalArgumentException.class, context::conclude).getMessage();
  }

  private static void assertContains(final String message, final String part) {
    assertTrue(message.contains(part), () -> "'" + part + "' is missing in: " + message);
  }
}
