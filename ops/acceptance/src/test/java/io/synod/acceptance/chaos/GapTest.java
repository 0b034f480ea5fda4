package io.synod.acceptance.chaos;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.synod.acceptance.chaos.RoundResult.Gap;
import java.util.List;
import org.junit.jupiter.api.Test;

class GapTest {
  private static final Episode CONNECTED = new Episode("kill-leader", 100, 200);

  @Test
  void shouldFindTheLongestGapAmongTheCommitsOfAllClients() {
    assertEquals(45, CONNECTED.longestGapNs(new long[] {110, 190, 125, 170}));
  }

  @Test
  void shouldCountFromTheStartAndToTheEndOfTheEpisode() {
    assertEquals(80, CONNECTED.longestGapNs(new long[] {10, 180, 500}));
    assertEquals(70, CONNECTED.longestGapNs(new long[] {10, 130, 500}));
    assertEquals(100, CONNECTED.longestGapNs(new long[0]));
  }

  @Test
  void shouldNotCountTheTimeWithoutAQuorum() {
    assertEquals(25, new Episode("kill-all", 160, 200).longestGapNs(new long[] {1, 185}));
    assertEquals(0, new Episode("kill-all", 200, 200).longestGapNs(new long[] {1}));
  }

  @Test
  void shouldSummarizeTheLongestGapOfEachFault() {
    final List<RoundResult> rounds =
        List.of(
            round(Topology.THREE, 1, 700),
            round(Topology.FIVE, 2, 1200),
            round(Topology.FIVE, 3, 90));
    assertEquals(
        List.of(
            "fault              count  topologies  longest gap  in",
            "kill-leader            3           2     1,200 ms  five, seed 2",
            "full-disk              0           0            -",
            "",
            "rounds: 3, faults: 3, changes: 6, kills: 12, commands checked: 3,000, reads checked: 60"),
        Summary.lines(List.of("kill-leader", "full-disk"), rounds));
  }

  private static RoundResult round(final Topology topology, final long seed, final long gapMs) {
    final List<Gap> gaps = List.of(new Gap("kill-leader", gapMs));
    return new RoundResult(topology, seed, gaps, 1000, 20, 2, 4, List.of());
  }
}
