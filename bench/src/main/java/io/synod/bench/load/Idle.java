package io.synod.bench.load;

import io.synod.client.internal.SharedCoreIdleStrategy;
import io.synod.server.internal.runtime.AutoIdleStrategy;
import org.agrona.concurrent.BackoffIdleStrategy;
import org.agrona.concurrent.BusySpinIdleStrategy;
import org.agrona.concurrent.IdleStrategy;
import org.agrona.concurrent.YieldingIdleStrategy;

/** The idle strategies that the polling threads of a benchmark can use. */
public enum Idle {
  /** Spins while the thread has a core to itself, and otherwise acts like {@link #YIELD}. */
  AUTO,
  /** Spins, which needs a dedicated core. */
  BUSY_SPIN,
  /**
   * Yields, and occasionally sleeps as briefly as possible. It suits hosts with fewer cores than
   * threads.
   */
  YIELD,
  /** Yields and never sleeps. */
  YIELD_ONLY,
  /** Yields, then parks for increasing periods. It suits a shared host. */
  BACK_OFF;

  /** Returns an idle strategy for use by one thread. */
  public IdleStrategy strategy() {
    return switch (this) {
      case AUTO -> new AutoIdleStrategy();
      case BUSY_SPIN -> new BusySpinIdleStrategy();
      case YIELD -> new SharedCoreIdleStrategy();
      case YIELD_ONLY -> YieldingIdleStrategy.INSTANCE;
      case BACK_OFF -> new BackoffIdleStrategy();
    };
  }
}
