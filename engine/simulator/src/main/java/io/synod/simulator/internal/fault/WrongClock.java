package io.synod.simulator.internal.fault;

import io.synod.server.internal.rsm.PeerClocks;
import io.synod.simulator.SimulationFailure;
import io.synod.simulator.internal.check.ExecutionCheck;
import io.synod.simulator.internal.client.ClientLoad;
import io.synod.simulator.internal.cluster.SimulatedClock;
import io.synod.simulator.internal.cluster.SimulatedCluster;
import io.synod.simulator.internal.cluster.SimulatedNode;
import io.synod.simulator.internal.node.GroupProcess;
import io.synod.simulator.internal.plan.SeededRandom;
import io.synod.simulator.internal.plan.SimulationPlan;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/**
 * Checks cluster time against one wrong wall clock, at the end of one run in {@value #RUNS}.
 *
 * <p>All clocks are first stepped to the same time. Then the clock of one node, usually the leader,
 * steps an hour ahead or back. In half of these runs the whole cluster also restarts after an
 * outage. Cluster time must stay with the correct clocks, and the node must report the problem.
 */
public final class WrongClock {
  private static final int RUNS = 8;
  private static final int COMMANDS = 2;

  /** Later than any wall clock that {@code Fault.CLOCK_JUMP} sets. */
  private static final long COMMON_OFFSET_NS = TimeUnit.SECONDS.toNanos(2000);

  private static final long ERROR_NS = TimeUnit.HOURS.toNanos(1);
  private static final long OUTAGE_NS = TimeUnit.MINUTES.toNanos(10);

  private final SimulatedCluster cluster;
  private final ExecutionCheck executions;
  private final Set<Integer> dead;
  private final ClientLoad commands;
  private final SeededRandom random;
  private final SimulatedClock correct = new SimulatedClock();

  public WrongClock(
      final SimulationPlan plan,
      final SimulatedCluster cluster,
      final ExecutionCheck executions,
      final Set<Integer> dead,
      final ClientLoad commands) {
    this.cluster = cluster;
    this.executions = executions;
    this.dead = dead;
    this.commands = commands;
    random = new SeededRandom(SeededRandom.mix(plan.seed() ^ 0xC10C));
  }

  public void attempt() {
    if (random.nextInt(RUNS) != 0 || cluster.configuration().quorums().acceptors() == 1) {
      return;
    }
    setClocks(COMMON_OFFSET_NS);
    cluster.runFor(2 * PeerClocks.PROBE_INTERVAL_NS);
    commitOnTime("all clocks stepped ahead");

    final List<SimulatedNode> live =
        cluster.members().stream().filter(node -> !dead.contains(node.id())).toList();
    final SimulatedNode wrong =
        cluster.leader() != null && random.nextInt(3) > 0
            ? cluster.leader()
            : live.get(random.nextInt(live.size()));
    final boolean restarts = random.nextBoolean();
    final long offsetNs = COMMON_OFFSET_NS + (restarts ? OUTAGE_NS : 0);
    setClocks(offsetNs);
    wrong
        .clock()
        .jump(cluster.nowNs(), 0, offsetNs + (random.nextBoolean() ? ERROR_NS : -ERROR_NS));
    if (restarts) {
      live.forEach(node -> cluster.crash(node.id()));
      live.forEach(node -> cluster.start(node.id()));
    }
    final String event = "the clock of node " + wrong.id() + " went wrong";
    commands.commit(COMMANDS, event);
    cluster.runFor(5 * PeerClocks.PROBE_INTERVAL_NS);
    commitOnTime(event);
    // If a dead node's last sample expires meanwhile, the diagnosis changes and is delayed again.
    if (!isReported(wrong)
        && !cluster.runUntil(() -> isReported(wrong), PeerClocks.MAX_SAMPLE_AGE_NS)) {
      throw new SimulationFailure("a wrong clock is not reported: node=" + wrong.id());
    }
  }

  private static boolean isReported(final SimulatedNode wrong) {
    return GroupProcess.of(wrong).group().clockWarnings().stream()
        .anyMatch(text -> text.contains("clock of node " + wrong.id()));
  }

  /**
   * Cluster time never decreases, so a value that was stamped too late is still visible at the end.
   */
  private void commitOnTime(final String event) {
    final long earliestNs = correct.wallNs(cluster.nowNs()) - SimulationPlan.MAX_CLOCK_SKEW_NS;
    commands.commit(COMMANDS, event);
    final long nowNs = correct.wallNs(cluster.nowNs());
    final long timeNs = executions.timeNs();
    if (timeNs < earliestNs || timeNs > nowNs + SimulationPlan.MAX_CLOCK_SKEW_NS) {
      throw new SimulationFailure(
          "cluster time is off by "
              + (timeNs - nowNs) / SimulationPlan.MILLISECOND
              + " ms after "
              + event);
    }
  }

  private void setClocks(final long offsetNs) {
    correct.jump(cluster.nowNs(), 0, offsetNs);
    cluster.members().forEach(node -> node.clock().jump(cluster.nowNs(), 0, offsetNs));
  }
}
