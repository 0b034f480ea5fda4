package io.synod.bench.compare;

import io.synod.bench.load.Pacing;
import io.synod.cli.Durations;
import java.util.List;

/** A value that is computed from the result of one load. */
enum Statistic {
  P50("p50"),
  P99("p99"),
  P999("p99.9"),
  THROUGHPUT("commands/s"),
  CPU("CPU/command");

  private final String title;

  Statistic(final String title) {
    this.title = title;
  }

  /** Throughput and CPU time are only meaningful if the load saturates the system. */
  static List<Statistic> forLoad(final Pacing load) {
    return !load.isOpen() && load.window() > 1
        ? List.of(THROUGHPUT, CPU, P50, P99, P999)
        : List.of(P50, P99, P999);
  }

  /** Converts a ratio so that a value above 1 always means worse. */
  double timesWorse(final double ratio) {
    return this == THROUGHPUT ? 1 / ratio : ratio;
  }

  double of(final LoadResult result) {
    return switch (this) {
      case P50 -> result.percentileUs(50);
      case P99 -> result.percentileUs(99);
      case P999 -> result.percentileUs(99.9);
      case THROUGHPUT -> result.perSecond();
      case CPU -> result.cpuUs();
    };
  }

  String format(final double value) {
    return this == THROUGHPUT ? "%,.0f".formatted(value) : Durations.format(value);
  }

  @Override
  public String toString() {
    return title;
  }
}
