package io.synod.simulator.internal.report;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.paxos.Configuration;
import io.synod.simulator.internal.plan.Fault;
import io.synod.simulator.internal.run.SimulationRun;
import io.synod.verification.workload.StandardWorkload;
import java.util.EnumSet;
import java.util.Set;
import org.junit.jupiter.api.Test;

class RunTraceTest {
  @Test
  void shouldMarkLostCorruptedAndStrayMessages() {
    final String text = trace(EnumSet.of(Fault.LOSS, Fault.CORRUPTION, Fault.STRAYS));

    assertTrue(text.contains("(lost)"));
    assertTrue(text.contains("(corrupted)"));
    assertTrue(text.contains("(stray)"));
  }

  @Test
  void shouldMarkNothingWhenEveryMessageArrivesAsItWasSent() {
    final String text = trace(Set.of());

    assertTrue(text.contains("Accept(b="));
    assertFalse(text.contains("(corrupted)"));
    assertFalse(text.contains("(stray)"));
  }

  private static String trace(final Set<Fault> faults) {
    final SimulationRun run =
        new SimulationRun(
            StandardWorkload.plan(3)
                .withMembers(Configuration.servers(1, 2, 3))
                .withFaults(faults));
    final RunTrace trace = new RunTrace(run);
    run.run();
    return trace.diagram("All").render(SequenceDiagram.Format.TEXT);
  }
}
