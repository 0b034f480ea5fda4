package io.synod.cli.journal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.synod.api.CommandContext;
import io.synod.api.Declaration;
import io.synod.cli.CommandRun;
import io.synod.cli.FailingOutput;
import io.synod.cli.FakeTerminal;
import io.synod.cli.SumMachine;
import io.synod.cli.TestJournal;
import io.synod.paxos.Ballot;
import io.synod.paxos.Configuration;
import io.synod.paxos.ConfigurationCodec;
import io.synod.server.internal.statemachine.BatchBuilder;
import io.synod.server.internal.statemachine.CommandApplier;
import io.synod.server.internal.statemachine.SessionTable;
import io.synod.server.internal.storage.journal.HistoryFiles;
import io.synod.server.internal.storage.journal.Journal;
import io.synod.server.internal.storage.journal.RecoveryProgress;
import io.synod.server.internal.storage.journal.tools.JournalCorruption;
import io.synod.server.internal.storage.journal.tools.JournalReader;
import io.synod.server.internal.storage.journal.tools.JournalRecord;
import io.synod.server.internal.storage.journal.tools.JournalVisitor;
import io.synod.server.internal.storage.journal.tools.UnsafeRecovery;
import io.synod.server.internal.storage.snapshot.SnapshotDirectory;
import io.synod.server.internal.storage.snapshot.SnapshotMetadata;
import io.synod.test.StatelessMachine;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.Writer;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class JournalCommandTest {
  private static final int INSTANCES = 200;
  private static final int CHOSEN = 190;
  private static final long TIME_NS = 1_700_000_000_000_000_000L;
  private static final long FIRST_SESSION = SessionTable.idOf(1, 0);
  private static final long BALLOT = Ballot.of(3, 1);

  @TempDir private Path temp;
  private Path directory;
  private final SumMachine chosen = new SumMachine();
  private final SumMachine half = new SumMachine();
  private final CommandApplier toChosen = new CommandApplier(chosen, TestJournal.NO_REPLIES);
  private final CommandApplier toHalf = new CommandApplier(half, TestJournal.NO_REPLIES);

  @BeforeEach
  void write() {
    directory = temp.resolve("node-1");
    final BatchBuilder batch = new BatchBuilder(1024, 256);
    try (Journal journal = open(true)) {
      journal.promise(BALLOT);
      for (long instance = 1; instance <= INSTANCES; instance++) {
        batch.clear();
        for (int i = 0; i < 2 && instance == 1; i++) {
          batch.appendOpen(i, i, 1_000_000_000, 1024, 10, "ann");
        }
        for (int i = 0; i < 2; i++) {
          batch.append(
              FIRST_SESSION + i,
              0,
              instance,
              0,
              SumMachine.command(instance * 2 + i),
              0,
              Long.BYTES);
        }
        batch.finish(TIME_NS + instance);
        while (journal.vote(instance, BALLOT, batch.buffer(), 0, batch.length()) < 0) {
          // Another thread is preparing the next segment.
          journal.doWork();
          Thread.onSpinWait();
        }
        if (instance <= CHOSEN) {
          toChosen.apply(instance, batch.buffer(), 0, batch.length());
          journal.chosenThrough(instance);
        }
        if (instance <= INSTANCES / 2) {
          toHalf.apply(instance, batch.buffer(), 0, batch.length());
        }
      }
    }
  }

  @Test
  void shouldPrintRecordsAndCommandsWhenDumped() {
    final CommandRun run = run("dump", "--instances=7");
    assertEquals(0, run.exitCode(), run.err());
    final List<String> lines = run.out().lines().toList();
    assertEquals(3, lines.size(), run.out());
    assertTrue(lines.get(0).contains("vote     instance=7 ballot=3.1 promised=3.1"), run.out());
    assertTrue(lines.get(0).contains("time=2023-11-14T22:13:20.000000007Z"), run.out());
    assertTrue(
        lines.get(1).contains("session=" + FIRST_SESSION + " sequence=7")
            && lines.get(1).contains("payload=0e00000000000000"),
        run.out());
    assertTrue(
        lines.get(2).contains("session=" + (FIRST_SESSION + 1))
            && lines.get(2).contains("payload=0f00000000000000"),
        run.out());
    assertTrue(run("dump", "--instances=33", "--payload=ascii").out().contains("payload=B......."));
    assertFalse(run("dump", "--payload=none").out().contains("payload="));
  }

  @Test
  void shouldStopIfTheOutputFails() {
    for (final String command : List.of("dump", "print")) {
      final String[] arguments = {
        "journal", command, directory.toString(), "--application=" + SumMachine.class.getName()
      };
      final FailingOutput out = new FailingOutput(0);
      assertEquals(0, out.run(arguments).exitCode());
      assertTrue(out.offered() > 0, command);
      assertTrue(out.offered() < CommandRun.of(arguments).out().length(), command);
    }
  }

  @Test
  void shouldShowProgressOnATerminalAndLeaveTheSameText() {
    final String sum = "--application=" + SumMachine.class.getName();
    final Map<String, List<String>> tasks =
        Map.of(
            "dump", List.of("dump"),
            "print", List.of("scanning", "replay"),
            "replay", List.of("replay", "hashing"));
    tasks.forEach(
        (command, expected) -> {
          final String[] arguments = {"journal", command, directory.toString(), sum};
          final CommandRun plain = CommandRun.of(arguments);
          try (FakeTerminal terminal = new FakeTerminal()) {
            assertEquals(0, terminal.run(arguments));
            assertEquals(expected, terminal.tasks());
            assertEquals(plain.out(), terminal.screen());
          }
        });
  }

  @Test
  void shouldKeepToTheFiltersWhenDumped() {
    assertEquals(1, run("dump", "--kind=promise").out().lines().count());
    assertEquals(5, run("dump", "--kind=vote", "--limit=5", "--json").out().lines().count());
    assertEquals(0, run("dump", "--ballot=4.1").out().lines().count());
    assertEquals(INSTANCES + 1, run("dump", "--ballot=3.1", "--json").out().lines().count());
    assertEquals(11, run("dump", "--instances=190..", "--json").out().lines().count());
    final String json =
        run("dump", "--session=" + (FIRST_SESSION + 1), "--instances=3..4", "--json").out();
    json.lines()
        .map(line -> JsonParser.parseString(line).getAsJsonObject())
        .forEach(
            record -> {
              assertEquals(1, record.getAsJsonArray("commands").size());
              assertTrue(record.get("intact").getAsBoolean());
            });
    assertEquals(2, json.lines().count());
    assertEquals(0, run("dump", "--session=3").out().lines().count());
  }

  @Test
  void shouldVerifyAnIntactJournal() {
    final CommandRun run = run("verify");
    assertEquals(0, run.exitCode(), run.out());
    assertTrue(run.out().contains("clusterId=5 nodeId=1") && run.out().contains(": intact"));
    final JsonObject json = JsonParser.parseString(run("verify", "--json").out()).getAsJsonObject();
    assertEquals(0, json.get("corruptionCount").getAsInt());
  }

  @Test
  void shouldReportACorruptRecordAndFail() throws IOException {
    final String place = corrupt(150);
    final CommandRun run = run("verify");
    assertEquals(1, run.exitCode(), run.out());
    assertTrue(run.out().startsWith("CORRUPT body at segments/"), run.out());
    assertTrue(run.out().contains(place) && run.out().contains("instance=150"), run.out());
    assertTrue(run.out().contains("1 corrupt"), run.out());
    assertTrue(run("dump", "--instances=150").out().contains(" CORRUPT"));
  }

  @Test
  void shouldReportAManifestThatWasRestoredFromAnOlderCopy() throws IOException {
    final Path identity = directory.resolve("manifest");
    final byte[] older = Files.readAllBytes(identity);
    open(false).close();
    Files.write(identity, older);
    final CommandRun run = run("verify");
    assertEquals(1, run.exitCode(), run.out());
    assertTrue(
        run.out().contains("CORRUPT manifest") && run.out().contains("would refuse"), run.out());
  }

  @Test
  void shouldNotCallAnUnreadableManifestCorrupt() throws IOException {
    Files.delete(directory.resolve("manifest"));
    Files.createDirectory(directory.resolve("manifest"));
    final CommandRun run = run("verify");
    assertEquals(1, run.exitCode(), run.out());
    assertEquals("", run.out());
    assertContains(run.err(), "cannot be read");
  }

  @Test
  void shouldSayHowFarTheLogIsChosenWhenVerified() {
    assertContains(run("verify").out(), "chosen through " + CHOSEN + ": intact");
  }

  @Test
  void shouldReachTheStateOfTheNodesWhenReplayed() {
    final CommandRun run = run("replay");
    assertEquals(0, run.exitCode(), run.err());
    assertTrue(run.out().contains("instance      " + CHOSEN), run.out());
    assertTrue(run.out().contains("state hash    " + hash(toChosen)), run.out());
    final CommandRun until = run("replay", "--to=" + INSTANCES / 2, "--json");
    final JsonObject json = JsonParser.parseString(until.out()).getAsJsonObject();
    assertEquals(hash(toHalf), json.get("stateHash").getAsString());
    final CommandRun all = run("replay", "--include-unchosen");
    assertTrue(all.out().contains("instance      " + INSTANCES), all.out());
  }

  @Test
  void shouldStopAReplayBeforeACorruptOrUnchosenInstance() throws IOException {
    final CommandRun beyond = run("replay", "--to=" + INSTANCES);
    assertEquals(1, beyond.exitCode());
    assertTrue(beyond.err().contains("chosen through instance " + CHOSEN), beyond.err());
    corrupt(150);
    final CommandRun run = run("replay");
    assertEquals(1, run.exitCode());
    assertTrue(run.out().contains("instance      149"), run.out());
    assertTrue(run.err().contains("instance=150 is corrupt"), run.err());
    assertEquals(0, run("replay", "--to=149").exitCode());
  }

  @Test
  void shouldReplayFromTheNewestSnapshotAtOrBelowTheTarget() throws IOException {
    final Path snapshot = snapshotOfHalf();
    // Records before the snapshot are not needed, as after log compaction.
    corrupt(20);

    final CommandRun run = run("replay");
    assertEquals(0, run.exitCode(), run.err());
    assertTrue(run.out().contains("from          the snapshot of instance 100"), run.out());
    assertTrue(run.out().contains("state hash    " + hash(toChosen)), run.out());
    assertTrue(run("replay", "--to=" + INSTANCES / 2).out().contains(hash(toHalf)));
    assertTrue(run("replay", "--to=90").err().contains("instance=20 is corrupt"));
    assertTrue(run("replay", "--from=1").err().contains("instance=20 is corrupt"));
    final CommandRun named = run("replay", "--from-snapshot=" + snapshot, "--json");
    final JsonObject json = JsonParser.parseString(named.out()).getAsJsonObject();
    assertEquals(INSTANCES / 2, json.get("snapshot").getAsLong());
    assertEquals(hash(toChosen), json.get("stateHash").getAsString());
    final CommandRun behind = run("replay", "--from-snapshot=" + snapshot, "--to=90");
    assertEquals(1, behind.exitCode());
    assertTrue(behind.err().contains("but its target is instance 90"), behind.err());
    final CommandRun both = run("replay", "--from=1", "--from-snapshot=" + snapshot);
    assertEquals(2, both.exitCode());
  }

  @Test
  void shouldSkipACorruptSnapshotUnlessItIsNamed() throws IOException {
    final Path snapshot = snapshotOfHalf();
    final byte[] bytes = Files.readAllBytes(snapshot);
    bytes[bytes.length / 2]++;
    Files.write(snapshot, bytes);

    final CommandRun run = run("replay");
    assertEquals(0, run.exitCode(), run.err());
    assertTrue(run.err().contains(snapshot.toString()), run.err());
    assertTrue(run.out().contains("from          instance 1"), run.out());
    assertTrue(run.out().contains(hash(toChosen)), run.out());
    assertEquals(1, run("replay", "--from-snapshot=" + snapshot).exitCode());
  }

  @Test
  void shouldNotGuessTheApplicationIfTheDirectoryRecordsNone() {
    final CommandRun run = CommandRun.of("journal", "replay", directory.toString());
    assertEquals(1, run.exitCode());
    assertTrue(run.err().contains("records no application name"), run.err());
    assertEquals("", run.out());
  }

  @Test
  void shouldReplayACorruptInstanceThatWasLearnedAgain() throws IOException {
    final UnsafeBuffer value = value(150);
    corrupt(150);
    try (Journal journal = open(false)) {
      journal.learned(150, BALLOT, value, 0, value.capacity());
    }
    final CommandRun run = run("replay");
    assertEquals(0, run.exitCode(), run.err());
    assertTrue(run.out().contains("state hash    " + hash(toChosen)), run.out());
    final CommandRun verified = run("verify");
    assertEquals(0, verified.exitCode(), verified.out());
    assertTrue(verified.out().contains("repaired by a later record"), verified.out());
  }

  @Test
  void shouldReplayWhatWasChosenWhenItHadBeenTakenAsLost() throws IOException {
    final UnsafeBuffer value = value(150);
    corrupt(150);
    try (UnsafeRecovery lost = UnsafeRecovery.open(directory, 0, RecoveryProgress.NONE)) {
      lost.accept();
    }
    assertEquals(149, chosenThrough());
    final CommandRun verified = run("verify");
    assertEquals(1, verified.exitCode());
    assertTrue(verified.out().contains("accepted as lost by synod unsafe-recover"), verified::out);
    final CommandRun without = run("replay");
    assertTrue(without.out().contains("149"), without::out);

    try (Journal journal = open(false)) {
      journal.learned(150, BALLOT, value, 0, value.capacity());
      journal.chosenThrough(CHOSEN);
    }
    final CommandRun run = run("replay");
    assertEquals(0, run.exitCode(), run.err());
    assertTrue(run.out().contains(hash(toChosen)), run.out());
  }

  private long chosenThrough() {
    return JsonParser.parseString(run("verify", "--json").out())
        .getAsJsonObject()
        .get("chosenThrough")
        .getAsLong();
  }

  @Test
  void shouldNameAValueThatIsNoBatch() {
    try (Journal journal = open(false)) {
      journal.vote(INSTANCES + 1, BALLOT, new UnsafeBuffer(new byte[64]), 0, 64);
      journal.chosenThrough(INSTANCES + 1);
    }
    final CommandRun run = run("verify");
    assertEquals(1, run.exitCode(), run.out());
    assertTrue(run.out().startsWith("CORRUPT malformed at segments/"), run.out());
    final CommandRun replay = run("replay");
    assertTrue(replay.out().contains("instance      " + INSTANCES), replay.out());
    assertTrue(replay.err().contains("cannot be applied: unknown schema"), replay.err());
  }

  /** Replies with the application version that each command sees. */
  public static final class TwoVersions extends StatelessMachine {
    @Override
    public void onCommand(
        final CommandContext context,
        final DirectBuffer buffer,
        final int offset,
        final int length) {
      context.reply(SumMachine.command(context.applicationVersion()), 0, 1);
    }

    @Override
    public Declaration declaration() {
      return Declaration.DEFAULT.withVersions(1, 2);
    }
  }

  /** The change replaces the vote at its instance, and voids the old votes after it. */
  @Test
  void shouldUnderstandAChangeThatActivatesAVersion() {
    final Configuration first = Configuration.servers(1);
    final Configuration second =
        first.next(
            CHOSEN + 1,
            first.members(),
            first.quorums(),
            first.agreed().withApplicationVersion(2),
            0);
    final UnsafeBuffer change = new UnsafeBuffer(ConfigurationCodec.encode(second));
    final BatchBuilder batch = new BatchBuilder(1024, 256);
    batch.append(FIRST_SESSION, 0, CHOSEN + 1, 0, SumMachine.command(1), 0, Long.BYTES);
    batch.finish(TIME_NS);
    try (Journal journal = open(false)) {
      journal.vote(CHOSEN + 1, Ballot.of(4, 1), change, 0, change.capacity());
      journal.chosenThrough(CHOSEN + 1);
      journal.vote(CHOSEN + 2, Ballot.of(2, 1, 1), batch.buffer(), 0, batch.length());
    }

    assertEquals(0, run("verify").exitCode());
    assertContains(
        run("dump", "--ballot=4.1").out(),
        "entry=change configuration=2 members=1= phase1=1 phase2=1 applicationVersion=2");
    assertContains(run("dump", "--ballot=2:1.1").out(), "instance=192 ballot=2:1.1");

    final CommandRun old = run("replay");
    assertEquals(1, old.exitCode());
    assertContains(old.out(), hash(toChosen));
    assertContains(old.err(), "instance 191 of the log needs application version 2");

    final CommandRun replay =
        CommandRun.of(
            "journal",
            "print",
            directory.toString(),
            "--include-unchosen",
            "--application=" + TwoVersions.class.getName());
    assertEquals(0, replay.exitCode(), replay.err());
    assertContains(replay.out(), "reply session=" + FIRST_SESSION + " sequence=190 payload=01");
    assertContains(replay.out(), "reply session=" + FIRST_SESSION + " sequence=191 payload=02");
    assertContains(
        replay.out(), "instance=191 time=2023-11-14T22:13:20.000000190Z version number=2");
  }

  private static void assertContains(final String text, final String part) {
    assertTrue(text.contains(part), () -> "no '" + part + "' in: " + text);
  }

  @Test
  void shouldReadWhileTheNodeHoldsTheDirectory() {
    try (Journal journal = open(false)) {
      journal.promise(Ballot.of(9, 1));
      assertEquals(0, run("verify").exitCode());
      assertEquals(1, run("dump", "--ballot=9.1").out().lines().count());
    }
  }

  @Test
  void shouldSayWhatIsWrongWithTheDirectory() throws IOException {
    final CommandRun none = CommandRun.of("journal", "verify", temp.resolve("none").toString());
    assertEquals(1, none.exitCode());
    assertTrue(none.err().contains("does not exist"), none.err());
    final Path empty = Files.createDirectory(temp.resolve("empty"));
    final CommandRun other = CommandRun.of("journal", "verify", empty.toString());
    assertEquals(1, other.exitCode());
    assertTrue(other.err().contains("not a data directory"), other.err());
    Files.delete(empty);
  }

  @Test
  @Tag("thorough")
  void shouldStartFromTheEarliestStateThatTheHistoryContinues() throws IOException {
    final Path source = directory;
    directory = temp.resolve("compacted");
    // Each start begins a new segment.
    for (long first = 1; first <= CHOSEN; first += 60) {
      try (Journal journal = open(first == 1)) {
        for (long instance = first; instance < first + 60 && instance <= CHOSEN; instance++) {
          final UnsafeBuffer value = new Found(instance, source).value;
          journal.learned(instance, Ballot.of(1, 1), value, 0, value.capacity());
          journal.chosenThrough(instance);
        }
      }
    }
    try (Journal journal = open(false)) {
      journal.truncate(CHOSEN).run();
      assertContains(run("replay").out(), hash(toChosen));
      journal.history().orElseThrow().addSnapshot(snapshotOfHalf());
    }
    assertEquals(0, earliest());

    Files.delete(HistoryFiles.list(directory).segments().get(0).file());
    assertEquals(INSTANCES / 2, earliest());
    assertContains(run("replay").out(), hash(toChosen));

    try (Journal journal = open(false)) {
      journal.installed(2 * INSTANCES);
    }
    new SnapshotDirectory(directory.resolve("snapshots"), 5, 2)
        .save(
            new SnapshotMetadata(5, null, 2 * INSTANCES, TIME_NS, 0, 0, 1, "", 1, 1),
            half::saveSnapshot,
            toHalf.systemState()::save);
    assertEquals(2 * INSTANCES, earliest());
  }

  private long earliest() {
    try (DirectoryHistory history = new DirectoryHistory(directory, false)) {
      return ReplayStart.earliest(history, new PrintWriter(Writer.nullWriter())).instance();
    }
  }

  private Path snapshotOfHalf() {
    final SnapshotDirectory snapshots = new SnapshotDirectory(directory.resolve("snapshots"), 5, 1);
    snapshots.save(
        new SnapshotMetadata(
            5, null, INSTANCES / 2, TIME_NS + INSTANCES / 2, 0, toHalf.stateHash(), 1, "", 1, 1),
        half::saveSnapshot,
        toHalf.systemState()::save);
    return snapshots.file(INSTANCES / 2);
  }

  private CommandRun run(final String command, final String... options) {
    final List<String> arguments =
        new ArrayList<>(List.of("journal", command, directory.toString()));
    arguments.addAll(List.of(options));
    if (command.equals("replay")) {
      arguments.add("--application=" + SumMachine.class.getName());
    }
    return CommandRun.of(arguments.toArray(String[]::new));
  }

  private Journal open(final boolean isBootstrap) {
    return TestJournal.open(directory, isBootstrap);
  }

  /** Flips a bit in the value of an instance, and returns the record's location. */
  private String corrupt(final long instance) throws IOException {
    final Found found = new Found(instance, directory);
    try (FileChannel channel =
        FileChannel.open(found.file, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
      final ByteBuffer one = ByteBuffer.allocate(1);
      channel.read(one, found.body + 40);
      one.put(0, (byte) (one.get(0) ^ 1)).flip();
      channel.write(one, found.body + 40);
    }
    return ":" + found.record + ":";
  }

  private UnsafeBuffer value(final long instance) {
    return new Found(instance, directory).value;
  }

  private static String hash(final CommandApplier applier) {
    return String.format(Locale.ROOT, "%016x", applier.stateHash());
  }

  /** Finds the record of an instance. */
  private static final class Found implements JournalVisitor {
    private final long instance;
    private Path file;
    private long body;
    private long record;
    private UnsafeBuffer value;

    Found(final long instance, final Path directory) {
      this.instance = instance;
      try (JournalReader reader = new JournalReader(directory)) {
        reader.read(this);
      }
    }

    @Override
    public boolean onRecord(final JournalRecord found) {
      if (found.instance() != instance) {
        return true;
      }
      file = found.file();
      body = found.offset();
      record = found.fileOffset();
      value = new UnsafeBuffer(new byte[found.length()]);
      found.buffer().getBytes(found.offset(), value, 0, found.length());
      return false;
    }

    @Override
    public void onCorruption(final JournalCorruption corrupt) {}
  }
}
