package io.synod.server.internal.replica.rsm;

import io.synod.api.StateMachine;
import io.synod.codec.client.QueryConsistency;
import io.synod.paxos.Replica;
import java.util.ArrayDeque;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.agrona.BitUtil;
import org.agrona.BufferUtil;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.ControlledMessageHandler;
import org.agrona.concurrent.NanoClock;
import org.agrona.concurrent.UnsafeBuffer;
import org.agrona.concurrent.ringbuffer.OneToOneRingBuffer;
import org.agrona.concurrent.ringbuffer.RingBufferDescriptor;

/**
 * Runs queries against the local state machine, without writing to the log. A linearizable query
 * waits until a quorum has confirmed the leader and this node has applied the read index (Ongaro's
 * thesis, section 6.4). A leader that holds a lease skips that confirmation for lease queries.
 *
 * <p>Waiting queries are kept in a bounded FIFO queue, which back-pressures clients when it is
 * full. Stale queries need no confirmation and have a separate queue.
 */
public final class QueryApplier {
  /** Receives the results of queries. */
  @FunctionalInterface
  public interface Sink {
    /** Returns false if the client has a backlog of unsent replies, so its queries should wait. */
    default boolean hasCapacity(final long clientId) {
      return true;
    }

    /**
     * Receives the result or the rejection of a query.
     *
     * @param isAnswered false if the query was rejected. The buffer then holds the reason.
     * @param instance the last instance that the result reflects.
     * @param answer the result at offset 0. It is valid only during the call.
     */
    void onAnswer(
        long clientId,
        long number,
        boolean isAnswered,
        long instance,
        DirectBuffer answer,
        int length);
  }

  private static final int MAX_QUERIES_PER_CLOCK_READ = 8;
  private static final int WAITING = 1;
  private static final int ANSWER_LIMIT = 1024;

  /** Bounds the time spent on queries, during which heartbeats and all commands must wait. */
  private static final long TIME_SLICE_NS = TimeUnit.MICROSECONDS.toNanos(100);

  /** An Agrona ring buffer accepts messages of up to an eighth of its capacity. */
  private static final int MESSAGES_PER_RING = 8;

  private static final int MIN_RING_LENGTH = 1 << 16;
  private static final int CLIENT_ID_OFFSET = 0;
  private static final int NUMBER_OFFSET = Long.BYTES;
  private static final int ROUND_OFFSET = 2 * Long.BYTES;
  private static final int PAYLOAD_OFFSET = 3 * Long.BYTES;
  private static final long NO_ROUND = 0;

  private final Sink sink;
  private final Replica replica;
  private final NanoClock clock;
  private final BooleanSupplier isStateBusy;
  private final int queryCapacity;
  private final QueryInvoker invoker;
  private final ControlledMessageHandler waitingHandler = this::onWaiting;
  private int maxQueryLength;
  private OneToOneRingBuffer waiting;

  /** Stale queries need no leader, so they must not wait behind unconfirmed queries. */
  private OneToOneRingBuffer waitingStale;

  /**
   * The principal of each query in the corresponding ring, in the same order. It is captured when
   * the query arrives, because the connection may close or authenticate again while the query
   * waits.
   */
  private final ArrayDeque<String> principals = new ArrayDeque<>();

  private final ArrayDeque<String> stalePrincipals = new ArrayDeque<>();

  private long replayedThrough;
  private long answered;
  private long rejected;
  private long answeredByLease;
  private long sliceStartNs;
  private int queriesInSlice;
  private int nextClockCheck;
  private boolean isSliceOver;

  /**
   * Creates an applier with no waiting queries.
   *
   * @param applier supplies the cluster time.
   * @param replica decides when the state may be read.
   * @param clock the same monotonic clock that the replica is given.
   * @param isStateBusy tells whether a snapshot or an unchecked replay keeps the state from being
   *     read.
   * @param maxQueryLength the maximum length of a query in bytes.
   */
  public QueryApplier(
      final StateMachine stateMachine,
      final Sink sink,
      final CommandApplier applier,
      final Replica replica,
      final NanoClock clock,
      final BooleanSupplier isStateBusy,
      final int maxQueryLength) {
    this.sink = sink;
    this.replica = replica;
    this.clock = clock;
    this.isStateBusy = isStateBusy;
    this.maxQueryLength = maxQueryLength;
    queryCapacity = maxQueryLength;
    invoker = new QueryInvoker(stateMachine, applier);
  }

