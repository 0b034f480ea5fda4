package io.synod.bench.compare;

import java.util.Map;

/** Measures the same {@code ClusteredService} on Aeron Cluster, or on Synod against that. */
final class ServiceStage extends TrialStage {
  /** The stage that has run on Aeron Cluster, or null if this is that stage. */
  private final ServiceStage baseline;

  private long startNs;
  private double startUs;
  private double perSecond;

  ServiceStage(final Trial trial, final ServiceStage baseline) {
    super(trial);
    this.baseline = baseline;
  }

  @Override
  Map<String, String> prepare() {
    startNs = System.nanoTime();
    return Map.of();
  }

  @Override
  void measure() throws InterruptedException {
    timeLoad(system.connection(), trial.source(), 1);
    startUs = usSince(startNs);
    warmUpNodes();
    perSecond = rate(system.connection(), trial.setup().length(), WINDOW);
    if (baseline != null) {
      addRates(
          "a `ClusteredService` / on Aeron Cluster, %s, %d in flight"
              .formatted(trial.setup(), WINDOW),
          perSecond,
          baseline.perSecond);
      addTimes(
          "three empty nodes until the first reply / Aeron Cluster", startUs, baseline.startUs);
    }
  }
}
