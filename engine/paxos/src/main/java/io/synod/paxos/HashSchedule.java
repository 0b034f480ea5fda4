package io.synod.paxos;

/**
 * Decides at which instances a learner hashes its state. These are the multiples of an interval,
 * and the instances that nodes request because their state has not been compared since they started
 * or installed a snapshot.
 *
 * <p>A node cannot hash an instance that it has passed. In an idle cluster a request therefore
 * names the last chosen instance, and in a busy one an instance that is about half a period ahead.
 * A request that is lost, late or never reached is repeated.
 */
final class HashSchedule {
  /** Stands for no instance. */
  static final long NONE = Long.MAX_VALUE;

  /** Hashing may be expensive, so unanswered requests back off to one in this many periods. */
  private static final int MAX_BACKOFF = 64;

  private final long interval;
  private final long periodNs;
  private long nextPeriodic;
  private long requested = NONE;
  private long applied;
  private long nowNs;
  private boolean hasServed;
  private long servedNs;

  /** The instance from which this node's state awaits a comparison, or {@link #NONE}. */
  private long uncompared;

  private long sample;
  private long sampledNs;
  private int backoff;
  private int periodsToWait;

  /**
   * Creates the schedule of a node that has just started.
   *
   * @param interval the number of instances between periodic hashes, or 0 for no hashes at all.
   * @param periodNs the shortest time between two requests that are made or served.
   */
  HashSchedule(final long interval, final long periodNs) {
    this.interval = interval;
    this.periodNs = periodNs;
    nextPeriodic = interval == 0 ? NONE : interval;
    awaitComparison(0);
  }

  boolean isEnabled() {
    return interval > 0;
  }

  /** Returns true if every learner hashes an instance, whether or not a request has reached it. */
  boolean isPeriodic(final long instance) {
    return instance % interval == 0;
  }

  /** See {@link DivergenceDetector#isDue}. */
  boolean isDue(final long instance) {
    if (instance > applied + 1) {
      // Only a snapshot skips instances.
      awaitComparison(instance);
    }
    applied = instance;
    final boolean isRequested = instance == requested;
    if (instance >= requested) {
      requested = NONE;
      hasServed = isRequested;
      servedNs = nowNs;
    }
    if (instance < nextPeriodic) {
      return isRequested;
    }
    nextPeriodic = (instance / interval + 1) * interval;
    return isRequested || isPeriodic(instance);
  }

  /**
   * Handles a peer's request. The earliest instance wins, because one comparison serves all nodes.
   * A false instance therefore displaces no true one.
   */
  void onRequest(final long instance) {
    final boolean isTooSoon = hasServed && nowNs - servedNs < periodNs;
    if (isEnabled() && instance >= applied && !isTooSoon) {
      requested = Math.min(requested, instance);
    }
  }

  /** Notes that the state at an instance has been compared with that of a peer. */
  void onCompared(final long instance) {
    if (instance >= uncompared) {
      uncompared = NONE;
    }
  }

  /**
   * Returns the instance to request from the peers now, or {@link #NONE}.
   *
   * @param chosen the last instance that the leader has announced, or 0 if there is no leader.
   */
  long poll(final long chosen, final long nowNs) {
    this.nowNs = nowNs;
    if (uncompared == NONE || (sample > 0 && nowNs - sampledNs < periodNs)) {
      return NONE;
    }
    final long previous = sample;
    sample = chosen;
    sampledNs = nowNs;
    final boolean isCaughtUp = previous > 0 && previous <= Math.min(applied, chosen);
    if (!isCaughtUp || --periodsToWait > 0) {
      return NONE;
    }
    periodsToWait = backoff;
    backoff = Math.min(2 * backoff, MAX_BACKOFF);
    final long instance = chosen + (chosen - previous) / 2;
    requested = Math.min(requested, instance);
    return instance;
  }

  private void awaitComparison(final long from) {
    uncompared = isEnabled() ? from : NONE;
    sample = 0;
    backoff = 1;
    periodsToWait = 0;
  }
}
