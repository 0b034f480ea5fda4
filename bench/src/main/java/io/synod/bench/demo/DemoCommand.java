package io.synod.bench.demo;

import io.synod.bench.load.CommandSupplier;
import io.synod.bench.load.LoadRun;
import io.synod.bench.load.Pacing;
import io.synod.bench.process.LoopbackCluster;
import io.synod.bench.report.HostInfo;
import io.synod.bench.report.LatencyReport;
import io.synod.bench.report.PercentilePlot;
import io.synod.bench.run.FaultHook;
import io.synod.bench.run.FlowRun;
import io.synod.bench.run.LoadOptions;
import io.synod.bench.run.WorkDirectory;
import io.synod.cli.AdminClient;
import io.synod.cli.Arguments;
import io.synod.cli.Termination;
import io.synod.cli.UserException;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import org.HdrHistogram.Histogram;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/**
 * Runs {@code synod demo}. It starts three node processes, warms them up with an order flow, and
 * measures first one command in flight and then the load that the options describe. It ends with a
 * short report and compares the state hashes of the nodes. With {@code --console} or {@code --fix},
 * it runs a {@link LiveDemo} instead.
 */
@Command(
    name = "demo",
    description =
        "Starts a replicated exchange of three nodes on loopback, on which a maker and a taker trade. Reports the latency of one command in flight and the throughput under load, and checks that all nodes reach the same state.")
public final class DemoCommand implements Callable<Integer> {
  private static final int MAX_PORT = 0xFFFE - LoopbackCluster.NODES * LoopbackCluster.PORT_STRIDE;
  private static final Path TEMPORARY = Path.of(System.getProperty("java.io.tmpdir"));
  private static final Duration DURATION = Duration.ofSeconds(3);
  private static final Pacing SINGLE = Pacing.closed(1);

  /** Results count as steady if the JIT compilers demanded at most this share of one core. */
  private static final double MAX_COMPILER_SHARE = 0.1;

  private static final int CONSOLE_RATE = 5_000;
  private static final List<String> NOT_WITH_CONSOLE =
      List.of("--kill-leader", "--payload", "--orders", "--duration", "--warm-up", "--json");

  @Spec private CommandSpec spec;
  @Mixin private LoadOptions options;

  @Option(
      names = "--kill-leader",
      description = "Kill the leader halfway through the measurement under load, and restart it.")
  private boolean killLeader;

  @Option(
      names = "--console",
      description =
          "Keep running until Ctrl-C, and serve the web console at port N + 300, with the order book and a button that kills the leader. The default load is --rate "
              + CONSOLE_RATE
              + ".")
  private boolean console;

  @Option(
      names = "--fix",
      description =
          "Like --console, and also open a FIX gateway at port N + 301 and print the settings for a FIX client.")
  private boolean fix;

  @Option(
      names = "--set",
      paramLabel = "NAME=VALUE",
      description =
          "With --console or --fix: a setting of the nodes, such as idle.strategy=back-off.")
  private List<String> settings = new ArrayList<>();

  @Option(
      names = "--data",
      paramLabel = "DIR",
      description =
          "Keep data, logs and plots here, and continue from existing data (default: keep only the last plots, in the temporary directory).")
  private Path data;

  @Option(
      names = "--port",
      paramLabel = "N",
      defaultValue = "9000",
      description =
          "First port. The nodes use two ports each, from N, N + 100 and N + 200 (default: ${DEFAULT-VALUE}).")
  private int port;

  @Override
  public Integer call() throws Exception {
    Arguments.checkRange(spec, "--port", port, 1024, MAX_PORT);
    if (fix) {
      console = true;
    }
    for (final String option : NOT_WITH_CONSOLE) {
      if (console && spec.commandLine().getParseResult().hasMatchedOption(option)) {
        throw new ParameterException(
            spec.commandLine(),
            option + " cannot be combined with " + (fix ? "--fix" : "--console"));
      }
    }
    if (console) {
      options.defaultRate(CONSOLE_RATE);
    } else if (!settings.isEmpty()) {
      throw new ParameterException(spec.commandLine(), "--set needs --console or --fix");
    }
    options.pacing();
    options.defaultDuration(DURATION);
    final CommandSupplier source = options.source();
    return Termination.guard(
        () -> {
          if (data != null) {
            Arguments.createDirectory("--data", data);
            return run(source, data.toAbsolutePath(), data.toAbsolutePath());
          }
          try (WorkDirectory directory = new WorkDirectory(TEMPORARY, "demo")) {
            return run(
                source,
                directory.path(),
                TEMPORARY.resolve("synod-report-" + System.getProperty("user.name")));
          } catch (final UserException e) {
            spec.commandLine().getOut().println("The logs are deleted; --data DIR keeps them.");
            throw e;
          }
        });
  }

