package io.synod.verification.mutation;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.simulator.internal.run.SimulationRun;
import io.synod.verification.workload.StandardWorkload;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The simulator runs that the {@code pit} profile uses as its tests. Each seed is a test of its
 * own, so PIT tries a mutant only with the seeds that execute the mutated code. Surefire skips this
 * class because of its name.
 *
 * <p>The seeds were selected for high coverage in fewer than 20,000 events. Select them again if a
 * change to the simulator makes one of them reach the event limit.
 */
class PitSeeds {
  /** A mutant that needs this many events has stopped making progress. */
  private static final long MAX_EVENTS = 60_000;

  @ParameterizedTest
  @ValueSource(
      longs = {
        139, 280, 300, 291, 121, 45, 91, 154, 253, 273, 1, 51, 242, 120, 86, 5, 236, 58, 285, 282,
        27, 164, 224, 239
      })
  void shouldPassEveryCheck(final long seed) {
    final SimulationRun run = new SimulationRun(StandardWorkload.plan(seed).withLength(MAX_EVENTS));
    assertTrue(run.run().events() < MAX_EVENTS, "the run did not finish");
  }
}
