package io.synod.server.internal.statemachine;

import org.agrona.concurrent.EpochNanoClock;

/**
 * Makes timers fire in an idle cluster. Timers fire only when a log entry advances cluster time. If
 * a timer is due and no other entry would advance the time, the leader proposes a time entry.
 */
public final class TimerService {
  private final Timers timers;
  private final CommandProposer proposer;
  private final EpochNanoClock clock;

  /**
   * Creates the service.
   *
   * @param timers the timers as of the last applied entry.
   * @param clock the clock with which batches are timestamped.
   */
  public TimerService(
      final Timers timers, final CommandProposer proposer, final EpochNanoClock clock) {
    this.timers = timers;
    this.proposer = proposer;
    this.clock = clock;
  }

  /**
   * Adds a time entry if one is needed. Call this method before {@link CommandProposer#propose}.
   *
   * @return the number of entries added, which is 0 or 1.
   */
  public int doWork() {
    final long deadlineNs = timers.nextDeadlineNs();
    return deadlineNs != Timers.NEVER
            && proposer.mayProposeTime(deadlineNs)
            && clock.nanoTime() >= deadlineNs
        ? proposer.proposeTime()
        : 0;
  }
}
