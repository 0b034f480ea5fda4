package io.synod.server.internal.storage.journal;

import static io.synod.paxos.Invariant.CHOSEN_GROWS;
import static io.synod.paxos.Invariant.COMPACTED_CHOSEN;
import static io.synod.paxos.Invariant.DURABLE_APPENDED;
import static io.synod.paxos.Invariant.PROMISE_INCREASES;
import static io.synod.paxos.Invariant.PROMISE_KEPT;
import static io.synod.paxos.Invariant.SEAL_INCREASES;
import static io.synod.paxos.Invariant.SEGMENTS_CONSECUTIVE;
import static io.synod.paxos.Invariant.SYNC_COMPLETE;

import io.synod.api.Durability;
import io.synod.codec.journal.ChosenThroughEncoder;
import io.synod.codec.journal.InstalledEncoder;
import io.synod.codec.journal.LearnedEncoder;
import io.synod.codec.journal.PromiseEncoder;
import io.synod.codec.journal.VoteEncoder;
import io.synod.paxos.Ballot;
import io.synod.paxos.Configuration;
import io.synod.paxos.SafetyViolationException;
import io.synod.paxos.ValueView;
import io.synod.server.internal.runtime.NativeLibraries;
import io.synod.server.internal.storage.datadir.Disk;
import io.synod.server.internal.storage.datadir.Fallocate;
import io.synod.server.internal.storage.datadir.Host;
import io.synod.server.internal.storage.datadir.JournalException;
import io.synod.server.internal.storage.datadir.ManifestMembership;
import io.synod.server.internal.storage.datadir.NodeManifest;
import io.synod.server.internal.storage.datadir.SealFile;
import io.synod.server.internal.storage.datadir.StorageTimeouts;
import io.synod.server.internal.storage.datadir.TimedDisk;
import io.synod.server.internal.storage.datadir.TruncationMark;
import io.synod.server.internal.storage.datadir.UnsafeMark;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.agrona.CloseHelper;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.SystemNanoClock;

/**
 * A node's write-ahead log of promises, votes and learned values, stored in memory-mapped segment
 * files. It is the acceptor's stable storage (Paxos Made Simple), and plays the part of the
 * Archive's log recording in Aeron Cluster. A record's position is its record number, which
 * increases across segments and restarts.
 *
 * <p>Appending, and reading back what was just appended, neither allocate nor make system calls. A
 * promise is on disk before {@link #promise} returns. At DURABLE, {@link #doWork()} asks a
 * background thread to sync the votes.
 *
 * <p>A {@link SafetyViolationException} from this class means a bug in the node. Corrupt files and
 * failing disks cause a {@link JournalException} or a FAULTY instance instead.
 *
 * <p>This class is not thread-safe.
 */
public final class Journal implements LogStore, AutoCloseable {
  /** The file that marks a directory as a node's data directory. */
  public static final String MANIFEST_FILE_NAME = NodeManifest.FILE_NAME;

  private final JournalSettings settings;
  private final RecoveryProgress progress;
  private final Host host;
  private final JournalDirectory directory;
  private final JournalState state;
  private final SegmentMaps maps;
  private final RecentIndex recent;
  private final SegmentLengths lengths;
  private List<Segment> segments;
  private RetainedSegments retained;
  private SegmentReader reader;
  private RecordAppender appender;
  private SegmentPreallocator preallocator;
  private Syncer syncer;
  private QueueView queueView;
  private BlockIndex newestIndex;
  private boolean isNextWanted;
  private int newestSegment;
  private long wantedPosition;
  private long writtenBackNs;
  private long markedNs;
  private JournalException failure;
  private boolean hasFsyncFailed;
  private boolean isClosed;

  /**
   * Locks and validates the data directory. Call {@link #recover} next.
   *
   * @throws JournalException if the directory is refused. The message gives the reason.
   */
  public Journal(final JournalSettings settings) {
    this(settings, RecoveryProgress.NONE);
  }

