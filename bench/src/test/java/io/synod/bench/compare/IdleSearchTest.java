package io.synod.bench.compare;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.synod.bench.compare.IdleSearch.Candidate;
import io.synod.bench.load.Idle;
import java.util.List;
import org.junit.jupiter.api.Test;

class IdleSearchTest {
  private static final Candidate YIELD = new Candidate(Idle.YIELD, 150, 250_000, 220, 3_100);

  @Test
  void shouldNotTradeAMuchLongerMedianForASlightlyShorterTail() {
    final Candidate backOff = new Candidate(Idle.BACK_OFF, 500, 170_000, 750, 2_800);

    assertEquals(Idle.YIELD, choose(backOff, YIELD).openLoopIdle());
  }

  @Test
  void shouldNotTradeAMuchLongerTailForASlightlyShorterMedian() {
    final Candidate yieldOnly = new Candidate(Idle.YIELD_ONLY, 150, 230_000, 200, 9_000);

    assertEquals(Idle.YIELD, choose(yieldOnly, YIELD).openLoopIdle());
  }

  @Test
  void shouldChooseAStrategyForEachKindOfLoad() {
    final Candidate yieldOnly = new Candidate(Idle.YIELD_ONLY, 140, 230_000, 220, 9_000);
    final Candidate backOff = new Candidate(Idle.BACK_OFF, 500, 170_000, 300, 1_000);

    assertEquals(
        Trials.TUNING.withIdle(Idle.YIELD, Idle.YIELD_ONLY, Idle.BACK_OFF),
        choose(YIELD, yieldOnly, backOff));
  }

  private static Tuning choose(final Candidate... candidates) {
    return IdleSearch.choose(Trials.TUNING, List.of(candidates));
  }
}
