package io.synod.bench.orders;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;

/**
 * The course of a node's start as the service sees it, so that all systems are timed alike. Points
 * in time are from the monotonic clock, which the processes of a host share.
 *
 * @param createdNs when the JVM was up and created the service, before the engine started.
 * @param loadNs the duration of the service's first {@code loadSnapshot}, or 0 if it had none.
 * @param firstCommandNs when the service had applied its first command.
 * @param caughtUpNs when it first applied a command that the client had only just created.
 */
public record StartTimes(long createdNs, long loadNs, long firstCommandNs, long caughtUpNs) {
  private static final String CREATED = "the service has been created";
  private static final String LINE = "process %s has caught up: created=%s load=%s first=%s now=%s";
  private static final String NUMBER = "(-?\\d+)";
  private static final long FRESH_NS = TimeUnit.MILLISECONDS.toNanos(100);

  /** Returns the time that the engine needed until the first command. */
  public long engineNs() {
    return firstCommandNs - createdNs;
  }

  /** Returns true if a process that writes to this log has created the service. */
  public static boolean isCreated(final Path log) throws IOException {
    return Files.readString(log, StandardCharsets.ISO_8859_1).contains(CREATED);
  }

  /** Reads the times of a process from its log. The result is empty until it has caught up. */
  public static Optional<StartTimes> read(final Path log, final long pid) throws IOException {
    return Pattern.compile(LINE.formatted(pid, NUMBER, NUMBER, NUMBER, NUMBER) + "\\R")
        .matcher(Files.readString(log, StandardCharsets.ISO_8859_1))
        .results()
        .findFirst()
        .map(
            line ->
                new StartTimes(
                    Long.parseLong(line.group(1)),
                    Long.parseLong(line.group(2)),
                    Long.parseLong(line.group(3)),
                    Long.parseLong(line.group(4))));
  }

  /** Prints the times of this process once. They never affect the replicated state. */
  static final class Printer {
    private final long createdNs = System.nanoTime();
    private long loadNs;
    private long firstCommandNs;
    private boolean hasCaughtUp;

    Printer() {
      System.out.println(CREATED);
    }

    void onLoaded(final long durationNs) {
      if (loadNs == 0) {
        loadNs = durationNs;
      }
    }

    void onCommand(final long sentNs) {
      if (hasCaughtUp) {
        return;
      }
      final long nowNs = System.nanoTime();
      if (firstCommandNs == 0) {
        firstCommandNs = nowNs;
      }
      hasCaughtUp = nowNs - sentNs < FRESH_NS;
      if (hasCaughtUp) {
        System.out.println(
            LINE.formatted(
                ProcessHandle.current().pid(), createdNs, loadNs, firstCommandNs, nowNs));
      }
    }
  }
}
