package io.synod.simulator;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.simulator.internal.plan.Fault;
import io.synod.test.CounterMachine;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests the detection of behaviour that differs only between processes. */
@Tag("slow")
@Tag("simulation")
class ProcessComparisonTest {
  private static final int SEEDS = 1;

  /** A deterministic state machine. */
  public static final class Sound implements Supplier<Simulation<CounterMachine>> {
    @Override
    public Simulation<CounterMachine> get() {
      return simulation(CounterMachine::new);
    }
  }

  /** Depends on the iteration order of {@code Set.of}, which each JVM randomises at start-up. */
  public static final class SetOrder implements Supplier<Simulation<CounterMachine>> {
    @Override
    public Simulation<CounterMachine> get() {
      return simulation(
          () ->
              new CounterMachine() {
                @Override
                public long step() {
                  return Set.of(1, 2, 3, 4, 5, 6, 7).iterator().next();
                }
              });
    }
  }

  /** Depends on the order of a map whose keys use identity hash codes. */
  public static final class EnumOrder implements Supplier<Simulation<CounterMachine>> {
    @Override
    public Simulation<CounterMachine> get() {
      return simulation(
          () ->
              new CounterMachine() {
                @Override
                public long step() {
                  final Map<Fault, Integer> map = new HashMap<>();
                  for (final Fault fault : Fault.values()) {
                    map.put(fault, fault.ordinal());
                  }
                  return map.values().iterator().next();
                }
              });
    }
  }

  /** Fails before it can run a seed. */
  public static final class Broken implements Supplier<Simulation<CounterMachine>> {
    @Override
    public Simulation<CounterMachine> get() {
      throw new IllegalArgumentException("no such book");
    }
  }

  @Test
  void shouldAcceptADeterministicStateMachine() throws Exception {
    ProcessComparison.run(Sound.class, 1, SEEDS);
  }

  @Test
  void shouldDetectDifferencesBetweenProcesses() {
    new SetOrder().get().run(1);
    new EnumOrder().get().run(1);

    assertFound(SetOrder.class);
    assertFound(EnumOrder.class);
  }

  @Test
  void shouldReportTheOutputOfAFailedProcess() {
    final IllegalStateException ex =
        assertThrows(
            IllegalStateException.class, () -> ProcessComparison.run(Broken.class, 1, SEEDS));
    assertTrue(ex.getMessage().contains("no such book"), ex::getMessage);
  }

  private static void assertFound(
      final Class<? extends Supplier<Simulation<CounterMachine>>> type) {
    final SimulationFailure failure =
        assertThrows(SimulationFailure.class, () -> ProcessComparison.run(type, 1, SEEDS));
    assertTrue(
        failure.getMessage().matches("(?s).*in one process: seed=1 instance=\\d+ .*in another: .*"),
        failure::getMessage);
  }

  private static Simulation<CounterMachine> simulation(final Supplier<CounterMachine> machines) {
    return Simulation.of(machines).commands((random, client, sequence) -> new byte[1]);
  }
}
