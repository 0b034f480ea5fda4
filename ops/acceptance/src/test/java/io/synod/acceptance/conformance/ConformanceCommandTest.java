package io.synod.acceptance.conformance;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.cli.ChildProcess;
import io.synod.cli.CommandRun;
import io.synod.cli.Synod;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ConformanceCommandTest {
  @Test
  @Tag("thorough")
  void shouldPassSomeScriptedCasesWithTheJavaClient() {
    final CommandRun run =
        CommandRun.of("conformance", "--only=over-resets|frames-longest|feed-gaps");
    assertEquals(0, run.exitCode(), run.out());
    assertTrue(run.out().contains("3 of 3 cases passed"), run.out());
  }

  @Test
  @Tag("slow")
  void shouldPassEveryCaseWithTheJavaClient() {
    final CommandRun run = CommandRun.of("conformance");
    assertEquals(0, run.exitCode(), run.out());
  }

  /** Each shell command runs the Java adapter as "$@", and falsifies its input or its outcome. */
  @ParameterizedTest
  @Tag("slow")
  @CsvSource(
      delimiter = '~',
      quoteCharacter = '`',
      textBlock =
          """
          deadline-unknown ~ "$@" | sed -u 's/ unknown / not-sent /' ~ must not fail as not-sent
          deadline-not-sent ~ "$@" | sed -u 's/ not-sent / unknown /' ~ must fail as not-sent
          commands-split ~ "$@" | sed -u '/^reply 3 /p' ~ exactly one outcome
          commands-split ~ sed -u 's/=ann/=an/' | "$@" ~ name must be
          feed-gaps ~ "$@" | sed -u '/^event 30 /d' ~ number 30 is due
          session-detach ~ sed -u '/^detach/{s//close/;q;}' | "$@" ~ must not send Disconnect
          tls-node-is-a-client ~ "$@"; echo a leak >&2; exit 23 ~ status is 23(?s).*a leak
          wrong-address ~ read line; exit 0 ~ exited by itself
          """)
  void shouldFailAWrongAdapter(final String name, final String script, final String report) {
    final List<String> arguments = new ArrayList<>(List.of("conformance", "--only=" + name));
    arguments.addAll(List.of("--", "sh", "-c", script, "sh"));
    arguments.addAll(Adapter.javaCommand());
    final CommandRun run = CommandRun.of(arguments.toArray(String[]::new));
    assertEquals(1, run.exitCode(), run.out());
    assertTrue(run.out().matches("(?s)FAIL " + name + ".*" + report + ".*"), run.out());
  }

  @Test
  @Tag("slow")
  void shouldPrintOnlyResultsWhileNodesFail() throws Exception {
    final List<String> command =
        new ArrayList<>(
            ChildProcess.javaCommand(
                List.of(
                    "-XX:TieredStopAtLevel=1",
                    "-Dslf4j.internal.verbosity=WARN",
                    "-Dslf4j.provider=ch.qos.logback.classic.spi.LogbackServiceProvider"),
                Synod.class.getName()));
    command.addAll(List.of("conformance", "--only=real-failovers"));
    final Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
    final String output =
        new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);

    assertEquals(0, process.waitFor(), output);
    assertFalse(output.contains("WARN "), output);
  }

  @Test
  void shouldSelectCases() {
    assertEquals(
        "real-resume",
        CommandRun.of("conformance", "--list", "--real", "--only=resume").out().strip());
    assertEquals(2, CommandRun.of("conformance", "--scripted", "--only=^real").exitCode());
  }
}