  /**
   * Locks and validates the data directory. Call {@link #recover} next, which reports to {@code
   * progress}.
   *
   * @throws JournalException if the directory is refused. The message gives the reason.
   */
  public Journal(final JournalSettings settings, final RecoveryProgress progress) {
    this(settings, progress, new TimedDisk(Disk.SYSTEM, SystemNanoClock.INSTANCE));
  }

  Journal(final JournalSettings settings, final RecoveryProgress progress, final Disk disk) {
    this(settings, progress, Host.system(disk));
  }

  /** Like {@link #Journal(JournalSettings, RecoveryProgress)}, but on the given host. */
  public Journal(final JournalSettings settings, final RecoveryProgress progress, final Host host) {
    RequiredJvmFlags.check();
    NativeLibraries.load();
    this.settings = settings;
    this.progress = progress;
    this.host = host;
    state = new JournalState();
    maps = new SegmentMaps(this::release);
    recent = new RecentIndex(settings.recentInstances());
    lengths = SegmentLengths.of(settings);
    directory = JournalDirectory.open(settings, host);
  }

  @Override
  public long incarnation() {
    return directory.manifest().incarnation();
  }

  @Override
  public boolean hasForgotten(final long incarnation) {
    return directory.manifest().lineage().lacks(incarnation);
  }

  /**
   * {@inheritDoc}
   *
   * <p>This is true after a host crash or a remount at REPLICATED, after a failed fsync, and if the
   * journal ends before the sync watermark or in a record that was once intact.
   */
  @Override
  public boolean mayHaveLostVotes() {
    return directory.manifest().mayHaveLostVotes();
  }

  @Override
  public Configuration sealed() {
    return directory.seal().sealed();
  }

  /**
   * {@inheritDoc}
   *
   * <p>This takes two fsyncs in sequence: one of the active segment and one of the {@link
   * SealFile}.
   */
  @Override
  public void seal(final Configuration configuration) {
    prepareSeal();
    SEAL_INCREASES.check(
        configuration.number() > state.configuration, configuration.number(), state.configuration);
    appendMarker(ChosenThroughEncoder.TEMPLATE_ID);
    sync();
    writeSeal(() -> directory.seal().write(host.disk(), configuration));
    state.configuration = configuration.number();
  }

  /**
   * Creates the seal file if it does not exist yet. A node calls this when it starts, so that its
   * first {@link #seal} is as fast as the later ones.
   */
  public void prepareSeal() {
    checkUsable();
    if (directory.seal().number() == 0) {
      writeSeal(() -> directory.seal().create(host.disk(), membership().enrollment().origin()));
      directory.manifest(directory.manifest());
    }
  }

  /** Durably records that the cluster has removed this node, which then never starts again. */
  public void markRemoved() {
    checkUsable();
    directory.manifest(directory.manifest().with(membership().removed()));
  }

  /** Returns the first configuration that the manifest records. */
  public Configuration origin() {
    return membership().enrollment().origin();
  }

  /**
   * Replaces the first configuration with one that has some or all founders' disk ids, and syncs
   * it.
   */
  public void recordFounders(final Configuration origin) {
    checkUsable();
    directory.manifest(
        directory.manifest().with(membership().withOrigin(origin, directory.manifest().nodeId())));
  }

  @Override
  public long diskId() {
    return membership().diskId();
  }

  @Override
  public boolean isBootstrapped() {
    return membership().enrollment().isBootstrapped();
  }

  @Override
  public boolean isUnsafelyRecovered() {
    return UnsafeMark.exists(settings.directory());
  }

  @Override
  public void onLossSettled() {
    UnsafeMark.delete(settings.directory());
  }

  @Override
  public void votesRecovered() {
    checkUsable();
    directory.manifest(directory.manifest().withMayHaveLostVotes(false));
  }

