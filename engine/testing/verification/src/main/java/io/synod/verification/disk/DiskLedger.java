package io.synod.verification.disk;

import io.synod.codec.frame.Bytes;
import io.synod.paxos.Ballot;
import io.synod.paxos.VoteStore;
import io.synod.simulator.SimulationFailure;
import io.synod.simulator.internal.cluster.SimulatedStore;
import io.synod.simulator.internal.cluster.SimulatedStore.Kind;
import io.synod.simulator.internal.plan.SeededRandom;
import io.synod.verification.disk.SegmentRecords.Found;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.LongStream;
import org.agrona.DirectBuffer;

/**
 * The checker's model of one node's journal: which records were written, which are durable, and
 * which survived a crash. It is derived only from the protocol core's calls and the bytes on stable
 * storage, independently of the journal's own bookkeeping.
 */
final class DiskLedger {
  /** A record that the node wrote. */
  static final class Entry {
    final Kind kind;
    final long instance;
    final long ballot;
    final byte[] value;
    private long incarnation;
    private long number;
    private boolean isTold;
    private boolean isCorrupt;

    /** Whether the fsync that covered this record failed. No later fsync will write it. */
    private boolean isLostBySync;

    private Entry(final Kind kind, final long instance, final long ballot, final byte[] value) {
      this.kind = kind;
      this.instance = instance;
      this.ballot = ballot;
      this.value = value;
    }

    boolean isCorrupt() {
      return isCorrupt;
    }

    @Override
    public String toString() {
      return kind
          + " record="
          + number
          + " incarnation="
          + incarnation
          + " instance="
          + instance
          + " ballot="
          + Ballot.format(ballot)
          + (isTold ? " durable" : " not durable");
    }
  }

  private final int node;
  private final boolean isDurableLevel;
  private SimulatedStore.Observer observer = (kind, instance, ballot, value) -> {};
  private final TreeMap<Long, Entry> entries = new TreeMap<>();
  private final RedoneSegments redone = new RedoneSegments();
  private final List<Entry> unreported = new ArrayList<>();
  private final Map<Long, Entry> newest = new HashMap<>();
  private final Map<Long, Entry> lostBeforeOthers = new HashMap<>();
  private Entry pending;
  private byte[] lastValue = {};
  private long unrecordedPromise = Ballot.NONE;
  private long incarnation;
  private long promised;
  private long truncatedThrough;
  private long installedThrough;

  /** The highest position that the journal has reported as durable since it was opened. */
  private long reportedThrough;

  private long durableCount;
  private boolean hasHostCrashed;
  private boolean hasRecovered;
  private boolean mustRecoverVotes;
  private boolean mayRecoverVotes;
  private boolean mayBeFaulty;
  private boolean isVoteRecoveryPending;

  DiskLedger(final int node, final boolean isDurableLevel) {
    this.node = node;
    this.isDurableLevel = isDurableLevel;
  }

  void observer(final SimulatedStore.Observer value) {
    observer = value;
  }

  long incarnation() {
    return incarnation;
  }

  /** Returns the highest ballot that was durably promised. */
  long promised() {
    return promised;
  }

  long truncatedThrough() {
    return truncatedThrough;
  }

  /** Whether a fault has occurred that may have made a record unreadable. */
  boolean mayBeFaulty() {
    return mayBeFaulty;
  }

  /** Returns the value that the node wrote last. */
  byte[] lastValue() {
    return lastValue;
  }

  long durableCount() {
    return durableCount;
  }

  Collection<Entry> newest() {
    return newest.values();
  }

  Collection<Entry> lostBeforeOthers() {
    return lostBeforeOthers.values();
  }

  /** Records that a new incarnation has opened the directory. */
  int started(final long ofProcess) {
    if (ofProcess <= incarnation) {
      throw new SimulationFailure(
          "an incarnation number was reused: node=" + node + " incarnation=" + ofProcess);
    }
    incarnation = ofProcess;
    reportedThrough = 0;
    hasRecovered = false;
    return 0;
  }

