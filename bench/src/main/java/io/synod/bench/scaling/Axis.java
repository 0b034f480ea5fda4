package io.synod.bench.scaling;

import java.util.List;

/** A parameter that the scaling benchmark varies while it holds all others constant. */
enum Axis {
  NODES("Servers", "servers"),
  SESSIONS("Sessions", "sessions"),
  WINDOW("Commands in flight", "commands in flight"),
  PAYLOAD("Command length", "bytes"),
  LOG("Log length", "commands in the log"),
  STATE("State size", "resting orders");

  private final String title;
  private final String unit;

  Axis(final String title, final String unit) {
    this.title = title;
    this.unit = unit;
  }

  String title() {
    return title;
  }

  /** Returns the unit of this parameter's values. */
  String unit() {
    return unit;
  }

  /** Returns the values to measure, in ascending order. */
  List<Integer> values(final boolean isQuick) {
    return switch (this) {
      case NODES -> isQuick ? List.of(1, 3) : List.of(1, 3, 5, 7);
      case SESSIONS -> isQuick ? List.of(1, 10) : List.of(1, 10, 100, 1000);
      case WINDOW -> isQuick ? List.of(1, 64) : List.of(1, 16, 256, 4096, 65_536);
      case PAYLOAD ->
          isQuick ? List.of(16, 1024) : List.of(16, 64, 256, 1024, 4096, 16_384, 65_536);
      case LOG -> isQuick ? List.of(1000, 10_000) : List.of(100_000, 1_000_000, 10_000_000);
      case STATE -> isQuick ? List.of(100, 1000) : List.of(1000, 10_000, 100_000);
    };
  }
}
