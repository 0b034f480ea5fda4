package io.synod.server.internal.storage.snapshot;

import io.synod.paxos.Configuration;
import io.synod.paxos.SnapshotSender;
import io.synod.server.internal.runtime.Worker;
import io.synod.server.internal.storage.datadir.PacedWriter;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.SeekableByteChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayDeque;
import java.util.Queue;
import org.agrona.CloseHelper;
import org.agrona.DirectBuffer;

/**
 * Downloads a snapshot from other nodes into a file. It is the pull-based counterpart of Raft's
 * InstallSnapshot. Requests are pipelined, but limited by the bytes that are not yet written, so
 * the transfer cannot outrun the disk.
 *
 * <p>The file is usually identical on all nodes, so the transfer continues from the next node if
 * its source stops responding. It also resumes after the intact part that an earlier attempt or
 * incarnation has left. If the files differ, their lengths or the checksum of the whole reveal it,
 * and the transfer starts again.
 */
final class SnapshotFetcher implements AutoCloseable {
  /** The maximum number of parts that have been requested but not yet written. */
  private static final int MAX_UNWRITTEN_PARTS = 64;

  /**
   * The bytes in flight are limited to this fraction of what the source has delivered. They arrive
   * twice if the fetcher abandons a source that was only stalled.
   */
  private static final int GROWTH_DIVISOR = 5;

  /**
   * The stages of a transfer. A failure returns each of them to IDLE.
   *
   * <pre>
   * IDLE -> CHECKING -> FETCHING -> FINISHING -> IDLE
   * </pre>
   */
  private enum State {
    /** No transfer is in progress. An offer that the owner wants starts one. */
    IDLE,
    /** The worker finds out how much of the file is already there, and whether the rest fits. */
    CHECKING,
    /** Parts are requested, and the worker writes them as they arrive. */
    FETCHING,
    /** The file is complete, and the worker verifies and publishes it. No source is needed. */
    FINISHING
  }

  private final SnapshotDisk disk;
  private final SnapshotSources sources;
  private final SnapshotRetryTimer timer;
  private final Worker worker;
  private final Path file;
  private final Owner owner;
  private final int partLength;
  private final long reserveBytes;
  private final Queue<ByteBuffer> free = new ArrayDeque<>();
  private State state = State.IDLE;

  /** Numbers the transfers, so that the worker's reports about an earlier one are ignored. */
  private long transfer;

  private long instance;

  // Positions in the file. While FETCHING, written <= received <= askedThrough <= total.
  private long written;
  private long received;
  private long askedThrough;
  private long total;

  /** The position from which the current source has delivered. */
  private long receivedAtSwitch;

  /** The part that has begun to arrive, or null. */
  private ByteBuffer filling;

  /** Only the worker uses this, until the worker has ended. */
  private PacedWriter writer;

  /** A task for the worker, which may block on the disk and fail. */
  @FunctionalInterface
  private interface Step {
    void run() throws IOException;
  }

  /** The callbacks of the component that needs snapshots. */
  interface Owner {
    /** Whether a snapshot at this instance would be useful. */
    boolean wants(long instance);

    /** Returns the id of the leader, which is asked less often, or -1 if it is unknown. */
    int leaderId();

    /** Returns the intact prefix of the snapshot in a file. The worker calls this. */
    SnapshotPart intactPart(Path file);

    /**
     * Verifies and publishes a complete file. The worker calls this.
     *
     * @throws SnapshotException if the file is invalid.
     */
    void admit(Path file, long instance);

    /** Called on the node's thread after the file has been published. */
    void onFetched(long instance);

    /** Called on the node's thread if the transfer has failed. */
    void onFetchFailed(String reason);
  }

  SnapshotFetcher(
      final SnapshotSettings settings,
      final SnapshotDisk disk,
      final SnapshotSender peers,
      final Worker worker,
      final Path file,
      final Owner owner) {
    this.disk = disk;
    this.worker = worker;
    this.file = file;
    this.owner = owner;
    sources = new SnapshotSources(settings, peers, owner::leaderId);
    timer = new SnapshotRetryTimer(settings.retryNs());
    partLength = settings.partLength();
    reserveBytes = settings.reserveBytes();
  }

