package io.synod.cli.internal.backup;

import io.synod.cli.internal.AdminClient;
import io.synod.cli.internal.FileProblem;
import io.synod.cli.internal.SnapshotVerifier;
import io.synod.cli.internal.TaskProgress;
import io.synod.cli.internal.UserException;
import io.synod.cli.internal.status.NodeStatus;
import io.synod.client.internal.protocol.Endpoint;
import io.synod.server.internal.datadir.Directories;
import io.synod.server.internal.datadir.Disk;
import io.synod.server.internal.metrics.Metric;
import io.synod.server.internal.runtime.OwnedDirectory;
import io.synod.server.internal.snapshot.SnapshotException;
import io.synod.server.internal.snapshot.SnapshotMetadata;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.agrona.IoUtil;

/**
 * Takes one backup. It makes a node, preferably a follower, take a snapshot that covers everything
 * committed before the start, and downloads it. The backup is staged, and is published only after
 * it has been verified and synced.
 */
final class BackupRun {
  private static final long PUBLISH_MS = 100;
  private static final long CATCH_UP_NS = TimeUnit.SECONDS.toNanos(60);
  private static final int PART_LENGTH = 64 * 1024;

  private final List<Endpoint> endpoints;
  private final AdminClient client;
  private final Path directory;
  private final long bytesPerSecond;
  private final PrintWriter err;

  BackupRun(
      final List<Endpoint> endpoints,
      final AdminClient client,
      final Path directory,
      final long bytesPerSecond,
      final PrintWriter err) {
    this.endpoints = endpoints;
    this.client = client;
    this.directory = directory;
    this.bytesPerSecond = bytesPerSecond;
    this.err = err;
  }

  Backup run() throws InterruptedException {
    final long committed = committed();
    final List<String> problems = new ArrayList<>();
    for (final NodeStatus node : candidates(problems)) {
      try {
        awaitApplied(node.endpoint(), committed);
        long instance = client.takeSnapshot(node.endpoint(), err);
        while (instance < committed) {
          // The node was already writing a snapshot that it began before this command started.
          instance = client.takeSnapshot(node.endpoint(), err);
        }
        return fetch(node.endpoint(), instance);
      } catch (final IOException e) {
        problems.add(node.endpoint() + " failed: " + AdminClient.describe(e));
      }
    }
    throw new UserException("no node provided a snapshot: " + String.join("; ", problems));
  }

  /**
   * Returns the leader's applied instance, which covers every reply that was sent before this call.
   */
  private long committed() throws InterruptedException {
    // The leader's metrics may be 10 ms and one duty cycle old.
    Thread.sleep(PUBLISH_MS);
    final StringBuilder problems = new StringBuilder();
    final List<NodeStatus> statuses = statuses();
    final NodeStatus leader = NodeStatus.leader(statuses).orElse(null);
    if (leader != null) {
      return leader.metric(Metric.APPLIED_INSTANCE);
    }
    for (final NodeStatus node : statuses) {
      if (!node.isUp()) {
        problems.append("; ").append(node.endpoint()).append(": ").append(node.problem());
      }
    }
    throw new UserException(
        "none of "
            + endpoints
            + " is the leader, so the commit position is unknown: check that the"
            + " cluster is running"
            + problems);
  }

  /**
   * Returns the running nodes, the most advanced first. The leader is last, because a snapshot
   * would pause its clients.
   */
  private List<NodeStatus> candidates(final List<String> problems) throws InterruptedException {
    final List<NodeStatus> up = new ArrayList<>();
    for (final NodeStatus node : statuses()) {
      if (node.isUp()) {
        up.add(node);
      } else {
        problems.add(node.endpoint() + " " + node.problem());
      }
    }
    up.sort(
        Comparator.<NodeStatus>comparingLong(node -> node.metric(Metric.IS_LEADER))
            .thenComparingLong(node -> -node.metric(Metric.APPLIED_INSTANCE)));
    return up;
  }

  private List<NodeStatus> statuses() throws InterruptedException {
    final List<NodeStatus> statuses = new ArrayList<>();
    for (final Endpoint endpoint : endpoints) {
      statuses.add(NodeStatus.of(client, endpoint));
    }
    return statuses;
  }

  private void awaitApplied(final Endpoint node, final long committed)
      throws IOException, InterruptedException {
    final long startNs = System.nanoTime();
    long applied = NodeStatus.of(client, node).metric(Metric.APPLIED_INSTANCE);
    while (applied < committed) {
      if (System.nanoTime() - startNs >= CATCH_UP_NS) {
        throw new IOException("it lags behind: applied=" + applied + " committed=" + committed);
      }
      Thread.sleep(PUBLISH_MS);
      applied = NodeStatus.of(client, node).metric(Metric.APPLIED_INSTANCE);
    }
  }

  private Backup fetch(final Endpoint node, final long instance)
      throws IOException, InterruptedException {
    final Path target = directory.toAbsolutePath();
    final Path part = Directories.staging(target);
    try {
      IoUtil.delete(part.toFile(), false);
      OwnedDirectory.make(part);
      final Path file = part.resolve(Backup.SNAPSHOT);
      download(node, instance, file);
      final SnapshotMetadata head = SnapshotVerifier.verify(file);
      if (head.instance() != instance) {
        throw new IOException("it sent the wrong snapshot: instance=" + head.instance());
      }
      new Backup(
              part,
              head.clusterId(),
              instance,
              head.stateHash(),
              node.toString(),
              Instant.now().truncatedTo(ChronoUnit.SECONDS),
              Files.size(file),
              Backup.checksumOf(file))
          .write();
      for (final Path each : List.of(file, part.resolve("backup.txt"), part)) {
        Disk.SYSTEM.sync(each);
      }
      Directories.publish(part, target, "backup.txt");
    } catch (final SnapshotException e) {
      throw new IOException(e.getMessage(), e);
    } finally {
      IoUtil.delete(part.toFile(), false);
    }
    return Backup.read(directory);
  }

  private void download(final Endpoint node, final long instance, final Path file)
      throws IOException, InterruptedException {
    try (AdminClient.Download download = client.openSnapshot(node, instance);
        TaskProgress progress = new TaskProgress("backup", download.length());
        OutputStream output = output(file)) {
      final InputStream input = download.input();
      final byte[] bytes = new byte[PART_LENGTH];
      final long startNs = System.nanoTime();
      long received = 0;
      for (int length = input.read(bytes); length >= 0; length = input.read(bytes)) {
        output.write(bytes, 0, length);
        received += length;
        progress.to(received);
        throttle(received, startNs);
      }
    }
  }

  /**
   * Limits the download rate, so that the node's network and disk have capacity left for commits.
   */
  private void throttle(final long received, final long startNs) throws InterruptedException {
    final long aheadNs = dueNs(received, bytesPerSecond) - (System.nanoTime() - startNs);
    if (aheadNs > TimeUnit.MILLISECONDS.toNanos(1)) {
      TimeUnit.NANOSECONDS.sleep(aheadNs);
    }
  }

  /**
   * Returns the time after the start at which this many bytes are due. It uses floating point,
   * because bytes times 10^9 can overflow a long.
   */
  static long dueNs(final long received, final long bytesPerSecond) {
    return (long) ((double) received / bytesPerSecond * TimeUnit.SECONDS.toNanos(1));
  }

  private static OutputStream output(final Path file) {
    try {
      return Files.newOutputStream(file, StandardOpenOption.CREATE_NEW);
    } catch (final IOException e) {
      throw new UserException(file + " cannot be written: " + FileProblem.describe(e), e);
    }
  }
}
