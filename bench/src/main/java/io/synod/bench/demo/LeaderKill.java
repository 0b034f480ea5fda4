package io.synod.bench.demo;

import io.synod.bench.load.LoadGenerator;
import io.synod.bench.load.SynodConnection;
import io.synod.bench.process.LoopbackCluster;
import io.synod.bench.run.FaultHook;
import java.util.Map;
import java.util.function.Consumer;

/** Kills the leader's process once, and restarts it after a new leader has replied. */
final class LeaderKill implements FaultHook {
  private final LoopbackCluster cluster;
  private final SynodConnection connection;
  private final long killAtMs;
  private int killed = SynodConnection.NO_LEADER;
  private int successor = SynodConnection.NO_LEADER;
  private long repliedAtKill;
  private double gapMs;

  LeaderKill(final LoopbackCluster cluster, final SynodConnection connection, final long killAtMs) {
    this.cluster = cluster;
    this.connection = connection;
    this.killAtMs = killAtMs;
  }

  @Override
  public void onTime(
      final long elapsedMs, final LoadGenerator generator, final Consumer<String> print) {
    final int leader = connection.leaderId();
    if (leader == SynodConnection.NO_LEADER || isDone()) {
      return;
    }
    if (killed == SynodConnection.NO_LEADER) {
      if (elapsedMs >= killAtMs) {
        killed = leader;
        generator.resetLongestGap();
        cluster.kill(killed);
        repliedAtKill = generator.replied();
        print.accept("killed the leader, node " + killed);
      }
    } else if (leader != killed && generator.replied() > repliedAtKill) {
      successor = leader;
      gapMs = generator.longestGapNs() / 1e6;
      print.accept("restarting node " + killed);
      cluster.start(killed);
    }
  }

  @Override
  public void onEnd(final LoadGenerator generator, final Consumer<String> print) {
    if (killed != SynodConnection.NO_LEADER) {
      onTime(killAtMs, generator, print);
    }
  }

  boolean isDone() {
    return successor != SynodConnection.NO_LEADER;
  }

  String titleSuffix() {
    return isDone() ? ", leader killed under load: %.0f ms without a reply".formatted(gapMs) : "";
  }

  /** Adds the failover to the JSON results, and returns a description of it. */
  String summarize(final Map<String, Object> results) {
    if (!isDone()) {
      return "The run was too short for a failover: use a longer --duration.";
    }
    results.put("failover", Map.of("killed", killed, "successor", successor, "gapMs", gapMs));
    return ("Leader %d was killed (SIGKILL) and restarted. Node %d took over. The client waited"
            + " %.1f ms.")
        .formatted(killed, successor, gapMs);
  }
}
