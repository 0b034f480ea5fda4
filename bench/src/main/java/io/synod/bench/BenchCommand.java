package io.synod.bench;

import io.synod.bench.compare.AgentCommand;
import io.synod.bench.compare.CompareCommand;
import io.synod.bench.jmh.DiffCommand;
import io.synod.bench.jmh.JmhCommand;
import io.synod.bench.jmh.JmhSuite;
import io.synod.bench.jmh.MatchingScenario;
import io.synod.bench.run.Scenario;
import io.synod.bench.run.ScenarioOptions;
import io.synod.bench.scenario.ColdStartCommand;
import io.synod.bench.scenario.FailoverScenario;
import io.synod.bench.scenario.FixScenario;
import io.synod.bench.scenario.LossScenario;
import io.synod.bench.scenario.ManyClientsScenario;
import io.synod.cli.internal.Arguments;
import io.synod.cli.internal.Choice;
import io.synod.cli.internal.CompilerThreads;
import io.synod.cli.internal.FileProblem;
import io.synod.cli.internal.Json;
import io.synod.cli.internal.Termination;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.ArrayList;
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
      ColdStartCommand.class,
      JmhCommand.class,
      DiffCommand.class
    },
    description = "Lists the benchmarks, or runs the named ones.")
public final class BenchCommand implements Callable<Integer> {
  private static final String ALL = "all";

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
    final List<NamedScenario> scenarios =
        scenarios().stream().filter(each -> names.contains(each.name())).toList();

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
            "matching",
            "The exchange's matching with risk checks against exchange-core",
            new MatchingScenario(quick)),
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
            new ManyClientsScenario(port, quick)));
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
