package io.synod.server.internal.statemachine;

import org.agrona.concurrent.NanoClock;

/**
 * Shares the node's thread between the protocol and the user's code. Each step of the duty cycle
 * that calls that code has a {@link Slice}, and starts no further call after it has used it up.
 *
 * <p>A call cannot be pre-empted, so a step <em>rests</em> after a slow one. A series of slow calls
 * would otherwise leave the other steps one short slice between them, so an observer that runs
 * scans would fall behind, and an election, which needs several prompt round trips, would never
 * end. The rest is as long as the call if the node is busy, and much shorter if it is idle. The
 * time since the step's previous slow call counts towards it, so an isolated one needs none.
 */
public final class TimeSlices {
  /** A rest passes this many times as fast on an idle node. The log's always does, to keep up. */
  private static final int SPEED_UP = 16;

  /** A rest is this many times as long during an election, so that those of a quorum overlap. */
  private static final int ELECTION_SLOW_DOWN = 4;

  private static final long FULLY_RESTED = Long.MIN_VALUE / 2;

  private final Slice background = new Slice(ServiceTimeouts.SLICE_NS);
  private final Slice checks = new Slice(ServiceTimeouts.SLICE_NS);
  private final Slice subscribers = new Slice(ServiceTimeouts.SLICE_NS);
  private final Slice log = new Slice(ServiceTimeouts.SLICE_NS);
  private final Slice queries = new Slice(ServiceTimeouts.QUERY_SLICE_NS);
  private NanoClock clock = () -> 0;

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

  /** The slice in which the authoriser and the throttle check commands and connections. */
  public Slice checks() {
    return checks;
  }

  /** The slice in which the authoriser admits subscribers to the feed. */
  public Slice subscribers() {
    return subscribers;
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
    final long otherNs = Math.max(0, cycleNs - slowCallsNs);
    final long fastNs = isElecting ? otherNs / ELECTION_SLOW_DOWN : otherNs * SPEED_UP;
    final long restedNs = isElecting || wasIdle ? fastNs : otherNs;
    log.rest(fastNs);
    background.rest(restedNs);
    checks.rest(restedNs);
    subscribers.rest(restedNs);
    queries.rest(restedNs);
    slowCallsNs = 0;
    outputNs = 0;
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

  /** The time of one step. It does not read the clock unless the step makes a call. */
  public final class Slice {
    private final long lengthNs;
    private long leftNs;
    private boolean isTiming;
    private long lapStartNs;
    private long slowNs;

    /** The rest that is still due. A negative one has been taken in advance. */
    private long restNs = FULLY_RESTED;

    private Slice(final long lengthNs) {
      this.lengthNs = lengthNs;
    }

    /** Starts the step, and returns {@link #mayCall}. */
    public boolean begin() {
      leftNs = lengthNs;
      isTiming = false;
      return restNs <= 0;
    }

    public boolean isUsedUp() {
      return leftNs <= 0;
    }

    /** Returns false if the next call must wait for a later duty cycle. */
    public boolean mayCall() {
      return leftNs > 0 && restNs <= 0;
    }

    /** Returns the time at which the step's previous call has ended, or else the current time. */
    public long beginCall() {
      if (!isTiming) {
        isTiming = true;
        lapStartNs = clock.nanoTime();
      }
      return lapStartNs;
    }

    /** Charges the time since {@link #beginCall}'s result, and returns that time. */
    public long endCall() {
      final long elapsedNs = clock.nanoTime() - lapStartNs;
      lapStartNs += elapsedNs;
      leftNs -= elapsedNs;
      if (elapsedNs >= ServiceTimeouts.SLOW_CALL_NS) {
        slowNs += elapsedNs;
        slowCallsNs += elapsedNs;
        restNs = Math.max(0, restNs + elapsedNs);
      }
      return elapsedNs;
    }

    private void rest(final long restedNs) {
      slowNs = 0;
      restNs = Math.max(FULLY_RESTED, restNs - restedNs);
    }
  }
}
