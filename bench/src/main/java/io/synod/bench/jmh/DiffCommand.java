package io.synod.bench.jmh;

import io.synod.bench.jmh.JmhResults.Score;
import io.synod.cli.Table;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/**
 * Runs {@code synod bench diff}, which compares two JMH result files and fails if a
 * host-independent cost has grown.
 */
@Command(
    name = "diff",
    description = {
      "Compares two JMH result files.",
      "Exits with 1 if, in every iteration, an operation allocates more than before (by 2%% and one"
          + " byte, after allowing for a slower run), or sends or journals 20%% more. Times are"
          + " compared by their confidence intervals but never fail, because they depend on the host."
    })
public final class DiffCommand implements Callable<Integer> {
  /** An occasional byte comes from a JVM buffer that grew. */
  private static final double ALLOCATION_SLACK_BYTES = 1;

  private static final double ALLOCATION_TOLERANCE = 1.02;

  /** Batching differs a little between runs. */
  private static final double COST_TOLERANCE = 1.2;

  /** Heartbeats are periodic, so a slower run has more of their bytes per command. */
  private static final double COST_SLACK_BYTES = 1;

  private static final double COST_SLACK_MESSAGES = 0.01;

  @Spec private CommandSpec spec;

  @Parameters(
      index = "0",
      paramLabel = "BEFORE",
      description = "A file written by --json, such as bench/baseline.json.")
  private Path before;

  @Parameters(index = "1", paramLabel = "AFTER", description = "The file of a later run.")
  private Path after;

  private final Table table = new Table("benchmark", "before", "after", "ratio", "time", "cost");
  private int failures;

  @Override
  public Integer call() {
    final PrintWriter out = spec.commandLine().getOut();
    final Map<String, JmhResults.Result> old = JmhResults.read(before);
    final Map<String, JmhResults.Result> now = JmhResults.read(after);
    final List<String> common = now.keySet().stream().filter(old::containsKey).toList();
    common.forEach(name -> compare(name, old.get(name), now.get(name)));
    out.print(table);
    out.printf(
        "%d benchmarks are in both files; %d costs grew or are missing%n", common.size(), failures);
    printUnmatched(out, before, old.keySet(), common);
    printUnmatched(out, after, now.keySet(), common);
    return failures > 0 || common.isEmpty() ? 1 : 0;
  }

  private void compare(
      final String name, final JmhResults.Result old, final JmhResults.Result now) {
    final double ratio = now.time().mean() / old.time().mean();
    table.row(
        name,
        format(old.time()),
        format(now.time()),
        "%.2f".formatted(ratio),
        verdict(old.time(), now.time()));
    if (old.allocated() != null) {
      // Background threads allocate at a fixed rate, which adds more to each slower operation.
      final double limit =
          ALLOCATION_TOLERANCE * Math.max(1, ratio) * old.allocated().mean()
              + ALLOCATION_SLACK_BYTES;
      compareCost("bytes allocated (-prof gc)", old.allocated(), now.allocated(), limit);
    }
    old.costs()
        .forEach(
            (cost, score) -> {
              final double slack =
                  cost.startsWith("bytes") ? COST_SLACK_BYTES : COST_SLACK_MESSAGES;
              compareCost(
                  cost, score, now.costs().get(cost), COST_TOLERANCE * score.mean() + slack);
            });
  }

  /** Uses the lowest iteration, because the confidence interval of three is far too wide. */
  private void compareCost(
      final String name, final Score old, final Score now, final double limit) {
    final String verdict = now == null ? "MISSING" : now.lowest() > limit ? "MORE" : "";
    failures += verdict.isEmpty() ? 0 : 1;
    table.row(
        "  " + name,
        "%.3f".formatted(old.mean()),
        now == null ? "?" : "%.3f".formatted(now.mean()),
        "",
        "",
        verdict);
  }

  /** Lists what was not compared, because it could hide a regression. */
  private static void printUnmatched(
      final PrintWriter out, final Path file, final Set<String> names, final List<String> common) {
    final List<String> unmatched = names.stream().filter(name -> !common.contains(name)).toList();
    if (!unmatched.isEmpty()) {
      final List<String> classes =
          unmatched.stream().map(name -> name.split("\\.", 2)[0]).distinct().toList();
      out.println(
          "only in " + file + ": " + unmatched.size() + " of " + String.join(", ", classes));
    }
  }

  /** Returns an empty string if the confidence intervals overlap. */
  private static String verdict(final Score old, final Score now) {
    final boolean isRate = old.unit() != null && old.unit().startsWith("ops");
    if (now.lowerBound() > old.upperBound()) {
      return isRate ? "faster" : "slower";
    }
    if (now.upperBound() < old.lowerBound()) {
      return isRate ? "slower" : "faster";
    }
    return "";
  }

  private static String format(final Score score) {
    return "%,.1f %s".formatted(score.mean(), score.unit());
  }
}
