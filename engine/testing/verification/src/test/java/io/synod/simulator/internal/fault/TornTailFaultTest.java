package io.synod.simulator.internal.fault;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import io.synod.simulator.internal.cluster.SimulatedCluster;
import io.synod.simulator.internal.plan.SimulationPlan;
import io.synod.simulator.internal.run.SimulationRun;
import io.synod.verification.workload.StandardWorkload;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class TornTailFaultTest {
  private static final int SPARE = 2;

  private final SimulationPlan plan =
      SimulationPlan.draw(1)
          .withFaults(Set.of())
          .withServers(5)
          .withWorkload(new StandardWorkload(1));
  private final SimulationRun run = new SimulationRun(plan);
  private final SimulatedCluster cluster = run.cluster();
  private final TornTailFault fault = new TornTailFault(plan, cluster, run.clients());

  @BeforeEach
  void start() {
    cluster.startAll();
    cluster.runFor(20 * plan.electionNs());
  }

  @Test
  void shouldStrikeIfAllNodesVote() {
    assertNotEquals(0, fault.attempt(SPARE));
  }

  /** The fault would take two more voters, and so the majority. */
  @Test
  void shouldNotStrikeWhileANodeWithLostVotesIsDown() {
    cluster.crashHost(cluster.leader().id() % 5 + 1);

    assertEquals(0, fault.attempt(SPARE));
  }
}
