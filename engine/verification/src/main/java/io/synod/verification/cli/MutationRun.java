package io.synod.verification.cli;

import io.synod.cli.internal.Termination;
import io.synod.cli.internal.UserException;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;

/** Runs the mutation tests with Maven. */
final class MutationRun {
  private static final String PROJECT = "synod.project";
  private static final List<String> TABLES =
      List.of(
          "mutants.txt",
          "journal-mutants.txt",
          "reconfiguration-mutants.txt",
          "relay-mutants.txt",
          "crash-hint-mutants.txt");
  private static final List<String> COMMAND =
      List.of(
          "mvn",
          "-B",
          "-ntp",
          "-pl",
          "engine/verification",
          "-am",
          "test",
          "-Dspotless.check.skip=true",
          "-Dtest=MutantsTest,JournalMutantsTest,ReconfigurationMutantsTest,RelayMutantsTest,CrashHintMutantsTest",
          "-Dsurefire.failIfNoSpecifiedTests=false");

  /** Selects the lines of Maven's output to show, omitting its generic advice. */
  private static final Pattern SHOWN =
      Pattern.compile(
          "^\\[ERROR] (?!->|To see|Re-run|For more|After correcting|  mvn|\\[Help|See |$)"
              + "|^\\[INFO] (Building|Running) |found at seed");

  private MutationRun() {}

  /**
   * Runs the mutants of the protocol and the journal, and prints their tables. Returns the exit
   * code, which is 0 if every mutant was caught.
   */
  static int run(final PrintWriter out) throws Exception {
    final String project = System.getProperty(PROJECT);
    if (project == null) {
      throw new UserException("--mutants needs a source checkout: run it with ./ops/synod");
    }
    final List<Path> tables =
        TABLES.stream()
            .map(name -> Path.of(project, "engine", "verification", "target", name))
            .toList();
    try {
      for (final Path table : tables) {
        Files.deleteIfExists(table);
      }
      out.println(
          "building the tests and running each mutant; this takes four to eight minutes on"
              + " two cores, and longer after a change to the core");
      final Process maven =
          new ProcessBuilder(COMMAND)
              .directory(Path.of(project).toFile())
              .redirectErrorStream(true)
              .start();
      final int code = Termination.holdBack(() -> follow(maven, out), () -> end(maven));
      for (final Path table : tables) {
        if (!Files.exists(table)) {
          throw new UserException(
              "the mutation tests did not run; for details, run mvn -pl engine/verification"
                  + " -am test in "
                  + project);
        }
        out.println(Files.readString(table));
      }
      out.flush();
      return code == 0 ? 0 : 1;
    } catch (final IOException ex) {
      throw new UserException(
          "the mutation tests cannot be run: " + ex.getMessage() + "; is mvn installed?", ex);
    }
  }

  /** Prints the build's progress and the caught mutants, and waits for Maven to exit. */
  private static int follow(final Process maven, final PrintWriter out)
      throws IOException, InterruptedException {
    try (BufferedReader lines =
        new BufferedReader(new InputStreamReader(maven.getInputStream(), StandardCharsets.UTF_8))) {
      lines
          .lines()
          .filter(line -> SHOWN.matcher(line).find())
          .forEach(
              line -> {
                out.println(line);
              });
    }
    return maven.waitFor();
  }

  /** Stops Maven and the child process in which it runs the tests. */
  private static void end(final Process maven) {
    maven.descendants().forEach(ProcessHandle::destroy);
    maven.destroy();
  }
}