  /** Like the overload below, but for a value in the caller's buffer. */
  void begin(
      final Kind kind,
      final long instance,
      final long ballot,
      final DirectBuffer value,
      final int offset,
      final int length) {
    final byte[] bytes = Bytes.copy(value, offset, length);
    lastValue = bytes;
    begin(kind, instance, ballot, bytes);
  }

  /** Records that an append is about to start. */
  void begin(final Kind kind, final long instance, final long ballot, final byte[] value) {
    pending = new Entry(kind, instance, ballot, value);
  }

  /** Records that the pending append has completed. */
  void appended(final long number) {
    final Entry entry = pending;
    pending = null;
    add(entry, incarnation, number);
    // A vote that raises the promise is synced like a promise.
    if (isDurable(entry, Ballot.NONE)) {
      unreported.remove(unreported.size() - 1);
      tell(entry);
    }
  }

  /** Records that the pending append was refused for lack of space. */
  void refused() {
    pending = null;
  }

  /**
   * Reports newly durable records to the observer. After a start it waits until recovery has
   * finished, because recovery may discard records.
   */
  void update(final SimulatedFiles files) {
    if (!hasRecovered || (unreported.isEmpty() && unrecordedPromise == Ballot.NONE)) {
      return;
    }
    requireNoFormerLife(RedoneSegments.isStableInOrder(files));
    final List<SegmentRecords> reachable = redone.onStableStorage(files);
    final long inRecords = reachable.stream().mapToLong(SegmentRecords::promised).max().orElse(0);
    final long highest = Math.max(inRecords, PersistedPromise.onStableStorage(files));
    final Iterator<Entry> each = unreported.iterator();
    while (each.hasNext()) {
      final Entry entry = each.next();
      if (isDurable(entry, highest) || isStable(entry, reachable)) {
        each.remove();
        tell(entry);
      } else if (isDurableLevel && !entry.isLostBySync && entry.number > reportedThrough) {
        // A later record can reach the redo log before this one is synced in its segment, but
        // records become durable in order.
        break;
      } else if (entry.kind != Kind.PROMISE && entry.instance <= truncatedThrough) {
        // Compaction may have deleted its segment, and it is no longer needed.
        each.remove();
      }
    }
    if (unrecordedPromise <= highest && unrecordedPromise > promised) {
      tell(new Entry(Kind.PROMISE, 0, unrecordedPromise, null));
    }
    unrecordedPromise = Ballot.NONE;
  }

  /**
   * Whether a record would survive a host crash. At DURABLE, recovery cuts the journal at the first
   * missing record, so this includes the markers before it, which the ledger does not track.
   */
  private boolean isStable(final Entry entry, final List<SegmentRecords> reachable) {
    final boolean needsMarkers = isDurableLevel && entry.incarnation == incarnation;
    return reachable.stream().anyMatch(at -> at.has(entry.incarnation, entry.number))
        && (!needsMarkers
            || unreportedMarkersBefore(entry)
                .allMatch(number -> reachable.stream().anyMatch(at -> at.hasNumber(number))));
  }

  private LongStream unreportedMarkersBefore(final Entry entry) {
    final long previous = Objects.requireNonNullElse(entries.lowerKey(entry.number), 0L);
    return LongStream.range(Math.max(previous, reportedThrough) + 1, entry.number);
  }

  /** Checks that everything that the journal reports as durable is on stable storage. */
  void saidDurable(final long position, final SimulatedFiles files) {
    reportedThrough = Math.max(reportedThrough, position);
    if (isDurableLevel && isUntold(position)) {
      update(files);
      if (isUntold(position)) {
        throw new SimulationFailure(
            "reported as durable but not on stable storage: node="
                + node
                + " "
                + unreported.get(0));
      }
    }
  }

