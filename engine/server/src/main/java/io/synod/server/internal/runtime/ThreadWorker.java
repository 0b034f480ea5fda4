package io.synod.server.internal.runtime;

import java.util.Arrays;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/** A worker with a {@link NodeThread} of its own. */
public final class ThreadWorker extends Worker {
  private static final long AWAIT_NS = TimeUnit.MILLISECONDS.toNanos(10);
  private static final long CLOSE_TIMEOUT_NS = TimeUnit.SECONDS.toNanos(60);
  private static final long MIN_THROTTLE_NS = TimeUnit.MICROSECONDS.toNanos(50);

  private final NodeThread thread;
  private Runnable loop;

  /** When the current task began or last slept. Only the worker's thread uses it. */
  private long busySinceNs;

  /** Creates a worker with a daemon thread. */
  public ThreadWorker(final String name) {
    this(name, true, 0);
  }

  /**
   * Creates a worker. Unless it is a daemon, it keeps the JVM alive while it runs.
   *
   * @param stackLength in bytes, or 0 for the default.
   */
  public ThreadWorker(final String name, final boolean isDaemon, final long stackLength) {
    thread = new NodeThread(() -> loop.run(), name, stackLength);
    thread.setDaemon(isDaemon);
  }

  /**
   * Creates a worker for tasks and starts it at once. A thread inherits the CPU affinity of the
   * thread that starts it, so a worker that started later would share a pinned node's core.
   */
  public static ThreadWorker startedForTasks(final String name, final long stackLength) {
    final ThreadWorker worker = new ThreadWorker(name, true, stackLength);
    worker.execute(() -> {});
    return worker;
  }

  @Override
  public void start(final Runnable loop) {
    this.loop = loop;
    thread.start();
  }

  @Override
  public void wake() {
    LockSupport.unpark(thread);
  }

  @Override
  public void await() {
    LockSupport.parkNanos(this, AWAIT_NS);
  }

  @Override
  public void join() {
    join(Long.MAX_VALUE);
  }

  /**
   * Waits until the loop has returned or the timeout has passed. An interrupt does not shorten the
   * wait, but the caller's interrupt status is preserved.
   *
   * @return false if the timeout has passed.
   */
  public boolean join(final long timeoutNs) {
    if (Thread.currentThread() == thread) {
      // A user's callback is closing its own node. The loop ends after the callback returns.
      return true;
    }
    final long startNs = System.nanoTime();
    boolean isInterrupted = false;
    long remainingNs = timeoutNs;
    while (thread.isAlive() && remainingNs > 0) {
      try {
        TimeUnit.NANOSECONDS.timedJoin(thread, remainingNs);
      } catch (final InterruptedException e) {
        isInterrupted = true;
      }
      remainingNs = timeoutNs - (System.nanoTime() - startNs);
    }
    if (isInterrupted) {
      Thread.currentThread().interrupt();
    }
    return !thread.isAlive();
  }

  /** Returns true if the thread has called {@link System#exit}, from which it will never return. */
  public boolean isExitingJvm() {
    return Arrays.stream(thread.getStackTrace())
        .anyMatch(
            frame ->
                frame.getClassName().equals(Runtime.class.getName())
                    && frame.getMethodName().equals("exit"));
  }

  /** Interrupts the thread in order to end it, which may close the channel that it is using. */
  public void interrupt() {
    thread.allowInterrupts();
    thread.interrupt();
  }

  @Override
  public void idle() {
    LockSupport.park(this);
  }

  @Override
  @SuppressWarnings("ThreadPriorityCheck")
  public void yieldCore() {
    Thread.yield();
  }

  @Override
  public void throttle() {
    final long busyNs = System.nanoTime() - busySinceNs;
    if (busyNs >= MIN_THROTTLE_NS) {
      LockSupport.parkNanos(busyNs);
      busySinceNs = System.nanoTime();
    }
  }

  @Override
  protected void interruptAndJoin() {
    interrupt();
    if (!join(CLOSE_TIMEOUT_NS)) {
      throw new IllegalStateException(
          "the thread "
              + thread.getName()
              + " does not respond to an interrupt; take a thread dump to see where it is blocked");
    }
  }

  @Override
  protected void run(final Runnable task) {
    busySinceNs = System.nanoTime();
    NodeThread.runTask(task);
  }
}
