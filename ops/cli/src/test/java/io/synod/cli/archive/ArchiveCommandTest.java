package io.synod.cli.archive;

import static io.synod.test.Await.polling;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.archive.Archive;
import io.synod.archive.StoreOptions;
import io.synod.cli.ChildProcess;
import io.synod.cli.CommandRun;
import io.synod.cli.SettingsSources;
import io.synod.cli.SumCluster;
import io.synod.cli.SumMachine;
import io.synod.client.ClientContext;
import io.synod.client.SynodClient;
import io.synod.server.internal.config.NodeConfig;
import io.synod.test.TestPorts;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Runs the archiver as a process, with the identity that {@code synod init} has written. */
@Tag("slow")
@Timeout(300)
class ArchiveCommandTest {
  @TempDir private Path temp;

  private SumCluster cluster;
  private Path root;
  private Path archive;

  @BeforeEach
  void start() {
    root = temp.resolve("cluster");
    archive = temp.resolve("archive");
    cluster = new SumCluster(9, temp, TestPorts.cluster(), 1);
    synod(
        0,
        "init "
            + root
            + " --hosts="
            + cluster.endpoint(1)
            + " --set=cluster.id=9 --set=profile=small");
    final NodeConfig.Builder settings =
        SettingsSources.read(root.resolve("node-1/node.properties"));
    settings.set("bootstrap", "true").set("data.dir", temp.resolve("data").toString());
    cluster.launch(1, settings.build(), new SumMachine());
  }

  @AfterEach
  void close() {
    cluster.close();
  }

  @Test
  void shouldLeaveNoHoleAfterSigkillAndStopCleanlyOnSigterm() throws Exception {
    for (int round = 0; round < 2; round++) {
      try (ChildProcess archiver = archiver()) {
        addAndAwait(archiver);
        add(100);
        archiver.kill();
      }
      add(20);
    }
    try (ChildProcess archiver = archiver()) {
      addAndAwait(archiver);
      archiver.terminate();
      archiver.awaitEnd(60);
    }

    assertContains("stopped: the archive has the log", Files.readString(temp.resolve("log")));
    assertContains("intact: cluster 9 from instance 0", synod(0, "archive verify " + archive));
    final long hash = cluster.runner(1).stateHash().join().hash();
    assertContains(
        String.format("%016x", hash),
        synod(
            0,
            "journal replay " + archive + " --from=1 --application=" + SumMachine.class.getName()));
  }

  @Test
  void shouldPruneAndAcknowledgeALostLastChunk() throws Exception {
    try (ChildProcess archiver = archiver()) {
      addAndAwait(archiver);
      cluster.await(
          "a snapshot", () -> synod(0, "archive list " + archive).contains("snapshot of"));
      addAndAwait(archiver);
      archiver.terminate();
      archiver.awaitEnd(60);
    }
    assertContains("nothing to delete", synod(0, "archive prune --keep=7d " + archive));
    assertContains("less than an hour", synod(1, "archive prune --keep=90 " + archive));
    assertContains("would begin", synod(0, "archive prune --keep=0 --dry-run " + archive));
    assertContains("from instance 0", synod(0, "archive list " + archive));
    assertContains("the archive begins", synod(0, "archive prune --keep=0 " + archive));
    synod(0, "archive verify " + archive);

    final long last = lastInstance();
    assertContains("nothing is missing", synod(1, "archive acknowledge " + archive + " " + last));
    try (Stream<Path> files = Files.walk(archive.resolve("log"))) {
      Files.delete(files.max(Path::compareTo).orElseThrow());
    }
    assertContains("to " + last + ": log/", synod(1, "archive verify " + archive));
    synod(0, "archive acknowledge " + archive + " " + last);
    assertContains("acknowledged gap", synod(0, "archive verify " + archive));
    assertContains("acknowledged gap", synod(0, "archive list " + archive));
  }

  @Test
  void shouldBackUpOnlyForAnOperatorOrAnArchiver() {
    add(1);
    final String backup = "backup " + archive + " --identity=" + root;

    assertContains("certificate", synod(1, backup + "/client-app"));
    assertContains(
        "certificate",
        synod(1, "archive run --to=" + archive + " --identity=" + root + "/client-app"));
    assertContains(
        "certificate",
        synod(1, "archive run --to=" + archive + " " + root + "/node-1/node.properties"));
    assertContains("cluster 9", synod(0, backup + "/operator"));
  }

  private ChildProcess archiver() {
    return ChildProcess.start(
        "the archiver",
        temp.resolve("log"),
        List.of(),
        List.of("archive", "run", "--to=" + archive, "--identity=" + root.resolve("archiver")));
  }

  private void add(final int count) {
    try (SynodClient client =
        SynodClient.connect(
            new ClientContext()
                .clusterId(9)
                .ingressEndpoints(cluster.endpoint(1))
                .tls(root.resolve("client-app")))) {
      for (int i = 0; i < count; i++) {
        client.call(SumMachine.command(1), 0, Long.BYTES, Duration.ofSeconds(60));
      }
    }
  }

  private void addAndAwait(final ChildProcess archiver) throws InterruptedException {
    add(10);
    final long applied = cluster.runner(1).stateHash().join().appliedThrough();
    polling(50)
        .atMost(Duration.ofMinutes(5))
        .until(
            () -> {
              final boolean isDone =
                  Files.exists(archive.resolve("synod-archive")) && lastInstance() >= applied;
              if (!isDone) {
                archiver.checkAlive();
              }
              return isDone;
            });
  }

  private long lastInstance() {
    try (Archive opened = Archive.open(archive.toString(), StoreOptions.DEFAULT)) {
      return opened.lastInstance();
    }
  }

  private static String synod(final int exitCode, final String arguments) {
    final CommandRun run = CommandRun.of(arguments.split(" ", -1));
    assertEquals(exitCode, run.exitCode(), run.out() + run.err());
    return run.out() + run.err();
  }

  private static void assertContains(final String part, final String text) {
    assertTrue(text.contains(part), text);
  }
}
