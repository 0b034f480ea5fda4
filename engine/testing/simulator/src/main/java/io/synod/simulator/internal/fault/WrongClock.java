package io.synod.simulator.internal.fault;

import io.synod.paxos.Quorums;
import io.synod.server.internal.statemachine.ServiceTimeouts;
import io.synod.simulator.SimulationFailure;
import io.synod.simulator.internal.check.ClusterTimeCheck;
import io.synod.simulator.internal.check.ExecutionCheck;
import io.synod.simulator.internal.check.SafetyChecker;
import io.synod.simulator.internal.client.ClientLoad;
import io.synod.simulator.internal.cluster.SimulatedClock;
import io.synod.simulator.internal.cluster.SimulatedCluster;
import io.synod.simulator.internal.cluster.SimulatedNode;
import io.synod.simulator.internal.node.GroupProcess;
import io.synod.simulator.internal.plan.Fault;
import io.synod.simulator.internal.plan.SeededRandom;
import io.synod.simulator.internal.plan.SimulationPlan;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * Checks cluster time against one node with wrong clocks, after the other faults have stopped.
 *
 * <p>All clocks are first stepped to the same time. Then the wall clock of one node, usually the
 * leader, steps ahead or back. The whole cluster may also restart after an outage, or the leader's
 * monotonic clock may jump or run fast. Cluster time must stay with the correct clocks, even if
 * only a bare majority is up, and the node must report the problem.
 */
public final class WrongClock {
  private static final int COMMANDS = 2;

  private static final double FAST_RATE = 1.4;

  /** A fast clock gains more than a sample's age in this time. */
  private static final long DRIFT_NS = 3 * ServiceTimeouts.MAX_CLOCK_SAMPLE_AGE_NS;

  private static final long ERROR_NS = TimeUnit.HOURS.toNanos(1);
  private static final long OUTAGE_NS = TimeUnit.MINUTES.toNanos(10);

  private final SimulationPlan plan;
  private final SimulatedCluster cluster;
  private final ExecutionCheck executions;
  private final Set<Integer> dead;
  private final ClientLoad commands;
  private final SeededRandom random;
  private final ClusterTimeCheck check;

  public WrongClock(
      final SimulationPlan plan,
      final SimulatedCluster cluster,
      final SafetyChecker checker,
      final Set<Integer> dead,
      final ClientLoad commands) {
    this.plan = plan;
    this.cluster = cluster;
    executions = checker.executions();
    check = checker.clusterTime();
    this.dead = dead;
    this.commands = commands;
    random = plan.random("wrong clock");
  }

  public void attempt() {
    if (!plan.has(Fault.WRONG_CLOCK) || cluster.configuration().quorums().acceptors() == 1) {
      return;
    }
    final long commonNs = check.maxOffsetNs() + OUTAGE_NS;
    setClocks(commonNs);
    cluster.runFor(
        ServiceTimeouts.MAX_CLOCK_SAMPLE_AGE_NS + ServiceTimeouts.CLOCK_PROBE_INTERVAL_NS);
    check.restart(commonNs);
    commitOnTime("all clocks stepped ahead");

    final List<SimulatedNode> stopped = random.nextBoolean() ? stopSpareAcceptors() : List.of();
    final List<SimulatedNode> live = live().filter(node -> !stopped.contains(node)).toList();
    final SimulatedNode wrong =
        cluster.leader() != null && random.nextInt(3) > 0
            ? cluster.leader()
            : live.get(random.nextInt(live.size()));
    final long errorNs = random.nextBoolean() ? ERROR_NS : -ERROR_NS;
    if (random.nextInt(3) == 0) {
      live.forEach(node -> cluster.crash(node.id()));
      setClocks(commonNs + OUTAGE_NS);
      check.restart(commonNs + OUTAGE_NS);
      wrong.clock().jump(cluster.nowNs(), 0, commonNs + OUTAGE_NS + errorNs);
      live.forEach(node -> cluster.start(node.id()));
    } else {
      step(wrong, errorNs);
    }

    final String event = "the clock of node " + wrong.id() + " went wrong";
    commands.commit(COMMANDS, event);
    cluster.runFor(5 * ServiceTimeouts.CLOCK_PROBE_INTERVAL_NS);
    commitOnTime(event);
    // If a dead node's last sample expires meanwhile, the diagnosis changes and is delayed again.
    if (!isReported(wrong)
        && !cluster.runUntil(() -> isReported(wrong), ServiceTimeouts.MAX_CLOCK_SAMPLE_AGE_NS)) {
      throw new SimulationFailure("a wrong clock is not reported: node=" + wrong.id());
    }
    stopped.stream().filter(node -> !node.isUp()).forEach(node -> cluster.start(node.id()));
  }

  /**
   * Leaves the leader and just enough acceptors for both quorums, and returns the other nodes. The
   * fragile node can fill neither place, because it may lose votes in the restart that follows.
   */
  private List<SimulatedNode> stopSpareAcceptors() {
    final SimulatedNode leader = cluster.leader();
    if (leader == null || isFragile(leader)) {
      return List.of();
    }
    final Quorums quorums = cluster.configuration().quorums();
    final List<SimulatedNode> sound =
        live().filter(node -> cluster.member(node.id()).isAcceptor() && !isFragile(node)).toList();
    final int surplus = Math.max(0, sound.size() - Math.max(quorums.phase1(), quorums.phase2()));
    final List<SimulatedNode> spare =
        Stream.concat(
                sound.stream().filter(node -> node != leader).limit(surplus),
                live().filter(this::isFragile))
            .toList();
    spare.forEach(node -> cluster.crash(node.id()));
    return spare;
  }

  private boolean isFragile(final SimulatedNode node) {
    return node.id() == plan.fragile();
  }

  private Stream<SimulatedNode> live() {
    return cluster.members().stream().filter(node -> !dead.contains(node.id()));
  }

  /** Only the leader's monotonic clock goes wrong, because a follower's would break its lease. */
  private void step(final SimulatedNode wrong, final long errorNs) {
    final SimulatedClock clock = wrong.clock();
    final boolean isAheadAndLeads = errorNs > 0 && wrong == cluster.leader();
    final boolean jumps = isAheadAndLeads && random.nextBoolean();
    clock.jump(cluster.nowNs(), jumps ? errorNs : 0, clock.offsetNs() + errorNs);
    if (isAheadAndLeads && !jumps) {
      clock.rate(cluster.nowNs(), FAST_RATE);
      cluster.runFor(DRIFT_NS);
      clock.rate(cluster.nowNs(), 1);
    }
  }

  private static boolean isReported(final SimulatedNode wrong) {
    return GroupProcess.of(wrong).group().clockWarnings().stream()
        .anyMatch(text -> text.contains("clock of node " + wrong.id()));
  }

  /**
   * {@link ClusterTimeCheck} allows a bare majority to fall behind, but one step must not do it.
   */
  private void commitOnTime(final String event) {
    final long trueNs = check.trueNs();
    commands.commit(COMMANDS, event);
    final long behindNs = trueNs - executions.timeNs();
    if (behindNs > SimulationPlan.MAX_CLOCK_SKEW_NS) {
      throw new SimulationFailure(
          "cluster time is " + behindNs / SimulationPlan.MILLISECOND + " ms behind after " + event);
    }
  }

  private void setClocks(final long offsetNs) {
    cluster.nodes().forEach(node -> node.clock().jump(cluster.nowNs(), 0, offsetNs));
  }
}
