package io.synod.server.internal.storage.journal;

import io.synod.server.internal.runtime.ThreadSupervisor;
import io.synod.server.internal.runtime.ThreadWorker;
import io.synod.server.internal.storage.datadir.Disk;
import io.synod.server.internal.storage.datadir.Host;
import java.nio.file.Path;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(60)
class SegmentPreallocatorTest {
  @TempDir private Path directory;

  private final CountDownLatch polls = new CountDownLatch(3);

  @Test
  void shouldKeepPollingTheDiskAfterTheHeapWasFull() throws InterruptedException {
    final Host host =
        new Host(Disk.SYSTEM, ThreadWorker::new, ignored -> freeBytes(), Host.systemBootId());
    final JournalSettings settings = Held.settings(directory).withBootstrap(true).build();
    try (Journal journal = new Journal(settings, RecoveryProgress.NONE, host)) {
      final ThreadSupervisor threads =
          ThreadSupervisor.supervise(
              () -> {
                journal.recover(new Held());
                return ThreadSupervisor.current();
              });
      for (long second = 1; !polls.await(10, TimeUnit.MILLISECONDS); second++) {
        journal.doSlowWork(TimeUnit.SECONDS.toNanos(second));
        threads.check();
      }
    }
  }

  private long freeBytes() {
    if (Thread.currentThread().getName().equals("synod-segments")) {
      polls.countDown();
      throw new OutOfMemoryError("expected");
    }
    return Long.MAX_VALUE;
  }
}
