package io.synod.acceptance.faulty;

import static io.synod.acceptance.faulty.FaultyLedger.AUDIT;
import static io.synod.acceptance.faulty.SimulatedLedgers.FOUNDERS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.acceptance.faulty.FaultyLedger.Hashed;
import io.synod.api.Application;
import io.synod.api.StateMachine;
import io.synod.cli.CommandRun;
import io.synod.cli.SumCluster;
import io.synod.cli.journal.Rehearsal;
import io.synod.server.internal.runtime.metrics.Metric;
import io.synod.test.TestPorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.agrona.CloseHelper;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Runs the catalogue on real nodes for what the simulator lacks: files, backups, the archive, the
 * commands and a clean stop. The expected outcomes are those of the {@link Guide}.
 */
@Tag("slow")
@Timeout(180)
class FaultyServiceNodesTest {
  private static final String APPLICATION = "--application=" + Ledger.class.getName();
  private static final String RANGE =
      "instances [0-9]+ to [0-9]+ .* than the log records.* The likely causes are ";
  private static final String RUNBOOK = "Repair a faulty snapshot";
  private static final AtomicReference<Supplier<StateMachine>> TOOL_CODE = new AtomicReference<>();

  private final LedgerClient client = new LedgerClient();
  private final Map<Integer, AtomicLong> hostFiles = new HashMap<>();
  private final Map<Integer, FaultyLedger> ledgers = new HashMap<>();
  @TempDir private Path directory;
  private SumCluster cluster;
  private Mistake mistake;
  private Hashed hashed;

  /** The application that the commands load. */
  public static final class Ledger implements Application {
    @Override
    public String name() {
      return "ledger";
    }

    @Override
    public StateMachine createStateMachine() {
      return TOOL_CODE.get().get();
    }
  }

  @AfterEach
  void close() {
    CloseHelper.closeAll(client, cluster);
  }

  /** With a state hash, all snapshots that lack data fail in the same place, so one suffices. */
  @ParameterizedTest
  @CsvSource({
    "REORDERED_MAP, OUTPUT_AND_STATE",
    "EMPTY_SNAPSHOT, OUTPUT",
    "RESET_FIELD, OUTPUT",
    "IGNORED_FIELD, OUTPUT",
    "IGNORED_FIELD, OUTPUT_AND_STATE",
    "ADDING_LOAD, OUTPUT",
    "THROWING_SAVE, OUTPUT",
    "THROWING_LOAD, OUTPUT",
    "OUTLIVING_STATE, OUTPUT",
    "CHANGED_CODE, OUTPUT"
  })
  void shouldDoNoHarmAndRecoverTheRightState(final Mistake mistake, final Hashed hashed)
      throws Exception {
    this.mistake = mistake;
    this.hashed = hashed;
    cluster = new SumCluster(7, directory, TestPorts.cluster(), FOUNDERS.size());
    FOUNDERS.forEach(id -> start(id, mistake.atFirst(), "bootstrap", "true"));
    client.connect(cluster.clientContext(1, 2, 3));
    client.commit(1, 2, 3, AUDIT);

    checkTools();
    client.commit(1, AUDIT);
    stopAll();
    TOOL_CODE.set(() -> new FaultyLedger(Mistake.NONE, hashed));
    for (final int id : FOUNDERS) {
      check(
          0,
          client.fullEvidence(),
          CommandRun.of("journal", "replay", data(id).toString(), "--from-beginning", APPLICATION));
    }

    checkRestart();
    switch (Guide.cell(mistake, hashed, "repair")) {
      case "rebuild" -> rebuild();
      case "deploy" -> FOUNDERS.forEach(id -> start(id, Mistake.NONE));
      default -> FOUNDERS.forEach(id -> start(id, mistake));
    }
    checkService();
  }

  private void checkTools() throws Exception {
    TOOL_CODE.set(() -> new FaultyLedger(mistake, hashed));
    final String archive = directory.resolve("archive").toString();
    final boolean saves = !Guide.cell(mistake, hashed, "rehearsal").equals("no snapshot");
    try (BackgroundArchiver archiver =
        new BackgroundArchiver(Path.of(archive), cluster.clientContext(1, 2, 3), null)) {
      if (saves) {
        check(0, Rehearsal.BYTES_ONLY, backUp("first", "--cluster=7"));
        checkRehearsal(backUp("second", APPLICATION));
        archiver.awaitSnapshot();
      } else {
        check(1, "the backup failed", backUp("first", APPLICATION));
      }
      snapshotAndLeadInTurn(saves);
      archiver.awaitLog();
    }
    check(0, Rehearsal.BYTES_ONLY, CommandRun.of("archive", "verify", archive));
    final CommandRun ofArchive = CommandRun.of("archive", "verify", archive, APPLICATION);
    final CommandRun ofNode = CommandRun.of("snapshot", "verify", data(1).toString(), APPLICATION);
    if (saves) {
      check(0, Rehearsal.BYTES_ONLY, CommandRun.of("snapshot", "verify", data(1).toString()));
      checkRehearsal(ofArchive);
      checkRehearsal(ofNode);
    } else {
      check(0, "from the beginning of the log: " + client.fullEvidence(), ofArchive);
      check(1, "no snapshot", ofNode);
    }
  }

