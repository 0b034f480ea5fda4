package io.synod.server.internal.storage.journal;

import io.synod.api.Durability;
import io.synod.server.internal.config.Remedies;
import io.synod.server.internal.storage.datadir.DataDirectory;
import io.synod.server.internal.storage.datadir.Directories;
import io.synod.server.internal.storage.datadir.DirectoryLock;
import io.synod.server.internal.storage.datadir.Disk;
import io.synod.server.internal.storage.datadir.Host;
import io.synod.server.internal.storage.datadir.JournalException;
import io.synod.server.internal.storage.datadir.ManifestMembership;
import io.synod.server.internal.storage.datadir.NodeManifest;
import io.synod.server.internal.storage.datadir.SealFile;
import io.synod.server.internal.storage.datadir.SyncWatermark;
import io.synod.server.internal.storage.datadir.SyncWatermarkFile;
import io.synod.server.internal.storage.datadir.TruncationMark;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;

/**
 * A node's locked and validated data directory. It belongs to one node for life, and only one
 * process may use it at a time. The checks in this class run before the manifest or any segment is
 * modified. {@link JournalRecovery} checks the records later, and can also refuse the directory.
 */
public final class JournalDirectory implements AutoCloseable {
  private final Disk disk;
  private final Path directory;
  private final DirectoryLock lock;
  private final NodeManifest previous;
  private final TruncationMark truncated;
  private final SealFile seal;
  private final List<Segment> segments;
  private final String bootId;
  private final String mountId;
  private final HistoryDirectory history;
  private NodeManifest manifest;
  private SyncWatermark synced;
  private boolean replacesWatermark;

  /** Validates a directory that the caller has locked. */
  private JournalDirectory(
      final JournalSettings settings, final Host host, final DirectoryLock lock)
      throws IOException {
    this.lock = lock;
    disk = host.disk();
    bootId = host.bootId();
    directory = settings.directory();
    mountId = host.mountIds().apply(directory);
    previous = previous(settings, host);
    truncated = TruncationMark.read(directory);
    synced = previous.segment() == 0 ? SyncWatermark.NONE : readSyncWatermark();
    checkPromiseIsKnown(directory, previous, synced, bootId, mountId);
    segments = segments(directory, previous, truncated);
    checkSalts(segments, previous);
    seal = SealFile.read(directory, previous);
    lock.checkPlace(disk);
    history = new HistoryDirectory(settings, host, truncated);
    history.makeRoom(0);
    deleteTruncated();
    syncReleasedNames();
    final boolean mayHaveLostVotes =
        previous.mayHaveLostVotes()
            || (hasHostCrashed(previous, bootId, mountId)
                && previous.durability() == Durability.REPLICATED);
    manifest = previous.started(host.salts().getAsLong(), mayHaveLostVotes, settings.application());
    manifest.write(disk, directory);
  }

  /**
   * Locks and validates the directory, and records a new incarnation in its manifest. The lock is
   * held until {@link #close()}.
   *
   * @throws JournalException if the directory is refused.
   */
  static JournalDirectory open(final JournalSettings settings, final Host host) {
    final Path directory = settings.directory();
    try {
      checkBootstrap(settings);
      if (settings.bootstrap()) {
        Directories.create(host.disk(), directory);
      }
      final DirectoryLock lock = DirectoryLock.take(directory);
      try {
        return new JournalDirectory(settings, host, lock);
      } catch (final RuntimeException | IOException ex) {
        lock.close();
        throw ex;
      }
    } catch (final IOException | UncheckedIOException ex) {
      throw new JournalException(
          "the data directory cannot be opened: directory="
              + directory
              + " reason="
              + Directories.reason(ex),
          ex);
    }
  }

  /** Returns the manifest as the previous incarnation left it. */
  NodeManifest previous() {
    return previous;
  }

  NodeManifest manifest() {
    return manifest;
  }

