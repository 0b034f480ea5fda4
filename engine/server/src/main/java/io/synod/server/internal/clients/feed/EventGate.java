package io.synod.server.internal.clients.feed;

import io.synod.codec.frame.EventMessage;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongPredicate;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.ControlledMessageHandler;
import org.agrona.concurrent.ControlledMessageHandler.Action;
import org.agrona.concurrent.ringbuffer.OneToOneRingBuffer;

/**
 * The reading end of the {@link EventBuffer}. It stops at the first event that comes from an
 * unconfirmed replay, because a stored event reaches subscribers and is never replaced. The node's
 * thread sets the limits, and the feed's thread reads.
 */
final class EventGate {
  /** The spill is read faster than it is written, so that it becomes empty under load. */
  private static final int SPILL_READ_FACTOR = 4;

  private final EventSpill spill;
  private final LongPredicate lacks;
  private final EventMessage message = new EventMessage();
  private final ControlledMessageHandler passer = this::pass;
  private final ControlledMessageHandler spiller = this::spill;
  private ControlledMessageHandler target;
  private final AtomicLong passedMessages = new AtomicLong();
  private volatile long heldAfter = Long.MAX_VALUE;

  /** The number of the event at which the gate has last stopped. */
  private volatile long stoppedAt;

  /** Among the first so many messages, those after {@link #discardedAfter} are dropped. */
  private volatile long discardedMessages;

  private volatile long discardedAfter;

  /** Creates an open gate. {@code lacks} tells whether the feed has yet to store an event. */
  EventGate(final EventSpill spill, final LongPredicate lacks) {
    this.spill = spill;
    this.lacks = lacks;
  }

  long heldAfter() {
    return heldAfter;
  }

  void holdAfter(final long number) {
    if (number != heldAfter) {
      heldAfter = number;
    }
  }

  /** Drops the held events, given the number of messages that the ring has ever received. */
  void discardHeld(final long messages) {
    // An earlier discard that is still under way keeps its lower bound.
    if (passedMessages.get() >= discardedMessages) {
      discardedAfter = heldAfter;
    }
    discardedMessages = messages;
  }

  /**
   * Whether so many messages have passed, other than held ones. The position of the ring cannot
   * tell, because the ring skips a message whose handler throws.
   */
  boolean hasPassed(final long messages) {
    return isHolding() || passedMessages.get() >= messages;
  }

  /**
   * Passes the messages that are not held to a handler, and returns the work count.
   *
   * @param hasGap whether the handler refuses messages until it has fetched earlier events.
   */
  int read(
      final OneToOneRingBuffer ring,
      final ControlledMessageHandler handler,
      final int limit,
      final boolean hasGap) {
    target = handler;
    final int passed =
        spill.isEmpty() ? readRing(ring, limit) : spill.read(passer, SPILL_READ_FACTOR * limit);
    final boolean blocksRing = hasGap || isHolding() || (passed > 0 && !spill.isEmpty());
    if (blocksRing && ring.size() > ring.capacity() / 2) {
      return passed + ring.controlledRead(spiller, limit);
    }
    spill.clearProblem();
    return passed;
  }

  /** Skipping the padding at the ring's end counts as work, because messages follow it. */
  private int readRing(final OneToOneRingBuffer ring, final int limit) {
    final long before = ring.consumerPosition();
    final int count = ring.controlledRead(passer, limit);
    return ring.consumerPosition() > before ? Math.max(1, count) : 0;
  }

  private boolean isHolding() {
    return stoppedAt > heldAfter;
  }

  private Action pass(
      final int type, final MutableDirectBuffer source, final int index, final int length) {
    // The limit is read first, because the node raises it after it has discarded the held events.
    final long released = heldAfter;
    final long number = numberOf(type, source, index, length);
    if (passedMessages.get() >= discardedMessages || number <= discardedAfter) {
      if (number > released && lacks.test(number)) {
        stoppedAt = number;
        return Action.ABORT;
      }
      if (target.onMessage(type, source, index, length) == Action.ABORT) {
        return Action.ABORT;
      }
    }
    passedMessages.lazySet(passedMessages.get() + 1);
    return Action.CONTINUE;
  }

  private Action spill(
      final int type, final MutableDirectBuffer source, final int index, final int length) {
    return spill.add(type, source, index, length) ? Action.CONTINUE : Action.ABORT;
  }

  private long numberOf(
      final int type, final DirectBuffer source, final int index, final int length) {
    if (type == EventBuffer.MARK) {
      return source.getLong(index);
    }
    message.wrap(source, index, length);
    return message.number();
  }
}
