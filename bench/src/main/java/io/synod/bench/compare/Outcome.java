package io.synod.bench.compare;

import io.synod.bench.network.EmulatedNetwork;
import java.util.ArrayList;
import java.util.List;

/** The results of one trial. The trial's JVM fills it, and hands it over as JSON. */
final class Outcome {
  final int round;
  final Situation situation;
  final EmulatedNetwork network;
  final String subject;

  /** The results of the steady situation. */
  final List<LoadResult> loads = new ArrayList<>();

  /** The results of the other situations. */
  final List<Sample> samples = new ArrayList<>();

  final List<Point> points = new ArrayList<>();

  /** All settings of the system. */
  String settings = "";

  /** The reason why the trial has failed, or null. Its results until then are valid. */
  String failure;

  /** Whether the trial has run to its end. It may have failed all the same. */
  boolean isComplete;

  /** A plot of times. If it has dots, they are sorted by their time, and have no x of their own. */
  record Chart(String name, String title, String xAxis, String yAxis, Style style) {}

  enum Style {
    LOGARITHMIC_LINES,
    DOTS
  }

  /** A time in a chart. The series follows the trial's subject in the legend, and may be empty. */
  record Point(Chart chart, String series, double x, double us) {}

  Outcome(final Trial trial) {
    round = trial.round();
    situation = trial.situation();
    network = trial.setup().network();
    // One table covers all interfaces, and its rows name their systems.
    subject = situation == Situation.INTERFACES ? "" : trial.system().toString();
  }

  /** Adds an empty sample to a row of a table, and returns it. The row's name may be empty. */
  Sample sample(final String table, final String row) {
    final Sample sample = new Sample(table, row);
    samples.add(sample);
    return sample;
  }

  void point(final Chart chart, final String series, final double x, final double us) {
    points.add(new Point(chart, series, x, us));
  }
}
