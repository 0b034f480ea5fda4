package io.synod.bench;

import io.synod.bench.compare.AgentCommand;
import io.synod.bench.compare.CompareCommand;
import io.synod.bench.flow.RestingOrders;
import io.synod.bench.jmh.DiffCommand;
import io.synod.bench.jmh.JmhCommand;
import io.synod.bench.jmh.JmhSuite;
import io.synod.bench.jmh.MatchingScenario;
import io.synod.bench.load.Pacing;
import io.synod.bench.run.Scenario;
import io.synod.bench.run.ScenarioOptions;
import io.synod.bench.scaling.ScalingCommand;
import io.synod.bench.scenario.CatchUpScenario;
import io.synod.bench.scenario.ColdStartCommand;
import io.synod.bench.scenario.CommitScenario;
import io.synod.bench.scenario.FailoverScenario;
import io.synod.bench.scenario.FixScenario;
import io.synod.bench.scenario.FollowerScenario;
import io.synod.bench.scenario.FootprintScenario;
import io.synod.bench.scenario.LossScenario;
import io.synod.bench.scenario.ManyClientsScenario;
import io.synod.bench.scenario.MembershipScenario;
import io.synod.bench.scenario.ObserveScenario;
import io.synod.bench.scenario.OwnCoreScenario;
import io.synod.bench.scenario.ReadScenario;
import io.synod.bench.scenario.RecoveryScenario;
import io.synod.bench.scenario.SnapshotScenario;
import io.synod.cli.internal.Arguments;
import io.synod.cli.internal.Choice;
import io.synod.cli.internal.CompilerThreads;
import io.synod.cli.internal.FileProblem;
import io.synod.cli.internal.Json;
import io.synod.cli.internal.Termination;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/**
 * Runs {@code synod bench}, which lists the benchmarks or runs the named JMH suites and scenarios.
 */
@Command(
    name = "bench",
    subcommands = {
      CompareCommand.class,
      AgentCommand.class,
      ScalingCommand.class,
      ColdStartCommand.class,
      JmhCommand.class,
      DiffCommand.class
    },
    description = "Lists the benchmarks, or runs the named ones.")
public final class BenchCommand implements Callable<Integer> {
  private static final String ALL = "all";
  private static final String COMMIT = "commit";

  private record NamedScenario(String name, String title, Scenario scenario) {}

  @Spec private CommandSpec spec;
  @Mixin private ScenarioOptions options;

  @Parameters(
      paramLabel = "NAME",
      arity = "0..*",
      description =
          "Names from the list, which synod bench prints with a description of each; all runs every JMH suite. A scenario takes a few minutes.")
  private List<String> names = new ArrayList<>();

  @Option(
      names = "--processes",
      description = "With commit: measure three node processes over UDP against the baseline.")
  private boolean processes;

  @Option(
      names = "--durable",
      description = "With commit --processes: also measure DURABLE, and a single fsync.")
  private boolean durable;

  @Option(
      names = "--orders",
      paramLabel = "N",
      defaultValue = "100000",
      description = "With snapshot: resting orders in the book (default: ${DEFAULT-VALUE}).")
  private int orders;

  @Option(
      names = "--rate",
      paramLabel = "N",
      defaultValue = "5000",
      description =
          "With snapshot, catch-up and follower: commands per second (default: ${DEFAULT-VALUE}).")
  private int rate;

  @Option(
      names = "--mib",
      paramLabel = "N",
      description =
          "With catch-up: size of the log and of the snapshot (default: 512). With membership: size"
              + " of the log (default: 1024, or 32 with --quick).")
  private Integer mib;

  @Option(
      names = "--json",
      paramLabel = "FILE",
      description =
          "Write the results to this file. JMH suites and scenarios cannot share one (default for"
              + " JMH: jmh-result.json in the temporary directory).")
  private Path json;

  @Override
  public Integer call() throws Exception {
    if (names.isEmpty()) {
      list();
      return 0;
    }
    Arguments.check(
        spec,
        !processes || names.contains(COMMIT),
        "--processes applies only to the commit benchmark");
    Arguments.check(spec, !durable || processes, "--durable needs commit --processes");
    checkApplies("--rate", "snapshot", "catch-up", "follower");
    checkApplies("--mib", "catch-up", "membership");
    checkApplies("--orders", "snapshot");
    Arguments.checkRange(spec, "--rate", rate, 1, Pacing.MAX_RATE);
    Arguments.checkRange(spec, "--mib", mibOr(32), 32, 1 << 20);
    Arguments.checkRange(spec, "--orders", orders, 1, RestingOrders.MAX_COUNT);
    // Without --processes, "commit" names the JMH suite.
    final List<NamedScenario> scenarios =
        scenarios().stream()
            .filter(each -> names.contains(each.name()))
            .filter(each -> processes || !each.name().equals(COMMIT))
            .toList();
    scenarios.forEach(each -> names.removeIf(each.name()::equals));
    if (!names.isEmpty() && !JmhCommand.isAvailable()) {
      throw new ParameterException(
          spec.commandLine(),
          "'"
              + names.get(0)
              + "' is not a scenario: run synod bench to list them. As for JMH suites, "
              + JmhCommand.MISSING);
    }
    final List<JmhSuite> suites =
        names.contains(ALL) ? List.of(JmhSuite.values()) : names.stream().map(this::suite).toList();
    if (json != null) {
      FileProblem.checkWritable("--json", json);
      Arguments.check(
          spec,
          scenarios.isEmpty() || suites.isEmpty(),
          "--json cannot hold the results of both JMH suites and scenarios: run them separately");
    }

    CompilerThreads.lowerPriority();
    if (!suites.isEmpty()) {
      final JmhSuite.Length length =
          options.isQuick() ? JmhSuite.Length.QUICK : JmhSuite.Length.FULL;
      final Path file =
          json == null ? Path.of(System.getProperty("java.io.tmpdir"), "jmh-result.json") : json;
      Termination.guard(() -> JmhSuite.run(suites, length, file));
    }
    final Map<String, Object> results = new LinkedHashMap<>();
    for (final NamedScenario each : scenarios) {
      results.put(each.name(), options.run(each.name(), each.title(), each.scenario()));
    }
    if (json != null && !scenarios.isEmpty()) {
      Json.write(json, scenarios.size() == 1 ? results.get(scenarios.get(0).name()) : results);
    }
    return 0;
  }

