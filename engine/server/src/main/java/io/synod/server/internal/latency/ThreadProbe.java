package io.synod.server.internal.latency;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.synod.server.internal.latency.LatencyEvent.Kind;
import io.synod.server.internal.runtime.SchedulerStats;
import java.io.File;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.nio.file.Files;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.agrona.CloseHelper;

/**
 * Asks Linux and the JVM what holds up the node's thread, without allocating and without a
 * safepoint. On other systems, it sees only the collector's pauses.
 */
public final class ThreadProbe implements PauseSampler.Probe, AutoCloseable {
  private static final String SELF = "/proc/thread-self";
  private static final File TASKS = new File("/proc/self/task");
  private static final Pattern NUMBERING = Pattern.compile("[-# 0-9]+$");
  private static final ThreadMXBean THREADS = ManagementFactory.getThreadMXBean();

  private final HeapMeter heap;
  private final SchedulerStats scheduler = new SchedulerStats(SELF + "/schedstat");
  private final SchedulerStats samplerScheduler = new SchedulerStats(SELF + "/schedstat");
  private final RandomAccessFile stat = open(SELF + "/stat");
  private final Thread thread = Thread.currentThread();
  private final byte[] text = new byte[64];

  /** Creates a probe of the calling thread, which one other thread may then use. */
  public ThreadProbe(final HeapMeter heap) {
    this.heap = heap;
    // The first read opens a file, which binds it to the reading thread.
    scheduler.read();
  }

  /**
   * Returns the CPU time of this process's threads, including the JVM's own, by Linux's name for
   * them without its digits. The result is empty on other systems.
   */
  public static Map<String, Long> cpuNsByName() {
    final Map<String, Long> totals = new TreeMap<>();
    for (final File task : Objects.requireNonNullElse(TASKS.listFiles(), new File[0])) {
      try {
        final String name = Files.readString(task.toPath().resolve("comm"), ISO_8859_1);
        final String times = Files.readString(task.toPath().resolve("schedstat"));
        totals.merge(
            NUMBERING.matcher(name.strip()).replaceFirst(""),
            Long.parseLong(times.substring(0, times.indexOf(' '))),
            Long::sum);
      } catch (final IOException ignored) {
        // The thread has ended.
      }
    }
    return totals;
  }

  @Override
  public long cpuNs() {
    return THREADS.isCurrentThreadCpuTimeSupported() ? THREADS.getCurrentThreadCpuTime() : 0;
  }

  @Override
  public long collectorNs() {
    return heap.pausedNs();
  }

  @Override
  public long runQueueNs() {
    scheduler.read();
    return scheduler.waitedNs();
  }

  @Override
  public long samplerRunQueueNs() {
    samplerScheduler.read();
    return samplerScheduler.waitedNs();
  }

  /**
   * The JVM has no counter of allocation stalls. A thread in one sleeps although Java calls it
   * runnable. So does a thread that reads from a socket, but that needs no full heap.
   */
  @Override
  public Kind blocker() {
    return switch (kernelState()) {
      case 'D' -> Kind.DISK;
      case 'S' ->
          thread.getState() == Thread.State.RUNNABLE && heap.isFull() ? Kind.ALLOCATION : null;
      default -> null;
    };
  }

  @Override
  public void close() {
    CloseHelper.quietCloseAll(scheduler, samplerScheduler, stat);
  }

  /** The file begins with "id (name) state", and the name may contain any character. */
  private char kernelState() {
    for (int i = readStat() - 1; i >= 2; i--) {
      if (text[i - 2] == ')') {
        return (char) text[i];
      }
    }
    return '?';
  }

  private int readStat() {
    if (stat == null) {
      return 0;
    }
    try {
      stat.seek(0);
      return stat.read(text);
    } catch (final IOException e) {
      return 0;
    }
  }

  private static RandomAccessFile open(final String path) {
    try {
      return new RandomAccessFile(path, "r");
    } catch (final IOException e) {
      return null;
    }
  }
}
