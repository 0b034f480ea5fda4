package io.synod.server.internal.clients.feed;

import io.synod.codec.frame.EventMessage;
import io.synod.server.internal.storage.datadir.Directories;
import io.synod.server.internal.storage.datadir.Disk;
import io.synod.server.internal.storage.datadir.Fallocate;
import io.synod.server.internal.storage.datadir.FreeSpaceProbe;
import io.synod.server.internal.storage.datadir.Host;
import io.synod.server.internal.storage.datadir.MountId;
import io.synod.server.internal.storage.datadir.PacedWriter;
import io.synod.server.internal.storage.journal.QueueBuilder;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.SecureRandom;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Consumer;
import java.util.stream.Stream;
import net.openhft.chronicle.core.io.BackgroundResourceReleaser;
import net.openhft.chronicle.core.io.Closeable;
import net.openhft.chronicle.queue.ExcerptAppender;
import net.openhft.chronicle.queue.impl.TableStore;
import net.openhft.chronicle.queue.impl.single.SingleChronicleQueue;
import net.openhft.chronicle.queue.impl.single.SingleChronicleQueueBuilder;
import net.openhft.chronicle.queue.impl.single.TableStoreWriteLock;
import net.openhft.chronicle.queue.impl.table.Metadata;
import net.openhft.chronicle.queue.impl.table.SingleTableBuilder;
import net.openhft.chronicle.threads.BusyTimedPauser;
import net.openhft.chronicle.wire.DocumentContext;

/**
 * Stores a node's events in a Chronicle Queue, which other processes can tail with Chronicle's own
 * API. The queue rolls to a new file when the current one is full, at each start, and at a gap in
 * the event numbers, so the numbers within a file are consecutive. The oldest files are deleted
 * when the files together reach the limit. One thread appends, and any thread may read.
 */
final class EventQueue implements AutoCloseable {
  /** Thrown if the disk has too little free space for another file. */
  static final class OutOfSpaceException extends IllegalStateException {
    private static final long serialVersionUID = 1L;

    private OutOfSpaceException(final String message) {
      super(message);
    }
  }

  /** The number of full files that fit the limit. */
  static final int FILES = 8;

  /** Covers the queue's small files, and the header and index that an event may add to a file. */
  private static final int OVERHEAD_BYTES = 256 << 10;

  private static final String BOOT = "boot";
  private static final String SALT = "salt";

  // The longest event must be shorter than a quarter of Chronicle's block.
  private static final int MIN_BLOCK_LENGTH = 8 << 20;

  private final FeedSettings settings;
  private final FreeSpaceProbe freeSpace;
  private final Consumer<String> warnings;
  private final long fileLength;
  private final long maxFileEvents;
  private final long salt;
  private final EventDocument document;
  private final ConcurrentSkipListMap<Long, Integer> cycles = new ConcurrentSkipListMap<>();
  private final EventSyncer syncer;
  private SingleChronicleQueue queue;
  private ExcerptAppender appender;
  private long next = 1;
  private volatile int cycle;
  private long tail;

  /** The number of the first event for which the current file's index has no room. */
  private long fileEnd;

  /** The disk space of all files but the current one. */
  private long earlierBytes;

  /**
   * Recovers the queue after a shutdown or a crash, and opens it unless it {@linkplain #isInDoubt
   * is in doubt}.
   *
   * @throws IllegalStateException if the queue cannot be read or opened.
   */
  EventQueue(
      final FeedSettings settings,
      final FreeSpaceProbe freeSpace,
      final Consumer<String> warnings) {
    this(settings, freeSpace, warnings, EventFile.CYCLE.maxMessagesPerCycle());
  }

  /** Like the constructor above, but with another limit on the number of events in one file. */
  EventQueue(
      final FeedSettings settings,
      final FreeSpaceProbe freeSpace,
      final Consumer<String> warnings,
      final long maxFileEvents) {
    this.maxFileEvents = maxFileEvents;
    syncer = new EventSyncer(settings.directory(), cycles.values());
    this.warnings = warnings;
    this.settings = settings;
    this.freeSpace = freeSpace;
    fileLength = settings.maxBytes() / FILES;
    // Treat the current file as full, so that each start begins a new one.
    tail = fileLength;
    // Recovery reads files that name the queue's types before any queue has been built.
    SingleChronicleQueueBuilder.addAliases();
    final boolean hostDied;
    try {
      Directories.createForOwner(settings.directory());
      salt = readOrCreateSalt(settings.directory().resolve(SALT));
      document = newDocument();
      hostDied = recover();
      syncer.recover();
    } catch (final IOException e) {
      throw unreadable(e);
    }
    if (!hostDied || cycles.isEmpty()) {
      open(next);
    }
  }