  @Override
  public void recover(final Recovery recovery) {
    if (appender != null || isClosed) {
      throw new IllegalStateException(
          "recover() must be called exactly once, before any other use");
    }
    try {
      segments = new ArrayList<>(directory.segments());
      final PreviousSegments earlier =
          new PreviousSegments(host.disk(), settings.directory(), directory, segments);
      onDisk(earlier::restore);
      beginAfterTruncation(recovery);
      reader = new SegmentReader(segments, maps);
      final JournalRecovery scan =
          new JournalRecovery(settings, segments, maps, state, recent, recovery, progress);
      final boolean isTorn = scan.run(directory, host.workers());
      state.promised = Math.max(state.promised, directory.synced().promised());
      state.checkRecovered();
      recoverSeal();
      if (isTorn || directory.isSyncedLost(state.nextRecord)) {
        directory.manifest(directory.manifest().withMayHaveLostVotes(true));
      }
      queueView = new QueueView(settings.directory(), earlier.end(scan.unbrokenEnds()));
      onDisk(() -> earlier.sync(state.nextRecord - 1));
      openAppender();
    } catch (final IOException | RuntimeException | InternalError ex) {
      throw failed("the journal cannot be opened", ex);
    }
  }

  @Override
  public long promised() {
    return state.promised;
  }

  @Override
  public long promise(final long ballot) {
    checkUsable();
    PROMISE_INCREASES.check(ballot > state.promised, ballot, state.promised);
    awaitSpace();
    final long position =
        append(PromiseEncoder.TEMPLATE_ID, 0, ballot, ballot, appender.memory().buffer(), 0, 0);
    persistPromise();
    return position;
  }

  @Override
  public long vote(
      final long instance,
      final long ballot,
      final DirectBuffer value,
      final int offset,
      final int length) {
    checkUsable();
    PROMISE_KEPT.check(ballot >= state.promised, instance, ballot, state.promised);
    settings.checkValue(instance, length);
    if (!ensureSpace(length + lengths.promiseReserve())) {
      return REFUSED;
    }
    final boolean isRaised = ballot > state.promised;
    final long position =
        append(VoteEncoder.TEMPLATE_ID, instance, ballot, ballot, value, offset, length);
    if (isRaised) {
      persistPromise();
    }
    return position;
  }

  @Override
  public long learned(
      final long instance,
      final long ballot,
      final DirectBuffer value,
      final int offset,
      final int length) {
    checkUsable();
    settings.checkValue(instance, length);
    if (!ensureSpace(length + lengths.promiseReserve())) {
      return REFUSED;
    }
    return append(
        LearnedEncoder.TEMPLATE_ID, instance, ballot, state.promised, value, offset, length);
  }

  /**
   * {@inheritDoc}
   *
   * <p>The header of every later record repeats this value. It gets a record of its own only when a
   * snapshot is installed or the journal is closed.
   */
  @Override
  public void chosenThrough(final long instance) {
    checkUsable();
    CHOSEN_GROWS.check(instance >= state.chosenThrough, instance, state.chosenThrough);
    state.chosenThrough = instance;
  }

  /**
   * {@inheritDoc}
   *
   * @throws JournalException if there is no space for the record. {@link #canRecordInstallation}
   *     tells that in advance.
   */
  @Override
  public void installed(final long instance) {
    checkUsable();
    appendMarker(ChosenThroughEncoder.TEMPLATE_ID);
    // Roll first if necessary. Otherwise the header of the new segment would record the new chosen
    // prefix before the Installed record does.
    awaitSpace();
    chosenThrough(instance);
    appendMarker(InstalledEncoder.TEMPLATE_ID);
    state.installedThrough = instance;
  }

  /** An installation takes two markers, and a third if the snapshot has a newer configuration. */
  @Override
  public boolean canRecordInstallation() {
    return preallocator.isReady() || appender.fitsMarkers(3);
  }

  @Override
  public void recordChosen() {
    checkUsable();
    if (ensureSpace(lengths.promiseReserve())) {
      appendMarker(ChosenThroughEncoder.TEMPLATE_ID);
    }
  }

