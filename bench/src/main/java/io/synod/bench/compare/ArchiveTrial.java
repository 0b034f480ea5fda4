package io.synod.bench.compare;

import io.synod.archive.internal.Archive;
import io.synod.archive.internal.StoreOptions;
import io.synod.bench.load.Await;
import io.synod.bench.load.CommandSource;
import io.synod.bench.load.Connection;
import io.synod.bench.load.Idle;
import io.synod.bench.load.LoadRun;
import io.synod.bench.load.Pacing;
import io.synod.bench.report.Spread;
import io.synod.bench.run.Measurement;
import io.synod.cli.internal.process.ChildProcess;
import io.synod.cli.internal.process.LoopbackCluster;
import io.synod.client.ClientContext;
import io.synod.client.SynodClient;
import io.synod.client.internal.protocol.Endpoint;
import io.synod.client.internal.tls.Identity.Role;
import io.synod.server.internal.metrics.Metric;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import org.agrona.collections.MutableLong;
import org.agrona.concurrent.UnsafeBuffer;

/** Measures an archiver that writes to a directory, and then a restore from that directory. */
final class ArchiveTrial extends SituationTrial {
  private static final int WINDOW = 256;
  private static final long DEFAULT_RATE = 50_000;
  private static final long SETTLE_MS = 2_000;
  private static final long LISTING_MS = 20;
  private static final List<String> JVM_FLAGS = List.of("-XX:+UseSerialGC", "-Xmx128m");
  private static final String MEMORY = "Peak resident memory with a heap of 128 MiB";

  private Path location;

  ArchiveTrial(final Trial trial) {
    super(trial);
  }

  @Override
  Map<String, String> prepare() {
    // With one snapshot, the archive begins there and not with the log of the warm-up.
    return Map.of("snapshot.retain.count", "1", "session.timeout.ms", "10m");
  }

  @Override
  void measure(final Path directory) throws IOException, InterruptedException {
    location = directory.resolve("archive");
    final long rate = workload.ratePerSecond() > 0 ? workload.ratePerSecond() : DEFAULT_RATE;
    final double top = run(Pacing.closed(WINDOW), workload.warmUpMs()).report().perSecond();
    final long inSnapshot = applied();
    takeSnapshots(system.cluster());
    final double beforeUs = measureLatency("before the archiver starts", rate);
    final double besideUs;
    try (ChildProcess archiver = startArchiver(directory)) {
      Await.until(
          "a snapshot in the archive",
          TIMEOUT_S,
          () -> {
            archiver.checkAlive();
            return Files.exists(location.resolve("snapshots"));
          });
      // A short period would hide that the archiver falls behind slowly.
      measureDelay(archiver, "half of the top throughput", (long) Math.ceil(top / 2), 3);
      measureDelay(archiver, "%,d commands/s".formatted(rate), rate, 1);
      besideUs = measureLatency("with the archiver", rate);
      measureDelay(archiver, "no load", 0, 1);
      outcome.sample(MEMORY, "archiver").count("MiB", peakMiB(archiver));
    }
    final long archived = applied() - inSnapshot;
    final double afterUs = measureLatency("after the archiver stops", rate);
    outcome.sample("Effect", "").ratio("p50 with / without", besideUs, (beforeUs + afterUs) / 2);
    measureRestore(directory, archived, top);
  }

  private double measureLatency(final String row, final long rate) throws InterruptedException {
    final var result = run(Pacing.open(rate), Math.min(SETTLE_MS, workload.warmUpMs()));
    outcome
        .sample("Commit latency at %,d commands/s".formatted(rate), row)
        .time("p50", result.report().percentileUs(50))
        .time("p99", result.report().percentileUs(99))
        .pauses(result.pauses());
    return result.report().percentileUs(50);
  }

  private Measurement.Result<Integer> run(final Pacing pacing, final long warmUpMs)
      throws InterruptedException {
    return measure(system.connection(), source(), pacing, warmUpMs, workload.measuredMs(), () -> 0);
  }

  /** Returns commands that compress to about a half. The usual ones compress to almost nothing. */
  private CommandSource source() {
    final SplittableRandom random = new SplittableRandom(1);
    final int length = trial.setup().length();
    return (buffer, offset) -> {
      for (int at = 0; at < length; at += Long.BYTES) {
        buffer.putLong(offset + at, random.nextLong() & 0x0F0F0F0F0F0F0F0FL);
      }
      return length;
    };
  }

  private void takeSnapshots(final LoopbackCluster cluster)
      throws IOException, InterruptedException {
    for (final int id : LoopbackCluster.IDS) {
      final Endpoint node = cluster.endpoint(id).adminApi();
      if (system.pollForLeader() == id) {
        cluster.admin().transferLeadership(node, id % LoopbackCluster.NODES + 1);
        system.pollForLeader("a new leader", now -> now != id && now != Connection.NO_LEADER);
      }
      cluster.admin().takeSnapshot(node, new PrintWriter(Writer.nullWriter()));
    }
  }

