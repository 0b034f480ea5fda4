package io.synod.server.internal.runtime;

import static io.synod.server.internal.runtime.AutoIdleStrategy.TRIAL_INTERVAL_NS;
import static io.synod.server.internal.runtime.AutoIdleStrategy.WINDOW_NS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.agrona.concurrent.NoOpIdleStrategy;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class AutoIdleStrategyTest {
  private static final long CYCLE_NS = 10_000;

  @TempDir Path directory;
  private long nowNs;
  private long waitedNs;
  private long switches = 1;

  /** The time for which another thread keeps the core after each yield. */
  private long competitorNs;

  private boolean hasStatistics = true;
  private AutoIdleStrategy strategy;

  @Test
  void shouldSpinOnlyAfterATrial() throws IOException {
    start();
    run(TRIAL_INTERVAL_NS + WINDOW_NS / 2, 0);
    assertFalse(strategy.isSpinning());
    run(WINDOW_NS, 0);
    assertTrue(strategy.isSpinning());
  }

  @ParameterizedTest
  @ValueSource(longs = {2_000, 6_000_000})
  void shouldNeverSpinOnASharedCore(final long turnNs) throws IOException {
    competitorNs = turnNs;
    start();
    while (nowNs < 5 * TRIAL_INTERVAL_NS) {
      run(WINDOW_NS / 2, 0);
      assertFalse(strategy.isSpinning());
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1})
  void shouldNoticeACompetitorThatYieldsAndSpinAgainAfterItHasLeft(final int workCount)
      throws IOException {
    start();
    run(2 * TRIAL_INTERVAL_NS, workCount);
    assertTrue(strategy.isSpinning());

    competitorNs = 2_000;
    run(2 * WINDOW_NS, workCount);
    assertFalse(strategy.isSpinning());

    competitorNs = 0;
    run(TRIAL_INTERVAL_NS + 2 * WINDOW_NS, workCount);
    assertTrue(strategy.isSpinning());
  }

  @Test
  void shouldKeepSpinningIfAnotherThreadWakesOccasionally() throws IOException {
    start();
    run(2 * TRIAL_INTERVAL_NS, 0);
    for (int i = 0; i < 20; i++) {
      switches++;
      waitedNs += 50_000;
      run(WINDOW_NS / 4, 0);
      assertTrue(strategy.isSpinning());
    }
  }

  @Test
  void shouldNotSpinIfTheKernelCollectsNoStatistics() throws IOException {
    hasStatistics = false;
    start();
    run(3 * TRIAL_INTERVAL_NS, 0);
    assertFalse(strategy.isSpinning());
    assertFalse(new SchedulerStats(directory.resolve("missing").toString()).read());
  }

  @Test
  void shouldParseTheKernelsFormat() throws IOException {
    final Path file = Files.writeString(directory.resolve("stats"), "98765432101 1234567 42\n");
    try (SchedulerStats stats = new SchedulerStats(file.toString())) {
      assertTrue(stats.read());
      assertEquals(1_234_567, stats.waitedNs());
      assertEquals(42, stats.switches());
    }
  }

  private void start() throws IOException {
    final Path file = Files.createFile(directory.resolve("schedstat"));
    final SchedulerStats stats =
        new SchedulerStats(file.toString()) {
          @Override
          public boolean read() {
            try {
              Files.writeString(
                  file, hasStatistics ? nowNs + " " + waitedNs + " " + switches + "\n" : "0 0 0\n");
            } catch (final IOException e) {
              throw new AssertionError(e);
            }
            return super.read();
          }
        };
    strategy = new AutoIdleStrategy(NoOpIdleStrategy.INSTANCE, this::onYield, stats, () -> nowNs);
  }

  private void onYield() {
    if (competitorNs > 0) {
      switches++;
    }
    waitedNs += competitorNs;
    nowNs += competitorNs;
  }

  private void run(final long durationNs, final int workCount) {
    for (final long endNs = nowNs + durationNs; nowNs < endNs; nowNs += CYCLE_NS) {
      strategy.idle(workCount);
    }
  }
}
