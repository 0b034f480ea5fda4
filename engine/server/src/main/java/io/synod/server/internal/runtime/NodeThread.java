package io.synod.server.internal.runtime;

/**
 * A thread that belongs to a node. If it ends by a {@link Throwable}, the {@link ThreadSupervisor}
 * of the thread that created it learns of that.
 *
 * <p>It ignores interrupts until its owner calls {@link #allowInterrupts}. Applications interrupt
 * whole thread groups, and their callbacks leave the interrupt status set. Either would close the
 * file that the thread uses next, or turn each of its waits into a busy loop.
 */
public final class NodeThread extends Thread {

  private final ThreadSupervisor supervisor = ThreadSupervisor.current();
  private volatile boolean isInterruptible;

  /** Creates a daemon thread that is not started yet. */
  public NodeThread(final Runnable body, final String name) {
    this(body, name, 0);
  }

  NodeThread(final Runnable body, final String name, final long stackLength) {
    super(null, body, name, stackLength);
    setDaemon(true);
    setUncaughtExceptionHandler((thread, thrown) -> fail(thrown));
  }

  /** Runs one of many tasks. If it throws, the node fails, but the thread remains for its stop. */
  public static void runTask(final Runnable task) {
    try {
      task.run();
    } catch (final Throwable e) {
      currentThread().getUncaughtExceptionHandler().uncaughtException(currentThread(), e);
    }
  }

  @Override
  public void run() {
    ThreadSupervisor.swap(supervisor);
    super.run();
  }

  /** Has an effect only after {@link #allowInterrupts}. */
  @Override
  public void interrupt() {
    if (isInterruptible) {
      super.interrupt();
    }
  }

  /** Lets the owner interrupt the thread in order to end it. */
  public void allowInterrupts() {
    isInterruptible = true;
  }

  /** The failure is also printed, because the node may be closing or may have lost its log. */
  private void fail(final Throwable thrown) {
    if (supervisor != null) {
      supervisor.onFailure(this, thrown);
    }
    getThreadGroup().uncaughtException(this, thrown);
  }
}
