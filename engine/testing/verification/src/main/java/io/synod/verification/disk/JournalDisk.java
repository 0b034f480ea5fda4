package io.synod.verification.disk;

import io.synod.api.Durability;
import io.synod.paxos.Configuration;
import io.synod.paxos.ValueView;
import io.synod.server.internal.runtime.Worker;
import io.synod.server.internal.storage.datadir.Enrollment;
import io.synod.server.internal.storage.datadir.Host;
import io.synod.server.internal.storage.datadir.JournalException;
import io.synod.server.internal.storage.journal.DiskQuota;
import io.synod.server.internal.storage.journal.HistoryDirectory;
import io.synod.server.internal.storage.journal.Journal;
import io.synod.server.internal.storage.journal.JournalSettings;
import io.synod.server.internal.storage.journal.RecoveryProgress;
import io.synod.server.internal.storage.journal.Truncation;
import io.synod.server.internal.storage.snapshot.SnapshotDirectory;
import io.synod.server.internal.storage.snapshot.SnapshotDisk;
import io.synod.server.internal.storage.snapshot.SnapshotException;
import io.synod.server.internal.storage.snapshot.SnapshotManager;
import io.synod.simulator.SimulationFailure;
import io.synod.simulator.internal.cluster.CrashSignal;
import io.synod.simulator.internal.cluster.SimulatedDisk;
import io.synod.simulator.internal.cluster.SimulatedStore;
import io.synod.simulator.internal.cluster.SimulatedStore.Kind;
import io.synod.simulator.internal.plan.SeededRandom;
import io.synod.verification.disk.SimulatedFiles.Loss;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Optional;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;
import org.agrona.CloseHelper;
import org.agrona.DirectBuffer;

/**
 * A simulated node's disk that runs the production {@link Journal} on real files, which lose
 * unsynced data in a simulated crash. The checkers derive durability from the modelled stable
 * storage, and never trust the journal's own claims.
 */
final class JournalDisk implements SimulatedDisk {
  private static final int MAX_VALUE_LENGTH = 16 * 1024;
  private static final int RECENT_INSTANCES = 16;
  private static final int BOUNDARIES_OF_A_CUT = 8;
  private static final int BOUNDARIES_OF_A_SEAL = 16;
  private static final int BOUNDARIES_OF_A_SEGMENT = 40;

  private static final long CLUSTER_ID = 7;
  private static final long RESTART_DELAY_NS = 5_000_000;
  private static final String MANIFEST = "manifest";

  private final int node;
  private final Path scratch;
  private final boolean isDurableLevel;
  private final boolean isFragile;
  private final long historyBytes;
  private final SeededRandom random;
  private final long salt;
  private final DiskLedger ledger;
  private final SnapshotLedger snapshotFiles;
  private SimulatedStore.Observer observer = (kind, instance, ballot, value) -> {};
  private Runnable boundary = () -> {};
  private SimulatedFiles files;
  private SimulatedFiles left;

  /** The manifest from before the newest incarnation that has segments. */
  private byte[] restorable;

  private SimulatedHost host;
  private Enrollment enrollment;
  private int sealedNumber;
  private Journal journal;
  private AutoCloseable process;
  private SnapshotObserver snapshotObserver;
  private int keptSnapshots;
  private long minForceNs;
  private long maxSyncNs;
  private boolean failsSync;
  private boolean diesAtCuts;
  private int boundariesToDeath;
  private boolean isFull;
  private boolean hasCorrupted;
  private boolean hasCapacityForLog;

  /** The newest snapshot while the journal was out of space. It may cover the log on its own. */
  private long soleSnapshot;

  private int generation;
  private int boots = 1;
  private int mounts = 1;
  private boolean isBootstrapped;

  /** Whether the current process has finished recovery. */
  private boolean hasStarted;

  /** While the node is down, whether its next start may find that votes are lost. */
  private boolean mayRecoverVotes;

  /**
   * Creates a blank disk.
   *
   * @param scratch the directory for all disks of the run.
   * @param isDurableLevel whether a vote counts only after it is synced (DURABLE).
   * @param isFragile whether this disk's fsyncs may fail and its records may be torn.
   */
  JournalDisk(
      final int node,
      final Path scratch,
      final boolean isDurableLevel,
      final boolean isFragile,
      final long historyBytes,
      final long seed) {
    this.node = node;
    this.scratch = scratch;
    this.isFragile = isFragile;
    this.historyBytes = historyBytes;
    this.isDurableLevel = isDurableLevel;
    random = new SeededRandom(seed);
    salt = SeededRandom.mix(~seed);
    files = new SimulatedFiles(nextRoot());
    snapshotFiles = new SnapshotLedger(node);
    ledger = new DiskLedger(node, isDurableLevel);
  }

