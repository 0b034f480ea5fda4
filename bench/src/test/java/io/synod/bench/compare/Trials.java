package io.synod.bench.compare;

import io.synod.bench.aeroncluster.AeronClusterSettings.Threads;
import io.synod.bench.load.Idle;
import io.synod.bench.load.Pacing;
import io.synod.bench.process.LoopbackCluster;
import java.util.List;

/** Trials for the tests that do not run them. */
final class Trials {
  static final Setup SETUP = new Setup(false, 64);
  static final TrialSizes WORKLOAD = new TrialSizes(1, 1, 0, 20, List.of(10, 1000), null);
  static final Tuning TUNING =
      new Tuning(
          Idle.YIELD,
          Idle.YIELD,
          Idle.YIELD,
          Threads.SHARED,
          Idle.YIELD,
          LoopbackCluster.MTU,
          CollectorChoice.DEFAULT);

  private Trials() {}

  static Trial of(final int round, final Situation situation, final SystemUnderTest system) {
    return new Trial(
        round,
        situation,
        system,
        SETUP,
        List.of(Pacing.closed(256)),
        WORKLOAD,
        9000,
        TUNING,
        RemoteHosts.NONE);
  }
}
