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
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/** Runs a test that needs the sources with Maven, and prints the report that it writes. */
final class MavenRun {
  private static final String PROJECT = "synod.project";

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
          "-Dsurefire.failIfNoSpecifiedTests=false");

  /** Selects the lines of Maven's output to show, omitting its generic advice. */
  private static final Pattern SHOWN =
      Pattern.compile(
          "^\\[ERROR] (?!->|To see|Re-run|For more|After correcting|  mvn|\\[Help|See |$)"
              + "|^\\[INFO] (Building|Running) |^\\d+/\\d+ ");

  private MavenRun() {}

  /** Runs a test class, and returns the exit code, which is 0 if the test has passed. */
  static int run(final PrintWriter out, final String test) throws Exception {
    final String project = System.getProperty(PROJECT);
    if (project == null) {
      throw new UserException("this option needs a source checkout: run it with ./ops/synod");
    }
    final Path report = Path.of(project, "engine", "verification", "target", test + ".txt");
    final List<String> command = new ArrayList<>(COMMAND);
    command.add("-Dtest=" + test);
    try {
      Files.deleteIfExists(report);
      final Process maven =
          new ProcessBuilder(command)
              .directory(Path.of(project).toFile())
              .redirectErrorStream(true)
              .start();
      final int code = Termination.holdBack(() -> follow(maven, out), () -> end(maven));
      if (!Files.exists(report)) {
        throw new UserException(
            "the test did not finish; for details, run "
                + String.join(" ", command)
                + " in "
                + project);
      }
      out.println(Files.readString(report));
      out.flush();
      return code == 0 ? 0 : 1;
    } catch (final IOException ex) {
      throw new UserException(
          "Maven cannot be run: " + ex.getMessage() + "; is mvn installed?", ex);
    }
  }

  /** Prints the progress of the build and the test, and waits for Maven to exit. */
  private static int follow(final Process maven, final PrintWriter out)
      throws IOException, InterruptedException {
    try (BufferedReader lines =
        new BufferedReader(new InputStreamReader(maven.getInputStream(), StandardCharsets.UTF_8))) {
      lines.lines().filter(line -> SHOWN.matcher(line).find()).forEach(out::println);
    }
    return maven.waitFor();
  }

  /** Stops Maven and the child process in which it runs the tests. */
  private static void end(final Process maven) {
    maven.descendants().forEach(ProcessHandle::destroy);
    maven.destroy();
  }
}
