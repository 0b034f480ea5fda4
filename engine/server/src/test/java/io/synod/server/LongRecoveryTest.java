package io.synod.server;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.aeron.CncFileDescriptor;
import io.synod.server.internal.storage.journal.Journal;
import io.synod.server.internal.storage.journal.JournalSettings;
import io.synod.server.internal.storage.journal.RecoveryProgress;
import io.synod.test.TestPorts;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.agrona.IoUtil;
import org.agrona.concurrent.ringbuffer.ManyToOneRingBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests that a node serves Aeron during a long journal recovery, because Aeron closes an inactive
 * client.
 */
@Timeout(120)
class LongRecoveryTest {
  private static final int BASE_PORT = TestPorts.reserve();
  private static final long TIMEOUT_NS = TimeUnit.SECONDS.toNanos(10);

  @TempDir private Path directory;

  private int cycles;

  @Test
  void shouldServeAeronWhileTheJournalIsRead() {
    final String aeron = directory.resolve("aeron").toString();
    try (TestCluster cluster =
        new TestCluster(
            directory, BASE_PORT, context -> context.set("aeron.dir", aeron), "server")) {
      cluster.startAll(1);
      cluster.awaitLeader();
      cluster.stop(1);
      TestCluster.launchOnJournal(cluster.context(1), new EchoMachine(), this::longJournal).close();
    }
    assertTrue(cycles > 0, "nothing was read");
  }

  private Journal longJournal(final JournalSettings settings, final RecoveryProgress progress) {
    return new Journal(
        settings,
        (readBytes, totalBytes) -> {
          final long before = driverHeartbeat();
          final long deadlineNs = System.nanoTime() + TIMEOUT_NS;
          while (driverHeartbeat() == before) {
            assertTrue(System.nanoTime() - deadlineNs < 0, "the driver is not being invoked");
            progress.onProgress(readBytes, totalBytes);
            cycles++;
          }
        });
  }

  /**
   * Returns the time at which the driver last polled its clients' commands, by the driver's clock.
   */
  private long driverHeartbeat() {
    final var file =
        IoUtil.mapExistingFile(
            directory.resolve("aeron").resolve(CncFileDescriptor.CNC_FILE).toFile(), "driver");
    try {
      return new ManyToOneRingBuffer(
              CncFileDescriptor.createToDriverBuffer(
                  file, CncFileDescriptor.createMetaDataBuffer(file)))
          .consumerHeartbeatTime();
    } finally {
      IoUtil.unmap(file);
    }
  }
}
