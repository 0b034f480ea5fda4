package io.synod.bench.jmh;

import com.google.gson.annotations.SerializedName;
import io.synod.cli.FileProblem;
import io.synod.cli.Json;
import io.synod.cli.UserException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.TreeMap;

/** Reads the parts of JMH's JSON output that {@link DiffCommand} compares. */
final class JmhResults {
  private static final String ALLOCATED = "gc.alloc.rate.norm";

  /** One benchmark in one mode. */
  private static final class Run {
    private String benchmark;
    private String mode;
    private Map<String, String> params;
    private Score primaryMetric;
    private Map<String, Score> secondaryMetrics;
  }

  /**
   * A mean with its 99.9% confidence interval. The bounds are NaN if there was only one iteration.
   */
  static final class Score {
    @SerializedName("score")
    private double mean;

    private double[] scoreConfidence;
    private double[][] rawData;
    private String scoreUnit;

    double mean() {
      return mean;
    }

    double lowerBound() {
      return bound(0);
    }

    double upperBound() {
      return bound(1);
    }

    /** Returns the lowest value of all iterations. */
    double lowest() {
      return rawData == null
          ? mean
          : Arrays.stream(rawData).flatMapToDouble(Arrays::stream).min().orElse(mean);
    }

    String unit() {
      return scoreUnit;
    }

    private double bound(final int index) {
      return scoreConfidence == null || !Double.isFinite(scoreConfidence[index])
          ? mean
          : scoreConfidence[index];
    }
  }

  /**
   * The results of one benchmark.
   *
   * @param time the primary score, which is a time per operation or a rate.
   * @param allocated the bytes allocated per operation, or null if they were not measured.
   * @param costs the messages and bytes per operation by name, or empty if the benchmark runs no
   *     nodes.
   */
  record Result(Score time, Score allocated, Map<String, Score> costs) {
    private static Result of(final Run run) {
      final Map<String, Score> costs = new TreeMap<>();
      if (run.secondaryMetrics == null) {
        return new Result(run.primaryMetric, null, costs);
      }
      run.secondaryMetrics.forEach(
          (name, score) -> {
            if (name.startsWith(CostProfiler.PREFIX)) {
              costs.put(name.substring(CostProfiler.PREFIX.length()), score);
            }
          });
      // In sample mode JMH itself allocates, and more so if the times vary widely.
      final Score allocated =
          "sample".equals(run.mode) ? null : run.secondaryMetrics.get(ALLOCATED);
      return new Result(run.primaryMetric, allocated, costs);
    }
  }

  private JmhResults() {}

  /**
   * Reads a file, and returns its results keyed by benchmark, parameters and mode.
   *
   * @throws UserException if the file cannot be read or is not a JMH result file.
   */
  static Map<String, Result> read(final Path file) {
    final Run[] runs;
    try {
      runs = Json.read(file, Run[].class);
    } catch (final IOException e) {
      throw new UserException(file + " cannot be read: " + FileProblem.describe(e), e);
    } catch (final RuntimeException e) {
      throw notJmh(file, e);
    }
    final Map<String, Result> results = new LinkedHashMap<>();
    for (final Run run : runs == null ? new Run[0] : runs) {
      if (run == null || run.benchmark == null || run.primaryMetric == null) {
        throw notJmh(file, null);
      }
      final String name = run.benchmark.replaceFirst("^.*\\.(\\w+\\.\\w+)$", "$1");
      final String parameters = run.params == null ? "" : " " + new TreeMap<>(run.params);
      results.put(
          name + parameters + ("avgt".equals(run.mode) ? "" : " " + run.mode), Result.of(run));
    }
    return results;
  }

  private static UserException notJmh(final Path file, final Throwable cause) {
    return new UserException(
        file + " is not a JMH result file: create one with synod bench NAME --json FILE", cause);
  }
}
