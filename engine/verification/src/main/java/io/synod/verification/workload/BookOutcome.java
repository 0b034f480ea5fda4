package io.synod.verification.workload;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.List;

/** The reply of {@link OrderBookMachine} to a command that is not a valid query. */
public record BookOutcome(long orderId, int symbol, long restingQuantity, List<Event> events) {
  private static final int TEMPLATE_ID = 21;
  private static final int BLOCK_LENGTH = 36;
  private static final int EVENTS_OFFSET = BookCommand.HEADER_LENGTH + BLOCK_LENGTH + 4;
  private static final int EVENT_LENGTH = 26;

  /** The encoding omits further events. */
  private static final int MAX_EVENTS = 32;

  /** The kinds of event, which are encoded by their ordinals. */
  public enum Kind {
    NONE,
    ACCEPTED,
    TRADE,
    EXPIRED,
    REDUCED,
    REPLACED,
    CANCELLED,
    REJECTED
  }

  /** The reasons for a rejection, which are encoded by their ordinals. */
  public enum Reason {
    NONE,
    MALFORMED,
    UNKNOWN_SYMBOL,
    UNKNOWN_ORDER,
    DUPLICATE_ORDER,
    INVALID_ORDER_ID,
    INVALID_PRICE,
    INVALID_QUANTITY,
    ORDERS_FULL,
    LEVELS_FULL
  }

  /** A change of one order. A trade names the resting order. */
  public record Event(Kind kind, long orderId, long price, long quantity, Reason reason) {}

  /** Decodes a reply, or returns null if it is not an outcome. */
  public static BookOutcome decode(final byte[] reply) {
    final ByteBuffer in = ByteBuffer.wrap(reply).order(ByteOrder.LITTLE_ENDIAN);
    if (reply.length < EVENTS_OFFSET
        || in.getLong(0) != BookCommand.header(TEMPLATE_ID, BLOCK_LENGTH)) {
      return null;
    }
    final List<Event> events = new ArrayList<>();
    for (int at = EVENTS_OFFSET; at + EVENT_LENGTH <= reply.length; at += EVENT_LENGTH) {
      final Kind kind = constant(Kind.values(), reply[at + 24]);
      final Reason reason = constant(Reason.values(), reply[at + 25]);
      events.add(new Event(kind, in.getLong(at), in.getLong(at + 8), in.getLong(at + 16), reason));
    }
    return new BookOutcome(in.getLong(8), in.getInt(40), in.getLong(24), events);
  }

  public List<Event> trades() {
    return events.stream().filter(event -> event.kind == Kind.TRADE).toList();
  }

  /** Returns true if the command changed no book. */
  boolean isRejection() {
    return !events.isEmpty() && events.get(0).kind == Kind.REJECTED;
  }

  @SuppressWarnings("ByteBufferBackingArray") // BookCommand.allocate returns a whole array.
  byte[] encode() {
    final List<Event> listed = events.subList(0, Math.min(events.size(), MAX_EVENTS));
    final List<Event> trades = trades();
    final ByteBuffer out =
        BookCommand.allocate(TEMPLATE_ID, BLOCK_LENGTH, 4 + listed.size() * EVENT_LENGTH);
    out.putLong(orderId).putLong(trades.stream().mapToLong(Event::quantity).sum());
    out.putLong(restingQuantity).putInt(trades.size()).putInt(events.size()).putInt(symbol);
    out.putShort((short) EVENT_LENGTH).putShort((short) listed.size());
    for (final Event event : listed) {
      out.putLong(event.orderId).putLong(event.price).putLong(event.quantity);
      out.put((byte) event.kind.ordinal()).put((byte) event.reason.ordinal());
    }
    return out.array();
  }

  /** Tests decode corrupted replies, so an unknown value must not throw. */
  private static <E> E constant(final E[] values, final int ordinal) {
    return values[ordinal >= 0 && ordinal < values.length ? ordinal : 0];
  }
}
