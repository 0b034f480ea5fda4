package io.synod.verification.disk;

import io.synod.server.internal.storage.journal.tools.JournalCorruption;
import io.synod.server.internal.storage.journal.tools.JournalReader;
import io.synod.server.internal.storage.journal.tools.JournalRecord;
import io.synod.server.internal.storage.journal.tools.JournalVisitor;
import io.synod.simulator.SimulationFailure;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.Set;

/** Checks after a start that the history holds every instance that it claims to. */
final class HistoryCheck implements JournalVisitor {
  private final Set<Long> instances = new HashSet<>();
  private boolean isLossReported;

  private HistoryCheck() {}

  /**
   * Reads a data directory as the offline tools do.
   *
   * @param mayBeDamaged whether a fault may have destroyed records, which must then be reported.
   */
  static void run(final Path directory, final long truncatedThrough, final boolean mayBeDamaged) {
    try (JournalReader reader = JournalReader.withHistory(directory)) {
      final long after = reader.unbrokenAfter();
      final HistoryCheck check = new HistoryCheck();
      reader.readAfter(after, check);
      if (mayBeDamaged && check.isLossReported) {
        return;
      }
      for (long instance = after + 1; instance <= truncatedThrough; instance++) {
        if (!check.instances.contains(instance)) {
          throw new SimulationFailure(
              "the history lacks an instance: instance=" + instance + " unbrokenAfter=" + after);
        }
      }
    }
  }

  @Override
  public boolean onRecord(final JournalRecord record) {
    instances.add(record.instance());
    return true;
  }

  @Override
  public void onCorruption(final JournalCorruption corruption) {
    isLossReported = true;
  }
}
