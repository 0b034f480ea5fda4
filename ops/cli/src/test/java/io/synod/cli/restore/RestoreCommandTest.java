package io.synod.cli.restore;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.synod.api.Durability;
import io.synod.archive.Archive;
import io.synod.archive.ArchiveWriter;
import io.synod.archive.StoreOptions;
import io.synod.cli.CommandRun;
import io.synod.cli.SumMachine;
import io.synod.cli.TestJournal;
import io.synod.net.tls.Identity;
import io.synod.paxos.AgreedSettings;
import io.synod.paxos.Ballot;
import io.synod.paxos.Configuration;
import io.synod.paxos.ConfigurationCodec;
import io.synod.server.internal.config.NodeConfig;
import io.synod.server.internal.statemachine.BatchBuilder;
import io.synod.server.internal.statemachine.CommandApplier;
import io.synod.server.internal.statemachine.SessionTable;
import io.synod.server.internal.statemachine.SystemState;
import io.synod.server.internal.storage.datadir.Disk;
import io.synod.server.internal.storage.datadir.NodeManifest;
import io.synod.server.internal.storage.datadir.StoredMembership;
import io.synod.server.internal.storage.journal.Journal;
import io.synod.server.internal.storage.journal.RedoFile;
import io.synod.server.internal.storage.snapshot.SnapshotDirectory;
import io.synod.server.internal.storage.snapshot.SnapshotMetadata;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import javax.tools.ToolProvider;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Restores and replays one log from a data directory and from an archive. Instance N adds N at
 * second N. Both sources have snapshots of instances 30 and 60, and only the directory has votes
 * after instance 90.
 */
class RestoreCommandTest {
  private static final int CHOSEN = 90;
  private static final int VOTED = 92;
  private static final Instant EPOCH = Instant.parse("2026-01-01T00:00:00Z");
  private static final long SECOND_NS = 1_000_000_000;
  private static final String MACHINE =
      """
      import io.synod.api.*;
      import org.agrona.DirectBuffer;
      public final class Adder implements StateMachine {
        private final org.agrona.concurrent.UnsafeBuffer sum = new org.agrona.concurrent.UnsafeBuffer(new byte[16]);
        public void onCommand(CommandContext context, DirectBuffer buffer, int offset, int length) {
          long n = buffer.getLong(offset);
          sum.putLong(0, sum.getLong(0) + n);
          CODE
        }
        public void saveSnapshot(SnapshotOutput output) { output.write(sum, 0, 16); }
        public void loadSnapshot(SnapshotInput input) { input.read(sum, 0, 16); }
        public Declaration declaration() { return Declaration.DEFAULT.withVersions(1, VERSION); }
      }
      """;
  private static final String ANSWER = "context.publish(sum, 0, 1); context.reply(sum, 0, 2);";

  /** Makes {@link #restore} omit the option. */
  private static final String NO_APPLICATION = "--application=";

  @TempDir private Path temp;

  private final List<String> hashes = new ArrayList<>(List.of(""));