  @Override
  public long gapThrough() {
    return state.gapThrough();
  }

  @Override
  public Optional<HistoryDirectory> history() {
    return Optional.of(directory.history());
  }

  /** Lowers the chosen prefix for an unsafe recovery. Later instances count as mere votes again. */
  public void forgetChosen(final long above) {
    state.chosenThrough = above;
  }

  /**
   * {@inheritDoc}
   *
   * <p>This is false if the active segment is nearly full and the next one is not ready. {@link
   * #outOfSpaceReason()} gives the reason, unless the segment is merely late.
   */
  @Override
  public boolean hasCapacity() {
    checkUsable();
    return preallocator.isReady()
        || !appender.isFull(settings.maxValueLength() + lengths.promiseReserve());
  }

  /**
   * Returns why the next segment cannot be created, or an empty string if there is enough space.
   * {@link #doSlowWork} retries once a second.
   */
  @Override
  public String outOfSpaceReason() {
    return Objects.requireNonNullElse(preallocator.outOfSpaceReason(), "");
  }

  @Override
  public long durablePosition() {
    checkUsable();
    final long durable =
        settings.durability() == Durability.DURABLE ? syncer.synced() : state.nextRecord - 1;
    DURABLE_APPENDED.check(durable < state.nextRecord, durable, state.nextRecord);
    return durable;
  }

  /**
   * At DURABLE, requests a sync of the records appended since the last call. It does not wait: poll
   * {@link #durablePosition()} for completion.
   *
   * @return the number of records that the request covers.
   * @throws JournalException if a sync has failed, at any durability level. The failure is
   *     permanent.
   */
  @Override
  public int doWork() {
    checkUsable();
    return settings.durability() == Durability.DURABLE ? requestSync() : 0;
  }

  /** Returns true if some records are appended and not yet durable. */
  public boolean isSyncing() {
    return durablePosition() < state.nextRecord - 1;
  }

  private int requestSync() {
    final long appended = state.nextRecord - 1;
    if (wantedPosition == appended) {
      return 0;
    }
    final int count = (int) Math.min(Integer.MAX_VALUE, appended - wantedPosition);
    wantedPosition = appended;
    syncer.request(appended);
    return count;
  }

  /**
   * Updates the sync watermark every 100 ms, so that a journal that lost its tail cannot pass for
   * an intact one. It requests a sync once a second, which bounds what a power loss can take at
   * REPLICATED. It also retries the next segment if the disk was full.
   *
   * @param nowNs the monotonic time in nanoseconds.
   */
  @Override
  public void doSlowWork(final long nowNs) {
    if (nowNs - markedNs >= StorageTimeouts.MARK_INTERVAL_NS) {
      reader.age(appender.segment().tail());
      if (nowNs - markedNs >= StorageTimeouts.WRITE_BACK_INTERVAL_NS) {
        // After a pause, even the records of the last interval are old.
        reader.age(appender.segment().tail());
      }
      markedNs = nowNs;
      syncer.mark();
      appender.measureRate();
    }
    if (nowNs - writtenBackNs >= StorageTimeouts.WRITE_BACK_INTERVAL_NS) {
      writtenBackNs = nowNs;
      requestSync();
    }
    preallocator.doSlowWork(nowNs);
  }

  /**
   * {@inheritDoc}
   *
   * <p>The view may be passed to {@link #vote} or {@link #learned} of this same journal.
   */
  @Override
  public long read(final long instance, final ValueView view) {
    checkUsable();
    try {
      final int slot = recent.find(instance);
      if (slot >= 0 && retained.isHeld(recent.segment(slot))) {
        return reader.view(recent.segment(slot), recent.offset(slot), instance, view);
      }
      if (instance > state.highestInstance) {
        return NOT_HELD;
      }
      if (state.isFaulty(instance)) {
        return FAULTY;
      }
      // Search even for a truncated instance. It may have been learned again after its snapshot was
      // lost.
      final long ballot = reader.read(instance, view);
      return ballot == NOT_HELD && instance <= retained.truncatedThrough() ? FAULTY : ballot;
    } catch (final InternalError ex) {
      // SIGBUS is still possible if the kernel evicts a page right after it was checked.
      return FAULTY;
    } catch (final RuntimeException ex) {
      throw failed("the journal cannot be read", ex);
    }
  }

