package io.synod.simulator;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.api.QueryContext;
import io.synod.simulator.internal.plan.SimulationPlan;
import io.synod.simulator.internal.report.Shrinker;
import io.synod.simulator.internal.run.SimulationRun;
import io.synod.test.CounterMachine;
import io.synod.verification.workload.StandardWorkload;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
@Tag("simulation")
class ShrinkerTest {
  private static final Duration BUDGET = Duration.ofMinutes(2);

  /**
   * Replies wrongly from the third command on. Only the history check at the end of the run detects
   * it.
   */
  private static final class ForgetfulMachine extends CounterMachine {
    private static final UnsafeBuffer WRONG = new UnsafeBuffer(new byte[Long.BYTES]);

    @Override
    public void onQuery(
        final QueryContext context, final DirectBuffer query, final int offset, final int length) {
      WRONG.putLong(0, count < 3 ? count : System.nanoTime());
      context.reply(WRONG, 0, Long.BYTES);
    }
  }

  @Test
  void shouldTruncateTheRunAtAViolationInTheHistory() {
    final Simulation<ForgetfulMachine> simulation =
        Simulation.of(ForgetfulMachine::new)
            .commands((random, client, sequence) -> new byte[1])
            .queries((random, client, sequence) -> new byte[1]);
    final SimulationPlan drawn = StandardWorkload.plan(4);
    final List<String> steps = new ArrayList<>();

    final SimulationPlan small =
        new Shrinker(simulation::prepare, false, BUDGET, steps::add).shrink(drawn).orElseThrow();

    assertEquals(Set.of(), small.faults(), steps::toString);
    assertEquals(1, small.rounds());
    assertEquals(1, small.clients());
    assertEquals(1, small.configuration().members().size());
    assertTrue(small.length() < SimulationPlan.UNLIMITED, small::toString);
    assertTrue(events(simulation, drawn) > 50 * events(simulation, small), steps::toString);
  }

  @Test
  void shouldKeepTheRuleIfAShorterRunBreaksAnother() {
    final Simulation<ForgetfulMachine> simulation =
        Simulation.of(ForgetfulMachine::new)
            .commands((random, client, sequence) -> new byte[1])
            .queries((random, client, sequence) -> new byte[1])
            .invariant("never above 40", machine -> machine.count <= 40);

    final String changes = simulation.shrink(7, Duration.ZERO);

    final SimulationFailure failure =
        assertThrows(SimulationFailure.class, () -> simulation.run(7, changes));
    assertEquals("an invariant does not hold: never above N: ", failure.rule());
  }

  @Test
  void shouldRespectItsTimeLimit() {
    final Simulation<CounterMachine> simulation =
        Simulation.of(CounterMachine::new)
            .commands((random, client, sequence) -> new byte[1])
            .invariant("never above 10", machine -> machine.count <= 10);
    final List<String> steps = new ArrayList<>();

    final Optional<SimulationPlan> small =
        new Shrinker(simulation::prepare, false, Duration.ZERO, steps::add)
            .shrink(StandardWorkload.plan(7));

    assertTrue(small.isPresent());
    assertEquals(1, steps.size(), steps::toString);

    steps.clear();
    new Shrinker(simulation::prepare, false, BUDGET, steps::add)
        .stopWhen(() -> steps.size() == 2)
        .shrink(StandardWorkload.plan(7));
    assertEquals(2, steps.size(), steps::toString);
  }

  private static long events(final Simulation<?> simulation, final SimulationPlan plan) {
    final SimulationRun run = simulation.prepare(plan);
    assertThrows(SimulationFailure.class, run::run);
    return run.cluster().events();
  }
}
