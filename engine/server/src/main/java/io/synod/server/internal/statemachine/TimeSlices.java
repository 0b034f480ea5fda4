package io.synod.server.internal.statemachine;

import org.agrona.concurrent.NanoClock;

/**
 * Shares the node's thread between the protocol and the user's code. Each step of the duty cycle
 * that calls that code has a {@link Slice}, and starts no further call after it has used it up.
 *
 * <p>A call cannot be pre-empted, so a step <em>rests</em> after a slow one. A series of slow calls
 * would otherwise leave the other steps one short slice between them, so an observer that runs
 * scans would fall behind, and an election, which needs several prompt round trips, would never
 * end. The rest is as long as the call if the node is busy, and much shorter if it is idle.
 */
public final class TimeSlices {
  /** A rest passes this many times as fast while the node has nothing else to do. */
  private static final int IDLE_SPEED_UP = 16;

  /** A rest is this many times as long during an election, so that those of a quorum overlap. */
  private static final int ELECTION_SLOW_DOWN = 4;

  private final Slice background = new Slice(ServiceTimeouts.SLICE_NS);
  private final Slice checks = new Slice(ServiceTimeouts.SLICE_NS);
  private final Slice log = new Slice(ServiceTimeouts.SLICE_NS);
  private final Slice queries = new Slice(ServiceTimeouts.QUERY_SLICE_NS);
  private final Slice[] slices = {background, checks, log, queries};
  private NanoClock clock = () -> 0;
  private boolean isAnyResting;

  // The use of the current duty cycle.
  private long slowCallsNs;
  private long outputNs;

  /** Sets the monotonic clock. By default, calls take no time. */
  public void clock(final NanoClock value) {
    clock = value;
  }

  /** The slice for the application's background work. */
  Slice background() {
    return background;
  }

  /** The slice for the authoriser and the throttle, unless they check a query. */
  public Slice checks() {
    return checks;
  }

  /** The slice for applying the log. Each instance counts as one call. */
  public Slice log() {
    return log;
  }

  /** The slice for queries and their checks. */
  public Slice queries() {
    return queries;
  }

  /**
   * Ends a duty cycle.
   *
   * @param cycleNs its length, including the time for which the host has idled afterwards.
   * @param wasIdle whether it has found no work.
   * @param isElecting whether the node lacks a leader or a quorum, or is transferring leadership.
   */
  public void onCycle(final long cycleNs, final boolean wasIdle, final boolean isElecting) {
    outputNs = 0;
    if (!isAnyResting) {
      return;
    }
    long restedNs = Math.max(0, cycleNs - slowCallsNs);
    if (isElecting) {
      restedNs = (restedNs + ELECTION_SLOW_DOWN - 1) / ELECTION_SLOW_DOWN;
    } else if (wasIdle) {
      restedNs *= IDLE_SPEED_UP;
    }
    slowCallsNs = 0;
    isAnyResting = false;
    for (final Slice slice : slices) {
      slice.slowNs = 0;
      slice.restNs = Math.max(0, slice.restNs - restedNs);
      if (slice.restNs > 0) {
        isAnyResting = true;
      }
    }
  }

  /** Returns the time that slow instances have taken in this duty cycle. */
  public long slowLogNs() {
    return log.slowNs;
  }

  /** Returns the time of this duty cycle's slow calls and long outputs, which no peer shares. */
  public long localWorkNs() {
    return slowCallsNs - log.slowNs + outputNs;
  }

  public long nanoTime() {
    return clock.nanoTime();
  }

  void onOutput(final long sinceNs) {
    outputNs += clock.nanoTime() - sinceNs;
  }

  /** The time of one step. It reads the clock once for each call, and not at all without one. */
  public final class Slice {
    private final long lengthNs;
    private long leftNs;
    private boolean isTiming;
    private long lapStartNs;
    private long slowNs;
    private long restNs;

    private Slice(final long lengthNs) {
      this.lengthNs = lengthNs;
    }

    /** Starts the step, and returns {@link #mayCall}. */
    public boolean begin() {
      leftNs = lengthNs;
      isTiming = false;
      return restNs == 0;
    }

    public boolean isUsedUp() {
      return leftNs <= 0;
    }

    /** Returns false if the next call must wait for a later duty cycle. */
    public boolean mayCall() {
      return leftNs > 0 && restNs == 0;
    }

    /** Returns the time at which the step's previous call has ended, or else the current time. */
    public long beginCall() {
      if (!isTiming) {
        isTiming = true;
        lapStartNs = clock.nanoTime();
      }
      return lapStartNs;
    }

    /** Charges the time since {@link #beginCall}'s result. */
    public void endCall() {
      final long elapsedNs = clock.nanoTime() - lapStartNs;
      lapStartNs += elapsedNs;
      leftNs -= elapsedNs;
      if (elapsedNs >= ServiceTimeouts.SLOW_CALL_NS) {
        slowNs += elapsedNs;
        slowCallsNs += elapsedNs;
        restNs += elapsedNs;
        isAnyResting = true;
      }
    }
  }
}
