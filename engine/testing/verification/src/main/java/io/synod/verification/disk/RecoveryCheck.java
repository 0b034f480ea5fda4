package io.synod.verification.disk;

import io.synod.paxos.Ballot;
import io.synod.paxos.ValueView;
import io.synod.paxos.VoteRanges;
import io.synod.paxos.VoteStore;
import io.synod.server.internal.storage.journal.Journal;
import io.synod.simulator.SimulationFailure;
import io.synod.verification.disk.DiskLedger.Entry;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Checks the result of a journal's recovery against the {@link DiskLedger}. Recovery must report
 * every surviving record, must invent none, and must report FAULTY if a record may have been lost.
 */
final class RecoveryCheck implements VoteStore.Recovery {
  private record Recovered(long ballot, byte state) {}

  private final int node;
  private final VoteStore.Recovery sink;
  private final Map<Long, Recovered> records = new HashMap<>();
  private long chosenThrough;
  private long truncatedThrough;

  RecoveryCheck(final int node, final VoteStore.Recovery sink) {
    this.node = node;
    this.sink = sink;
  }

  @Override
  public void onRecord(final long instance, final long ballot, final byte state) {
    if (ballot == ForgedRecords.BALLOT) {
      throw failure("the bytes of a value were mistaken for a record: instance=" + instance);
    }
    records.put(instance, new Recovered(ballot, state));
    sink.onRecord(instance, ballot, state);
  }

  @Override
  public void onFaulty(final long first, final long last, final long ballot) {
    for (long instance = first; instance <= last; instance++) {
      records.put(instance, new Recovered(ballot, VoteRanges.FAULTY));
    }
    sink.onFaulty(first, last, ballot);
  }

  @Override
  public void onChosenThrough(final long instance) {
    chosenThrough = instance;
    sink.onChosenThrough(instance);
  }

  @Override
  public void onTruncated(final long through, final long ballot) {
    truncatedThrough = through;
    sink.onTruncated(through, ballot);
  }

  /** Throws a {@link SimulationFailure} if the recovered state contradicts the ledger. */
  void judge(final DiskLedger ledger, final Journal journal, final SimulatedFiles files) {
    if (journal.promised() < ledger.promised()) {
      throw failure(
          "a promise was lost: promised="
              + Ballot.format(ledger.promised())
              + " recovered="
              + Ballot.format(journal.promised()));
    }
    ledger.cutUntold(files);
    if (!ledger.mayBeFaulty()) {
      requireNoneFaulty(Math.max(ledger.installedThrough(), truncatedThrough));
    }
    for (final Entry entry : List.copyOf(ledger.newest())) {
      if (entry.instance > ledger.truncatedThrough()) {
        judge(entry, journal);
        if (entry.isCorrupt()
            && !records.containsKey(entry.instance)
            && entry.instance > chosenThrough) {
          ledger.forgotten(entry);
        }
      }
    }
    for (final Entry entry : ledger.lostBeforeOthers()) {
      if (entry.instance > Math.max(ledger.truncatedThrough(), chosenThrough)) {
        checkLost(entry);
      }
    }
  }

  private void requireNoneFaulty(final long above) {
    records.forEach(
        (instance, recovered) -> {
          if (instance > above && recovered.state() == VoteRanges.FAULTY) {
            throw failure(
                "a record is reported as faulty although nothing is corrupt: instance=" + instance);
          }
        });
  }

  private void judge(final Entry entry, final Journal journal) {
    final Recovered recovered = records.get(entry.instance);
    final boolean isFaulty = recovered != null && recovered.state() == VoteRanges.FAULTY;
    if (entry.isCorrupt()) {
      if (recovered != null && recovered.ballot() == entry.ballot && reads(journal, entry)) {
        // The redo log has restored the original bytes.
        return;
      }
      if (!isFaulty && !journal.mayHaveLostVotes() && entry.instance > chosenThrough) {
        throw failure("a corrupt record is not reported as faulty: " + entry);
      }
      if (recovered != null && !isFaulty && recovered.ballot() == entry.ballot) {
        throw failure("a corrupt record is reported as a vote: " + entry);
      }
    } else if (isFaulty) {
      // A gap or corruption elsewhere may cover this instance too.
      return;
    } else if (recovered == null || recovered.ballot() != entry.ballot) {
      throw failure("an intact record was not recovered: " + entry);
    } else if (!reads(journal, entry)) {
      throw failure("the value read differs from the value written: " + entry);
    }
  }

  private void checkLost(final Entry entry) {
    final Recovered recovered = records.get(entry.instance);
    if (recovered == null
        || (recovered.state() == VoteRanges.VOTE && recovered.ballot() < entry.ballot)) {
      throw failure("a lost record is not reported as faulty: " + entry);
    }
  }

  private static boolean reads(final Journal journal, final Entry entry) {
    final ValueView view = new ValueView();
    return journal.read(entry.instance, view) == entry.ballot
        && view.length() == entry.value.length
        && new UnsafeBuffer(entry.value)
            .equals(new UnsafeBuffer(view.buffer(), view.offset(), view.length()));
  }

  private SimulationFailure failure(final String text) {
    return new SimulationFailure("recovery: node=" + node + " " + text);
  }
}
