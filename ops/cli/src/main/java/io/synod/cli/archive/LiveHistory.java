package io.synod.cli.archive;

import io.synod.archive.ValueVisitor;
import io.synod.cli.journal.ClusterHistory;
import io.synod.cli.journal.ReplayStart;
import io.synod.paxos.Configuration;
import io.synod.server.internal.clients.export.ExportClient;
import io.synod.server.internal.clients.export.LogCompactedException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.agrona.collections.MutableBoolean;

/** The log of a running cluster, against which a new backup is rehearsed. */
final class LiveHistory implements ClusterHistory {
  /** The cluster records a hash about once a second, so a few follow the snapshot in this time. */
  private static final long FOLLOW_NS = TimeUnit.SECONDS.toNanos(3);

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
    log.seek(start.instance());
    final long deadlineNs = System.nanoTime() + FOLLOW_NS;
    final MutableBoolean isWanted = new MutableBoolean(true);
    try {
      while (isWanted.get() && System.nanoTime() - deadlineNs < 0) {
        log.poll(
            (instance, buffer, offset, length) ->
                isWanted.set(isWanted.get() && visitor.onValue(instance, buffer, offset, length)),
            POLL);
      }
    } catch (final LogCompactedException ignored) {
      // This is no fault of the backup. The result says how many commands were confirmed.
    }
  }

  @Override
  public void close() {}
}
