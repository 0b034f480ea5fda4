package io.synod.server.internal.storage.journal;

import java.nio.file.Path;
import net.openhft.chronicle.bytes.SyncMode;
import net.openhft.chronicle.core.time.TimeProvider;
import net.openhft.chronicle.queue.RollCycle;
import net.openhft.chronicle.queue.impl.single.SingleChronicleQueue;
import net.openhft.chronicle.queue.impl.single.SingleChronicleQueueBuilder;

/**
 * Builds every Chronicle Queue of a node. It states each option whose default Chronicle takes from
 * a system property, because an application may set those for its own queues.
 */
public final class QueueBuilder {
  private static final int TIMEOUT_MS = 300;

  private QueueBuilder() {}

  /**
   * Opens a queue for appending.
   *
   * @param clock selects the file to which the queue appends.
   * @param blockLength the number of bytes that the queue maps at once.
   */
  public static SingleChronicleQueue build(
      final Path directory,
      final RollCycle cycle,
      final TimeProvider clock,
      final long blockLength) {
    return SingleChronicleQueueBuilder.binary(directory)
        .rollCycle(cycle)
        // With another epoch, the queue would write to other files than those that the node syncs.
        .epoch(0)
        .timeProvider(clock)
        .blockSize(blockLength)
        // An msync would block when a file is unmapped, and would only log a failure.
        .syncMode(SyncMode.NONE)
        .timeoutMS(TIMEOUT_MS)
        .build();
  }
}
