package io.synod.server.internal.peers.transport;

import io.synod.server.internal.runtime.NodeThread;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/**
 * Creates and frees the large log buffers of a media driver on a thread of its own. Aeron does both
 * in the driver's conductor, which normally runs on the node's thread. The buffers for one peer
 * take tens of milliseconds, for which a leader would commit nothing whenever a member is added or
 * removed. This class is thread-safe.
 */
final class TermBufferWorker implements Executor, AutoCloseable {
  /**
   * How long a buffer waits to be freed. The Aeron client unmaps it within this time, which matters
   * because the kernel frees the pages on the thread that removes the last mapping.
   */
  private static final long FREE_DELAY_MS = 5_000;

  private record Prepared(ReservedTermBuffers log, boolean isSparse) {}

  private final Queue<Prepared> prepared = new ConcurrentLinkedQueue<>();
  private final Queue<Runnable> retired = new ConcurrentLinkedQueue<>();
  private final TermBufferFactory factory;
  private final ScheduledThreadPoolExecutor executor;
  private volatile NodeThread thread;

  /** Names the files. It is negative, so that it differs from Aeron's correlation ids. */
  private long fileId;

  /**
   * Starts the thread at once, so that it does not inherit the affinity of a pinned thread later.
   *
   * @param guard the guard of a driver that has been launched, or of an external one.
   */
  public TermBufferWorker(final DriverGuard guard, final String threadName) {
    executor =
        new ScheduledThreadPoolExecutor(
            1,
            loop -> {
              thread = new NodeThread(loop, threadName);
              return thread;
            });
    executor.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
    executor.prestartCoreThread();
    factory = guard.logs();
    if (factory != null) {
      factory.worker(this);
    }
  }

  /**
   * Creates the buffer for a publication that the caller adds once the result is complete. The
   * buffer is freed again if no publication takes it within a few seconds.
   *
   * @return a future that fails if shared memory or file descriptors are short.
   */
  public CompletableFuture<Void> prepare(final int termLength, final boolean isSparse) {
    return factory == null
        ? CompletableFuture.completedFuture(null)
        : CompletableFuture.runAsync(() -> create(termLength, isSparse), executor);
  }

  /** Runs a short task that must not run on the node's thread, such as starting another thread. */
  @Override
  public void execute(final Runnable task) {
    executor.execute(supervised(task));
  }

  /** Frees all waiting buffers. Call this before the driver closes. */
  @Override
  public void close() {
    // The executor wakes its idle thread with an interrupt.
    thread.allowInterrupts();
    executor.shutdown();
    // A running task updates a counter in the driver's mapped file, so it must end first.
    boolean isInterrupted = false;
    while (!executor.isTerminated()) {
      try {
        final boolean unused = executor.awaitTermination(1, TimeUnit.SECONDS);
      } catch (final InterruptedException e) {
        isInterrupted = true;
      }
    }
    prepared.forEach(this::discard);
    retired.forEach(this::free);
    if (isInterrupted) {
      Thread.currentThread().interrupt();
    }
  }

  /** Returns a prepared buffer, or null if none matches. */
  @SuppressWarnings("ModifyCollectionInEnhancedForLoop") // The queue is concurrent.
  ReservedTermBuffers take(final int termLength, final boolean isSparse) {
    for (final Prepared each : prepared) {
      if (each.log.termLength() == termLength
          && each.isSparse == isSparse
          && prepared.remove(each)) {
        return each.log;
      }
    }
    return null;
  }

  /** Runs the action that frees a buffer later, or at once if this worker is closed. */
  void retire(final Runnable action) {
    retired.add(action);
    later(() -> free(action));
  }

  private void create(final int termLength, final boolean isSparse) {
    if (!executor.isShutdown()) {
      final Prepared log =
          new Prepared(factory.createPublication(--fileId, termLength, isSparse), isSparse);
      prepared.add(log);
      later(() -> discard(log));
    }
  }

  private void later(final Runnable task) {
    try {
      final var unused = executor.schedule(supervised(task), FREE_DELAY_MS, TimeUnit.MILLISECONDS);
    } catch (final RejectedExecutionException e) {
      task.run();
    }
  }

  /** The executor would keep the failure of a task in a future that nobody reads. */
  private static Runnable supervised(final Runnable task) {
    return () -> NodeThread.runTask(task);
  }

  private void discard(final Prepared log) {
    if (prepared.remove(log)) {
      log.log.close();
    }
  }

  private void free(final Runnable action) {
    if (retired.remove(action)) {
      action.run();
    }
  }
}