  @Override
  public void enroll(final Configuration origin, final Configuration joined, final int serial) {
    enrollment =
        joined == null ? Enrollment.bootstrap(origin) : new Enrollment(origin, joined, false);
  }

  @Override
  public void observer(final SimulatedStore.Observer value) {
    observer = value;
    ledger.observer(value);
  }

  @Override
  public void boundary(final Runnable value) {
    boundary = value;
  }

  @Override
  public void syncDelayNs(final long minNs, final long maxNs) {
    minForceNs = minNs;
    maxSyncNs = maxNs;
    if (host != null) {
      host.syncDelayNs(minNs, maxNs);
    }
  }

  /** Only the fragile disk fails. Its node stops voting, which the cluster can tolerate. */
  @Override
  public void failSync(final boolean fails) {
    failsSync = fails && isFragile;
    if (host != null) {
      host.failSync(failsSync);
    }
  }

  @Override
  public void diesAtCuts(final boolean dies) {
    diesAtCuts = dies;
    boundariesToDeath = 0;
  }

  @Override
  public void refuses(final boolean refuses) {
    isFull = refuses;
  }

  @Override
  public void corrupt(final long instance) {
    hasCorrupted = true;
    ledger.corrupt(instance, files, random);
    sectorError(2);
    if (random.nextInt(4) == 0) {
      ledger.corruptPromise(files, random);
    }
  }

  @Override
  public void opened() {
    final SimulatedHost fresh =
        new SimulatedHost(
            files,
            random.split(),
            new SimulatedHost.Events() {
              @Override
              public void onBoundary() {
                reachBoundary();
              }

              @Override
              public void onDeath() {
                leave(drawnCrash());
              }
            });
    fresh.syncDelayNs(minForceNs, maxSyncNs);
    fresh.failSync(failsSync);
    host = fresh;
    boundariesToDeath = 0;
    hasStarted = false;
    soleSnapshot = 0;
    hasCapacityForLog = random.nextInt(4) > 0;
    final Path directory = directory();
    final boolean isBootstrap = !isBootstrapped && !Files.exists(directory.resolve(MANIFEST));
    final byte[] older = SimulatedFiles.read(directory.resolve(MANIFEST));
    guarded(
        () -> {
          journal = open(directory, isBootstrap);
          restorable = older;
          return ledger.started(journal.incarnation());
        });
  }

  /**
   * Checks that the journal refuses the replacements that an operator might try for a lost disk.
   */
  @Override
  public void lost() {
    final Path directory = directory();
    final Path newest =
        directory
            .resolve("segments")
            .resolve(String.format(Locale.ROOT, "%019d", ledger.incarnation()));
    host = new SimulatedHost(files, random.split(), SimulatedHost.Events.NONE);
    try {
      if (restorable != null && Files.exists(newest)) {
        Files.write(directory.resolve(MANIFEST), restorable);
        requireRefusal(directory, "an older copy");
      }
      requireRefusal(Files.createDirectory(files.root().resolve("blank")), "a blank disk");
    } catch (final IOException ex) {
      throw new UncheckedIOException(ex);
    }
  }

  @Override
  public void recover(final Recovery recovery) {
    final RecoveryCheck check = new RecoveryCheck(node, recovery);
    act(() -> journal.recover(check));
    isBootstrapped = true;
    hasStarted = true;
    mayRecoverVotes = false;
    check.judge(ledger, journal, files);
    if (historyBytes > 0) {
      HistoryCheck.run(
          directory(),
          journal.truncatedThrough(),
          boots > 1 || mounts > 1 || isFragile || hasCorrupted);
    }
    ledger.recovered(journal.mayHaveLostVotes(), files);
    final Configuration sealed = journal.sealed();
    if ((sealed == null ? 0 : sealed.number()) < sealedNumber) {
      throw new SimulationFailure("a seal was lost: node=" + node + " number=" + sealedNumber);
    }
    if (sealed != null) {
      onSealed(sealed);
    }
  }

