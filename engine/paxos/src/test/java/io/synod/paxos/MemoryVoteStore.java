package io.synod.paxos;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/** A vote store in memory whose fsyncs, crashes and corruption are controlled by the test. */
public class MemoryVoteStore implements VoteStore {
  /** Like the journal, the store records the chosen prefix only now and then. */
  private static final int CHOSEN_INTERVAL = 8;

  private static final long BOOTSTRAP_DISK_ID = 1;

  private enum Kind {
    PROMISE,
    VOTE,
    LEARNED,
    CHOSEN
  }

  private record Entry(Kind kind, long instance, long ballot, DirectBuffer value) {}

  /** Thrown by the call in which the test lets the node crash. */
  static final class Crash extends RuntimeException {
    private static final long serialVersionUID = 1;
  }

  private final boolean needsSync;
  private final long diskId;
  private final List<Entry> entries = new ArrayList<>();
  private final Set<Integer> corrupt = new HashSet<>();
  private Configuration sealed;
  private boolean crashesBeforeSeal;
  private long unreadable;
  private long chosenThrough;
  private int synced;
  private long incarnation;
  private boolean refuses;
  private boolean mayHaveLostVotes;

  /** If {@code needsSync} is false, every record counts as durable at once. */
  public MemoryVoteStore(final boolean needsSync) {
    this(needsSync, BOOTSTRAP_DISK_ID);
  }

  /** Creates the store of a node that joins later, or whose disk was wiped. */
  MemoryVoteStore(final boolean needsSync, final long diskId) {
    this.needsSync = needsSync;
    this.diskId = diskId;
  }

  /** Starts the next incarnation. */
  public void opened() {
    incarnation++;
  }

  boolean isSynced() {
    return durablePosition() == entries.size();
  }

  public void sync() {
    synced = entries.size();
  }

  /** Loses the records that are not durable. */
  void crash() {
    entries.subList((int) durablePosition(), entries.size()).clear();
    corrupt.removeIf(index -> index >= entries.size());
  }

  /** Like {@link #crash}, and marks the store as one that may have lost votes. */
  public void crashHost() {
    crash();
    mayHaveLostVotes = true;
  }

  /**
   * Lets the next seal throw {@link Crash} after its sync and before it writes the configuration.
   */
  void crashBeforeSeal() {
    crashesBeforeSeal = true;
  }

  void loseSeal() {
    sealed = null;
  }

  /** Corrupts the newest record of an instance. */
  public void corrupt(final long instance) {
    corrupt.add(newest(instance));
  }

  /** Lets only the next read of an instance fail, as the journal's does after an I/O error. */
  void failNextRead(final long instance) {
    unreadable = instance;
  }

  /** Sets whether the store refuses values, as a full disk does. */
  void refuses(final boolean value) {
    refuses = value;
  }

  long durableBallot(final long instance) {
    final int index = newest(instance);
    return index < 0 || index >= durablePosition() ? NOT_HELD : entries.get(index).ballot();
  }

  @Override
  public long promised() {
    return entries.stream()
        .filter(entry -> entry.kind() == Kind.PROMISE || entry.kind() == Kind.VOTE)
        .mapToLong(Entry::ballot)
        .max()
        .orElse(Ballot.NONE);
  }

  @Override
  public long promise(final long ballot) {
    entries.add(new Entry(Kind.PROMISE, 0, ballot, null));
    return entries.size();
  }

  @Override
  public long vote(
      final long instance,
      final long ballot,
      final DirectBuffer value,
      final int offset,
      final int length) {
    return append(new Entry(Kind.VOTE, instance, ballot, copy(value, offset, length)));
  }

  @Override
  public long learned(
      final long instance,
      final long ballot,
      final DirectBuffer value,
      final int offset,
      final int length) {
    return append(new Entry(Kind.LEARNED, instance, ballot, copy(value, offset, length)));
  }

  @Override
  public void chosenThrough(final long instance) {
    chosenThrough = instance;
    final long recorded =
        entries.stream()
            .filter(entry -> entry.kind() == Kind.CHOSEN)
            .mapToLong(Entry::instance)
            .max()
            .orElse(0);
    if (instance >= recorded + CHOSEN_INTERVAL) {
      entries.add(new Entry(Kind.CHOSEN, instance, Ballot.NONE, null));
    }
  }

  @Override
  public void installed(final long instance) {
    chosenThrough(instance);
  }

  @Override
  public long durablePosition() {
    return needsSync ? synced : entries.size();
  }

  @Override
  public long read(final long instance, final ValueView view) {
    final int index = newest(instance);
    if (index < 0) {
      return NOT_HELD;
    }
    if (instance == unreadable) {
      unreadable = 0;
      return FAULTY;
    }
    if (corrupt.contains(index)) {
      return FAULTY;
    }
    final Entry entry = entries.get(index);
    view.wrap(entry.value(), 0, entry.value().capacity());
    return entry.ballot();
  }

  @Override
  public Configuration sealed() {
    return sealed;
  }

  @Override
  public void seal(final Configuration configuration) {
    entries.add(new Entry(Kind.CHOSEN, chosenThrough, Ballot.NONE, null));
    sync();
    if (crashesBeforeSeal) {
      crashesBeforeSeal = false;
      throw new Crash();
    }
    sealed = configuration;
  }

  @Override
  public long diskId() {
    return diskId;
  }

  @Override
  public boolean isBootstrapped() {
    return diskId == BOOTSTRAP_DISK_ID;
  }

  @Override
  public long incarnation() {
    return incarnation;
  }

  @Override
  public boolean mayHaveLostVotes() {
    return mayHaveLostVotes;
  }

  @Override
  public void votesRecovered() {
    mayHaveLostVotes = false;
  }

  @Override
  public void recover(final Recovery recovery) {
    chosenThrough = 0;
    for (int i = 0; i < entries.size(); i++) {
      final Entry entry = entries.get(i);
      if (entry.value() != null) {
        recovery.onRecord(
            entry.instance(),
            entry.ballot(),
            corrupt.contains(i) ? VoteRanges.FAULTY : VoteRanges.VOTE);
      } else if (entry.kind() == Kind.CHOSEN) {
        chosenThrough = entry.instance();
        recovery.onChosenThrough(chosenThrough);
      }
    }
  }

  private long append(final Entry entry) {
    if (refuses) {
      return REFUSED;
    }
    entries.add(entry);
    return entries.size();
  }

  private int newest(final long instance) {
    for (int i = entries.size() - 1; i >= 0; i--) {
      if (entries.get(i).value() != null && entries.get(i).instance() == instance) {
        return i;
      }
    }
    return -1;
  }

  private static DirectBuffer copy(final DirectBuffer value, final int offset, final int length) {
    final byte[] bytes = new byte[length];
    value.getBytes(offset, bytes);
    return new UnsafeBuffer(bytes);
  }
}
