package io.synod.cli.latency;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.server.internal.observe.latency.LatencyEvent;
import io.synod.server.internal.observe.latency.Stage;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.HdrHistogram.Histogram;
import org.junit.jupiter.api.Test;

class LatencyRunTest {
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
      run.add(List.of(new NodeInterval(1, 0, i, 0, Map.of(), some)), i);
    }
    final var kept = run.events().stream().map(LatencyRun.NodeEvent::event).toList();
    assertEquals(latencyEvents.get(0), kept.get(0));
    assertTrue(kept.contains(latencyEvents.get(30_000)), "the longest gap");
    assertTrue(kept.size() <= 10_000);
    assertEquals(latencyEvents.size(), kept.size() + run.forgotten());
  }

  @Test
  void shouldGoByTheLeadersOwnIntervalWhenOthersWereSlowToAnswer() {
    final Histogram commits = new Histogram(3);
    commits.recordValue(180_000_000);
    final List<LatencyEvent> collection =
        List.of(
            new LatencyEvent(
                1, LatencyEvent.Kind.CALLBACK, 1_020_000, 170_000, 0, "a query (principal=bob)"));
    final LatencyRun run = new LatencyRun(0);
    run.add(List.of(), 1500);
    run.add(
        List.of(new NodeInterval(1, 1000, 2000, 0, Map.of(Stage.COMMIT, commits), collection)),
        2000);
    run.add(List.of(), 9000);

    final String text = StageTable.of(run);

    assertTrue(text.contains("slow callback of node 1"), text);
    assertTrue(text.contains("ms: a query (principal=bob)"), text);
    assertTrue(text.contains("node 1 leads: 1 instances in 1.0 s"), text);
  }

  @Test
  void shouldNameTheCauseOfSlowCommits() {
    final Histogram commits = new Histogram(3);
    commits.recordValue(30_000_000);
    final List<LatencyEvent> latencyEvents =
        List.of(
            new LatencyEvent(1, LatencyEvent.Kind.SNAPSHOT, 100_000, 1_800_000, 0, ""),
            new LatencyEvent(2, LatencyEvent.Kind.GC, 1_500_000, 29_000, 0, ""),
            new LatencyEvent(3, LatencyEvent.Kind.HOST, 1_550_000, 16_000, 0, ""),
            new LatencyEvent(4, LatencyEvent.Kind.UNSAMPLED, 1_600_000, 900, 0, ""));
    final LatencyRun run = new LatencyRun(0);
    run.add(List.of(), 1000);
    run.add(
        List.of(
            new NodeInterval(2, 1000, 2000, 0, Map.of(Stage.COMMIT, commits), latencyEvents),
            new NodeInterval(3, 1000, 2000, 0, Map.of(), List.of())),
        2000);

    final String text = StageTable.of(run);

    assertTrue(text.contains("garbage collection of node 2, 29.00 ms"), text);
  }
}
