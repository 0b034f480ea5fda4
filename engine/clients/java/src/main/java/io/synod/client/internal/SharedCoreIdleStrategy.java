package io.synod.client.internal;

import java.util.concurrent.locks.LockSupport;
import org.agrona.concurrent.IdleStrategy;
import org.agrona.concurrent.YieldingIdleStrategy;

/**
 * An idle strategy for busy threads that share cores. It yields, and occasionally sleeps for the
 * shortest possible time, which lets more threads run than a yield does. One thread uses an
 * instance.
 *
 * <p>Linux schedules the threads of each terminal session or service as a group, and a thread only
 * yields to its own group. Without the sleep, a node could therefore keep a node of another group
 * off the core for longer than an election timeout.
 *
 * <p>The strategy also yields after several consecutive cycles with work. Otherwise busy threads on
 * one core alternate only at the scheduler's time slice, which lasts milliseconds, while the
 * responses of one wait for the other.
 */
public final class SharedCoreIdleStrategy implements IdleStrategy {
  private static final int YIELDS_PER_SLEEP = 63;

  /**
   * This many yields directly after work count as one, because a response is likely to arrive soon
   * and a sleep takes 60 µs.
   */
  private static final int EARLY_YIELDS = 16;

  private static final int MAX_BUSY_CYCLES = 8;

  private int yieldParts;
  private int earlyYields;
  private int busyCycles;

  /** Creates a strategy for a single thread. */
  public SharedCoreIdleStrategy() {}

  @Override
  public void idle(final int workCount) {
    if (workCount > 0) {
      earlyYields = ++busyCycles < MAX_BUSY_CYCLES ? EARLY_YIELDS : 0;
    }
    if (workCount <= 0 || busyCycles >= MAX_BUSY_CYCLES) {
      idle();
    }
  }

  @Override
  public void idle() {
    busyCycles = 0;
    if (yieldParts >= YIELDS_PER_SLEEP * EARLY_YIELDS) {
      yieldParts = 0;
      LockSupport.parkNanos(1);
    } else {
      yieldParts += earlyYields > 0 ? 1 : EARLY_YIELDS;
      earlyYields = Math.max(0, earlyYields - 1);
      YieldingIdleStrategy.INSTANCE.idle();
    }
  }

  @Override
  public void reset() {
    // Keep the counters: the next sleep depends on the total number of yields, not on the time
    // since the last work.
  }
}
