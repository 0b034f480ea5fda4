package io.synod.simulator.internal.cluster;

import io.synod.codec.frame.Bytes;
import io.synod.paxos.Ballot;
import io.synod.paxos.Configuration;
import io.synod.paxos.ValueView;
import io.synod.paxos.VoteRanges;
import io.synod.server.internal.runtime.Worker;
import io.synod.server.internal.storage.datadir.Lineage;
import io.synod.server.internal.storage.snapshot.SnapshotDirectory;
import io.synod.server.internal.storage.snapshot.SnapshotException;
import io.synod.server.internal.storage.snapshot.SnapshotManager;
import io.synod.simulator.SimulationFailure;
import io.synod.simulator.internal.plan.SeededRandom;
import io.synod.simulator.internal.plan.SimulationPlan;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.random.RandomGenerator;
import java.util.stream.LongStream;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * An in-memory log store that behaves as badly as a disk may. An fsync takes time and may fail. A
 * crash loses some of the unsynced records, possibly out of order. The chosen prefix is persisted
 * only occasionally, and records can be corrupted.
 */
public class SimulatedStore implements SimulatedDisk {
  /** Observes each record when it becomes durable. */
  @FunctionalInterface
  public interface Observer {
    /**
     * Called when a record becomes durable at the configured level. The instance and ballot are 0,
     * and the value is null, if the kind of record has none.
     */
    void onDurable(Kind kind, long instance, long ballot, byte[] value);

    /** Called if a host crash loses an acknowledged vote without leaving a trace. */
    default void onVoteLost(final long instance, final long ballot) {}

    /** Called when the core declares that it has recovered from any lost votes. */
    default void onVotesRecovered() {}

    /** Called when the seal of a configuration has become durable. */
    default void onSealed(final Configuration configuration) {}
  }

  /** The type of a record. */
  public enum Kind {
    /** A promise. */
    PROMISE,
    /** A vote, which may raise the promise. */
    VOTE,
    /** A chosen value that was learned from another node. */
    LEARNED,
    /** The end of the chosen prefix. */
    CHOSEN,
    /** An installed snapshot, which extends the chosen prefix over votes for any values. */
    INSTALLED
  }

  private static final int CHOSEN_INTERVAL = 8;

  private static final int BYTES_PER_RECORD = 256;
  private static final Path SNAPSHOTS = Path.of(SnapshotManager.DIRECTORY);

  private static final long RESTART_DELAY_NS = 10 * SimulationPlan.MILLISECOND;

  private record Entry(Kind kind, long instance, long ballot, byte[] value) {}

  private final boolean isDurable;
  private final boolean reportsFull;
  private final List<Entry> entries = new ArrayList<>();
  private final Map<Long, Integer> newest = new HashMap<>();
  private final Set<Integer> corrupt = new HashSet<>();

  /** The corrupt records that were lost before they became durable. */
  private final Set<Integer> lost = new HashSet<>();

  private final UnsafeBuffer buffer = new UnsafeBuffer(0, 0);
  private final MemorySnapshotDisk snapshotFiles = new MemorySnapshotDisk();
  private final List<DelayedWorker> workers = new ArrayList<>();
  private Configuration sealed;
  private long diskId = 1;
  private boolean isBootstrapped = true;
  private long lastChosen;
  private SnapshotDirectory snapshots;
  private int syncRequested;
  private long promised = Ballot.NONE;
  private long chosenNoted;
  private long truncatedThrough;
  private Observer observer = (kind, instance, ballot, value) -> {};
  private Runnable boundary = () -> {};
  private int synced;
  private int syncing;
  private long syncDueNs;
  private long minSyncNs;
  private long maxSyncNs;
  private boolean refuses;
  private boolean failsSync;
  private boolean losesInstalled;
  private DelayedWorker stateWorker;
  private boolean stallsState;
  private double workerErrorRate;
  private SeededRandom errors;
  private boolean hasFailedDeletion;
  private Lineage lineage = Lineage.NONE.next(0);
  private long starts;
  private boolean mayHaveLostVotes;
  private boolean isUnsafelyRecovered;

