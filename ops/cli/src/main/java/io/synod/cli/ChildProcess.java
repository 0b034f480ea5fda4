package io.synod.cli;

import io.synod.server.internal.config.EnvironmentSettings;
import io.synod.server.internal.config.NodeSettings;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * A {@code synod} command in a child process. The child exits when the pipe on its standard input
 * closes, so it cannot outlive its parent.
 */
public final class ChildProcess implements AutoCloseable {
  /** A class literal would make every command that starts a child depend on all others. */
  private static final String MAIN_CLASS = "io.synod.cli.Synod";

  private static final int EXIT_CODE_OF_SIGKILL = 128 + 9;

  private static final long GRACE_S = 10;
  private static final int TAIL_LINES = 3;
  private static final int TAIL_LENGTH = 64 << 10;

  private final String name;
  private final Path log;
  private final long logStart;
  private final Process process;

  private ChildProcess(
      final String name, final Path log, final long logStart, final Process process) {
    this.name = name;
    this.log = log;
    this.logStart = logStart;
    this.process = process;
  }

  /**
   * Starts a child that appends its output to a log.
   *
   * @param name the child's name in error messages.
   * @throws UserException if it cannot be started.
   */
  public static ChildProcess start(
      final String name,
      final Path log,
      final List<String> jvmArguments,
      final List<String> arguments) {
    return start(name, log, List.of(), jvmArguments, arguments);
  }

  /**
   * Starts a child through a launcher.
   *
   * @param name the child's name in error messages.
   * @param log the file to which its output is appended.
   * @param launcher a command prefix, such as {@code nsenter}, that replaces itself with the JVM.
   * @param jvmArguments JVM flags in addition to those that Synod always needs.
   * @param arguments the arguments of the {@code synod} command.
   * @throws UserException if it cannot be started.
   */
  public static ChildProcess start(
      final String name,
      final Path log,
      final List<String> launcher,
      final List<String> jvmArguments,
      final List<String> arguments) {
    return program(name, log, command(launcher, jvmArguments, arguments));
  }

  /**
   * Starts any program, which appends its output to a log.
   *
   * @throws UserException if it cannot be started.
   */
  public static ChildProcess program(
      final String name, final Path log, final List<String> command) {
    return start(
        name,
        log,
        new ProcessBuilder(command)
            .redirectErrorStream(true)
            .redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile())));
  }

  /**
   * Starts any program, and leaves its standard input and output to the caller.
   *
   * @param log the file to which its standard error is appended.
   * @throws UserException if it cannot be started.
   */
  public static ChildProcess piped(final String name, final Path log, final List<String> command) {
    return start(
        name,
        log,
        new ProcessBuilder(command).redirectError(ProcessBuilder.Redirect.appendTo(log.toFile())));
  }

  private static ChildProcess start(
      final String name, final Path log, final ProcessBuilder builder) {
    final long logStart = log.toFile().length();

    // A variable such as SYNOD_DATA_DIR would point every child at the data of a real node.
    builder.environment().entrySet().removeIf(ChildProcess::isNodeSetting);
    try {
      return new ChildProcess(name, log, logStart, builder.start());
    } catch (final IOException e) {
      throw new UserException(name + " cannot be started: " + e.getMessage(), e);
    }
  }

  /**
   * Builds the command line of a child, which exits when its standard input closes.
   *
   * @param launcher a command prefix, which may be empty.
   * @param jvmArguments JVM flags in addition to those that Synod always needs.
   * @param arguments the arguments of the {@code synod} command.
   */
  public static List<String> command(
      final List<String> launcher, final List<String> jvmArguments, final List<String> arguments) {
    final List<String> command = new ArrayList<>(launcher);
    command.addAll(javaCommand(jvmArguments, MAIN_CLASS));
    command.addAll(arguments);
    command.add(Synod.EXIT_WITH_PARENT);
    return command;
  }

  /** Builds the command line that runs a class of this class path, with the required JVM flags. */
  public static List<String> javaCommand(final List<String> jvmArguments, final String mainClass) {
    final List<String> command = new ArrayList<>();
    command.add(java());
    command.addAll(JvmFlags.current());
    command.addAll(jvmArguments);
    command.addAll(List.of("-cp", System.getProperty("java.class.path"), mainClass));
    return command;
  }

  /** Returns the executable of this JVM. */
  public static String java() {
    return Path.of(System.getProperty("java.home"), "bin", "java").toString();
  }

  public Process process() {
    return process;
  }

  public long pid() {
    return process.pid();
  }

  /** Throws a {@link UserException} with the end of the log if the child has exited. */
  public void checkAlive() {
    if (!process.isAlive()) {
      throw new UserException(
          name + " ended with exit code " + process.exitValue() + ": " + lastLines());
    }
  }

  /** Returns true if SIGKILL has ended the child. */
  public boolean wasKilled() {
    return !process.isAlive() && process.exitValue() == EXIT_CODE_OF_SIGKILL;
  }

  /** Blocks until the child exits, and throws a {@link UserException} after the timeout. */
  public void awaitEnd(final long timeoutS) throws InterruptedException {
    if (!process.waitFor(timeoutS, TimeUnit.SECONDS)) {
      throw new UserException(name + " has not ended after " + timeoutS + " s: " + lastLines());
    }
  }

  /** Returns true if the child has exited with code 0. */
  public boolean hasSucceeded() {
    return !process.isAlive() && process.exitValue() == 0;
  }

  /** Sends SIGKILL and waits for the child to exit. */
  public void kill() {
    // Unlike the process itself, its handle does not discard the output that is still unread.
    process.toHandle().destroyForcibly();
    await(GRACE_S);
  }

  /** Sends SIGTERM without waiting. */
  public void terminate() {
    process.destroy();
  }

  /** Sends SIGTERM, and then SIGKILL if the child does not exit in time. */
  @Override
  public void close() {
    process.destroy();
    if (!await(GRACE_S)) {
      kill();
    }
  }

  /** Waits uninterruptibly, because this is part of cleaning up. */
  private boolean await(final long seconds) {
    final long deadlineNs = System.nanoTime() + TimeUnit.SECONDS.toNanos(seconds);
    boolean interrupted = false;
    try {
      while (true) {
        try {
          return process.waitFor(deadlineNs - System.nanoTime(), TimeUnit.NANOSECONDS);
        } catch (final InterruptedException e) {
          interrupted = true;
        }
      }
    } finally {
      if (interrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }

  /** Returns the end of the log, without what an earlier process wrote to the same file. */
  public String lastLines() {
    try (InputStream input = Files.newInputStream(log)) {
      final long length = Files.size(log);
      input.skipNBytes(Math.min(length, Math.max(logStart, length - TAIL_LENGTH)));
      final List<String> lines =
          new String(input.readAllBytes(), StandardCharsets.UTF_8)
              .lines()
              .filter(line -> !line.isBlank())
              .toList();
      return lines.isEmpty()
          ? "its log is empty"
          : String.join(" / ", lines.subList(Math.max(0, lines.size() - TAIL_LINES), lines.size()));
    } catch (final IOException e) {
      return "no log at " + log;
    }
  }

  /** The switch for the driver's tuning applies to whole JVMs, so children inherit it. */
  private static boolean isNodeSetting(final Map.Entry<String, String> variable) {
    return EnvironmentSettings.isSetting(variable.getKey(), variable.getValue())
        && !variable.getKey().equals(EnvironmentSettings.variableOf(NodeSettings.DRIVER_TUNING));
  }
}
