package io.synod.verification.chaos;

import io.synod.bench.report.FaultPlot;
import io.synod.simulator.internal.history.Operation;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/** Plots a round. Time starts at the first call of a client. */
final class Timeline {
  static final String FILE = "timeline.png";

  private Timeline() {}

  /** Writes the plot, unless no operation was completed. */
  static void write(
      final Path file,
      final String title,
      final List<Operation> completed,
      final List<Episode> episodes)
      throws IOException {
    if (completed.isEmpty()) {
      return;
    }
    final long zeroNs = completed.get(0).invokeTimeNs();
    final FaultPlot plot = new FaultPlot();
    for (final Operation operation : completed) {
      final long latencyNs = operation.returnTimeNs() - operation.invokeTimeNs();
      plot.addOperation(operation.returnTimeNs() - zeroNs, latencyNs, operation.isQuery());
    }
    for (final Episode episode : episodes) {
      plot.addFault(
          episode.name(),
          episode.startNs() - zeroNs,
          episode.healedNs() - zeroNs,
          episode.quorumNs() - zeroNs);
    }
    plot.write(file, title);
  }
}
