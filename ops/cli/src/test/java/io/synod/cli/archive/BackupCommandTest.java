package io.synod.cli.archive;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.synod.cli.ChildProcess;
import io.synod.cli.CommandRun;
import io.synod.cli.FakeTerminal;
import io.synod.cli.SumCluster;
import io.synod.cli.SumMachine;
import io.synod.client.SynodClient;
import io.synod.server.internal.node.host.NodeRunner;
import io.synod.test.TestPorts;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Backs up a running cluster of real nodes, and restores the backup as a new cluster. */
@Timeout(240)
class BackupCommandTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(60);
  private static final int NODES = 3;
  private static final int COMMANDS = 200;

  @TempDir private Path temp;

  private final int port = TestPorts.cluster();

  @Test
  @Tag("slow")
  void shouldRestoreABackupAsANewCluster() throws IOException {
    final Path backup = temp.resolve("backup");
    final JsonObject taken;
    try (SumCluster old = start(1, "old", true, NODES);
        SynodClient client = connect(old)) {
      add(client, COMMANDS);
      final CommandRun run =
          CommandRun.of("backup", backup.toString(), "--nodes=" + nodes(), "--json");
      assertEquals(0, run.exitCode(), run.err());
      taken = JsonParser.parseString(run.out()).getAsJsonObject();
      // The cluster keeps running. These commands are not in the backup.
      add(client, 10);
      assertEquals(1, taken.get("clusterId").getAsLong());
      // Each command had an instance of its own.
      assertTrue(taken.get("instance").getAsLong() >= COMMANDS, run.out());
    }
    assertEquals(
        0,
        CommandRun.of(
                "archive",
                "verify",
                backup.toString(),
                "--application=" + SumMachine.class.getName())
            .exitCode());
    assertEquals("SumMachine", taken.get("application").getAsString());

    restore(backup, 2);
    try (SumCluster restored = start(2, "new", false, NODES);
        SynodClient client = connect(restored)) {
      for (final int id : restored.connectedIds()) {
        final NodeRunner node = restored.runner(id);
        assertEquals(
            taken.get("stateHash").getAsString(),
            String.format(Locale.ROOT, "%016x", node.stateHash().join().hash()));
      }
      assertEquals(COMMANDS, sum(client));
      add(client, 10);
      assertTrue(
          restored.runner(1).stateHash().join().appliedThrough()
              > taken.get("instance").getAsLong());
      assertEquals(COMMANDS + 10, sum(client));
    }
    // Restart the new cluster, to show that the state is not only loaded at the first start.
    try (SumCluster again = start(2, "new", false, NODES);
        SynodClient client = connect(again)) {
      assertEquals(COMMANDS + 10, sum(client));
    }
  }

  @Test
  void shouldShowEveryStepOfABackupAndOfItsCheckOnATerminal() {
    final String backup = temp.resolve("backup").toString();
    try (SumCluster alone = start(1, "old", true, 1);
        SynodClient client = connect(alone);
        FakeTerminal terminal = new FakeTerminal()) {
      add(client, 5);
      assertEquals(0, terminal.run("backup", backup, "--nodes=" + nodes()));
      assertEquals(List.of("backup", "storing", "log"), terminal.tasks());
    }
    try (FakeTerminal terminal = new FakeTerminal()) {
      final String sum = "--application=" + SumMachine.class.getName();
      assertEquals(0, terminal.run("archive", "verify", backup, sum));
      assertEquals(
          List.of("opening", "snapshots", "log", "download", "checking", "loading", "replay"),
          terminal.tasks());
    }
  }

  @Test
  @Tag("thorough")
  void shouldRefuseUnsafeBackupsAndRestores() throws IOException {
    final Path backup = temp.resolve("backup");
    try (SumCluster alone = start(1, "old", true, 1);
        SynodClient client = connect(alone)) {
      add(client, 5);
      assertEquals(0, CommandRun.of("backup", backup.toString(), "--nodes=" + nodes()).exitCode());
      final CommandRun again = CommandRun.of("backup", backup.toString(), "--nodes=" + nodes());
      assertEquals(1, again.exitCode());
      assertTrue(again.err().contains("is not empty"), again.err());
    }
    final CommandRun down =
        CommandRun.of("backup", temp.resolve("other").toString(), "--nodes=" + nodes());
    assertEquals(1, down.exitCode());
    assertTrue(down.err().contains("no node serves its log"), down.err());
    assertFalse(Files.exists(temp.resolve("other")));

    final CommandRun same = runRestore(backup, "same", 1, 1);
    assertEquals(1, same.exitCode());
    assertTrue(same.err().contains("cluster.id=1 is the id of the cluster"), same.err());
    assertFalse(Files.exists(temp.resolve("same")));
    final CommandRun full = runRestore(backup, "old", 2, 1);
    assertTrue(full.err().contains("is not empty"), full.err());

    final CommandRun foreign = runRestore(backup, "foreign", 2, 1, "--set=application.name=other");
    assertTrue(
        foreign.err().contains("belongs to application SumMachine, but application.name=other"),
        foreign.err());
    assertFalse(Files.exists(temp.resolve("foreign")));

    final Path snapshot;
    try (Stream<Path> files = Files.list(backup.resolve("snapshots"))) {
      snapshot = files.findFirst().orElseThrow();
    }
    final byte[] bytes = Files.readAllBytes(snapshot);
    bytes[bytes.length / 2]++;
    Files.write(snapshot, bytes);
    final CommandRun verify = CommandRun.of("archive", "verify", backup.toString());
    assertEquals(1, verify.exitCode());
    assertTrue(verify.out().contains(snapshot + " is damaged"), verify.out());
    final CommandRun corrupt = runRestore(backup, "corrupt", 2, 1);
    assertTrue(corrupt.err().contains(snapshot + " is damaged"), corrupt.err());
    assertFalse(Files.exists(temp.resolve("corrupt")));
    final CommandRun none = CommandRun.of("archive", "verify", temp.toString());
    assertTrue(none.err().contains("is not a complete archive or backup"), none.err());
  }

  @Test
  @Tag("slow")
  void shouldStreamAllThatWasCommittedAlthoughTheNodeHasAnEarlierSnapshot() throws Exception {
    final Path file = temp.resolve("backup.zip");
    final long earlier;
    try (SumCluster alone = start(5, "old", true, 1);
        SynodClient client = connect(alone)) {
      add(client, 5);
      earlier = alone.runner(1).takeSnapshot().join();
      add(client, 20);
      final Process backup =
          new ProcessBuilder(
                  ChildProcess.command(
                      List.of(), List.of(), List.of("backup", "-", "--nodes=" + endpoint(1))))
              .redirectOutput(file.toFile())
              .redirectError(ProcessBuilder.Redirect.INHERIT)
              .start();
      assertEquals(0, backup.waitFor());
    }

    final byte[] stream = Files.readAllBytes(file);
    final CommandRun list =
        withInput(stream, () -> CommandRun.of("archive", "list", "-", "--json"));
    final JsonObject listing = JsonParser.parseString(list.out()).getAsJsonObject();
    assertTrue(listing.get("lastInstance").getAsLong() >= earlier + 20, list.out());

    final Callable<CommandRun> fromInput = () -> runRestore(Path.of("-"), "piped", 2, 1);
    final CommandRun cut = withInput(Arrays.copyOf(stream, stream.length / 2), fromInput);
    assertEquals(1, cut.exitCode(), cut.out());
    assertTrue(cut.err().contains("standard input"), cut.err());
    final CommandRun piped = withInput(stream, fromInput);
    assertEquals(0, piped.exitCode(), piped.err());
    assertEquals(
        runRestore(file, "new", 2, 1).out().lines().skip(1).toList(),
        piped.out().lines().skip(1).toList());
  }

  private static CommandRun withInput(final byte[] input, final Callable<CommandRun> command)
      throws Exception {
    final InputStream standardInput = System.in;
    System.setIn(new ByteArrayInputStream(input));
    try {
      return command.call();
    } finally {
      System.setIn(standardInput);
    }
  }

  private void restore(final Path backup, final long clusterId) throws IOException {
    for (int id = 1; id <= NODES; id++) {
      final CommandRun run = runRestore(backup, "new", clusterId, id);
      assertEquals(0, run.exitCode(), run.err());
      assertTrue(run.out().contains("node " + id + " of cluster " + clusterId), run.out());
    }
  }

  private CommandRun runRestore(
      final Path backup,
      final String place,
      final long clusterId,
      final int id,
      final String... more)
      throws IOException {
    final Path config = temp.resolve("node.properties");
    Files.writeString(config, "members=" + members(NODES) + "\nmtu=8192\n");
    final List<String> arguments =
        new ArrayList<>(
            List.of(
                "restore",
                "--from=" + backup,
                config.toString(),
                "--set=cluster.id=" + clusterId,
                "--set=node.id=" + id,
                "--set=data.dir=" + temp.resolve(place).resolve("node-" + id)));
    arguments.addAll(List.of(more));
    return CommandRun.of(arguments.toArray(new String[0]));
  }

  private static void add(final SynodClient client, final int count) {
    for (int i = 0; i < count; i++) {
      client.call(SumMachine.command(1), 0, Long.BYTES, TIMEOUT);
    }
  }

  private static long sum(final SynodClient client) {
    return client.call(SumMachine.command(0), 0, Long.BYTES, TIMEOUT).getLong(0);
  }

  private String endpoint(final int id) {
    return "127.0.0.1:" + (port + (id - 1) * SumCluster.PORTS_PER_NODE);
  }

  private String nodes() {
    return String.join(",", endpoint(1), endpoint(2), endpoint(3));
  }

  private String members(final int count) {
    final List<String> members = new ArrayList<>();
    for (int id = 1; id <= count; id++) {
      members.add(id + "=" + endpoint(id));
    }
    return String.join(",", members);
  }

  private SumCluster start(
      final long clusterId, final String place, final boolean bootstrap, final int count) {
    final SumCluster cluster = new SumCluster(clusterId, temp.resolve(place), port, count);
    for (int id = 1; id <= count; id++) {
      cluster.start(
          id,
          cluster.settings(id),
          Map.of("bootstrap", Boolean.toString(bootstrap), "mtu", "8192"));
    }
    return cluster;
  }

  private static SynodClient connect(final SumCluster cluster) {
    final int[] ids = cluster.connectedIds().stream().mapToInt(Integer::intValue).toArray();
    return SynodClient.connect(cluster.clientContext(ids));
  }
}
