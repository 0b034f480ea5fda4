package io.synod.server.internal.runtime;

import io.synod.client.internal.SharedCoreIdleStrategy;
import java.util.concurrent.TimeUnit;
import org.agrona.concurrent.IdleStrategy;
import org.agrona.concurrent.NanoClock;
import org.agrona.concurrent.SystemNanoClock;

/**
 * Spins while the thread has a core to itself, and otherwise acts as a {@link
 * SharedCoreIdleStrategy}. One thread uses an instance. It never spins on a system without {@link
 * SchedulerStats}.
 *
 * <p>The number of cores and the affinity mask do not show whether other processes use a core, so
 * the strategy observes the scheduler. Once a second it runs a trial in which it yields without
 * sleeping. If no other thread takes the core, it starts to spin.
 *
 * <p>A spinning thread still yields once a millisecond. A competitor that also yields returns the
 * core at once, so it causes almost no waiting time, and only the context switches reveal it. A
 * competitor that never yields causes few switches, but a long wait.
 */
public final class AutoIdleStrategy implements IdleStrategy, AutoCloseable {
  static final long TRIAL_INTERVAL_NS = TimeUnit.SECONDS.toNanos(1);
  static final long WINDOW_NS = TimeUnit.MILLISECONDS.toNanos(20);
  static final long YIELD_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(1);

  /** The core is shared if half of a spinning thread's yields give it to another thread. */
  private static final long MAX_SWITCHES_PER_WINDOW = WINDOW_NS / YIELD_INTERVAL_NS / 2;

  private static final long MAX_WAIT_PER_WINDOW_NS = WINDOW_NS / 4;

  private enum State {
    SHARING,
    TRIAL,
    SPINNING
  }

  private final IdleStrategy shared;
  private final Runnable yielder;
  private final SchedulerStats stats;
  private final NanoClock clock;
  private State state = State.SHARING;
  private long decisionNs;
  private long yieldNs;

  /** Creates a strategy that does not spin before its first trial. */
  public AutoIdleStrategy() {
    this(
        new SharedCoreIdleStrategy(),
        Thread::yield,
        new SchedulerStats(),
        SystemNanoClock.INSTANCE);
  }

  AutoIdleStrategy(
      final IdleStrategy shared,
      final Runnable yielder,
      final SchedulerStats stats,
      final NanoClock clock) {
    this.shared = shared;
    this.yielder = yielder;
    this.stats = stats;
    this.clock = clock;
    yieldNs = clock.nanoTime();
    decisionNs = yieldNs + TRIAL_INTERVAL_NS;
  }

  /** Returns true if the thread has a core to itself. Only that thread may call this. */
  public boolean isSpinning() {
    return state == State.SPINNING;
  }

  @Override
  public void idle(final int workCount) {
    final long nowNs = clock.nanoTime();
    if (nowNs - decisionNs >= 0) {
      state = nextState();
      decisionNs = nowNs + (state == State.SHARING ? TRIAL_INTERVAL_NS : WINDOW_NS);
    }
    if (state == State.SHARING) {
      shared.idle(workCount);
    } else if (nowNs - yieldNs >= 0 || (state == State.TRIAL && workCount <= 0)) {
      yieldNs = nowNs + YIELD_INTERVAL_NS;
      yielder.run();
    } else if (workCount <= 0) {
      Thread.onSpinWait();
    }
  }

  @Override
  public void idle() {
    idle(0);
  }

  @Override
  public void reset() {
    // Work does not change whether the core is shared.
  }

  /** Closes the file of statistics. Without this call, the garbage collector closes it. */
  @Override
  public void close() {
    stats.close();
  }

  private State nextState() {
    final long switches = stats.switches();
    final long waitedNs = stats.waitedNs();
    if (!stats.read()) {
      return State.SHARING;
    }
    if (state == State.SHARING) {
      return State.TRIAL;
    }
    final boolean isShared =
        stats.switches() - switches > MAX_SWITCHES_PER_WINDOW
            || stats.waitedNs() - waitedNs > MAX_WAIT_PER_WINDOW_NS;
    return isShared ? State.SHARING : State.SPINNING;
  }
}
