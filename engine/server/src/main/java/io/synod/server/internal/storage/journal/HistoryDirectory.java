package io.synod.server.internal.storage.journal;

import io.synod.server.internal.storage.datadir.DataDirectory;
import io.synod.server.internal.storage.datadir.Directories;
import io.synod.server.internal.storage.datadir.Host;
import io.synod.server.internal.storage.datadir.JournalException;
import io.synod.server.internal.storage.datadir.TruncationMark;
import io.synod.server.internal.storage.journal.HistoryFiles.OldSegment;
import io.synod.server.internal.storage.journal.HistoryFiles.OldSnapshot;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;

/**
 * Keeps the segments and snapshots that the node no longer needs, so that corrected code can
 * rebuild a state whose snapshots are faulty. The files are in a directory of their own, which
 * recovery ignores. The oldest are dropped if they exceed the budget, or if anything else needs
 * their space.
 *
 * <p>This class is thread-safe. Every operation starts from a new listing, so an operator may
 * delete files too. No lock is held during a deletion, which can take seconds.
 */
public final class HistoryDirectory {
  /** The history leaves room for this many segments, in addition to the disk's reserve. */
  private static final int FREE_SEGMENTS = 2;

  /** Freed space that the file system has not reported is expected for this many seconds. */
  private static final int CREDIT_POLLS = 5;

  private static final long UNLISTED = -1;

  /**
   * A file that can be dropped.
   *
   * @param through the highest instance that the file may cover.
   */
  private record Item(Path file, long through, long bytes, boolean isSegment) {}

  private final Host host;
  private final Path home;
  private final Path directory;
  private final DiskQuota quota;
  private final long headroomBytes;
  private final AtomicLong changes = new AtomicLong();
  private final AtomicLong droppedThrough = new AtomicLong();
  private volatile TruncationMark mark;
  private volatile SegmentPool pool;
  private volatile long bytes;
  private volatile long unbrokenAfter;

  /** The time of the listed directory. It is too coarse to show every change by this process. */
  private volatile long modifiedMs = UNLISTED;

  /** The bytes that were dropped, but that the file system does not report as free yet. */
  private long creditBytes;

  private long lastFreeBytes;
  private int pollsSinceDrop;

  /** Touches no file. The mark says where the journal starts. */
  HistoryDirectory(final JournalSettings settings, final Host host, final TruncationMark mark) {
    this.host = host;
    this.mark = mark;
    home = settings.directory();
    directory = home.resolve(HistoryFiles.DIRECTORY);
    quota = settings.quota();
    headroomBytes = FREE_SEGMENTS * (long) SegmentLengths.of(settings).allocated();
  }

  /** Returns the disk space of the files as of the last listing, without blocking. */
  public long bytes() {
    return bytes;
  }

  /** Returns {@link HistoryFiles#unbrokenAfter} as of the last listing, without blocking. */
  public long unbrokenAfter() {
    return unbrokenAfter;
  }

  /** Returns a number that changes with {@link #bytes} or {@link #unbrokenAfter}. */
  public long changes() {
    return changes.get();
  }

  /** Returns the highest instance of the files that this process has dropped, or 0. */
  public long droppedThrough() {
    return droppedThrough.get();
  }

  public Path dataDirectory() {
    return home;
  }

  Path directory() {
    return directory;
  }

  /** Moves a snapshot here. The caller deletes the file if it is still in its place afterwards. */
  public void addSnapshot(final Path file) {
    if (isEnabled()) {
      try {
        move(file, file.getFileName().toString());
      } catch (final IOException ex) {
        // The log stays unbroken without the snapshot.
      }
      refresh();
    }
  }

  /**
   * Drops the oldest files until the rest fits the budget, and recycles the segments among them.
   *
   * @param usedBytes the part of the budget that is used elsewhere.
   */
  public void trim(final long usedBytes) {
    final List<Item> items = refresh();
    drop(items, total(items) - (quota.historyBytes() - usedBytes), true);
  }

