package io.synod.admin.internal;

import static io.synod.admin.internal.NodeMetrics.gauge;

import com.sun.management.UnixOperatingSystemMXBean;
import io.prometheus.metrics.model.snapshots.CounterSnapshot;
import io.prometheus.metrics.model.snapshots.CounterSnapshot.CounterDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.Exemplars;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot.GaugeDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.Labels;
import io.prometheus.metrics.model.snapshots.MetricMetadata;
import io.prometheus.metrics.model.snapshots.MetricSnapshot;
import io.prometheus.metrics.model.snapshots.Quantiles;
import io.prometheus.metrics.model.snapshots.SummarySnapshot;
import io.prometheus.metrics.model.snapshots.SummarySnapshot.SummaryDataPointSnapshot;
import java.io.IOException;
import java.lang.management.GarbageCollectorMXBean;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryUsage;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Collects the basic metrics of the JVM and the process, under the names that the Prometheus
 * client's {@code JvmMetrics} uses. That class is not used, because its search for deadlocked
 * threads stops the node's thread at a safepoint in every scrape.
 */
final class ProcessMetrics {
  private static final Path STATUS = Path.of("/proc/self/status");
  private static final Pattern RESIDENT_KIB = Pattern.compile("VmRSS:\\s*(\\d+) kB");
  private static final Labels HEAP = Labels.of("area", "heap");

  private static final MetricMetadata START =
      new MetricMetadata("process_start_time_seconds", "Start of the JVM since the Unix epoch.");
  private static final MetricMetadata CPU =
      new MetricMetadata("process_cpu_seconds", "User and system CPU time of the process.");
  private static final MetricMetadata RESIDENT =
      new MetricMetadata("process_resident_memory_bytes", "Resident memory, with mapped files.");
  private static final MetricMetadata OPEN_FDS =
      new MetricMetadata("process_open_fds", "Open file descriptors.");
  private static final MetricMetadata MAX_FDS =
      new MetricMetadata("process_max_fds", "Limit of open file descriptors.");
  private static final MetricMetadata USED =
      new MetricMetadata("jvm_memory_used_bytes", "Used memory, including garbage.");
  private static final MetricMetadata MAX =
      new MetricMetadata("jvm_memory_max_bytes", "Limit of the memory.");
  private static final MetricMetadata THREADS =
      new MetricMetadata("jvm_threads_current", "Live Java threads.");
  private static final MetricMetadata GC =
      new MetricMetadata("jvm_gc_collection_seconds", "Time spent in each garbage collector.");

  private ProcessMetrics() {}

  static void addTo(final List<MetricSnapshot> snapshots) {
    snapshots.add(gauge(START, (double) ManagementFactory.getRuntimeMXBean().getStartTime() / 1e3));
    snapshots.add(gauge(THREADS, ManagementFactory.getThreadMXBean().getThreadCount()));
    final MemoryUsage heap = ManagementFactory.getMemoryMXBean().getHeapMemoryUsage();
    snapshots.add(ofHeap(USED, heap.getUsed()));
    snapshots.add(ofHeap(MAX, heap.getMax()));
    snapshots.add(
        new SummarySnapshot(
            GC,
            ManagementFactory.getGarbageCollectorMXBeans().stream()
                .map(ProcessMetrics::collections)
                .toList()));
    if (ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean os) {
      final double seconds = (double) Math.max(0, os.getProcessCpuTime()) / 1e9;
      snapshots.add(
          new CounterSnapshot(
              CPU, List.of(new CounterDataPointSnapshot(seconds, Labels.EMPTY, null, 0))));
      snapshots.add(gauge(OPEN_FDS, (double) os.getOpenFileDescriptorCount()));
      snapshots.add(gauge(MAX_FDS, (double) os.getMaxFileDescriptorCount()));
    }
    final Matcher resident = RESIDENT_KIB.matcher(status());
    if (resident.find()) {
      snapshots.add(gauge(RESIDENT, Double.parseDouble(resident.group(1)) * 1024));
    }
  }

  private static GaugeSnapshot ofHeap(final MetricMetadata metadata, final long bytes) {
    return new GaugeSnapshot(
        metadata, List.of(new GaugeDataPointSnapshot((double) bytes, HEAP, null)));
  }

  private static SummaryDataPointSnapshot collections(final GarbageCollectorMXBean collector) {
    return new SummaryDataPointSnapshot(
        collector.getCollectionCount(),
        (double) collector.getCollectionTime() / 1e3,
        Quantiles.EMPTY,
        Labels.of("gc", collector.getName()),
        Exemplars.EMPTY,
        0);
  }

  /** Returns an empty string on a system without this file. */
  private static String status() {
    try {
      return Files.readString(STATUS);
    } catch (final IOException e) {
      return "";
    }
  }
}
