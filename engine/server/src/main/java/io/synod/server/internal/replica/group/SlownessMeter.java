package io.synod.server.internal.replica.group;

import io.synod.server.internal.statemachine.TimeSlices;
import java.util.concurrent.TimeUnit;

/**
 * Measures the share of the last seconds in which the node kept everybody waiting, in slow
 * instances, in pauses of its process or in stalls of its event feed. All nodes apply the same log,
 * so a node whose share far exceeds another's has a slow host.
 */
final class SlownessMeter {
  /** A shorter duty cycle may only have waited for the scheduler. */
  private static final long PAUSE_NS = TimeUnit.MILLISECONDS.toNanos(50);

  /** The time constant of the exponential moving average. */
  private static final double DECAY_NS = TimeUnit.SECONDS.toNanos(2);

  private final TimeSlices time;
  private long nowNs;
  private long updatedNs;
  private double share;

  /** Whether the event feed has kept this duty cycle from applying anything. */
  private boolean isHeldUp;

  /** For how long the feed has done so without a break. */
  private long heldUpNs;

  SlownessMeter(final TimeSlices time) {
    this.time = time;
  }

  /**
   * Accounts for the duty cycle that has just ended. Call this before {@link TimeSlices#onCycle}.
   */
  void onCycle(final long cycleNs) {
    nowNs += cycleNs;
    // A node's work for its own clients says nothing about its host, so that time is left out.
    final long excusedNs = time.localWorkNs();
    updatedNs += Math.min(excusedNs, cycleNs);
    heldUpNs = isHeldUp ? heldUpNs + cycleNs : 0;
    isHeldUp = false;
    final boolean isPause = cycleNs >= PAUSE_NS || heldUpNs >= PAUSE_NS;
    final long lostNs = (isPause ? cycleNs : time.slowLogNs()) - excusedNs;
    if (lostNs > 0) {
      share = share * decay(nowNs - updatedNs) + 1 - decay(lostNs);
      updatedNs = nowNs;
    }
  }

  /** Notes that the event feed has no room, after the duty cycle has applied so many instances. */
  void onHeldUp(final int applied) {
    isHeldUp = applied == 0;
  }

  /** Returns for how long the event feed has kept the node from applying anything. */
  long heldUpNs() {
    return heldUpNs;
  }

  /** Returns a number from 0 to 100. */
  int percent() {
    return (int) Math.min(100, 100 * share * decay(nowNs - updatedNs));
  }

  private static double decay(final long elapsedNs) {
    return StrictMath.exp(-elapsedNs / DECAY_NS);
  }
}
