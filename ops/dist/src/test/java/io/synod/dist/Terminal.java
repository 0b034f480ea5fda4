package io.synod.dist;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/** Runs command lines with {@code sh} in one directory, as an operator types them. */
final class Terminal {
  private final Path directory;
  private final Map<String, String> variables = new HashMap<>();

  /** A command line that has been started, and the file that receives its output and errors. */
  record Job(Process process, Path log) {
    int awaitExit() throws Exception {
      final boolean hasEnded = process.waitFor(60, TimeUnit.SECONDS);
      if (!hasEnded) {
        process.destroyForcibly();
      }
      assertTrue(hasEnded, output());
      return process.exitValue();
    }

    String output() throws IOException {
      return Files.readString(log);
    }
  }

  Terminal(final Path directory) {
    this.directory = directory;
  }

  void export(final String name, final String value) {
    variables.put(name, value);
  }

  Job start(final String commandLine) throws IOException {
    final Path log = Files.createTempFile(directory, "job", ".log");
    final ProcessBuilder builder =
        new ProcessBuilder("/bin/sh", "-c", commandLine)
            .directory(directory.toFile())
            .redirectErrorStream(true)
            .redirectOutput(log.toFile());
    builder.environment().keySet().removeIf(name -> name.startsWith("SYNOD_"));
    builder.environment().putAll(variables);
    return new Job(builder.start(), log);
  }

  /** Runs a command line that must succeed, and returns its output. */
  String run(final String commandLine) throws Exception {
    return run(0, commandLine);
  }

  String run(final int exitCode, final String commandLine) throws Exception {
    final Job job = start(commandLine);
    assertEquals(exitCode, job.awaitExit(), commandLine + "\n" + job.output());
    return job.output();
  }
}
