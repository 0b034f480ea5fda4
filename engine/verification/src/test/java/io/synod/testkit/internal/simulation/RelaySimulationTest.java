package io.synod.testkit.internal.simulation;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.server.internal.metrics.Metric;
import io.synod.verification.workload.StandardWorkload;
import java.util.EnumSet;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Simulates clients that cannot reach the leader, in a cluster whose members do not change. */
@Tag("slow")
class RelaySimulationTest {
  private static final long FIRST_SEED = Long.getLong("synod.test.firstSeed", 1);
  private static final long SEEDS = Long.getLong("synod.test.seeds", 8);

  @Test
  void shouldApplyEachCommandOnceAndKeepTheSessions() {
    long relays = 0;
    long retransmissions = 0;
    for (long seed = FIRST_SEED; seed < FIRST_SEED + SEEDS; seed++) {
      final SimulationPlan plan = StandardWorkload.plan(seed);
      final Set<Fault> faults = EnumSet.of(Fault.UNREACHABLE_LEADER);
      faults.addAll(plan.faults());
      final SimulationRun run = new SimulationRun(plan.withFaults(faults));
      run.run();
      relays += run.metrics().get(Metric.RELAYS_OPENED.key());
      retransmissions += run.metrics().get(Metric.RELAY_RETRANSMISSIONS.key());
    }

    assertTrue(relays > 0, "no client was relayed");
    assertTrue(retransmissions > 0, "no segment of a tunnel was lost");
  }
}
