package io.synod.simulator.internal.run;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.simulator.internal.plan.Fault;
import io.synod.simulator.internal.plan.SimulationPlan;
import io.synod.test.ChildJvm;
import io.synod.verification.campaign.Campaign;
import io.synod.verification.campaign.SeededRuns;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
@Tag("simulation")
class SimulationRunTest {
  private static final int SEEDS = 5;
  private static final int JOURNAL_SEEDS = 1;

  @Test
  void shouldDrawEveryFaultWithinAHundredSeeds() {
    final Set<Fault> missing = EnumSet.allOf(Fault.class);
    for (long seed = 1; seed <= 100; seed++) {
      missing.removeAll(SimulationPlan.draw(seed).faults());
    }
    assertEquals(Set.of(), missing);
  }

  @Test
  void shouldDrawAnyRequiredFault() {
    for (final Fault fault : Fault.values()) {
      assertTrue(SimulationPlan.draw(1, Set.of(fault)).faults().contains(fault), fault::name);
    }
  }

  /** The other JVM has other identity hash codes, and so another order in hash tables. */
  @Test
  void shouldKeepEveryRuleAndRepeatItselfInAnotherJvm(@TempDir final Path directory)
      throws Exception {
    final Path log = directory.resolve("log");
    final Process other = ChildJvm.start(1024, log, SimulationRunTest.class);
    try {
      final String hashes = traceHashes();
      assertEquals(0, other.waitFor(), Files.readString(log));
      assertTrue(Files.readString(log).contains(hashes), hashes + " " + Files.readString(log));
    } finally {
      other.destroyForcibly();
    }
  }

  public static void main(final String[] args) throws InterruptedException {
    System.out.println(traceHashes());
  }

  private static String traceHashes() throws InterruptedException {
    return traceHash(SeededRuns.DEFAULT, SEEDS)
        + " "
        + traceHash(new SeededRuns(Set.of(), true), JOURNAL_SEEDS);
  }

  private static long traceHash(final SeededRuns runs, final int seeds)
      throws InterruptedException {
    final Campaign campaign = new Campaign(runs::of, 1, seeds);
    campaign.run(1, () -> false);
    assertEquals(List.of(), campaign.failures());
    // A simulation that commits almost nothing would prove nothing.
    assertTrue(
        campaign.totals().chosen() > 10L * seeds, () -> "chosen=" + campaign.totals().chosen());
    assertTrue(
        campaign.totals().replies() > 10L * seeds, () -> "replies=" + campaign.totals().replies());
    return campaign.totals().fingerprint();
  }
}
