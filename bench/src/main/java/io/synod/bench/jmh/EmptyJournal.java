package io.synod.bench.jmh;

import io.synod.paxos.internal.VoteStore;
import io.synod.server.internal.journal.Journal;
import io.synod.server.internal.journal.JournalSettings;
import java.nio.file.Path;

/** Creates a journal that is ready for votes, for benchmarks that run without a replica. */
final class EmptyJournal {
  private EmptyJournal() {}

  /**
   * Bootstraps a journal at REPLICATED that has promised the given ballot. The caller must close
   * it.
   *
   * @param directory a directory that does not contain a journal.
   */
  static Journal open(final Path directory, final long ballot) {
    final Journal journal = new Journal(JournalSettings.standalone(directory, 1, 1, true));
    journal.recover(
        new VoteStore.Recovery() {
          @Override
          public void onRecord(final long instance, final long voted, final byte state) {}

          @Override
          public void onChosenThrough(final long instance) {}
        });
    journal.promise(ballot);
    return journal;
  }
}
