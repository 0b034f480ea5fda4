package io.synod.bench.compare;

import io.synod.bench.report.PauseMeter.Pauses;
import io.synod.cli.Durations;
import java.util.ArrayList;
import java.util.List;

/** One measurement in a row of a table. The report gives the spread of all samples of a row. */
final class Sample {
  final String table;
  final String row;
  final List<Cell> cells = new ArrayList<>();

  /** The pauses of the host during the measurement, or null if they do not apply. */
  Pauses pauses;

  enum Unit {
    MICROSECONDS,
    COUNT,
    RATIO;

    String format(final double value) {
      return switch (this) {
        case MICROSECONDS -> (value < 0 ? "-" : "") + Durations.format(Math.abs(value));
        case COUNT -> "%,.0f".formatted(value);
        case RATIO -> "%,.2f".formatted(value);
      };
    }
  }

  record Cell(String column, Unit unit, double value) {}

  Sample(final String table, final String row) {
    this.table = table;
    this.row = row;
  }

  Sample time(final String column, final double us) {
    return add(column, Unit.MICROSECONDS, us);
  }

  Sample count(final String column, final double count) {
    return add(column, Unit.COUNT, count);
  }

  /** Adds the quotient, unless the divisor is 0. */
  Sample ratio(final String column, final double dividend, final double divisor) {
    return divisor == 0 ? this : add(column, Unit.RATIO, dividend / divisor);
  }

  Sample pauses(final Pauses value) {
    pauses = value;
    return this;
  }

  private Sample add(final String column, final Unit unit, final double value) {
    cells.add(new Cell(column, unit, value));
    return this;
  }
}
