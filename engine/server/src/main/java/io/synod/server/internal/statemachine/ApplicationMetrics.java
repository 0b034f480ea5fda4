package io.synod.server.internal.statemachine;

import io.synod.api.MetricRegistry;
import io.synod.api.StateMachine;
import io.synod.server.internal.runtime.metrics.Metric;
import io.synod.server.internal.runtime.metrics.Metrics;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.regex.Pattern;

/**
 * Validates and holds the metrics of a state machine, on a node, in the simulator and in the test
 * harness. The state machine writes a value from one thread at a time, which is a worker's during a
 * snapshot. Any thread may read.
 */
public final class ApplicationMetrics implements MetricRegistry {
  private static final Pattern NAME = Pattern.compile("[a-z][a-z0-9_]{0,99}");
  private static final Pattern RESERVED_PREFIX = Pattern.compile("^(synod|jvm|process)_");
  private static final Pattern RESERVED_SUFFIX =
      Pattern.compile("_(total|count|sum|bucket|created|info)$");
  private static final Pattern LABEL = Pattern.compile("[a-z][a-z0-9_]{0,63}");
  private static final Pattern LABEL_VALUE = Pattern.compile("[A-Za-z0-9_.:/-]{1,64}");

  private record Family(String name, String help, String label) {}

  /** The key is the name that Prometheus's data model gives a family, which must be unique. */
  private final Map<String, Family> families = new HashMap<>();

  private final Map<String, AtomicLong> series = new LinkedHashMap<>();
  private boolean isFrozen;

  private ApplicationMetrics() {}

  /**
   * Calls {@link StateMachine#registerMetrics}.
   *
   * @throws IllegalArgumentException if the state machine registers an invalid metric.
   */
  public static ApplicationMetrics of(final StateMachine machine) {
    final ApplicationMetrics metrics = new ApplicationMetrics();
    UserCode.registerMetrics(machine, metrics);
    metrics.isFrozen = true;
    return metrics;
  }

  @Override
  public Counter counter(
      final String name, final String help, final String label, final String labelValue) {
    require(name.endsWith(Metric.COUNTER_SUFFIX), name, "the name of a counter must end in _total");
    final AtomicLong value = add(new Family(name, help, label), true, labelValue);
    return amount -> value.setOpaque(value.getPlain() + Math.max(0, amount));
  }

  @Override
  public Gauge gauge(
      final String name, final String help, final String label, final String labelValue) {
    return add(new Family(name, help, label), false, labelValue)::setOpaque;
  }

  /** Registers every series with a node's registry. */
  public void registerWith(final Metrics metrics) {
    series.forEach((key, value) -> metrics.register(key, value::getOpaque));
  }

  /** Returns the help text of each metric by name. */
  public Map<String, String> help() {
    final Map<String, String> help = new HashMap<>();
    families.values().forEach(family -> help.put(family.name(), family.help()));
    return help;
  }

  private AtomicLong add(final Family family, final boolean isCounter, final String labelValue) {
    final String name = family.name();
    if (isFrozen) {
      throw new IllegalStateException(
          "the metric " + name + " must be created in StateMachine.registerMetrics");
    }
    require(
        NAME.matcher(name).matches(),
        name,
        "use at most 100 lower-case letters, digits and underscores, and start with a letter");
    require(
        !RESERVED_PREFIX.matcher(name).find(),
        name,
        "synod_, jvm_ and process_ are reserved; start with the name of your application");
    final String exported = Metric.exportedName(name);
    final String base =
        exported.substring(0, exported.length() - (isCounter ? Metric.COUNTER_SUFFIX.length() : 0));
    require(
        !RESERVED_SUFFIX.matcher(base).find(),
        name,
        "Prometheus reserves the suffixes _total, _count, _sum, _bucket, _created and _info");
    require(!family.help().isBlank(), name, "describe it in the help text");
    require(
        (family.label().isEmpty() && labelValue.isEmpty())
            || (LABEL.matcher(family.label()).matches()
                && LABEL_VALUE.matcher(labelValue).matches()),
        name,
        "the label must match " + LABEL + " and its value " + LABEL_VALUE);
    final Family first = families.computeIfAbsent(base, ignored -> family);
    require(
        first.equals(family),
        name,
        "it conflicts with " + first.name() + "; use another name, or the same help and label");
    final String key = Metric.key(name, family.label(), labelValue);
    require(!series.containsKey(key), key, "it is already registered");
    require(series.size() < MAX_SERIES, name, "the limit is " + MAX_SERIES + " series");
    final AtomicLong value = new AtomicLong();
    series.put(key, value);
    return value;
  }

  private static void require(final boolean condition, final String name, final String remedy) {
    if (!condition) {
      throw new IllegalArgumentException(
          "the state machine cannot register the metric \"" + name + "\": " + remedy);
    }
  }
}
