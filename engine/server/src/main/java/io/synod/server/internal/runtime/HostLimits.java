package io.synod.server.internal.runtime;

import io.aeron.logbuffer.LogBufferDescriptor;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Reports how much shared memory, and how many file descriptors and memory mappings, the host
 * allows media drivers to use.
 */
public final class HostLimits {
  private static final int PAGE_LENGTH = 4096;

  /**
   * A log buffer takes two descriptors and two mappings. A quarter of each is left for the rest.
   */
  private static final int MAX_LOGS =
      (int)
          (Math.min(
                  read("/proc/self/limits", "Max open files +(\\d{1,9})\\s"),
                  read("/proc/sys/vm/max_map_count", "^(\\d{1,9})$"))
              * 3
              / 8);

  private HostLimits() {}

  /**
   * Returns the number of streams that the limits on descriptors and mappings allow this process.
   * The number is very large if the operating system does not report its limits.
   */
  public static int maxLogs() {
    return MAX_LOGS;
  }

  /** Returns the size in bytes of the log buffer of one stream. */
  public static long logLength(final int termLength) {
    return LogBufferDescriptor.computeLogLength(termLength, PAGE_LENGTH);
  }

  /**
   * Chooses the parent of a driver's directory. Returns shared memory, unless it lacks the needed
   * space and the temporary directory has more.
   */
  public static Path parentWithSpace(final long neededBytes) {
    final Path memory = OwnedDirectory.memory();
    final Path temporary = Path.of(System.getProperty("java.io.tmpdir"));
    // The buffers of a killed process may take most of a small /dev/shm.
    OwnedDirectory.removeLeftovers(memory);
    final long freeBytes = usableBytes(memory);
    return freeBytes >= neededBytes || freeBytes >= usableBytes(temporary) ? memory : temporary;
  }

  /**
   * Returns the free bytes of the file system that contains a directory, which need not exist yet.
   */
  public static long usableBytes(final Path directory) {
    return nearestExisting(directory).toFile().getUsableSpace();
  }

  /**
   * Returns the absolute form of a path if it exists, and otherwise its nearest ancestor that does.
   */
  public static Path nearestExisting(final Path path) {
    Path existing = path.toAbsolutePath();
    while (existing.getParent() != null && !Files.exists(existing)) {
      existing = existing.getParent();
    }
    return existing;
  }

  /** Describes a lack of space in a driver's directory, and the remedy. */
  public static String outOfSpace(final Path directory) {
    return "the file system of "
        + directory
        + " has too little free space for Aeron's buffers; enlarge it (for /dev/shm in Docker:"
        + " --shm-size), or choose another directory";
  }

  /** Describes a lack of file descriptors, and the remedy. */
  public static String outOfDescriptors() {
    return "the limits on open files and mappings allow this process "
        + MAX_LOGS
        + " Aeron streams; raise ulimit -n (systemd: LimitNOFILE) or vm.max_map_count";
  }

  private static long read(final String file, final String regex) {
    try {
      final Matcher matcher =
          Pattern.compile(regex).matcher(String.join("\n", Files.readAllLines(Path.of(file))));
      return matcher.find() ? Long.parseLong(matcher.group(1)) : Integer.MAX_VALUE;
    } catch (final IOException e) {
      return Integer.MAX_VALUE;
    }
  }
}
