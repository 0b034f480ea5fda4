package io.synod.cli.latency;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.server.internal.latency.LatencyEvent;
import io.synod.server.internal.latency.LatencyEvent.Kind;
import io.synod.server.internal.latency.SlowCommit;
import io.synod.server.internal.latency.Stage;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.HdrHistogram.Histogram;
import org.junit.jupiter.api.Test;

class LatencyRunTest {
  private static final NodeInterval.Tail NO_TAIL = new NodeInterval.Tail(List.of(), Map.of());

  /** Otherwise the latency spikes of a long run would lose their causes. */
  @Test
  void shouldKeepAnElectionWhenThousandsOfShortGapsFollow() {
    final LatencyRun run = new LatencyRun(0);
    final List<LatencyEvent> latencyEvents = new ArrayList<>();
    latencyEvents.add(new LatencyEvent(1, LatencyEvent.Kind.ELECTION, 0, 300_000, 2, ""));
    for (int i = 0; i < 30_000; i++) {
      latencyEvents.add(new LatencyEvent(2 + i, LatencyEvent.Kind.UNSAMPLED, i, 500 + i, 0, ""));
    }
    for (int i = 0; i < latencyEvents.size(); i += 1000) {
      final List<LatencyEvent> some =
          latencyEvents.subList(i, Math.min(latencyEvents.size(), i + 1000));
      run.add(List.of(new NodeInterval(1, 0, i, 0, Map.of(), some, NO_TAIL, 0)), i);
    }
    final var kept = run.events().stream().map(LatencyRun.NodeEvent::event).toList();
    assertEquals(latencyEvents.get(0), kept.get(0));
    assertTrue(kept.contains(latencyEvents.get(30_000)), "the longest gap");
    assertTrue(kept.size() <= 10_000);
    assertEquals(latencyEvents.size(), kept.size() + run.forgotten());
  }

  @Test
  void shouldNameTheEventThatCoversMostOfASlowCommit() {
    final LatencyEvent query = event(Kind.CALLBACK, 1000, 29, "a query (principal=bob)");
    final LatencyRun run = runWithASlowCommit(query, event(Kind.HOST, 1029, 5, ""));
    run.add(List.of(), 9000);

    final String text = StageTable.of(run);

    assertTrue(text.contains("events explain 100% of the 1 commands beyond the p99"), text);
    assertTrue(text.contains("slow callback of node 1: a query (principal=bob)"), text);
    assertTrue(text.contains("node 1 leads: 201 commands or empty instances in 1.0 s"), text);
  }

  @Test
  void shouldFindAPauseThatAFollowerWithAWrongClockReportsLater() {
    final LatencyRun run = runWithASlowCommit();
    run.add(List.of(follower(event(Kind.GC, 6001, 500, ""), 5000)), 3000);

    assertEquals("garbage collection of node 2", causeOf(run));
  }

  @Test
  void shouldNotBlameAnEventThatCannotHaveDelayedTheCommit() {
    final String unexplained = "unexplained, mostly waiting for votes";
    // Together, these two cover less than half.
    assertEquals(
        unexplained,
        causeOf(runWithASlowCommit(event(Kind.HOST, 1000, 10, ""), event(Kind.GC, 1002, 10, ""))));
    for (final LatencyEvent event :
        List.of(event(Kind.SNAPSHOT, 900, 500, ""), event(Kind.HOST, 1010, 500, ""))) {
      final LatencyRun run = runWithASlowCommit();
      run.add(List.of(follower(event, 0)), 3000);
      assertEquals(unexplained, causeOf(run));
    }
  }

  @Test
  void shouldNotBlameAFollowerForTheTimeBeforeTheAccept() {
    final LatencyRun run = runWithASlowCommit(19_000_000);
    run.add(List.of(follower(event(Kind.GC, 900, 500, ""), 0)), 3000);

    assertEquals("unexplained, mostly before the Accept", causeOf(run));
  }

  private static LatencyRun runWithASlowCommit(final LatencyEvent... events) {
    return runWithASlowCommit(10_000, events);
  }

  /**
   * Among fast commits of node 1, one begins at 1,000 ms, has its quorum after 20, and takes 30.
   */
  private static LatencyRun runWithASlowCommit(final long sentNs, final LatencyEvent... events) {
    final Histogram commits = new Histogram(16, 60_000_000_000L, 2);
    commits.recordValueWithCount(100_000, 200);
    commits.recordValue(30_000_000);
    final NodeInterval.Tail tail =
        new NodeInterval.Tail(
            List.of(new SlowCommit(1, 1_000_000, sentNs, 20_000_000, 30_000_000, 1)), Map.of());
    final LatencyRun run = new LatencyRun(0);
    final Map<Stage, Histogram> stages = Map.of(Stage.COMMIT, commits);
    run.add(List.of(new NodeInterval(1, 1000, 2000, 0, stages, List.of(events), tail, 0)), 2000);
    return run;
  }

  private static NodeInterval follower(final LatencyEvent event, final long clockLeadMs) {
    return new NodeInterval(
        2, 2000, 3000, 0, Map.of(), List.of(event), NO_TAIL, 1000 * clockLeadMs);
  }

  private static LatencyEvent event(
      final Kind kind, final long startMs, final long durationMs, final String description) {
    return new LatencyEvent(1, kind, 1000 * startMs, 1000 * durationMs, 0, description);
  }

  private static String causeOf(final LatencyRun run) {
    assertEquals(1, run.causes().size());
    return run.causes().get(0).cause();
  }
}