  @BeforeEach
  void write() {
    final SumMachine machine = new SumMachine();
    final CommandApplier applier = new CommandApplier(machine, TestJournal.NO_REPLIES);
    final BatchBuilder batch = new BatchBuilder(1024, 256);
    long logBytes = 0;
    try (Journal journal = open(true);
        Archive archive =
            Archive.create(
                temp + "/archive", StoreOptions.DEFAULT, 5, "", Configuration.servers(1));
        ArchiveWriter writer = new ArchiveWriter(archive)) {
      final SnapshotDirectory snapshots =
          new SnapshotDirectory(temp.resolve("node/snapshots"), 5, 2);
      for (long instance = 1; instance <= VOTED; instance++) {
        final long timeNs = (EPOCH.getEpochSecond() + instance) * SECOND_NS;
        batch.clear();
        if (instance == 1) {
          batch.appendOpen(1, 1, 1000 * SECOND_NS, 1024, 10, "ann");
        }
        batch.append(
            SessionTable.idOf(1, 0), 0, instance, 0, SumMachine.command(instance), 0, Long.BYTES);
        batch.finish(timeNs);
        while (journal.vote(instance, Ballot.of(1, 1), batch.buffer(), 0, batch.length()) < 0) {
          journal.doWork();
        }
        applier.apply(instance, batch.buffer(), 0, batch.length());
        hashes.add(String.format("%016x", applier.stateHash()));
        logBytes += CommandApplier.INSTANCE_OVERHEAD + batch.length();
        if (instance <= CHOSEN) {
          journal.chosenThrough(instance);
          writer.append(instance, batch.buffer(), 0, batch.length());
        }
        if (instance == 30 || instance == 60) {
          snapshots.save(
              new SnapshotMetadata(
                  5, null, instance, timeNs, logBytes, applier.stateHash(), 1, "SumMachine", 1, 1),
              machine::saveSnapshot,
              applier.systemState()::save);
          writer.flush();
          archive.addSnapshot(snapshots.file(instance));
        }
      }
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"node", "archive"})
  void shouldRestoreToAnInstanceOrATime(final String source) {
    assertRestored(CHOSEN, restore(source, "end", "--discard-unchosen"));
    assertRestored(20, restore(source, "early", "--to-instance=20"));
    assertRestored(60, restore(source, "snapshot", "--to-instance=60"));
    assertRestored(70, restore(source, "exact", "--to-time=2026-01-01T01:01:10+01:00"));
    assertRestored(59, restore(source, "between", "--to-time=2026-01-01T00:00:59.999Z"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"node", "archive"})
  void shouldRefuseATargetThatItCannotReach(final String source) {
    assertRefused(restore(source, "new", "--to-instance=91"), "instance 91 cannot be reached");
    assertRefused(
        restore(source, "new", "--to-time=2026-01-01T00:01:30.1Z"),
        "The last cluster time is 2026-01-01T00:01:30Z");
    assertRefused(restore(source, "new", "--to-time=2025-01-01T00:00:00Z"), "holds no instance");
  }

  @Test
  void shouldMakeTheOperatorDecideAboutUnchosenCommands() throws IOException {
    final Map<Path, String> before = contents(temp.resolve("node"));
    final CommandRun run = restore("node", "new");
    assertRefused(run, "2 commands after instance 90");
    assertTrue(run.out().contains("sequence=92 payload=5c00"), run.out());
    assertRestored(VOTED, restore("node", "new", "--include-unchosen"));
    assertEquals(before, contents(temp.resolve("node")));
  }

  @Test
  void shouldNotHideThatTheEndOfAJournalIsLost() throws IOException {
    final Path segment = files(temp.resolve("node/segments"), ".cq4").get(0);
    final byte[] bytes = Files.readAllBytes(segment);
    final int at =
        new String(bytes, ISO_8859_1)
            .indexOf(new String(SumMachine.command(80).byteArray(), ISO_8859_1), 4096);
    Arrays.fill(bytes, at, bytes.length, (byte) 0);
    Files.write(segment, bytes);
    assertRefused(restore("node", "new", "--discard-unchosen"), "may have held more than instance");
  }

  @ParameterizedTest
  @ValueSource(strings = {"node", "archive"})
  void shouldFallBackToAnOlderSnapshotAndSaySo(final String source) throws IOException {
    final Path newest = files(temp.resolve(source).resolve("snapshots"), "0060").get(0);
    Files.write(newest, new byte[100]);
    final CommandRun run = restore(source, "new", "--discard-unchosen");
    assertRestored(CHOSEN, run);
    assertTrue(run.err().contains(newest.getFileName() + " "), run.err());
    assertTrue(run.err().contains("trying an older snapshot"), run.err());
  }

  @Test
  void shouldNotIgnoreARedoLogAfterAHostCrash() throws IOException {
    final Path node = temp.resolve("node");
    final NodeManifest found = NodeManifest.read(node);
    new NodeManifest(
            5,
            1,
            found.membership(),
            found.salt(),
            found.incarnation(),
            "an-earlier-boot",
            Durability.DURABLE,
            false,
            found.segment(),
            false,
            0,
            0,
            0,
            "")
        .write(Disk.SYSTEM, node);
    Files.createFile(node.resolve(RedoFile.FILE_NAME));
    assertRefused(restore("node", "new", "--include-unchosen"), "start the node once and stop it");
    assertRestored(CHOSEN, restore("node", "new", "--to-instance=90"));
  }

  @Test
  void shouldNameAChunkThatIsDamagedOrMissing() throws IOException {
    final Path chunk = files(temp.resolve("archive"), "0061-").get(0);
    final byte[] truncated = Arrays.copyOf(Files.readAllBytes(chunk), (int) Files.size(chunk) - 1);
    final byte[] corrupt = Files.readAllBytes(chunk);
    corrupt[corrupt.length / 2] ^= 1;
    final byte[] swapped = Files.readAllBytes(files(temp.resolve("archive"), "0031-").get(0));
    for (final byte[] bytes : List.of(truncated, corrupt, swapped)) {
      Files.write(chunk, bytes);
      assertRefused(restore("archive", "new"), chunk.getFileName() + " is damaged");
    }
    Files.delete(chunk);
    assertRefused(restore("archive", "new"), "lacks instances 61 to 90");
  }

  @Test
  void shouldKeepCertificatesRevoked() {
    final Configuration first =
        Configuration.servers(1)
            .withAgreedSettings(AgreedSettings.DEFAULT.withRevoked(List.of(7L)));
    final Configuration second =
        first.next(
            1, first.members(), first.quorums(), first.agreed().withRevoked(List.of(7L, 8L)), 0);
    final byte[] change = ConfigurationCodec.encode(second);
    try (Archive inherited =
            Archive.create(temp + "/inherited", StoreOptions.DEFAULT, 5, "", first);
        Archive changed = Archive.create(temp + "/changed", StoreOptions.DEFAULT, 5, "", first);
        ArchiveWriter writer = new ArchiveWriter(changed)) {
      inherited.addSnapshot(new SnapshotDirectory(temp.resolve("node/snapshots"), 5, 2).file(30));
      writer.append(1, new UnsafeBuffer(change), 0, change.length);
    }

    assertRestored(30, restore("inherited", "a"));
    assertEquals(List.of(7L), identity("a").agreed().revoked());
    assertEquals("", restore("changed", "b").err());
    assertEquals(List.of(7L, 8L), identity("b").agreed().revoked());
  }

  @ParameterizedTest
  @ValueSource(strings = {"node", "archive"})
  @Tag("thorough")
  void shouldKeepTheRevocationsAfterTheRestoredMoment(final String source) {
    assertRestored(20, restore(source, "before", "--to-instance=20"));
    final byte[] change = ConfigurationCodec.encode(revoking(VOTED + 1, -7L));
    archive(VOTED + 1, change);
    try (Journal journal = open(false)) {
      // The directory has the change only as a vote.
      while (journal.vote(VOTED + 1, Ballot.of(1, 1), new UnsafeBuffer(change), 0, change.length)
          < 0) {
        journal.doWork();
      }
    }

    assertRestored(20, restore(source, "a", "--to-instance=20", "--save=" + temp + "/saved"));
    assertRestored(60, restore(source, "b", "--to-time=2026-01-01T00:01:00Z"));
    assertRestored(20, restore("saved", "c"));
    assertRestored(20, restore("a", "d", "--set=cluster.id=7"));

    for (final String name : List.of("a", "b", "c", "d")) {
      assertEquals(List.of(-7L), identity(name).agreed().revoked(), name);
    }
    assertEquals(identity("a"), identity("c"));
    assertNotEquals(
        NodeConfig.fingerprint(identity("before"), ""), NodeConfig.fingerprint(identity("a"), ""));
  }

  @ParameterizedTest
  @ValueSource(strings = {"node", "archive"})
  void shouldKeepARevocationThatOnlyALaterSnapshotHas(final String source) {
    final SnapshotDirectory snapshots = new SnapshotDirectory(temp.resolve("node/snapshots"), 5, 3);
    snapshots.save(
        new SnapshotMetadata(
            5, revoking(150, 7L), 200, Long.MAX_VALUE, 0, 1, 1, "SumMachine", 1, 1),
        output -> {},
        new SystemState()::save);
    try (Archive archive = Archive.open(temp + "/archive", StoreOptions.DEFAULT)) {
      archive.addSnapshot(snapshots.file(200));
    }

    final CommandRun run = restore(source, "new", "--to-instance=30");

    assertRestored(30, run);
    assertEquals("", run.err());
    assertEquals(List.of(7L), identity("new").agreed().revoked());
  }

  @Test
  void shouldLookForRevocationsBeyondDamage() throws IOException {
    Files.write(files(temp.resolve("archive/snapshots"), "0060").get(0), new byte[100]);
    Files.write(files(temp.resolve("archive"), "0031-").get(0), new byte[100]);
    final CommandRun damaged = restore("archive", "a", "--to-instance=20");
    assertRestored(20, damaged);
    assertTrue(damaged.err().contains("revoke it again"), damaged.err());

    archive(100, ConfigurationCodec.encode(revoking(100, 7L, 8L)));
    archive(101, ConfigurationCodec.encode(revoking(101, 8L)));

    assertEquals("", restore("archive", "b", "--to-instance=20").err());
    assertEquals(List.of(8L), identity("b").agreed().revoked(), "7 was revoked by mistake");
  }

  @Test
  void shouldNotRestoreANodeWhoseCertificateIsRevoked() throws Exception {
    final Path node = temp.resolve("cluster/node-1");
    assertEquals(0, CommandRun.of("init", temp + "/cluster", "--hosts=127.0.0.1").exitCode());
    try (InputStream file = Files.newInputStream(node.resolve("tls.crt"))) {
      final Certificate own = CertificateFactory.getInstance("X.509").generateCertificate(file);
      final long id = Identity.of((X509Certificate) own).certificateId();
      archive(CHOSEN + 1, ConfigurationCodec.encode(revoking(CHOSEN + 1, id)));
    }

    assertRefused(
        restore(
            "archive",
            "new",
            "--to-instance=20",
            "--set=application.name=SumMachine",
            node + "/node.properties"),
        "has been revoked");
  }

  private static Configuration revoking(final long instance, final Long... certificates) {
    final Configuration first = Configuration.servers(1);
    return first.next(
        instance,
        first.members(),
        first.quorums(),
        first.agreed().withRevoked(List.of(certificates)),
        0);
  }

  private void archive(final long instance, final byte[] value) {
    try (Archive archive = Archive.open(temp + "/archive", StoreOptions.DEFAULT);
        ArchiveWriter writer = new ArchiveWriter(archive)) {
      writer.append(instance, new UnsafeBuffer(value), 0, value.length);
    }
  }

  @Test
  void shouldGiveTheSameBytesAndIdentityFromEverySource() throws IOException {
    assertRestored(75, restore("node", "a", "--to-instance=75", "--save=" + temp + "/saved"));
    Files.delete(files(temp.resolve("node/snapshots"), "0060").get(0));
    assertRestored(75, restore("node", "b", "--to-instance=75"));
    assertRestored(75, restore("archive", "c", "--to-instance=75"));
    assertRestored(75, restore("saved", "d", NO_APPLICATION, "--to-instance=75"));
    assertRestored(76, restore("archive", "other", "--to-instance=76"));
    for (final String name : List.of("b", "c", "d")) {
      assertEquals(
          contents(temp.resolve("a/snapshots")), contents(temp.resolve(name + "/snapshots")));
      assertEquals(identity("a"), identity(name));
    }
    assertFalse(identity("a").equals(identity("other")));
    assertRefused(restore("node", "new", "--save=" + temp + "/archive"), "is not empty");
  }

  @Test
  void shouldPrintWhatFollowsTheOldestSnapshotIfTheLogHasNoBeginning() {
    assertRestored(75, restore("node", "a", "--to-instance=75", "--save=" + temp + "/saved"));
    for (final String source : List.of("a", "saved")) {
      final String sum = "--application=" + SumMachine.class.getName();
      assertTrue(journal("print", source, sum).err().contains("starting after instance 75"));
      assertEquals(1, journal("print", source, sum, "--from=70").exitCode());
    }
  }

  @Test
  void shouldNameTheRemedyForAWrongSourceOrSetting() {
    assertRefused(restore("node", "archive"), "move the contents elsewhere");
    assertRefused(restore("node", "new", "--set=cluster.id=5"), "such as cluster.id=6");
    try (Journal running = open(false)) {
      running.doWork();
      assertRefused(restore("node", "new"), "stop the node first");
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"-", "s3:/bucket/prefix", "gs://bucket/prefix"})
  void shouldRefuseADestinationThatIsNotMeantAsADirectory(final String destination) {
    assertRefused(restore("archive", "new", "--save=" + destination), "is not a location");
  }

  @ParameterizedTest
  @ValueSource(strings = {"127.0.0.1:8333", "localhost:8333"})
  void shouldRefuseAnEndpointWithoutAScheme(final String endpoint) {
    final CommandRun run = restore("archive", "new", "--s3-endpoint=" + endpoint);
    assertEquals(2, run.exitCode(), run.err());
    assertTrue(run.err().contains("must begin with https:// or http://"), run.err());
  }

  @Test
  void shouldGiveTheDirectoryItsOwnerIfRootRestores() throws IOException {
    assumeTrue(Files.getAttribute(temp, "unix:uid").equals(0));
    final Path volume = Files.createDirectory(temp.resolve("volume"));
    Files.setAttribute(volume, "unix:uid", 1234);
    Files.setAttribute(volume, "unix:gid", 5678);
    assertRestored(CHOSEN, restore("archive", "volume"));
    assertRestored(CHOSEN, restore("archive", "volume/missing/data"));
    try (Stream<Path> files = Files.walk(volume)) {
      for (final Path file : files.toList()) {
        assertEquals(
            Map.of("uid", 1234, "gid", 5678),
            Files.readAttributes(file, "unix:uid,gid", LinkOption.NOFOLLOW_LINKS),
            file.toString());
      }
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"node", "archive"})
  void shouldPrintAPeriod(final String source) {
    final String sum = "--application=" + SumMachine.class.getName();
    final CommandRun run = journal("print", source, sum, "--from=2026-01-01T00:01:00Z", "--to=61");
    assertEquals(
        """
        instance=60 time=2026-01-01T00:01:00Z command session=16384 sequence=60 payload=3c00000000000000
          reply session=16384 sequence=60 payload=2607000000000000
        instance=61 time=2026-01-01T00:01:01Z command session=16384 sequence=61 payload=3d00000000000000
          reply session=16384 sequence=61 payload=6307000000000000
        """,
        run.out(),
        run.err());
    assertEquals(CHOSEN + 1, journal("print", source, sum, "--json").out().lines().count());
    assertTrue(
        journal("replay", source, sum, "--to=2026-01-01T00:00:45Z").out().contains(hashes.get(45)));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "'" + ANSWER + "'|2|no difference in 91 calls",
        "'context.reply(sum, 0, 2); context.publish(sum, 0, 1);'|2|messages first differ at instance=1 ",
        "'if (n == 33) context.cancel(1);" + ANSWER + "'|1|states first differ at instance=33 ",
        "'" + ANSWER + "if (n == 44) buffer.getLong(8);'|1|+ failure java.lang.IndexOutOfBounds",
        "'context.publish(sum, 0, 1); context.reply(sum, 0, n < 77 ? 2 : 3);'|1|messages first differ at instance=77 ",
        "'context.publish(sum, n < 78 ? 0 : 1, 1); context.reply(sum, 0, 2);'|1|messages first differ at instance=78 ",
        "'if (n == 71) sum.putLong(8, 1);" + ANSWER + "'|1|states first differ at instance=71 ",
        "'if (n == 12) sum.putLong(8, 1); if (n == 80) return;"
            + ANSWER
            + "'|2|states first differ at instance=12 "
      })
  @Tag("thorough")
  void shouldFindTheFirstCommandAfterWhichTwoReleasesDiffer(
      final String code, final int version, final String expected) throws IOException {
    final CommandRun run =
        journal(
            "replay",
            "archive",
            "--application=Adder",
            "-cp=" + compile("old", ANSWER, 1),
            "--compare-with=" + compile("new", code, version));
    assertTrue(run.out().replace('\n', ' ').contains(expected), run.toString());
    assertEquals(expected.startsWith("no") ? 0 : 1, run.exitCode());
  }