  /** Sets the agreed limit on queries, in bytes. It cannot exceed the constructor's limit. */
  public void maxQueryLength(final int length) {
    maxQueryLength = Math.min(length, queryCapacity);
  }

  /**
   * Call this method after the replica has started. No query is answered until the instances that
   * were known to be chosen at this point have been replayed.
   */
  public void start() {
    replayedThrough = replica.status().chosenThrough();
  }

  public long answered() {
    return answered;
  }

  /** Returns the number of queries that threw, were too long or were not authorised. */
  public long rejected() {
    return rejected;
  }

  /** Returns the number of queries answered under the leader's lease, without a round trip. */
  public long answeredByLease() {
    return answeredByLease;
  }

  /** Starts a new time slice for queries. See {@link #isSliceOver}. */
  public void beginSlice() {
    queriesInSlice = 0;
    nextClockCheck = 1;
    isSliceOver = false;
  }

  /**
   * Returns true if the time slice is used up, so further queries must wait for the next one. Call
   * this method before each query. Most queries are short, so it reads the clock only before the
   * first, second and fourth query, and before every eighth.
   */
  public boolean isSliceOver() {
    if (!isSliceOver && ++queriesInSlice == nextClockCheck) {
      final long nowNs = clock.nanoTime();
      sliceStartNs = queriesInSlice == 1 ? nowNs : sliceStartNs;
      isSliceOver = nowNs - sliceStartNs > TIME_SLICE_NS;
      nextClockCheck += Math.min(nextClockCheck, MAX_QUERIES_PER_CLOCK_READ);
    }
    return isSliceOver;
  }

  /**
   * Answers a query at once if it need not wait, and otherwise queues a copy of it.
   *
   * @param clientId identifies the client to the sink.
   * @param principal the authenticated name of the client.
   * @param number the client's number for the query.
   * @return false if the queue is full. The caller must offer the query again later.
   */
  public boolean offer(
      final long clientId,
      final String principal,
      final long number,
      final QueryConsistency kind,
      final DirectBuffer buffer,
      final int offset,
      final int length) {
    if (length > maxQueryLength) {
      reject(clientId, number, "max.command.length=" + maxQueryLength);
      return true;
    }
    if (kind != QueryConsistency.LINEARIZABLE && isReadable()) {
      if (kind == QueryConsistency.STALE) {
        execute(principal, buffer, offset, length);
        send(clientId, number);
        return true;
      }
      // The read takes effect at this clock reading, which follows the query's arrival. The state
      // cannot change during the query, so the lease may expire meanwhile.
      if (replica.status().isReadByLease(clock.nanoTime())) {
        answeredByLease++;
        execute(principal, buffer, offset, length);
        send(clientId, number);
        return true;
      }
    }
    return enqueue(clientId, principal, number, kind, buffer, offset, length);
  }

  /** Rejects a query without calling the state machine. */
  public void reject(final long clientId, final long number, final String reason) {
    invoker.reject(reason);
    send(clientId, number);
  }

  /** Returns true if linearizable or lease queries are queued. */
  public boolean hasWaiting() {
    return !principals.isEmpty();
  }

  /** Answers the queued queries that are ready, and returns the work count. */
  public int doWork() {
    return answer(waitingStale, stalePrincipals.size()) + answer(waiting, principals.size());
  }

  private int answer(final OneToOneRingBuffer ring, final int queued) {
    if (queued == 0 || !isReadable()) {
      return 0;
    }
    beginSlice();
    final long sentBefore = answered + rejected;
    final int read = ring.controlledRead(waitingHandler, Math.min(queued, ANSWER_LIMIT));
    // A whole pass that only requeues is no work, or one slow client would keep the node busy.
    return read < queued ? read : (int) (answered + rejected - sentBefore);
  }