  /**
   * Releases the oldest segments that hold no instance above {@code through}. They are no longer
   * read, and {@link Truncation#run} removes them.
   *
   * @param through a chosen instance that a durable, verified snapshot covers.
   * @return the pending deletion. It is empty while a later instance is faulty, because an old
   *     segment may be the only evidence of that corruption.
   */
  @Override
  public Truncation truncate(final long through) {
    checkUsable();
    COMPACTED_CHOSEN.check(through <= state.chosenThrough, through, state.chosenThrough);
    final List<Path> files = state.isFaultyAbove(through) ? List.of() : retained.truncate(through);
    if (isNextWanted) {
      wantNext();
    }
    final TruncationMark mark = retained.mark(state.promised, state.gapThrough());
    maps.releaseBefore(mark.firstSegment());
    return new Truncation(
        host.disk(),
        settings.directory(),
        mark,
        files,
        preallocator.pool(),
        queueView,
        directory.history());
  }

  /** Returns the highest instance in any released segment, also before a restart, or 0 if none. */
  @Override
  public long truncatedThrough() {
    return retained.truncatedThrough();
  }

  /** Returns the total length of all segments in bytes, counting each at its full length. */
  @Override
  public long maxBytes() {
    return segments() * (long) settings.segmentLengthBytes();
  }

  @Override
  public long spareBytes() {
    final DiskQuota quota = settings.quota();
    final long onDisk =
        outOfSpaceReason().isEmpty() ? preallocator.availableBytes() - quota.reserveBytes() : 0;
    final long inQuota = quota.maxBytes() > 0 ? quota.maxBytes() - maxBytes() : Long.MAX_VALUE;
    return Math.max(0, Math.min(onDisk, inQuota));
  }

  /** Returns the number of segments that the journal retains, including the active one. */
  public int segments() {
    return retained.count();
  }

  /** Returns the number of segment files that are kept for reuse. */
  public int recycledSegments() {
    return preallocator.pool().size();
  }

  /** Returns the free disk space in bytes, as measured within the last second. */
  public long freeBytes() {
    return preallocator.freeBytes();
  }

  /** Returns the total length in bytes of the records that this incarnation has appended. */
  public long appendedBytes() {
    return appender.appendedBytes();
  }

  /**
   * Whether an fsync has failed, so that the page cache may hold data that the disk has lost. This
   * is true even if the failure has not been thrown yet.
   */
  public boolean hasFsyncFailed() {
    return hasFsyncFailed || (syncer != null && syncer.failure() != null);
  }

  /** See {@link QueueView#warning}. Any thread may call this. */
  public String queueViewWarning() {
    return queueView.warning();
  }

  /** See {@link SegmentPreallocator#ping}. */
  public long pingPreallocator() {
    return preallocator.ping();
  }

  /** Returns for how long the oldest unfinished sync has run, or 0. Any thread may call this. */
  public long pendingSyncNs() {
    return host.disk() instanceof TimedDisk timed ? timed.pendingNs() : 0;
  }

  /** Returns the number of segments found at start-up plus those started since. */
  public int begunSegments() {
    return segments.size();
  }

