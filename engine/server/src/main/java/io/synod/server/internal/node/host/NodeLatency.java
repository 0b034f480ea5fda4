package io.synod.server.internal.node.host;

import io.synod.api.Durability;
import io.synod.paxos.Replica;
import io.synod.paxos.ReplicaStatus;
import io.synod.server.common.IdleStrategyType;
import io.synod.server.internal.config.NodeConfig;
import io.synod.server.internal.latency.CommitTimes;
import io.synod.server.internal.latency.CommitTracer;
import io.synod.server.internal.latency.HeapMeter;
import io.synod.server.internal.latency.HiccupMeter;
import io.synod.server.internal.latency.LatencyEvent;
import io.synod.server.internal.latency.LatencyEventRing;
import io.synod.server.internal.latency.LatencyStats;
import io.synod.server.internal.latency.PauseSampler;
import io.synod.server.internal.latency.SlowCommit;
import io.synod.server.internal.latency.StageHistograms;
import io.synod.server.internal.latency.ThreadProbe;
import io.synod.server.internal.replica.group.ReplicaGroup;
import io.synod.server.internal.runtime.ErrorLogger;
import io.synod.server.internal.runtime.metrics.Metrics;
import io.synod.server.internal.storage.journal.Journal;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.agrona.CloseHelper;
import org.agrona.concurrent.SystemNanoClock;

/**
 * Owns a node's latency tracing. It times commits, and records the events that may delay them.
 * Elections, segment rolls and snapshots are detected by polling once a millisecond, so those
 * components need not report them.
 */
final class NodeLatency implements AutoCloseable {
  private static final long GAP_NS = TimeUnit.MICROSECONDS.toNanos(500);

  /** The back-off idle strategy sleeps for up to a millisecond, which is not a gap. */
  private static final long BACK_OFF_GAP_NS = TimeUnit.MILLISECONDS.toNanos(3);

  private static final long SLEEP_GAP_NS = SleepWhenQuiet.SLEEP_NS + BACK_OFF_GAP_NS;

  private final int nodeId;
  private final long startedMs = System.currentTimeMillis();
  private final long gapNs;
  private final long hiccupSleepNs;
  private final LatencyEventRing latencyEvents;
  private final CommitTimes times;
  private final HeapMeter heap = new HeapMeter();
  private final boolean isDurable;
  private ReplicaStatus replica;
  private Journal journal;
  private BooleanSupplier isSnapshotInProgress;
  private ThreadProbe probe;
  private PauseSampler pauses;
  private HiccupMeter hiccups;
  private int leader = Replica.NO_LEADER;
  private long leaderlessNs;
  private int segments;
  private boolean wasSnapshotting;
  private long snapshotStartNs;

  /** Creates the tracer. No thread runs before {@link #start}. */
  NodeLatency(final NodeConfig config, final ErrorLogger logger) {
    nodeId = config.nodeId();
    isDurable = config.durability() == Durability.DURABLE;
    gapNs =
        switch (config.idleStrategy()) {
          case AUTO, BUSY_SPIN, YIELD -> GAP_NS;
          case BACK_OFF -> BACK_OFF_GAP_NS;
          case SLEEP -> SLEEP_GAP_NS;
        };
    // Each wake-up costs CPU time, and a node that sleeps does not notice short pauses.
    final long usualSleepNs =
        config.idleStrategy() == IdleStrategyType.SLEEP
            ? 10 * HiccupMeter.SLEEP_NS
            : HiccupMeter.SLEEP_NS;
    // The same thread sends the heartbeats during a slow callback.
    hiccupSleepNs =
        Math.min(usualSleepNs, TimeUnit.MILLISECONDS.toNanos(config.electionTimeoutMs()) / 4);
    latencyEvents = new LatencyEventRing(nodeId, logger);
    times = new CommitTimes(nodeId, config.windowInstances(), isDurable, SystemNanoClock.INSTANCE);
  }

  /** Returns the tracer that the replica group calls at each stage of a commit. */
  CommitTracer tracer() {
    return times;
  }

  void registerMetrics(final Metrics metrics) {
    heap.registerMetrics(metrics);
    latencyEvents.registerMetrics(metrics);
  }

  /** Starts the thread that watches the calling one, and that also runs {@code watch}. */
  void start(final ReplicaGroup group, final Journal journal, final Runnable watch) {
    this.journal = journal;
    replica = group.replica().status();
    isSnapshotInProgress = group::isSnapshotInProgress;
    segments = journal.begunSegments();
    leaderlessNs = System.nanoTime();
    probe = new ThreadProbe(heap);
    pauses =
        new PauseSampler(
            gapNs,
            hiccupSleepNs,
            SystemNanoClock.INSTANCE,
            probe,
            group.applier().gate(),
            isDurable ? journal::pendingSyncNs : () -> 0,
            latencyEvents);
    final Runnable visit =
        () -> {
          pauses.sample();
          watch.run();
        };
    hiccups = new HiccupMeter(nodeId, hiccupSleepNs, times.histograms(), heap, visit);
  }

  void onCycle(final long nowNs) {
    pauses.onCycle(nowNs);
  }

  /** Names what holds up the node's thread at present. Any thread may call this. */
  String stallCause() {
    return pauses.currentCause();
  }

  void doSlowWork(final long nowNs) {
    times.flush();
    checkLeader(nowNs);
    checkJournal(nowNs);
    checkStateMachine(nowNs);
  }

  /** Returns the latencies and the events after the given one. Any thread may call this. */
  LatencyStats stats(final long afterEvent) {
    return new LatencyStats(
        startedMs,
        System.currentTimeMillis(),
        times.missed(),
        times.histograms().encode(),
        latencyEvents.after(afterEvent));
  }

  List<SlowCommit> slowCommits(final long after) {
    return times.slowCommits(after);
  }

  /** Any thread may read the histograms. */
  StageHistograms histograms() {
    return times.histograms();
  }

  @Override
  public void close() {
    CloseHelper.closeAll(hiccups, probe);
  }

  private void checkLeader(final long nowNs) {
    final int now = replica.leaderId();
    if (now != Replica.NO_LEADER) {
      if (now != leader) {
        latencyEvents.add(LatencyEvent.Kind.ELECTION, leaderlessNs, nowNs - leaderlessNs, now);
      }
      // Clients wait from the leader's last message, not from the expiry of the election timeout.
      leaderlessNs = now == nodeId ? nowNs : replica.electionTimes().heardNs();
    }
    leader = now;
  }

  private void checkJournal(final long nowNs) {
    final int now = journal.begunSegments();
    if (now != segments) {
      segments = now;
      latencyEvents.add(LatencyEvent.Kind.ROLL, nowNs, 0, now);
    }
  }

  private void checkStateMachine(final long nowNs) {
    final boolean isSnapshotting = isSnapshotInProgress.getAsBoolean();
    if (isSnapshotting && !wasSnapshotting) {
      snapshotStartNs = nowNs;
    } else if (wasSnapshotting && !isSnapshotting) {
      latencyEvents.add(
          LatencyEvent.Kind.SNAPSHOT,
          snapshotStartNs,
          nowNs - snapshotStartNs,
          replica.appliedThrough());
    }
    wasSnapshotting = isSnapshotting;
  }
}
