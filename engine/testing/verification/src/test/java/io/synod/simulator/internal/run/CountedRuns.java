package io.synod.simulator.internal.run;

import io.synod.server.internal.runtime.metrics.Metric;
import io.synod.simulator.internal.plan.ChangeFeature;
import io.synod.simulator.internal.plan.ClientFeature;
import io.synod.simulator.internal.plan.Fault;
import io.synod.verification.campaign.SeededRuns;
import java.util.List;
import java.util.function.LongConsumer;
import java.util.function.ObjIntConsumer;
import java.util.stream.Collectors;

/**
 * Runs seeds, and counts the situations that each reaches. A situation is a combination of events
 * that no single branch stands for.
 */
public final class CountedRuns implements LongConsumer {
  private static final List<String> METRICS =
      List.of(
          Metric.LEADERSHIP_TRANSFERS.key(),
          Metric.STATE_AGREED_INSTANCE.key(),
          Metric.PEER_DIVERGED_INSTANCE.key(),
          Metric.SNAPSHOTS_TAKEN.key(),
          Metric.SNAPSHOTS_INSTALLED.key(),
          Metric.EVENTS_PUBLISHED.key(),
          Metric.SLOW_CLIENTS_EVICTED.key(),
          Metric.SESSIONS_EXPIRED.key());

  private final SeededRuns runs;
  private final ObjIntConsumer<String> counts;

  /**
   * Passes each situation to {@code counts} after each run, with 1 if it has occurred or else 0.
   */
  public CountedRuns(final List<String> faults, final ObjIntConsumer<String> counts) {
    runs = new SeededRuns(faults.stream().map(Fault::valueOf).collect(Collectors.toSet()), false);
    this.counts = counts;
  }

  @Override
  public void accept(final long seed) {
    final SimulationRun run = runs.of(seed);
    run.run();
    METRICS.forEach(key -> count(key, run.metrics().getOrDefault(key, 0L) > 0));
    for (final ChangeFeature feature : ChangeFeature.values()) {
      count(feature.name(), run.cluster().history().features().contains(feature));
    }
    for (final ClientFeature feature : ClientFeature.values()) {
      count(feature.name(), run.clients().features().contains(feature));
    }
  }

  private void count(final String situation, final boolean hasOccurred) {
    counts.accept(situation, hasOccurred ? 1 : 0);
  }
}
