package io.synod.bench.jmh;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.cli.CommandRun;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DiffCommandTest {
  @TempDir private Path directory;

  @Test
  void shouldFailOnlyIfMoreIsAllocated() throws IOException {
    final Path before = results("before", 100, 5, 0.1);
    final CommandRun slower = diff(before, results("slower", 200, 5, 0.1));
    assertEquals(0, slower.exitCode(), slower::err);
    assertTrue(slower.out().contains("2.00  slower"), slower::out);

    final CommandRun perhaps = diff(before, results("perhaps", 108, 5, 0.1));
    assertTrue(!perhaps.out().contains("slower"), perhaps::out);

    final CommandRun more = diff(before, results("more", 100, 5, 24));
    assertEquals(1, more.exitCode());
    assertTrue(more.out().matches("(?s).*0.100 +24.000 +MORE.*"), more::out);

    final Path single = directory.resolve("single.json");
    Files.writeString(single, Files.readString(before).replace("0.07", "1.0"));
    final CommandRun unbatched = diff(before, single);
    assertEquals(1, unbatched.exitCode());
    assertTrue(unbatched.out().matches("(?s).*0.070 +1.000 +MORE.*"), unbatched::out);

    final Path silent = directory.resolve("silent.json");
    Files.writeString(silent, Files.readString(before).replace("gc.alloc.rate.norm", "other"));
    final CommandRun unmeasured = diff(before, silent);
    assertEquals(1, unmeasured.exitCode(), unmeasured::out);
    assertTrue(unmeasured.out().contains("MISSING"), unmeasured::out);
  }

  @Test
  void shouldJudgeAllocationByEveryIterationHoweverWideTheIntervalIs() throws IOException {
    final Path before = results("before", 100, 5, 0.1);
    assertEquals(1, diff(before, withIterations("24, 24, 102")).exitCode());
    assertEquals(0, diff(before, withIterations("0, 0, 150")).exitCode());
  }

  @Test
  void shouldIgnoreAllocationByBackgroundThreadsAndSampling() throws IOException {
    final Path before = results("before", 100, 5, 4);
    assertEquals(0, diff(before, results("slower", 300, 5, 12)).exitCode());
    final Path more = results("more", 100, 5, 12);
    assertEquals(1, diff(before, more).exitCode());

    for (final Path each : List.of(before, more)) {
      Files.writeString(each, Files.readString(each).replace("avgt", "sample"));
    }
    assertEquals(0, diff(before, more).exitCode());
  }

  private Path withIterations(final String allocated) throws IOException {
    final Path file = results("after", 100, 5, 50);
    return Files.writeString(
        file,
        Files.readString(file)
            .replaceFirst("\"NaN\", \"NaN\"]", "-770, 870], \"rawData\": [[" + allocated + "]]"));
  }

  @Test
  void shouldRejectAFileThatIsNotFromJmh() throws IOException {
    final Path file = Files.writeString(directory.resolve("x.json"), "{\"a\":1}");
    final CommandRun run = diff(file, file);
    assertEquals(1, run.exitCode());
    assertTrue(run.err().contains("is not a JMH result file"), run::err);
  }

  private static CommandRun diff(final Path before, final Path after) {
    return CommandRun.of("bench", "diff", before.toString(), after.toString());
  }

  private Path results(
      final String name, final double time, final double error, final double allocated)
      throws IOException {
    return Files.writeString(
        directory.resolve(name + ".json"),
        """
        [{"benchmark": "io.synod.bench.jmh.CommitBenchmark.commit", "mode": "avgt",
          "params": {"length": "64"},
          "primaryMetric": {"score": %1$s, "scoreConfidence": [%2$s, %3$s], "scoreUnit": "ns/op"},
          "secondaryMetrics": {"gc.alloc.rate.norm":
            {"score": %4$s, "scoreConfidence": ["NaN", "NaN"], "scoreUnit": "B/op"},
            "cost.accepts": {"score": 0.07, "scoreConfidence": ["NaN", "NaN"], "scoreUnit": "each op"}}}]
        """
            .formatted(time, time - error, time + error, allocated));
  }
}
