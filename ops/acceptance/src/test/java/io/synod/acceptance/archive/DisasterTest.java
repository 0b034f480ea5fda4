package io.synod.acceptance.archive;

import static io.synod.bench.process.LoopbackCluster.IDS;
import static io.synod.test.Await.polling;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.synod.acceptance.archive.DigestLoad.Reply;
import io.synod.acceptance.archive.DigestLoad.State;
import io.synod.api.ReadConsistency;
import io.synod.archive.SeaweedFs;
import io.synod.bench.process.Hosts;
import io.synod.bench.process.LoopbackCluster;
import io.synod.bench.process.Shell;
import io.synod.cli.ChildProcess;
import io.synod.cli.CommandRun;
import io.synod.cli.UserException;
import io.synod.client.ClientContext;
import io.synod.client.SynodClient;
import io.synod.net.tls.Identity.Role;
import io.synod.server.internal.runtime.metrics.Metric;
import io.synod.server.internal.storage.datadir.Directories;
import io.synod.test.TestPorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.agrona.CloseHelper;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * Archives a TLS cluster to S3 while nodes, the archiver and the store are killed and paused. Each
 * round then destroys the cluster under load and restores it, and the next round uses the result.
 *
 * <p>Set {@code synod.disaster.rounds} for a longer run. {@code synod.disaster.seed} repeats the
 * faults of a run, but not their timing.
 */
@Tag("slow")
@Tag("s3")
class DisasterTest {
  private static final int ROUNDS = Integer.getInteger("synod.disaster.rounds", 3);
  private static final long SEED = Long.getLong("synod.disaster.seed", System.nanoTime());
  private static final Duration TIMEOUT = Duration.ofMinutes(3);
  private static final String APPLICATION = "--application=" + DigestMachine.class.getName();
  private static final String SHORT_LIVED_JVM = "-XX:TieredStopAtLevel=1";
  private static final Pattern RESTORED =
      Pattern.compile("instance +(\\d+)\ncluster time .*\nstate hash .*\nfull hash +(\\w+)\n");

  /** These commands take each node through several snapshots. */
  private static final int COMMANDS_PER_STEP = 2000;

  private enum Fault {
    NONE,
    KILL,
    PAUSE
  }

  private record Restored(long instance, String hash) {}

  private final Random random = new Random(SEED);
  private final int port = TestPorts.cluster();

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  private Path temp;

  private SeaweedFs store;
  private long clusterId;
  private Path directory;
  private LoopbackCluster cluster;
  private ChildProcess archiver;
  private DigestLoad load;

  @AfterEach
  void stop() {
    CloseHelper.quietCloseAll(load, archiver, cluster, store);
  }

  @Test
  void shouldRestoreAPrefixOfTheHistoryAfterTheClusterIsDestroyed() throws Exception {
    assumeTrue(SeaweedFs.isInstalled(), "weed is not on the PATH");
    log("-Dsynod.disaster.seed=%d, logs in %s", SEED, temp);
    store = new SeaweedFs(temp.resolve("s3"));
    prepareNextCluster();
    IDS.forEach(cluster::start);
    State state = new State(0, 0);
    for (int round = 0; round < ROUNDS; round++) {
      archiver = startArchiver(clusterId);
      load = new DigestLoad(client(), state, random.nextLong());
      awaitArchived();
      final int first = awaitArchived();
      disturb();
      final int last = awaitArchived();
      Thread.sleep(random.nextInt(2000));
      destroy();

      final List<Reply> replies = load.replies();
      state =
          round % 3 == 0
              ? restoreToTime(replies.get(random.nextInt(first, last)).timeNs())
              : restoreToEnd(replies.get(last).instance());
      assertOldArchiveRefuses();
    }
  }

