package io.synod.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.api.CommandContext;
import io.synod.api.SnapshotInput;
import io.synod.api.SnapshotOutput;
import io.synod.api.StateMachine;
import io.synod.client.AsyncClient;
import io.synod.client.CommandFailedException;
import io.synod.server.common.StateHash;
import io.synod.server.internal.storage.datadir.SafetyStop;
import io.synod.server.internal.storage.snapshot.SnapshotDirectory;
import io.synod.test.TestPorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.agrona.CloseHelper;
import org.agrona.DirectBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Runs the commands on a service that throws, diverges or saves slowly. */
@Tag("slow")
@Timeout(240)
public class TroubledServiceTest {
  private static final String APPLICATION = "--application=" + Tally.class.getName();
  private static final Duration TIMEOUT = Duration.ofSeconds(60);

  /** Longer than a backup keeps asking nodes that refuse. */
  private static final long SLOW_SAVE_S = 20;

  @TempDir private Path temp;

  private final Map<Integer, Tally> machines = new HashMap<>();
  private SumCluster cluster;
  private AsyncClient client;

  /** Counts its commands, and replies with the count if the command is not 0. It has no hash. */
  public static final class Tally implements StateMachine {
    private static final int PADDING = 4096;

    private final AtomicLong count = new AtomicLong();
    private volatile boolean isSlow;
    private volatile boolean hasSaved;

    @Override
    public void onCommand(
        final CommandContext context,
        final DirectBuffer buffer,
        final int offset,
        final int length) {
      count.incrementAndGet();
      if (buffer.getLong(offset) != 0) {
        context.reply(SumMachine.command(count.get()), 0, Long.BYTES);
      }
    }

    @Override
    public void saveSnapshot(final SnapshotOutput output) {
      hasSaved = true;
      for (int i = 0; i < PADDING; i++) {
        output.writeLong(count.get());
        LockSupport.parkNanos(isSlow ? TimeUnit.MILLISECONDS.toNanos(50) : 0);
      }
    }

    @Override
    public void loadSnapshot(final SnapshotInput input) {
      for (int i = 0; i < PADDING; i++) {
        count.set(input.readLong());
      }
    }
  }

  @AfterEach
  void close() {
    CloseHelper.closeAll(client, cluster);
  }

  @Test
  void shouldReplayAndRestoreAFailedCommandAsTheNodeAppliedIt() {
    bootstrap("server");
    assertThrows(
        CommandFailedException.class, () -> client.call(SumMachine.command(1), 0, 3, TIMEOUT));
    call(1);
    final StateHash live = cluster.runner(1).fullStateHash().join();
    close();
    final String hash = HexFormat.of().toHexDigits(live.hash());
    final String data = data(1).toString();

    final CommandRun replay =
        succeed("journal", "replay", data, APPLICATION, "--to=" + live.appliedThrough());
    assertContains("failures      1", replay.out());
    assertContains("full hash     " + hash, replay.out());
    assertContains("Tally.onCommand", replay.err());
    assertContains(
        "\n  failure java.lang.IndexOutOfBounds",
        succeed("journal", "print", data, APPLICATION).out());

    cluster = new SumCluster(6, temp.resolve("restored"), TestPorts.cluster(), 1);
    final List<String> arguments =
        new ArrayList<>(
            List.of(
                "restore",
                "--from=" + data,
                APPLICATION,
                "--to-instance=" + live.appliedThrough(),
                "--set=segment.length=8MiB",
                "--set=term.length=1MiB"));
    cluster.settings(1).forEach((name, value) -> arguments.add("--set=" + name + "=" + value));
    final CommandRun restore = succeed(arguments.toArray(String[]::new));
    assertContains("failures=1", restore.err());
    assertContains(hash, restore.out());
    assertContains(hash, succeed("snapshot", "verify", data(1).toString(), APPLICATION).out());
    start(1, false);
    assertEquals(live.hash(), cluster.runner(1).fullStateHash().join().hash());
  }

