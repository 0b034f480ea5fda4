package io.synod.simulator;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.simulator.internal.plan.Fault;
import io.synod.simulator.internal.plan.PlanChanges;
import io.synod.simulator.internal.plan.SeededRandom;
import io.synod.simulator.internal.plan.SimulationPlan;
import io.synod.simulator.internal.report.Shrinker;
import io.synod.test.CounterMachine;
import io.synod.verification.workload.StandardWorkload;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PlanChangesTest {
  private static final int SEEDS = 200;

  @Test
  void shouldRoundTripEveryChange() {
    final SeededRandom random = new SeededRandom(3);
    for (long seed = 1; seed <= SEEDS; seed++) {
      final SimulationPlan drawn = StandardWorkload.plan(seed);
      final SimulationPlan smaller = smaller(drawn, random);

      final String changes = PlanChanges.between(drawn, smaller);

      assertEquals(smaller, changes.isEmpty() ? drawn : PlanChanges.apply(drawn, changes), changes);
    }
  }

  @Test
  @Tag("thorough")
  void shouldReproduceAShrunkRun() {
    final Simulation<CounterMachine> simulation =
        Simulation.of(CounterMachine::new)
            .commands((random, client, sequence) -> new byte[1])
            .invariant("never above 10", machine -> machine.count <= 10);
    final SimulationPlan drawn = StandardWorkload.plan(7);
    final List<String> steps = new ArrayList<>();
    final SimulationPlan small =
        new Shrinker(simulation::prepare, false, Duration.ofHours(1), steps::add)
            .stopWhen(() -> steps.size() >= 3)
            .shrink(drawn)
            .orElseThrow();

    final SimulationPlan again = PlanChanges.apply(drawn, PlanChanges.between(drawn, small));

    assertEquals(
        assertThrows(SimulationFailure.class, () -> simulation.run(small)).getMessage(),
        assertThrows(SimulationFailure.class, () -> simulation.run(again)).getMessage());
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "rounds",
        "rounds=",
        "rounds=0",
        "rounds=100000",
        "clients=x",
        "window=-1",
        "commands=9999999999",
        "servers=0",
        "servers=33",
        "faults=",
        "faults=LOSS+NOISE",
        "run-seed=1,colour=red",
        "rounds=1,rounds=1"
      })
  void shouldNameAnInvalidChange(final String changes) {
    final String message =
        assertThrows(
                IllegalArgumentException.class,
                () -> PlanChanges.apply(StandardWorkload.plan(1), changes))
            .getMessage();
    final String last = changes.substring(changes.indexOf(',') + 1);
    assertTrue(message.contains(last.replaceAll("=.*", "")) || last.startsWith("faults"), message);
  }

  private static SimulationPlan smaller(final SimulationPlan drawn, final SeededRandom random) {
    SimulationPlan plan = drawn;
    if (random.nextBoolean()) {
      plan = plan.withSeed(random.nextLong());
    }
    if (random.nextBoolean()) {
      plan = plan.withRounds(1 + random.nextInt(plan.rounds()));
    }
    if (random.nextBoolean()) {
      plan =
          plan.withLoad(
              1 + random.nextInt(plan.clients()),
              1 + random.nextInt(plan.clientWindow()),
              1 + random.nextInt(plan.commandsPerClient()));
    }
    if (random.nextBoolean() && plan.configuration().members().size() > 3) {
      plan = plan.withServers(3);
    }
    if (random.nextBoolean()) {
      final Set<Fault> fewer = EnumSet.noneOf(Fault.class);
      plan.faults().stream().filter(fault -> random.nextBoolean()).forEach(fewer::add);
      plan = plan.withFaults(fewer);
    }
    if (random.nextBoolean()) {
      plan = plan.withLength(1 + random.nextInt(100_000));
    }
    return plan;
  }
}
