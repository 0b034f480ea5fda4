package io.synod.server.internal.statemachine;

import org.agrona.concurrent.EpochNanoClock;

/**
 * Makes timers fire in an idle cluster. Timers fire only when a log entry advances cluster time. If
 * a timer is due and no other entry would advance the time, the leader proposes a time entry. A new
 * leader also proposes its {@link TimerLimit}.
 */
public final class TimerService {
  private static final long NONE = -1;

  private final Timers timers;
  private final TimerLimit limit;
  private final CommandProposer proposer;
  private final EpochNanoClock clock;

  /** The instance after which a new leader has yet to compare its limit with the cluster's. */
  private long limitDueAfter = NONE;

  /**
   * Creates the service.
   *
   * @param timers the timers as of the last applied entry.
   * @param clock the clock with which batches are timestamped.
   */
  public TimerService(
      final Timers timers,
      final TimerLimit limit,
      final CommandProposer proposer,
      final EpochNanoClock clock) {
    this.timers = timers;
    this.limit = limit;
    this.proposer = proposer;
    this.clock = clock;
  }

  /** Notes that this node leads. Its predecessors' entries may still change the limit or format. */
  public void onLeading() {
    limitDueAfter = proposer.lastInstance();
  }

  public void onFollowing() {
    limitDueAfter = NONE;
  }

  /**
   * Adds a time entry if one is needed. Call this method before {@link CommandProposer#propose}.
   *
   * @return the number of entries added, which is 0 or 1.
   */
  public int doWork() {
    if (limitDueAfter != NONE && proposer.appendTimerLimit(limit, limitDueAfter)) {
      limitDueAfter = NONE;
    }
    final long deadlineNs = timers.nextDeadlineNs();
    return deadlineNs != Timers.NEVER
            && proposer.mayProposeTime(deadlineNs)
            && clock.nanoTime() >= deadlineNs
        ? proposer.proposeTime()
        : 0;
  }
}
