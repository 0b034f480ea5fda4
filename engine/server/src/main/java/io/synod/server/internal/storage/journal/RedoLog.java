package io.synod.server.internal.storage.journal;

import io.synod.server.internal.runtime.UninterruptibleFiles;
import io.synod.server.internal.runtime.Worker;
import io.synod.server.internal.storage.datadir.Disk;
import io.synod.server.internal.storage.datadir.Host;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.agrona.CloseHelper;

/**
 * The {@link Syncer} for {@code durability=durable}. A background thread copies newly appended
 * bytes into a small ring file that is much cheaper to sync than a mapped segment. One synchronous
 * write covers everything that was appended before it started (group commit). The segments are
 * synced later, and no vote waits for that. After a host crash, {@link RedoRecovery} writes the
 * missing bytes back to them.
 *
 * <p>The order is the same as in {@link SegmentSyncer}: the end of the older segment, then the
 * directory entry of the newer one, then its bytes. A block is overwritten only after its bytes are
 * synced in their segment. If the log is full or does not exist yet, a vote becomes durable when
 * its segment is synced.
 */
final class RedoLog implements Syncer {
  private final Disk disk;
  private final long incarnation;
  private final SegmentSyncer segments;
  private final RedoFile file;
  private final Queue<OpenSegment> begun = new ConcurrentLinkedQueue<>();
  private final Worker worker;
  private SegmentAppender appender;
  private OpenSegment newest;
  private long synced;

  // The appender writes appended, then the segment's end, then wanted. The worker reads them in
  // reverse order. The last record before the end that it sees is therefore between wanted and
  // appended.
  private volatile long appended;
  private volatile long wanted;

  private volatile long skipped;
  private volatile long logged;
  private volatile Throwable failure;
  private volatile boolean isClosed;
  private long lastLogged;
  private long marked;
  private long markedBlocks;
  private long reusableBlocks;

  // The segment that the worker copies, or null, and the last position that it has handled.
  private OpenSegment current;
  private long done;

  /** A segment, with the offsets to which it has been appended and copied. */
  private static final class OpenSegment {
    private final long segment;
    private final Path path;
    private final long firstPosition;
    private volatile int end;
    private FileChannel channel;
    private int copied;

    OpenSegment(final SegmentAppender appender, final long firstPosition) {
      segment = appender.segment();
      path = appender.file();
      this.firstPosition = firstPosition;
    }

    /** Opens the file. A segment that compaction has already deleted needs no copy. */
    void open() throws IOException {
      try {
        channel = UninterruptibleFiles.open(path, StandardOpenOption.READ);
      } catch (final NoSuchFileException ex) {
        channel = null;
      }
    }
  }

  /** Starts the thread. The redo log owns the segment syncer and closes it. */
  RedoLog(
      final Host host,
      final JournalSettings settings,
      final long incarnation,
      final SegmentSyncer segments) {
    disk = host.disk();
    this.incarnation = incarnation;
    this.segments = segments;
    file = new RedoFile(host, settings);
    worker = host.workers().create("synod-redo");
    worker.start(this::run);
  }

  @Override
  public void begin(final SegmentAppender segment, final long firstPosition) {
    segments.begin(segment, firstPosition);
    if (newest != null) {
      appended = firstPosition - 1;
      newest.end = appender.tail();
    }
    appender = segment;
    newest = new OpenSegment(segment, firstPosition);
    begun.add(newest);
    worker.wake();
  }

  @Override
  public void request(final long position) {
    appended = position;
    newest.end = appender.tail();
    wanted = position;
    worker.wake();
  }

  /** {@inheritDoc} This is rarely called, so it syncs the segment itself. */
  @Override
  public boolean await(final long position) {
    return segments.await(position);
  }

  @Override
  public boolean promise(final long position, final long ballot) {
    return segments.promise(position, ballot);
  }

  @Override
  public void mark() {
    segments.mark(synced());
  }

  /** {@inheritDoc} Only the appending thread may call this. */
  @Override
  public long synced() {
    // Read logged before skipped, so that any range that was skipped earlier is visible.
    final long inLog = logged;
    final long inSegments = segments.synced();
    synced = Math.max(synced, inSegments < skipped ? inSegments : Math.max(inSegments, inLog));
    return synced;
  }

  @Override
  public Throwable failure() {
    if (failure != null) {
      return failure;
    }
    return file.failure() == null ? segments.failure() : file.failure();
  }

  /**
   * Stops the threads. It waits for a write in progress, because the next incarnation may create a
   * new log.
   */
  @Override
  public void close() {
    isClosed = true;
    worker.wake();
    worker.join();
    CloseHelper.closeAll(file, segments);
  }

  private void run() {
    try {
      while (!isClosed && failure == null) {
        // Read this before polling for a new segment. Every segment with a record up to this
        // position is then already queued.
        final long through = wanted;
        final OpenSegment next = begun.peek();
        if (next != null) {
          if (current != null) {
            log(current, next.firstPosition - 1);
            final FileChannel finished = current.channel;
            current = null;
            CloseHelper.close(finished);
          }
          next.open();
          current = begun.remove();
        } else if (through > done) {
          log(current, through);
          done = through;
        } else {
          worker.idle();
        }
      }
    } catch (final IOException | RuntimeException ex) {
      failure = ex;
    } finally {
      CloseHelper.quietClose(current == null ? null : current.channel);
    }
  }

  /** Copies a segment's new bytes to the log or, if that is impossible, requests a segment sync. */
  private void log(final OpenSegment segment, final long through) throws IOException {
    final int end = segment.end;
    final long last = appended;
    if (segment.channel != null && file.isReady() && hasCapacity(end - segment.copied)) {
      if (segment.copied == 0) {
        // Otherwise an earlier copy has synced the directory entry, or a requested segment sync
        // will, and later copies count only after that.
        disk.sync(segment.path.getParent());
      }
      file.write(incarnation, segment.segment, segment.channel, segment.copied, end);
      lastLogged = last;
      logged = through;
    } else {
      if (segment.copied == 0) {
        file.make();
      }
      skipped = last;
      segments.request(last);
    }
    segment.copied = end;
  }

  /**
   * Whether {@code length} bytes fit without overwriting a block that is not yet synced in its
   * segment. It requests a segment sync when the log is half full, so that blocks are free again
   * before it fills up.
   */
  private boolean hasCapacity(final int length) {
    if (segments.synced() >= marked) {
      reusableBlocks = markedBlocks;
    }
    if (reusableBlocks == markedBlocks && file.written() - reusableBlocks > file.capacity() / 2) {
      markedBlocks = file.written();
      marked = lastLogged;
      segments.request(lastLogged);
    }
    final int blocks = (length + RedoBlock.MAX_BYTES - 1) / RedoBlock.MAX_BYTES;
    return file.written() + blocks - reusableBlocks <= file.capacity();
  }
}
