package io.synod.simulator.internal.fault;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.synod.simulator.internal.cluster.SimulatedCluster;
import io.synod.simulator.internal.plan.Fault;
import io.synod.simulator.internal.plan.SeededRandom;
import io.synod.simulator.internal.plan.SimulationPlan;
import io.synod.simulator.internal.run.SimulationRun;
import io.synod.verification.workload.StandardWorkload;
import java.util.Set;
import org.junit.jupiter.api.Test;

class FaultBudgetTest {
  @Test
  void shouldKeepNoNodeDownIfEveryServerMayHaveLostVotes() {
    final SimulationPlan plan =
        SimulationPlan.draw(1)
            .withFaults(Set.of(Fault.CRASH_HOST))
            .withServers(3)
            .withWorkload(new StandardWorkload(1));
    final SimulationRun run = new SimulationRun(plan);
    final SimulatedCluster cluster = run.cluster();
    cluster.startAll();
    cluster.nodes().forEach(node -> cluster.crashHost(node.id()));

    final SeededRandom random = new SeededRandom(1);
    for (int i = 0; i < 20; i++) {
      assertEquals(Set.of(), run.faults().budget().drawDead(random));
    }
  }
}