  /**
   * Returns true if the queue may hold events whose commands the log has lost. After a host crash,
   * either of the two may be incomplete. The caller must then call {@link #open} once it knows
   * which events the initial state covers.
   */
  boolean isInDoubt() {
    return queue == null;
  }

  /**
   * Opens the queue.
   *
   * @param end the number of the next event that the state machine will publish. Stored events from
   *     this number on are truncated.
   * @throws IllegalStateException if the queue cannot be opened.
   */
  void open(final long end) {
    try {
      if (end < next) {
        endBefore(end);
      }
      Files.writeString(
          settings.directory().resolve(BOOT),
          Host.systemBootId() + " " + MountId.of(settings.directory()));
      buildOrDiscard();
    } catch (final IOException e) {
      throw unreadable(e);
    }
  }

  /**
   * Chronicle's own headers have no checksum, and it fails in many ways if one is corrupt. That
   * must not keep the node from starting, because other nodes have the same events. The files are
   * discarded only if the queue opens without them, which rules out a fault of the environment.
   */
  private void buildOrDiscard() throws IOException {
    Throwable failure = tryBuild();
    if (failure != null) {
      discardMetadata(failure);
      failure = tryBuild();
    }
    if (failure == null) {
      return;
    }
    if (isIoError(failure)) {
      throw new IOException(failure);
    }
    final List<Path> files =
        cycles.values().stream().map(each -> EventFile.path(settings.directory(), each)).toList();
    for (final Path file : files) {
      Files.move(file, aside(file), StandardCopyOption.REPLACE_EXISTING);
    }
    Files.deleteIfExists(metadata());
    if (tryBuild() != null) {
      for (final Path file : files) {
        Files.move(aside(file), file);
      }
      throw new IOException(failure);
    }
    cycles.clear();
    for (final Path file : files) {
      Files.delete(aside(file));
    }
    warnings.accept(
        "discarded the events in "
            + settings.directory()
            + " because a file is corrupt: "
            + failure);
  }

  /**
   * Chronicle wraps the system's errors, and reports bad bytes with other subclasses. The JVM
   * reports an unreadable mapped page as an {@link InternalError}.
   */
  private static boolean isIoError(final Throwable failure) {
    return Stream.iterate(failure, Objects::nonNull, Throwable::getCause)
        .anyMatch(
            cause ->
                cause.getClass() == IOException.class
                    || cause instanceof InternalError
                    || cause instanceof FileNotFoundException
                    || cause instanceof FileSystemException
                    || cause instanceof ClosedChannelException);
  }

  /**
   * A reader locks the metadata while it opens the queue, and may be stopped at that moment. The
   * file holds no events, so the node goes on with a new one.
   */
  private void discardMetadata(final Throwable cause) throws IOException {
    if (Files.deleteIfExists(metadata())) {
      warnings.accept(
          "replaced "
              + metadata()
              + " because the queue did not open; restart the processes that tail it: "
              + cause);
    }
  }

  private Path metadata() {
    return settings.directory().resolve(SingleChronicleQueue.QUEUE_METADATA_FILE);
  }

  private static Path aside(final Path file) {
    return file.resolveSibling(file.getFileName() + ".aside");
  }

  /** Returns the failure, or null. Chronicle throws checked exceptions that it does not declare. */
  private Throwable tryBuild() {
    try {
      build();
      return null;
    } catch (final Exception | AssertionError | InternalError e) {
      closeQueue();
      queue = null;
      return e;
    }
  }

  private void build() {
    queue =
        QueueBuilder.build(
            settings.directory(),
            EventFile.CYCLE,
            () -> (long) cycle * EventFile.CYCLE.lengthInMillis(),
            Math.max(fileLength, MIN_BLOCK_LENGTH));
    if (queue.epoch() != 0) {
      // Release 0.1 has stored the process's default there, which overrides the builder's.
      throw new IllegalStateException("its metadata has the epoch " + queue.epoch());
    }
    appender = queue.createAppender();
    // The thread that creates the appender is not the one that appends.
    appender.singleThreadedCheckDisabled(true);
  }