  @Test
  void shouldCompareWhatAFailedCommandLeavesBehindButNotItsException() throws IOException {
    final String old = "-cp=" + compile("old", "if (n == 9) throw new RuntimeException();", 1);
    final Path same = compile("same", "if (n == 9) buffer.getLong(8);", 1);
    final Path other = compile("other", "if (n == 9) { sum.putLong(8, 1); buffer.getLong(8); }", 1);

    assertEquals(
        "no difference in 91 calls after instance 0, of which 1 failed\n",
        journal("replay", "archive", "--application=Adder", old, "--compare-with=" + same).out());
    assertTrue(
        journal("replay", "archive", "--application=Adder", old, "--compare-with=" + other)
            .out()
            .startsWith("the states first differ at\ninstance=9 "));
  }

  @Test
  void shouldAcceptStatesWhoseEntriesAreInAnotherOrder() throws IOException {
    final Path one = compile("one", "sum.putInt(8, 1); sum.putInt(12, 2);", 1);
    final Path other = compile("other", "sum.putInt(8, 2); sum.putInt(12, 1);", 1);

    final CommandRun run =
        journal(
            "replay", "archive", "--application=Adder", "-cp=" + one, "--compare-with=" + other);
    assertEquals(0, run.exitCode(), run::toString);
    assertTrue(run.out().contains("differ in order"), run::toString);

    restore("archive", "1", "--application=Adder", "-cp=" + one, "--to-instance=20");
    restore("archive", "2", "--application=Adder", "-cp=" + other, "--to-instance=20");
    assertEquals(identity("1"), identity("2"));
  }

