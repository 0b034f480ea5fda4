package io.synod.bench.compare;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.cli.UserException;
import io.synod.test.TestPorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
@Tag("benchmarks")
class TrialRunnerTest {
  @TempDir private Path directory;

  @Test
  void shouldRunOnlyTheTrialsThatAreNotSavedAndRememberFailures() throws Exception {
    final Outcome first = new TrialRunner(directory, directory).run(trial(1), step -> {});
    // No trial can run in this runner, because its data directory is a device.
    final TrialRunner resumed = new TrialRunner(Path.of("/dev/null"), directory);

    assertEquals(first.loads, resumed.run(trial(1), step -> {}).loads);
    assertThrows(UserException.class, () -> resumed.run(trial(2), step -> {}));
    final List<String> aborted = TrialRunner.aborted(directory);
    assertEquals(1, aborted.size());
    assertTrue(aborted.get(0).startsWith("round 2, bare round trip"), aborted::toString);
  }

  @Test
  void shouldEndTheRunWithoutBlamingTheTrialIfAJarIsNewerThanTheProcess() throws Exception {
    final TrialRunner runner = new TrialRunner(Path.of("/dev/null"), directory);
    final Path jar = Files.createFile(directory.resolve("new.jar"));
    final String classPath = System.setProperty("java.class.path", jar.toString());
    try {
      final String error =
          assertThrows(IOException.class, () -> runner.run(trial(1), step -> {})).getMessage();

      assertTrue(error.startsWith(jar + " was rebuilt"), error);
      assertEquals(List.of(), TrialRunner.aborted(directory));
    } finally {
      System.setProperty("java.class.path", classPath);
    }
  }

  private Trial trial(final int round) {
    return new Trial(
        round,
        Situation.STEADY,
        SystemUnderTest.ROUND_TRIP,
        Trials.SETUP,
        List.of(Trial.SINGLE),
        Trials.WORKLOAD,
        TestPorts.cluster(),
        Trials.TUNING,
        RemoteHosts.NONE);
  }
}
