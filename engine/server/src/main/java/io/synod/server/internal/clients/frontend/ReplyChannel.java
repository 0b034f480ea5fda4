package io.synod.server.internal.clients.frontend;

import io.synod.codec.frame.ClientFrame;
import io.synod.net.protocol.ByteQueue;
import io.synod.net.protocol.FrameChannel;
import java.util.concurrent.TimeUnit;
import org.agrona.DirectBuffer;

/**
 * The direction from this node to one client. The messages of a duty cycle are queued and written
 * together. Those that do not fit into the queue wait in a backlog behind it. No message is dropped
 * or overtaken for as long as the connection lasts.
 */
final class ReplyChannel {
  /**
   * The queue is written without waiting for the end of the duty cycle if it reaches this length.
   */
  private static final int FLUSH_LENGTH = 64 << 10;

  /** During a burst, a full socket is tried again after this many further bytes. */
  private static final int RETRY_LENGTH = 256 << 10;

  /** A long backlog is written over several duty cycles, so that it delays no heartbeat. */
  private static final int MAX_BACKLOG_WRITE = 1 << 20;

  /** A full socket is tried again after this fraction of the time for which it has been full. */
  private static final int RETRY_DIVISOR = 4;

  /**
   * The longest wait before a full socket is tried again. A socket may seem to have been full for
   * as long as this node was paused, and a client that hears nothing connects again.
   */
  static final long MAX_RETRY_DELAY_NS = TimeUnit.MILLISECONDS.toNanos(20);

  private final FrameChannel channel;
  private final ByteQueue queue;
  private final BacklogPool.Backlog backlog;
  private final int maxQueuedBytes;
  private final int flushLength;
  private boolean isBlocked;
  private boolean hasEnded;
  private long lastProgressNs;
  private long retryNs;
  private long queuedInTotal;
  private long queuedSinceWrite;

  ReplyChannel(final FrameChannel channel, final int maxQueuedBytes, final BacklogPool pool) {
    this.channel = channel;
    this.maxQueuedBytes = maxQueuedBytes;
    backlog = pool.newBacklog();
    queue = channel.output();
    flushLength = Math.min(FLUSH_LENGTH, maxQueuedBytes / 4);
  }

  /**
   * Returns true if the stream did not accept everything in the last write. The client's requests
   * are not accepted meanwhile.
   */
  boolean isBlocked() {
    return isBlocked;
  }

  boolean hasEnded() {
    return hasEnded;
  }

  /** Returns true if the stream has accepted nothing for too long. */
  boolean isStuck(final long nowNs, final long timeoutNs) {
    return isBlocked && nowNs - lastProgressNs > timeoutNs;
  }

  /** Excuses the client for the time in which this node was paused. */
  void onStall(final long nowNs, final long stallNs) {
    lastProgressNs += Math.min(stallNs, nowNs - lastProgressNs);
  }

  /** Returns true if all messages have been passed on to the network. */
  boolean isFlushed() {
    return !isBlocked && channel.isFlushed() && backlog.isDrained();
  }

  /** Returns true if messages were discarded for lack of memory, so the connection must end. */
  boolean hasOverflowed() {
    return backlog.isDiscarded();
  }

  /** Returns true if the client has been sent more than it can be expected to read at once. */
  boolean hasSentMuch() {
    return queuedInTotal > ClientFrame.BATCH_LENGTH;
  }

  /** Returns when the stream last accepted bytes. */
  long lastProgressNs() {
    return lastProgressNs;
  }

  void close() {
    backlog.discard();
  }

  /** Queues a reply or a push. */
  void send(final DirectBuffer message, final int length, final long nowNs) {
    final int frameLength = FrameChannel.PREFIX_LENGTH + length;
    queuedSinceWrite += frameLength;
    queuedInTotal += frameLength;
    if (isBlocked ? queuedSinceWrite >= RETRY_LENGTH : !fits(frameLength, flushLength)) {
      retryNs = nowNs;
      flush(nowNs);
    }
    if (fits(frameLength, maxQueuedBytes)) {
      channel.send(message, length);
    } else {
      backlog.add(message, length);
    }
  }

  /** Queues a control message, which is exempt from the limits of the queue. */
  void sendControl(final DirectBuffer message, final int length) {
    if (backlog.isDrained()) {
      channel.send(message, length);
    } else {
      backlog.add(message, length);
    }
  }

  /** Writes the queue, and returns the work count. */
  int flush(final long nowNs) {
    if (isFlushed() || (isBlocked && nowNs - retryNs < 0)) {
      return 0;
    }
    queuedSinceWrite = 0;
    final int written = write();
    hasEnded = written == FrameChannel.END;
    if (written != 0 || !isBlocked) {
      lastProgressNs = nowNs;
    }
    retryNs = nowNs + Math.min(MAX_RETRY_DELAY_NS, (nowNs - lastProgressNs) / RETRY_DIVISOR);
    isBlocked = !(channel.isFlushed() && backlog.isDrained() && channel.stream().flush());
    trim();
    return written == 0 ? 0 : 1;
  }

  /** Shrinks an empty queue if memory is scarce. Otherwise it is kept, to avoid allocation. */
  void trim() {
    if (!queue.budget().isAmpleFor(flushLength)) {
      queue.trim();
    }
  }

  /** Returns the number of bytes written, or {@link FrameChannel#END}. */
  private int write() {
    final int fromQueue = channel.flush();
    if (fromQueue == FrameChannel.END || !queue.isEmpty()) {
      return fromQueue;
    }
    final int fromBacklog = backlog.writeTo(channel.stream(), MAX_BACKLOG_WRITE);
    return fromBacklog == FrameChannel.END ? fromBacklog : fromQueue + fromBacklog;
  }

  private boolean fits(final int frameLength, final int limit) {
    return backlog.isDrained() && queue.size() + frameLength <= limit && mayGrowBy(frameLength);
  }

  /** Clients with a backlog leave half of the budget to the others. */
  private boolean mayGrowBy(final int length) {
    final int growth = queue.growthFor(length);
    return growth == 0
        || (queue.isEmpty() ? queue.budget().allows(growth) : queue.budget().isAmpleFor(growth));
  }
}
