package io.synod.verification.disk;

import io.synod.paxos.internal.Configuration;
import io.synod.simulator.internal.cluster.SimulatedStore;
import io.synod.simulator.internal.cluster.SimulatedStore.Kind;

/** Forwards events to an observer that can be set later. */
final class ObserverRelay implements SimulatedStore.Observer {
  private SimulatedStore.Observer target = (kind, instance, ballot, value) -> {};

  void target(final SimulatedStore.Observer value) {
    target = value;
  }

  @Override
  public void onDurable(
      final Kind kind, final long instance, final long ballot, final byte[] value) {
    target.onDurable(kind, instance, ballot, value);
  }

  @Override
  public void onVoteLost(final long instance, final long ballot) {
    target.onVoteLost(instance, ballot);
  }

  @Override
  public void onVotesRecovered() {
    target.onVotesRecovered();
  }

  @Override
  public void onSealed(final Configuration configuration) {
    target.onSealed(configuration);
  }
}
