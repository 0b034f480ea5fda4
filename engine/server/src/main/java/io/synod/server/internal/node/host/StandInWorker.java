package io.synod.server.internal.node.host;

import io.synod.server.internal.runtime.ThreadWorker;
import io.synod.server.internal.runtime.Worker;
import io.synod.server.internal.statemachine.UserCode;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntSupplier;
import org.agrona.LangUtil;
import org.agrona.concurrent.IdleStrategy;

/**
 * A worker that runs its tasks on the node's thread, while a stand-in thread runs the duty cycle. A
 * state machine that is bound to one thread can then be saved and loaded, and the node still votes
 * meanwhile. The engine keeps a single writer, because the two threads take turns.
 */
final class StandInWorker extends Worker {
  private final ThreadWorker standIn;
  private boolean hasTask;
  private volatile boolean isRunningTask;

  /** Whether the stand-in owns the engine. It changes only while the stand-in is idle. */
  private boolean isStandingIn;

  StandInWorker(final String name) {
    standIn = ThreadWorker.startedForTasks(name, UserCode.STACK_LENGTH);
  }

  boolean hasTask() {
    return hasTask;
  }

  /**
   * Runs the queued task on the calling thread. If the duty cycle throws meanwhile, it is not run
   * again, and this method throws the same after the task has ended.
   */
  void runTask(final IntSupplier dutyCycle, final IdleStrategy idle) {
    final CompletableFuture<Throwable> failure = new CompletableFuture<>();
    hasTask = false;
    isStandingIn = true;
    isRunningTask = true;
    standIn.execute(() -> failure.complete(standIn(dutyCycle, idle)));
    try {
      runNextTask();
    } finally {
      isRunningTask = false;
      failure.join();
      isStandingIn = false;
    }
    if (failure.join() != null) {
      LangUtil.rethrowUnchecked(failure.join());
    }
  }

  /** The completion lets the node apply commands again, so the stand-in must not run it. */
  @Override
  public int doWork() {
    return isStandingIn ? 0 : super.doWork();
  }

  @Override
  public void start(final Runnable loop) {}

  @Override
  public void wake() {
    hasTask = true;
  }

  @Override
  public void await() {}

  @Override
  public void join() {
    standIn.close();
  }

  @Override
  public void idle() {}

  /** Returns what the duty cycle has thrown, or null. */
  private Throwable standIn(final IntSupplier dutyCycle, final IdleStrategy idle) {
    try {
      while (isRunningTask) {
        idle.idle(dutyCycle.getAsInt());
      }
      return null;
    } catch (final Throwable e) {
      return e;
    }
  }
}
