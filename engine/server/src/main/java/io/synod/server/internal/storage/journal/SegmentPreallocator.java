package io.synod.server.internal.storage.journal;

import io.synod.server.internal.config.Remedies;
import io.synod.server.internal.runtime.Worker;
import io.synod.server.internal.storage.datadir.Fallocate;
import io.synod.server.internal.storage.datadir.Host;
import io.synod.server.internal.storage.datadir.StorageTimeouts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import org.agrona.CloseHelper;

/**
 * Prepares the next segment and closes old ones on a background thread. The appending thread
 * therefore rolls by swapping a reference. A full disk is detected one segment ahead, while there
 * is still space to stop voting in an orderly way.
 *
 * <p>If the disk is full, {@link #doSlowWork} triggers a retry once a second.
 */
final class SegmentPreallocator implements AutoCloseable {

  private final JournalSettings settings;
  private final SegmentLengths lengths;
  private final SegmentPool pool;
  private final Path directory;
  private final Host host;
  private final HistoryDirectory history;
  private final Queue<AutoCloseable> released = new ConcurrentLinkedQueue<>();
  private final AtomicReference<SegmentAppender> next = new AtomicReference<>();
  private final AtomicLong cycles = new AtomicLong();
  private final Worker worker;
  private volatile long wanted;
  private volatile int retainedSegments;
  private volatile String outOfSpaceReason;
  private volatile long freeBytes;
  private volatile long availableBytes;
  private volatile boolean isCheckRequested;
  private volatile boolean isClosed;
  private long prepared;
  private long checkedNs;

  /**
   * Creates the preallocator. It prepares nothing until {@link #first} is called.
   *
   * @param directory the directory for this incarnation's segments.
   * @throws IOException if the recycled files of an earlier incarnation cannot be deleted.
   */
  SegmentPreallocator(
      final JournalSettings settings,
      final Path directory,
      final Host host,
      final HistoryDirectory history)
      throws IOException {
    this.settings = settings;
    this.directory = directory;
    this.host = host;
    this.history = history;
    lengths = SegmentLengths.of(settings);
    pool =
        new SegmentPool(
            host.disk(),
            settings.directory(),
            lengths.allocated(),
            settings.quota().recycledSegments());
    history.recycleInto(pool);
    worker = host.workers().create("synod-segments");
  }

  /**
   * Creates the first segment on the caller's thread, and starts the background thread. If the disk
   * is full, a restarting node gets a short segment, which may use the reserve. It is then in the
   * same state as a node that was running when the disk filled up.
   *
   * @param earlier the existing segments, oldest first. The unwritten blocks of the last two are
   *     freed: the previous incarnation's active segment, and any that it had preallocated.
   * @throws IOException if there is no space for the segment.
   */
  SegmentAppender first(final long segment, final List<Segment> earlier) throws IOException {
    SegmentAppender first;
    try {
      checkSpace();
      first = prepare(segment, lengths, true);
    } catch (final IOException ex) {
      if (settings.bootstrap()) {
        throw ex;
      }
      first = prepare(segment, lengths.shortest(), true);
      outOfSpaceReason = describe(ex);
    }
    earlier.stream()
        .skip(Math.max(0, earlier.size() - 2))
        .forEach(each -> release(() -> Fallocate.releaseUnwritten(each.file())));
    worker.start(this::run);
    return first;
  }

  /**
   * Requests the next segment without waiting.
   *
   * @param segment the number after that of the active segment.
   * @param segments the number of segments that the journal retains.
   */
  void want(final long segment, final int segments) {
    retainedSegments = segments;
    wanted = segment;
    worker.wake();
  }

  /** Returns the pool that recycles compacted segments. */
  SegmentPool pool() {
    return pool;
  }

  /** Whether the next segment is ready. */
  boolean isReady() {
    return next.get() != null;
  }

  /** Takes the next segment, or returns null if it is not ready. */
  SegmentAppender take() {
    // This must be atomic. A segment that was published between a read and a reset would be lost,
    // and never prepared again.
    return next.getAndSet(null);
  }

  /** Closes a resource or runs a chore on the background thread, in order and without waiting. */
  void release(final AutoCloseable unused) {
    released.add(unused);
    worker.wake();
  }

  /** Returns why the next segment cannot be created, or null if nothing prevents it. */
  String outOfSpaceReason() {
    return outOfSpaceReason;
  }

  /** Returns the free disk space in bytes, as measured within the last second. */
  long freeBytes() {
    return freeBytes;
  }

  /** Returns the sum of {@link #freeBytes} and the space that the history would yield. */
  long availableBytes() {
    return availableBytes;
  }

