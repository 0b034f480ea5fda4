package io.synod.cli;

import io.synod.api.Durability;
import io.synod.paxos.Configuration;
import io.synod.paxos.VoteStore;
import io.synod.server.internal.statemachine.ReplySink;
import io.synod.server.internal.storage.datadir.Enrollment;
import io.synod.server.internal.storage.journal.DiskQuota;
import io.synod.server.internal.storage.journal.Journal;
import io.synod.server.internal.storage.journal.JournalSettings;
import java.nio.file.Path;
import org.agrona.DirectBuffer;

/** Lets tests write the journal of node 1 of cluster 5 without running a node. */
public final class TestJournal {
  public static final ReplySink NO_REPLIES =
      new ReplySink() {
        @Override
        public void onReply(
            final long sessionId,
            final long sequence,
            final long instance,
            final DirectBuffer buffer,
            final int offset,
            final int length) {}

        @Override
        public void onBatchApplied() {}
      };

  private TestJournal() {}

  public static Journal open(final Path directory, final boolean isBootstrap) {
    final Journal journal =
        new Journal(
            new JournalSettings(
                directory,
                5,
                1,
                Enrollment.bootstrap(Configuration.servers(1)),
                Durability.REPLICATED,
                isBootstrap,
                64 * 1024,
                4096,
                1 << 16,
                new DiskQuota(0, 0, 2, Long.MAX_VALUE),
                ""));
    journal.recover(
        new VoteStore.Recovery() {
          @Override
          public void onRecord(final long instance, final long ballot, final byte state) {}

          @Override
          public void onChosenThrough(final long instance) {}
        });
    return journal;
  }
}