  private List<NamedScenario> scenarios() {
    final int port = options.port();
    final boolean quick = options.isQuick();
    return List.of(
        new NamedScenario(
            COMMIT,
            "Commit latency and throughput against the baseline (needs --processes)",
            new CommitScenario(port, quick, true, durable)),
        new NamedScenario(
            "baseline",
            "The same messages over plain Aeron, without a protocol",
            new CommitScenario(port, quick, false, false)),
        new NamedScenario(
            "own-core",
            "Commit latency while the leader spins on a core of its own",
            new OwnCoreScenario(port, quick ? 1 : 3, quick ? 1_000 : 15_000, quick ? 500 : 2_000)),
        new NamedScenario(
            "matching",
            "The exchange's matching with risk checks against exchange-core",
            new MatchingScenario(quick)),
        new NamedScenario(
            "reads",
            "Linearizable reads and lease reads against reads through the log",
            new ReadScenario(port, quick ? 1 : 5)),
        new NamedScenario(
            "fix",
            "Latency from an order to its execution report, through FIX and the native client",
            new FixScenario(port, quick ? 1 : 5, quick ? 500 : 27_000, quick ? 300 : 1_500)),
        new NamedScenario(
            "failover",
            "Client wait after the leader is killed, freezes, is stopped or transfers leadership",
            new FailoverScenario(port, quick ? 2 : 7, quick ? 2 : 5)),
        new NamedScenario(
            "loss",
            "Commit latency while 0.1% of the datagrams are lost, against Aeron Cluster",
            new LossScenario(port, quick)),
        new NamedScenario(
            "many-clients",
            "Throughput and the leader's CPU time with many idle or active sessions",
            new ManyClientsScenario(port, quick)),
        new NamedScenario(
            "follower",
            "Commit latency while one follower is slow or paused",
            new FollowerScenario(port, rate, quick ? 9 : 121)),
        new NamedScenario(
            "catch-up",
            "Catch-up speed against a plain Aeron stream",
            new CatchUpScenario(port, mibOr(512), rate, quick ? 1 : 3)),
        new NamedScenario(
            "membership",
            "Client wait for a membership change, and throughput while a new node catches up",
            new MembershipScenario(port, quick ? 3 : 20, mibOr(quick ? 32 : 1024), quick ? 0 : 15)),
        new NamedScenario(
            "snapshot",
            "Commit latency while a follower snapshots a large order book",
            new SnapshotScenario(port, orders, rate, quick ? 4 : 20)),
        new NamedScenario(
            "observe",
            "Commit latency and collections while Prometheus and the console watch",
            new ObserveScenario(port, quick ? 2 : 45, quick ? 2 : 22, quick ? 1 : 3)),
        new NamedScenario(
            "footprint",
            "Threads, memory, disk and idle CPU time of a node in each profile",
            new FootprintScenario(port, quick ? 2 : 15)),
        new NamedScenario(
            "recovery",
            "Journal recovery against reading the same files once",
            new RecoveryScenario(quick ? 1L << 26 : 1L << 30, quick ? 3 : 7)));
  }

  private void checkApplies(final String option, final String... benchmarks) {
    Arguments.check(
        spec,
        !spec.commandLine().getParseResult().hasMatchedOption(option)
            || Arrays.stream(benchmarks).anyMatch(names::contains),
        option + " applies only to " + String.join(", ", benchmarks));
  }

  private int mibOr(final int fallback) {
    return mib == null ? fallback : mib;
  }

  private void list() {
    final PrintWriter out = spec.commandLine().getOut();
    final String line = "  %-14s %s%n";
    if (JmhCommand.isAvailable()) {
      out.println("JMH suites:");
      for (final JmhSuite suite : JmhSuite.values()) {
        out.printf(line, Choice.word(suite), suite.description());
      }
    }
    out.println("Scenarios:");
    scenarios().forEach(each -> out.printf(line, each.name(), each.title()));
    out.println("Commands with their own options:");
    spec.subcommands()
        .forEach(
            (name, command) ->
                out.printf(line, name, command.getCommandSpec().usageMessage().description()[0]));
  }

  private JmhSuite suite(final String name) {
    for (final JmhSuite suite : JmhSuite.values()) {
      if (Choice.word(suite).equals(name)) {
        return suite;
      }
    }
    throw new ParameterException(
        spec.commandLine(), "unknown benchmark '" + name + "': run synod bench to list them");
  }
}
