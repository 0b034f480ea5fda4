package io.synod.acceptance.chaos;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import io.synod.cli.ChildProcess;
import io.synod.cli.CommandRun;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ChaosCommandTest {
  private static final int UNAVAILABLE = 3;

  @TempDir private Path directory;

  @Test
  void shouldRejectAFaultThatNoSelectedTopologySurvives() {
    final CommandRun run =
        CommandRun.of("chaos", "--topology=replicated-three", "--fault=power-loss-all");
    assertEquals(2, run.exitCode());
    assertTrue(run.err().contains("only durable clusters"), run.err());
  }

  @Test
  void shouldRejectOptionsThatTheMembershipScenarioCannotFollow() {
    final CommandRun five = CommandRun.of("chaos", "--membership", "--topology=five");
    assertEquals(2, five.exitCode());
    assertTrue(five.err().contains("starts with three servers"), five.err());
    final CommandRun skip = CommandRun.of("chaos", "--membership", "--skip=kill-all");
    assertEquals(2, skip.exitCode());
    assertTrue(skip.err().contains("has its own faults"), skip.err());
  }

  @Test
  void shouldRejectOptionsThatTheExchangeScenarioCannotFollow() {
    final CommandRun run = CommandRun.of("chaos", "--exchange", "--membership");
    assertEquals(2, run.exitCode());
    assertTrue(run.err().contains("--exchange has its own faults"), run.err());
  }

  @Test
  void shouldRejectOptionsThatTheLargeStateScenarioCannotFollow() {
    final CommandRun run = CommandRun.of("chaos", "--large-state", "--exchange");

    assertEquals(2, run.exitCode());
    assertTrue(run.err().contains("--large-state has its own faults"), run.err());
  }

  @Test
  void shouldNotRunARoundOutsideASandbox() {
    final CommandRun run = CommandRun.of("chaos-round", directory.toString());
    assertEquals(1, run.exitCode());
    assertTrue(run.err().contains("its own namespaces"), run.err());
  }

  @Test
  @Tag("thorough")
  void shouldSayWhatItNeedsIfToolsAreMissing() throws Exception {
    final Path log = directory.resolve("log");
    final List<String> withoutTools = List.of("env", "PATH=" + directory);
    final Process process =
        new ProcessBuilder(ChildProcess.command(withoutTools, List.of(), List.of("chaos")))
            .redirectError(log.toFile())
            .start();
    assertEquals(UNAVAILABLE, process.waitFor());
    assertTrue(Files.readString(log).contains("cannot run here: it needs Linux"));
  }

  /** The gap limit is a fifth of the election timeout, so a frozen leader exceeds it. */
  @Test
  @Tag("slow")
  void shouldFailOnAGapAndKeepTheEvidence() {
    final CommandRun run =
        CommandRun.of(
            "chaos",
            "--topology=three",
            "--fault=pause-leader",
            "--max-gap=100ms",
            "--out=" + directory);
    assumeFalse(run.exitCode() == UNAVAILABLE, run.err());
    assertEquals(1, run.exitCode(), run.out());
    assertTrue(run.out().contains("ms while a quorum was connected"), run.out());
    assertTrue(run.out().contains("repeat it: ./ops/synod chaos --topology three"), run.out());
    for (final String name : List.of("node-1.log", "node-1.data", "client-101.history")) {
      assertTrue(Files.exists(directory.resolve("round-01-three").resolve(name)), name);
    }
  }
}
