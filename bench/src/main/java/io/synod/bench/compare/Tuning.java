package io.synod.bench.compare;

import io.synod.bench.aeroncluster.AeronClusterSettings.Threads;
import io.synod.bench.load.Idle;
import io.synod.bench.load.Pacing;

/**
 * The host-dependent settings of the systems under test.
 *
 * @param idle Aeron Cluster's idle strategy in a closed loop with many commands in flight.
 * @param singleCommandIdle Aeron Cluster's idle strategy with one command in flight.
 * @param openLoopIdle Aeron Cluster's idle strategy in an open loop.
 * @param threads Aeron Cluster's threading mode.
 * @param otherIdle the idle strategy of Synod, the baseline and all clients.
 * @param mtu the maximum datagram length in bytes, for all systems.
 */
record Tuning(
    Idle idle,
    Idle singleCommandIdle,
    Idle openLoopIdle,
    Threads threads,
    Idle otherIdle,
    int mtu,
    CollectorChoice collector) {

  /** Returns a copy with other idle strategies for Aeron Cluster. */
  Tuning withIdle(final Idle other, final Idle singleCommand, final Idle openLoop) {
    return new Tuning(other, singleCommand, openLoop, threads, otherIdle, mtu, collector);
  }

  /** Returns a copy in which Aeron Cluster uses one idle strategy for every load. */
  Tuning withIdle(final Idle other) {
    return withIdle(other, other, other);
  }

  /** Returns Aeron Cluster's idle strategy for a load of a {@link Trial}. */
  Idle idleFor(final Pacing load) {
    return load.isOpen() ? openLoopIdle : load.window() == 1 ? singleCommandIdle : idle;
  }
}
