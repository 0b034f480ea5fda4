package io.synod.bench.report;

import com.sun.management.OperatingSystemMXBean;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.LinkedHashMap;
import java.util.Map;

/** Describes the host on which a benchmark runs. */
public final class HostInfo {
  private static final Path CPU_INFO = Path.of("/proc/cpuinfo");

  private HostInfo() {}

  /** Returns the processor, cores, memory, operating system, JDK and current time by name. */
  public static Map<String, Object> describe() {
    final Map<String, Object> facts = new LinkedHashMap<>();
    facts.put("processor", processor());
    facts.put("cores", Runtime.getRuntime().availableProcessors());
    facts.put("memory", memory());
    facts.put("system", System.getProperty("os.name") + " " + System.getProperty("os.version"));
    facts.put("architecture", System.getProperty("os.arch"));
    facts.put("jdk", System.getProperty("java.vm.name") + " " + Runtime.version());
    facts.put("time", Instant.now().truncatedTo(ChronoUnit.SECONDS).toString());
    return facts;
  }

  /** Returns the cores, processor, operating system and JDK in one line. */
  public static String summary() {
    final Map<String, Object> facts = describe();
    return String.format(
        "%s cores (%s), %s, JDK %s",
        facts.get("cores"), facts.get("processor"), facts.get("system"), Runtime.version());
  }

  /** Returns the device and type of an existing directory's file system, or "unknown". */
  public static String disk(final Path directory) {
    try {
      final FileStore store = Files.getFileStore(directory);
      return store.name() + ", " + store.type();
    } catch (final IOException e) {
      return "unknown";
    }
  }

  /** Returns true if a {@link #disk} is tmpfs or ramfs, on which fsync does nothing. */
  public static boolean isMemory(final String disk) {
    return disk.endsWith(", tmpfs") || disk.endsWith(", ramfs");
  }

  /** Returns the lower of the kernel's limits on socket buffers in bytes, or 0 if it is unknown. */
  public static long socketBufferLimit() {
    return Math.min(networkSetting("rmem_max"), networkSetting("wmem_max"));
  }

  /** Returns the bytes of memory that new processes can use, within the limit of a container. */
  public static long availableMemory() throws IOException {
    final long limit =
        ManagementFactory.getPlatformMXBean(OperatingSystemMXBean.class).getTotalMemorySize();
    final Path file = Path.of("/proc/meminfo");
    return !Files.exists(file)
        ? limit
        : Files.readAllLines(file).stream()
            .filter(line -> line.startsWith("MemAvailable:"))
            .mapToLong(line -> 1024 * Long.parseLong(line.replaceAll("\\D", "")))
            .reduce(limit, Math::min);
  }

  /** Returns 0 if the kernel does not report the setting. */
  private static long networkSetting(final String name) {
    try {
      return Long.parseLong(Files.readAllLines(Path.of("/proc/sys/net/core", name)).get(0));
    } catch (final IOException e) {
      return 0;
    }
  }

  private static String memory() {
    return ManagementFactory.getOperatingSystemMXBean() instanceof OperatingSystemMXBean system
        ? (system.getTotalMemorySize() >> 30) + " GiB"
        : "unknown";
  }

  private static String processor() {
    try {
      for (final String line : Files.readAllLines(CPU_INFO)) {
        if (line.startsWith("model name")) {
          return line.substring(line.indexOf(':') + 1).strip();
        }
      }
    } catch (final IOException ignored) {
      return System.getProperty("os.arch");
    }
    return System.getProperty("os.arch");
  }
}
