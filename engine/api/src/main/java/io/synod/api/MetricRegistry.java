package io.synod.api;

/**
 * Creates the counters and gauges of a state machine, which the node publishes beside its own
 * metrics. A registry is valid only during {@link StateMachine#registerMetrics}.
 *
 * <p>Metrics belong to one node. They are not replicated, hashed or saved in snapshots. A state
 * machine can write them but cannot read them, so they cannot affect its determinism. An update
 * neither allocates, blocks nor throws, and may be made in any method of the state machine.
 *
 * <p>Names follow the Prometheus conventions. A name has at most 100 lower-case letters, digits and
 * underscores, starts with a letter, and must not start with {@code synod_}, {@code jvm_} or {@code
 * process_}. The name of a counter must end in {@code _total}. Otherwise a name must not end in
 * {@code _total}, {@code _count}, {@code _sum}, {@code _bucket}, {@code _created} or {@code _info}.
 * If a name ends in {@code _nanoseconds} or {@code _nanoseconds_total}, Prometheus gets the value
 * in seconds, under a name that says so.
 *
 * <p>Every method throws {@link IllegalArgumentException} if an argument is invalid, if the series
 * conflicts with an earlier one, or if there are more than {@link #MAX_SERIES}. The node then does
 * not start.
 */
public interface MetricRegistry {
  /** The maximum number of counters and gauges of a state machine. */
  int MAX_SERIES = 128;

  /** A value that starts at 0 when the node starts, and only increases. */
  interface Counter {
    /** Discards all updates. Use it as the initial value of a field. */
    Counter NONE = amount -> {};

    /** Increases the value. A negative amount is ignored. */
    void add(long amount);

    /** Increases the value by 1. */
    default void increment() {
      add(1);
    }
  }

  /**
   * A value that starts at 0, and can increase and decrease. If it describes the state, set it in
   * {@link StateMachine#loadSnapshot} too.
   */
  interface Gauge {
    /** Discards all updates. Use it as the initial value of a field. */
    Gauge NONE = value -> {};

    /** Replaces the value. While it is {@link Long#MIN_VALUE}, the series is not published. */
    void set(long value);
  }

  /**
   * Creates a counter without a label.
   *
   * @param help a description for operators; not blank.
   */
  default Counter counter(final String name, final String help) {
    return counter(name, help, "", "");
  }

  /**
   * Creates one series of a counter. All series of a name must have the same help and label.
   *
   * @param label from 1 to 64 lower-case letters, digits and underscores, starting with a letter.
   *     It is empty for a metric without a label.
   * @param labelValue from 1 to 64 ASCII letters, digits and characters of {@code _.:/-}. It is
   *     empty for a metric without a label.
   */
  Counter counter(String name, String help, String label, String labelValue);

  /**
   * Creates a gauge without a label.
   *
   * @param help a description for operators; not blank.
   */
  default Gauge gauge(final String name, final String help) {
    return gauge(name, help, "", "");
  }

  /**
   * Creates one series of a gauge. The parameters are those of {@link #counter(String, String,
   * String, String)}.
   */
  Gauge gauge(String name, String help, String label, String labelValue);
}
