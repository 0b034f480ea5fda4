package io.synod.client.internal.core;

import io.synod.api.ReadConsistency;
import io.synod.client.QueryListener;
import io.synod.net.protocol.FrameChannel;
import java.util.Arrays;
import java.util.concurrent.TimeUnit;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.NanoClock;

/**
 * Numbers and buffers queries, and sends them on every new connection until they have a result or
 * time out. A query changes nothing, so two nodes may execute it. It may however be the reason why
 * a node was lost, so {@link #onNodeLost} keeps it from stopping one node after another.
 */
final class QueryStream extends Retransmitter {
  /** A query that has waited this long for an audible node may have hung that node. */
  private static final long SUSPECT_WAIT_NS = TimeUnit.SECONDS.toNanos(1);

  private static final String SUSPECT =
      "the query is not resent, because it may have stopped its node, which was lost after the"
          + " query had waited there for a second; read that node's log before you retry";
  private static final String LOST_TWICE =
      "the query is not resent, because it may have stopped its nodes: it was in flight on two"
          + " that were lost; read their logs before you retry";

  /** Keeps the difference of two deadlines from overflowing. */
  private static final long MAX_TIMEOUT_NS = Long.MAX_VALUE / 4;

  private static final class Query {
    ReadConsistency consistency;
    long minInstance;
    long deadlineNs;
    long sentNs;
    boolean hasLostNode;

    /** Why the query is given up before its deadline, or null. */
    String failure;
  }

  private final QueryListener listener;
  private final NanoClock clock;
  private final int maxInFlight;
  private final int maxBytes;

  /** Allocated by the first query, because many clients never send one. */
  private InFlightBuffer inFlight;

  private Query[] slots;

  /** No query times out before this time. */
  private long nextDeadlineNs;

  QueryStream(
      final ClientConfig config,
      final LeaderConnection connection,
      final IngressPublisher publisher,
      final QueryListener listener,
      final NanoClock clock) {
    super(connection, publisher);

    this.listener = listener;
    this.clock = clock;
    nextDeadlineNs = connection.polledNs();
    maxInFlight = config.maxInFlightCommands();
    maxBytes = config.maxInFlightBytes();
  }

  /** Buffers a query, and returns its number or an {@link OfferResult}. */
  long offer(
      final DirectBuffer buffer,
      final int offset,
      final int length,
      final ReadConsistency consistency,
      final long minInstance,
      final long timeoutNs) {
    if (!connection.isConnected()) {
      return OfferResult.NOT_CONNECTED;
    }
    if (inFlight == null) {
      inFlight = new InFlightBuffer(maxInFlight, maxBytes);
      slots = new Query[maxInFlight];
      Arrays.setAll(slots, i -> new Query());
      restart(inFlight);
    }
    if (!inFlight.hasCapacity(length)) {
      return OfferResult.WINDOW_FULL;
    }
    if (isBackPressured()) {
      return OfferResult.BACK_PRESSURED;
    }
    final Query query = query(inFlight.next());
    query.consistency = consistency;
    query.minInstance = minInstance;
    query.hasLostNode = false;
    query.failure = null;
    expireAt(query, clock.nanoTime() + Math.min(timeoutNs, MAX_TIMEOUT_NS));
    return inFlight.add(buffer, offset, length);
  }

  void cancel(final long number) {
    inFlight.complete(number);
  }

  /**
   * Gives up the queries that may be the reason why their node was lost.
   *
   * @param repliedNs when the node last replied to any request. It did not hang before then.
   * @param heardNs when the node was last audible.
   */
  void onNodeLost(final long repliedNs, final long heardNs) {
    if (inFlight == null) {
      return;
    }
    for (long number = inFlight.first(); number < nextToSend(); number++) {
      final Query query = query(number);
      if (Math.min(heardNs - query.sentNs, heardNs - repliedNs) >= SUSPECT_WAIT_NS) {
        giveUp(query, SUSPECT);
      } else if (query.hasLostNode) {
        giveUp(query, LOST_TWICE);
      }
      query.hasLostNode = true;
    }
  }

  /** Makes all queries count as unsent. */
  void rewind() {
    if (inFlight != null) {
      restart(inFlight);
    }
  }

  /** Returns true until {@link #expireNext} has found no further overdue query. */
  boolean mayBeOverdue() {
    return !isIdle() && connection.polledNs() - nextDeadlineNs >= 0;
  }

  /**
   * Times out one query that was overdue when the connection was last read, and returns false if
   * there is none. No query may be sent before this has returned false.
   */
  boolean expireNext() {
    final long nowNs = connection.polledNs();
    if (!mayBeOverdue()) {
      return false;
    }
    long remainingNs = MAX_TIMEOUT_NS;
    for (long number = inFlight.first(); number < inFlight.next(); number++) {
      if (inFlight.contains(number)) {
        remainingNs = Math.min(remainingNs, query(number).deadlineNs - nowNs);
        if (remainingNs <= 0) {
          inFlight.complete(number);
          listener.onTimeout(number, describeTimeout(query(number)));
          return true;
        }
      }
    }
    nextDeadlineNs = nowNs + remainingNs;
    return false;
  }

  void onResult(
      final long number,
      final boolean isAnswered,
      final long instance,
      final DirectBuffer buffer,
      final int offset,
      final int length) {
    if (inFlight == null || !inFlight.complete(number)) {
      return;
    }
    final long minInstance = query(number).minInstance;
    if (!isAnswered) {
      listener.onRejected(number, buffer.getStringWithoutLengthAscii(offset, length));
    } else if (instance < minInstance) {
      // Only a node of release 0.1 answers instead of rejecting the query itself.
      listener.onRejected(
          number,
          "the cluster has not reached instance "
              + minInstance
              + ", but only "
              + instance
              + "; name the instance of a reply from this cluster");
    } else {
      listener.onResult(number, instance, buffer, offset, length);
    }
  }

  /** All queries in a message have the same consistency and the same lowest instance. */
  @Override
  long limitBatch(final long first, final long end) {
    long limit = first + 1;
    while (limit < end
        && query(limit).consistency == query(first).consistency
        && query(limit).minInstance == query(first).minInstance) {
      limit++;
    }
    return limit;
  }

  @Override
  void publish(
      final FrameChannel channel,
      final long first,
      final long end,
      final int offset,
      final int length) {
    final long nowNs = clock.nanoTime();
    for (long number = first; number < end; number++) {
      query(number).sentNs = nowNs;
    }
    final Query head = query(first);
    publisher.queries(
        channel, first, head.consistency, head.minInstance, inFlight.buffer(), offset, length);
  }

  private void giveUp(final Query query, final String reason) {
    query.failure = reason;
    expireAt(query, connection.polledNs());
  }

  private void expireAt(final Query query, final long deadlineNs) {
    query.deadlineNs = deadlineNs;
    if (deadlineNs - nextDeadlineNs < 0) {
      nextDeadlineNs = deadlineNs;
    }
  }

  private String describeTimeout(final Query query) {
    if (query.failure != null) {
      return query.failure;
    }
    return connection.isConnected()
        ? "queryTimeoutMs has passed; the node could not confirm that it is up to date, or is busy"
        : "queryTimeoutMs has passed, and no node is connected: " + connection.problem();
  }

  private Query query(final long number) {
    return slots[(int) number & (maxInFlight - 1)];
  }
}
