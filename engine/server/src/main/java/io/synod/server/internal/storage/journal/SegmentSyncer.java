package io.synod.server.internal.storage.journal;

import io.synod.server.internal.runtime.Worker;
import io.synod.server.internal.storage.datadir.Disk;
import io.synod.server.internal.storage.datadir.Host;
import io.synod.server.internal.storage.datadir.SyncWatermarkFile;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import org.agrona.CloseHelper;

/**
 * Syncs segments to disk on a background thread. One fsync covers everything that was appended
 * before it started (group commit), so a slow disk causes larger groups rather than a longer queue.
 *
 * <p>The order is fixed: the older segment is fully synced, then the directory entry of the newer
 * one, then its bytes. A segment is always synced when the journal rolls, even without a request.
 *
 * <p>The promising thread writes a promise to the sync watermark itself, so that an election does
 * not wait for the fsync of a segment.
 */
final class SegmentSyncer implements Syncer {
  /**
   * A promise's record is synced this many watermark intervals later, so that its fsync does not
   * compete with the election for the disk.
   */
  private static final int MARKS_UNTIL_SYNCED = 3;

  private final Disk disk;
  private final SyncWatermarkFile mark;
  private final Queue<OpenSegment> begun = new ConcurrentLinkedQueue<>();
  private final Worker worker;
  private final AtomicLong wanted = new AtomicLong();
  private final AtomicBoolean isMarking = new AtomicBoolean();
  private volatile long synced;
  private volatile Throwable failure;
  private volatile Thread waiting;
  private volatile long markWanted;
  private long promisePosition;
  private int marksUntilSynced;
  private volatile boolean isClosed;
  private volatile boolean hasEnded;

  /** The segment that the worker syncs, or null. */
  private OpenSegment newest;

  /** A segment's file, with the channel that has been open since before its first write. */
  private record OpenSegment(Path file, long firstPosition, FileChannel channel) {}

  /**
   * Starts the thread.
   *
   * @param mark the sync watermark file, which this syncer closes.
   * @param synced the position through which everything is already on disk.
   */
  SegmentSyncer(final Host host, final SyncWatermarkFile mark, final long synced) {
    disk = host.disk();
    this.mark = mark;
    this.synced = synced;
    worker = host.workers().create("synod-sync");
    worker.start(this::run);
  }

  @Override
  public void begin(final SegmentAppender segment, final long firstPosition) {
    begun.add(new OpenSegment(segment.file(), firstPosition, segment.channel()));
    worker.wake();
  }

  /** {@inheritDoc} Any thread may call this. */
  @Override
  public void request(final long position) {
    wanted.accumulateAndGet(position, Math::max);
    worker.wake();
  }

  @Override
  public boolean await(final long position) {
    waiting = Thread.currentThread();
    request(position);
    while (synced < position && failure == null) {
      awaitWorker();
    }
    waiting = null;
    return failure == null;
  }

  @Override
  public boolean promise(final long position, final long ballot) {
    promisePosition = position;
    marksUntilSynced = MARKS_UNTIL_SYNCED;
    waiting = Thread.currentThread();
    try {
      while (failure == null && !tryMark(synced, ballot)) {
        awaitWorker();
      }
      if (markWanted > mark.position()) {
        worker.wake();
      }
    } catch (final IOException ex) {
      fail(ex);
    } finally {
      waiting = null;
    }
    return failure == null;
  }

  @Override
  public void mark() {
    if (marksUntilSynced > 0 && --marksUntilSynced == 0) {
      request(promisePosition);
    }
    mark(synced);
  }

  /** Like {@link #mark()}, but for a position that the redo log has made durable. */
  void mark(final long position) {
    if (position > mark.position()) {
      markWanted = position;
      worker.wake();
    }
  }

  @Override
  public long synced() {
    return synced;
  }

  @Override
  public Throwable failure() {
    return failure;
  }

  /** Tells the thread to end after any fsync in progress. It does not wait. */
  @Override
  public void close() {
    isClosed = true;
    worker.wake();
  }

  private void run() {
    try {
      while (!isClosed && failure == null) {
        // Read this before polling for a new segment. Every segment with a record up to this
        // position is then already queued.
        final long through = wanted.get();
        final OpenSegment next = begun.peek();
        if (next != null) {
          if (newest != null) {
            disk.sync(newest.file, newest.channel);
            publish(next.firstPosition - 1);
            final FileChannel finished = newest.channel;
            newest = null;
            finished.close();
          }
          disk.sync(next.file.getParent());
          newest = begun.remove();
        } else if (markWanted > mark.position() && tryMark(Math.max(markWanted, synced), 0)) {
          LockSupport.unpark(waiting);
        } else if (through > synced) {
          disk.sync(newest.file, newest.channel);
          publish(through);
        } else {
          worker.idle();
        }
      }
    } catch (final IOException | RuntimeException ex) {
      fail(ex);
    } finally {
      hasEnded = true;
      CloseHelper.quietCloseAll(newest == null ? null : newest.channel, mark);
      begun.forEach(each -> CloseHelper.quietClose(each.channel));
    }
  }

  /**
   * A thread that an error has ended stops the node, but unlike a failed fsync it loses nothing.
   */
  private void awaitWorker() {
    if (hasEnded && failure == null) {
      throw new IllegalStateException("the thread synod-sync has ended; restart the node");
    }
    worker.await();
  }

  /**
   * Writes the watermark without lowering either value. Returns false if the other thread is
   * writing it, or has failed while doing so.
   */
  private boolean tryMark(final long position, final long promised) throws IOException {
    if (!isMarking.compareAndSet(false, true)) {
      return false;
    }
    mark.write(Math.max(position, mark.position()), Math.max(promised, mark.promised()));
    isMarking.set(false);
    return true;
  }

  private void fail(final Throwable cause) {
    if (failure == null) {
      failure = cause;
    }
    LockSupport.unpark(waiting);
  }

  private void publish(final long position) {
    synced = Math.max(synced, position);
    LockSupport.unpark(waiting);
  }
}