  /** Returns the number of applied commands, after the nodes have had time to publish it. */
  private long applied() throws InterruptedException {
    TimeUnit.MILLISECONDS.sleep(500);
    return system.sum(Metric.COMMANDS_APPLIED) / LoopbackCluster.NODES;
  }

  private ChildProcess startArchiver(final Path directory) {
    final LoopbackCluster cluster = system.cluster();
    final String nodes =
        trial.system() == SystemUnderTest.SYNOD_TLS
            ? "--identity=" + cluster.identity(Role.ARCHIVER, "archiver")
            : "--nodes=" + cluster.endpoint(1);
    return ChildProcess.start(
        "the archiver",
        directory.resolve("archiver.log"),
        JVM_FLAGS,
        List.of("archive", "run", "--to=" + location, "--work-dir=" + directory, nodes));
  }

  private void measureDelay(
      final ChildProcess archiver, final String row, final long rate, final int periods)
      throws InterruptedException {
    final Idle idle = trial.tuning().otherIdle();
    try (LoadRun load =
        rate == 0 ? null : LoadRun.start(system.connection(), source(), Pacing.open(rate), idle)) {
      final List<Double> delaysUs = probe(archiver, periods * workload.measuredMs());
      outcome
          .sample("From a reply until its command is restorable", row)
          .count("commands/s", load == null ? 0 : load.finish(row).perSecond())
          .time("median", Spread.median(delaysUs))
          .time("max", Collections.max(delaysUs))
          .time("last", delaysUs.get(delaysUs.size() - 1));
    }
  }

  /**
   * Sends a command whenever the previous one is in the archive, and returns the delays. A chunk
   * has just ended at that moment, so each command waits for a whole one.
   */
  private List<Double> probe(final ChildProcess archiver, final long durationMs)
      throws InterruptedException {
    final List<Double> delaysUs = new ArrayList<>();
    final UnsafeBuffer command = new UnsafeBuffer(new byte[trial.setup().length()]);
    final MutableLong replied = new MutableLong();
    final ClientContext context = trial.deployment().client(location.getParent());
    context.replyListener((sequence, instance, buffer, offset, length) -> replied.set(instance));
    try (Archive archive = Archive.open(location.toString(), StoreOptions.DEFAULT);
        SynodClient client = SynodClient.connect(context)) {
      final long endNs = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(durationMs);
      do {
        replied.set(0);
        Await.until("a session", TIMEOUT_S, () -> client.poll() >= 0 && client.isConnected());
        client.offer(command, 0, command.capacity());
        Await.until("a reply", TIMEOUT_S, () -> client.poll() >= 0 && replied.get() > 0);
        final long replyNs = System.nanoTime();
        while (archive.lastInstance() < replied.get()) {
          archiver.checkAlive();
          client.poll();
          TimeUnit.MILLISECONDS.sleep(LISTING_MS);
        }
        delaysUs.add((System.nanoTime() - replyNs) / 1e3);
      } while (System.nanoTime() - endNs < 0);
    }
    return delaysUs;
  }

  /** The time includes the start of the JVM. The nodes are gone, as they would be. */
  private void measureRestore(final Path directory, final long commands, final double top)
      throws InterruptedException {
    LoopbackCluster.IDS.forEach(system.cluster()::kill);
    final List<String> arguments =
        List.of(
            "restore",
            "--from=" + location,
            "--application=echo",
            system.cluster().settingsFile(1).toString(),
            "--set=cluster.id=" + (LoopbackCluster.CLUSTER_ID + 1),
            "--set=data.dir=" + directory.resolve("restored"));
    final long startNs = System.nanoTime();
    double peakMiB = 0;
    try (ChildProcess restore =
        ChildProcess.start("the restore", directory.resolve("restore.log"), JVM_FLAGS, arguments)) {
      while (ProcessHandle.of(restore.pid()).isPresent()) {
        peakMiB = Math.max(peakMiB, peakMiB(restore));
        TimeUnit.MILLISECONDS.sleep(LISTING_MS);
      }
      restore.awaitEnd(TIMEOUT_S);
      if (!restore.hasSucceeded()) {
        restore.checkAlive();
      }
    }
    final double perSecond = commands * 1e9 / (System.nanoTime() - startNs);
    outcome.sample(MEMORY, "restore").count("MiB", peakMiB);
    outcome
        .sample("Restore", "")
        .count("commands", (double) commands)
        .count("replayed/s", perSecond)
        .count("top commits/s", top)
        .ratio("replayed / committed", perSecond, top);
  }

  /** Returns the peak of a process's resident memory, or 0 if Linux does not report it. */
  private static double peakMiB(final ChildProcess process) {
    try {
      return Files.readAllLines(Path.of("/proc/" + process.pid() + "/status")).stream()
          .filter(line -> line.startsWith("VmHWM:"))
          .mapToDouble(line -> Long.parseLong(line.replaceAll("\\D", "")) / 1024.0)
          .sum();
    } catch (final IOException e) {
      return 0;
    }
  }
}
