package io.synod.verification.disk;

import io.synod.server.internal.runtime.Worker;
import io.synod.simulator.SimulationFailure;
import io.synod.simulator.internal.plan.SeededRandom;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.concurrent.Semaphore;

/**
 * The simulated {@link Worker}. Its thread and the simulator's thread never run at the same time,
 * so a seed determines the order of all events.
 */
final class SteppedWorker extends Worker {
  private static final int MAX_STEPS_TO_END = 1000;

  /** On average, one call of {@link #throttle} in this many lets simulated time pass. */
  private static final int THROTTLES_PER_DELAY = 8;

  /** On average, one task in this many starts late. */
  private static final int TASKS_PER_DELAY = 4;

  private final Semaphore workerTurn = new Semaphore(0);
  private final Semaphore simulatorTurn = new Semaphore(0);
  private final String name;
  private final Scheduler scheduler;
  private final SeededRandom random;
  private Thread thread;
  private Throwable failure;
  private boolean isWoken;
  private boolean isWaiting;
  private long dueNs;
  private boolean hasEnded = true;

  /** The simulated host, as far as a worker needs it. */
  interface Scheduler {
    /** Schedules a worker that has been started. */
    void onStart(SteppedWorker worker);

    /** Lets simulated time pass for the calling worker. Throws if the process dies meanwhile. */
    void delay() throws IOException;
  }

  /** Creates a worker whose tasks are delayed at points that the random source chooses. */
  SteppedWorker(final String name, final Scheduler scheduler, final SeededRandom random) {
    this.name = name;
    this.scheduler = scheduler;
    this.random = random;
  }

  /** Whether the calling thread is this worker's. */
  boolean isCaller() {
    return Thread.currentThread() == thread;
  }

  /** Whether the loop has returned or was never started. */
  boolean hasEnded() {
    return hasEnded;
  }

  /** Whether the worker has been woken and is not waiting for the disk. */
  boolean isReady() {
    return !hasEnded && isWoken && !isWaiting;
  }

  /** Whether the worker is waiting for a disk operation that has finished by now. */
  boolean isServed(final long nowNs) {
    return isWaiting() && nowNs >= dueNs;
  }

  /** Runs the worker until it idles, waits for the disk or ends. */
  void step() {
    workerTurn.release();
    simulatorTurn.acquireUninterruptibly();
    if (failure != null) {
      throw new SimulationFailure("the worker " + name + " failed: " + failure, failure);
    }
  }

  /** Suspends the calling worker until the given simulated time. */
  void waitForDisk(final long untilNs) {
    dueNs = untilNs;
    isWaiting = true;
    pause();
    isWaiting = false;
  }

  @Override
  public void start(final Runnable loop) {
    hasEnded = false;
    isWoken = true;
    scheduler.onStart(this);
    thread = new Thread(() -> runLoop(loop), "simulated-" + name);
    thread.setDaemon(true);
    thread.start();
  }

  @Override
  public void wake() {
    isWoken = true;
  }

  @Override
  public void await() {
    if (!isReady() && !isWaiting()) {
      throw new SimulationFailure("deadlock: the node waits for the idle worker " + name);
    }
    step();
  }

  @Override
  public void join() {
    for (int i = 0; i < MAX_STEPS_TO_END && !hasEnded; i++) {
      isWoken = true;
      step();
    }
    if (!hasEnded) {
      throw new SimulationFailure("the worker " + name + " does not end");
    }
  }

  @Override
  public void idle() {
    if (!isWoken) {
      pause();
    }
    isWoken = false;
  }

  @Override
  public void throttle() {
    try {
      maybeDelay(THROTTLES_PER_DELAY);
    } catch (final IOException ex) {
      throw new UncheckedIOException(ex);
    }
  }

  @Override
  protected void run(final Runnable task) {
    try {
      maybeDelay(TASKS_PER_DELAY);
    } catch (final IOException processDied) {
      return;
    }
    task.run();
  }

  private void maybeDelay(final int oneIn) throws IOException {
    if (random.nextInt(oneIn) == 0) {
      scheduler.delay();
    }
  }

  private boolean isWaiting() {
    return !hasEnded && isWaiting;
  }

  private void pause() {
    simulatorTurn.release();
    workerTurn.acquireUninterruptibly();
  }

  private void runLoop(final Runnable loop) {
    workerTurn.acquireUninterruptibly();
    isWoken = false;
    try {
      loop.run();
    } catch (final Throwable ex) {
      failure = ex;
    } finally {
      hasEnded = true;
      simulatorTurn.release();
    }
  }
}