  private boolean isUntold(final long position) {
    return !unreported.isEmpty() && unreported.get(0).number <= position;
  }

  /** Whether a record counts as durable although it is not itself on stable storage. */
  private boolean isDurable(final Entry entry, final long stablePromise) {
    if (entry.kind == Kind.PROMISE) {
      return entry.ballot <= stablePromise;
    }
    return !isDurableLevel && (!raises(entry) || entry.ballot <= stablePromise);
  }

  /** Checks that a seal has brought the records up to its change to stable storage. */
  void sealed(final long through, final SimulatedFiles files) {
    final List<SegmentRecords> reachable = redone.onStableStorage(files);
    for (final Entry entry : newest.values()) {
      if (entry.instance > truncatedThrough
          && entry.instance <= through
          && !entry.isCorrupt
          && !entry.isLostBySync
          && reachable.stream().noneMatch(at -> at.has(entry.incarnation, entry.number))) {
        throw new SimulationFailure(
            "sealed before the log was on stable storage: node=" + node + " " + entry);
      }
    }
  }

  void truncated(final long through) {
    truncatedThrough = Math.max(truncatedThrough, through);
  }

  /** Records an installed snapshot. Votes that it covers need not be recovered as votes. */
  void installed(final long through) {
    installedThrough = Math.max(installedThrough, through);
  }

  long installedThrough() {
    return installedThrough;
  }

  void beginVoteRecovery() {
    isVoteRecoveryPending = true;
  }

  void votesRecovered() {
    isVoteRecoveryPending = false;
    mustRecoverVotes = false;
    observer.onVotesRecovered();
  }

  /** Checks the node's lost-votes flag after recovery, and reports the records that are durable. */
  void recovered(final boolean saysLostVotes, final SimulatedFiles files) {
    hasRecovered = true;
    if (isVoteRecoveryPending && !saysLostVotes) {
      votesRecovered();
    }
    isVoteRecoveryPending = false;
    if (RedoneSegments.hasLog(files)) {
      throw new SimulationFailure(
          "the next start would replay an old redo log over new records: node=" + node);
    }
    if (mustRecoverVotes && !saysLostVotes) {
      throw new SimulationFailure(
          "acknowledged votes were lost without the node noticing: node=" + node);
    }
    if (saysLostVotes && !mayRecoverVotes) {
      throw new SimulationFailure("the node is non-voting although nothing was lost: node=" + node);
    }
    update(files);
  }

  /**
   * Forgets the records that recovery discarded. At DURABLE it truncates a torn tail, including any
   * intact records in it, none of which was acknowledged. A record that is lost after the last
   * surviving one counts as never written.
   *
   * @param files the files as recovery has left them.
   */
  void cutUntold(final SimulatedFiles files) {
    if (isDurableLevel && hasHostCrashed) {
      final Map<Long, Found> left = new HashMap<>();
      records(files).forEach(each -> left.put(each.number(), each));
      for (final Entry entry : List.copyOf(unreported)) {
        if (!isIn(left, entry)) {
          unreported.remove(entry);
          entries.remove(entry.number);
        }
      }
      final long last = entries.isEmpty() ? 0 : entries.lastKey();
      lostBeforeOthers.values().removeIf(entry -> entry.number > last);
      newest.clear();
      entries.values().forEach(this::index);
    }
    hasHostCrashed = false;
  }

  /** Forgets a vote that left no trace. The node knows that it may have lost votes. */
  void forgotten(final Entry entry) {
    entries.remove(entry.number);
    newest.remove(entry.instance);
    voteLost(entry);
  }

  /** Updates the model after a process crash. */
  void afterProcess(final SimulatedFiles left) {
    resolvePending(records(left));
  }

