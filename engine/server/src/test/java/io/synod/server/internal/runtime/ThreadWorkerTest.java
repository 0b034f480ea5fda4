package io.synod.server.internal.runtime;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import org.agrona.LangUtil;
import org.junit.jupiter.api.Test;

class ThreadWorkerTest {
  private static final int MORE_WORK = 1_000_000;

  /**
   * Otherwise the journal could be closed and its directory reused while the task still uses them.
   */
  @Test
  void shouldWaitForTheRunningTaskEvenIfTheClosingThreadIsInterrupted() throws Exception {
    final ThreadWorker worker = new ThreadWorker("test");
    final CountDownLatch begun = new CountDownLatch(1);
    final AtomicBoolean isDone = new AtomicBoolean();
    worker.execute(
        () -> {
          begun.countDown();
          while (!Thread.currentThread().isInterrupted()) {
            Thread.onSpinWait();
          }
          for (int i = 0; i < MORE_WORK; i++) {
            Thread.onSpinWait();
          }
          isDone.set(true);
        });
    begun.await();

    Thread.currentThread().interrupt();
    worker.close();

    assertTrue(Thread.interrupted(), "the interrupt status is preserved");
    assertTrue(isDone.get());
  }

  @Test
  void shouldReportATaskThatThrowsAndRunLaterOnesUninterrupted() {
    final IOException undeclared = new IOException("expected");
    final CompletableFuture<ThreadSupervisor> supervisor = new CompletableFuture<>();
    final AtomicBoolean isInterrupted = new AtomicBoolean();
    try (ThreadWorker worker = ThreadSupervisor.supervise(() -> new ThreadWorker("test"))) {
      worker.execute(
          () -> {
            Thread.currentThread().interrupt();
            LangUtil.rethrowUnchecked(undeclared);
          });
      worker.execute(
          () -> {
            isInterrupted.set(Thread.currentThread().isInterrupted());
            supervisor.complete(ThreadSupervisor.current());
          });

      assertSame(
          undeclared,
          assertThrows(IllegalStateException.class, supervisor.join()::check).getCause());
      assertFalse(isInterrupted.get());
      assertNull(ThreadSupervisor.current());
    }
  }

  @Test
  void shouldDiscardQueuedTasksWhenClosed() {
    final ThreadWorker worker = new ThreadWorker("test");
    final AtomicBoolean hasRun = new AtomicBoolean();
    worker.execute(
        () -> {
          while (!Thread.currentThread().isInterrupted()) {
            worker.idle();
          }
        });
    worker.execute(() -> hasRun.set(true));

    worker.close();

    assertFalse(hasRun.get());
    assertThrows(IllegalStateException.class, () -> worker.execute(() -> {}));
  }
}
