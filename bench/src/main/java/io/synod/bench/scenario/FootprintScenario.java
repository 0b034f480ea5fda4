package io.synod.bench.scenario;

import io.synod.bench.cluster.LoopbackCluster;
import io.synod.bench.cluster.WorkDirectory;
import io.synod.bench.flow.FlowProfile;
import io.synod.bench.flow.GeneratedFlow;
import io.synod.bench.flow.OrderFlow;
import io.synod.bench.load.Idle;
import io.synod.bench.load.LoadRun;
import io.synod.bench.load.Pacing;
import io.synod.bench.report.Report;
import io.synod.bench.report.Table;
import io.synod.bench.run.Market;
import io.synod.bench.run.Scenario;
import io.synod.bench.run.SessionPool;
import io.synod.cli.internal.JvmFlags;
import io.synod.cli.internal.UserException;
import io.synod.client.SynodClient;
import io.synod.server.internal.config.Profile;
import io.synod.server.internal.metrics.Metric;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.IntToLongFunction;
import java.util.stream.IntStream;

/**
 * Measures the resources of a node in a cluster of three processes that run the exchange with the
 * launcher's JVM flags: first while it is idle, and then after a load, a snapshot and a scrape each
 * second. Each result is the highest of the three nodes. It needs Linux.
 */
public final class FootprintScenario implements Scenario {
  private static final int SESSIONS = 4;
  private static final int WINDOW = 64;
  private static final int SYMBOLS = 8;
  private static final int ORDERS_PER_SYMBOL = 512;

  private final int port;
  private final int phaseS;

  /** Creates a scenario in which settling, idling and the load each take {@code phaseS} seconds. */
  public FootprintScenario(final int port, final int phaseS) {
    this.port = port;
    this.phaseS = phaseS;
  }

  @Override
  public void run(final Report report) throws IOException, InterruptedException {
    if (!Files.exists(Path.of("/proc/self/status"))) {
      throw new UserException("the footprint benchmark reads /proc: run it on Linux");
    }
    report.text(
        "The highest value of three nodes of the exchange. The load is %d clients with %d commands in flight for %d s."
            .formatted(SESSIONS, WINDOW, phaseS));
    report.text(
        "Memory is anonymous memory plus /dev/shm, which a container must hold. Resident memory"
            + " also counts mapped files, which the kernel can evict.");
    final Table table =
        new Table("", "threads", "resident", "memory", "/dev/shm", "disk", "CPU", "commands/s");
    measure(report, table, "default", Profile.DEFAULT, Map.of());
    measure(report, table, "back-off", Profile.DEFAULT, Map.of("idle.strategy", "back-off"));
    measure(report, table, "small", Profile.SMALL, Map.of("profile", "small"));
    report.table(table);
  }

  private void measure(
      final Report report,
      final Table table,
      final String name,
      final Profile profile,
      final Map<String, String> settings)
      throws IOException, InterruptedException {
    report.progress("measuring " + name);
    final List<String> flags = JvmFlags.ofNode(profile);
    report.condition("flags, " + name, String.join(" ", flags));
    try (WorkDirectory directory = new WorkDirectory();
        LoopbackCluster cluster =
            LoopbackCluster.processes(
                directory.path(), port, settings, List.of("--application=exchange"), flags)) {
      final Observers observers = new Observers(cluster);
      observers.awaitNodes();
      TimeUnit.SECONDS.sleep(phaseS);
      final CpuMeter idle = new CpuMeter(cluster);
      TimeUnit.SECONDS.sleep(phaseS);
      addRow(report, table, name + ", idle", cluster, idle.percent(), 0);

      final OrderFlow flow = new GeneratedFlow(FlowProfile.ITCH, SYMBOLS, ORDERS_PER_SYMBOL, 1, 1);
      try (SynodClient operator = SynodClient.connect(cluster.client())) {
        new Market(flow).define(operator, Map.of("", flow.limits()));
      }
      try (SessionPool sessions = new SessionPool(SESSIONS, WINDOW, cluster::client);
          LoadRun load =
              LoadRun.start(sessions.combined(), flow, Pacing.closed(WINDOW), Idle.YIELD)) {
        load.awaitFirstReply();
        load.restartMeasurement();
        final CpuMeter loaded = new CpuMeter(cluster);
        for (int second = 0; second < phaseS; second++) {
          observers.poll(sessions.connections().get(0).leaderId());
          TimeUnit.SECONDS.sleep(1);
        }
        final double cpuPercent = loaded.percent();
        final double perSecond = load.finish(name).perSecond();
        for (int id = 1; id <= LoopbackCluster.NODES; id++) {
          // A leader refuses to pause for a snapshot.
          if (cluster.metric(id, Metric.IS_LEADER) == 0) {
            observers.request("POST", id, "/v1/snapshot");
          }
        }
        addRow(report, table, name + ", loaded", cluster, cpuPercent, perSecond);
      }
    }
  }