  /**
   * Records that the journal has reported a failed fsync.
   *
   * @param isOfRecords whether records may be lost, which the journal must have noted by now.
   */
  void syncFailed(final boolean isOfRecords) {
    mustRecoverVotes |= isOfRecords;
    unreported.forEach(entry -> entry.isLostBySync = true);
    mayRecoverVotes = true;
    mayBeFaulty = true;
  }

  /** Updates the model after a host crash. */
  void afterHost(final SimulatedFiles left) {
    hasHostCrashed = true;
    requireNoFormerLife(RedoneSegments.isInOrder(left));
    final List<SegmentRecords> segments = RedoneSegments.asRead(left);
    // A segment header alone is enough to reveal a gap before it.
    final long last = segments.stream().mapToLong(SegmentRecords::last).max().orElse(0);
    final long lastHead = segments.stream().mapToLong(SegmentRecords::lastHead).max().orElse(0);
    final List<Found> found = records(segments);
    resolvePending(found);
    final Map<Long, Found> byNumber = new HashMap<>();
    found.forEach(each -> byNumber.put(each.number(), each));
    mayRecoverVotes |= !isDurableLevel;
    // An intact header with a torn body also reveals a gap. At DURABLE both are truncated.
    mayBeFaulty |= lastHead > last && !isDurableLevel;
    // A lost marker, which the ledger does not track, may have recorded an installed snapshot.
    mayBeFaulty |= SegmentRecords.haveGap(segments) && !isDurableLevel;
    final Iterator<Entry> each = entries.values().iterator();
    while (each.hasNext()) {
      final Entry entry = each.next();
      if (!entry.isCorrupt && !isIn(byNumber, entry)) {
        each.remove();
        if (entry.instance > truncatedThrough) {
          lost(entry, entry.number < last);
        } else {
          // The record is no longer needed, but the node sees the gap.
          mayBeFaulty |= entry.number < last && !isDurableLevel;
        }
      }
    }
    unreported.retainAll(entries.values());
    newest.clear();
    entries.values().forEach(this::index);
  }

  /** Corrupts one byte of the newest record of an instance. */
  void corrupt(final long instance, final SimulatedFiles files, final SeededRandom random) {
    corrupt(newest.get(instance), files, random);
  }

  /** Corrupts one byte of the newest promise record. Other records repeat the promise. */
  void corruptPromise(final SimulatedFiles files, final SeededRandom random) {
    entries.descendingMap().values().stream()
        .filter(entry -> entry.kind == Kind.PROMISE)
        .findFirst()
        .ifPresent(entry -> corrupt(entry, files, random));
  }

  private void corrupt(final Entry entry, final SimulatedFiles files, final SeededRandom random) {
    if (entry == null || entry.isCorrupt || !mayCorrupt(entry, files)) {
      return;
    }
    for (final Map.Entry<Path, FileImage> file : files.named().entrySet()) {
      for (final Found found : RedoneSegments.recordsOf(file).all()) {
        if (found.number() == entry.number && found.incarnation() == entry.incarnation) {
          entry.isCorrupt = true;
          mayRecoverVotes = true;
          mayBeFaulty = true;
          try {
            file.getValue()
                .corrupt(
                    found.offset() + random.nextInt(found.length()),
                    (byte) (1 << random.nextInt(Byte.SIZE)));
          } catch (final IOException ex) {
            throw new UncheckedIOException(ex);
          }
          forgetUnwitnessed();
          return;
        }
      }
    }
  }

  /** Forgets losses after the last intact record, which look as if they had never been written. */
  private void forgetUnwitnessed() {
    final long last =
        entries.values().stream()
            .filter(entry -> !entry.isCorrupt)
            .mapToLong(entry -> entry.number)
            .max()
            .orElse(0);
    lostBeforeOthers.values().removeIf(entry -> entry.number > last);
  }

