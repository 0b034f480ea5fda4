package io.synod.cli.archive;

import io.synod.archive.ValueVisitor;
import io.synod.cli.TaskProgress;
import io.synod.cli.UserException;
import io.synod.cli.journal.ClusterHistory;
import io.synod.cli.journal.ReplayStart;
import io.synod.paxos.Configuration;
import io.synod.server.internal.node.export.ExportClient;
import io.synod.server.internal.node.export.LogCompactedException;
import io.synod.server.internal.node.export.ValueHandler;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.agrona.collections.MutableBoolean;

/** The log of a running cluster, which a backup copies and against which it is rehearsed. */
final class LiveHistory implements ClusterHistory {
  /** The cluster records a hash about once a second, so a few follow the snapshot in this time. */
  private static final long FOLLOW_NS = TimeUnit.SECONDS.toNanos(3);

  private static final long SILENCE_NS = TimeUnit.SECONDS.toNanos(30);
  private static final Duration POLL = Duration.ofMillis(100);

  private final ExportClient log;
  private final ExportClient.Cluster cluster;

  LiveHistory(final ExportClient log, final ExportClient.Cluster cluster) {
    this.log = log;
    this.cluster = cluster;
  }

  @Override
  public long clusterId() {
    return cluster.clusterId();
  }

  @Override
  public String application() {
    return cluster.application();
  }

  @Override
  public Configuration origin() {
    return cluster.origin();
  }

  @Override
  public boolean hasFirstInstance() {
    return false;
  }

  @Override
  public List<Snapshot> snapshots() {
    return List.of();
  }

  /** This log has no end, so it is followed for a few seconds. */
  @Override
  public void read(final ReplayStart start, final ValueVisitor visitor) {
    final MutableBoolean isWanted = new MutableBoolean(true);
    final ValueHandler handler =
        (instance, buffer, offset, length) ->
            isWanted.set(isWanted.get() && visitor.onValue(instance, buffer, offset, length));
    try {
      readApplied(start.instance(), handler);
      final long deadlineNs = System.nanoTime() + FOLLOW_NS;
      while (isWanted.get() && System.nanoTime() - deadlineNs < 0) {
        log.poll(handler, POLL);
      }
    } catch (final LogCompactedException ignored) {
      // This is no fault of the backup. The result says how many commands were confirmed.
    }
  }

  /** Reads from an instance at least through the last one that the cluster had applied at first. */
  void readApplied(final long after, final ValueHandler handler) throws LogCompactedException {
    log.seek(after);
    long heardNs = System.nanoTime();
    final long wanted = Math.max(0, cluster.appliedThrough() - after);
    try (TaskProgress progress = TaskProgress.ofSteps("log", wanted)) {
      for (long done = 0; done < wanted; ) {
        final int count = log.poll(handler, POLL);
        if (count > 0) {
          done += count;
          heardNs = System.nanoTime();
          progress.to(done);
        } else if (Thread.currentThread().isInterrupted()
            || System.nanoTime() - heardNs > SILENCE_NS) {
          throw new UserException(
              "no node sends instance " + (after + done + 1) + ": check synod status");
        }
      }
    }
  }

  @Override
  public void close() {}
}