  /** Fetches from the peers of a new latest configuration. A transfer in progress continues. */
  void reconfigure(final Configuration latest) {
    sources.reconfigure(latest);
    if (!sources.hasSource()
        && state != State.IDLE
        && !sources.selectNext()
        && state != State.FINISHING) {
      abort();
    }
  }

  /** Returns true if no transfer is in progress. */
  boolean isIdle() {
    return state == State.IDLE;
  }

  /** Returns the bytes received of the snapshot in transfer, or 0 if there is no transfer. */
  long received() {
    return state == State.IDLE ? 0 : received;
  }

  /** Returns the instance of the snapshot in transfer, or 0 if there is none. */
  long instance() {
    return state == State.IDLE ? 0 : instance;
  }

  /** Returns {@link #instance()}, or 0 if the source of the transfer is silent. */
  long advancingInstance() {
    return state == State.FETCHING && timer.isAtMaxBackoff() ? 0 : instance();
  }

  /** Asks the next node which snapshot it has, unless a transfer is in progress. */
  void look(final long nowNs) {
    if (state == State.IDLE && timer.hasIntervalPassed(nowNs) && sources.selectNext()) {
      timer.restart(nowNs);
      sources.askForOffer();
    }
  }

  void onChunk(
      final int from,
      final long ofInstance,
      final long position,
      final long ofTotal,
      final DirectBuffer buffer,
      final int offset,
      final int length,
      final long nowNs) {
    if (length == 0) {
      onOffer(from, ofInstance, ofTotal, nowNs);
    } else if (state == State.FETCHING
        && ofInstance == instance
        && ofTotal == total
        && position == received) {
      take(buffer, offset, length);
      // An abandoned source may still deliver more than the new one has been asked for.
      askedThrough = Math.max(askedThrough, received);
      sources.onAnswered();
      timer.onChunk(nowNs);
    } else if (state == State.FETCHING && ofInstance == instance && ofTotal != total) {
      onRefused(from, nowNs);
    } else if (ofInstance == instance && position < received) {
      // The link is busy with a repeated request. Another timeout would only add to its queue.
      timer.restart(nowNs);
    }
  }

  int doWork(final long nowNs) {
    if (state != State.FETCHING) {
      return 0;
    }
    if (written == total) {
      startFinishing();
      return 1;
    }
    if (received == askedThrough && !sources.isUnreachable()) {
      // No request is in flight. The fetcher is waiting for the disk, so the source must not time
      // out.
      timer.restart(nowNs);
    } else if (timer.hasExpired(nowNs)) {
      sources.selectNext();
      // Treat the requests in flight as lost, and repeat them to the next source.
      askedThrough = received;
      receivedAtSwitch = received;
      timer.onTimeout(nowNs);
    }
    int work = 0;
    // Send one request at a time until the source is known to have the snapshot. Each refusal makes
    // the fetcher ask the next node, so pipelined requests would multiply.
    while (askedThrough < total
        && ((sources.hasAnswered() && mayAskAhead()) || askedThrough == received)
        && askedThrough + partLength - written <= (long) MAX_UNWRITTEN_PARTS * partLength
        && sources.askForPart(instance, askedThrough)) {
      askedThrough = Math.min(total, askedThrough + partLength);
      work++;
    }
    return work;
  }

  /** Closes the file. The worker must have ended. */
  @Override
  public void close() {
    CloseHelper.quietClose(writer);
  }

  private boolean mayAskAhead() {
    return askedThrough + partLength - received <= (received - receivedAtSwitch) / GROWTH_DIVISOR;
  }

  private void onOffer(final int from, final long offered, final long length, final long nowNs) {
    if (state == State.FETCHING && (offered != instance || length != total)) {
      onRefused(from, nowNs);
    }
    if (sources.contains(from) && state == State.IDLE && owner.wants(offered)) {
      sources.select(from);
      startChecking(offered, length);
    }
  }

  /** Tries the next node, because the source does not have this file or no longer has it. */
  private void onRefused(final int from, final long nowNs) {
    if (!sources.isSource(from)) {
      return;
    }
    sources.onRefused();
    timer.expire(nowNs);
    if (sources.haveAllRefused()) {
      timer.onTransferAbandoned();
      onFailed(transfer, "its source does not answer, and no other node has the same snapshot");
    }
  }

