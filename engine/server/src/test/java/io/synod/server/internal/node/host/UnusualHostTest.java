package io.synod.server.internal.node.host;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.client.SynodClient;
import io.synod.paxos.SafetyViolationException;
import io.synod.server.EchoMachine;
import io.synod.server.NodeContext;
import io.synod.server.SynodNode;
import io.synod.server.TestCluster;
import io.synod.server.internal.node.startup.RestoreSource;
import io.synod.server.internal.node.startup.RestoredData;
import io.synod.server.internal.runtime.metrics.Metric;
import io.synod.server.internal.storage.datadir.SafetyStop;
import io.synod.test.ChildJvm;
import io.synod.test.TestPorts;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs nodes in JVMs of their own, because native libraries are loaded once per process. */
class UnusualHostTest {
  private static final int BASE_PORT = TestPorts.reserve();
  private static final String DONE = "the child has passed all its checks";

  @TempDir private Path directory;

  @Test
  @Tag("slow")
  @Tag("essential")
  void shouldRunWithOtherDigitsAndWithoutATemporaryDirectory() throws Exception {
    final String output =
        run(
            Lifecycle.class,
            null,
            "-Duser.language=fa",
            "-Duser.country=IR",
            "-Djava.io.tmpdir=/proc",
            "-Djffi.extract.dir=" + directory,
            "-Djna.tmpdir=" + directory);

    assertTrue(output.contains(DONE), output);
    try (TestCluster cluster = new TestCluster(directory, BASE_PORT, "server")) {
      cluster.start(1, false, new EchoMachine());
      cluster.await("the session of the first run", () -> cluster.metric(1, Metric.SESSIONS) == 1);
    }
  }

  @Test
  @Tag("slow")
  @Tag("essential")
  void shouldNameTheCauseIfNoNativeLibraryCanBeLoaded() throws Exception {
    final String output = run(Lifecycle.class, null, "-Djffi.extract.dir=/proc");

    assertTrue(output.contains("not mounted noexec: tried /proc"), output);
    assertFalse(Files.exists(directory.resolve("node-1")));
  }

  @Test
  @Tag("slow")
  void shouldRunAndRestoreOntoAFreshVolumeIfTheTemporaryDirectoryIsNoexec() throws Exception {
    final String mounts =
        "mkdir tmp volume && mount -t tmpfs -o noexec tmp tmp && mount -t tmpfs volume volume"
            + " && mkdir volume/lost+found && mount -t tmpfs -o ro app /mnt && cd /mnt";
    final String output =
        run(
            Lifecycle.class,
            mounts,
            "-Djava.io.tmpdir=" + directory.resolve("tmp"),
            "-Djffi.extract.dir=" + directory,
            "-Djna.tmpdir=" + directory);

    assertTrue(output.contains(DONE), output);
  }

  @Test
  @Tag("slow")
  void shouldPersistASafetyStopOnAFullDisk() throws Exception {
    final String output = run(FullDisk.class, "mount -t tmpfs -o size=64k small $PWD");

    assertTrue(output.contains("stopped for safety") && output.contains("two values"), output);
  }

  @Test
  @Tag("slow")
  void shouldRestartOnADiskWithoutAFreeBlock() throws Exception {
    final String output =
        run(FullRestart.class, "mkdir volume && mount -t tmpfs -o size=400m small volume");

    assertTrue(output.contains(DONE), output);
  }

  @Test
  @Tag("slow")
  void shouldTransferBeforeTheLeadersDiskStopsItsVotes() throws Exception {
    final String mounts =
        "for id in 1 2 3; do mkdir node-$id && mount -t tmpfs -o size=400m small node-$id; done";
    final String output = run(FullLeader.class, mounts);

    assertTrue(output.contains(DONE), output);
  }

  @Test
  @Tag("slow")
  void shouldFitTheDefaultsToASmallVolumeAndRefuseATinyOne() throws Exception {
    final String mounts =
        "mkdir small tiny && mount -t tmpfs -o size=64m small small"
            + " && mount -t tmpfs -o size=16m tiny tiny";
    final String output = run(SmallVolumes.class, mounts);

    assertTrue(output.contains(DONE), output);
  }

  /** Runs a main class, after shell commands in a private mount namespace if there are any. */
  private String run(final Class<?> main, final String mounts, final String... flags)
      throws IOException, InterruptedException {
    return ChildJvm.run(
        ChildJvm.withMounts(mounts, ChildJvm.command(List.of(flags), main, directory.toString())),
        directory);
  }

  /** Bootstraps a node, takes a snapshot, and restores that into the directory "volume". */
  static final class Lifecycle {
    private Lifecycle() {}

