package io.synod.aeron.internal;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;

/** A queue of requests. Each has the log position of the callback that made it. */
public final class RequestList extends MessageQueue {
  /** The kinds of request. The log has their ordinals, so new kinds go at the end. */
  public enum Kind {
    /**
     * The id is the new leader's, and the value is its time unit in nanoseconds. Its dissent stands
     * in place of the log position.
     */
    NEW_TERM,
    /** The id is the correlation id, and the value is the deadline in the service's time unit. */
    SCHEDULE_TIMER,
    CANCEL_TIMER,
    /** Delivers a timer, if it is still due. */
    FIRE_TIMER,
    CLOSE_SESSION,
    /** Ends a session that was imported from Aeron Cluster, and has no client. */
    EXPIRE_SESSION,
    /** The payload is a message from the service to itself. */
    MESSAGE,
    /** The id is the number of messages to clients since the last digest, the value their hash. */
    DIGEST,
    /** The payload is an event of an imported log, which ends at the request's log position. */
    RECORDED,
    /** The payload is the list of requests that were open at the end of an imported log. */
    INHERITED
  }

  private static final int LOG_POSITION_OFFSET = 0;
  private static final int KIND_OFFSET = 8;
  private static final int ID_OFFSET = 16;
  private static final int VALUE_OFFSET = 24;
  private static final int PAYLOAD_OFFSET = 32;
  private static final Kind[] KINDS = Kind.values();

  void add(final long logPosition, final Kind kind, final long id, final long value) {
    encode(add(PAYLOAD_OFFSET), logPosition, kind, id, value);
  }

  void add(
      final long logPosition,
      final Kind kind,
      final DirectBuffer message,
      final int offset,
      final int length) {
    final int at = add(PAYLOAD_OFFSET + length);
    encode(at, logPosition, kind, 0, 0);
    buffer().putBytes(at + PAYLOAD_OFFSET, message, offset, length);
  }

  long logPosition(final long request) {
    return field(request, LOG_POSITION_OFFSET);
  }

  public Kind kind(final long request) {
    return KINDS[(int) field(request, KIND_OFFSET)];
  }

  public long id(final long request) {
    return field(request, ID_OFFSET);
  }

  public long value(final long request) {
    return field(request, VALUE_OFFSET);
  }

  public int payloadOffset(final long request) {
    return offset(request) + PAYLOAD_OFFSET;
  }

  public int payloadLength(final long request) {
    return length(request) - PAYLOAD_OFFSET;
  }

  private long field(final long request, final int fieldOffset) {
    return buffer().getLong(offset(request) + fieldOffset, LITTLE_ENDIAN);
  }

  private void encode(
      final int at, final long logPosition, final Kind kind, final long id, final long value) {
    final MutableDirectBuffer buffer = buffer();
    buffer.putLong(at + LOG_POSITION_OFFSET, logPosition, LITTLE_ENDIAN);
    buffer.putLong(at + KIND_OFFSET, kind.ordinal(), LITTLE_ENDIAN);
    buffer.putLong(at + ID_OFFSET, id, LITTLE_ENDIAN);
    buffer.putLong(at + VALUE_OFFSET, value, LITTLE_ENDIAN);
  }
}
