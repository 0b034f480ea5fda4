package io.synod.bench.demo;

import io.synod.bench.load.LoadGenerator;
import io.synod.bench.load.SynodConnection;
import io.synod.bench.process.LoopbackCluster;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

/**
 * Kills the leader of a {@link LiveDemo} on request, and restarts it after the user has had time to
 * see the degraded cluster. It accepts no further request until that node is ready again, so the
 * cluster keeps its quorum.
 *
 * <p>The thread that owns the cluster calls {@link #poll}. Any thread may call the other methods.
 */
final class Failover {
  private static final long DOWN_NS = TimeUnit.SECONDS.toNanos(5);
  private static final int READY_POLL_MS = 250;

  private enum Phase {
    IDLE,
    ELECTING,
    DOWN,
    RESTARTING
  }

  private final LoopbackCluster cluster;
  private final SynodConnection connection;
  private final LoadGenerator generator;
  private final Consumer<String> print;
  private final AtomicBoolean isRequested = new AtomicBoolean();
  private Phase phase = Phase.IDLE;
  private int killed;
  private int successor;
  private long repliedAtElection;
  private long gapNs;
  private long dueNs;
  private volatile Map<String, Object> view = Map.of("phase", "idle");

  Failover(
      final LoopbackCluster cluster,
      final SynodConnection connection,
      final LoadGenerator generator,
      final Consumer<String> print) {
    this.cluster = cluster;
    this.connection = connection;
    this.generator = generator;
    this.print = print;
  }

  /** Asks for the leader to be killed. Returns false if a failover is still in progress. */
  boolean request() {
    return isRequested.compareAndSet(false, true);
  }

  /** Returns the progress of the current failover, or the result of the last one, for the page. */
  Map<String, Object> view() {
    return view;
  }

  void poll() {
    final int leader = connection.leaderId();
    final long nowNs = System.nanoTime();
    switch (phase) {
      case IDLE -> {
        supervise();
        if (isRequested.get() && leader != SynodConnection.NO_LEADER) {
          killed = leader;
          successor = 0;
          generator.resetLongestGap();
          cluster.kill(killed);
          enter(Phase.ELECTING, "Killed the leader, node " + killed);
        }
      }
      case ELECTING -> awaitReply(leader, nowNs);
      case DOWN -> {
        if (nowNs - dueNs >= 0) {
          cluster.start(killed);
          enter(Phase.RESTARTING, "Restarting node " + killed);
        }
      }
      case RESTARTING -> {
        supervise();
        if (nowNs - dueNs >= 0) {
          dueNs = nowNs + TimeUnit.MILLISECONDS.toNanos(READY_POLL_MS);
          if (cluster.isReady(killed)) {
            isRequested.set(false);
            enter(Phase.IDLE, "Node " + killed + " has caught up");
          }
        }
      }
    }
  }

  /** Restarts the nodes that the user has killed by hand. Any other exit ends the demo. */
  private void supervise() {
    for (final int id : cluster.killedNodes()) {
      print.accept("Node " + id + " was killed; restarting it");
      cluster.start(id);
    }
    cluster.checkAlive();
  }

  /** Only a reply that arrives after the client has found the successor ends the client's wait. */
  private void awaitReply(final int leader, final long nowNs) {
    if (leader == killed || leader == SynodConnection.NO_LEADER) {
      return;
    }
    if (leader != successor) {
      successor = leader;
      repliedAtElection = generator.replied();
    } else if (generator.replied() > repliedAtElection) {
      gapNs = generator.longestGapNs();
      dueNs = nowNs + DOWN_NS;
      enter(
          Phase.DOWN,
          "Node %d took over; the client waited %.0f ms".formatted(leader, gapNs / 1e6));
    }
  }

  private void enter(final Phase next, final String message) {
    phase = next;
    view =
        Map.of(
            "phase", next.name().toLowerCase(Locale.ROOT),
            "killed", killed,
            "successor", successor,
            "gapNs", gapNs);
    print.accept(message);
  }
}