  private void onSealed(final Configuration configuration) {
    sealedNumber = configuration.number();
    observer.onSealed(configuration);
  }

  @Override
  public long promised() {
    // A checker may ask while the node is down.
    return journal == null ? ledger.promised() : journal.promised();
  }

  @Override
  public long promise(final long ballot) {
    ledger.begin(Kind.PROMISE, 0, ballot, null);
    return appended(() -> journal.promise(ballot));
  }

  @Override
  public long vote(
      final long instance,
      final long ballot,
      final DirectBuffer value,
      final int offset,
      final int length) {
    ledger.begin(Kind.VOTE, instance, ballot, value, offset, length);
    return appended(() -> journal.vote(instance, ballot, value, offset, length));
  }

  @Override
  public long learned(
      final long instance,
      final long ballot,
      final DirectBuffer value,
      final int offset,
      final int length) {
    ledger.begin(Kind.LEARNED, instance, ballot, value, offset, length);
    return appended(() -> journal.learned(instance, ballot, value, offset, length));
  }

  @Override
  public void chosenThrough(final long instance) {
    act(() -> journal.chosenThrough(instance));
  }

  @Override
  public void installed(final long instance) {
    ledger.installed(instance);
    act(() -> journal.installed(instance));
    if (hasStarted && sectorError(2)) {
      // The next start finds chosen instances that neither the log nor a snapshot holds.
      boundariesToDeath = 1 + random.nextInt(BOUNDARIES_OF_A_CUT);
    }
  }

  @Override
  public boolean hasCapacity() {
    final boolean hasCapacity = guarded(() -> journal.hasCapacity() ? 1 : 0) == 1;
    if (!hasCapacity && !journal.outOfSpaceReason().isEmpty()) {
      soleSnapshot = SnapshotLedger.newestName(files, directory());
    }
    return hasCapacity;
  }

  @Override
  public long durablePosition() {
    final long position = guarded(journal::durablePosition);
    ledger.saidDurable(position, files);
    return position;
  }

  @Override
  public Configuration sealed() {
    return journal.sealed();
  }

  @Override
  public void seal(final Configuration configuration) {
    if (diesAtCuts && random.nextInt(4) == 0) {
      boundariesToDeath = 1 + random.nextInt(BOUNDARIES_OF_A_SEAL);
    }
    act(() -> journal.seal(configuration));
    ledger.sealed(configuration.instance(), files);
    onSealed(configuration);
    reachBoundary();
  }

  @Override
  public long diskId() {
    return journal.diskId();
  }

  @Override
  public boolean isBootstrapped() {
    return journal.isBootstrapped();
  }

  @Override
  public long incarnation() {
    return ledger.incarnation();
  }

  @Override
  public boolean hasForgotten(final long incarnation) {
    return journal.hasForgotten(incarnation);
  }

  @Override
  public boolean mayHaveLostVotes() {
    return mayRecoverVotes || (journal != null && journal.mayHaveLostVotes());
  }

  @Override
  public void votesRecovered() {
    boundary.run();
    ledger.beginVoteRecovery();
    act(() -> journal.votesRecovered());
    ledger.votesRecovered();
    boundary.run();
  }

  @Override
  public long read(final long instance, final ValueView view) {
    return guarded(() -> journal.read(instance, view));
  }

  @Override
  public long durableBallot(final long instance) {
    return ledger.durableBallot(instance);
  }

  @Override
  public byte[] value(final long instance) {
    return ledger.value(instance);
  }

  @Override
  public boolean holds(final long instance, final byte[] value) {
    return ledger.holds(instance, value);
  }

  @Override
  public long snapshotThrough() {
    return snapshotFiles.newest(files, directory());
  }

  @Override
  public SnapshotDirectory openSnapshots(
      final long clusterId, final int kept, final SnapshotObserver fileObserver) {
    snapshotObserver = fileObserver;
    keptSnapshots = kept;
    final SimulatedHost current = host;
    final SnapshotDirectory snapshots =
        new SnapshotDirectory(
            directory().resolve(SnapshotManager.DIRECTORY),
            clusterId,
            kept,
            SnapshotDisk.withHistory(
                path -> {
                  current.sync(path);
                  onSnapshotSynced(path);
                },
                journal.history().orElseThrow()));
    snapshots.findNewest(warning -> {});
    snapshotFiles.started(
        files, directory(), snapshots.newestInstance(), ledger.truncatedThrough(), fileObserver);
    return snapshots;
  }

