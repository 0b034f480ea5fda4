package io.synod.server.internal.peers.transport;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.server.internal.config.NetworkTap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

class TermBufferWorkerTest {
  @Test
  void shouldRunOtherTasksUntilAThreadCanBeStarted() throws InterruptedException {
    final AtomicBoolean isAtLimit = new AtomicBoolean(true);
    final CountDownLatch started = new CountDownLatch(1);
    try (TermBufferWorker worker =
        new TermBufferWorker(new DriverGuard(0, null, NetworkTap.NONE), "test")) {
      worker.execute(
          () -> {
            if (isAtLimit.get()) {
              throw new OutOfMemoryError("unable to create native thread");
            }
            started.countDown();
          });
      worker.execute(() -> isAtLimit.set(false));

      assertTrue(started.await(30, TimeUnit.SECONDS));
    }
  }
}
