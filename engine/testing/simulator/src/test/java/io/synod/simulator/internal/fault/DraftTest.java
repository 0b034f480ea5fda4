package io.synod.simulator.internal.fault;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.synod.paxos.Configuration;
import io.synod.paxos.Member;
import io.synod.paxos.Predecessor;
import io.synod.paxos.Quorums;
import io.synod.paxos.Role;
import io.synod.simulator.internal.cluster.SimulatedCluster;
import io.synod.simulator.internal.plan.SimulationPlan;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class DraftTest {
  /** The production planner never leaves a voter that still waits for its roles. */
  @Test
  void shouldCompleteAReplacementByPromotingTheNewNode() {
    final SimulationPlan plan = SimulationPlan.draw(1);
    final SimulatedCluster cluster = new SimulatedCluster(plan.origin(), plan::replica, true, 1);
    cluster.startAll();
    final Configuration origin = Configuration.servers(1, 2, 3);
    final Member waiting =
        origin
            .member(1)
            .withRoles(Set.of(Role.LEARNER))
            .withPredecessor(new Predecessor(3, origin.member(3).roles()));
    final Configuration base =
        origin.next(1, List.of(waiting, origin.member(2)), Quorums.majority(1), origin.agreed(), 0);

    final Configuration next = new Draft(base, cluster, null).promote(1).build(2, 0);

    assertEquals(new Predecessor(3, Set.of()), next.member(1).predecessor());
  }
}