  /** Syncs and closes the journal, and records a clean shutdown unless the journal has failed. */
  @Override
  public void close() {
    if (isClosed) {
      return;
    }
    isClosed = true;
    try {
      if (appender != null && failure == null) {
        if (ensureSpace(0)) {
          appendMarker(ChosenThroughEncoder.TEMPLATE_ID);
        }
        sync();
        directory.manifest(
            directory
                .manifest()
                .closed(
                    appender.segment().segment(),
                    state.nextRecord,
                    state.highestInstance,
                    state.promised));
      }
    } finally {
      if (appender != null) {
        final SegmentAppender newest = appender.segment();
        release(newest);
        release(() -> Fallocate.releaseUnwritten(newest.file()));
      }
      CloseHelper.closeAll(syncer, appender, maps, preallocator, directory);
    }
  }

  /**
   * Runs a step that syncs files, and treats an I/O error as a failed fsync. A failure to open a
   * file is exempt, because it loses no data.
   */
  private void onDisk(final PreviousSegments.Step step) throws IOException {
    try {
      step.run();
    } catch (final FileSystemException ex) {
      throw ex;
    } catch (final IOException ex) {
      throw onSyncFailure(ex);
    }
  }

  private ManifestMembership membership() {
    return directory.manifest().membership();
  }

  private void recoverSeal() {
    final SealFile seal = directory.seal();
    if (seal.number() > 0) {
      // A node promises only in a configuration that it has sealed.
      seal.require(Ballot.configuration(state.promised), settings.nodeId());
      writeSeal(() -> seal.rewrite(host.disk()));
      state.configuration = seal.number();
    }
  }

  private void writeSeal(final PreviousSegments.Step write) {
    try {
      onDisk(write);
    } catch (final IOException ex) {
      throw failed("the seal cannot be written", ex);
    }
  }

  private void openAppender() throws IOException {
    final long last = segments.isEmpty() ? 0 : segments.get(segments.size() - 1).number();
    // A host crash may have left no segment at all. The new one must not be below the truncation
    // mark, or the next start would delete it.
    final long segment = Math.max(last + 1, directory.truncated().firstSegment());
    final Path incarnation = directory.createIncarnation();
    syncer = Syncer.start(host, settings, directory, state.nextRecord - 1);
    preallocator = new SegmentPreallocator(settings, incarnation, host, directory.history());
    final SegmentAppender first = preallocator.first(segment, segments);
    appender = new RecordAppender(settings, state, directory.manifest(), host.workers());
    begin(first);
    sync();
    persistPromise();
    directory.opened(settings.durability(), segment);
    queueView.add(segments.get(newestSegment));
    if (preallocator.outOfSpaceReason() != null) {
      wantNext();
    }
  }

  private void beginAfterTruncation(final Recovery recovery) {
    final TruncationMark mark = directory.truncated();
    state.begin(mark);
    retained = new RetainedSegments(segments, mark.through());
    if (mark.through() > 0) {
      recovery.onTruncated(mark.through(), mark.promised());
    }
  }

  private void begin(final SegmentAppender next) throws IOException {
    final long position = state.nextRecord;
    state.syncedThrough = syncer.synced();
    appender.begin(next);
    syncer.begin(next, position);
    newestIndex = next.index();
    newestIndex.firstRecord(position);
    newestSegment = segments.size();
    segments.add(
        new Segment(
            next.segment(), incarnation(), directory.manifest().salt(), next.file(), newestIndex));
    reader.newest(next.memory());
    isNextWanted = false;
  }

  private void wantNext() {
    isNextWanted = true;
    preallocator.want(appender.segment().segment() + 1, segments());
  }

  /** Appends a record without an instance or body. All its information is in the header. */
  private void appendMarker(final int templateId) {
    awaitSpace();
    append(templateId, 0, 0, state.promised, appender.memory().buffer(), 0, 0);
  }

