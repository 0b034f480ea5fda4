package io.synod.test;

import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Launches the JVMs of tests that need another process. */
public final class ChildJvm {
  private ChildJvm() {}

  /** Returns the launcher of this JVM. */
  public static String executable() {
    return Path.of(System.getProperty("java.home"), "bin", "java").toString();
  }

  /** Returns the start of a command line, without flags for Synod and without a class path. */
  public static List<String> java() {
    return new ArrayList<>(List.of(executable(), "-XX:TieredStopAtLevel=1"));
  }

  /** Returns this JVM's flags that grant access to the JDK's internals. */
  public static List<String> flags() {
    return ManagementFactory.getRuntimeMXBean().getInputArguments().stream()
        .filter(argument -> argument.matches("--(add|enable|sun).*"))
        .toList();
  }

  /** Returns a command that runs a main class with this JVM's {@link #flags} and class path. */
  public static List<String> command(
      final List<String> options, final Class<?> main, final String... args) {
    final List<String> all = new ArrayList<>(flags());
    all.addAll(options);
    return bareCommand(all, main, args);
  }

  /** Returns a command that runs a main class on this JVM's class path, but without its flags. */
  public static List<String> bareCommand(
      final List<String> options, final Class<?> main, final String... args) {
    final List<String> command = java();
    command.addAll(options);
    command.addAll(List.of("-cp", System.getProperty("java.class.path"), main.getName()));
    command.addAll(List.of(args));
    return command;
  }

  /** Returns a command that first runs shell commands, such as {@code ulimit}, in its process. */
  public static List<String> after(final String setUp, final List<String> command) {
    final List<String> all = new ArrayList<>(List.of("sh", "-c", setUp + " && exec \"$@\"", "sh"));
    all.addAll(command);
    return all;
  }

  /**
   * Returns a command that runs in a private mount namespace. The test is skipped if the host does
   * not allow such a namespace.
   *
   * @param mounts shell commands to run first in the namespace, or null if none is needed.
   */
  public static List<String> withMounts(final String mounts, final List<String> command)
      throws IOException, InterruptedException {
    if (mounts == null) {
      return command;
    }
    assumeTrue(
        new ProcessBuilder("sh", "-c", "unshare -rm mount -t tmpfs x /mnt").start().waitFor() == 0);
    final List<String> all = new ArrayList<>(List.of("unshare", "-rm"));
    all.addAll(after(mounts, command));
    return all;
  }

  /** Starts a JVM that exits if it runs out of heap. Its output goes to the log file. */
  public static Process start(
      final long heapMib, final Path log, final Class<?> main, final String... args)
      throws IOException {
    final List<String> options =
        List.of("-Xmx" + heapMib + "m", "-XX:+UseParallelGC", "-XX:+ExitOnOutOfMemoryError");
    return new ProcessBuilder(command(options, main, args))
        .redirectErrorStream(true)
        .redirectOutput(log.toFile())
        .start();
  }

  /** Runs a command in a directory until it ends, and returns its output. */
  public static String run(final List<String> command, final Path directory)
      throws IOException, InterruptedException {
    final Path log = directory.resolve("child.log");
    final Process child =
        new ProcessBuilder(command)
            .directory(directory.toFile())
            .redirectErrorStream(true)
            .redirectOutput(log.toFile())
            .start();
    try {
      assertTrue(child.waitFor(2, TimeUnit.MINUTES), Files.readString(log));
      return Files.readString(log);
    } finally {
      child.destroyForcibly();
    }
  }
}
