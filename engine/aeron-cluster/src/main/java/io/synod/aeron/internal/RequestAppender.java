package io.synod.aeron.internal;

import static io.synod.aeron.internal.ServiceRequests.HEADER_LENGTH;
import static java.nio.ByteOrder.LITTLE_ENDIAN;

import io.synod.aeron.internal.RequestList.Kind;
import io.synod.api.LocalNode;
import java.util.concurrent.TimeUnit;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.collections.LongArrayList;

/** The leader's side of {@link ServiceRequests}, for one term. It has no replicated state. */
public final class RequestAppender {
  /** After this time without an event, the leader appends the digest of the unfinished second. */
  private static final long QUIET_NS = TimeUnit.SECONDS.toNanos(1);

  private final ContainerState state;
  private final LocalNode leader;
  private final RequestList group = new RequestList();
  private final LongArrayList timersToFire = new LongArrayList();
  private final ExpandableArrayBuffer part = new ExpandableArrayBuffer();
  private long nextNumber;

  /** The end of the pending requests that are in a group already. */
  private long groupedThrough;

  /** The log position that the group covers. */
  private long logPosition = ServiceRequests.STARTS_TERM;

  /** The start of the group's bytes that the log still lacks. */
  private long cursor;

  // The log position of the last event, and the time at which this class first saw it.
  private long lastPosition = -1;
  private long lastPositionNs;
  private boolean hasInterimDigest;

  /** Starts a term. The node must have applied the log of the earlier leaders. */
  public RequestAppender(final ContainerState state, final LocalNode leader) {
    this.state = state;
    this.leader = leader;
    nextNumber = state.requests.partCount() + 1;
    groupedThrough = state.requests.pending.head();
    timersToFire.addAll(state.requests.dueTimers());
    group.add(state.digests.dissent(), Kind.NEW_TERM, leader.nodeId(), state.timeUnit.toNanos(1));
  }

  /** Fires a timer with the next group. */
  public void onDue(final long timerId) {
    timersToFire.addLong(timerId);
  }

  /** Appends as many parts as the leader takes, and returns their number. */
  public int doWork(final long nowNs) {
    if (state.logPosition != lastPosition) {
      lastPosition = state.logPosition;
      lastPositionNs = nowNs;
      hasInterimDigest = false;
    }
    final boolean isQuiet = nowNs - lastPositionNs >= QUIET_NS;
    int count = 0;
    while ((cursor < group.tail() || startGroup(isQuiet && !hasInterimDigest)) && appendPart()) {
      count++;
    }
    return count;
  }

  private boolean startGroup(final boolean wantsDigest) {
    final RequestList pending = state.requests.pending;
    if (groupedThrough == pending.tail() && timersToFire.isEmpty() && !wantsDigest) {
      return false;
    }
    group.clear();
    logPosition = state.logPosition;
    group.addBytes(
        pending.buffer(), pending.index(groupedThrough), (int) (pending.tail() - groupedThrough));
    groupedThrough = pending.tail();
    for (int i = 0; i < timersToFire.size(); i++) {
      group.add(logPosition, Kind.FIRE_TIMER, timersToFire.getLong(i), 0);
    }
    timersToFire.clear();
    if (wantsDigest) {
      hasInterimDigest = true;
      state.digests.addInterimDigest(group);
    }
    return !group.isEmpty();
  }

  private boolean appendPart() {
    final int length =
        (int) Math.min(group.tail() - cursor, leader.maxMessageLength() - HEADER_LENGTH);
    final long through = cursor + length == group.tail() ? logPosition : ServiceRequests.CONTINUED;
    part.putLong(ServiceRequests.NUMBER_OFFSET, nextNumber, LITTLE_ENDIAN);
    part.putLong(ServiceRequests.BALLOT_OFFSET, leader.ballot(), LITTLE_ENDIAN);
    part.putLong(ServiceRequests.THROUGH_OFFSET, through, LITTLE_ENDIAN);
    part.putBytes(HEADER_LENGTH, group.buffer(), group.index(cursor), length);
    if (!leader.append(part, 0, HEADER_LENGTH + length)) {
      return false;
    }
    nextNumber++;
    cursor += length;
    return true;
  }
}