  /** Replaces the manifest. It records the seal's number too, which exposes an outdated seal. */
  void manifest(final NodeManifest changed) {
    final NodeManifest next = changed.with(changed.membership().withSealed(seal.durableNumber()));
    next.write(disk, directory);
    manifest = next;
  }

  HistoryDirectory history() {
    return history;
  }

  SealFile seal() {
    return seal;
  }

  /** Returns the mark that says where the journal starts. */
  TruncationMark truncated() {
    return truncated;
  }

  /** Returns the sync watermark as of start-up. */
  SyncWatermark synced() {
    return synced;
  }

  /**
   * Durably raises the sync watermark after a crash, before recovery deletes other evidence of that
   * position. An unreadable watermark stays unreadable, so that a later start still finds that
   * votes may be lost.
   */
  void raiseSynced(final long position) throws IOException {
    if (synced.isKnown() && !previous.isCleanShutdown() && position > 0) {
      try (SyncWatermarkFile file = openSyncWatermark()) {
        file.write(Math.max(position, synced.position()), synced.promised());
      }
      synced = SyncWatermark.read(directory);
    }
  }

  /**
   * Whether the sync watermark is unreadable or covers records that recovery did not find. This is
   * false after a clean shutdown, because the manifest then identifies the lost records more
   * precisely.
   */
  boolean isSyncedLost(final long nextRecord) {
    return !previous.isCleanShutdown() && (!synced.isKnown() || synced.position() >= nextRecord);
  }

  /**
   * Whether compaction has deleted the segment that the manifest names as synced. If so, no
   * remaining segment is guaranteed to have reached the disk.
   */
  boolean isTruncatedAfterManifest() {
    return truncated.isBehind(previous);
  }

  /** Whether a host crash at DURABLE may have left an unsynced, torn tail. */
  boolean mayEndInPieces() {
    return hasHostCrashed(previous, bootId, mountId) && previous.durability() == Durability.DURABLE;
  }

  /** Whether the page cache may hold records that a killed process appended but did not sync. */
  boolean mayHoldUnsyncedMemory() {
    // If a boot id is unknown, recovery must be right both with and without a reboot. Another mount
    // id does not prove that the pages are gone either.
    return !previous.isCleanShutdown()
        && (previous.bootId().equals(bootId)
            || previous.bootId().equals(Host.UNKNOWN_BOOT_ID)
            || bootId.equals(Host.UNKNOWN_BOOT_ID));
  }

  /**
   * At REPLICATED, a recent promise may be on disk only in the sync watermark. If that is
   * unreadable after a host crash, the promise may be lost.
   */
  private static void checkPromiseIsKnown(
      final Path directory,
      final NodeManifest previous,
      final SyncWatermark synced,
      final String bootId,
      final String mountId) {
    if (hasHostCrashed(previous, bootId, mountId)
        && previous.durability() == Durability.REPLICATED
        && !synced.isKnown()) {
      throw new JournalException(
          "the host crashed or the volume was remounted, and the sync watermark is corrupt or"
              + " missing, so the node's last promise is unknown; the node must not vote again"
              + " under the same id; "
              + Remedies.replace(previous.nodeId())
              + ": file="
              + directory.resolve(SyncWatermark.FILE_NAME));
    }
  }

  /**
   * Records in the manifest that the recovered segments and this incarnation's first are synced.
   */
  void opened(final Durability durability, final long segment) {
    manifest(manifest.opened(bootId, mountId, durability, segment));
  }

  /** Opens the sync watermark file, and creates it if it is missing. */
  SyncWatermarkFile openSyncWatermark() throws IOException {
    if (replacesWatermark) {
      // If an old slot became readable again, its higher sequence would hide a new watermark.
      Files.deleteIfExists(directory.resolve(SyncWatermark.FILE_NAME));
      replacesWatermark = false;
    }
    return new SyncWatermarkFile(disk, directory, synced);
  }

