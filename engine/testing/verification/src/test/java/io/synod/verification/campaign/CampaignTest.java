package io.synod.verification.campaign;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class CampaignTest {

  @Test
  @Tag("thorough")
  void shouldReportTheSeedAndContinueIfARunThrows() throws InterruptedException {
    final Campaign campaign =
        new Campaign(
            seed -> {
              if (seed == 2) {
                throw new StackOverflowError("too deep");
              }
              return SeededRuns.DEFAULT.of(seed);
            },
            1,
            3);

    campaign.run(1, () -> false);

    assertEquals(3, campaign.done());
    assertEquals(List.of(2L), campaign.failures().stream().map(Campaign.Failure::seed).toList());
    assertTrue(campaign.failures().get(0).violation().contains("too deep"));
  }

  @Test
  @Tag("slow")
  @Tag("simulation")
  void shouldCountRunsWithAnUndecidedHistory() throws InterruptedException {
    long hard = 1;
    while (!SeededRuns.DEFAULT.of(hard).run().isInconclusive()) {
      hard++;
    }
    final Campaign campaign = new Campaign(SeededRuns.DEFAULT::of, hard, 1);

    campaign.run(1, () -> false);

    assertEquals(1, campaign.totals().undecided());
  }

  @Test
  @Tag("slow")
  @Tag("simulation")
  void shouldReportTheFirstUnfinishedSeed() throws InterruptedException {
    final CountDownLatch begun = new CountDownLatch(1);
    final CountDownLatch goesOn = new CountDownLatch(1);
    final Campaign campaign =
        new Campaign(
            seed -> {
              if (seed == 6) {
                begun.countDown();
                awaitQuietly(goesOn);
              }
              return SeededRuns.DEFAULT.of(seed);
            },
            5,
            4);
    assertEquals(5, campaign.nextSeed());
    final Thread runner =
        new Thread(() -> assertDoesNotThrow(() -> campaign.run(1, () -> false)), "campaign");

    runner.start();
    begun.await();
    assertEquals(6, campaign.nextSeed());

    goesOn.countDown();
    runner.join();
    assertEquals(9, campaign.nextSeed());
  }

  private static void awaitQuietly(final CountDownLatch latch) {
    try {
      latch.await();
    } catch (final InterruptedException ex) {
      throw new IllegalStateException(ex);
    }
  }
}
