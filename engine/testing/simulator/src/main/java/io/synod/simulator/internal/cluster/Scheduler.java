package io.synod.simulator.internal.cluster;

/** Runs an action after a delay in simulated time. */
@FunctionalInterface
public interface Scheduler {
  void schedule(long delayNs, Runnable action);
}
