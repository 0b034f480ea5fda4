package io.synod.simulator.internal.run;

import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

@Tag("thorough")
class CatchUpTest {
  static LongStream seeds() {
    return LongStream.rangeClosed(1, CatchUpRun.RUNS);
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void shouldNotAmplifyCatchUpAfterAnInterruption(final long seed) {
    new CatchUpRun(seed).run();
  }
}
