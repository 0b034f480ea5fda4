package io.synod.simulator.internal.run;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.verification.scenario.Campaign;
import io.synod.verification.workload.InMemoryRun;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class SimulationRunTest {
  private static final int SEEDS = Integer.getInteger("synod.test.seeds", 1000);
  private static final long FIRST = Long.getLong("synod.test.firstSeed", 1);

  @Test
  void shouldKeepEveryRuleAndRepeatItselfWhateverFaultsTheSeedBrings() throws InterruptedException {
    final int again = SEEDS / 5;
    final Campaign repeated = run(FIRST, again);
    final Campaign campaign = run(FIRST + again, SEEDS - again);
    assertEquals(List.of(), repeated.failures());
    assertEquals(List.of(), campaign.failures());
    // A simulation that commits almost nothing would prove nothing.
    assertTrue(campaign.chosen() > 20L * campaign.done(), () -> "chosen=" + campaign.chosen());
    assertTrue(campaign.replies() > 20L * campaign.done(), () -> "replies=" + campaign.replies());
    assertEquals(
        repeated.fingerprint(),
        run(FIRST, again).fingerprint(),
        "the same seeds gave different runs");
  }

  /** Two incarnations of a node replied on one stream, and the checker reported a replay. */
  @Test
  void shouldNotOrderTheSignaturesOfDifferentIncarnations() throws InterruptedException {
    assertEquals(List.of(), run(2_000_034_068, 1).failures());
  }

  /** A dead node's clock sample expired, and the checker did not wait for the new diagnosis. */
  @Test
  void shouldWaitForAClockWarningThatAnExpiredSampleDelays() throws InterruptedException {
    assertEquals(List.of(), run(2_000_058_585, 1).failures());
  }

  private static Campaign run(final long first, final int seeds) throws InterruptedException {
    final Campaign campaign = new Campaign(InMemoryRun::of, first, seeds);
    final long startNs = System.nanoTime();
    campaign.run(Runtime.getRuntime().availableProcessors(), () -> false);
    final double seconds = (System.nanoTime() - startNs) / 1e9;
    System.out.printf(
        "%d seeds, %,d events (%,.0f/s), %,.0f simulated s (%,.0f/s), %,d chosen, %,d replies%n",
        seeds,
        campaign.events(),
        campaign.events() / seconds,
        campaign.simulatedNs() / 1e9,
        campaign.simulatedNs() / 1e9 / seconds,
        campaign.chosen(),
        campaign.replies());
    return campaign;
  }
}
