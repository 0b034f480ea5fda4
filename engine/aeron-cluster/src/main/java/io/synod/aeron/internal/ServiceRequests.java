package io.synod.aeron.internal;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

import io.synod.api.LocalNode;
import io.synod.api.SnapshotInput;
import io.synod.api.SnapshotOutput;
import java.util.function.LongConsumer;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;
import org.agrona.collections.Long2LongCounterMap;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Carries a service's timers, closed sessions and messages to itself through the log.
 *
 * <p>A service may make these requests only while it leads, so they cannot take effect at once. As
 * in Aeron Cluster, every node queues the requests of its own service, and those of the leader
 * count. When a request is applied, every node drops its own requests up to the same point of the
 * log. A new leader appends the rest, so a request that all nodes make takes effect exactly once.
 *
 * <p>A leader starts with a {@link Kind#NEW_TERM}, and numbers what it appends. A deposed leader's
 * requests can reach the log late or with gaps, so one that is out of turn or of another term is
 * ignored.
 */
public final class ServiceRequests {
  /** The kinds of request. The log has their ordinals, so new kinds go at the end. */
  public enum Kind {
    /** The id is the leader's longest message, and the value its time unit in nanoseconds. */
    NEW_TERM,
    /** The id is the correlation id, and the value is the deadline in the service's time unit. */
    SCHEDULE_TIMER,
    CANCEL_TIMER,
    /** Delivers a timer that has expired. */
    FIRE_TIMER,
    CLOSE_SESSION,
    /** Ends a session that was imported from Aeron Cluster, and has no client. */
    EXPIRE_SESSION,
    /** The payload is a message from the service to itself. */
    MESSAGE,
    /** The id is the number of messages to clients since the last digest, the value their hash. */
    DIGEST
  }

  // The leader fills in these fields when it appends a request.
  private static final int NUMBER_OFFSET = 0;

  /** The number that the term's first request has. With the leader's id, it identifies the term. */
  private static final int TERM_OFFSET = 8;

  private static final int LEADER_OFFSET = 16;

  /** Whether the request is the last one of its callback. */
  private static final int IS_LAST_OFFSET = 20;

  /** The log position of the callback. The request's content starts here. */
  private static final int POSITION_OFFSET = 21;

  private static final int KIND_OFFSET = 29;
  private static final int ID_OFFSET = 32;
  private static final int VALUE_OFFSET = 40;

  /** The length in bytes of a request without its payload. */
  public static final int HEADER_LENGTH = 48;

  private static final Kind[] KINDS = Kind.values();

  private final MessageQueue pending = new MessageQueue();
  private final Long2LongCounterMap pendingByTimer = new Long2LongCounterMap(0);
  private final UnsafeBuffer newTerm = new UnsafeBuffer(new byte[HEADER_LENGTH]);
  private LongConsumer mismatches = position -> {};
  private long appliedCount;
  private long appliedTerm;
  private int appliedLeaderId;

  // Only the leader uses these. They are not saved, and survive the load of its own snapshot.
  private long ownTerm;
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
    final int at = pending.add(HEADER_LENGTH);
    encode(pending.buffer(), at, position, kind, id, value);
    countTimer(at, 1);
  }

  /** Queues a copy of a message for the callback at a log position. */
  void addMessage(
      final long position, final DirectBuffer buffer, final int offset, final int length) {
    final int at = pending.add(HEADER_LENGTH + length);
    encode(pending.buffer(), at, position, Kind.MESSAGE, 0, 0);
    pending.buffer().putBytes(at + HEADER_LENGTH, buffer, offset, length);
  }

  /** Returns true if the service has scheduled or cancelled a timer, and the log lacks that. */
  boolean isChanging(final long timerId) {
    return pendingByTimer.containsKey(timerId);
  }

  /** Starts again with a new term and all pending requests. The node has applied the whole log. */
  public void onLeading(final LocalNode leader, final long timeUnitNs) {
    encode(newTerm, 0, 0, Kind.NEW_TERM, leader.maxMessageLength() - HEADER_LENGTH, timeUnitNs);
    appendedCount = appliedCount;
    ownTerm = appliedCount + 1;
    appendedThrough = pending.head();
  }

  /**
   * Appends as many requests to the log as the leader takes, and returns their number.
   *
   * @throws IllegalArgumentException while the next message exceeds a limit that was lowered.
   */
  public int appendTo(final LocalNode leader) {
    final long before = appendedCount;
    if (appendedCount < ownTerm && !append(leader, newTerm, 0, HEADER_LENGTH, false)) {
      return 0;
    }
    appendedThrough = Math.max(appendedThrough, pending.head());
    while (appendedThrough < pending.tail()) {
      final long at = appendedThrough;
      final long next = pending.next(at);
      final boolean isLast = next == pending.tail() || positionOf(next) != positionOf(at);
      if (!append(leader, pending.buffer(), pending.offset(at), pending.length(at), isLast)) {
        break;
      }
      appendedThrough = next;
    }
    return (int) (appendedCount - before);
  }

  /** Takes a request from the log, and returns false if it must be ignored. */
  public boolean accept(final DirectBuffer request, final int offset, final int length) {
    if (request.getLong(offset + NUMBER_OFFSET, LITTLE_ENDIAN) != appliedCount + 1) {
      return false;
    }
    final long term = request.getLong(offset + TERM_OFFSET, LITTLE_ENDIAN);
    if (kind(request, offset) == Kind.NEW_TERM) {
      appliedTerm = term;
      appliedLeaderId = leaderId(request, offset);
    } else if (term == appliedTerm && leaderId(request, offset) == appliedLeaderId) {
      dropThrough(request, offset, length);
    } else {
      return false;
    }
    appliedCount++;
    return true;
  }

  public static Kind kind(final DirectBuffer request, final int offset) {
    return KINDS[request.getByte(offset + KIND_OFFSET)];
  }

  public static int leaderId(final DirectBuffer request, final int offset) {
    return request.getInt(offset + LEADER_OFFSET, LITTLE_ENDIAN);
  }

  public static long id(final DirectBuffer request, final int offset) {
    return request.getLong(offset + ID_OFFSET, LITTLE_ENDIAN);
  }

  public static long value(final DirectBuffer request, final int offset) {
    return request.getLong(offset + VALUE_OFFSET, LITTLE_ENDIAN);
  }

  void save(final SnapshotOutput output) {
    output.writeLong(appliedCount);
    output.writeLong(appliedTerm);
    output.writeInt(appliedLeaderId);
    pending.save(output);
  }

  void load(final SnapshotInput input) {
    appliedCount = input.readLong();
    appliedTerm = input.readLong();
    appliedLeaderId = input.readInt();
    pending.load(input);
    pendingByTimer.clear();
    for (long at = pending.head(); at < pending.tail(); at = pending.next(at)) {
      countTimer(pending.offset(at), 1);
    }
  }

  /**
   * Drops the requests of earlier callbacks. Within one callback, the leader may have made other
   * requests than this node, so they are matched by their content until the leader's last one.
   */
  private void dropThrough(final DirectBuffer request, final int offset, final int length) {
    final long position = request.getLong(offset + POSITION_OFFSET, LITTLE_ENDIAN);
    while (pending.head() < pending.tail() && positionOf(pending.head()) < position) {
      dropFirst();
    }
    final boolean isLast = request.getByte(offset + IS_LAST_OFFSET) != 0;
    long end = pending.head();
    for (long at = end; at < pending.tail() && positionOf(at) == position; at = pending.next(at)) {
      final boolean isSame = isSame(at, request, offset, length);
      end = isSame || isLast ? pending.next(at) : end;
      if (isSame && !isLast) {
        break;
      }
    }
    while (pending.head() < end) {
      dropFirst();
    }
  }

  /** Compares a pending request with the leader's. Two digests are the same, but may mismatch. */
  private boolean isSame(
      final long own, final DirectBuffer request, final int offset, final int length) {
    final DirectBuffer buffer = pending.buffer();
    final int at = pending.offset(own);
    if (kind(buffer, at) == Kind.DIGEST && kind(request, offset) == Kind.DIGEST) {
      if (id(buffer, at) == id(request, offset) && value(buffer, at) != value(request, offset)) {
        mismatches.accept(positionOf(own));
      }
      return true;
    }
    boolean isSame = pending.length(own) == length;
    for (int i = POSITION_OFFSET; isSame && i < length; i++) {
      isSame = buffer.getByte(at + i) == request.getByte(offset + i);
    }
    return isSame;
  }

  private void dropFirst() {
    countTimer(pending.offset(pending.head()), -1);
    pending.removeFirst();
  }

  private void countTimer(final int at, final int change) {
    final Kind kind = kind(pending.buffer(), at);
    if (kind == Kind.SCHEDULE_TIMER || kind == Kind.CANCEL_TIMER) {
      pendingByTimer.addAndGet(id(pending.buffer(), at), change);
    }
  }

  private long positionOf(final long own) {
    return pending.buffer().getLong(pending.offset(own) + POSITION_OFFSET, LITTLE_ENDIAN);
  }

  private boolean append(
      final LocalNode leader,
      final MutableDirectBuffer request,
      final int at,
      final int length,
      final boolean isLast) {
    request.putLong(at + NUMBER_OFFSET, appendedCount + 1, LITTLE_ENDIAN);
    request.putLong(at + TERM_OFFSET, ownTerm, LITTLE_ENDIAN);
    request.putInt(at + LEADER_OFFSET, leader.nodeId(), LITTLE_ENDIAN);
    request.putByte(at + IS_LAST_OFFSET, (byte) (isLast ? 1 : 0));
    final boolean isAppended = leader.append(request, at, length);
    appendedCount += isAppended ? 1 : 0;
    return isAppended;
  }

  private static void encode(
      final MutableDirectBuffer to,
      final int at,
      final long position,
      final Kind kind,
      final long id,
      final long value) {
    to.setMemory(at, HEADER_LENGTH, (byte) 0);
    to.putLong(at + POSITION_OFFSET, position, LITTLE_ENDIAN);
    to.putByte(at + KIND_OFFSET, (byte) kind.ordinal());
    to.putLong(at + ID_OFFSET, id, LITTLE_ENDIAN);
    to.putLong(at + VALUE_OFFSET, value, LITTLE_ENDIAN);
  }
}
