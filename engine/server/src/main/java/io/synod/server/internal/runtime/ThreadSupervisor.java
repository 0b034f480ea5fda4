package io.synod.server.internal.runtime;

import java.util.function.Supplier;

/**
 * Keeps the first failure of any thread of one node, so that the node's duty cycle can fail with
 * it.
 *
 * <p>A {@link NodeThread} inherits the supervisor of the thread that creates it, so no part of a
 * node can forget to register its threads. A {@link ThreadGroup} would also capture the threads
 * that a state machine starts, and Java 17 never collects one.
 */
public final class ThreadSupervisor {
  private static final ThreadLocal<ThreadSupervisor> CURRENT = new ThreadLocal<>();

  private String threadName;
  private volatile Throwable failure;

  /** Returns the supervisor of the node for which this thread is working, or null. */
  public static ThreadSupervisor current() {
    return CURRENT.get();
  }

  /** Replaces this thread's supervisor, and returns the previous one. Either may be null. */
  public static ThreadSupervisor swap(final ThreadSupervisor next) {
    final ThreadSupervisor previous = CURRENT.get();
    CURRENT.set(next);
    return previous;
  }

  /** Starts a node, and gives all the threads that this creates a new supervisor. */
  public static <T> T supervise(final Supplier<T> start) {
    final ThreadSupervisor previous = swap(new ThreadSupervisor());
    try {
      return start.get();
    } finally {
      swap(previous);
    }
  }

  /** Returns true if a node is running on this thread, although the application owns it. */
  public static boolean isOnCallerThread() {
    return current() != null && !(Thread.currentThread() instanceof NodeThread);
  }

  /**
   * Checks the node's threads.
   *
   * @throws IllegalStateException if one of them has failed.
   */
  public void check() {
    if (failure != null) {
      throw new IllegalStateException(
          "its thread " + threadName + " has failed with " + failure + "; restart the node",
          failure);
    }
  }

  /** Fails the node. This allocates nothing, because the heap may be exhausted. */
  public synchronized void onFailure(final Thread thread, final Throwable thrown) {
    if (failure == null) {
      threadName = thread.getName();
      failure = thrown;
    }
  }
}
