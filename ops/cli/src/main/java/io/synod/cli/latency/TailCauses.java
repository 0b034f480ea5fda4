package io.synod.cli.latency;

import io.synod.server.internal.latency.LatencyEvent;
import io.synod.server.internal.latency.LatencyEvent.Kind;
import io.synod.server.internal.latency.SlowCommit;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.HdrHistogram.Histogram;

/**
 * Finds the cause of each slow commit among the events of all nodes. An event of the leader counts
 * during the whole commit, and a pause of a follower while the leader waits for votes. A commit is
 * explained if events cover at least half of the time by which it exceeds the median. Its cause is
 * then the event that covers the most.
 */
final class TailCauses {
  static final String UNEXPLAINED = "unexplained";

  /** The committed commands of one cause beyond a percentile. */
  record Row(String cause, long commits, double maxUs) {}

  /** The time of an event on this host's clock. */
  private record Span(int node, LatencyEvent event, long fromUs, long toUs) {
    Span within(final long startUs, final long endUs) {
      return new Span(node, event, Math.max(fromUs, startUs), Math.min(toUs, endUs));
    }

    long lengthUs() {
      return toUs - fromUs;
    }
  }

  private final Map<String, Histogram> byCause = new HashMap<>();

  // An event is recorded after its end, so a poll's commits wait for the events of the next one.
  private Collection<NodeInterval> earlier = List.of();
  private Collection<NodeInterval> pending = List.of();

  /** Adds the next poll. The histogram holds all commits so far, and is null if there are none. */
  void add(final Collection<NodeInterval> intervals, final Histogram commits) {
    explainPending(intervals, commits, byCause);
    earlier = pending;
    pending = intervals;
  }

  /** Returns the causes of the commits beyond the p99, the most frequent first. */
  List<Row> beyondP99(final Histogram commits) {
    final Map<String, Histogram> all = new HashMap<>();
    byCause.forEach((cause, durations) -> all.put(cause, durations.copy()));
    explainPending(List.of(), commits, all);
    final long fromNs = commits.nextNonEquivalentValue(commits.getValueAtPercentile(99));
    final List<Row> rows = new ArrayList<>();
    all.forEach((cause, durations) -> rows.add(row(cause, durations, fromNs)));
    final long sampled = rows.stream().mapToLong(Row::commits).sum();
    rows.add(new Row(UNEXPLAINED + ", not sampled", row("", commits, fromNs).commits - sampled, 0));
    rows.removeIf(row -> row.commits <= 0);
    rows.sort(Comparator.comparingLong(Row::commits).reversed().thenComparing(Row::cause));
    return rows;
  }

  private static Row row(final String cause, final Histogram durations, final long fromNs) {
    final long maxNs = durations.getMaxValue();
    final long count = maxNs < fromNs ? 0 : durations.getCountBetweenValues(fromNs, maxNs);
    return new Row(cause, count, maxNs / 1e3);
  }

  private void explainPending(
      final Collection<NodeInterval> later,
      final Histogram commits,
      final Map<String, Histogram> causes) {
    if (commits == null) {
      return;
    }
    final List<Span> spans =
        Stream.of(earlier, pending, later)
            .flatMap(Collection::stream)
            .flatMap(TailCauses::spansOf)
            .toList();
    final long medianNs = commits.getValueAtPercentile(50);
    for (final NodeInterval leader : pending) {
      for (final SlowCommit commit : leader.tail().commits()) {
        final String cause = causeOf(commit, overlaps(leader, commit, spans), medianNs);
        causes
            .computeIfAbsent(cause, name -> new Histogram(commits))
            .recordValueWithCount(
                Math.min(commit.durationNs(), commits.getHighestTrackableValue()),
                commit.commands());
      }
    }
  }

  private static Stream<Span> spansOf(final NodeInterval interval) {
    return interval.latencyEvents().stream()
        .map(
            event -> {
              final long fromUs = event.startUs() - interval.clockLeadUs();
              return new Span(interval.node(), event, fromUs, fromUs + event.durationUs());
            });
  }

  /** A follower votes while it takes a snapshot, so that delays no commit. */
  private static List<Span> overlaps(
      final NodeInterval leader, final SlowCommit commit, final List<Span> spans) {
    final long startUs = commit.startUs() - leader.clockLeadUs();
    final long endUs = startUs + commit.durationNs() / 1000;
    final List<Span> overlaps = new ArrayList<>();
    for (final Span span : spans) {
      if (span.toUs <= startUs || span.fromUs >= endUs) {
        continue;
      }
      if (span.node == leader.node()) {
        overlaps.add(span.within(startUs, endUs));
      } else if (span.event.kind() != Kind.SNAPSHOT) {
        overlaps.add(
            span.within(startUs + commit.sentNs() / 1000, startUs + commit.quorumNs() / 1000));
      }
    }
    overlaps.removeIf(span -> span.lengthUs() <= 0);
    overlaps.sort(Comparator.comparingLong(Span::fromUs));
    return overlaps;
  }

  private static String causeOf(
      final SlowCommit commit, final List<Span> overlaps, final long medianNs) {
    long coveredUs = 0;
    long untilUs = 0;
    for (final Span span : overlaps) {
      coveredUs += Math.max(0, span.within(untilUs, Long.MAX_VALUE).lengthUs());
      untilUs = Math.max(untilUs, span.toUs);
    }
    if (coveredUs == 0 || 2000 * coveredUs < commit.durationNs() - medianNs) {
      return UNEXPLAINED + ", " + longestPart(commit);
    }
    final Span longest = overlaps.stream().max(Comparator.comparingLong(Span::lengthUs)).get();
    final LatencyEvent event = longest.event;
    return event.kind().label()
        + " of node "
        + longest.node
        + (event.kind() == Kind.CALLBACK ? ": " + event.description() : "");
  }

  private static String longestPart(final SlowCommit commit) {
    final long votesNs = commit.quorumNs() - commit.sentNs();
    final long afterNs = commit.durationNs() - commit.quorumNs();
    if (votesNs >= Math.max(commit.sentNs(), afterNs)) {
      return "mostly waiting for votes";
    }
    return commit.sentNs() > afterNs ? "mostly before the Accept" : "mostly after the quorum";
  }
}
