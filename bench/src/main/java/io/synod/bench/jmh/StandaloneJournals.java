package io.synod.bench.jmh;

import io.synod.paxos.VoteStore;
import io.synod.server.internal.storage.journal.Journal;
import io.synod.server.internal.storage.journal.JournalSettings;
import java.nio.file.Path;
import org.agrona.concurrent.YieldingIdleStrategy;

/** Does for the journals of benchmarks what a node does for its own. */
final class StandaloneJournals {
  private static final int VOTES_PER_SLOW_WORK = 1024;

  private StandaloneJournals() {}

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

  /**
   * Waits until a journal has space for a vote, and occasionally runs its slow work.
   *
   * @param votes the number of votes so far.
   */
  static void prepareVote(final Journal journal, final long votes) {
    if (votes % VOTES_PER_SLOW_WORK == 0) {
      journal.doSlowWork(System.nanoTime());
    }
    while (!journal.hasCapacity()) {
      if (!journal.outOfSpaceReason().isEmpty()) {
        throw new IllegalStateException(journal.outOfSpaceReason());
      }
      YieldingIdleStrategy.INSTANCE.idle();
    }
  }
}
