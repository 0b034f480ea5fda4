package io.synod.cli.latency;

import io.synod.cli.FileProblem;
import io.synod.cli.UserException;
import io.synod.server.internal.latency.Stage;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.HdrHistogram.EncodableHistogram;
import org.HdrHistogram.Histogram;
import org.HdrHistogram.HistogramLogReader;

/**
 * A run that was read from an interval log.
 *
 * @param stages the durations of all intervals in nanoseconds, by label, with commits first.
 * @param samples the intervals by label.
 */
record RecordedRun(
    String name, Map<String, Histogram> stages, Map<String, List<LatencyRun.Sample>> samples) {
  private static final int DIGITS = 3;

  /**
   * Reads an interval log, or the cluster's log in a directory.
   *
   * @throws UserException if the log cannot be read or holds no commits.
   */
  static RecordedRun read(final Path place) {
    final Path file = Files.isDirectory(place) ? place.resolve(IntervalFiles.CLUSTER) : place;
    FileProblem.checkReadable("run", file);
    final Map<String, Histogram> found = new TreeMap<>();
    final Map<String, List<LatencyRun.Sample>> samples = new TreeMap<>();
    long firstMs = 0;
    try (InputStream input = Files.newInputStream(file);
        HistogramLogReader reader = new HistogramLogReader(input)) {
      for (EncodableHistogram next = reader.nextIntervalHistogram();
          next != null;
          next = reader.nextIntervalHistogram()) {
        if (next instanceof Histogram histogram) {
          final String stage = next.getTag() == null ? Stage.COMMIT.label() : next.getTag();
          found.computeIfAbsent(stage, tag -> new Histogram(DIGITS)).add(histogram);
          // Use the nodes' clock. The log's start time comes from the recording host.
          if (firstMs == 0) {
            firstMs = next.getStartTimeStamp();
          }
          samples
              .computeIfAbsent(stage, tag -> new ArrayList<>())
              .add(
                  LatencyRun.Sample.of(
                      Math.max(firstMs, next.getStartTimeStamp()),
                      next.getEndTimeStamp(),
                      firstMs,
                      histogram));
        }
      }
    } catch (final IOException e) {
      throw new UserException(file + " cannot be read: " + FileProblem.describe(e), e);
    } catch (final RuntimeException e) {
      throw new UserException(file + " is not an HdrHistogram interval log: " + e.getMessage(), e);
    }
    if (Set.of(Stage.MACHINE_PAUSE.label()).containsAll(found.keySet())) {
      throw new UserException(
          file + " contains no commits: record while the cluster is under load");
    }
    final Map<String, Histogram> ordered = new LinkedHashMap<>();
    for (final Stage stage : Stage.values()) {
      if (found.containsKey(stage.label())) {
        ordered.put(stage.label(), found.remove(stage.label()));
      }
    }
    ordered.putAll(found);
    return new RecordedRun(place.toString(), ordered, samples);
  }
}
