package io.synod.aeron.internal;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

import io.synod.api.LocalNode;
import io.synod.api.SnapshotInput;
import io.synod.api.SnapshotOutput;
import java.util.function.LongConsumer;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Carries a service's timers, closed sessions and messages to itself through the log.
 *
 * <p>A service may make these requests only while it leads, so they cannot take effect at once. As
 * in Aeron Cluster, every node queues the requests of its own service, and those of the leader
 * count. When a request is applied, every node drops its own requests up to the same point of the
 * log. A new leader appends the rest, so a request that all nodes make takes effect exactly once.
 *
 * <p>The leader numbers what it appends. A request that is out of turn comes from a deposed leader,
 * and is ignored.
 */
public final class ServiceRequests {
  /** The kinds of request. The log has their ordinals, so new kinds go at the end. */
  public enum Kind {
    /** The id is the new leader's, and the value is its time unit in nanoseconds. */
    NEW_TERM,
    /** The id is the correlation id, and the value is the deadline in the service's time unit. */
    SCHEDULE_TIMER,
    CANCEL_TIMER,
    CLOSE_SESSION,
    /** Ends a session that was imported from Aeron Cluster, and has no client. */
    EXPIRE_SESSION,
    /** The payload is a message from the service to itself. */
    MESSAGE,
    /**
     * The id is the number of messages to clients since the last digest, and the value their hash.
     */
    DIGEST
  }

  private static final int NUMBER_OFFSET = 0;

  /** The log position of the callback that made the request, and its index within that callback. */
  private static final int POSITION_OFFSET = 8;

  private static final int INDEX_OFFSET = 16;
  private static final int KIND_OFFSET = 20;
  private static final int ID_OFFSET = 24;
  private static final int VALUE_OFFSET = 32;

  /** The length in bytes of a request without its payload. */
  public static final int HEADER_LENGTH = 40;

  private static final Kind[] KINDS = Kind.values();

  private final MessageQueue pending = new MessageQueue();
  private final UnsafeBuffer newTerm = new UnsafeBuffer(new byte[HEADER_LENGTH]);
  private long appliedCount;
  private long lastPosition;
  private int nextIndex;
  private LongConsumer mismatches = position -> {};

  // Only the leader uses these. They are not saved, and survive the load of its own snapshot.
  private boolean isTermDue;
  private long appendedCount;
  private long appendedThrough;

  /**
   * Sets the listener for the log positions at which this node has sent as many messages as the
   * leader, but other ones. A different number is no mismatch, because followers may stay silent.
   */
  public void onMismatch(final LongConsumer listener) {
    mismatches = listener;
  }

  /** Queues a request without a payload for the callback at a log position. */
  void add(final long position, final Kind kind, final long id, final long value) {
    add(position, kind, id, value, 0);
  }

  /** Queues a copy of a message for the callback at a log position. */
  void addMessage(
      final long position, final DirectBuffer buffer, final int offset, final int length) {
    final int at = add(position, Kind.MESSAGE, 0, 0, length);
    pending.buffer().putBytes(at + HEADER_LENGTH, buffer, offset, length);
  }

  /** Starts again with a new term and all pending requests. The node has applied the whole log. */
  public void onLeading(final int nodeId, final long timeUnitNs) {
    encode(newTerm, 0, Kind.NEW_TERM, nodeId, timeUnitNs);
    isTermDue = true;
    appendedCount = appliedCount;
    appendedThrough = pending.head();
  }

  /**
   * Appends as many requests to the log as the leader takes, and returns their number.
   *
   * @throws IllegalArgumentException if a message is too long for the log. It is then skipped.
   */
  public int appendTo(final LocalNode leader) {
    final long before = appendedCount;
    isTermDue = isTermDue && !append(leader, newTerm, 0, HEADER_LENGTH);
    appendedThrough = Math.max(appendedThrough, pending.head());
    while (!isTermDue && appendedThrough < pending.tail()) {
      final long at = appendedThrough;
      appendedThrough = pending.next(at);
      if (!append(leader, pending.buffer(), pending.offset(at), pending.length(at))) {
        appendedThrough = at;
        break;
      }
    }
    return (int) (appendedCount - before);
  }

  /** Takes a request from the log, and returns false if it must be ignored. */
  public boolean accept(final DirectBuffer request, final int offset) {
    if (request.getLong(offset + NUMBER_OFFSET, LITTLE_ENDIAN) != appliedCount + 1) {
      return false;
    }
    appliedCount++;
    for (; pending.head() < pending.tail(); pending.removeFirst()) {
      final DirectBuffer own = pending.buffer();
      final int at = pending.offset(pending.head());
      final long order = compare(own, at, request, offset);
      if (order > 0) {
        break;
      }
      if (order == 0
          && kind(own, at) == Kind.DIGEST
          && id(own, at) == id(request, offset)
          && value(own, at) != value(request, offset)) {
        mismatches.accept(own.getLong(at + POSITION_OFFSET, LITTLE_ENDIAN));
      }
    }
    return true;
  }

  public static Kind kind(final DirectBuffer request, final int offset) {
    return KINDS[request.getInt(offset + KIND_OFFSET, LITTLE_ENDIAN)];
  }

  public static long id(final DirectBuffer request, final int offset) {
    return request.getLong(offset + ID_OFFSET, LITTLE_ENDIAN);
  }

  public static long value(final DirectBuffer request, final int offset) {
    return request.getLong(offset + VALUE_OFFSET, LITTLE_ENDIAN);
  }

  void save(final SnapshotOutput output) {
    output.writeLong(appliedCount);
    pending.save(output);
  }

  void load(final SnapshotInput input) {
    appliedCount = input.readLong();
    pending.load(input);
    lastPosition = 0;
  }

  private int add(
      final long position, final Kind kind, final long id, final long value, final int length) {
    nextIndex = position == lastPosition ? nextIndex : 0;
    lastPosition = position;
    final int at = pending.add(HEADER_LENGTH + length);
    encode(pending.buffer(), at, kind, id, value);
    pending.buffer().putLong(at + POSITION_OFFSET, position, LITTLE_ENDIAN);
    pending.buffer().putInt(at + INDEX_OFFSET, nextIndex++, LITTLE_ENDIAN);
    return at;
  }

  private boolean append(
      final LocalNode leader, final MutableDirectBuffer request, final int at, final int length) {
    request.putLong(at + NUMBER_OFFSET, appendedCount + 1, LITTLE_ENDIAN);
    final boolean isAppended = leader.append(request, at, length);
    appendedCount += isAppended ? 1 : 0;
    return isAppended;
  }

  private static void encode(
      final MutableDirectBuffer to,
      final int at,
      final Kind kind,
      final long id,
      final long value) {
    to.putLong(at + NUMBER_OFFSET, 0);
    to.putInt(at + KIND_OFFSET, kind.ordinal(), LITTLE_ENDIAN);
    to.putLong(at + ID_OFFSET, id, LITTLE_ENDIAN);
    to.putLong(at + VALUE_OFFSET, value, LITTLE_ENDIAN);
  }

  private static long compare(
      final DirectBuffer one, final int at, final DirectBuffer other, final int otherAt) {
    final long distance =
        one.getLong(at + POSITION_OFFSET, LITTLE_ENDIAN)
            - other.getLong(otherAt + POSITION_OFFSET, LITTLE_ENDIAN);
    return distance != 0
        ? distance
        : one.getInt(at + INDEX_OFFSET, LITTLE_ENDIAN)
            - other.getInt(otherAt + INDEX_OFFSET, LITTLE_ENDIAN);
  }
}
