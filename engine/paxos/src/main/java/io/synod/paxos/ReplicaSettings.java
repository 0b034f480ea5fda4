package io.synod.paxos;

/**
 * The immutable settings of a {@link Replica}. Durations are in nanoseconds.
 *
 * @param nodeId this node's id. A node that joins later is not a member of the configuration.
 * @param applies whether this node has a state machine, which never changes.
 * @param configuration the cluster's first configuration. The replica replaces it in its own copy
 *     whenever another one takes effect.
 * @param windowInstances the maximum number of in-flight instances, a power of two from 1 to {@link
 *     #MAX_WINDOW_INSTANCES}.
 * @param windowBytes the maximum total length of in-flight values, at least 1. A single value may
 *     exceed it if nothing else is in flight.
 * @param heartbeatIntervalNs the interval between the leader's heartbeats.
 * @param electionTimeoutNs the minimum silence after which the leader is presumed dead, at least
 *     twice the heartbeat interval. Each election draws a timeout of 1 to 1.5 times this value.
 * @param retryIntervalNs the time after which an unanswered request is repeated.
 * @param applyLimit the maximum number of instances applied in one duty cycle.
 */
public record ReplicaSettings(
    int nodeId,
    boolean applies,
    Configuration configuration,
    int windowInstances,
    int windowBytes,
    long heartbeatIntervalNs,
    long electionTimeoutNs,
    long retryIntervalNs,
    int applyLimit) {
  /** The upper bound of {@link #windowInstances}. */
  public static final int MAX_WINDOW_INSTANCES = 1 << 16;

  /**
   * Validates the settings.
   *
   * @throws IllegalArgumentException if a setting is out of range.
   */
  public ReplicaSettings {

    require(
        windowInstances >= 1
            && windowInstances <= MAX_WINDOW_INSTANCES
            && Integer.bitCount(windowInstances) == 1,
        "windowInstances",
        windowInstances,
        "a power of two from 1 to " + MAX_WINDOW_INSTANCES);
    require(windowBytes >= 1, "windowBytes", windowBytes, "at least 1");
    require(heartbeatIntervalNs >= 1, "heartbeatIntervalNs", heartbeatIntervalNs, "at least 1");
    require(
        electionTimeoutNs / 2 >= heartbeatIntervalNs,
        "electionTimeoutNs",
        electionTimeoutNs,
        "at least twice heartbeatIntervalNs=" + heartbeatIntervalNs);
    require(retryIntervalNs >= 1, "retryIntervalNs", retryIntervalNs, "at least 1");
    require(applyLimit >= 1, "applyLimit", applyLimit, "at least 1");
  }

  /** Creates the settings of a member of the configuration. */
  public ReplicaSettings(
      final int nodeId,
      final Configuration configuration,
      final int windowInstances,
      final int windowBytes,
      final long heartbeatIntervalNs,
      final long electionTimeoutNs,
      final long retryIntervalNs,
      final int applyLimit) {
    this(
        nodeId,
        configuration.member(nodeId).isLearner(),
        configuration,
        windowInstances,
        windowBytes,
        heartbeatIntervalNs,
        electionTimeoutNs,
        retryIntervalNs,
        applyLimit);
  }

  /** Returns these settings with another configuration. */
  public ReplicaSettings with(final Configuration value) {
    return new ReplicaSettings(
        nodeId,
        applies,
        value,
        windowInstances,
        windowBytes,
        heartbeatIntervalNs,
        electionTimeoutNs,
        retryIntervalNs,
        applyLimit);
  }

  /** Returns these settings with other lease settings in the configuration. */
  public ReplicaSettings withLease(final LeaseSettings value) {
    return with(configuration.withAgreedSettings(configuration.agreed().withLease(value)));
  }

  /** Returns the lease settings of the configuration. */
  public LeaseSettings lease() {
    return configuration.agreed().lease();
  }

  /**
   * Returns settings with a window of 1,024 instances and 16 MiB, a heartbeat interval of 25 ms and
   * an election timeout of 250 ms.
   */
  public static ReplicaSettings defaults(final int nodeId, final Configuration configuration) {
    return new ReplicaSettings(
        nodeId, configuration, 1024, 16 << 20, 25_000_000, 250_000_000, 5_000_000, 256);
  }

  private static void require(
      final boolean holds, final String name, final long value, final String bound) {
    if (!holds) {
      throw new IllegalArgumentException(name + "=" + value + " must be " + bound);
    }
  }
}
