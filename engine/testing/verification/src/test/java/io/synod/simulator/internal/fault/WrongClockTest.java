package io.synod.simulator.internal.fault;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.synod.simulator.internal.cluster.Message;
import io.synod.simulator.internal.cluster.SimulatedCluster;
import io.synod.simulator.internal.plan.Fault;
import io.synod.simulator.internal.plan.SimulationPlan;
import io.synod.simulator.internal.run.SimulationRun;
import io.synod.verification.workload.StandardWorkload;
import java.util.LongSummaryStatistics;
import java.util.Set;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
@Tag("simulation")
class WrongClockTest {
  private final LongSummaryStatistics soundServers = new LongSummaryStatistics();

  @Test
  void shouldLeaveABareMajorityUpBesideTheFragileNode() {
    LongStream.iterate(1, seed -> seed + 1)
        .mapToObj(seed -> SimulationPlan.draw(seed).withServers(5))
        .filter(plan -> plan.fragile() > 0)
        .limit(8)
        .forEach(this::countSoundServers);

    assertEquals(3, soundServers.getMin());
  }

  private void countSoundServers(final SimulationPlan drawn) {
    final SimulationPlan plan =
        drawn
            .withFaults(Set.of(Fault.WRONG_CLOCK))
            .withRounds(1)
            .withWorkload(new StandardWorkload(1));
    final SimulationRun run = new SimulationRun(plan);
    final SimulatedCluster cluster = run.cluster();
    cluster
        .network()
        .observer(
            (from, to, message, fate) -> {
              if (message instanceof Message.Accept) {
                soundServers.accept(
                    cluster.nodes().stream()
                        .filter(node -> node.isUp() && node.id() != plan.fragile())
                        .count());
              }
            });
    run.run();
  }
}