  /** Each target suffers each fault once, in random combinations with those of the others. */
  private void disturb() throws IOException, InterruptedException {
    final List<Fault> ofNodes = shuffledFaults();
    final List<Fault> ofArchiver = shuffledFaults();
    final List<Fault> ofStore = shuffledFaults();
    for (int step = 0; step < ofNodes.size(); step++) {
      final int id = random.nextBoolean() ? leader() : IDS.get(random.nextInt(IDS.size()));
      log(
          "node %d: %s, archiver: %s, store: %s",
          id, ofNodes.get(step), ofArchiver.get(step), ofStore.get(step));
      inject(ofStore.get(step), store.pid(), store::kill);
      inject(ofNodes.get(step), cluster.pid(id), () -> cluster.kill(id));
      inject(ofArchiver.get(step), archiver.pid(), this::killArchiver);

      final int target = load.replies().size() + COMMANDS_PER_STEP;
      await("commits", () -> load.replies().size() >= target);

      if (archiver == null) {
        archiver = startArchiver(clusterId);
      }
      if (ofNodes.get(step) == Fault.KILL) {
        cluster.start(id);
      }
      if (ofStore.get(step) == Fault.KILL) {
        store.start();
      }
      Shell.run("kill -s CONT \"$@\"", store.pid(), cluster.pid(id), archiver.pid());
      await("node " + id, () -> cluster.isReady(id));
      if (random.nextBoolean()) {
        awaitArchived();
      }
    }
  }

  private List<Fault> shuffledFaults() {
    final List<Fault> faults = new ArrayList<>(List.of(Fault.values()));
    Collections.shuffle(faults, random);
    return faults;
  }

  private void inject(final Fault fault, final long pid, final Runnable kill)
      throws InterruptedException {
    Thread.sleep(random.nextInt(800));
    if (fault == Fault.KILL) {
      kill.run();
    } else if (fault == Fault.PAUSE) {
      Shell.run("kill -s STOP $1", pid);
    }
  }

  private void destroy() throws InterruptedException {
    final long start = load.replies().get(0).instance();
    await(
        "compaction",
        () ->
            IDS.stream()
                .allMatch(id -> cluster.metric(id, Metric.JOURNAL_COMPACTED_INSTANCE) > start));
    cluster.signal("KILL", IDS);
    killArchiver();
    cluster.close();
    load.close();
    IDS.forEach(id -> CloseHelper.close(() -> Directories.delete(directory.resolve("node-" + id))));
    synod("archive", "verify", location(clusterId), APPLICATION);
  }

  private State restoreToEnd(final long archived) throws IOException, InterruptedException {
    final Restored restored = restore();
    assertTrue(restored.instance() >= archived, restored + " lacks instance " + archived);
    return assertPrefix(reply -> reply.instance() <= restored.instance());
  }

  private State restoreToTime(final long timeNs) throws IOException, InterruptedException {
    restore("--to-time=" + Instant.ofEpochSecond(0, timeNs));
    return assertPrefix(reply -> reply.timeNs() <= timeNs);
  }

  /** Restores and starts a new cluster, whose nodes must report the hash that was printed. */
  private Restored restore(final String... target) throws IOException, InterruptedException {
    final String from = "--from=" + location(clusterId);
    prepareNextCluster();
    final List<Restored> results = new ArrayList<>();
    for (final int id : IDS) {
      final List<String> arguments =
          new ArrayList<>(
              List.of("restore", from, APPLICATION, cluster.writeSettings(id).toString()));
      arguments.addAll(List.of(target));
      final String output = synod(arguments.toArray(String[]::new));
      final Matcher printed = RESTORED.matcher(output);
      assertTrue(printed.find(), output);
      results.add(new Restored(Long.parseLong(printed.group(1)), printed.group(2)));
    }
    IDS.forEach(cluster::start);
    await("the restored nodes", () -> IDS.stream().allMatch(cluster::isReady));
    for (final int id : IDS) {
      assertEquals(results.get(0), results.get(id - 1));
      assertEquals(
          results.get(0).hash(),
          cluster.admin().fullStateHash(cluster.endpoint(id).adminApi()).hash());
    }
    return results.get(0);
  }

  private State assertPrefix(final Predicate<Reply> isIncluded) {
    final List<Reply> replies = load.replies();
    final long included = replies.stream().filter(isIncluded).count();
    try (SynodClient client = SynodClient.connect(client())) {
      final UnsafeBuffer query = new UnsafeBuffer(new byte[1]);
      final State state =
          State.of(client.query(query, 0, 1, ReadConsistency.LINEARIZABLE, TIMEOUT), 0);
      load.assertPrefix(state, included);
      log("restored %d of %d acknowledged commands", included, replies.size());
      return state;
    }
  }

