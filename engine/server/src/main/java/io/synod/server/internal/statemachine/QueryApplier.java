package io.synod.server.internal.statemachine;

import io.synod.codec.client.QueryConsistency;
import io.synod.net.protocol.BufferBudget;
import io.synod.paxos.Replica;
import java.util.ArrayDeque;
import java.util.function.BooleanSupplier;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.NanoClock;

/**
 * Runs queries against the local state machine, without writing to the log. A linearizable query
 * waits until a quorum has confirmed the leader and this node has applied the read index (Ongaro's
 * thesis, section 6.4). A leader that holds a lease skips that confirmation for lease queries.
 *
 * <p>A query that names an instance waits like a linearizable one, but only until this node has
 * applied that instance. If its round ends first, the cluster has not reached the instance, so the
 * node needs no deadline for it.
 *
 * <p>Each client has its own bounded queues, and the clients take turns. A client therefore waits
 * for a few slow queries of each other client at most, and never for a backlog.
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

  /** Asks the application's throttle and authoriser about a query. */
  @FunctionalInterface
  public interface Check {
    /** Returns the reason for rejecting the query, or null. */
    String rejectionOf(DirectBuffer query, int offset, int length);
  }

  /** The queries of one connection. */
  public static final class Client {
    final String principal;

    /** Null if the application allows every query. */
    Check check;

    private final long id;
    private final QueryQueue ready;

    /** Stale queries need no leader, so they must not wait behind these. */
    private final QueryQueue unconfirmed;

    /**
     * Creates a client without queries.
     *
     * @param id identifies the client to the sink.
     * @param budget is charged for the memory of its queues.
     */
    public Client(final long id, final String principal, final BufferBudget budget) {
      this.id = id;
      this.principal = principal;
      ready = new QueryQueue(this, budget);
      unconfirmed = new QueryQueue(this, budget);
    }

    /** Sets the check that precedes each query. */
    public void check(final Check value) {
      check = value;
    }

    /** Gives back the memory of empty queues. */
    public void trim() {
      ready.trim();
      unconfirmed.trim();
    }

    /** Drops the waiting queries, because their answers could not be sent. */
    public void clear() {
      ready.clear();
      unconfirmed.clear();
    }
  }

  /** Begins the rejection of a query whose lowest instance does not exist yet. */
  public static final String UNREACHED = "the cluster has not reached instance ";

  /** Bounds a duty cycle's queries even if no time seems to pass. */
  private static final int ANSWER_LIMIT = 1024;

  /** The most queries between two readings of the clock. */
  private static final int MAX_LAP = 8;

  private static final long NO_ROUND = 0;

  private final Sink sink;
  private final Replica replica;
  private final NanoClock clock;
  private final BooleanSupplier isStateBusy;
  private final int queryCapacity;
  private final QueryInvoker invoker;
  private final TimeSlices.Slice slice;

  /** The queues that may have queries. The first has the next turn. */
  private final ArrayDeque<QueryQueue> rotation = new ArrayDeque<>();

  private int maxQueryLength;
  private long replayedThrough;
  private long answered;
  private long rejected;
  private long answeredByLease;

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
    invoker = new QueryInvoker(applier);
    slice = applier.code().time().queries();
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

  /** Returns the number of queries that threw or were refused. */
  public long rejected() {
    return rejected;
  }

  /** Returns the number of queries answered under the leader's lease, without a round trip. */
  public long answeredByLease() {
    return answeredByLease;
  }

  /** Returns true if a query that names this instance need not wait for it. */
  public boolean hasApplied(final long instance) {
    return replica.status().appliedThrough() >= instance;
  }

  /**
   * Queues a copy of a query for {@link #doWork}.
   *
   * @param number the client's number for the query.
   * @param minInstance the instance that ends the wait of a linearizable query, or 0 for none.
   * @return false if the client's queue is full. The caller must offer the query again later.
   */
  public boolean offer(
      final Client client,
      final long number,
      final QueryConsistency kind,
      final long minInstance,
      final DirectBuffer buffer,
      final int offset,
      final int length) {
    if (length > maxQueryLength) {
      invoker.reject("max.command.length=" + maxQueryLength);
      send(client.id, number);
      return true;
    }
    // The state is current at this clock reading, which follows the query's arrival. The query sees
    // that state or a later one, so the lease may expire meanwhile.
    final boolean isLeased =
        kind == QueryConsistency.LEASE && replica.status().isReadByLease(clock.nanoTime());
    final boolean isReady = isLeased || kind == QueryConsistency.STALE;
    final QueryQueue queue = isReady ? client.ready : client.unconfirmed;
    if (!queue.hasRoomFor(length)) {
      return false;
    }
    queue.add(
        number, isReady ? NO_ROUND : replica.reads().join(), minInstance, buffer, offset, length);
    if (isLeased) {
      answeredByLease++;
    }
    list(queue);
    return true;
  }

  /** Returns true if queries may be waiting. */
  public boolean hasWaiting() {
    return !rotation.isEmpty();
  }

  /** Answers the queries that are ready, for one time slice, and returns their number. */
  public int doWork() {
    if (rotation.isEmpty() || !isReadable() || !slice.begin()) {
      return 0;
    }
    int count = 0;
    for (int turns = rotation.size(); turns > 0 && hasTimeAfter(count); turns--) {
      final QueryQueue queue = rotation.remove();
      if (mayAnswer(queue)) {
        count = giveTurn(queue, count);
      }
      queue.isListed = false;
      list(queue);
    }
    return count;
  }

  /** Answers a client's queries, and returns the new count of this duty cycle's answers. */
  private int giveTurn(final QueryQueue queue, final int earlier) {
    int count = earlier;
    slice.beginCall();
    // Reading the clock costs as much as a simple query, so it is read less often as more pass.
    for (int lap = 1; hasTimeAfter(count) && mayAnswer(queue); lap = Math.min(2 * lap, MAX_LAP)) {
      final int end = count + lap;
      while (count < end && mayAnswer(queue) && tryAnswer(queue)) {
        count++;
      }
      slice.endCall();
    }
    return count;
  }

  private boolean hasTimeAfter(final int count) {
    return count < ANSWER_LIMIT && slice.mayCall();
  }

  private boolean mayAnswer(final QueryQueue queue) {
    return !queue.isEmpty() && isRecentEnough(queue) && sink.hasCapacity(queue.client.id);
  }

  private boolean isRecentEnough(final QueryQueue queue) {
    return queue.round() <= replica.reads().readable()
        || (queue.minInstance() > 0 && hasApplied(queue.minInstance()));
  }

  /** Returns false if the query has passed its check, which has used up the time slice. */
  private boolean tryAnswer(final QueryQueue queue) {
    final String rejection =
        hasApplied(queue.minInstance()) ? queue.checkFirst() : unreached(queue);
    if (rejection != null) {
      invoker.reject(rejection);
    } else if (!slice.mayCall()) {
      return false;
    } else {
      queue.runFirst(invoker, replica.status().appliedThrough());
    }
    send(queue.client.id, queue.removeFirst());
    return true;
  }

  private String unreached(final QueryQueue queue) {
    return UNREACHED
        + queue.minInstance()
        + ", but only "
        + replica.status().appliedThrough()
        + "; name the instance of a reply from this cluster";
  }

  private boolean isReadable() {
    return !isStateBusy.getAsBoolean() && replica.status().appliedThrough() >= replayedThrough;
  }

  private void list(final QueryQueue queue) {
    if (!queue.isListed && !queue.isEmpty()) {
      queue.isListed = true;
      rotation.add(queue);
    }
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
}