  /** Makes the next start treat a queue as {@linkplain #isInDoubt in doubt}. It must be closed. */
  static void doubt(final Path directory) throws IOException {
    Files.deleteIfExists(directory.resolve(BOOT));
  }

  /** Returns false if a directory is known to have no file with events. */
  static boolean hasEvents(final Path directory) {
    try (Stream<Path> all = Files.list(directory)) {
      return all.anyMatch(file -> file.toString().endsWith(SingleChronicleQueue.SUFFIX));
    } catch (final IOException | UncheckedIOException e) {
      return Files.exists(directory);
    }
  }

  private EventDocument newDocument() {
    return new EventDocument(settings.clusterId(), salt);
  }

  boolean isEmpty() {
    return cycles.isEmpty();
  }

  /** Returns the number of the next event to append, which is 1 for a new queue. */
  long next() {
    return next;
  }

  /**
   * Rolls to a new file if an event needs one, and deletes the oldest files if the event would
   * exceed the limit. Call this method before {@link #append}.
   *
   * @param event the next event to append. Its number must exceed all earlier ones.
   * @throws OutOfSpaceException if the disk has no space for a file. The call may be retried.
   */
  void freeSpaceFor(final EventMessage event) {
    if (tail + event.length() >= fileLength || event.number() != next || next == fileEnd) {
      freeSpace();
      cycle = Math.max(cycle + 1, currentCycle());
      tail = 0;
      next = event.number();
      fileEnd = next + maxFileEvents;
    }
    final long available = settings.maxBytes() - OVERHEAD_BYTES - tail - event.length();
    while (earlierBytes > available && deleteOldest()) {
      // Delete until the files are within the limit.
    }
  }

  /** Appends an event in direct memory, after {@link #freeSpaceFor} has accepted it. */
  void append(final EventMessage event) {
    final boolean begins = tail == 0;
    final long piece = tail / PacedWriter.PIECE_LENGTH;
    try (DocumentContext context = appender.writingDocument()) {
      document.write(context.wire(), event);
      tail = context.wire().bytes().writePosition();
    }
    if (tail / PacedWriter.PIECE_LENGTH > piece) {
      PacedWriter.startWriteBack(
          EventFile.path(settings.directory(), cycle), piece * PacedWriter.PIECE_LENGTH);
    }
    if (begins) {
      cycles.put(event.number(), cycle);
      try {
        syncer.onCreated(cycle);
      } catch (final IOException ignored) {
        // The sync then opens the file itself.
      }
    }
    next = event.number() + 1;
  }

  EventSyncer syncer() {
    return syncer;
  }

  EventCursor newCursor() {
    return new EventCursor(settings.directory(), cycles, newDocument(), warnings);
  }

  @Override
  public void close() {
    closeQueue();
    syncer.close();
  }

  /**
   * Closes the queue and syncs it. Its files then need no page cache, so the next start need not
   * know whether the volume has stayed mounted.
   */
  void closeSynced(final Disk disk) throws IOException {
    if (!isInDoubt()) {
      closeQueue();
      syncer.sync(disk);
      Files.writeString(settings.directory().resolve(BOOT), Host.systemBootId());
    }
  }

  private void closeQueue() {
    Closeable.closeQuietly(appender, queue);
    // By default, Chronicle unmaps and closes files later, on a thread of its own.
    BackgroundResourceReleaser.releasePendingResources();
  }

  /**
   * Recovers the files. Returns true if the host may have rebooted, or the volume may have been
   * remounted, since the queue was last open.
   */
  private boolean recover() throws IOException {
    final Path directory = settings.directory();
    final Path boot = directory.resolve(BOOT);
    final String[] ids =
        (Directories.exists(boot) ? Files.readString(boot, StandardCharsets.ISO_8859_1) : "")
            .split(" ", 2);
    final boolean hostDied =
        Host.mayHaveRebooted(ids[0], Host.systemBootId())
            || (ids.length > 1 && MountId.mayHaveRemounted(ids[1], MountId.of(directory)));
    final Path metadata = metadata();
    if (hostDied) {
      // No process has this file open, and if it is corrupt, Chronicle would block for a long time.
      Files.deleteIfExists(metadata);
    } else if (Directories.exists(metadata)) {
      unlock(metadata);
    }
    final List<Path> files;
    try (Stream<Path> all = Files.list(directory)) {
      files =
          all.filter(file -> file.toString().endsWith(SingleChronicleQueue.SUFFIX))
              .sorted(Comparator.reverseOrder())
              .toList();
    }
    for (final Path path : files) {
      final EventFile file =
          EventFile.read(
              path, hostDied || cycles.isEmpty() ? EventFile.ALL : EventFile.FIRST, document);
      cycle = Math.max(cycle, file.cycle());
      if (file.first() == 0) {
        Files.delete(path);
        continue;
      }
      next = Math.max(next, file.next());
      cycles.put(file.first(), file.cycle());
    }
    return hostDied;
  }

