package io.synod.verification.disk;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.simulator.SimulationResult;
import io.synod.simulator.internal.run.SimulationRun;
import io.synod.verification.scenario.Campaign;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.Locale;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Simulates clusters that run the production journal on files that lose pages in a crash. */
@Tag("slow")
class JournalRunTest {
  private static final String RESOURCE = "/simulation/journal-trace-hash.txt";
  private static final int HASHED_SEEDS = 10;
  private static final int SEEDS = Integer.getInteger("synod.test.journalSeeds", 30);
  private static final long FIRST = Long.getLong("synod.test.firstJournalSeed", HASHED_SEEDS + 1);

  @Test
  void shouldKeepEveryRuleWhateverFaultsTheSeedBrings() throws InterruptedException {
    final Campaign campaign = run(FIRST, SEEDS);

    // A simulation that chooses almost no values proves nothing.
    assertTrue(campaign.chosen() > 20L * SEEDS, () -> "chosen=" + campaign.chosen());
  }

  /**
   * After a deliberate change to the journal, protocol or simulator, the failure gives the new
   * hash.
   */
  @Test
  void shouldGiveTheKeptTraceHashWhateverTheJdk() throws Exception {
    final String hash = hash(run(1, HASHED_SEEDS));

    assertEquals(hash, hash(run(1, HASHED_SEEDS)), "the same seeds, another run");
    assertEquals(kept(), hash, "on Java " + Runtime.version());
  }

  @ParameterizedTest
  @ValueSource(longs = {2, 3, 4, 5})
  void shouldKeepEveryRuleWhileTheConfigurationChanges(final long seed) {
    final SimulationRun run = JournalRun.of(JournalRun.draw(seed).withReconfiguration());
    run.run();
    assertTrue(run.changes() > 0, "no change was chosen");
  }

  /** Regression seeds, each of which once violated a different invariant. */
  @ParameterizedTest
  @ValueSource(
      longs = {
        // A host crash brought back a torn segment that an aborted start had deleted.
        3_000_000_007L,
        // There was a gap among records that a snapshot covers.
        700_006_527,
        // Compaction deleted all synced segments, and a host crash lost the rest.
        50_000_354,
        // The model read a file that the node had deleted.
        60_000_223,
        // The model considered a file lost although its lost bytes had been rewritten.
        60_000_289,
        // The model counted votes as durable before the journal did, after a record that was still
        // unsynced.
        1_200_277_361,
        // The simulated supervisor restarted a node whose disk was permanently lost.
        73,
        // A snapshot request truncated the log below the newest snapshot while a segment was late.
        2_000_019_455,
        // The checker did not allow that truncation although the journal was out of space.
        2_000_020_031
      })
  void shouldNotBreakAgainWhatASeedHasFound(final long seed) {
    final SimulationResult result = new JournalRun(seed).run();

    assertTrue(result.chosen() > 0, result::toString);
  }

  private static Campaign run(final long first, final long seeds) throws InterruptedException {
    final Campaign campaign =
        new Campaign(seed -> JournalRun.of(JournalRun.draw(seed)), first, seeds);
    campaign.run(Runtime.getRuntime().availableProcessors(), () -> false);
    assertEquals(List.of(), campaign.failures());
    assertEquals(seeds, campaign.done());
    return campaign;
  }

  private static String hash(final Campaign campaign) {
    return String.format(Locale.ROOT, "%016x", campaign.fingerprint());
  }

  private static String kept() throws IOException {
    try (InputStream resource = JournalRunTest.class.getResourceAsStream(RESOURCE)) {
      assertNotNull(resource, RESOURCE);
      return new String(resource.readAllBytes(), US_ASCII).strip();
    }
  }
}
