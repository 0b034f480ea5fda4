package io.synod.acceptance.simulation;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.simulator.internal.run.SimulationRun;
import io.synod.verification.campaign.Campaign;
import io.synod.verification.campaign.SeededRuns;
import java.io.PrintWriter;
import java.io.StringWriter;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
@Tag("simulation")
class CampaignRunTest {
  @Test
  void shouldPrintTheCommandThatReproducesEachFailure() {
    final Campaign campaign = new Campaign(CampaignRunTest::run, 1, 4);
    final StringWriter out = new StringWriter();

    new CampaignRun(
            new PrintWriter(out),
            campaign,
            1,
            "--seeds 4",
            seed -> "./ops/synod simulate --seed " + seed + (seed == 3 ? " --journal" : ""),
            null)
        .run(1);

    final String text = out.toString();
    assertTrue(text.contains("2 of 4 seeds failed"), text);
    assertTrue(text.contains("--seed 2: "), text);
    assertTrue(text.contains("--seed 3 --journal: "), text);
    assertTrue(text.contains("broke at 3"), text);
  }

  private static SimulationRun run(final long seed) {
    if (seed == 2 || seed == 3) {
      throw new IllegalStateException("broke at " + seed);
    }
    return SeededRuns.DEFAULT.of(seed);
  }
}
