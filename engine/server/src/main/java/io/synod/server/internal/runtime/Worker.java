package io.synod.server.internal.runtime;

import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Consumer;

/**
 * One background thread that works for an owner thread. Production uses {@link ThreadWorker}; a
 * simulation substitutes a worker that runs only when the simulator schedules it.
 *
 * <p>A worker runs either one loop ({@link #start}) or a queue of tasks ({@link #execute}). Workers
 * are never pooled: each user creates its own, so an fsync never queues behind housekeeping.
 */
public abstract class Worker implements AutoCloseable {
  @FunctionalInterface
  public interface Factory {
    /** Creates a worker that is not started yet. The name is that of its thread. */
    Worker create(String name);
  }

  private final Queue<Runnable> tasks = new ConcurrentLinkedQueue<>();
  private final Queue<Runnable> completions = new ConcurrentLinkedQueue<>();
  private boolean runsTasks;
  private volatile boolean isClosed;

  /** Runs the loop on the worker's thread, which ends when the loop returns. Call at most once. */
  public abstract void start(Runnable loop);

  /** Makes the current or next call of {@link #idle} return. Any thread may call this. */
  public abstract void wake();

  /** Lets the owner wait briefly for the worker to make progress. May return spuriously. */
  public abstract void await();

  /** Waits until the loop has returned, even if the caller is interrupted. */
  public abstract void join();

  /** Blocks the worker until {@link #wake} is called. May return spuriously. */
  public abstract void idle();

  /**
   * Lets other threads use the worker's core. The worker calls this between small steps, because it
   * would otherwise keep the node's thread waiting for a time slice of several milliseconds.
   */
  public void yieldCore() {}

  /** Slows a long task down, so that it uses at most half a core. The task calls this often. */
  public void throttle() {}

  /** Queues a task after all earlier ones and starts the worker if necessary. For the owner. */
  public final void execute(final Runnable task) {
    if (isClosed) {
      throw new IllegalStateException("the worker is closed");
    }
    if (!runsTasks) {
      runsTasks = true;
      start(this::runTasks);
    }
    tasks.add(task);
    wake();
  }

  /**
   * Like {@link #execute(Runnable)}, but whatever the task throws is passed to the owner, in {@link
   * #doWork}.
   */
  public final void execute(final Runnable task, final Consumer<Throwable> onFailure) {

    execute(
        () -> {
          try {
            task.run();
          } catch (final RuntimeException | Error e) {
            complete(() -> onFailure.accept(e));
          }
        });
  }

  /** Queues a completion that the owner runs in {@link #doWork}. Tasks report results this way. */
  public final void complete(final Runnable completion) {
    completions.add(completion);
  }

  /** Runs the queued completions on the owner's thread and returns their number. */
  public int doWork() {
    int count = 0;
    for (Runnable next = completions.poll(); next != null; next = completions.poll()) {
      next.run();
      count++;
    }
    return count;
  }

  /**
   * Discards the queued tasks, interrupts the running one and waits for it. The wait is necessary
   * because the task may be using the node's directory.
   */
  @Override
  public final void close() {
    isClosed = true;
    tasks.clear();
    interruptAndJoin();
  }

  /** Stops the worker for {@link #close}. */
  protected void interruptAndJoin() {
    join();
  }

  /** Runs one task on the worker's thread. */
  protected void run(final Runnable task) {
    task.run();
  }

  /** Runs the oldest queued task on the calling thread. Returns false if there is none. */
  protected final boolean runNextTask() {
    final Runnable task = tasks.poll();
    if (task != null) {
      run(task);
    }
    return task != null;
  }

  private void runTasks() {
    while (!isClosed) {
      if (!runNextTask()) {
        idle();
      }
    }
  }
}
