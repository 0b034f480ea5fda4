package io.synod.server.internal.node.runtime;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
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
  void shouldRunLaterTasksAfterOneThrowsAndInterruptsItself() {
    final List<String> completed = new ArrayList<>();
    try (ThreadWorker worker = new ThreadWorker("test")) {
      worker.execute(
          () -> {
            Thread.currentThread().setUncaughtExceptionHandler((thread, e) -> {});
            Thread.currentThread().interrupt();
            throw new IllegalStateException("expected");
          });
      worker.execute(
          () -> {
            final boolean isInterrupted = Thread.currentThread().isInterrupted();
            worker.complete(() -> completed.add("interrupted=" + isInterrupted));
          });
      while (worker.doWork() == 0) {
        worker.await();
      }
    }

    assertEquals(List.of("interrupted=false"), completed);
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
