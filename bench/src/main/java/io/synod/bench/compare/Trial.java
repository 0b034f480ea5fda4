package io.synod.bench.compare;

import java.util.List;

/**
 * One run of one system in new JVMs, during which several loads are measured in sequence.
 *
 * @param round the round, starting at 1.
 * @param loads for each load, the commands in flight in a closed loop, or {@link #OPEN} for an open
 *     loop.
 * @param ratePerSecond the rate of the open loop, or 0 for half the throughput of the preceding
 *     load.
 * @param warmUpMs the maximum warm-up before the first load.
 * @param measuredMs how long each load is measured.
 * @param port the first port.
 */
record Trial(
    int round,
    SystemUnderTest system,
    Setup setup,
    List<Integer> loads,
    long ratePerSecond,
    long warmUpMs,
    long measuredMs,
    int port,
    Tuning tuning,
    Agents agents) {
  /** The value in {@link #loads} that stands for an open loop. */
  static final int OPEN = 0;

  Deployment deployment() {
    return new Deployment(system, setup, tuning, port, agents.hosts());
  }

  static String describeLoad(final int load) {
    return load == OPEN ? "open loop" : load + " in flight";
  }
}
