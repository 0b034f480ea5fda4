package io.synod.cli.journal;

import io.synod.paxos.Configuration;
import io.synod.paxos.ConfigurationCodec;
import io.synod.server.internal.statemachine.BatchReader;
import io.synod.server.internal.statemachine.EntryHandler;
import io.synod.server.internal.statemachine.MalformedBatchException;
import io.synod.server.internal.storage.journal.tools.JournalRecord;
import java.util.function.Consumer;
import org.agrona.DirectBuffer;

/**
 * Passes the entries of batches and the configurations of changes to their handlers, and reports
 * malformed values instead of throwing.
 */
final class Commands {
  private final BatchReader reader = new BatchReader();
  private final EntryHandler handler;
  private final Consumer<Configuration> changes;

  Commands(final EntryHandler handler, final Consumer<Configuration> changes) {
    this.changes = changes;
    this.handler = handler;
  }

  /**
   * Reads the entries of a record whose value is intact.
   *
   * @return why the value is malformed, or null if it is not.
   */
  String read(final JournalRecord record) {
    return read(record.instance(), record.buffer(), record.offset(), record.length());
  }

  /** Like {@link #read(JournalRecord)}, for any value. */
  String read(final long instance, final DirectBuffer buffer, final int offset, final int length) {
    if (length == 0) {
      return null;
    }
    try {
      if (ConfigurationCodec.isChange(buffer, offset, length)) {
        changes.accept(BatchReader.readChange(instance, buffer, offset, length));
      } else {
        reader.read(instance, buffer, offset, length, handler);
      }
      return null;
    } catch (final MalformedBatchException e) {
      return describe(e);
    }
  }

  /**
   * Returns the first part of the message. The rest describes a node's reaction, which does not
   * apply to a tool.
   */
  static String describe(final MalformedBatchException e) {
    final String message = e.getMessage();
    return message.substring(0, message.indexOf(';'));
  }
}
