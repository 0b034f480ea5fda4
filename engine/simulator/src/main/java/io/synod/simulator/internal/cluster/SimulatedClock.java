package io.synod.simulator.internal.cluster;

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
    this.rate = rate;
  }

  public void jump(final long nowNs, final long aheadNs, final long wallOffsetNs) {
    monotonicNs(nowNs);
    monotonicNs += aheadNs;
    this.wallOffsetNs = wallOffsetNs;
  }
}