  @Override
  public Worker createWorker(final String name, final SeededRandom delays) {
    return host.createForSnapshots(name, delays);
  }

  @Override
  public void closeWithProcess(final AutoCloseable resource) {
    process = resource;
  }

  @Override
  public void onSnapshotRequested() {
    sectorError(8);
  }

  @Override
  public boolean explains(final Throwable error) {
    return error instanceof IOException || snapshotFiles.hasCorrupted();
  }

  /** A process that finds its own snapshot corrupt stops, and its supervisor restarts it. */
  @Override
  public RuntimeException translate(final RuntimeException failure) {
    if (!(failure instanceof SnapshotException || failure instanceof JournalException)) {
      return failure;
    }
    if (host.isDead()) {
      return new CrashSignal();
    }
    return failure instanceof SnapshotException && snapshotFiles.hasCorrupt()
        ? new CrashSignal(RESTART_DELAY_NS)
        : failure;
  }

  @Override
  public int doWork() {
    return (int) guarded(journal::doWork);
  }

  @Override
  public void doSlowWork(final long nowNs) {
    act(() -> journal.doSlowWork(nowNs));
  }

  @Override
  public String outOfSpaceReason() {
    return journal.outOfSpaceReason();
  }

  @Override
  public long maxBytes() {
    return journal.maxBytes();
  }

  @Override
  public Optional<HistoryDirectory> history() {
    return journal.history();
  }

  @Override
  public long gapThrough() {
    return journal.gapThrough();
  }

  @Override
  public void recordChosen() {
    act(journal::recordChosen);
  }

  @Override
  public boolean canRecordInstallation() {
    return journal.canRecordInstallation();
  }

  @Override
  public long spareBytes() {
    return journal.spareBytes();
  }

  @Override
  public int advance(final long nowNs, final RandomGenerator unused) {
    final long before = ledger.durableCount();
    guarded(
        () -> {
          host.doWork(nowNs);
          // Let the journal record a failed fsync before anything else can end the process.
          return host.hasFailed() ? journal.doWork() : 0;
        });
    return (int) (ledger.durableCount() - before);
  }

  @Override
  public void crash(final RandomGenerator unused, final boolean outOfOrder) {
    if (left == null && random.nextInt(4) == 0) {
      closeJournal();
    }
    die(drawnCrash());
  }

  @Override
  public void crashHost(final RandomGenerator unused, final boolean outOfOrder) {
    die(Loss.draw(random));
  }

  @Override
  public void close() {
    endProcess();
    files.close();
    Scratch.release(scratch);
  }

  /**
   * Occasionally corrupts a snapshot on the fragile disk, whose loss the cluster can tolerate.
   *
   * @return true if the error was drawn.
   */
  private boolean sectorError(final int oneOf) {
    final boolean isDrawn = isFragile && diesAtCuts && random.nextInt(oneOf) == 0;
    if (isDrawn) {
      snapshotFiles.corrupt(files, directory(), random);
    }
    return isDrawn;
  }

  /** Handles the fsync of a snapshot file before its verification, or of the snapshot directory. */
  private void onSnapshotSynced(final Path path) {
    if (Files.isDirectory(path)) {
      snapshotFiles.requireIntact(files, directory());
    } else if (isFragile && diesAtCuts && random.nextInt(4) == 0) {
      snapshotFiles.corruptWritten(files, path, random);
    }
  }

  @Override
  public Truncation truncate(final long through) {
    final int required = through <= soleSnapshot ? 1 : keptSnapshots;
    snapshotFiles.truncating(files, directory(), through, required, snapshotObserver);
    reachBoundary();
    ledger.truncated(through);
    final Truncation truncation = journal.truncate(through);
    if (diesAtCuts && !truncation.isEmpty() && random.nextInt(4) == 0) {
      boundariesToDeath =
          1 + random.nextInt(random.nextBoolean() ? BOUNDARIES_OF_A_CUT : BOUNDARIES_OF_A_SEGMENT);
    }
    return truncation;
  }

  private void reachBoundary() {
    if (boundariesToDeath > 0 && --boundariesToDeath == 0) {
      throw new CrashSignal();
    }
    boundary.run();
  }

