package io.synod.warmup.internal;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** Observes the JIT compiler threads of a JVM through Linux's {@code /proc}. */
public final class CompilerActivity {
  /** Linux truncates thread names such as "C1 CompilerThread0" to 15 characters. */
  private static final String NAME = "CompilerThre";

  private CompilerActivity() {}

  /**
   * Returns the nanoseconds for which the live compiler threads of a JVM have run or waited for a
   * core, or 0 if the operating system does not report them.
   */
  public static long busyNs(final long pid) {
    long sum = 0;
    for (final Path thread : threads(pid)) {
      try {
        final String[] times = Files.readString(thread.resolve("schedstat")).split(" ", -1);
        sum += Long.parseLong(times[0]) + Long.parseLong(times[1]);
      } catch (final IOException ignored) {
        // The thread has ended since it was listed.
      }
    }
    return sum;
  }

  private static List<Path> threads(final long pid) {
    try (Stream<Path> threads = Files.list(Path.of("/proc", Long.toString(pid), "task"))) {
      return threads.filter(CompilerActivity::isCompiler).toList();
    } catch (final IOException | UncheckedIOException unknown) {
      return List.of();
    }
  }

  private static boolean isCompiler(final Path thread) {
    try {
      return Files.readString(thread.resolve("comm")).contains(NAME);
    } catch (final IOException ended) {
      return false;
    }
  }
}
