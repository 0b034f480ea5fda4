package io.synod.server.internal.clients.feed;

import io.synod.codec.frame.EventMessage;
import io.synod.codec.frame.FeedFrame;
import io.synod.net.protocol.BufferBudget;
import io.synod.net.protocol.FrameChannel;
import io.synod.net.socket.SocketStream;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;

/** One connection to a node's feed: what it has asked for, and how much of that has been sent. */
final class Subscriber {

  enum State {
    /** Has no request that is unanswered. */
    IDLE,
    /** Waits for its admission. */
    DECIDING,
    /** Waits until the cluster has vouched for its position. */
    CONFIRMING,
    /** Has asked for one page. */
    PAGING,
    FOLLOWING,
    CLOSED
  }

  final SocketStream stream;
  final FrameChannel channel;
  State state = State.IDLE;
  boolean follows;
  boolean claimsMembership;
  String statedName = "";

  /** The decision about the admission: the reason for a refusal, if any. */
  CompletableFuture<Optional<String>> verdict;

  boolean isAdmitted;

  /** Selects the events that this subscriber may read, or is null if it may read all. */
  Predicate<EventMessage> visibility;

  /** True while the socket takes no more bytes. */
  boolean isBlocked;

  /** The number of the next event to send. */
  long next;

  /** The number at which the requested page ends, or 0 until its events have been read. */
  long pageEnd;

  /** The history of the events before {@link #next}, or 0 if the subscriber has stated none. */
  long historyId;

  /** False for a subscriber of release 0.1. */
  boolean knowsHistories;

  /** The number at which the last request has started. */
  long requestedFrom;

  /** The read that checks the position of the last request, or null if none is pending. */
  CompletableFuture<FeedBarrier.End> confirmation;

  long confirmingSinceNs;

  /** The configuration whose members were last sent. */
  int configuration;

  long heardNs = System.nanoTime();
  long sentNs;

  private final ByteBuffer position = FeedFrame.position(0);

  /** How many bytes of the next event's frame have been sent. */
  private int sentBytes;

  Subscriber(final SocketStream stream, final FrameChannel.Scratch scratch) {
    this.stream = stream;
    // A queue grows freely only within half of its budget, so the input holds at most one request.
    final BufferBudget input = new BufferBudget(2L * FeedFrame.MAX_REQUEST_LENGTH, null);
    // The output holds one control frame at most. Events bypass it, and are sent from their page.
    final BufferBudget output = BufferBudget.unlimited();
    channel =
        new FrameChannel(
            stream,
            scratch,
            FeedFrame.MAX_REQUEST_LENGTH - FrameChannel.PREFIX_LENGTH,
            input,
            output);
  }

  /** Sends the rest of a control frame. Returns true if the socket has taken all bytes so far. */
  boolean flush() {
    channel.flush();
    isBlocked = !stream.flush() || !channel.output().isEmpty();
    return !isBlocked;
  }

  boolean isBetweenFrames() {
    return sentBytes == 0 && channel.output().isEmpty();
  }

  /** Sends a control frame. The subscriber must be {@linkplain #isBetweenFrames between frames}. */
  @SuppressWarnings("ByteBufferBackingArray") // Each control frame fills an array of its own.
  boolean send(final ByteBuffer frame) {
    channel.send(frame.array());
    return flush();
  }

  void sendPosition(final long number) {
    send(FeedFrame.position(position, number));
  }

  /**
   * Sends the events of a page that covers the next one, until the socket is full.
   *
   * @return false if an event that was sent in part is no longer stored.
   */
  boolean sendEvents(final EventPage page, final long limit) {
    if (page.first() > next && sentBytes > 0) {
      return false;
    }
    next = Math.max(next, page.first());
    int offset = page.offsetOf(next);
    final ByteBuffer bytes = page.bytesFrom(offset + sentBytes);
    if (limit < page.end()) {
      bytes.limit(page.offsetOf(limit));
    }
    int written = 1;
    while (bytes.hasRemaining() && written > 0) {
      written = stream.write(bytes);
    }
    while (offset < bytes.position() && offset + page.frameLength(offset) <= bytes.position()) {
      offset += page.frameLength(offset);
      next++;
    }
    sentBytes = bytes.position() - offset;
    isBlocked = !stream.flush() || bytes.hasRemaining();
    return true;
  }
}
