package io.synod.server.internal.replica.group;

import io.synod.paxos.ElectionTimes;
import io.synod.paxos.ReplicaCounter;
import io.synod.paxos.ReplicaStatus;
import io.synod.server.internal.runtime.metrics.Metric;
import io.synod.server.internal.runtime.metrics.Metrics;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/** Registers the replica's metrics, and decides from its state when to publish all metrics. */
public final class ReplicaMetrics {
  private static final long STEADY_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(10);

  private final Metrics metrics;
  private final ReplicaStatus replica;
  private final LongSupplier progress;
  private long lastProgress;
  private int leaderId;
  private boolean isLeader;
  private long publishedNs;

  public ReplicaMetrics(
      final Metrics metrics,
      final ReplicaStatus replica,
      final BooleanSupplier isReplayOver,
      final LongSupplier progress) {
    this.progress = progress;
    this.metrics = metrics;
    this.replica = replica;
    metrics.register(
        Metric.IS_LEADER, () -> replica.isLeader() && isReplayOver.getAsBoolean() ? 1 : 0);
    metrics.register(Metric.LEADER_ID, replica::leaderId);
    metrics.register(Metric.IS_RECOVERING_VOTES, () -> replica.isRecoveringVotes() ? 1 : 0);
    metrics.register(
        Metric.FIRST_CORRUPT_INSTANCE,
        () -> replica.firstFaulty() == Long.MAX_VALUE ? 0 : replica.firstFaulty());
    metrics.register(Metric.BALLOT, replica::ballot);
    metrics.register(Metric.CHOSEN_INSTANCE, replica::chosenThrough);
    metrics.register(Metric.APPLIED_INSTANCE, replica::appliedThrough);
    metrics.register(Metric.LAG_INSTANCES, () -> replica.knownChosen() - replica.appliedThrough());
    metrics.register(Metric.LEADER_SILENCE_NANOSECONDS, replica::leaderSilenceNs);
    metrics.register(Metric.LAST_INSTANCE, replica::tail);
    metrics.register(Metric.IN_FLIGHT_INSTANCES, replica::inFlightInstances);
    metrics.register(Metric.IN_FLIGHT_BYTES, replica::inFlightBytes);
    final ElectionTimes times = replica.electionTimes();
    metrics.register(Metric.LAST_PRE_VOTE_NANOSECONDS, times::preVoteNs);
    metrics.register(Metric.LAST_PREPARE_NANOSECONDS, times::prepareNs);
    metrics.register(Metric.LAST_REPROPOSAL_NANOSECONDS, times::reproposeNs);
    metrics.register(Metric.LEADER_SINCE_NANOSECONDS, times::leadNs);
    for (final ReplicaCounter counter : ReplicaCounter.values()) {
      metrics.register(Metric.valueOf(counter.name()), () -> replica.counts().of(counter));
    }
  }

  /**
   * Call this once a millisecond. Publishing takes as long as several commits, so it happens only
   * every 10 ms while commits or queries follow each other under the same leader.
   */
  public void doSlowWork(final long nowNs) {
    final boolean isSteady =
        progress.getAsLong() > lastProgress
            && replica.leaderId() == leaderId
            && replica.isLeader() == isLeader;
    lastProgress = progress.getAsLong();
    leaderId = replica.leaderId();
    isLeader = replica.isLeader();
    if (!isSteady || nowNs - publishedNs >= STEADY_INTERVAL_NS) {
      publishedNs = nowNs;
      metrics.publish();
    }
  }
}
