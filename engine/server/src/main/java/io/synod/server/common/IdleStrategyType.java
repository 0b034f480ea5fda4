package io.synod.server.common;

import io.synod.client.internal.SharedCoreIdleStrategy;
import io.synod.server.internal.runtime.AutoIdleStrategy;
import java.util.concurrent.TimeUnit;
import org.agrona.concurrent.BackoffIdleStrategy;
import org.agrona.concurrent.BusySpinIdleStrategy;
import org.agrona.concurrent.IdleStrategy;

/** Determines how a node's thread waits for work. */
public enum IdleStrategyType {
  /**
   * Spins while the thread has a core to itself, and otherwise acts like {@link #YIELD}. It
   * observes the Linux scheduler: it stops spinning within 40 milliseconds if another thread needs
   * the core, and tries again once a second.
   */
  AUTO,
  /** Spins. This has the lowest latency, but only if the thread has a core to itself. */
  BUSY_SPIN,
  /** Yields to other threads. This has low latency on shared cores. */
  YIELD,
  /**
   * Spins, yields and then sleeps for up to a millisecond. This saves CPU time on a lightly loaded
   * node.
   */
  BACK_OFF,

  /**
   * Like {@link #BACK_OFF}, but a node's own thread sleeps for 15 milliseconds at a time while it
   * has no commands or queries. This uses the least CPU time, and the first commit after a quiet
   * period takes tens of milliseconds.
   */
  SLEEP;

  private static final long SPINS = 100;
  private static final long YIELDS = 10;

  /**
   * Creates a strategy for one thread, such as an application's thread that runs a node's duty
   * cycle.
   */
  public IdleStrategy create() {
    return switch (this) {
      case AUTO -> new AutoIdleStrategy();
      case BUSY_SPIN -> new BusySpinIdleStrategy();
      case YIELD -> new SharedCoreIdleStrategy();
      case BACK_OFF, SLEEP ->
          new BackoffIdleStrategy(
              SPINS, YIELDS, TimeUnit.MICROSECONDS.toNanos(1), TimeUnit.MILLISECONDS.toNanos(1));
    };
  }
}