    public static void main(final String[] arguments) {
      final Path directory = Path.of(arguments[0]);
      final Path snapshot;
      final NodeContext restored;
      try (TestCluster cluster = TestCluster.ofServers(directory, BASE_PORT, 1)) {
        cluster.connect(cluster.clientContext(1));
        cluster.await("a session", () -> cluster.metric(1, Metric.SESSIONS) == 1);
        final CompletableFuture<Long> taken = cluster.node(1).takeSnapshot();
        cluster.await("a snapshot", taken::isDone);
        snapshot = cluster.snapshotFile(1, taken.join());
        restored = cluster.context(1).clusterId(2).dataDirectory(directory.resolve("volume"));
      }
      RestoredData.create(
          NodeInternals.config(restored),
          RestoreSource.of(snapshot),
          List.of(),
          bytes -> {},
          settings -> true);
      SynodNode.launchOnCallerThread(restored, new EchoMachine()).close();
      System.out.println(DONE);
    }
  }

  /** Restarts a node while another process takes every free block, and then frees the space. */
  static final class FullRestart {
    private FullRestart() {}

    public static void main(final String[] arguments) throws IOException {
      final Path volume = Path.of(arguments[0], "volume");
      try (TestCluster cluster = TestCluster.ofServers(volume, BASE_PORT, 1)) {
        for (int round = 0; round < 3; round++) {
          cluster.stop(1);
          fill(volume.resolve("filler-" + round));
          cluster.start(1, false, new EchoMachine());
          cluster.await("a leader", () -> cluster.metric(1, Metric.IS_LEADER) == 1);
        }
        Files.delete(volume.resolve("filler-0"));
        cluster.await("a full segment", () -> cluster.node(1).notReadyReason().isEmpty());
        cluster.connect(cluster.clientContext(1));
        cluster.await("a session", () -> cluster.metric(1, Metric.SESSIONS) == 1);
      }
      System.out.println(DONE);
    }
  }

  /** Commits twice as many bytes as the volume holds. */
  static final class SmallVolumes {
    private SmallVolumes() {}

    public static void main(final String[] arguments) {
      final Path tiny = Path.of(arguments[0], "tiny");
      try (TestCluster cluster = new TestCluster(tiny, BASE_PORT, "server")) {
        final String problem =
            assertThrows(IllegalArgumentException.class, () -> cluster.startAll(1)).getMessage();
        assertTrue(problem.contains("enlarge the volume"), problem);
      }
      final Path small = Path.of(arguments[0], "small");
      try (TestCluster cluster = TestCluster.ofServers(small, BASE_PORT, 1)) {
        final SynodClient client = cluster.connect(cluster.clientContext(1));
        final UnsafeBuffer command = new UnsafeBuffer(new byte[32 * 1024]);
        for (int i = 1; i <= 4096; i++) {
          final int count = i;
          cluster.await("an offer", () -> client.offer(command, 0, command.capacity()) > 0);
          cluster.await("a commit", () -> cluster.machine(1).commands() == count);
        }
      }
      System.out.println(DONE);
    }
  }

  /** Fills the leader's disk, and commits until its next segment is due. */
  static final class FullLeader {
    private FullLeader() {}

    public static void main(final String[] arguments) {
      final Path directory = Path.of(arguments[0]);
      try (TestCluster cluster = TestCluster.ofServers(directory, BASE_PORT, 3)) {
        final int old = cluster.awaitLeader();
        final SynodClient client = cluster.connect(cluster.clientContext(1, 2, 3));
        final UnsafeBuffer command = new UnsafeBuffer(new byte[1024]);
        // This thread runs the nodes, so they would time out if it filled the disk itself.
        final Path filler = directory.resolve("node-" + old).resolve("filler");
        cluster.await("a full disk", CompletableFuture.runAsync(() -> fill(filler))::isDone);
        cluster.await(
            "another leader",
            () -> {
              // On a fast host, more commands would fill the last segment before the transfer.
              if (!cluster.node(old).notReadyReason().contains("journal")) {
                client.offer(command, 0, command.capacity());
              }
              return cluster.leader() > 0 && cluster.leader() != old;
            });
        assertTrue(cluster.runner(old).events(0).toString().contains("transferring leadership"));
      }
      System.out.println(DONE);
    }
  }

  private static void fill(final Path file) {
    try (OutputStream filler = Files.newOutputStream(file)) {
      while (true) {
        filler.write(new byte[1 << 20]);
      }
    } catch (final IOException ignored) {
      // The disk is full.
    }
  }

  /** Fills the disk, stops for safety, and tries to start. */
  static final class FullDisk {
    private FullDisk() {}

    public static void main(final String[] arguments) {
      final Path directory = Path.of(arguments[0]);
      try (SafetyStop stop = new SafetyStop(directory)) {
        stop.reserve();
        try (OutputStream filler = Files.newOutputStream(directory.resolve("filler"))) {
          filler.write(new byte[1 << 20]);
        } catch (final IOException full) {
          stop.onFailure(new SafetyViolationException("two values"), false);
        }
      }
      new SafetyStop(directory).check();
    }
  }
}