  private static void addRow(
      final Report report,
      final Table table,
      final String name,
      final LoopbackCluster cluster,
      final double cpuPercent,
      final double perSecond) {
    cluster.checkAlive();
    final long threads = highest(id -> status(cluster.pid(id), "Threads:"));
    final long resident = highest(id -> status(cluster.pid(id), "VmRSS:"));
    final long memory =
        highest(id -> status(cluster.pid(id), "RssAnon:") + usedKib(cluster.aeronDirectory(id)));
    final long shared = highest(id -> usedKib(cluster.aeronDirectory(id)));
    final long disk = highest(id -> usedKib(cluster.dataDirectory(id)));
    table.row(
        name,
        Long.toString(threads),
        mib(resident),
        mib(memory),
        mib(shared),
        mib(disk),
        String.format(Locale.ROOT, "%.1f%%", cpuPercent),
        perSecond == 0 ? "-" : String.format(Locale.ROOT, "%,.0f", perSecond));
    final Map<String, Object> results = new LinkedHashMap<>();
    results.put("threads", threads);
    results.put("residentKib", resident);
    results.put("memoryKib", memory);
    results.put("sharedMemoryKib", shared);
    results.put("diskKib", disk);
    results.put("cpuPercent", cpuPercent);
    results.put("commandsPerSecond", perSecond);
    report.result(name, results);
  }

  private static long highest(final IntToLongFunction ofNode) {
    return IntStream.rangeClosed(1, LoopbackCluster.NODES).mapToLong(ofNode).max().orElseThrow();
  }

  private static String mib(final long kib) {
    return String.format(Locale.ROOT, "%,.0f MiB", kib / 1024.0);
  }

  /** Reads a number from the kernel's status of a process. Sizes are in KiB. */
  private static long status(final long pid, final String field) {
    try {
      return Files.readAllLines(Path.of("/proc", Long.toString(pid), "status")).stream()
          .filter(line -> line.startsWith(field))
          .mapToLong(line -> Long.parseLong(line.replaceAll("\\D", "")))
          .findFirst()
          .orElseThrow();
    } catch (final IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Java reports only the length of a file, and most of these files are sparse. */
  private static long usedKib(final Path directory) {
    try {
      final Process du =
          new ProcessBuilder("du", "-sk", directory.toString())
              .redirectError(ProcessBuilder.Redirect.DISCARD)
              .start();
      final String output = new String(du.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
      return Long.parseLong(output.split("\\s", 2)[0]);
    } catch (final IOException e) {
      throw new UserException("the footprint benchmark needs the program du: " + e.getMessage(), e);
    }
  }

  /** The CPU time of all threads of each node since the meter was created. */
  private static final class CpuMeter {
    private final LoopbackCluster cluster;
    private final long startNs = System.nanoTime();
    private final long[] beforeNs;

    CpuMeter(final LoopbackCluster cluster) {
      this.cluster = cluster;
      beforeNs = IntStream.rangeClosed(1, LoopbackCluster.NODES).mapToLong(this::cpuNs).toArray();
    }

    /** Returns the share of one core that the busiest node has used. */
    double percent() {
      return 100.0 * highest(id -> cpuNs(id) - beforeNs[id - 1]) / (System.nanoTime() - startNs);
    }

    private long cpuNs(final int id) {
      cluster.checkAlive();
      return ProcessHandle.of(cluster.pid(id))
          .flatMap(process -> process.info().totalCpuDuration())
          .orElseThrow()
          .toNanos();
    }
  }
}
