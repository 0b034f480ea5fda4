package io.synod.server.internal.node.export;

import io.synod.server.internal.peers.control.ControlMessage.Description;
import org.agrona.DirectBuffer;

/**
 * The messages of the export service, which {@code export.xml} describes. A buffer in a message is
 * a view, and is valid only until its connection receives the next message.
 */
public sealed interface ExportMessage {
  /** The stored snapshot of a node that takes a new one if a subscriber needs it. */
  long ON_DEMAND = -1;

  record ExportRefusal(String reason) implements ExportMessage {}

  record ExportStatus(
      boolean isLeader,
      long compactedThrough,
      long appliedThrough,
      long chosenThrough,
      long storedSnapshot,
      Description description)
      implements ExportMessage {}

  record ArchiveReport(long archivedThrough, long gaps) implements ExportMessage {}

  record ReadValues(long after) implements ExportMessage {}

  record ValueRun(long after, DirectBuffer values) implements ExportMessage {}

  record ReadSnapshot(long minInstance) implements ExportMessage {}

  record FilePart(long fileLength, DirectBuffer bytes) implements ExportMessage {}
}