  @Test
  void shouldRecoverAReplicaWhoseSnapshotDivergedBeforeItsOutputDid() throws IOException {
    bootstrap("server", "server", "server");
    final int odd = cluster.awaitLeader() % 3 + 1;
    final int healthy = odd % 3 + 1;
    machines.get(odd).count.addAndGet(100);
    call(0);
    succeed("snapshot", "take", cluster.endpoint(odd));
    call(1);
    final String report =
        cluster.runner(odd).terminationFuture().handle((none, e) -> e.getMessage()).join();
    cluster.stop(odd);

    final Matcher correct =
        Pattern.compile("instance=(\\d+):.* node " + healthy + "=(\\w+)").matcher(report);
    assertTrue(correct.find(), report);
    assertContains(
        "system hash   " + correct.group(2),
        succeed(
                "journal",
                "replay",
                data(odd).toString(),
                APPLICATION,
                "--from=1",
                "--to=" + correct.group(1))
            .out());

    call(1);
    succeed("snapshot", "take", cluster.endpoint(healthy));
    final Path good = SnapshotDirectory.list(data(healthy).resolve("snapshots")).get(0);
    final Path bad = SnapshotDirectory.list(data(odd).resolve("snapshots")).get(0);
    Files.delete(bad);
    Files.copy(good, bad.resolveSibling(good.getFileName()));
    Files.delete(data(odd).resolve(SafetyStop.FILE_NAME));
    start(odd, false);
    call(1);
    cluster.await(
        "equal states",
        () -> Set.copyOf(cluster.stateHashes(List.of(1, 2, 3)).values()).size() == 1);
  }

  @Test
  void shouldWaitWithABackupWhileTheOnlyFollowerSaves() {
    bootstrap("server", "server", "witness");
    final int leader = cluster.awaitLeader();
    final Tally follower = machines.get(3 - leader);
    final String nodes = "--nodes=" + cluster.endpoint(leader);
    follower.isSlow = true;
    final CompletableFuture<CommandRun> snapshot =
        inBackground("snapshot", "take", cluster.endpoint(3 - leader));
    cluster.await("the save", () -> follower.hasSaved);
    call(1);

    final CompletableFuture<CommandRun> backup = inBackground("backup", temp + "/backup", nodes);
    assertThrows(TimeoutException.class, () -> backup.get(SLOW_SAVE_S, TimeUnit.SECONDS));
    assertContains(
        "node " + (3 - leader) + " is catching up", CommandRun.of("status", nodes).out());
    follower.isSlow = false;

    assertContains("is on disk", snapshot.join().out());
    assertContains("backup in", backup.join().out());
    assertFalse(machines.get(leader).hasSaved);
  }

  private void bootstrap(final String... roles) {
    cluster = new SumCluster(5, temp, TestPorts.cluster(), List.of(roles));
    for (int id = 1; id <= roles.length; id++) {
      start(id, true);
    }
    client = AsyncClient.launch(cluster.clientContext(cluster.awaitLeader()));
    call(0);
    succeed("members", "wait", "--nodes=" + cluster.endpoint(1));
  }

  private void start(final int id, final boolean isBootstrap) {
    machines.put(id, new Tally());
    // An election would change the roles, and an expiry would change the hash.
    cluster.start(
        id,
        cluster.settings(id),
        Map.of(
            "bootstrap",
            Boolean.toString(isBootstrap),
            "election.timeout.ms",
            "3000",
            "session.timeout.ms",
            "10m"),
        machines.get(id));
  }

  private void call(final long value) {
    client.call(SumMachine.command(value), 0, Long.BYTES, TIMEOUT);
  }

  private Path data(final int id) {
    return Path.of(cluster.settings(id).get("data.dir"));
  }

  private static CompletableFuture<CommandRun> inBackground(final String... arguments) {
    return CompletableFuture.supplyAsync(
        () -> succeed(arguments), task -> new Thread(task).start());
  }

  private static CommandRun succeed(final String... arguments) {
    final CommandRun run = CommandRun.of(arguments);
    assertEquals(0, run.exitCode(), run.err());
    return run;
  }

  private static void assertContains(final String expected, final String text) {
    assertTrue(text.contains(expected), text);
  }
}