  /**
   * Whether corruption of a record would be detectable. At DURABLE the host may crash at any time,
   * and a corrupt record from the last fsync looks unsynced until a later record or the watermark
   * covers it. Corruption before an fsync is a memory fault: the vote would count without ever
   * having been on disk.
   */
  private boolean mayCorrupt(final Entry entry, final SimulatedFiles files) {
    return !isDurableLevel
        || redone.onStableStorage(files).stream()
            .anyMatch(records -> records.syncedThrough() >= entry.number);
  }

  long durableBallot(final long instance) {
    final Entry entry = newest.get(instance);
    return entry == null || !entry.isTold ? VoteStore.NOT_HELD : entry.ballot;
  }

  byte[] value(final long instance) {
    final Entry entry = newest.get(instance);
    return entry == null ? null : entry.value.clone();
  }

  boolean holds(final long instance, final byte[] value) {
    final Entry entry = newest.get(instance);
    return entry != null && !entry.isCorrupt && Arrays.equals(entry.value, value);
  }

  private void requireNoFormerLife(final boolean isInOrder) {
    if (!isInOrder) {
      throw new SimulationFailure("a recycled segment exposes old records: node=" + node);
    }
  }

  private void lost(final Entry entry, final boolean isBeforeOthers) {
    if (entry.isTold && isDurableLevel) {
      throw new SimulationFailure("a durable record was lost: node=" + node + " " + entry);
    }
    // At DURABLE the torn tail is truncated, so it leaves no trace.
    mayBeFaulty |= isBeforeOthers && !isDurableLevel;
    if (isBeforeOthers && entry.kind != Kind.PROMISE) {
      lostBeforeOthers.merge(
          entry.instance, entry, (one, two) -> one.number > two.number ? one : two);
    }
    voteLost(entry);
  }

  private void voteLost(final Entry entry) {
    if (entry.isTold && entry.kind == Kind.VOTE) {
      mustRecoverVotes = true;
      observer.onVoteLost(entry.instance, entry.ballot);
    }
  }

  private void resolvePending(final List<Found> found) {
    final Entry entry = pending;
    pending = null;
    if (entry != null) {
      for (final Found each : found) {
        if (each.incarnation() == incarnation
            && !entries.containsKey(each.number())
            && each.is(entry.kind, entry.instance, entry.ballot)) {
          add(entry, incarnation, each.number());
          return;
        }
      }
      if (entry.kind == Kind.PROMISE || raises(entry)) {
        // The sync watermark may hold the promise although its record is lost.
        unrecordedPromise = entry.ballot;
      }
    }
  }

  private void add(final Entry entry, final long ofProcess, final long number) {
    entry.incarnation = ofProcess;
    entry.number = number;
    final Entry before = entries.put(number, entry);
    unreported.remove(before);
    if (before != null && before.isTold && !before.isCorrupt) {
      throw new SimulationFailure(
          "a record was overwritten: node=" + node + " " + before + " by " + entry);
    }
    unreported.add(entry);
    index(entry);
  }

  private void index(final Entry entry) {
    if (entry.kind != Kind.PROMISE) {
      newest.put(entry.instance, entry);
      lostBeforeOthers.remove(entry.instance);
    }
  }

  private boolean raises(final Entry entry) {
    return entry.kind == Kind.VOTE && entry.ballot > promised;
  }

  private void tell(final Entry entry) {
    entry.isTold = true;
    durableCount++;
    if (entry.kind != Kind.LEARNED) {
      promised = Math.max(promised, entry.ballot);
    }
    observer.onDurable(entry.kind, entry.instance, entry.ballot, entry.value);
  }

  private static boolean isIn(final Map<Long, Found> byNumber, final Entry entry) {
    final Found found = byNumber.get(entry.number);
    return found != null && found.incarnation() == entry.incarnation;
  }

  private static List<Found> records(final SimulatedFiles files) {
    return records(RedoneSegments.asRead(files));
  }

  private static List<Found> records(final List<SegmentRecords> segments) {
    return segments.stream().flatMap(each -> each.all().stream()).toList();
  }
}
