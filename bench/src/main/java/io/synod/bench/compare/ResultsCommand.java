package io.synod.bench.compare;

import io.synod.bench.jmh.JmhCommand;
import io.synod.bench.jmh.JmhSuite;
import io.synod.bench.jmh.JmhSummary;
import io.synod.bench.report.Fonts;
import io.synod.bench.report.HostInfo;
import io.synod.bench.report.Report;
import io.synod.cli.Arguments;
import io.synod.cli.Choice;
import io.synod.cli.Termination;
import io.synod.cli.UserException;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** Runs {@code synod bench results}, which measures every {@link Study} for the results page. */
@Command(
    name = "results",
    description = {
      "Regenerates the project's results page, its plots and the README's figures.",
      "Run it at the top of a Git checkout without changes. It takes over two hours. After an"
          + " interruption, run it again: it keeps the trials of the same commit and machine. It"
          + " needs 10 GiB of memory, iproute2, and root or user namespaces."
    })
public final class ResultsCommand implements Callable<Integer> {
  private static final String NAME = "results";
  private static final List<String> SHARED_CONDITIONS =
      List.of(
          "disk",
          "Aeron",
          "MTU",
          "collector",
          "Aeron Cluster's threads",
          "Aeron Cluster's idle strategy",
          "idle strategy of the other systems");

  @Spec private CommandSpec spec;

  @Option(
      names = "--out",
      paramLabel = "DIR",
      defaultValue = "build/results",
      description =
          "Directory for the saved trials and the report of each comparison (default: ${DEFAULT-VALUE}).")
  private Path output;

  @Option(
      names = "--quick",
      description =
          "Run every trial for a moment, to check this host. The page stays in --out, and an interrupted run starts again.")
  private boolean quick;

  @Option(
      names = "--port",
      paramLabel = "N",
      defaultValue = "9000",
      description = "First port (default: ${DEFAULT-VALUE}).")
  private int port;

  private final Checkout checkout = new Checkout(Path.of("").toAbsolutePath());

  @Override
  public Integer call() throws Exception {
    Arguments.check(
        spec,
        JmhCommand.isAvailable(),
        "the results include a JMH suite, but " + JmhCommand.MISSING);
    if (!Fonts.ARE_AVAILABLE) {
      throw new UserException(Fonts.MISSING);
    }
    final String commit = quick ? null : checkout.commit();
    final Path directory = output.resolve(quick ? "quick" : commit + "-" + machineId());
    Arguments.createDirectory("--out", directory);

    final Path saved = directory.resolve("trials");
    final Map<Study, CompareCommand> commands =
        prepare(directory, quick ? null : Files.createDirectories(saved));
    final Map<Study, Results> studies = compare(commands);
    final JmhSummary jmh = Termination.guard(() -> runJmh(directory.resolve("commit.json")));
    final Report report = new Report(NAME, "Benchmark results", directory, out());
    report.condition("commit", quick ? "unknown; --quick: the results are not reliable" : commit);
    final Map<String, Object> conditions = commands.get(Study.DEFAULTS).conditions();
    SHARED_CONDITIONS.forEach(name -> report.condition(name, conditions.get(name)));
    new ResultsPage(studies, report).write(jmh, TrialRunner.aborted(saved));
    report.save();
    final String figures = ReadmeFigures.of(studies, jmh);
    out().println(figures);
    if (!quick) {
      checkout.install(directory.resolve(NAME + ".md"), figures);
      out().println("replaced bench/results.md, bench/plots and the figures in README.md");
    }
    return 0;
  }

  /** Checks all comparisons before the first one starts. */
  private Map<Study, CompareCommand> prepare(final Path directory, final Path saved)
      throws IOException, InterruptedException {
    final Map<Study, CompareCommand> commands = new EnumMap<>(Study.class);
    long estimatedMs = 0;
    for (final Study study : Study.values()) {
      final CompareCommand command = new CompareCommand(saved);
      final List<String> arguments = new ArrayList<>(study.arguments(quick));
      arguments.add("--port=" + port);
      arguments.add("--out=" + directory.resolve(Choice.word(study)));
      Choice.register(new CommandLine(command))
          .setOut(out())
          .parseArgs(arguments.toArray(String[]::new));
      estimatedMs += command.prepare().estimatedMs();
      commands.put(study, command);
    }
    out()
        .printf(
            "%d comparisons take about %d min in all. Their files are in %s%n",
            commands.size(), TimeUnit.MILLISECONDS.toMinutes(estimatedMs), directory);
    return commands;
  }

  private Map<Study, Results> compare(final Map<Study, CompareCommand> commands) throws Exception {
    final Map<Study, Results> studies = new EnumMap<>(Study.class);
    for (final Map.Entry<Study, CompareCommand> entry : commands.entrySet()) {
      out().printf("%n%d of %d: %s%n", studies.size() + 1, commands.size(), entry.getKey().title);
      studies.put(entry.getKey(), entry.getValue().compare());
    }
    final List<String> failures =
        studies.values().stream()
            .filter(each -> !each.isComplete())
            .flatMap(each -> each.failures().stream())
            .toList();
    if (!failures.isEmpty()) {
      throw new UserException(
          "these trials have failed, and another run repeats them: " + String.join("; ", failures));
    }
    return studies;
  }

  private JmhSummary runJmh(final Path json) throws IOException {
    if (quick || !Files.exists(json)) {
      final Path partial = json.resolveSibling("commit.partial");
      JmhSuite.run(
          List.of(JmhSuite.COMMIT),
          quick ? JmhSuite.Length.QUICK : JmhSuite.Length.FULL,
          partial,
          out());
      Files.move(partial, json, StandardCopyOption.ATOMIC_MOVE);
    }
    return JmhSummary.read(json);
  }

  /** Returns a name that differs if the hardware, the kernel or the JDK does. */
  private static String machineId() {
    final Map<String, Object> facts = HostInfo.describe();
    facts.remove("time");
    return Integer.toHexString(facts.toString().hashCode());
  }

  private PrintWriter out() {
    return spec.commandLine().getOut();
  }
}
