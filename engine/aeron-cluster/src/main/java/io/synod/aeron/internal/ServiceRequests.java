package io.synod.aeron.internal;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

import io.synod.aeron.internal.RequestList.Kind;
import io.synod.api.SnapshotInput;
import io.synod.api.SnapshotOutput;
import java.util.Comparator;
import java.util.List;
import org.agrona.DirectBuffer;
import org.agrona.collections.Long2LongHashMap;

/**
 * Carries a service's timers, closed sessions and messages to itself through the log.
 *
 * <p>A service may make these requests only while it leads, so they cannot take effect at once. As
 * in Aeron Cluster, every node queues the requests of its own service, and those of the leader
 * count. The leader appends them in groups, each of which covers all callbacks through a log
 * position. When a group is applied, every node drops its own requests through that position. A new
 * leader appends the rest, so a request that all nodes make takes effect exactly once.
 *
 * <p>A group is split into numbered parts, and takes effect only when it is complete. A deposed
 * leader's parts can reach the log late or with gaps, so one that is out of turn or of another
 * ballot is ignored.
 *
 * <p>A timer whose deadline has passed is only due. The leader fires it behind its queued requests,
 * which may cancel it.
 */
public final class ServiceRequests {
  static final int NUMBER_OFFSET = 0;

  static final int BALLOT_OFFSET = 8;

  /** The log position that the group covers, or {@link #CONTINUED} in all parts but the last. */
  static final int THROUGH_OFFSET = 16;

  static final int HEADER_LENGTH = 24;
  static final long CONTINUED = -1;

  /** The log position of a term's first part, which has only {@link Kind#NEW_TERM}. */
  static final long STARTS_TERM = -2;

  private static final long NOT_DUE = -1;

  /** The only field that may differ between the nodes. */
  final RequestList pending = new RequestList();

  private final RequestList group = new RequestList();

  /** The due timers, each with a number that orders them. */
  private final Long2LongHashMap due = new Long2LongHashMap(NOT_DUE);

  private final DigestCheck digests;
  private long dueCount;
  private long partCount;
  private long ballot;

  ServiceRequests(final DigestCheck digests) {
    this.digests = digests;
  }

  /**
   * Takes a part from the log.
   *
   * @return the group that the part completes, or null. The caller must empty it.
   */
  public RequestList accept(final DirectBuffer part, final int offset, final int length) {
    final long number = part.getLong(offset + NUMBER_OFFSET, LITTLE_ENDIAN);
    final long ofBallot = part.getLong(offset + BALLOT_OFFSET, LITTLE_ENDIAN);
    final long through = part.getLong(offset + THROUGH_OFFSET, LITTLE_ENDIAN);
    if (number != partCount + 1 || (through != STARTS_TERM && ofBallot != ballot)) {
      return null;
    }
    if (through == STARTS_TERM) {
      group.clear();
    }
    partCount = number;
    ballot = ofBallot;
    group.addBytes(part, offset + HEADER_LENGTH, length - HEADER_LENGTH);
    if (through == CONTINUED) {
      return null;
    }
    checkDigests();
    dropBefore(through + 1);
    return group;
  }

  /**
   * Queues the requests in the payload of a group's first entry, for the first leader to append.
   */
  public void inherit(final RequestList entries) {
    final long first = entries.head();
    pending.addBytes(entries.buffer(), entries.payloadOffset(first), entries.payloadLength(first));
  }

  /** Notes that a timer's deadline has passed. */
  public void addDue(final long timerId) {
    due.put(timerId, dueCount++);
  }

  /** Returns true if the timer was due, which it then is no longer. */
  public boolean removeDue(final long timerId) {
    return due.remove(timerId) != NOT_DUE;
  }

  /** Returns the due timers, the oldest first. */
  List<Long> dueTimers() {
    return due.keySet().stream().sorted(Comparator.comparing(due::get)).toList();
  }

  long partCount() {
    return partCount;
  }

  void save(final SnapshotOutput output) {
    output.writeLong(partCount);
    output.writeLong(ballot);
    pending.save(output);
    group.save(output);
    output.writeInt(due.size());
    dueTimers().forEach(output::writeLong);
  }

  void load(final SnapshotInput input) {
    partCount = input.readLong();
    ballot = input.readLong();
    pending.load(input);
    group.load(input);
    due.clear();
    for (int left = input.readInt(); left > 0; left--) {
      addDue(input.readLong());
    }
  }

  private void checkDigests() {
    for (long at = group.head(); at < group.tail(); at = group.next(at)) {
      if (group.kind(at) == Kind.DIGEST) {
        dropBefore(group.logPosition(at));
        digests.onDigest(group.logPosition(at), group.id(at), group.value(at), pending);
      } else if (group.kind(at) == Kind.NEW_TERM) {
        digests.onNewTerm(group.logPosition(at));
      }
    }
  }

  private void dropBefore(final long logPosition) {
    while (!pending.isEmpty() && pending.logPosition(pending.head()) < logPosition) {
      pending.removeFirst();
    }
  }
}