  /** The rehearsal of a backup follows the live log, so commands keep arriving. */
  private CommandRun backUp(final String name, final String option) throws Exception {
    final FutureTask<CommandRun> backup =
        new FutureTask<>(
            () ->
                CommandRun.of(
                    "backup",
                    directory.resolve(name).toString(),
                    "--nodes=" + cluster.endpoint(1),
                    option));
    new Thread(backup, "backup").start();
    while (!backup.isDone()) {
      client.commit(1, AUDIT);
      Thread.sleep(20);
    }
    return backup.get();
  }

  private void snapshotAndLeadInTurn(final boolean saves) {
    transferTo(3);
    for (final int id : FOUNDERS) {
      final CompletableFuture<Long> snapshot = cluster.runner(id).takeSnapshot();
      cluster.await("a snapshot", snapshot::isDone);
      assertEquals(saves, !snapshot.isCompletedExceptionally(), snapshot::toString);
      transferTo(id);
      client.commit(id, AUDIT);
    }
    final long lastCommand = ledgers.get(3).lastInstance();
    cluster.await(
        "a recorded hash",
        () ->
            FOUNDERS.stream()
                .allMatch(id -> cluster.metric(id, Metric.STATE_RECORDED_INSTANCE) >= lastCommand));
  }

  private void transferTo(final int id) {
    for (int leader = cluster.awaitLeader(); leader != id; leader = cluster.awaitLeader()) {
      cluster.await("a transfer", cluster.runner(leader).transferLeadership(id)::isDone);
    }
  }

  private void checkRehearsal(final CommandRun run) throws IOException {
    switch (Outcome.of(Guide.cell(mistake, hashed, "rehearsal"))) {
      case RIGHT -> check(0, "rehearsed a restart from the snapshot .* confirm [1-9]", run);
      case LOAD_FAILS ->
          check(1, "rehearsal of a restart failed: ledger cannot load .*" + RUNBOOK, run);
      default -> check(1, "rehearsal of a restart failed: " + RANGE + ".*" + RUNBOOK, run);
    }
  }

  private void checkRestart() throws IOException {
    final Outcome expected = Outcome.of(Guide.cell(mistake, hashed, "restart or join"));
    if (expected == Outcome.RIGHT) {
      FOUNDERS.forEach(id -> start(id, mistake));
      checkService();
      stopAll();
      return;
    }
    final List<Path> files = stateFiles();
    // A snapshot is due at nearly every instance of the replay.
    FOUNDERS.forEach(id -> start(id, mistake, "snapshot.interval.ms", "3"));
    for (final int id : FOUNDERS) {
      final Throwable failure =
          assertThrows(ExecutionException.class, cluster.runner(id).terminationFuture()::get);
      assertFinds(
          expected == Outcome.LOAD_FAILS
              ? "cannot be loaded: .*synod snapshot verify.*" + RUNBOOK
              : RANGE + ".*former build.*synod journal replay " + data(id) + " --from-beginning",
          failure.getMessage());
      assertEquals(0, ledgers.get(id).exposures());
    }
    stopAll();
    assertEquals(files, stateFiles());
  }

  /** Restores a cluster of one node. The test of the runbook restores three. */
  private void rebuild() {
    cluster.close();
    cluster = new SumCluster(8, directory.resolve("rebuilt"), TestPorts.cluster(), 1);
    final List<String> words =
        new ArrayList<>(
            List.of(
                "restore",
                "--from=" + data(1),
                "--from-beginning",
                APPLICATION,
                "--set=segment.length=8MiB"));
    cluster.settings(1).forEach((name, value) -> words.add("--set=" + name + "=" + value));
    check(0, client.fullEvidence(), CommandRun.of(words.toArray(String[]::new)));
    start(1, Mistake.NONE);
  }

  private void checkService() {
    client.connect(cluster.clientContext(cluster.awaitLeader()));
    client.commit(2, AUDIT);
  }

  private void start(final int id, final Mistake code) {
    start(id, code, "bootstrap", "false");
  }

  private void start(final int id, final Mistake code, final String setting, final String value) {
    ledgers.put(
        id, new FaultyLedger(code, hashed, hostFiles.computeIfAbsent(id, key -> new AtomicLong())));
    cluster.start(
        id,
        cluster.settings(id),
        Map.of(
            "application.name",
            "ledger",
            "election.timeout.ms",
            "500",
            "session.timeout.ms",
            "600000",
            setting,
            value),
        ledgers.get(id));
  }

  /** Stops all nodes at the same time. */
  private void stopAll() {
    client.close();
    FOUNDERS.stream()
        .map(
            id ->
                CompletableFuture.runAsync(
                    cluster.runner(id)::close, task -> new Thread(task).start()))
        .toList()
        .forEach(CompletableFuture::join);
    FOUNDERS.forEach(cluster::stop);
  }

  private Path data(final int id) {
    return directory.resolve("node-" + id);
  }

  private List<Path> stateFiles() throws IOException {
    try (Stream<Path> files = Files.walk(directory)) {
      return files
          .filter(file -> file.toString().matches(".*/(snapshot.*|evidence.*|safety-stop)"))
          .sorted()
          .toList();
    }
  }

  private static void check(final int exitCode, final String pattern, final CommandRun run) {
    assertEquals(exitCode, run.exitCode(), run.toString());
    assertFinds(pattern, run.out() + run.err());
  }

  private static void assertFinds(final String pattern, final String text) {
    assertTrue(Pattern.compile(pattern).matcher(text).find(), pattern + " is not in: " + text);
  }
}
