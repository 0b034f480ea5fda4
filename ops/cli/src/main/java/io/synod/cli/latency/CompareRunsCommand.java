package io.synod.cli.latency;

import static io.synod.cli.Table.left;
import static io.synod.cli.Table.right;

import io.synod.cli.Arguments;
import io.synod.cli.Durations;
import io.synod.cli.Json;
import io.synod.cli.Table;
import io.synod.cli.UserException;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import org.HdrHistogram.Histogram;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code synod latency compare}: compares two recorded runs. */
@Command(
    name = "compare",
    description = "Compares two runs that were recorded with latency --hlog.")
final class CompareRunsCommand implements Callable<Integer> {
  private static final String COMMIT = "commit";
  private static final double[] PERCENTILES = {50, 99, 99.9, 100};
  private static final String[] LABELS = {"p50", "p99", "p99.9", "max"};

  @Spec private CommandSpec spec;

  @Parameters(
      index = "0",
      paramLabel = "A",
      description = "An --hlog directory, or one HdrHistogram interval log.")
  private Path first;

  @Parameters(index = "1", paramLabel = "B", description = "The run to compare it with.")
  private Path second;

  @Option(names = "--json", description = "Print the results as JSON.")
  private boolean json;

  @Option(
      names = "--stage",
      paramLabel = "NAME",
      description = "The stage to plot (default: " + COMMIT + ").")
  private String stage;

  @Option(
      names = "--plot",
      paramLabel = "FILE",
      description = "Plot both runs in FILE-percentiles and FILE-time, as PNG and SVG.")
  private Path plot;

  @Override
  public Integer call() throws IOException {
    Arguments.check(spec, stage == null || plot != null, "--stage needs --plot");
    if (stage == null) {
      stage = COMMIT;
    }
    final LatencyPlots plots = plot == null ? null : new LatencyPlots(plot);
    final RecordedRun a = RecordedRun.read(first);
    final RecordedRun b = RecordedRun.read(second);
    final PrintWriter out = spec.commandLine().getOut();
    if (json) {
      final Map<String, Object> fields = new LinkedHashMap<>();
      fields.put("a", StageResults.of(a.stages()));
      fields.put("b", StageResults.of(b.stages()));
      out.print(Json.text(fields));
    } else {
      out.print(table(a, b));
    }
    if (plots != null) {
      final Map<String, Histogram> curves = new LinkedHashMap<>();
      curves.put("A: " + a.name(), histogram(a));
      curves.put("B: " + b.name(), histogram(b));
      final List<Path> files =
          new ArrayList<>(plots.writePercentiles("-percentiles", stage + ": two runs", curves));
      final Map<String, List<LatencyRun.Sample>> samples = new LinkedHashMap<>();
      samples.put("A", a.samples().get(stage));
      samples.put("B", b.samples().get(stage));
      files.addAll(plots.writeTimeline(stage + ": two runs over time", samples, Map.of()));
      if (!json) {
        files.forEach(file -> out.println("written  " + file));
      }
    }
    return 0;
  }

  private Histogram histogram(final RecordedRun run) {
    final Histogram histogram = run.stages().get(stage);
    if (histogram == null) {
      throw new UserException(
          "--stage=" + stage + " is not in " + run.name() + ", which has " + run.stages().keySet());
    }
    return histogram;
  }

  static String table(final RecordedRun a, final RecordedRun b) {
    final List<Table.Column> columns = new ArrayList<>(List.of(left("", 20)));
    for (final String label : LABELS) {
      columns.addAll(List.of(right(label + " A", 9), right("B", 9), right("B/A", 7)));
    }
    final Table table = new Table(columns.toArray(Table.Column[]::new));
    final Set<String> names = new LinkedHashSet<>(a.stages().keySet());
    names.addAll(b.stages().keySet());
    for (final String name : names) {
      final Histogram ofA = a.stages().get(name);
      final Histogram ofB = b.stages().get(name);
      if (ofA == null || ofB == null) {
        table.note(name, "only in " + (ofB == null ? "A" : "B"));
      } else {
        table.row(row(name, ofA, ofB));
      }
    }
    return String.format("A  %s%nB  %s%n%n%s", a.name(), b.name(), table);
  }

  private static List<String> row(final String name, final Histogram a, final Histogram b) {
    final List<String> row = new ArrayList<>(List.of(name));
    for (final double percentile : PERCENTILES) {
      final long ofA = a.getValueAtPercentile(percentile);
      final long ofB = b.getValueAtPercentile(percentile);
      row.add(Durations.format(ofA / 1e3));
      row.add(Durations.format(ofB / 1e3));
      row.add(ofA == 0 ? "-" : String.format(Locale.ROOT, "%.2f", (double) ofB / ofA));
    }
    return row;
  }
}
