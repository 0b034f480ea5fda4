package io.synod.cli.latency;

import io.synod.cli.FileProblem;
import io.synod.cli.UserException;
import io.synod.cli.latency.Plotter.Point;
import io.synod.server.internal.latency.LatencyEvent;
import io.synod.server.internal.latency.Stage;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.ServiceLoader;
import java.util.TreeMap;
import java.util.function.ToDoubleFunction;
import org.HdrHistogram.Histogram;

/**
 * Writes the files of {@code --plot}: PNG and SVG, or one of them if the name has that extension.
 */
final class LatencyPlots {
  private static final List<String> FORMATS = List.of(".png", ".svg");

  private final Plotter plotter;
  private final Path stem;
  private final List<String> formats;

  /** Fails early if there is no plotter or the files cannot be written. */
  LatencyPlots(final Path file) {
    plotter =
        ServiceLoader.load(Plotter.class)
            .findFirst()
            .orElseThrow(
                () ->
                    new UserException(
                        "--plot needs synod-bench, which this installation does not have: record"
                            + " with --hlog, and plot with latency compare in a source checkout"));
    final String name = file.getFileName().toString();
    final List<String> wanted = FORMATS.stream().filter(name::endsWith).toList();
    formats = wanted.isEmpty() ? FORMATS : wanted;
    stem =
        wanted.isEmpty()
            ? file
            : file.resolveSibling(name.substring(0, name.length() - wanted.get(0).length()));
    FileProblem.checkWritable("--plot", paths("-percentiles").get(0));
  }

  /** Plots the stages of commits and votes, and commit latency over time with the events. */
  List<Path> write(final LatencyRun run) throws IOException {
    final Map<String, Histogram> commits = curves(run, Stage.Side.LEADER);
    final Map<String, Histogram> votes = curves(run, Stage.Side.FOLLOWER);
    final List<Path> files = new ArrayList<>();
    if (!commits.isEmpty()) {
      commits.putAll(curves(run, Stage.Side.MACHINE));
      files.addAll(writePercentiles("-percentiles", "The stages of commits", commits));
      files.addAll(
          writeTimeline(
              "Commits over time, from " + run.startTime(),
              Map.of("commits", run.samples()),
              dots(run)));
    }
    if (!votes.isEmpty()) {
      files.addAll(writePercentiles("-votes", "The stages of followers' votes", votes));
    }
    return files;
  }

  List<Path> writePercentiles(
      final String suffix, final String title, final Map<String, Histogram> curves)
      throws IOException {
    for (final Path file : paths(suffix)) {
      plotter.percentiles(file, title, curves);
    }
    return paths(suffix);
  }

  /** Plots the p50, p99 and maximum of each run, measured from its own start. */
  List<Path> writeTimeline(
      final String title,
      final Map<String, List<LatencyRun.Sample>> runs,
      final Map<String, List<Point>> dots)
      throws IOException {
    final Map<String, List<Point>> lines = new LinkedHashMap<>();
    runs.forEach(
        (name, samples) -> {
          lines.put(name + ", p50", points(samples, LatencyRun.Sample::p50Us));
          lines.put(name + ", p99", points(samples, LatencyRun.Sample::p99Us));
          lines.put(name + ", max", points(samples, LatencyRun.Sample::maxUs));
        });
    for (final Path file : paths("-time")) {
      plotter.timeline(file, title, lines, dots);
    }
    return paths("-time");
  }

  private static List<Point> points(
      final List<LatencyRun.Sample> samples, final ToDoubleFunction<LatencyRun.Sample> latencyUs) {
    return samples.stream()
        .map(each -> new Point(each.second(), latencyUs.applyAsDouble(each)))
        .toList();
  }

  /** Stages that never took any time are left out. */
  private static Map<String, Histogram> curves(final LatencyRun run, final Stage.Side side) {
    final Map<String, Histogram> curves = new LinkedHashMap<>();
    for (final Stage stage : Stage.of(side)) {
      final Histogram histogram = run.cluster().get(stage);
      if (histogram != null && histogram.getMaxValue() > 0) {
        curves.put(stage.label(), histogram);
      }
    }
    return curves;
  }

  /** Keeps the longest event of each kind in each second, because a busy node has thousands. */
  private static Map<String, List<Point>> dots(final LatencyRun run) {
    final Map<LatencyEvent.Kind, Map<Long, Point>> longest = new EnumMap<>(LatencyEvent.Kind.class);
    for (final LatencyRun.NodeEvent nodeEvent : run.events()) {
      final LatencyEvent event = nodeEvent.event();
      final Point point = new Point(Math.max(0, run.secondOf(event)), (double) event.durationUs());
      longest
          .computeIfAbsent(event.kind(), kind -> new TreeMap<>())
          .merge((long) point.second(), point, (a, b) -> a.us() >= b.us() ? a : b);
    }
    final Map<String, List<Point>> dots = new LinkedHashMap<>();
    longest.forEach((kind, points) -> dots.put(kind.label(), List.copyOf(points.values())));
    return dots;
  }

  private List<Path> paths(final String suffix) {
    return formats.stream()
        .map(format -> stem.resolveSibling(stem.getFileName() + suffix + format))
        .toList();
  }
}