  /** If the salt is lost, older events are dropped like corrupt ones. */
  private static long readOrCreateSalt(final Path file) throws IOException {
    if (!Directories.exists(file) || Files.size(file) != Long.BYTES) {
      final byte[] fresh = new byte[Long.BYTES];
      new SecureRandom().nextBytes(fresh);
      Directories.replace(Disk.SYSTEM, file, new String(fresh, StandardCharsets.ISO_8859_1));
    }
    return ByteBuffer.wrap(Files.readAllBytes(file)).getLong();
  }

  private void endBefore(final long end) throws IOException {
    while (!cycles.isEmpty() && cycles.lastKey() >= end) {
      Files.delete(EventFile.path(settings.directory(), cycles.pollLastEntry().getValue()));
    }
    next = end;
    if (!cycles.isEmpty()) {
      final Path last = EventFile.path(settings.directory(), cycles.lastEntry().getValue());
      next = EventFile.read(last, end, document).next();
    }
  }

  private IllegalStateException unreadable(final Throwable e) {
    return unreadable(settings.directory(), e);
  }

  static IllegalStateException unreadable(final Path directory, final Throwable e) {
    return new IllegalStateException("the events in " + directory + " cannot be read: " + e, e);
  }

  /**
   * Releases the write lock of a dead process. No other process appends, so that is safe. Chronicle
   * would detect the stale lock itself, unless this process has the same pid, as in a container.
   */
  private void unlock(final Path metadata) throws IOException {
    try (TableStore<?> table =
            SingleTableBuilder.binary(metadata, Metadata.NoMeta.INSTANCE).readOnly(false).build();
        TableStoreWriteLock lock = new TableStoreWriteLock(table, BusyTimedPauser::new, 0L)) {
      lock.forceUnlock();
    } catch (final IllegalStateException e) {
      discardMetadata(e);
    }
  }

  private void freeSpace() {
    earlierBytes = cycles.values().stream().mapToLong(this::diskBytes).sum();
    while (!hasCapacity() && deleteOldest()) {
      // Delete until there is room for another file.
    }
    if (!hasCapacity()) {
      throw new OutOfSpaceException(
          "not enough free disk space for more events; free some, or lower feed.max.bytes:"
              + " directory="
              + settings.directory()
              + " needed="
              + (fileLength + settings.reserveBytes())
              + " (feed.max.bytes / "
              + FILES
              + " plus disk.reserve.bytes)");
    }
  }

  private boolean hasCapacity() {
    try {
      return freeSpace.freeBytes(settings.directory()) >= fileLength + settings.reserveBytes();
    } catch (final IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /**
   * Returns the disk space of a file. Chronicle's files are sparse, so their length says nothing.
   * If the file system does not report holes, the file counts as full.
   */
  private long diskBytes(final int fileCycle) {
    final Path file = EventFile.path(settings.directory(), fileCycle);
    try {
      if (Files.notExists(file)) {
        return 0;
      }
      final long end = Fallocate.endOfData(file);
      return end < Files.size(file) ? end : fileLength;
    } catch (final IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Deletes the oldest file. Returns false instead if there is no other. */
  boolean deleteOldest() {
    if (cycles.size() <= 1) {
      return false;
    }
    final Map.Entry<Long, Integer> oldest = cycles.pollFirstEntry();
    earlierBytes -= diskBytes(oldest.getValue());
    syncer.onDeleted(oldest.getValue());
    try {
      Files.deleteIfExists(EventFile.path(settings.directory(), oldest.getValue()));
    } catch (final IOException e) {
      throw new UncheckedIOException(e);
    }
    if (!isInDoubt()) {
      queue.refreshDirectoryListing();
    }
    return true;
  }

  private static int currentCycle() {
    return (int) (System.currentTimeMillis() / EventFile.CYCLE.lengthInMillis());
  }
}
