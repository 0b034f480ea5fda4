package io.synod.server.internal.storage.journal.tools;

import io.synod.paxos.Ballot;
import io.synod.paxos.Configuration;
import io.synod.paxos.ValueView;
import io.synod.paxos.VoteRanges;
import io.synod.paxos.VoteStore;
import io.synod.server.internal.storage.datadir.JournalException;
import io.synod.server.internal.storage.datadir.NodeManifest;
import io.synod.server.internal.storage.datadir.StoredMembership;
import io.synod.server.internal.storage.datadir.UnsafeMark;
import io.synod.server.internal.storage.journal.DiskQuota;
import io.synod.server.internal.storage.journal.Journal;
import io.synod.server.internal.storage.journal.JournalSettings;
import io.synod.server.internal.storage.journal.RecoveryProgress;
import java.nio.file.Path;
import java.util.Objects;
import org.agrona.DirectBuffer;
import org.agrona.collections.Long2ObjectHashMap;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Implements {@code synod unsafe-recover}. A node that may have lost votes normally takes no part
 * in elections until a leader has brought it up to date. If too many nodes are in that state, no
 * leader can be elected. {@link #accept} then makes the node vote again with the data that it has,
 * which can lose committed commands. It locks the data directory, so the node must be stopped.
 */
public final class UnsafeRecovery implements AutoCloseable {
  private static final int SEGMENT_LENGTH_BYTES = 1 << 20;

  /** No node proposes in this ballot, so it is lower than any vote that another node holds. */
  static final long LOWEST_BALLOT = Ballot.of(1, 0);

  private static final DirectBuffer EMPTY = new UnsafeBuffer(new byte[0]);

  private final Path directory;
  private final NodeManifest manifest;
  private final Journal journal;
  private final long coveredThrough;
  private long chosenThrough;
  private long tail;
  private final VoteRanges records = new VoteRanges();

  private UnsafeRecovery(
      final Path directory,
      final NodeManifest manifest,
      final Journal journal,
      final long coveredThrough) {
    this.directory = directory;
    this.manifest = manifest;
    this.journal = journal;
    this.coveredThrough = coveredThrough;
  }

  /**
   * Locks a stopped node's data directory and recovers its journal. The caller must close the
   * result.
   *
   * @param coveredThrough the instance of the newest intact snapshot, or 0 if there is none.
   * @throws JournalException if the directory is refused. The message gives the reason.
   */
  public static UnsafeRecovery open(
      final Path directory, final long coveredThrough, final RecoveryProgress progress) {
    StoredMembership.requireKnownFormat(directory);
    final NodeManifest manifest = NodeManifest.read(directory);
    final Journal journal =
        new Journal(
            new JournalSettings(
                directory,
                manifest.clusterId(),
                manifest.nodeId(),
                manifest.membership().enrollment(),
                manifest.durability(),
                false,
                SEGMENT_LENGTH_BYTES,
                JournalSettings.STANDALONE_MAX_VALUE_LENGTH,
                JournalSettings.RECENT_INSTANCES,
                // The node's limits are unknown here, and other limits must not cost it its
                // history.
                new DiskQuota(0, 0, 0, Long.MAX_VALUE),
                manifest.application()),
            progress);
    final UnsafeRecovery recovery =
        new UnsafeRecovery(directory, manifest, journal, coveredThrough);
    try {
      journal.recover(recovery.new RecoveredRecords());
      recovery.dropSealedVotes();
      return recovery;
    } catch (final RuntimeException ex) {
      journal.close();
      throw ex;
    }
  }

  /** Whether the journal is flagged as possibly having lost votes. */
  public boolean mayHaveLostVotes() {
    return journal.mayHaveLostVotes();
  }

  /** Returns the id of the cluster that the data belongs to. */
  public long clusterId() {
    return manifest.clusterId();
  }

  /** Returns the id of the node that the data belongs to. */
  public int nodeId() {
    return manifest.nodeId();
  }

  /** Returns the configuration in which the node would vote again. */
  public Configuration configuration() {
    return Objects.requireNonNullElse(
        journal.sealed(), manifest.membership().enrollment().origin());
  }

  /** Returns the end of the prefix that the node knows to be chosen and fully holds, or 0. */
  public long heldThrough() {
    return Math.min(Math.max(chosenThrough, coveredThrough), firstLost() - 1);
  }

  /** Returns the highest instance of which the node has a record, or 0 if it has none. */
  public long tail() {
    return tail;
  }

  /**
   * Returns the first instance after the snapshot whose newest record is corrupt or missing, or
   * {@link Long#MAX_VALUE} if there is none. Such an instance hides a vote, so the node can help to
   * elect a leader only together with a node that has the value.
   */
  public long firstLost() {
    for (int i = records.indexAtOrAfter(coveredThrough + 1); i < records.size(); i++) {
      if (records.state(i) == VoteRanges.FAULTY) {
        return Math.min(firstMissing(), Math.max(records.first(i), coveredThrough + 1));
      }
    }
    return firstMissing();
  }

  /**
   * Checks that {@link #accept} can help.
   *
   * @throws JournalException if the node has lost its state, rather than individual values, has
   *     lost a value of an earlier configuration, or has been removed.
   */
  public void checkHasState() {
    final Configuration effective = configuration();
    if (manifest.membership().isRemoved()
        || (journal.sealed() != null && effective.hasRemoved(nodeId()))) {
      throw new JournalException(
          "the cluster has removed this node, so it has no vote; run unsafe-recover on a member");
    }
    if (heldThrough() < effective.instance()) {
      // The members that chose these instances may be gone, and no later election covers them.
      throw new JournalException(
          "instance "
              + (heldThrough() + 1)
              + " is lost, and it was chosen before configuration "
              + effective.number()
              + " took effect at instance "
              + effective.instance()
              + ", so it cannot be chosen again; start this node so that it fetches the value from a"
              + " peer, run unsafe-recover on another node, or restore a backup");
    }
    final long missing = firstMissing();
    if (missing != Long.MAX_VALUE) {
      throw new JournalException(
          "the log has no record of the chosen instance "
              + missing
              + ", and no intact snapshot covers it, so this node has lost its state; run"
              + " unsafe-recover on another node, or restore a backup");
    }
  }

  /**
   * Accepts the loss, so that the node votes again at its next start. For each faulty instance it
   * appends the newest intact record of that instance, or a no-op if there is none. A leader that
   * is elected with the node's help begins a new history of the event feed. The changes are durable
   * after {@link #close()}.
   *
   * @throws JournalException if the disk is full or the node has lost its state.
   */
  public void accept() {
    checkHasState();
    UnsafeMark.write(directory);
    final long first = firstLost();
    if (first <= chosenThrough) {
      // No leader could be elected while this node reports a chosen prefix that it cannot supply.
      journal.forgetChosen(first - 1);
    }
    if (first != Long.MAX_VALUE) {
      try (JournalReader reader = new JournalReader(directory)) {
        replace(reader, newestIntact(reader));
      }
    }
    journal.votesRecovered();
  }

  /** Votes of an earlier configuration above its change are void, so their loss does not matter. */
  private void dropSealedVotes() {
    records.removeOlder(
        Math.max(chosenThrough, configuration().instance()),
        Ballot.floor(configuration().number()));
  }

  /** Returns the newest intact record of each faulty instance. */
  private Long2ObjectHashMap<IntactRecord> newestIntact(final JournalReader reader) {
    final Long2ObjectHashMap<IntactRecord> intact = new Long2ObjectHashMap<>();
    reader.read(
        new JournalVisitor() {
          @Override
          public boolean onRecord(final JournalRecord record) {
            if (record.kind().hasValue() && record.isIntact() && isLost(record.instance())) {
              intact.put(record.instance(), new IntactRecord(record.ballot(), record.place()));
            }
            return true;
          }

          @Override
          public void onCorruption(final JournalCorruption corruption) {
            // Corruption is expected here.
          }
        });
    return intact;
  }

  /** Returns the first chosen instance that neither a record nor a snapshot covers. */
  private long firstMissing() {
    long next = coveredThrough + 1;
    for (int i = records.indexAtOrAfter(next); next <= chosenThrough; i++) {
      if (i == records.size() || records.first(i) > next) {
        return next;
      }
      next = records.last(i) + 1;
    }
    return Long.MAX_VALUE;
  }

  private boolean isLost(final long instance) {
    final int index = instance <= coveredThrough ? -1 : records.indexOf(instance);
    return index >= 0 && records.state(index) == VoteRanges.FAULTY;
  }

  private void replace(final JournalReader reader, final Long2ObjectHashMap<IntactRecord> intact) {
    final ValueView view = new ValueView();
    for (int i = records.indexAtOrAfter(coveredThrough + 1); i < records.size(); i++) {
      if (records.state(i) == VoteRanges.FAULTY) {
        final long last = records.last(i);
        for (long at = Math.max(records.first(i), coveredThrough + 1); at <= last; at++) {
          final IntactRecord found = intact.get(at);
          if (found != null && reader.value(found.place(), view)) {
            appendLearned(at, found.ballot(), view.buffer(), view.offset(), view.length());
          } else {
            appendLearned(at, LOWEST_BALLOT, EMPTY, 0, 0);
          }
        }
      }
    }
  }

  private void appendLearned(
      final long instance,
      final long ballot,
      final DirectBuffer value,
      final int offset,
      final int length) {
    while (journal.learned(instance, ballot, value, offset, length) == VoteStore.REFUSED) {
      if (!journal.outOfSpaceReason().isEmpty()) {
        throw new JournalException(
            "the replacements for the lost votes cannot be written: " + journal.outOfSpaceReason());
      }
      Thread.onSpinWait();
    }
  }

  @Override
  public void close() {
    journal.close();
  }

  private record IntactRecord(long ballot, long place) {}

  /** Collects the results of recovery. */
  private final class RecoveredRecords implements VoteStore.Recovery {
    @Override
    public void onRecord(final long instance, final long ballot, final byte state) {
      tail = Math.max(tail, instance);
      records.record(instance, ballot, state);
    }

    @Override
    public void onChosenThrough(final long instance) {
      chosenThrough = instance;
    }

    @Override
    public void onTruncated(final long through, final long ballot) {
      chosenThrough = through;
    }
  }
}
