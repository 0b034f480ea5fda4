package io.synod.verification.tla;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.synod.test.ChildJvm;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import tlc2.TLC;

/**
 * Runs the TLC model checker on the project's specifications. Each run has its own JVM, because TLC
 * keeps static state and may exit the process.
 */
final class Tlc {
  private static final List<String> MODULES =
      List.of("Synod.tla", "SynodModel.tla", "SynodTrace.tla");
  private static final Pattern VIOLATED = Pattern.compile("Error: Invariant (\\w+) is violated");
  private static final Pattern STATES =
      Pattern.compile("states generated, (\\d+) distinct states found");
  private static final Pattern REACHED = Pattern.compile("<<\"reached\", (\\d+)>>");
  private static final String COMPLETE = "Model checking completed. No error has been found.";

  /** TLC looks up many absent classes, which would open every jar of the tests' class path. */
  private static final Path JAR =
      Path.of(URI.create(TLC.class.getProtectionDomain().getCodeSource().getLocation().toString()));

  private final Path directory;
  private final long deadlineSeconds;
  private boolean isLong;

  /**
   * Copies the specifications into a working directory. A run is killed after {@code
   * deadlineSeconds}.
   */
  Tlc(final Path directory, final long deadlineSeconds) throws IOException {
    this.directory = directory;
    this.deadlineSeconds = deadlineSeconds;
    for (final String module : MODULES) {
      try (InputStream source = Tlc.class.getResourceAsStream("/tla/" + module)) {
        Files.copy(source, directory.resolve(module));
      }
    }
  }

  /**
   * The result of a TLC run.
   *
   * @param complete true if TLC checked every state and found no violation.
   * @param violated the name of the first violated invariant, or an empty string.
   * @param states the number of distinct states found.
   * @param reached the number of entries of a recorded run that some behaviour matched.
   * @param output the complete output of TLC.
   */
  record Outcome(boolean complete, String violated, long states, int reached, String output) {
    static Outcome of(final String output) {
      final Matcher violated = VIOLATED.matcher(output);
      return new Outcome(
          output.contains(COMPLETE),
          violated.find() ? violated.group(1) : "",
          highest(STATES, output),
          (int) highest(REACHED, output),
          output);
    }

    private static long highest(final Pattern pattern, final String output) {
      final Matcher matcher = pattern.matcher(output);
      long highest = 0;
      while (matcher.find()) {
        highest = Math.max(highest, Long.parseLong(matcher.group(1)));
      }
      return highest;
    }
  }

  /** Enables the optimising compiler, which only costs time in a run of a few seconds. */
  void expectLongRuns() {
    isLong = true;
  }

  /** Adds a generated module to the working directory. */
  void add(final String module, final String text) throws IOException {
    Files.writeString(directory.resolve(module + ".tla"), text);
  }

  /** Checks a module with the given TLC configuration. {@code name} identifies the run. */
  Outcome check(final String module, final String name, final String configuration)
      throws IOException, InterruptedException {
    Files.writeString(directory.resolve(name + ".cfg"), configuration);
    final Path output = directory.resolve(name + ".out");
    final Path scratch = Files.createDirectory(directory.resolve(name + ".scratch"));
    final List<String> command = new ArrayList<>();
    command.add(ChildJvm.executable());
    command.addAll(
        List.of(
            "-XX:+UseParallelGC",
            "-XX:TieredStopAtLevel=" + (isLong ? 4 : 1),
            "-Xmx1g",
            "-Djava.io.tmpdir=" + scratch));
    command.addAll(List.of("-cp", JAR.toString(), TLC.class.getName()));
    command.addAll(List.of("-workers", "2", "-metadir", scratch.toString()));
    command.addAll(List.of("-config", name + ".cfg", module));
    final Process process =
        new ProcessBuilder(command)
            .directory(directory.toFile())
            .redirectErrorStream(true)
            .redirectOutput(output.toFile())
            .start();
    try {
      if (!process.waitFor(deadlineSeconds, TimeUnit.SECONDS)) {
        throw new AssertionError(
            "TLC did not finish within seconds="
                + deadlineSeconds
                + ": "
                + Files.readString(output));
      }
    } finally {
      process.destroyForcibly();
    }
    return Outcome.of(Files.readString(output, UTF_8));
  }
}