  /** Wakes the background thread, and returns its number of cycles. Any thread may call this. */
  long ping() {
    worker.wake();
    return cycles.get();
  }

  /** Waits briefly for the requested segment. */
  void await() {
    worker.await();
  }

  /**
   * Once a second, makes the background thread measure the free space and retry a segment that it
   * could not create.
   */
  void doSlowWork(final long nowNs) {
    if (nowNs - checkedNs >= StorageTimeouts.SPACE_CHECK_INTERVAL_NS) {
      checkedNs = nowNs;
      isCheckRequested = true;
      worker.wake();
    }
  }

  /** Waits for the background thread to end, and deletes any unused preallocated segment. */
  @Override
  public void close() {
    isClosed = true;
    worker.wake();
    worker.join();
    final SegmentAppender unused = take();
    if (unused != null) {
      CloseHelper.quietCloseAll(unused, unused.channel(), () -> Files.delete(unused.file()));
    }
    released.forEach(CloseHelper::quietClose);
  }

  private void run() {
    while (!isClosed) {
      cycles.incrementAndGet();
      final AutoCloseable unused = released.poll();
      if (unused != null) {
        CloseHelper.quietClose(unused);
      } else if (!isReady() && wanted > prepared && outOfSpaceReason == null) {
        prepareNext();
      } else if (isCheckRequested) {
        isCheckRequested = false;
        pollDisk();
        prepareNext();
      } else {
        worker.idle();
      }
    }
  }

  private void prepareNext() {
    final long segment = wanted;
    if (isReady() || segment <= prepared) {
      return;
    }
    try {
      checkSpace();
      next.set(prepare(segment, lengths, false));
      outOfSpaceReason = null;
    } catch (final IOException | RuntimeException | InternalError | AssertionError ex) {
      outOfSpaceReason = describe(ex);
    }
  }

  /** The message of an exception's subclass may be no more than a path. */
  private static String describe(final Throwable failure) {
    if (failure instanceof NoSuchFileException) {
      return "a file or directory is missing: " + failure.getMessage();
    }
    return failure.getClass() == IOException.class && failure.getMessage() != null
        ? failure.getMessage()
        : failure.toString();
  }

  private SegmentAppender prepare(
      final long segment, final SegmentLengths wantedLengths, final boolean isFirst)
      throws IOException {
    if (segment > SegmentCycle.MAX_SEGMENT) {
      throw new IOException(
          "the journal has used all its segment numbers; " + Remedies.replace(settings.nodeId()));
    }
    final Path blank = pool.take(segment, wantedLengths.allocated());
    try {
      final SegmentAppender made =
          new SegmentAppender(blank, directory, segment, wantedLengths, isFirst, host.workers());
      prepared = segment;
      return made;
    } catch (final IOException | RuntimeException | Error ex) {
      Files.deleteIfExists(directory.resolve(blank.getFileName()));
      pool.abandon(segment);
      throw ex;
    }
  }

  /** Checks that another segment leaves the disk's reserve free and fits the journal's limit. */
  private void checkSpace() throws IOException {
    measureFreeSpace();
    final DiskQuota quota = settings.quota();
    if (pool.size() == 0 && freeBytes - lengths.allocated() < quota.reserveBytes()) {
      throw new IOException(
          "the disk is full except for its reserve; free some space or lower"
              + " disk.reserve.bytes: directory="
              + settings.directory()
              + " freeBytes="
              + freeBytes
              + " neededBytes="
              + lengths.allocated()
              + " reserveBytes="
              + quota.reserveBytes());
    }
    final long bytes = (retainedSegments + 1L) * lengths.segmentLength();
    if (quota.maxBytes() > 0 && bytes > quota.maxBytes()) {
      throw new IOException(
          "the journal has reached its size limit: directory="
              + settings.directory()
              + " segments="
              + retainedSegments
              + " maxBytes="
              + quota.maxBytes()
              + "; take a snapshot, or raise journal.max.bytes (if that is 0, enlarge the"
              + " heap, which holds the journal's index)");
    }
  }

  private void measureFreeSpace() throws IOException {
    history.makeRoom(0);
    // In the other order, a file that is dropped meanwhile would count as neither.
    final long historyBytes = history.bytes();
    freeBytes = host.freeSpace().freeBytes(directory);
    availableBytes = freeBytes + Math.min(historyBytes, Long.MAX_VALUE - freeBytes);
  }

  private void pollDisk() {
    try {
      history.poll();
      measureFreeSpace();
    } catch (final IOException ex) {
      // An error does not mean that the disk is full. Preparing the next segment reports it.
    }
  }
}
