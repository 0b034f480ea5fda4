package io.synod.paxos;

/**
 * The duration of leader leases and the clock drift that they tolerate. The settings must be the
 * same on every node.
 *
 * @param durationNs how long an acceptor refuses to elect another leader after acknowledging a
 *     heartbeat, in nanoseconds of its own clock. 0 disables leases.
 * @param driftPercent how much a node's monotonic clock may run fast or slow, from 0 to {@link
 *     #MAX_DRIFT_PERCENT}.
 */
public record LeaseSettings(long durationNs, int driftPercent) {
  /** The largest drift bound, which allows a clock to run at 0.5 to 1.5 times the true rate. */
  public static final int MAX_DRIFT_PERCENT = 50;

  /** Disables leases. */
  public static final LeaseSettings NONE = new LeaseSettings(0, 0);

  private static final int ALL = 100;

  /**
   * Validates the settings.
   *
   * @throws IllegalArgumentException if a component is out of range.
   */
  public LeaseSettings {
    if (durationNs < 0) {
      throw new IllegalArgumentException("durationNs=" + durationNs + " must not be negative");
    }
    if (driftPercent < 0 || driftPercent > MAX_DRIFT_PERCENT) {
      throw new IllegalArgumentException(
          "driftPercent=" + driftPercent + " must be from 0 to " + MAX_DRIFT_PERCENT);
    }
  }

  boolean isOn() {
    return durationNs > 0;
  }

  /**
   * Returns how long the leader may rely on a grant, assuming that its own clock is slow and the
   * acceptor's is fast.
   */
  long leaderNs() {
    return durationNs * (ALL - driftPercent) / (ALL + driftPercent);
  }
}