  /**
   * Creates an empty disk.
   *
   * @param isDurable true if a record counts as durable only after an fsync. Otherwise it counts at
   *     once, and only {@link #crashHost} loses unsynced records.
   */
  public SimulatedStore(final boolean isDurable) {
    this(isDurable, false);
  }

  /** Creates an empty disk. In half of the runs, it reports that it is full before it refuses. */
  public SimulatedStore(final SimulationPlan plan) {
    this(plan.isDurable(), plan.oneIn(2, "reported full disk"));
  }

  protected SimulatedStore(final boolean isDurable, final boolean reportsFull) {
    this.isDurable = isDurable;
    this.reportsFull = reportsFull;
  }

  @Override
  public void observer(final Observer observer) {
    this.observer = observer;
  }

  @Override
  public void syncDelayNs(final long minNs, final long maxNs) {
    minSyncNs = minNs;
    maxSyncNs = maxNs;
  }

  /** Records the chosen prefix now. This store otherwise does so only at intervals. */
  public void markChosen() {
    if (lastChosen > chosenNoted) {
      append(new Entry(Kind.CHOSEN, lastChosen, Ballot.NONE, null));
    }
  }

  /** Syncs all records written so far. */
  public void sync() {
    syncedThrough(entries.size());
  }

  /** Loses all records that are not durable. */
  public void crash() {
    lose(entries.size() - (int) durablePosition());
  }

  /**
   * Loses some of the records that are not durable. If a later record survives, it reveals the gap,
   * and the missing record reads as corrupt. The newest records vanish without a trace.
   */
  @Override
  public void crash(final RandomGenerator random, final boolean outOfOrder) {
    if (isDurable) {
      crash(random, outOfOrder, synced);
    }
  }

  private void crash(final RandomGenerator random, final boolean outOfOrder, final int first) {
    lose(random.nextInt(entries.size() - first + 1));
    if (outOfOrder) {
      for (int i = first; i < entries.size() - 1; i++) {
        final Kind kind = entries.get(i).kind();
        if ((kind == Kind.VOTE || kind == Kind.LEARNED) && random.nextInt(3) == 0) {
          corrupt.add(i);
          if (isDurable) {
            lost.add(i);
          }
        }
      }
    }
    syncedThrough(entries.size());
  }

  /**
   * Loses some of the unsynced records, including acknowledged votes, and sets the flag that votes
   * may be missing.
   */
  @Override
  public void crashHost(final RandomGenerator random, final boolean outOfOrder) {
    mayHaveLostVotes = true;
    crash(random, outOfOrder, synced);
  }

  @Override
  public void opened() {
    if (starts++ > 0) {
      lineage = lineage.next(SeededRandom.mix(starts));
    }
    lastChosen = 0;
    workers.clear();
    hasFailedDeletion = false;
    losesInstalled = false;
  }

  /** Corrupts the newest record of an instance, which then reads as {@link #FAULTY}. */
  @Override
  public void corrupt(final long instance) {
    corrupt.add(newest.get(instance));
  }

  @Override
  public void refuses(final boolean refuses) {
    this.refuses = refuses;
  }

  @Override
  public boolean hasCapacity() {
    return !(refuses && reportsFull);
  }

  @Override
  public void workerErrorRate(final double rate, final SeededRandom random) {
    workerErrorRate = rate;
    if (rate > 0) {
      errors = random;
    }
  }

  @Override
  public void stallsState(final boolean stalls) {
    stallsState = stalls;
  }

  @Override
  public boolean explains(final Throwable error) {
    return error instanceof MemorySnapshotDisk.InjectedError
        || (errors != null && error instanceof SnapshotException);
  }