  private boolean isReadable() {
    return !isStateBusy.getAsBoolean() && replica.status().appliedThrough() >= replayedThrough;
  }

  private boolean enqueue(
      final long clientId,
      final String principal,
      final long number,
      final QueryConsistency kind,
      final DirectBuffer buffer,
      final int offset,
      final int length) {
    final boolean isStale = kind == QueryConsistency.STALE;
    final OneToOneRingBuffer ring = isStale ? waitingStale() : waiting();
    final int index = ring.tryClaim(WAITING, PAYLOAD_OFFSET + length);
    if (index < 0) {
      return false;
    }
    final var entry = ring.buffer();
    entry.putLong(index + CLIENT_ID_OFFSET, clientId);
    entry.putLong(index + NUMBER_OFFSET, number);
    entry.putLong(index + ROUND_OFFSET, isStale ? NO_ROUND : replica.reads().join());
    entry.putBytes(index + PAYLOAD_OFFSET, buffer, offset, length);
    ring.commit(index);
    (isStale ? stalePrincipals : principals).addLast(principal);
    return true;
  }

  private OneToOneRingBuffer waiting() {
    waiting = waiting == null ? ring(PAYLOAD_OFFSET + queryCapacity) : waiting;
    return waiting;
  }

  private OneToOneRingBuffer waitingStale() {
    waitingStale = waitingStale == null ? ring(PAYLOAD_OFFSET + queryCapacity) : waitingStale;
    return waitingStale;
  }

  private ControlledMessageHandler.Action onWaiting(
      final int type, final MutableDirectBuffer buffer, final int index, final int length) {
    if (buffer.getLong(index + ROUND_OFFSET) > replica.reads().readable() || isSliceOver()) {
      return ControlledMessageHandler.Action.ABORT;
    }
    final long clientId = buffer.getLong(index + CLIENT_ID_OFFSET);
    final boolean isStale = buffer.getLong(index + ROUND_OFFSET) == NO_ROUND;
    final ArrayDeque<String> ringPrincipals = isStale ? stalePrincipals : principals;
    final String principal = ringPrincipals.removeFirst();
    if (sink.hasCapacity(clientId) || !requeue(buffer, index, length)) {
      execute(principal, buffer, index + PAYLOAD_OFFSET, length - PAYLOAD_OFFSET);
      send(clientId, buffer.getLong(index + NUMBER_OFFSET));
    } else {
      ringPrincipals.addLast(principal);
    }
    return ControlledMessageHandler.Action.CONTINUE;
  }

  /** Moves a query to the back of its queue, so that a slow client does not delay the others. */
  private boolean requeue(final MutableDirectBuffer buffer, final int index, final int length) {
    final OneToOneRingBuffer ring =
        buffer.getLong(index + ROUND_OFFSET) == NO_ROUND ? waitingStale : waiting;
    return ring.write(WAITING, buffer, index, length);
  }

  private void execute(
      final String principal, final DirectBuffer buffer, final int offset, final int length) {
    invoker.invoke(principal, replica.status().appliedThrough(), buffer, offset, length);
  }

  private void send(final long clientId, final long number) {
    if (!invoker.isRejected()) {
      answered++;
    } else {
      rejected++;
    }
    sink.onAnswer(
        clientId,
        number,
        !invoker.isRejected(),
        replica.status().appliedThrough(),
        invoker.buffer(),
        invoker.length());
  }

  private static OneToOneRingBuffer ring(final int maxMessageLength) {
    final int length =
        Math.max(
            MIN_RING_LENGTH,
            MESSAGES_PER_RING * BitUtil.findNextPositivePowerOfTwo(maxMessageLength));
    return new OneToOneRingBuffer(
        new UnsafeBuffer(
            BufferUtil.allocateDirectAligned(
                length + RingBufferDescriptor.TRAILER_LENGTH, Long.BYTES)));
  }
}