  @Test
  @Tag("thorough")
  void shouldSeparateRestoredStatesThatHaveGivenTheSameOutput() throws IOException {
    for (final String name : List.of("1", "2")) {
      final Path code = compile("code" + name, "sum.putLong(8, " + name + ");", 1);
      assertEquals(
          "",
          restore("archive", name, "--application=Adder", "-cp=" + code, "--to-instance=20").err());
    }

    assertNotEquals(identity("1"), identity("2"));
  }

  @Test
  void shouldRefuseASnapshotThatTheApplicationCannotLoad() {
    final SnapshotDirectory snapshots = new SnapshotDirectory(temp.resolve("node/snapshots"), 5, 2);
    snapshots.save(
        new SnapshotMetadata(5, null, 70, 0, 0, 1, 1, "SumMachine", 1, 1),
        output -> {},
        new SystemState()::save);

    assertRefused(restore("node", "new", "--to-instance=70"), "SumMachine cannot load");
  }

  @Test
  void shouldNotCompareAClassWithItself() {
    assertRefused(
        journal(
            "replay",
            "node",
            "--application=" + SumMachine.class.getName(),
            "--compare-with=" + temp),
        "hides the one of --compare-with");
  }

  private Path compile(final String name, final String code, final int version) throws IOException {
    final Path directory = Files.createDirectory(temp.resolve(name));
    final Path file =
        Files.writeString(
            directory.resolve("Adder.java"),
            MACHINE.replace("CODE", code).replace("VERSION", Integer.toString(version)));
    final String classPath = System.getProperty("java.class.path");
    assertEquals(
        0,
        ToolProvider.getSystemJavaCompiler()
            .run(null, null, null, "-proc:none", "-cp", classPath, file.toString()));
    return directory;
  }

