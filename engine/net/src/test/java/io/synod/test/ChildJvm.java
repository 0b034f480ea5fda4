package io.synod.test;

import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Runs a test class's main method in a JVM with a small heap. */
public final class ChildJvm {
  private ChildJvm() {}

  /** Starts the JVM. It exits if it runs out of heap, and its output goes to the log file. */
  public static Process start(
      final long heapMib, final Path log, final Class<?> main, final String... args)
      throws IOException {
    final List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    ManagementFactory.getRuntimeMXBean().getInputArguments().stream()
        .filter(flag -> flag.startsWith("--"))
        .forEach(command::add);
    command.addAll(
        List.of("-Xmx" + heapMib + "m", "-XX:+UseParallelGC", "-XX:+ExitOnOutOfMemoryError"));
    command.addAll(
        List.of("-XX:TieredStopAtLevel=1", "-cp", System.getProperty("java.class.path")));
    command.add(main.getName());
    command.addAll(List.of(args));
    return new ProcessBuilder(command)
        .redirectErrorStream(true)
        .redirectOutput(log.toFile())
        .start();
  }
}