  /** Deletes the oldest files until so many bytes can be written without filling the disk. */
  public void makeRoom(final long neededBytes) {
    final long lackingBytes = lackingBytes(neededBytes);
    if (lackingBytes > 0) {
      credit(drop(refresh(), lackingBytes, false));
    }
  }

  boolean isEnabled() {
    return quota.historyBytes() > 0;
  }

  void recycleInto(final SegmentPool segmentPool) {
    pool = segmentPool;
  }

  /**
   * Notices the files of earlier incarnations, and the changes that other processes make. Call this
   * once a second.
   */
  void poll() {
    expireCredit();
    if (directory.toFile().lastModified() != modifiedMs) {
      refresh();
    }
  }

  /**
   * Moves segments here. The caller deletes those that are still in their place afterwards.
   *
   * @param files consecutive segments below a durable truncation mark, oldest first.
   * @param through the highest instance that they hold.
   * @throws IOException after a passing fault. The caller must keep the remaining files.
   */
  void addSegments(final List<Path> files, final long through) throws IOException {
    if (isEnabled() && lackingBytes(0) > bytes) {
      // On a full disk, a recycled file may be the only way to get the next segment.
      droppedThrough.accumulateAndGet(through, Math::max);
      return;
    }
    long after = through;
    for (int i = files.size() - 1; i >= 0 && isEnabled(); i--) {
      final Path file = files.get(i);
      after = highestBefore(file, after);
      try {
        move(
            file,
            HistoryFiles.segmentName(
                SegmentCycle.segmentOf(file),
                DataDirectory.incarnationOf(file.getParent()),
                after));
      } catch (final IOException | JournalException ex) {
        // Compaction must go on. The missing number shows that the log is broken here.
        droppedThrough.accumulateAndGet(after, Math::max);
      }
    }
  }

  /**
   * Whether an error from reading or syncing a file says that its data is lost. A failure to open
   * the file does not.
   */
  static boolean isDamage(final IOException ex) {
    return !(ex instanceof FileSystemException);
  }

  /** Returns the highest instance before a segment, or an upper bound if it has no header. */
  private static long highestBefore(final Path file, final long bound) throws IOException {
    try {
      // A segment that a killed process had only preallocated has no header.
      final SegmentOwner header = SegmentOwner.read(file);
      return header == null ? bound : header.highestBefore();
    } catch (final IOException ex) {
      if (isDamage(ex)) {
        return bound;
      }
      throw ex;
    }
  }

  /** Notes where the journal starts, after the segments before that have been added. */
  void onTruncated(final TruncationMark newMark) {
    mark = newMark;
    trim(0);
  }

  private void move(final Path file, final String name) throws IOException {
    modifiedMs = UNLISTED;
    Directories.createForOwner(directory);
    Files.move(file, directory.resolve(name), StandardCopyOption.ATOMIC_MOVE);
  }

  /** Returns how many bytes must be dropped before so many can be written. It may be negative. */
  private synchronized long lackingBytes(final long neededBytes) {
    try {
      final long freeBytes = host.freeSpace().freeBytes(home.resolve(DataDirectory.SEGMENTS));
      creditBytes -= Math.min(creditBytes, Math.max(0, freeBytes - lastFreeBytes));
      lastFreeBytes = freeBytes;
      return neededBytes + headroomBytes - creditBytes - (freeBytes - quota.reserveBytes());
    } catch (final IOException ex) {
      // An error does not mean that the disk is full.
      return 0;
    }
  }

  /**
   * Some file systems report freed space late, and each write would otherwise drop another file.
   */
  private synchronized void credit(final long droppedBytes) {
    if (droppedBytes > 0) {
      creditBytes += droppedBytes;
      pollsSinceDrop = 0;
      // This settles the credit at once on the other file systems.
      lackingBytes(0);
    }
  }

