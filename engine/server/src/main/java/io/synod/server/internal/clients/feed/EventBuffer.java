package io.synod.server.internal.clients.feed;

import io.synod.codec.frame.EventMessage;
import io.synod.server.internal.replica.rsm.EventSink;
import java.nio.ByteBuffer;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongPredicate;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.ControlledMessageHandler;
import org.agrona.concurrent.UnsafeBuffer;
import org.agrona.concurrent.YieldingIdleStrategy;
import org.agrona.concurrent.ringbuffer.OneToOneRingBuffer;
import org.agrona.concurrent.ringbuffer.RingBufferDescriptor;

/**
 * A ring buffer that passes events from the node's thread to the feed's thread. If the buffer is
 * full, the node's thread waits for a bounded time and then drops the event. The feed later fetches
 * dropped events from another node, if there is one.
 */
final class EventBuffer implements EventSink {
  /** The message type of an event's frame. */
  static final int EVENT = 1;

  /** The message type that carries the number of the last published event, buffered or not. */
  static final int MARK = 2;

  private static final int CAPACITY = 16 << 20;

  /** The wait if other nodes store events. It is well below the election timeout. */
  static final long SHORT_WAIT_NS = TimeUnit.MILLISECONDS.toNanos(20);

  /**
   * The wait if no other node can supply a dropped event. It is well below the timeout after which
   * a media driver considers its client dead.
   */
  static final long LONG_WAIT_NS = TimeUnit.SECONDS.toNanos(5);

  private final OneToOneRingBuffer ring =
      new OneToOneRingBuffer(
          new UnsafeBuffer(
              ByteBuffer.allocateDirect(CAPACITY + RingBufferDescriptor.TRAILER_LENGTH)));
  private final EventMessage message = new EventMessage();
  private final EventGate gate;
  private final LongPredicate lacks;
  private final Consumer<BooleanSupplier> syncer;

  /**
   * Starts with the long wait, because all nodes may be starting and would drop the same events.
   */
  private volatile long maxWaitNs = LONG_WAIT_NS;

  private boolean isFull;
  private long reportedThrough;
  private long skipped;
  private long messages;

  /** The last reported event that did not pass through this buffer, and has to be fetched. */
  private long bypassedThrough;

  /**
   * Creates an empty buffer.
   *
   * @param lacks tells whether the feed has yet to store the events through a given number.
   * @param syncer syncs the feed once a condition holds, which says that it has read far enough.
   */
  EventBuffer(
      final LongPredicate lacks, final Consumer<BooleanSupplier> syncer, final EventSpill spill) {
    gate = new EventGate(ring, spill, lacks);
    this.lacks = lacks;
    this.syncer = syncer;
  }

  @Override
  public void onEvent(
      final long number,
      final long clusterTimeNs,
      final DirectBuffer buffer,
      final int offset,
      final int length) {
    final int index = claim(EventMessage.lengthOf(length));
    if (index < 0) {
      skipped++;
      return;
    }
    message.encode(ring.buffer(), index, number, clusterTimeNs, buffer, offset, length);
    ring.commit(index);
    messages++;
    if (number > reportedThrough + 1) {
      bypassedThrough = number - 1;
    }
    reportedThrough = number;
  }

  /**
   * Tells the feed's thread about published events that did not pass through this buffer. Only the
   * node's thread may call this method.
   */
  void onPublished(final long through) {
    if (through > reportedThrough) {
      final int index = ring.tryClaim(MARK, Long.BYTES);
      if (index > 0) {
        ring.buffer().putLong(index, through);
        ring.commit(index);
        messages++;
        bypassedThrough = through;
        reportedThrough = through;
      }
    }
  }

  @Override
  public void holdAfter(final long number) {
    gate.holdAfter(number);
  }

  @Override
  public void discardHeld() {
    if (reportedThrough > gate.heldAfter()) {
      gate.discardHeld(messages);
      reportedThrough = gate.heldAfter();
    }
  }

  @Override
  public void sync() {
    final long end = ring.producerPosition();
    syncer.accept(() -> gate.hasPassed(end));
  }

  @Override
  public boolean isIncomplete(final long published) {
    return lacks.test(published > reportedThrough ? published : bypassedThrough);
  }

  /** Returns the number of events dropped. Only the node's thread may call this method. */
  long skipped() {
    return skipped;
  }

  /** Passes buffered messages to a handler. Only the feed's thread may call this method. */
  int read(final ControlledMessageHandler handler, final int limit) {
    return gate.read(handler, limit);
  }

  /** Sets how long the node's thread waits for space. The feed's thread calls this method. */
  void longestWait(final long ns) {
    if (ns != maxWaitNs) {
      maxWaitNs = ns;
    }
  }

  private int claim(final int length) {
    int index = ring.tryClaim(EVENT, length);
    if (index < 0 && !isFull) {
      final long startNs = System.nanoTime();
      boolean isLate = false;
      while (index < 0 && !isLate) {
        YieldingIdleStrategy.INSTANCE.idle();
        // Check the limit before the last attempt. The feed's thread first frees space and only
        // then lowers the limit, so that attempt sees the space.
        isLate = System.nanoTime() - startNs >= maxWaitNs;
        index = ring.tryClaim(EVENT, length);
      }
    }
    isFull = index < 0;
    return index;
  }
}
