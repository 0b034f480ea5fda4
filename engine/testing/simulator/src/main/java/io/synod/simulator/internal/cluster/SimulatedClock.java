package io.synod.simulator.internal.cluster;

import io.synod.server.internal.statemachine.ServiceTimeouts;

/**
 * The clocks of one node: a monotonic clock that may run fast or slow and jump forwards, and a wall
 * clock that may jump in either direction.
 */
public final class SimulatedClock {
  public static final long EPOCH_NS = 1_700_000_000_000_000_000L;

  private double rate = 1;
  private long trueNs;
  private long monotonicNs;
  private long wallOffsetNs;

  // The errors so far, for the check of cluster time.
  private long minOffsetNs;
  private long maxOffsetNs;
  private long shortJumpsNs;
  private long driftGainNs;
  private long rateSinceNs;

  /**
   * Reads the monotonic clock, which never decreases.
   *
   * @param nowNs the true simulated time, which must never decrease.
   */
  long monotonicNs(final long nowNs) {
    monotonicNs = peekNs(nowNs);
    trueNs = nowNs;
    return monotonicNs;
  }

  /**
   * Reads the monotonic clock for a checker. A reading by the node rounds the clock, which would
   * change the run.
   */
  public long peekNs(final long nowNs) {
    return monotonicNs + (rate == 1 ? nowNs - trueNs : (long) ((nowNs - trueNs) * rate));
  }

  /** Returns the wall-clock time in nanoseconds since 1970. */
  public long wallNs(final long nowNs) {
    return EPOCH_NS + wallOffsetNs + nowNs;
  }

  /** Sets the rate of the monotonic clock from now on. A rate of 1 is accurate. */
  public void rate(final long nowNs, final double rate) {
    monotonicNs(nowNs);
    driftGainNs = driftGainNs(nowNs);
    rateSinceNs = nowNs;
    this.rate = rate;
  }

  /** Advances the monotonic clock, and sets how far the wall clock is from the simulated time. */
  public void jump(final long nowNs, final long aheadNs, final long wallOffsetNs) {
    monotonicNs(nowNs);
    monotonicNs += aheadNs;
    this.wallOffsetNs = wallOffsetNs;
    minOffsetNs = Math.min(minOffsetNs, wallOffsetNs);
    maxOffsetNs = Math.max(maxOffsetNs, wallOffsetNs);
    if (aheadNs < ServiceTimeouts.MAX_CLOCK_SAMPLE_AGE_NS) {
      shortJumpsNs += aheadNs;
    }
  }

  /** Returns how far the wall clock is ahead of the simulated time. */
  public long offsetNs() {
    return wallOffsetNs;
  }

  /** Returns the lowest {@link #offsetNs} so far. */
  public long minOffsetNs() {
    return minOffsetNs;
  }

  /** Returns the highest {@link #offsetNs} so far. */
  public long maxOffsetNs() {
    return maxOffsetNs;
  }

  /** Returns the sum of the monotonic clock's jumps that are too short to expire a sample. */
  public long shortJumpsNs() {
    return shortJumpsNs;
  }

  /** Returns the time that the monotonic clock has gained while it ran fast. */
  public long driftGainNs(final long nowNs) {
    return driftGainNs + (long) (Math.max(0, rate - 1) * (nowNs - rateSinceNs));
  }

  /** Starts the record of this clock's errors again. */
  public void forgetErrors(final long nowNs) {
    minOffsetNs = wallOffsetNs;
    maxOffsetNs = wallOffsetNs;
    shortJumpsNs = 0;
    driftGainNs = 0;
    rateSinceNs = nowNs;
  }
}
