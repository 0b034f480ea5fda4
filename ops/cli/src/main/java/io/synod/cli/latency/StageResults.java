package io.synod.cli.latency;

import io.synod.server.internal.latency.LatencyEvent;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.HdrHistogram.Histogram;

/** Converts a run to maps for JSON output. */
final class StageResults {
  private StageResults() {}

  static Map<String, Object> of(final LatencyRun run) {
    final List<Object> nodes = new ArrayList<>();
    run.byNode()
        .forEach(
            (node, stages) -> {
              final Map<String, Object> fields = new LinkedHashMap<>();
              fields.put("node", node);
              fields.put("notTimed", run.missed(node));
              fields.put("stages", of(labelled(stages)));
              fields.put("coresByThread", run.cores(node));
              nodes.add(fields);
            });
    final Map<String, Object> fields = new LinkedHashMap<>();
    fields.put("seconds", run.seconds());
    fields.put("nodes", nodes);
    fields.put("cluster", of(labelled(run.cluster())));
    fields.put("beyondP99", run.causes());
    fields.put("events", run.events().stream().map(h -> of(run, h)).toList());
    fields.put("eventsDropped", run.forgotten());
    return fields;
  }

  static Map<String, Histogram> labelled(
      final Map<io.synod.server.internal.latency.Stage, Histogram> stages) {
    final Map<String, Histogram> labelled = new LinkedHashMap<>();
    stages.forEach((stage, histogram) -> labelled.put(stage.label(), histogram));
    return labelled;
  }

  static Map<String, Object> of(final Map<String, Histogram> stages) {
    final Map<String, Object> fields = new LinkedHashMap<>();
    stages.forEach((stage, histogram) -> fields.put(stage, of(histogram)));
    return fields;
  }

  private static Map<String, Object> of(final Histogram histogram) {
    final Map<String, Object> fields = new LinkedHashMap<>();
    fields.put("count", histogram.getTotalCount());
    fields.put("meanUs", histogram.getMean() / 1e3);
    for (final double percentile : new double[] {50, 90, 99, 99.9, 99.99}) {
      final String label = Double.toString(percentile).replaceFirst("\\.0$", "");
      fields.put("p" + label + "Us", histogram.getValueAtPercentile(percentile) / 1e3);
    }
    fields.put("maxUs", histogram.getMaxValue() / 1e3);
    return fields;
  }

  private static Map<String, Object> of(
      final LatencyRun run, final LatencyRun.NodeEvent nodeEvent) {
    final LatencyEvent event = nodeEvent.event();
    final Map<String, Object> fields = new LinkedHashMap<>();
    fields.put("node", nodeEvent.node());
    fields.put("kind", event.kind().label());
    fields.put("second", run.secondOf(event));
    fields.put("startUs", event.startUs());
    fields.put("durationUs", event.durationUs());
    fields.put("detail", event.description());
    return fields;
  }
}
