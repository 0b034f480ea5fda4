package io.synod.simulator.internal.fault;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.synod.simulator.internal.cluster.SimulatedCluster;
import io.synod.simulator.internal.cluster.SimulatedNode;
import io.synod.simulator.internal.plan.SimulationPlan;
import io.synod.simulator.internal.run.SimulationRun;
import io.synod.verification.workload.StandardWorkload;
import java.util.Set;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class StableLeaderCheckTest {
  /** The length of the first pause decides when, between two checks, the slowness ends. */
  @ParameterizedTest
  @ValueSource(ints = {1500, 2000, 2500, 3000})
  void shouldWaitUntilOneMorePauseCausesNoTransfer(final int firstPauseMs) {
    final SimulationPlan plan =
        SimulationPlan.draw(1)
            .withFaults(Set.of())
            .withServers(3)
            .withWorkload(new StandardWorkload(1));
    final SimulationRun run = new SimulationRun(plan);
    final SimulatedCluster cluster = run.cluster();
    final StableLeaderCheck check = new StableLeaderCheck(plan, cluster, run.faults(), Set.of());
    cluster.startAll();
    check.awaitLastingLeader();
    pauseLeader(cluster, firstPauseMs);

    check.awaitLastingLeader();
    final long ballot = check.leadingBallot();
    pauseLeader(cluster, 2200);

    assertEquals(ballot, check.leadingBallot());
  }

  /** A jump of its monotonic clock is a pause that only the leader notices. */
  private static void pauseLeader(final SimulatedCluster cluster, final int pauseMs) {
    final SimulatedNode leader = cluster.leader();
    leader
        .clock()
        .jump(cluster.nowNs(), pauseMs * SimulationPlan.MILLISECOND, leader.clock().offsetNs());
    cluster.runFor(100 * SimulationPlan.MILLISECOND);
  }
}