  /**
   * Chooses a host crash, or null for a process crash. At DURABLE the host may crash whenever the
   * process may, because acknowledged votes are on stable storage. The cluster also tolerates any
   * loss on the fragile disk.
   */
  private Loss drawnCrash() {
    return (isDurableLevel || isFragile) && random.nextBoolean() ? Loss.draw(random) : null;
  }

  private void die(final Loss loss) {
    if (left == null) {
      leave(loss);
    }
    endProcess();
    files.close();
    files = left;
    left = null;
    sectorError(4);
  }

  /** Determines the files that the next start finds. A null loss means a process crash. */
  private void leave(final Loss loss) {
    mayRecoverVotes = mayHaveLostVotes() || (loss != null && !isDurableLevel);
    if (loss == null) {
      left = files.afterProcess(nextRoot());
      if (journal != null && hasStarted && random.nextBoolean()) {
        TornAppend.leave(left, ledger.lastValue());
      }
      ledger.afterProcess(left);
    } else {
      // A volume that fails and is mounted again loses the same pages without a reboot.
      if (random.nextBoolean()) {
        boots++;
      } else {
        mounts++;
      }
      left = files.afterHost(nextRoot(), loss, random.nextLong());
      ledger.afterHost(left);
    }
  }

  /** Ends the process. Anything that it does from here on has no effect. */
  private void endProcess() {
    if (host != null) {
      host.die();
      closeJournal();
      host.end();
      host = null;
    }
  }

  private void closeJournal() {
    CloseHelper.close(process);
    process = null;
    try {
      if (journal != null) {
        journal.close();
      }
    } catch (final JournalException ex) {
      if (!host.isDead() && !host.hasFailed()) {
        throw ex;
      }
      if (!host.isDead()) {
        ledger.syncFailed(host.hasLostRecords());
      }
    }
    mayRecoverVotes = mayHaveLostVotes();
    journal = null;
  }

  private long appended(final LongSupplier append) {
    final long syncs = host.syncs();
    final long position = guarded(append);
    if (position == REFUSED) {
      ledger.refused();
      return position;
    }
    ledger.appended(position);
    if (host.syncs() != syncs) {
      ledger.update(files);
    }
    return position;
  }

  private void act(final Runnable step) {
    guarded(
        () -> {
          step.run();
          return 0;
        });
  }

  /** Runs a step during which the process may crash. */
  private long guarded(final LongSupplier step) {
    final long syncs = host.syncs();
    try {
      final long result = step.getAsLong();
      if (host.isDead()) {
        throw new CrashSignal();
      }
      if (host.syncs() != syncs) {
        ledger.update(files);
      }
      return result;
    } catch (final JournalException ex) {
      if (host.isDead()) {
        throw new CrashSignal();
      }
      if (host.hasFailed()) {
        ledger.syncFailed(host.hasLostRecords());
        throw new CrashSignal();
      }
      throw ex;
    }
  }

  private Journal open(final Path directory, final boolean isBootstrap) {
    return new Journal(
        new JournalSettings(
            directory,
            CLUSTER_ID,
            node,
            enrollment,
            isDurableLevel ? Durability.DURABLE : Durability.REPLICATED,
            isBootstrap,
            JournalSettings.TINY_SEGMENT_LENGTH_BYTES,
            MAX_VALUE_LENGTH,
            RECENT_INSTANCES,
            new DiskQuota(0, 0, 1, historyBytes),
            ""),
        RecoveryProgress.NONE,
        new Host(
            host, host, this::freeBytes, "boot-" + boots, path -> "mount-" + mounts, () -> salt));
  }

  /** The journal probes the data directory for its redo log, and a subdirectory for segments. */
  private long freeBytes(final Path directory) {
    // Assume that an operator frees space before starting a node on a full disk.
    final boolean hasCapacity = !isFull || !hasStarted;
    return hasCapacity && (hasCapacityForLog || !directory.equals(directory()))
        ? Long.MAX_VALUE
        : 0;
  }

  private void requireRefusal(final Path directory, final String what) {
    try {
      journal = open(directory, false);
    } catch (final JournalException ex) {
      return;
    }
    throw new SimulationFailure(
        "the journal accepted " + what + " as the node's own data: node=" + node);
  }

  private Path directory() {
    return files.root().resolve("data");
  }

  private Path nextRoot() {
    return scratch.resolve("node-" + node + "-" + generation++);
  }
}