  private long append(
      final int templateId,
      final long instance,
      final long ballot,
      final long promised,
      final DirectBuffer value,
      final int offset,
      final int length) {
    try {
      state.promised = promised;
      state.syncedThrough = syncer.synced();
      final long position = state.nextRecord;
      final int at = appender.append(templateId, instance, ballot, value, offset, length);
      newestIndex.add(at, instance);
      if (instance > 0) {
        recent.put(instance, newestSegment, at);
        state.repaired(instance);
      }
      if (!isNextWanted && at > lengths.nextWantedAfter()) {
        wantNext();
      }
      return position;
    } catch (final IOException | RuntimeException | InternalError ex) {
      throw failed("the journal cannot be written", ex);
    }
  }

  /**
   * Ensures that a record fits, and rolls to the next segment if it does not. The previous segment
   * stays mapped, because recent instances are still read from it.
   *
   * @param length the length of the record's body in bytes, plus any reserve that must fit after
   *     it.
   * @return false if a roll is needed and the next segment is not ready.
   */
  private boolean ensureSpace(final int length) {
    if (!appender.isFull(length)) {
      return true;
    }
    final SegmentAppender next = preallocator.take();
    if (next == null) {
      return false;
    }
    final SegmentAppender ended = appender.segment();
    SEGMENTS_CONSECUTIVE.check(
        next.segment() == ended.segment() + 1, next.segment(), ended.segment());
    try {
      ended.end();
      begin(next);
    } catch (final IOException | RuntimeException | InternalError ex) {
      throw failed("the journal cannot be written", ex);
    }
    final Segment begun = segments.get(newestSegment);
    preallocator.release(() -> queueView.add(begun));
    maps.keep(ended.segment(), ended.memory(), ended);
    return true;
  }

  /**
   * Blocks until a record without a body fits. A promise may wait for the disk, but each segment
   * reserves space for promises, so only a long run of them waits here.
   */
  private void awaitSpace() {
    while (!ensureSpace(0)) {
      if (preallocator.outOfSpaceReason() != null) {
        throw failed(
            "the journal cannot be written", new IOException(preallocator.outOfSpaceReason()));
      }
      preallocator.await();
    }
  }

  private void release(final AutoCloseable unused) {
    if (preallocator == null) {
      CloseHelper.quietClose(unused);
    } else {
      preallocator.release(unused);
    }
  }

  /** Waits until every record is synced in its segment. */
  void sync() {
    wantedPosition = state.nextRecord - 1;
    if (!syncer.await(wantedPosition)) {
      throw onSyncFailure(syncer.failure());
    }
    SYNC_COMPLETE.check(syncer.synced() == wantedPosition, syncer.synced(), wantedPosition);
  }

  /**
   * Makes the promise durable by writing it to the sync watermark, because syncing its segment
   * takes milliseconds. At DURABLE the segment is synced as well.
   */
  private void persistPromise() {
    if (settings.durability() == Durability.DURABLE) {
      sync();
    }
    if (!syncer.promise(state.nextRecord - 1, state.promised)) {
      throw onSyncFailure(syncer.failure());
    }
  }

  private void checkUsable() {
    if (failure != null) {
      throw failure;
    }
    if (isClosed || appender == null) {
      throw new IllegalStateException(
          isClosed ? "the journal is closed" : "recover() must be called first");
    }
    if (syncer.failure() != null) {
      throw onSyncFailure(syncer.failure());
    }
  }

  /**
   * Fails the journal after a failed fsync, and records in the manifest that votes may be lost, if
   * the disk still accepts that write. Otherwise a later start would read the lost data from the
   * page cache, sync it without an error and trust it.
   */
  private JournalException onSyncFailure(final Throwable cause) {
    hasFsyncFailed = true;
    final JournalException failed = failed("the journal cannot be synced to disk", cause);
    try {
      directory.manifest(directory.manifest().withMayHaveLostVotes(true));
    } catch (final JournalException ex) {
      failed.addSuppressed(ex);
    }
    return failed;
  }

  private JournalException failed(final String operation, final Throwable cause) {
    failure =
        cause instanceof JournalException known
            ? known
            : new JournalException(
                operation + ": directory=" + settings.directory() + " reason=" + cause.getMessage(),
                cause);
    return failure;
  }
}