  /** After a clean shutdown, the manifest holds the position and the promise too. */
  private SyncWatermark readSyncWatermark() throws IOException {
    try {
      return SyncWatermark.read(directory);
    } catch (final IOException ex) {
      if (!previous.isCleanShutdown()) {
        throw ex;
      }
      replacesWatermark = true;
      return SyncWatermark.UNKNOWN;
    }
  }

  /** Returns the segments of all earlier incarnations, oldest first. */
  List<Segment> segments() {
    return segments;
  }

  /** Creates the directory for the segments of this incarnation. */
  Path createIncarnation() throws IOException {
    final Path incarnation =
        directory
            .resolve(DataDirectory.SEGMENTS)
            .resolve(String.format(Locale.ROOT, "%019d", manifest.incarnation()));
    Directories.create(disk, incarnation);
    return incarnation;
  }

  @Override
  public void close() {
    lock.close();
  }

  private static void checkBootstrap(final JournalSettings settings) throws IOException {
    final Path directory = settings.directory();
    final boolean hasIdentity = Directories.exists(directory.resolve(NodeManifest.FILE_NAME));
    if (settings.bootstrap() && hasIdentity) {
      throw new JournalException(
          "bootstrap=true, but the data directory "
              + directory
              + " already holds data; set bootstrap=false, or use an empty directory for a"
              + " new cluster");
    }
    if (hasIdentity) {
      return;
    }
    DataDirectory.checkEmpty(directory, settings.nodeId());
    if (!settings.bootstrap()) {
      throw new JournalException(
          "the data directory "
              + directory
              + " is empty; check data.dir. Set bootstrap=true only for the first start of a new"
              + " cluster. A node that lost its disk must not vote again under the same id: "
              + Remedies.replace(settings.nodeId()));
    }
  }

  private static NodeManifest previous(final JournalSettings settings, final Host host)
      throws IOException {
    if (settings.bootstrap()) {
      checkBootstrap(settings);
      return new NodeManifest(
          settings.clusterId(),
          settings.nodeId(),
          ManifestMembership.create(settings.enrollment(), host.salts().getAsLong()),
          host.salts().getAsLong(),
          0,
          host.bootId(),
          settings.durability(),
          false,
          0,
          true,
          1,
          0,
          0,
          settings.application());
    }
    final Path directory = settings.directory();
    final NodeManifest previous = NodeManifest.read(directory);
    checkOwner(settings, previous);
    checkRestored(directory, previous);
    return previous;
  }

  private static void checkOwner(final JournalSettings settings, final NodeManifest previous) {
    final Path directory = settings.directory();
    DataDirectory.checkOwner(
        directory,
        previous.clusterId(),
        previous.nodeId(),
        settings.clusterId(),
        settings.nodeId());
    if (!previous.application().isEmpty()
        && !previous.application().equals(settings.application())) {
      throw new JournalException(
          String.format(
              Locale.ROOT,
              "the data directory %s belongs to application %s, but this node runs %s: run %2$s (with"
                  + " --class-path if it is in your own jar), or use another data.dir. If only the"
                  + " name has changed, pass --application %2$s=CLASS, or set application.name=%2$s"
                  + " in an embedded node",
              directory,
              previous.application(),
              settings.application()));
    }
  }

  private static void checkRestored(final Path directory, final NodeManifest previous)
      throws IOException {
    for (final Path incarnation : DataDirectory.incarnations(directory)) {
      if (DataDirectory.incarnationOf(incarnation) > previous.incarnation()) {
        throw new JournalException(
            "the data directory "
                + directory
                + " has segments that are newer than its manifest, so it was partly restored"
                + " from an older copy; the node must not vote with these files; "
                + Remedies.replace(previous.nodeId())
                + ": incarnation="
                + previous.incarnation()
                + " segments="
                + incarnation);
      }
    }
  }