  private CommandRun journal(final String command, final String source, final String... more) {
    return CommandRun.of(
        Stream.concat(Stream.of("journal", command, temp + "/" + source), Stream.of(more))
            .toArray(String[]::new));
  }

  private CommandRun restore(final String source, final String target, final String... more) {
    final List<String> arguments =
        new ArrayList<>(List.of("restore", "--from=" + temp.resolve(source)));
    arguments.addAll(List.of(more));
    for (final String option :
        List.of(
            "--application=" + SumMachine.class.getName(),
            "--set=cluster.id=6",
            "--set=node.id=1",
            "--set=members=1=127.0.0.1:9000",
            "--set=segment.length=8MiB",
            "--set=term.length=1MiB",
            "--set=data.dir=" + temp.resolve(target))) {
      final String name = option.substring(0, option.lastIndexOf('='));
      if (Stream.of(more).noneMatch(each -> each.startsWith(name))) {
        arguments.add(option);
      }
    }
    arguments.remove(NO_APPLICATION);
    return CommandRun.of(arguments.toArray(String[]::new));
  }

  private void assertRestored(final int instance, final CommandRun run) {
    assertEquals(0, run.exitCode(), run.err());
    assertEquals(
        List.of(
            "instance      " + instance,
            "cluster time  " + EPOCH.plusSeconds(instance),
            "state hash    " + hashes.get(instance)),
        run.out().lines().filter(line -> line.contains("  ")).limit(3).toList());
  }

  private void assertRefused(final CommandRun run, final String reason) {
    assertEquals(1, run.exitCode(), run.toString());
    assertTrue(run.err().contains(reason), run.err());
    assertFalse(Files.exists(temp.resolve("new")));
  }

  private Configuration identity(final String name) {
    return StoredMembership.read(temp.resolve(name)).origin();
  }

  private static List<Path> files(final Path directory, final String part) throws IOException {
    try (Stream<Path> files = Files.walk(directory)) {
      return files
          .filter(file -> Files.isRegularFile(file) && file.getFileName().toString().contains(part))
          .sorted()
          .toList();
    }
  }

  private static Map<Path, String> contents(final Path directory) throws IOException {
    final Map<Path, String> contents = new TreeMap<>();
    for (final Path file : files(directory, "")) {
      contents.put(directory.relativize(file), Files.readString(file, ISO_8859_1));
    }
    return contents;
  }

  private Journal open(final boolean isBootstrap) {
    return TestJournal.open(temp.resolve("node"), isBootstrap);
  }
}