  private void assertOldArchiveRefuses() throws InterruptedException {
    final String before = synod("archive", "list", location(clusterId - 1));
    try (ChildProcess refused = startArchiver(clusterId - 1)) {
      refused.awaitEnd(TIMEOUT.toSeconds());
      final String message = assertThrows(UserException.class, refused::checkAlive).getMessage();
      assertTrue(message.matches(".*exit code 1: .*archive of another cluster.*"), message);
    }
    assertEquals(before, synod("archive", "list", location(clusterId - 1)));
  }

  private void prepareNextCluster() throws IOException {
    clusterId++;
    directory = Files.createDirectory(temp.resolve("cluster-" + clusterId));
    final Map<String, String> settings =
        Map.of(
            "cluster.id",
            Long.toString(clusterId),
            "profile",
            "small",
            "max.command.length",
            "4096",
            "term.length",
            "256KiB",
            "segment.length",
            "2MiB",
            "snapshot.interval.bytes",
            "256KiB",
            "history.max.bytes",
            "1MiB",
            // The expiry of a restored session would change the state hash.
            "session.timeout.ms",
            "10m",
            "idle.strategy",
            "sleep");
    cluster =
        new LoopbackCluster(Hosts.LOOPBACK, IDS, directory, port, settings, List.of(APPLICATION));
    cluster.useTls();
    cluster.addJvmFlag(SHORT_LIVED_JVM);
  }

  private ClientContext client() {
    return cluster.client("load").clusterId(clusterId);
  }

  private int leader() {
    return Collections.max(IDS, Comparator.comparing(id -> cluster.metric(id, Metric.IS_LEADER)));
  }

  private static String location(final long id) {
    return SeaweedFs.location("cluster-" + id);
  }

  /** Starts an archiver of the current cluster, which writes to the archive of a given one. */
  private ChildProcess startArchiver(final long ownerId) {
    final List<String> launcher = new ArrayList<>(List.of("env"));
    SeaweedFs.ENVIRONMENT.forEach((name, value) -> launcher.add(name + "=" + value));
    final List<String> arguments =
        new ArrayList<>(
            List.of(
                "archive",
                "run",
                "--to=" + location(ownerId),
                "--cluster=" + clusterId,
                "--identity=" + cluster.identity(Role.ARCHIVER, "archiver"),
                "--work-dir=" + directory,
                "--snapshot-interval=5s"));
    arguments.addAll(store.arguments());
    return ChildProcess.start(
        "the archiver",
        directory.resolve("archiver.log"),
        launcher,
        List.of(SHORT_LIVED_JVM, "-XX:+UseSerialGC", "-Xmx128m"),
        arguments);
  }

  private void killArchiver() {
    archiver.checkAlive();
    archiver.kill();
    archiver = null;
  }

  /**
   * Waits until every node knows that the next reply is archived, and returns the reply's index.
   */
  private int awaitArchived() throws InterruptedException {
    final int index = load.replies().size();
    await("a reply", () -> load.replies().size() > index);
    final long instance = load.replies().get(index).instance();
    await(
        "instance " + instance + " in the archive",
        () -> IDS.stream().allMatch(id -> cluster.metric(id, Metric.ARCHIVE_INSTANCE) >= instance));
    return index;
  }

  private void await(final String what, final BooleanSupplier condition) {
    polling(100)
        .alias(what)
        .atMost(TIMEOUT)
        .until(
            () -> {
              final boolean isDone = condition.getAsBoolean();
              if (!isDone) {
                cluster.checkAlive();
                if (archiver != null) {
                  archiver.checkAlive();
                }
              }
              return isDone;
            });
  }

  private String synod(final String... arguments) {
    final List<String> all = new ArrayList<>(List.of(arguments));
    all.addAll(store.arguments());
    final CommandRun run = CommandRun.of(all.toArray(String[]::new));
    assertEquals(0, run.exitCode(), run::toString);
    return run.out();
  }

  @SuppressWarnings("AnnotateFormatMethod")
  private static void log(final String format, final Object... values) {
    System.out.println(Instant.now() + " " + String.format(format, values));
  }
}
