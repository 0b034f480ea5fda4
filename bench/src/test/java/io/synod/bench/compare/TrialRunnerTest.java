package io.synod.bench.compare;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.synod.cli.UserException;
import io.synod.test.TestPorts;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
@Tag("benchmarks")
class TrialRunnerTest {
  private final int port = TestPorts.cluster();

  @TempDir private Path directory;

  @Test
  void shouldRunOnlyTheTrialsThatAreNotSaved() throws Exception {
    final Outcome first = new TrialRunner(directory, directory).run(trial(1), step -> {});
    // No trial can run in this runner, because its data directory is a device.
    final TrialRunner resumed = new TrialRunner(Path.of("/dev/null"), directory);

    assertEquals(first.loads, resumed.run(trial(1), step -> {}).loads);
    assertThrows(UserException.class, () -> resumed.run(trial(2), step -> {}));
  }

  private Trial trial(final int round) {
    return new Trial(
        round,
        Situation.STEADY,
        SystemUnderTest.ROUND_TRIP,
        Trials.SETUP,
        List.of(Trial.SINGLE),
        Trials.WORKLOAD,
        port,
        Trials.TUNING,
        RemoteHosts.NONE);
  }
}
