package io.synod.simulator.internal.run;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.synod.codec.internal.frame.DropReason;
import io.synod.server.internal.metrics.Metric;
import io.synod.simulator.internal.plan.ChangeFeature;
import io.synod.simulator.internal.plan.ClientFeature;
import io.synod.verification.scenario.SeededRuns;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The default mix of faults must exercise the features that only a whole node has. */
@Tag("slow")
class DefaultMixTest {
  private static final int MAX_SEEDS = 200;
  private static final int RECONFIGURATION_SEEDS = 100;

  @Test
  void shouldExerciseEveryFeatureOfTheGroup() {
    final Set<String> missing =
        new TreeSet<>(
            List.of(
                Metric.LEADERSHIP_TRANSFERS.key(),
                Metric.STATE_AGREED_INSTANCE.key(),
                Metric.PEER_DIVERGED_INSTANCE.key(),
                Metric.SNAPSHOTS_TAKEN.key(),
                Metric.SNAPSHOTS_INSTALLED.key(),
                Metric.PEER_MESSAGES_DROPPED.key(DropReason.FORGED),
                Metric.PEER_MESSAGES_DROPPED.key(DropReason.REPLAYED),
                Metric.EVENTS_PUBLISHED.key(),
                Metric.SLOW_CLIENTS_EVICTED.key(),
                Metric.SESSIONS_EXPIRED.key()));
    for (long seed = 1; seed <= MAX_SEEDS && !missing.isEmpty(); seed++) {
      final SimulationRun run = SeededRuns.DEFAULT.of(seed);
      run.run();
      missing.removeIf(key -> run.metrics().get(key) > 0);
    }
    assertEquals(Set.of(), missing, "these metrics stayed 0 in every run");
  }

  /**
   * These runs are also the campaign with changes. The seeds are independent, so they run in
   * parallel.
   */
  @Test
  void shouldKeepEveryRuleInEverySituationOfAConfigurationChange() {
    final Set<ChangeFeature> missing = EnumSet.allOf(ChangeFeature.class);
    LongStream.rangeClosed(1, RECONFIGURATION_SEEDS)
        .parallel()
        .mapToObj(DefaultMixTest::situationsOf)
        .forEachOrdered(missing::removeAll);
    assertEquals(Set.of(), missing, "no run reached these situations");
  }

  private static Set<ChangeFeature> situationsOf(final long seed) {
    final SimulationRun run = SeededRuns.DEFAULT.of(seed);
    assertDoesNotThrow(run::run, () -> "./ops/synod simulate --reconfigure --seed " + seed);
    return run.cluster().history().features();
  }

  @Test
  void shouldExerciseEveryFeatureOfTheClient() {
    final Set<ClientFeature> missing = EnumSet.allOf(ClientFeature.class);
    for (long seed = 1; seed <= MAX_SEEDS && !missing.isEmpty(); seed++) {
      final SimulationRun run = SeededRuns.DEFAULT.of(seed);
      run.run();
      missing.removeAll(run.clients().features());
    }
    assertEquals(Set.of(), missing, "no client used these features");
  }
}