  private int run(final CommandSupplier source, final Path directory, final Path plots)
      throws IOException, InterruptedException {
    final PrintWriter out = spec.commandLine().getOut();
    out.println("Host: " + HostInfo.summary());
    if (console) {
      new LiveDemo(options, settings, fix, out).run(source, directory, port);
      return 0;
    }

    try (LoopbackCluster cluster =
            LoopbackCluster.processesWithTls(directory, port, Map.of(), options.nodeOptions());
        FlowRun flow = DemoAccounts.connect(cluster, options, out)) {
      out.println(
          "Starting three node processes on loopback, with TLS; data and logs in " + directory);
      if (cluster.isRestarted()) {
        out.println("The nodes continue from an earlier run, whose plot will be replaced.");
      }
      out.println(
          "Node " + flow.awaitLeader(cluster::checkAlive) + " leads; " + options.describeFlow());
      if (options.hasBooks()) {
        DemoAccounts.prepare(cluster, flow, options.flow().limits(), Map.of());
        out.println(
            "Limits of the maker and the taker: " + DemoAccounts.describe(options.flow().limits()));
      }
      final LeaderKill kill =
          new LeaderKill(cluster, flow.connection(), options.duration().toMillis() / 2);
      final List<LatencyReport> reports = measure(source, cluster, flow, kill);
      final String level = "durability=" + durability(cluster, flow);

      out.print(System.lineSeparator() + "Commit latency seen by the client (" + level + ")");
      final LatencyReport loaded = reports.get(reports.size() - 1);
      final Map<String, Object> results = flow.summarize(loaded, LatencyReport.briefTable(reports));
      results.put("singleCommandLatency", reports.get(0).toJson());
      results.put("compilerShare", flow.compilerShare());
      steadinessWarning(flow.compilerShare()).forEach(out::println);
      if (killLeader) {
        out.println(kill.summarize(results));
      }
      plot(plots, reports, kill, results);
      out.println("Plot: " + results.get("plot"));
      try {
        return compareStates(cluster, results, out) && (!killLeader || kill.isDone()) ? 0 : 1;
      } finally {
        // Keep the measurements even if a node fails to report its state.
        options.writeJson(results, out);
      }
    }
  }

  /** The load comes last, because a node that restarts after a kill disturbs what follows. */
  private List<LatencyReport> measure(
      final CommandSupplier source,
      final LoopbackCluster cluster,
      final FlowRun flow,
      final LeaderKill kill)
      throws InterruptedException {
    final FaultHook checkAlive = (elapsedMs, generator, print) -> cluster.checkAlive();
    final Pacing pacing = options.pacing();
    final List<LatencyReport> reports = new ArrayList<>();
    flow.warmUpPhase(source, checkAlive);
    if (!pacing.equals(SINGLE)) {
      reports.add(flow.measurePhase(source, SINGLE, name(SINGLE), checkAlive));
    }
    reports.add(flow.measurePhase(source, pacing, name(pacing), killLeader ? kill : checkAlive));
    return reports;
  }

  private static String durability(final LoopbackCluster cluster, final FlowRun flow)
      throws InterruptedException {
    final int leader = flow.awaitLeader(cluster::checkAlive);
    final LoadRun polling = flow.keepAlive();
    try (polling) {
      return RunningDurability.of(cluster.admin(), cluster.endpoint(leader).adminApi());
    }
  }

  private static String name(final Pacing pacing) {
    return pacing.isOpen() ? "open loop" : pacing.window() + " in flight";
  }

  /** Returns the lines that mark the results as not steady, or none if they are steady. */
  private static List<String> steadinessWarning(final double compilerShare) {
    return compilerShare <= MAX_COMPILER_SHARE
        ? List.of()
        : List.of(
            "The JIT compilers were still busy, so these are not steady-state figures.",
            "Use a longer warm-up, such as --warm-up 60s, on an otherwise idle host.");
  }

  private void plot(
      final Path directory,
      final List<LatencyReport> reports,
      final LeaderKill kill,
      final Map<String, Object> results)
      throws IOException {
    final Path plot = Files.createDirectories(directory).resolve("latency.png");
    final Path distribution = directory.resolve("latency.hgrm");
    final Map<String, Histogram> curves = new LinkedHashMap<>();
    reports.forEach(report -> curves.put(report.name(), report.latencies()));
    PercentilePlot.write(
        plot,
        "Commit latency seen by the client" + kill.titleSuffix(),
        options.describeFlow(),
        curves);
    reports.get(reports.size() - 1).writeHgrm(distribution);
    results.put("plot", plot.toString());
    results.put("distribution", distribution.toString());
  }

  private static boolean compareStates(
      final LoopbackCluster cluster, final Map<String, Object> results, final PrintWriter out)
      throws InterruptedException {
    final List<AdminClient.Hash> hashes =
        StateHashes.await(cluster.admin(), cluster.adminApis(), cluster::checkAlive, out::println);
    final boolean isEqual = StateHashes.areEqual(hashes);
    out.println(
        "State hashes are %s on all nodes at instance %,d:"
            .formatted(isEqual ? "equal" : "NOT EQUAL", hashes.get(0).appliedThrough()));
    final List<Map<String, Object>> nodes = new ArrayList<>();
    for (final AdminClient.Hash hash : hashes) {
      final int id = nodes.size() + 1;
      out.println("  node " + id + "  " + hash.hash());
      nodes.add(Map.of("node", id, "appliedThrough", hash.appliedThrough(), "hash", hash.hash()));
    }
    results.put("stateHashes", nodes);
    results.put("stateHashesEqual", isEqual);
    return isEqual;
  }
}
