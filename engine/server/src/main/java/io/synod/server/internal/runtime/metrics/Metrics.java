package io.synod.server.internal.runtime.metrics;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongSupplier;
import org.agrona.concurrent.status.AtomicCounter;

/**
 * The metrics registry of one node. Components count in their own plain fields and register a
 * source for each {@link Metric}, so counting costs the hot path no more than an increment. {@link
 * #publish} copies the sources to counters that other threads and processes can read.
 *
 * <p>The registry is deterministic. Only the node's thread may use it.
 */
public final class Metrics {
  /** The value of a series that does not exist at present. Readers do not get the series. */
  public static final long ABSENT = Long.MIN_VALUE;

  private record Series(String key, LongSupplier source, AtomicCounter counter) {}

  private final CountersFile counters;
  private final Map<String, LongSupplier> sources = new LinkedHashMap<>();
  private final List<Series> published = new ArrayList<>();

  /** Creates a registry that publishes nothing, for simulations and tests. */
  public Metrics() {
    this(null);
  }

  /** Creates a registry that publishes to a file. */
  public Metrics(final CountersFile counters) {
    this.counters = counters;
  }

  /** Registers the source of a metric without a label. The source must not allocate. */
  public void register(final Metric metric, final LongSupplier source) {
    register(metric.key(), source);
  }

  /** Registers the source of one series of a labelled metric. */
  public void register(final Metric metric, final String labelValue, final LongSupplier source) {
    register(metric.key(labelValue), source);
  }

  /** Registers the source of the series whose label value is named after the constant. */
  public void register(final Metric metric, final Enum<?> labelValue, final LongSupplier source) {
    register(metric.key(labelValue), source);
  }

  /** Registers the source of a series by its {@link Metric#key}. */
  public void register(final String key, final LongSupplier source) {
    if (sources.putIfAbsent(key, source) != null) {
      throw new IllegalStateException("the metric " + key + " is already registered");
    }
    if (counters != null) {
      published.add(new Series(key, source, counters.add(key)));
    }
  }

  /** Removes a series, such as that of a peer which has left the cluster. */
  public void unregister(final String key) {
    sources.remove(key);
    if (published.removeIf(series -> series.key.equals(key))) {
      counters.remove(key);
    }
  }

  /** Copies the current value of every source to its counter. Does not allocate. */
  public void publish() {
    for (int i = 0; i < published.size(); i++) {
      final Series series = published.get(i);
      series.counter.setRelease(series.source.getAsLong());
    }
  }

  /** Reads all sources now. The map is keyed by {@link Metric#key} in registration order. */
  public Map<String, Long> values() {
    final Map<String, Long> values = new LinkedHashMap<>();
    sources.forEach((key, source) -> values.put(key, source.getAsLong()));
    values.values().removeIf(value -> value == ABSENT);
    return values;
  }
}
