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
import org.HdrHistogram.Histogram;

/** Reads the parts of JMH's JSON output that {@link DiffCommand} and {@link JmhSummary} use. */
final class JmhResults {
  private static final String SAMPLE = "sample";
  private static final String ALLOCATED = "gc.alloc.rate.norm";
  private static final int HISTOGRAM_DIGITS = 3;

  /** One benchmark in one mode. */
  private static final class Run {
    private String benchmark;
    private String mode;
    private Map<String, String> params = Map.of();
    private Score primaryMetric;
    private Map<String, Score> secondaryMetrics = Map.of();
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
    private Map<String, Double> scorePercentiles;

    /** For each fork and iteration, the pairs of a sampled time and its count. */
    private double[][][][] rawDataHistogram;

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

    double meanNs() {
      return mean * nsPerUnit();
    }

    /** Returns one of the percentiles that JMH computes, such as 99.9. */
    double percentileNs(final double percentile) {
      return scorePercentiles.get(Double.toString(percentile)) * nsPerUnit();
    }

    boolean hasSamples() {
      return rawDataHistogram != null;
    }

    /** Returns the samples of all forks and iterations in nanoseconds. */
    Histogram samples() {
      final Histogram samples = new Histogram(HISTOGRAM_DIGITS);
      Arrays.stream(rawDataHistogram)
          .flatMap(Arrays::stream)
          .flatMap(Arrays::stream)
          .forEach(
              pair ->
                  samples.recordValueWithCount(Math.round(pair[0] * nsPerUnit()), (long) pair[1]));
      return samples;
    }

    private double nsPerUnit() {
      return switch (scoreUnit) {
        case "ns/op" -> 1;
        case "us/op" -> 1e3;
        case "ms/op" -> 1e6;
        default -> throw new UserException("a JMH result has the unsupported unit " + scoreUnit);
      };
    }

    private double bound(final int index) {
      return scoreConfidence == null || !Double.isFinite(scoreConfidence[index])
          ? mean
          : scoreConfidence[index];
    }
  }

  /**
   * The results of one benchmark in one mode.
   *
   * @param benchmark the simple name of the class, a dot and the name of the method.
   * @param time the primary score, which is a time per operation or a rate.
   * @param allocated the bytes allocated per operation, or null if they were not measured.
   * @param costs the messages and bytes per operation by name, or empty if the benchmark runs no
   *     nodes.
   */
  record Result(
      String benchmark,
      Map<String, String> parameters,
      String mode,
      Score time,
      Score allocated,
      Map<String, Score> costs) {
    private static Result of(final Run run) {
      final Map<String, Score> costs = new TreeMap<>();
      run.secondaryMetrics.forEach(
          (name, score) -> {
            if (name.startsWith(CostProfiler.PREFIX)) {
              costs.put(name.substring(CostProfiler.PREFIX.length()), score);
            }
          });
      // In sample mode JMH itself allocates, and more so if the times vary widely.
      final Score allocated = SAMPLE.equals(run.mode) ? null : run.secondaryMetrics.get(ALLOCATED);
      return new Result(
          shortName(run.benchmark),
          new TreeMap<>(run.params),
          run.mode,
          run.primaryMetric,
          allocated,
          costs);
    }

    boolean isSampled() {
      return SAMPLE.equals(mode);
    }

    private String key() {
      return benchmark
          + (parameters.isEmpty() ? "" : " " + parameters)
          + ("avgt".equals(mode) ? "" : " " + mode);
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
      final Result result = Result.of(run);
      results.put(result.key(), result);
    }
    return results;
  }

  /** Removes the package from the name of a benchmark. */
  static String shortName(final String benchmark) {
    return benchmark.replaceFirst("^.*\\.(\\w+\\.\\w+)$", "$1");
  }

  private static UserException notJmh(final Path file, final Throwable cause) {
    return new UserException(
        file + " is not a JMH result file: create one with synod bench NAME --json FILE", cause);
  }
}