  /**
   * Runs the start-up checks of the segment files without locking or modifying the directory.
   *
   * @throws JournalException if a start would refuse the directory, for example because a segment
   *     is missing or comes from another copy.
   */
  public static void check(
      final Path directory,
      final NodeManifest manifest,
      final TruncationMark truncated,
      final SyncWatermark synced)
      throws IOException {
    checkPromiseIsKnown(
        directory, manifest, synced, Host.systemBootId(), Host.systemMountId(directory));
    checkRestored(directory, manifest);
    segments(directory, manifest, truncated);
    SealFile.read(directory, manifest);
  }

  /** A remount after an unclean stop counts as a host crash, because it loses the same pages. */
  private static boolean hasHostCrashed(
      final NodeManifest previous, final String bootId, final String mountId) {
    return !previous.isCleanShutdown() && previous.mayHaveLostPages(bootId, mountId);
  }

  private static List<Segment> segments(
      final Path directory, final NodeManifest previous, final TruncationMark truncated)
      throws IOException {
    final List<Segment> segments = new ArrayList<>();
    for (final Path file : DataDirectory.segmentFiles(directory)) {
      final long number = SegmentCycle.segmentOf(file);
      final long incarnation = DataDirectory.incarnationOf(file.getParent());
      segments.add(new Segment(number, incarnation, previous.salt(), file, new BlockIndex(0)));
    }
    segments.sort(Comparator.comparingLong(Segment::number));
    long last = 0;
    for (final Segment segment : segments) {
      if (segment.number() == last) {
        throw new JournalException(
            "two files have the same segment number, so files of two data directories were"
                + " mixed; remove the foreign file: segment="
                + last
                + " file="
                + segment.file());
      }
      last = segment.number();
    }
    if (last < previous.segment() && !truncated.isBehind(previous)) {
      throw new JournalException(
          "the newest segments are missing, so the node's last promise is unknown; put the"
              + " files back, or "
              + Remedies.replace(previous.nodeId())
              + ": directory="
              + directory
              + " newestSegment="
              + last
              + " lastKnown="
              + previous.segment());
    }
    return segments;
  }

  private static void checkSalts(final List<Segment> segments, final NodeManifest manifest)
      throws IOException {
    for (final Segment segment : segments) {
      final SegmentOwner owner = SegmentOwner.read(segment.file());
      if (owner != null && owner.salt() != manifest.salt()) {
        throw new JournalException(
            "a segment belongs to another data directory; remove the foreign file. If it has replaced"
                + " one of this node's, "
                + Remedies.replace(manifest.nodeId())
                + ": file="
                + segment.file()
                + " "
                + owner);
      }
    }
  }

  /** Finishes a compaction that a crash interrupted, by removing the segments below the mark. */
  private void deleteTruncated() throws IOException {
    final List<Segment> old =
        segments.stream().filter(each -> each.number() < truncated.firstSegment()).toList();
    if (old.isEmpty()) {
      return;
    }
    // The previous process may have died after renaming the mark and before syncing the directory.
    // A host crash would then lose the mark, and the deleted segments would look like corruption.
    disk.sync(directory);
    segments.removeAll(old);
    final List<Path> files = old.stream().map(Segment::file).toList();
    history.addSegments(files, truncated.through());
    Truncation.delete(files);
  }

  /**
   * A process may have died after it moved a segment to the history, and before it synced the
   * directory that the segment left. A host crash could then bring the old name back, although the
   * file has since been reused for a new segment.
   */
  private void syncReleasedNames() throws IOException {
    if (truncated.firstSegment() == 0) {
      return;
    }
    final long oldestLive = segments.isEmpty() ? Long.MAX_VALUE : segments.get(0).incarnation();
    for (final Path incarnation : DataDirectory.incarnations(directory)) {
      if (DataDirectory.incarnationOf(incarnation) <= oldestLive) {
        disk.sync(incarnation);
      }
    }
  }
}
