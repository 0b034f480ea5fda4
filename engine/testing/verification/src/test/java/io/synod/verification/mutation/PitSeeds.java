package io.synod.verification.mutation;

import io.synod.simulator.internal.run.SimulationRun;
import io.synod.verification.workload.StandardWorkload;
import java.util.stream.LongStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * The simulator runs that the {@code pit} profile uses as its tests. Each seed is a test of its
 * own, so PIT tries a mutant only with the seeds that execute the mutated code. Surefire skips this
 * class because of its name.
 */
class PitSeeds {
  /** Each run is cut off after this many events, because PIT repeats it for every mutant. */
  private static final long MAX_EVENTS = 30_000;

  static LongStream seeds() {
    return LongStream.rangeClosed(1, 24);
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void shouldPassEveryCheck(final long seed) {
    new SimulationRun(StandardWorkload.plan(seed).withLength(MAX_EVENTS)).run();
  }
}
