package io.synod.bench.scenario;

import io.synod.bench.cluster.SystemTool;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;

/** Pins processes and threads on a two-core host, where they would otherwise disturb each other. */
final class CpuAffinity {
  static final String FIRST = "0";
  static final String SECOND = "1";
  static final String BOTH = "0-1";

  /** {@code taskset} fails if a thread exits while it runs. */
  private static final int ATTEMPTS = 3;

  private CpuAffinity() {}

  /** Returns true if this process may run on cores 0 and 1, and on no others. */
  static boolean hasTwoCores() throws IOException {
    final Path status = Path.of("/proc/self/status");
    return Files.exists(status)
        && Files.readAllLines(status).contains("Cpus_allowed_list:\t" + BOTH);
  }

  /** Pins all threads of a process. Returns false if {@code taskset} is missing or fails. */
  static boolean pin(final long pid, final String cores) throws InterruptedException {
    boolean isPinned = false;
    for (int i = 0; i < ATTEMPTS && !isPinned; i++) {
      isPinned = SystemTool.run("taskset", "-a", "-p", "-c", cores, Long.toString(pid));
    }
    return isPinned;
  }

  /** Pins the threads that have the given name, and fails if there is none. */
  static void pinThread(final long pid, final String name, final String cores)
      throws IOException, InterruptedException {
    boolean isPinned = false;
    try (DirectoryStream<Path> threads =
        Files.newDirectoryStream(Path.of("/proc", Long.toString(pid), "task"))) {
      for (final Path thread : threads) {
        isPinned |=
            isNamed(thread, name)
                && SystemTool.run("taskset", "-p", "-c", cores, thread.getFileName().toString());
      }
    }
    if (!isPinned) {
      throw new IllegalStateException("a thread cannot be pinned: pid=" + pid + " name=" + name);
    }
  }

  private static boolean isNamed(final Path thread, final String name) {
    try {
      return Files.readString(thread.resolve("comm")).strip().equals(name);
    } catch (final IOException exited) {
      return false;
    }
  }
}
