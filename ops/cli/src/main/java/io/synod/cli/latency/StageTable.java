package io.synod.cli.latency;

import static io.synod.cli.Table.left;
import static io.synod.cli.Table.right;

import io.synod.cli.Durations;
import io.synod.cli.Table;
import io.synod.server.internal.latency.LatencyEvent;
import io.synod.server.internal.latency.Stage;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.HdrHistogram.Histogram;

/** Formats a run as one table per node, followed by the latency events. */
final class StageTable {
  private static final int BAR = 20;
  private static final int MAX_OF_A_KIND = 4;
  private static final double MIN_CORE_SHARE = 0.002;
  private static final String FULL = "█";
  private static final Table STAGES =
      new Table(
          left("", 22),
          right("mean", 9),
          right("p50", 9),
          right("p99", 9),
          right("p99.9", 9),
          right("max", 9),
          left("share of the total", 0));
  private static final Table EVENTS =
      new Table(left("", 12), left("", 6), left("", 20), right("", 9), left("", 0));
  private static final DateTimeFormatter TIME =
      DateTimeFormatter.ofPattern("HH:mm:ss.SSS", Locale.ROOT).withZone(ZoneOffset.UTC);

  private StageTable() {}

  static String of(final LatencyRun run) {
    final StringBuilder text = new StringBuilder();
    run.byNode()
        .forEach(
            (node, stages) -> {
              final int before = text.length();
              for (final Stage.Side side : List.of(Stage.Side.LEADER, Stage.Side.FOLLOWER)) {
                if (stages.containsKey(Stage.whole(side))) {
                  text.append(head(node, side, stages, run)).append(rows(side, stages));
                }
              }
              if (text.length() > before && stages.containsKey(Stage.MACHINE_PAUSE)) {
                text.append(rows(Stage.Side.MACHINE, stages)).append(threads(run.cores(node)));
              }
            });
    if (text.isEmpty()) {
      text.append(String.format("nothing was committed%n"));
    }
    return text.append(causes(run)).append(events(run)).toString();
  }

  private static String causes(final LatencyRun run) {
    final List<TailCauses.Row> rows = run.causes();
    final long total = rows.stream().mapToLong(TailCauses.Row::commits).sum();
    long explained = 0;
    final Table table =
        new Table(right("commands", 11), right("max", 9), left("", 24), left("", 0));
    for (final TailCauses.Row row : rows) {
      explained += row.cause().startsWith(TailCauses.UNEXPLAINED) ? 0 : row.commits();
      table.row(
          String.format(Locale.ROOT, "%,d", row.commits()),
          row.maxUs() == 0 ? "" : Durations.format(row.maxUs()),
          bar((double) row.commits() / total),
          row.cause());
    }
    return total == 0
        ? ""
        : String.format(
            Locale.ROOT,
            "events explain %d%% of the %,d commands beyond the p99 of %s:%n%s",
            100 * explained / total,
            total,
            percentile(run.cluster().get(Stage.COMMIT), 99),
            table);
  }

  /** A machine pause is often the turn of one of these threads. */
  private static String threads(final Map<String, Double> cores) {
    final String shares =
        cores.entrySet().stream()
            .filter(each -> each.getValue() >= MIN_CORE_SHARE)
            .sorted(Map.Entry.<String, Double>comparingByValue().reversed())
            .map(
                each ->
                    String.format(Locale.ROOT, "%s %.1f%%", each.getKey(), 100 * each.getValue()))
            .collect(Collectors.joining(", "));
    return shares.isEmpty() ? "" : String.format("  share of a core: %s%n", shares);
  }

  private static String head(
      final int node,
      final Stage.Side side,
      final Map<Stage, Histogram> stages,
      final LatencyRun run) {
    final long count = stages.get(Stage.whole(side)).getTotalCount();
    final String missed =
        run.missed(node) == 0
            ? ""
            : String.format(Locale.ROOT, ", %,d instances not timed", run.missed(node));
    return String.format(
        Locale.ROOT,
        "node %d %s: %,d %s in %.1f s, %,.0f/s%s%n%s%n",
        node,
        side == Stage.Side.LEADER ? "leads" : "follows",
        count,
        side == Stage.Side.LEADER ? "commands or empty instances" : "instances",
        run.seconds(node, side),
        count / Math.max(1e-3, run.seconds(node, side)),
        missed,
        STAGES.header());
  }

  private static String rows(final Stage.Side side, final Map<Stage, Histogram> stages) {
    final double whole = Math.max(1, stages.get(Stage.whole(side)).getMean());
    final StringBuilder rows = new StringBuilder();
    for (final Stage stage : Stage.of(side)) {
      final Histogram histogram = stages.get(stage);
      if (histogram != null) {
        rows.append(
            STAGES.line(
                (stage.kind() == Stage.Kind.WHOLE ? "  " : "    ") + stage.label(),
                Durations.format(histogram.getMean() / 1e3),
                percentile(histogram, 50),
                percentile(histogram, 99),
                percentile(histogram, 99.9),
                percentile(histogram, 100),
                stage.kind() == Stage.Kind.BESIDE
                    ? "concurrent"
                    : bar(histogram.getMean() / whole)));
        rows.append(System.lineSeparator());
      }
    }
    return rows.toString();
  }

  private static String percentile(final Histogram histogram, final double percentile) {
    return Durations.format(histogram.getValueAtPercentile(percentile) / 1e3);
  }

  private static String bar(final double share) {
    return String.format(
        Locale.ROOT, "%3.0f%% %s", share * 100, FULL.repeat((int) Math.round(share * BAR)));
  }

  /** Counts the events of each kind, and lists the longest. */
  private static String events(final LatencyRun run) {
    if (run.events().isEmpty()) {
      return "";
    }
    final Map<LatencyEvent.Kind, Integer> counts = new TreeMap<>();
    run.events().forEach(h -> counts.merge(h.event().kind(), 1, Integer::sum));
    final StringBuilder text = new StringBuilder("events:");
    String separator = " ";
    for (final Map.Entry<LatencyEvent.Kind, Integer> count : counts.entrySet()) {
      text.append(separator).append(count.getValue()).append(" × ").append(count.getKey().label());
      separator = ", ";
    }
    text.append(run.forgotten() == 0 ? "" : ", and others that were dropped");
    text.append(String.format("; the longest of each kind (UTC):%n"));
    final List<LatencyRun.NodeEvent> longest = new ArrayList<>();
    for (final LatencyEvent.Kind kind : counts.keySet()) {
      run.events().stream()
          .filter(h -> h.event().kind() == kind)
          .sorted(Comparator.comparingLong(h -> -h.event().durationUs()))
          .limit(MAX_OF_A_KIND)
          .forEach(longest::add);
    }
    longest.sort(Comparator.comparingLong(h -> h.event().startUs()));
    longest.forEach(h -> text.append("  ").append(describe(h)).append(System.lineSeparator()));
    return text.toString();
  }

  static String describe(final LatencyRun.NodeEvent nodeEvent) {
    final LatencyEvent event = nodeEvent.event();
    return EVENTS.line(
        TIME.format(Instant.ofEpochMilli(event.startUs() / 1000)),
        "node " + nodeEvent.node(),
        event.kind().label(),
        event.durationUs() == 0 ? "" : Durations.format((double) event.durationUs()),
        event.description());
  }
}
