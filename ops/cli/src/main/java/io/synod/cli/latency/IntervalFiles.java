package io.synod.cli.latency;

import io.synod.cli.FileProblem;
import io.synod.cli.UserException;
import io.synod.server.internal.latency.Stage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.EnumMap;
import java.util.Map;
import java.util.TreeMap;
import org.HdrHistogram.Histogram;
import org.HdrHistogram.HistogramLogWriter;

/**
 * Writes one HdrHistogram interval log per node and one for the cluster. Commits have no tag, so
 * that tools show them by default. Other stages are tagged with their label, and events are
 * comments.
 */
final class IntervalFiles implements AutoCloseable {
  /** The log of all nodes. */
  static final String CLUSTER = "cluster.hlog";

  private final Path directory;
  private final long startMs;
  private final Map<String, HistogramLogWriter> writers = new TreeMap<>();

  IntervalFiles(final Path directory, final long startMs) {
    this.directory = directory;
    this.startMs = startMs;
    if (Files.exists(directory.resolve(CLUSTER))) {
      throw new UserException(
          "--hlog=" + directory + " contains an earlier run: use another directory, or delete it");
    }
    try {
      Files.createDirectories(directory);
    } catch (final IOException e) {
      throw new UserException(
          "--hlog=" + directory + " cannot be created: " + FileProblem.describe(e), e);
    }
    writer(CLUSTER);
  }

  void add(final Collection<NodeInterval> intervals) {
    final Map<Stage, Histogram> cluster = new EnumMap<>(Stage.class);
    long beginMs = Long.MAX_VALUE;
    long endMs = 0;
    for (final NodeInterval interval : intervals) {
      final HistogramLogWriter writer = writer("node-" + interval.node() + ".hlog");
      write(writer, interval.stages(), interval.startMs(), interval.endMs());
      interval
          .latencyEvents()
          .forEach(
              event -> {
                final String text =
                    StageTable.describe(new LatencyRun.NodeEvent(interval.node(), event));
                writer.outputComment(" " + text);
                writer(CLUSTER).outputComment(" " + text);
              });
      LatencyRun.add(interval.stages(), cluster);
      beginMs = Math.min(beginMs, interval.startMs());
      endMs = Math.max(endMs, interval.endMs());
    }
    write(writer(CLUSTER), cluster, beginMs, endMs);
  }

  @Override
  public void close() {
    writers.values().forEach(HistogramLogWriter::close);
  }

  private static void write(
      final HistogramLogWriter writer,
      final Map<Stage, Histogram> stages,
      final long beginMs,
      final long endMs) {
    stages.forEach(
        (stage, histogram) -> {
          histogram.setTag(stage == Stage.COMMIT ? null : stage.label());
          histogram.setStartTimeStamp(beginMs);
          histogram.setEndTimeStamp(endMs);
          writer.outputIntervalHistogram(histogram);
        });
  }

  private HistogramLogWriter writer(final String name) {
    return writers.computeIfAbsent(
        name,
        file -> {
          try {
            final HistogramLogWriter writer =
                new HistogramLogWriter(directory.resolve(file).toFile());
            writer.outputComment(
                "[Synod: nanoseconds; whole commits have no tag, their stages have one]");
            writer.outputLogFormatVersion();
            writer.outputStartTime(startMs);
            writer.outputBaseTime(startMs);
            writer.setBaseTime(startMs);
            writer.outputLegend();
            return writer;
          } catch (final IOException e) {
            throw new UserException(
                "--hlog=" + directory + " cannot be written: " + FileProblem.describe(e), e);
          }
        });
  }
}
