package io.synod.simulator.internal.fault;

import io.synod.paxos.Configuration;
import io.synod.server.internal.statemachine.ServiceTimeouts;
import io.synod.simulator.internal.check.ClusterTimeCheck;
import io.synod.simulator.internal.cluster.SimulatedCluster;
import io.synod.simulator.internal.cluster.SimulatedNode;
import io.synod.simulator.internal.plan.Fault;
import io.synod.simulator.internal.plan.SeededRandom;
import io.synod.simulator.internal.plan.SimulationPlan;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/**
 * Makes the nodes' clocks drift and jump. In most runs only a minority of the wall clocks goes
 * wrong, preferably those of leaders and of new nodes, so that cluster time must stay correct.
 */
final class ClockFaults {
  private static final long DAY_NS = TimeUnit.DAYS.toNanos(1);
  private static final long RESET_NS = TimeUnit.DAYS.toNanos(50 * 365);

  private final SimulationPlan plan;
  private final SimulatedCluster cluster;
  private final SeededRandom random;
  private final boolean mayAllBeWrong;
  private final Set<Integer> wrong = new HashSet<>();
  private final Map<Integer, Long> jumpedNs = new HashMap<>();

  ClockFaults(final SimulationPlan plan, final SimulatedCluster cluster) {
    this.plan = plan;
    this.cluster = cluster;
    random = plan.random("clock faults");
    mayAllBeWrong = plan.oneIn(4, "any clock may be wrong");
  }

  /** Draws the rate of a node's monotonic clock, and sometimes makes its clocks jump. */
  void change(final SimulatedNode node) {
    if (plan.has(Fault.CLOCK_DRIFT)) {
      // With leases, part of the drift bound is reserved for jumps.
      final double range = plan.lease().durationNs() > 0 ? 0.4 : 0.5;
      node.clock().rate(cluster.nowNs(), 1 - range + 2 * range * random.nextDouble());
    }
    if (!plan.has(Fault.CLOCK_JUMP) || random.nextInt(6) > 0) {
      return;
    }

    if (!mayBeWrong(node)) {
      final long errorNs = ClusterTimeCheck.MAX_ERROR_NS;
      node.clock().jump(cluster.nowNs(), drawJump(node), random.nextLong(2 * errorNs) - errorNs);
    } else if (plan.lease().durationNs() == 0 && random.nextInt(3) == 0) {
      // Both clocks jump, as they can when a virtual machine moves to another host.
      final long aheadNs = ServiceTimeouts.MAX_CLOCK_SAMPLE_AGE_NS + drawErrorNs();
      node.clock().jump(cluster.nowNs(), aheadNs, node.clock().offsetNs() + aheadNs);
    } else {
      final long behindNs = random.nextInt(4) == 0 ? RESET_NS : drawErrorNs();
      node.clock()
          .jump(cluster.nowNs(), drawJump(node), random.nextBoolean() ? drawErrorNs() : -behindNs);
    }
  }

  private boolean mayBeWrong(final SimulatedNode node) {
    final Configuration latest = cluster.configuration();
    final boolean isPreferred =
        node == cluster.leader() || node.id() > plan.configuration().highestId();
    if (wrong.size() < latest.quorums().acceptors() / 2
        && (isPreferred || random.nextInt(4) == 0)) {
      wrong.add(node.id());
    }
    return mayAllBeWrong || wrong.contains(node.id());
  }

  /** Draws a duration of any order of magnitude, from milliseconds to a day. */
  private long drawErrorNs() {
    return random.nextLong(DAY_NS >> random.nextInt(20));
  }

  /** With leases, clocks must stay within the drift bound, so jumps are rare and small. */
  private long drawJump(final SimulatedNode node) {
    final long leaseNs = plan.lease().durationNs();
    if (leaseNs == 0) {
      return random.nextLong(2 * plan.electionNs());
    }

    final long nowNs = cluster.nowNs();
    final Long before = jumpedNs.get(node.id());
    if (before != null && nowNs - before < 2 * leaseNs) {
      return 0;
    }
    jumpedNs.put(node.id(), nowNs);
    return random.nextLong(leaseNs / 16);
  }
}