  /** A process that cannot read its snapshot stops, and its supervisor restarts it. */
  @Override
  public RuntimeException translate(final RuntimeException failure) {
    for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
      if (cause instanceof MemorySnapshotDisk.InjectedError) {
        return new CrashSignal(RESTART_DELAY_NS);
      }
    }
    return failure;
  }

  @Override
  public long durableBallot(final long instance) {
    final Integer at = newest.get(instance);
    return at == null || at >= durablePosition() ? NOT_HELD : entries.get(at).ballot();
  }

  /** Returns the highest ballot of any durable promise or vote. */
  public long durablePromise() {
    long highest = Ballot.NONE;
    for (int i = (int) durablePosition() - 1; i >= 0 && highest < promised; i--) {
      final Entry entry = entries.get(i);
      if (entry.kind() == Kind.VOTE || entry.kind() == Kind.PROMISE) {
        highest = Math.max(highest, entry.ballot());
      }
    }
    return highest;
  }

  /**
   * Returns true if any durable record of an instance has the given value, even if it is not the
   * newest record.
   */
  public boolean durablyHolds(final long instance, final byte[] value) {
    final Integer at = newest.get(instance);
    for (int i = at == null ? -1 : at; i >= 0; i--) {
      final Entry entry = entries.get(i);
      if (i < durablePosition()
          && entry.instance() == instance
          && entry.value() != null
          && Arrays.equals(entry.value(), value)) {
        return true;
      }
    }
    return false;
  }

  @Override
  public byte[] value(final long instance) {
    final Integer at = newest.get(instance);
    return at == null ? null : entries.get(at).value().clone();
  }

  @Override
  public boolean holds(final long instance, final byte[] value) {
    final Integer at = newest.get(instance);
    return at != null && !corrupt.contains(at) && Arrays.equals(entries.get(at).value(), value);
  }

  @Override
  public Deletion truncate(final long through) {
    if (through > snapshotThrough()) {
      throw new SimulationFailure("the log is truncated beyond the snapshots: instance=" + through);
    }
    if (hasFailedDeletion) {
      throw new SimulationFailure("a failed deletion of compacted records was not retried");
    }
    boundary.run();
    truncatedThrough = Math.max(truncatedThrough, through);
    boundary.run();
    return new ReleasedRecords();
  }

  @Override
  public long maxBytes() {
    return BYTES_PER_RECORD * (entries.size() - truncatedThrough);
  }

  @Override
  public String outOfSpaceReason() {
    return refuses ? "the simulated disk is full" : "";
  }

  @Override
  public long snapshotThrough() {
    return snapshots == null ? 0 : snapshots.newestInstance();
  }

  @Override
  public SnapshotDirectory openSnapshots(
      final long clusterId, final int kept, final SnapshotObserver unused) {
    snapshots = new SnapshotDirectory(SNAPSHOTS, clusterId, kept, snapshotFiles);
    snapshots.findNewest(
        warning -> {
          throw new SimulationFailure("a snapshot is unreadable without a fault: " + warning);
        });
    return snapshots;
  }

  @Override
  public Worker createWorker(final String name, final SeededRandom delays) {
    final DelayedWorker worker = new DelayedWorker(delays);
    workers.add(worker);
    if (name.startsWith("synod-state")) {
      stateWorker = worker;
    }
    return worker;
  }

  /**
   * Requests an fsync of all records. If votes count without an fsync, it happens in the background
   * without a request.
   */
  @Override
  public int doWork() {
    final int count = entries.size() - syncRequested;
    syncRequested = entries.size();
    return isDurable ? count : 0;
  }

  @Override
  public void doSlowWork(final long nowNs) {}

  @Override
  public void boundary(final Runnable boundary) {
    this.boundary = boundary;
  }

  /**
   * Starts an fsync if one is needed, and completes it when its duration has passed. Returns the
   * number of records that became durable, plus the work of the workers.
   */
  @Override
  public int advance(final long nowNs, final RandomGenerator random) {
    int work = 0;
    if (syncing > synced && nowNs >= syncDueNs) {
      if (failsSync) {
        failsSync = false;
        throw new CrashSignal(CrashSignal.NEVER);
      }
      work = isDurable ? syncing - synced : 0;
      syncedThrough(syncing);
      boundary.run();
    }
    final int wanted = isDurable ? syncRequested : entries.size();
    if (syncing <= synced && wanted > synced) {
      syncing = wanted;
      syncDueNs =
          nowNs + minSyncNs + (maxSyncNs > minSyncNs ? random.nextLong(maxSyncNs - minSyncNs) : 0);
    }
    return work + advanceWorkers(nowNs);
  }

  /** Only the workers meet errors, so that a node can always start. */
  private int advanceWorkers(final long nowNs) {
    int work = 0;
    snapshotFiles.errorRate(workerErrorRate, errors);
    try {
      for (final DelayedWorker worker : workers) {
        if (!stallsState || worker != stateWorker) {
          work += worker.advance(nowNs, boundary);
        }
      }
    } finally {
      snapshotFiles.errorRate(0, null);
    }
    return work;
  }

  @Override
  public void failSync(final boolean fails) {
    failsSync = fails;
  }

  @Override
  public long promised() {
    return promised;
  }

  @Override
  public long promise(final long ballot) {
    return append(new Entry(Kind.PROMISE, 0, ballot, null));
  }

  @Override
  public long vote(
      final long instance,
      final long ballot,
      final DirectBuffer value,
      final int offset,
      final int length) {
    return refuses ? REFUSED : append(entry(Kind.VOTE, instance, ballot, value, offset, length));
  }

  @Override
  public long learned(
      final long instance,
      final long ballot,
      final DirectBuffer value,
      final int offset,
      final int length) {
    return refuses ? REFUSED : append(entry(Kind.LEARNED, instance, ballot, value, offset, length));
  }

  @Override
  public void chosenThrough(final long instance) {
    lastChosen = instance;
    if (instance >= chosenNoted + CHOSEN_INTERVAL) {
      append(new Entry(Kind.CHOSEN, instance, Ballot.NONE, null));
    }
  }

  @Override
  public void losesInstalled(final boolean loses) {
    losesInstalled = loses;
  }

  @Override
  public void installed(final long instance) {
    if (losesInstalled) {
      // The votes that the snapshot replaces need not hold the chosen values.
      LongStream.rangeClosed(chosenNoted + 1, instance)
          .filter(newest::containsKey)
          .forEach(this::corrupt);
      chosenThrough(instance);
      sync();
      snapshotFiles.lose(snapshots.file(instance));
      throw new CrashSignal(RESTART_DELAY_NS);
    }
    append(new Entry(Kind.CHOSEN, Math.max(lastChosen, chosenNoted), Ballot.NONE, null));
    lastChosen = instance;
    append(new Entry(Kind.INSTALLED, instance, Ballot.NONE, null));
  }

  @Override
  public long durablePosition() {
    return isDurable ? synced : entries.size();
  }

  @Override
  public Configuration sealed() {
    return sealed;
  }

  @Override
  public void seal(final Configuration configuration) {
    markChosen();
    sync();
    boundary.run();
    sealed = configuration;
    observer.onSealed(configuration);
    boundary.run();
  }

  @Override
  public long diskId() {
    return diskId;
  }

  @Override
  public void enroll(final Configuration origin, final Configuration joined, final int serial) {
    diskId = serial + 1L;
    isBootstrapped = joined == null;
  }

  @Override
  public boolean isBootstrapped() {
    return isBootstrapped;
  }

  @Override
  public long incarnation() {
    return lineage.current();
  }

  @Override
  public boolean hasForgotten(final long incarnation) {
    return lineage.lacks(incarnation);
  }

  /**
   * Takes an image of a stopped node's disk, and returns the action that rolls the disk back to it.
   * Only the starts since then are forgotten, as on an idle node. The records stay, so that the
   * checkers' models of them remain valid.
   */
  public Runnable image() {
    final Lineage taken = lineage;
    return () -> lineage = taken;
  }

  /** Leaves the mark of an unsafe recovery. No vote is lost, so every check still holds. */
  public void markUnsafe() {
    isUnsafelyRecovered = true;
  }

  @Override
  public boolean isUnsafelyRecovered() {
    return isUnsafelyRecovered;
  }

  @Override
  public void onLossSettled() {
    isUnsafelyRecovered = false;
  }

  @Override
  public boolean mayHaveLostVotes() {
    return mayHaveLostVotes;
  }

  @Override
  public void votesRecovered() {
    boundary.run();
    mayHaveLostVotes = false;
    observer.onVotesRecovered();
    boundary.run();
  }

  @Override
  public long read(final long instance, final ValueView view) {
    if (instance <= truncatedThrough) {
      return FAULTY;
    }
    final Integer at = newest.get(instance);
    if (at == null) {
      return NOT_HELD;
    }
    if (corrupt.contains(at)) {
      return FAULTY;
    }
    final Entry entry = entries.get(at);
    buffer.wrap(entry.value());
    view.wrap(buffer, 0, entry.value().length);
    return entry.ballot();
  }

  @Override
  public void recover(final Recovery recovery) {
    if (truncatedThrough > 0) {
      recovery.onTruncated(truncatedThrough, promised);
    }
    long chosen = truncatedThrough;
    for (int i = 0; i < entries.size(); i++) {
      final Entry entry = entries.get(i);
      switch (entry.kind()) {
        case VOTE, LEARNED -> {
          if (entry.instance() > truncatedThrough) {
            recovery.onRecord(
                entry.instance(),
                entry.ballot(),
                corrupt.contains(i) ? VoteRanges.FAULTY : VoteRanges.VOTE);
          }
        }
        case CHOSEN, INSTALLED -> {
          if (entry.kind() == Kind.INSTALLED && entry.instance() > chosen) {
            recovery.onFaulty(chosen + 1, entry.instance(), Math.max(promised, Ballot.of(1, 0)));
          }
          chosen = Math.max(chosen, entry.instance());
          recovery.onChosenThrough(entry.instance());
        }
        case PROMISE -> {}
      }
    }
  }

  private void lose(final int count) {
    final int durable = (int) durablePosition();
    for (int i = 0; i < count; i++) {
      final Entry entry = entries.remove(entries.size() - 1);
      if (entry.kind() == Kind.VOTE && entries.size() < durable) {
        observer.onVoteLost(entry.instance(), entry.ballot());
      }
      corrupt.remove(entries.size());
      lost.remove(entries.size());
    }
    synced = Math.min(synced, entries.size());
    syncing = 0;
    syncRequested = synced;
    newest.clear();
    promised = Ballot.NONE;
    chosenNoted = 0;
    for (int i = 0; i < entries.size(); i++) {
      index(i);
    }
  }

  private static Entry entry(
      final Kind kind,
      final long instance,
      final long ballot,
      final DirectBuffer value,
      final int offset,
      final int length) {
    return new Entry(kind, instance, ballot, Bytes.copy(value, offset, length));
  }

  private long append(final Entry entry) {
    boundary.run();
    final boolean raises = entry.kind() != Kind.LEARNED && entry.ballot() > promised;
    entries.add(entry);
    index(entries.size() - 1);
    if (!isDurable) {
      observe(entry);
      if (raises) {
        sync();
      }
    }
    boundary.run();
    return entries.size();
  }

  private void syncedThrough(final int position) {
    while (synced < position) {
      if (isDurable && !lost.contains(synced)) {
        observe(entries.get(synced));
      }
      synced++;
    }
  }

  private void observe(final Entry entry) {
    observer.onDurable(entry.kind(), entry.instance(), entry.ballot(), entry.value());
  }

  private void index(final int at) {
    final Entry entry = entries.get(at);
    if (entry.kind() == Kind.VOTE || entry.kind() == Kind.LEARNED) {
      newest.put(entry.instance(), at);
    }
    if (entry.kind() == Kind.VOTE || entry.kind() == Kind.PROMISE) {
      promised = Math.max(promised, entry.ballot());
    }
    if (entry.kind() == Kind.CHOSEN || entry.kind() == Kind.INSTALLED) {
      chosenNoted = entry.instance();
    }
  }

  /** The records are unreadable as soon as they are released, but their deletion may fail. */
  private final class ReleasedRecords implements Deletion {
    @Override
    public boolean isEmpty() {
      return false;
    }

    @Override
    public void run() {
      hasFailedDeletion = workerErrorRate > 0 && errors.nextBoolean();
      if (hasFailedDeletion) {
        throw new UncheckedIOException(new MemorySnapshotDisk.InjectedError());
      }
    }
  }
}
