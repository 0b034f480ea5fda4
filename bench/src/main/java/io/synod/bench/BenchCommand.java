package io.synod.bench;

import io.synod.bench.compare.CompareCommand;
import io.synod.bench.compare.HostCommand;
import io.synod.bench.compare.ResultsCommand;
import io.synod.bench.jmh.DiffCommand;
import io.synod.bench.jmh.JmhCommand;
import io.synod.bench.jmh.JmhSuite;
import io.synod.bench.jmh.JmhSummary;
import io.synod.cli.Arguments;
import io.synod.cli.Choice;
import io.synod.cli.FileProblem;
import io.synod.cli.Table;
import io.synod.cli.Termination;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.UsageMessageSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Runs {@code synod bench}, which lists the benchmarks or runs the named JMH suites. */
@Command(
    name = "bench",
    subcommands = {
      CompareCommand.class,
      ResultsCommand.class,
      HostCommand.class,
      JmhCommand.class,
      DiffCommand.class
    },
    description = "Lists the benchmarks, or runs the named JMH suites.")
public final class BenchCommand implements Callable<Integer> {
  private static final String ALL = "all";

  @Spec private CommandSpec spec;

  @Parameters(
      paramLabel = "SUITE",
      arity = "0..*",
      description = "JMH suites from the list that synod bench prints, or all.")
  private List<String> names = new ArrayList<>();

  @Option(names = "--quick", description = "Run a short version. Its results are not reliable.")
  private boolean quick;

  @Option(
      names = "--smoke",
      description =
          "Run each benchmark for a moment, only to check that it does the work that it names.")
  private boolean smoke;

  @Option(
      names = "--json",
      paramLabel = "FILE",
      description =
          "Write JMH's results to this file, and the plots and histograms beside it (default:"
              + " jmh-result.json in the temporary directory).")
  private Path json = Path.of(System.getProperty("java.io.tmpdir"), "jmh-result.json");

  @Override
  public Integer call() throws Exception {
    if (names.isEmpty()) {
      list();
      return 0;
    }
    Arguments.check(
        spec,
        JmhCommand.isAvailable(),
        "'%s' is not a command: run synod bench to list them. As for JMH suites, %s"
            .formatted(names.get(0), JmhCommand.MISSING));
    final List<JmhSuite> suites =
        names.contains(ALL) ? List.of(JmhSuite.values()) : names.stream().map(this::suite).toList();
    FileProblem.checkWritable("--json", json);
    final JmhSuite.Length length =
        smoke ? JmhSuite.Length.SMOKE : quick ? JmhSuite.Length.QUICK : JmhSuite.Length.FULL;
    final PrintWriter out = spec.commandLine().getOut();
    final int count = Termination.guard(() -> JmhSuite.run(suites, length, json, out));
    out.println(count + " benchmarks passed the checks of their work");
    summarise(out);
    return 0;
  }

  private void summarise(final PrintWriter out) throws IOException {
    final JmhSummary summary = JmhSummary.read(json);
    out.printf("%n%s%n", summary.table());
    if (quick || smoke) {
      out.println("This run was too short for reliable results.");
    }
    final List<Path> files = summary.writeLatencies(out);
    out.println("Files:");
    out.println("  " + json);
    files.forEach(file -> out.println("  " + file));
  }

  private void list() {
    final PrintWriter out = spec.commandLine().getOut();
    final Table table = Table.labelled(15);
    if (JmhCommand.isAvailable()) {
      out.println("JMH suites:");
      for (final JmhSuite suite : JmhSuite.values()) {
        out.println(table.line("  " + Choice.word(suite), suite.description()));
      }
    }
    out.println("Commands:");
    for (final CommandLine command : spec.subcommands().values()) {
      final UsageMessageSpec usage = command.getCommandSpec().usageMessage();
      if (!usage.hidden()) {
        out.println(table.line("  " + command.getCommandName(), usage.description()[0]));
      }
    }
  }

  private JmhSuite suite(final String name) {
    final String problem = "unknown benchmark '" + name + "': run synod bench to list them";
    return JmhSuite.named(name)
        .orElseThrow(() -> new ParameterException(spec.commandLine(), problem));
  }
}