  private synchronized void expireCredit() {
    if (++pollsSinceDrop > CREDIT_POLLS) {
      creditBytes = 0;
    }
  }

  /** Removes items from the list and from the disk, and returns their bytes. */
  private long drop(final List<Item> items, final long wantedBytes, final boolean recycles) {
    long droppedBytes = 0;
    boolean hasBeginning = unbrokenAfter == 0;
    while (!items.isEmpty() && droppedBytes < wantedBytes) {
      final Item redundant = redundantSnapshot(items, hasBeginning);
      if (redundant == null) {
        hasBeginning = false;
      }
      final Item item = redundant == null ? items.get(0) : redundant;
      items.remove(item);
      if (remove(item.file(), recycles && item.isSegment())) {
        droppedBytes += item.bytes();
        droppedThrough.accumulateAndGet(redundant == null ? item.through() : 0, Math::max);
      }
    }
    if (droppedBytes > 0) {
      refresh();
    }
    return droppedBytes;
  }

  /**
   * A repair needs the log and one old start, so the snapshots of a large state must not displace
   * them. If they take more space than the log, this returns the one that follows the previous
   * start most closely, and otherwise null.
   *
   * @param hasBeginning whether the log reaches back to instance 1, which is a start too.
   */
  private static Item redundantSnapshot(final List<Item> items, final boolean hasBeginning) {
    final List<Item> snapshots = items.stream().filter(item -> !item.isSegment()).toList();
    if (2 * total(snapshots) <= total(items)) {
      return null;
    }
    return IntStream.range(hasBeginning ? 0 : 1, snapshots.size())
        .boxed()
        .min(
            Comparator.comparingLong(
                i -> snapshots.get(i).through() - (i == 0 ? 0 : snapshots.get(i - 1).through())))
        .map(snapshots::get)
        .orElse(null);
  }

  private boolean remove(final Path file, final boolean recycles) {
    modifiedMs = UNLISTED;
    try {
      // The pool must never zero the target of a link.
      if (!recycles || !Files.isRegularFile(file, LinkOption.NOFOLLOW_LINKS) || !pool.offer(file)) {
        Files.deleteIfExists(file);
      }
      return true;
    } catch (final IOException ex) {
      // Another thread may have been faster.
      return Files.notExists(file);
    }
  }

  /** Lists the files in the order in which they are dropped, and publishes their summary. */
  private synchronized List<Item> refresh() {
    final TruncationMark start = mark;
    modifiedMs = directory.toFile().lastModified();
    final HistoryFiles files = HistoryFiles.list(home);
    final List<Item> items = oldestFirst(files, start.through());
    final long total = total(items);
    final long after = files.unbrokenAfter(start);
    if (total != bytes || after != unbrokenAfter) {
      bytes = total;
      unbrokenAfter = after;
      changes.incrementAndGet();
    }
    return items;
  }

  /** A snapshot goes after the segments that it covers, and before any of the log after it. */
  private List<Item> oldestFirst(final HistoryFiles files, final long truncatedThrough) {
    final List<Item> items = new ArrayList<>();
    final List<OldSegment> segments = files.segments();
    for (int i = 0; i < segments.size(); i++) {
      final OldSegment segment = segments.get(i);
      final long through =
          i + 1 < segments.size()
              ? segments.get(i + 1).after()
              : Math.max(segment.after(), truncatedThrough);
      items.add(new Item(segment.file(), through, host.disk().usedBytes(segment.file()), true));
    }
    for (final OldSnapshot snapshot : files.snapshots()) {
      items.add(
          new Item(
              snapshot.file(), snapshot.instance(), host.disk().usedBytes(snapshot.file()), false));
    }
    items.sort(Comparator.comparingLong(Item::through));
    return items;
  }

  private static long total(final List<Item> items) {
    return items.stream().mapToLong(Item::bytes).sum();
  }
}
