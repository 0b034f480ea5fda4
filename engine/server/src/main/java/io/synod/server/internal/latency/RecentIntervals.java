package io.synod.server.internal.latency;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.HdrHistogram.Histogram;

/**
 * A ring of the most recent {@link LatencyInterval}s. It stores them as numbers, because objects
 * that live for minutes would be copied by every young collection. It is not thread-safe.
 */
final class RecentIntervals {
  static final int CAPACITY = 120;

  private static final Stage[] STAGES = Stage.values();
  private static final double[] PERCENTILES = {50, 90, 99, 99.9};

  /** The count, the mean, the percentiles and the maximum. */
  private static final int FIELDS = PERCENTILES.length + 3;

  private final long[] timesMs = new long[CAPACITY];
  private final long[] fields = new long[CAPACITY * STAGES.length * FIELDS];
  private long added;
  private long lastMs;

  /** Summarises one histogram for each stage, in place of the oldest interval. */
  void add(final long nowMs, final Histogram[] histograms) {
    final int slot = (int) (added++ % CAPACITY);
    lastMs = Math.max(lastMs + 1, nowMs);
    timesMs[slot] = lastMs;
    for (final Stage stage : STAGES) {
      final Histogram histogram = histograms[stage.ordinal()];
      int at = at(slot, stage);
      fields[at++] = histogram.getTotalCount();
      if (histogram.getTotalCount() > 0) {
        fields[at++] = Math.round(histogram.getMean());
        for (final double percentile : PERCENTILES) {
          fields[at++] = histogram.getValueAtPercentile(percentile);
        }
        fields[at] = histogram.getMaxValue();
      }
    }
  }

  /** Returns the retained intervals that ended after the given time, the oldest first. */
  List<LatencyInterval> after(final long timeMs) {
    final List<LatencyInterval> intervals = new ArrayList<>();
    for (long i = Math.max(0, added - CAPACITY); i < added; i++) {
      final int slot = (int) (i % CAPACITY);
      if (timesMs[slot] > timeMs) {
        intervals.add(new LatencyInterval(timesMs[slot], summaries(slot)));
      }
    }
    return intervals;
  }

  private Map<String, LatencyInterval.Summary> summaries(final int slot) {
    final Map<String, LatencyInterval.Summary> summaries = new LinkedHashMap<>();
    for (final Stage stage : STAGES) {
      final int at = at(slot, stage);
      if (fields[at] > 0) {
        summaries.put(
            stage.label(),
            new LatencyInterval.Summary(
                fields[at],
                fields[at + 1],
                fields[at + 2],
                fields[at + 3],
                fields[at + 4],
                fields[at + 5],
                fields[at + 6]));
      }
    }
    return summaries;
  }

  private static int at(final int slot, final Stage stage) {
    return (slot * STAGES.length + stage.ordinal()) * FIELDS;
  }
}