  private void take(final DirectBuffer buffer, final int offset, final int length) {
    int taken = 0;
    while (taken < length) {
      if (filling == null) {
        filling = free.isEmpty() ? ByteBuffer.allocateDirect(partLength) : free.poll();
        filling.clear();
      }
      final int part = Math.min(length - taken, filling.remaining());
      buffer.getBytes(offset + taken, filling, part);
      taken += part;
      received += part;
      if (!filling.hasRemaining() || received == total) {
        final ByteBuffer full = filling.flip();
        final long transferId = transfer;
        final long position = received - full.remaining();
        filling = null;
        execute(transferId, () -> write(transferId, full, position));
      }
    }
  }

  /**
   * Runs a step on the worker, and reports every failure to the node's thread. An unreported
   * failure would leave the transfer stuck forever.
   */
  private void execute(final long transferId, final Step step) {
    worker.execute(
        () -> {
          try {
            step.run();
          } catch (final SnapshotException e) {
            worker.complete(() -> onFailed(transferId, e.getMessage()));
          } catch (final ClosedChannelException e) {
            // The node is stopping. Keep the file, so that the next start can resume.
            worker.complete(() -> onFailed(transferId, "the transfer was interrupted"));
          } catch (final IOException e) {
            // Delete the file. The disk may be full, and the journal needs the remaining space.
            CloseHelper.quietCloseAll(writer, () -> disk.delete(file));
            worker.complete(
                () -> onFailed(transferId, "the file cannot be written: " + e.getMessage()));
          }
        },
        thrown -> onFailed(transferId, thrown.toString()));
  }

  private void check(final long transferId, final long offered, final long length)
      throws IOException {
    CloseHelper.quietClose(writer);
    if (disk.exists(file)) {
      // A sync may have failed just before a crash. The page cache would still show the lost bytes.
      disk.evict(file);
    }
    final SnapshotPart part = owner.intactPart(file);
    final long held = part.instance() == offered && part.length() < length ? part.length() : 0;
    final SeekableByteChannel channel =
        disk.open(file, StandardOpenOption.CREATE, StandardOpenOption.WRITE);
    writer = new PacedWriter(channel, () -> disk.sync(file, channel), true);
    channel.truncate(held).position(held);
    checkSpace(length - held);
    worker.complete(() -> onChecked(transferId, held));
  }

  private void checkSpace(final long neededBytes) throws IOException {
    if (reserveBytes > 0 && disk.freeBytes(file.getParent()) - neededBytes < reserveBytes) {
      throw new IOException(
          "the disk is full: neededBytes=" + neededBytes + " reserveBytes=" + reserveBytes);
    }
  }

  private void write(final long transferId, final ByteBuffer bytes, final long position)
      throws IOException {
    final long through = position + bytes.remaining();
    disk.makeRoom(bytes.remaining());
    writer.write(bytes);
    worker.complete(() -> onWritten(transferId, bytes, through));
  }

  private void finish(final long transferId, final long finished) {
    CloseHelper.quietClose(writer);
    owner.admit(file, finished);
    worker.complete(() -> onFinished(transferId, finished));
  }

  private void startChecking(final long offered, final long length) {
    state = State.CHECKING;
    instance = offered;
    total = length;
    filling = null;
    final long transferId = ++transfer;
    execute(transferId, () -> check(transferId, offered, length));
  }

  private void onChecked(final long transferId, final long held) {
    if (transferId == transfer) {
      state = State.FETCHING;
      received = held;
      written = held;
      askedThrough = held;
      receivedAtSwitch = held;
      timer.onTransferStarted();
    }
  }

  private void onWritten(final long transferId, final ByteBuffer bytes, final long through) {
    free.add(bytes);
    if (transferId == transfer) {
      written = through;
    }
  }

  private void startFinishing() {
    state = State.FINISHING;
    final long transferId = transfer;
    final long finished = instance;
    execute(transferId, () -> finish(transferId, finished));
  }

  private void onFinished(final long transferId, final long finished) {
    if (transferId == transfer) {
      state = State.IDLE;
      timer.onTransferFinished();
      owner.onFetched(finished);
    }
  }

  private void onFailed(final long transferId, final String reason) {
    if (transferId == transfer && state != State.IDLE) {
      abort();
      owner.onFetchFailed(reason);
    }
  }

  private void abort() {
    state = State.IDLE;
    transfer++;
  }
}
