package io.synod.server.internal.clients.feed;

import io.synod.codec.frame.EventMessage;
import io.synod.server.internal.statemachine.EventSink;
import io.synod.server.internal.statemachine.Histories;
import java.nio.ByteBuffer;
import java.util.concurrent.atomic.AtomicLong;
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
 * A ring buffer that passes events from the node's thread to the feed's thread. All replicas
 * publish the same events at the same time, so none may drop them merely because it is busy. If the
 * buffer is nearly full, the node therefore stops applying the log, and continues to vote.
 *
 * <p>If a single instance overflows the buffer, the node waits in the middle of that instance.
 * Events are dropped only while the feed's thread is not running, because its files have a fault.
 * The feed later fetches them from another node.
 */
final class EventBuffer implements EventSink {
  /** The message type of an event's frame. */
  static final int EVENT = 1;

  /** The message type that carries the number of the last published event, buffered or not. */
  static final int MARK = 2;

  /** The arguments of a call of {@link #onHistories}. */
  record Lineage(Histories histories, long continuesAfter) {}

  private static final int CAPACITY = 16 << 20;

  /** The rest of the buffer is left for the events of the instance that is being applied. */
  private static final int HIGH_WATER_MARK = CAPACITY / 4 * 3;

  private final EventMessage message = new EventMessage();
  private final AtomicLong messages = new AtomicLong();
  private final EventGate gate;
  private final LongPredicate lacks;
  private final Consumer<BooleanSupplier> syncer;

  /** Null until it is allocated, so that a service without events does not pay for it. */
  private volatile OneToOneRingBuffer ring;

  private Runnable onAllocated = () -> {};
  private volatile Lineage lineage;
  private volatile boolean hasReader;
  private Runnable backPressure = YieldingIdleStrategy.INSTANCE::idle;
  private long reportedThrough;
  private long skipped;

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
    gate = new EventGate(spill, lacks);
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
    allocate();
    final int index = claim(EventMessage.lengthOf(length));
    if (index < 0) {
      skipped++;
      return;
    }
    message.encode(ring.buffer(), index, number, clusterTimeNs, buffer, offset, length);
    ring.commit(index);
    messages.lazySet(messages.get() + 1);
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
      allocate();
      final int index = ring.tryClaim(MARK, Long.BYTES);
      if (index > 0) {
        ring.buffer().putLong(index, through);
        ring.commit(index);
        messages.lazySet(messages.get() + 1);
        bypassedThrough = through;
        reportedThrough = through;
      }
    }
  }

  @Override
  public void onHistories(final Histories histories, final long continuesAfter) {
    if (histories.foundingId() != 0) {
      lineage = new Lineage(histories, continuesAfter);
    }
  }

  /** Returns the state's latest histories, which cover every buffered event, or null. */
  Lineage lineage() {
    return lineage;
  }

  @Override
  public boolean hasRoom() {
    return ring == null || ring.size() <= HIGH_WATER_MARK || !hasReader;
  }

  @Override
  public void backPressure(final Runnable wait) {
    backPressure = wait;
  }

  @Override
  public void holdAfter(final long number) {
    gate.holdAfter(number);
  }

  @Override
  public void discardHeld() {
    if (reportedThrough > gate.heldAfter()) {
      gate.discardHeld(messages.get());
      reportedThrough = gate.heldAfter();
    }
  }

  @Override
  public void sync() {
    final long end = messages.get();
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

  /** Passes buffered messages to a handler, as {@link EventGate#read} does. */
  int read(final ControlledMessageHandler handler, final int limit, final boolean hasGap) {
    return ring == null ? 0 : gate.read(ring, handler, limit, hasGap);
  }

  /** Sets whether the feed's thread is running. Only then does the node wait for room. */
  void hasReader(final boolean value) {
    hasReader = value;
  }

  /** Sets what the node's thread does when the first message is about to be buffered. */
  void onAllocated(final Runnable listener) {
    onAllocated = listener;
  }

  /** Allocates the memory unless that has happened. Only the node's thread may call this method. */
  void allocate() {
    if (ring == null) {
      ring =
          new OneToOneRingBuffer(
              new UnsafeBuffer(
                  ByteBuffer.allocateDirect(CAPACITY + RingBufferDescriptor.TRAILER_LENGTH)));
      onAllocated.run();
    }
  }

  private int claim(final int length) {
    int index = ring.tryClaim(EVENT, length);
    while (index < 0 && hasReader) {
      backPressure.run();
      index = ring.tryClaim(EVENT, length);
    }
    return index;
  }
}
