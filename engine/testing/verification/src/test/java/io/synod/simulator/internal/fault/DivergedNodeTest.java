package io.synod.simulator.internal.fault;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.simulator.internal.cluster.CrashSignal;
import io.synod.simulator.internal.cluster.SimulatedCluster;
import io.synod.simulator.internal.cluster.SimulatedNode;
import io.synod.simulator.internal.plan.Fault;
import io.synod.simulator.internal.plan.SimulationPlan;
import io.synod.simulator.internal.run.SimulationRun;
import io.synod.verification.workload.StandardWorkload;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class DivergedNodeTest {
  /** Some plans compare no hashes, or choose the node that is down, so the fault skips them. */
  @Test
  @Tag("thorough")
  void shouldLetANodeThatWasDownReportTheInjectedDivergence() {
    assertTrue(LongStream.rangeClosed(1, 12).filter(this::strikesDuringARestart).count() > 0);
  }

  /** Regression test for seed 20270105103978, whose node restarted to load a peer's snapshot. */
  @Test
  void shouldKeepANodeDivergedIfItRestartsBeforeTheComparison() {
    final SimulationPlan plan =
        SimulationPlan.draw(1)
            .withFaults(Set.of())
            .withServers(3)
            .withWorkload(new StandardWorkload(1));
    final SimulatedCluster cluster = new SimulationRun(plan).cluster();
    cluster.startAll();
    cluster.runFor(20 * plan.electionNs());
    cluster.nodes().forEach(SimulatedNode::expectDivergedPeer);
    final BooleanSupplier hasStopped = DivergedNode.diverge(cluster.node(1), false);

    cluster.crash(1);
    cluster.start(1);

    assertTrue(cluster.runUntil(hasStopped, 200 * plan.electionNs()));
  }

  private boolean strikesDuringARestart(final long seed) {
    final SimulationPlan plan =
        SimulationPlan.draw(seed)
            .withFaults(Set.of(Fault.DIVERGED_NODE))
            .withServers(5)
            .withWorkload(new StandardWorkload(1));
    final SimulationRun run = new SimulationRun(plan);
    final SimulatedCluster cluster = run.cluster();
    cluster.startAll();
    cluster.runFor(20 * plan.electionNs());
    cluster.crashAtBoundary(1, new CrashSignal(SimulationPlan.MILLISECOND));
    assertTrue(
        cluster.runUntil(
            () -> !cluster.nodes().stream().allMatch(SimulatedNode::isUp), plan.electionNs()));

    return DivergedNode.attempt(plan, cluster, run.clients(), run.faults(), Set.of());
  }
}
