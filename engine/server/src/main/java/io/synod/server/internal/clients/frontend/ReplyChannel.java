package io.synod.server.internal.clients.frontend;

import io.synod.net.protocol.ByteQueue;
import io.synod.net.protocol.FrameChannel;
import java.util.concurrent.TimeUnit;
import org.agrona.DirectBuffer;

/**
 * The direction from this node to one client. The messages of a duty cycle are queued and written
 * together, and the queue is bounded. Replies that do not fit are resent from the session's reply
 * cache later.
 */
final class ReplyChannel {
  /**
   * The queue is written without waiting for the end of the duty cycle if it reaches this length.
   */
  private static final int FLUSH_LENGTH = 64 << 10;

  /** A full socket is tried again after this fraction of the time for which it has been full. */
  private static final int RETRY_DIVISOR = 4;

  /**
   * The longest wait before a full socket is tried again. A socket may seem to have been full for
   * as long as this node was paused, and a client that hears nothing connects again.
   */
  static final long MAX_RETRY_DELAY_NS = TimeUnit.MILLISECONDS.toNanos(20);

  private final FrameChannel channel;
  private final ByteQueue queue;
  private final int flushLength;
  private boolean isBlocked;
  private boolean hasEnded;
  private long lastProgressNs;
  private long retryNs;
  private long resendFrom;

  ReplyChannel(final FrameChannel channel, final int maxQueuedBytes) {
    this.channel = channel;
    queue = channel.output();
    flushLength = Math.min(FLUSH_LENGTH, maxQueuedBytes / 4);
  }

  /** Returns true if the client reads what it is sent. Otherwise its requests are not accepted. */
  boolean isCaughtUp() {
    return !isBlocked && resendFrom == 0;
  }

  /** Returns true if the stream did not accept everything in the last write. */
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

  /** Returns the first command whose reply must be resent from the reply cache, or 0 for none. */
  long resendFrom() {
    return resendFrom;
  }

  void resendFrom(final long sequence) {
    resendFrom = sequence;
  }

  /** Queues a message, unless the queue would exceed a length or its budget is used up. */
  boolean offer(
      final DirectBuffer message, final int length, final int maxQueuedBytes, final long nowNs) {
    final int frameLength = FrameChannel.PREFIX_LENGTH + length;
    if (!isBlocked && (queue.size() + frameLength > flushLength || !mayGrowBy(frameLength))) {
      flush(nowNs);
    }
    if (!(queue.isEmpty() || queue.size() + frameLength <= maxQueuedBytes)
        || !mayGrowBy(frameLength)) {
      return false;
    }
    channel.send(message, length);
    return true;
  }

  /** Writes the queue, and returns the work count. */
  int flush(final long nowNs) {
    if (channel.isFlushed() || (isBlocked && nowNs - retryNs < 0)) {
      return 0;
    }
    final int written = channel.flush();
    hasEnded = written == FrameChannel.END;
    lastProgressNs = written != 0 || !isBlocked ? nowNs : lastProgressNs;
    retryNs = nowNs + Math.min(MAX_RETRY_DELAY_NS, (nowNs - lastProgressNs) / RETRY_DIVISOR);
    isBlocked = !channel.isFlushed();
    trim();
    return written == 0 ? 0 : 1;
  }

  /** Shrinks an empty queue if memory is scarce. Otherwise it is kept, to avoid allocation. */
  void trim() {
    if (!queue.budget().isAmpleFor(flushLength)) {
      queue.trim();
    }
  }

  /** Clients with a backlog leave half of the budget to the others. */
  private boolean mayGrowBy(final int length) {
    final int growth = queue.growthFor(length);
    return growth == 0
        || (queue.isEmpty() ? queue.budget().allows(growth) : queue.budget().isAmpleFor(growth));
  }
}
