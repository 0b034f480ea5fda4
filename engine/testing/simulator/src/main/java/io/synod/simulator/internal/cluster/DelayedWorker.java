package io.synod.simulator.internal.cluster;

import io.synod.server.internal.runtime.Worker;
import io.synod.simulator.internal.plan.SeededRandom;
import io.synod.simulator.internal.plan.SimulationPlan;

/**
 * A worker without a thread. It runs each task in one piece on the simulator's thread, after a
 * random delay.
 */
final class DelayedWorker extends Worker {
  private static final long MAX_DELAY_NS = 64 * SimulationPlan.MILLISECOND;
  private static final int TASKS_PER_DELAY = 4;

  private final SeededRandom random;
  private int queued;
  private boolean isScheduled;
  private long dueNs;

  DelayedWorker(final SeededRandom random) {
    this.random = random;
  }

  /**
   * Runs the tasks that are due.
   *
   * @param boundary is called before each task, and may crash the process.
   * @return the number of tasks that ran.
   */
  int advance(final long nowNs, final Runnable boundary) {
    int count = 0;
    while (queued > 0) {
      if (!isScheduled) {
        isScheduled = true;
        dueNs =
            nowNs
                + (random.nextInt(TASKS_PER_DELAY) == 0
                    ? random.nextLong(MAX_DELAY_NS >> random.nextInt(6))
                    : 0);
      }
      if (nowNs < dueNs) {
        break;
      }
      boundary.run();
      isScheduled = false;
      queued--;
      runNextTask();
      count++;
    }
    return count;
  }

  /** The base class calls this once for each queued task. */
  @Override
  public void wake() {
    queued++;
  }

  @Override
  public void start(final Runnable loop) {}

  @Override
  public void await() {}

  @Override
  public void join() {}

  @Override
  public void idle() {}
}
