package io.synod.client;

import io.synod.api.ReadConsistency;
import io.synod.client.internal.Request;
import io.synod.client.internal.RequestLoop;
import io.synod.client.internal.core.SessionToken;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.agrona.DirectBuffer;

/**
 * A thread-safe client that runs on its own thread. Any number of threads can send commands and
 * queries, and either get futures or block. The commands of one thread are applied exactly once, in
 * the order in which it sent them. The client finds the leader, and resends in-flight requests
 * after a failover. It stops when its session ends, unless {@link ClientContext#renewSession} is
 * set.
 *
 * <p>The client's thread completes the futures, and so runs their dependent stages. Move slow or
 * blocking stages to another thread, for example with {@link CompletableFuture#thenApplyAsync}. The
 * client's thread also calls the listeners of the {@link ClientContext}. The reply listener
 * receives only the outcomes that arrive after their future has timed out, and the query listener
 * is not used. If a listener throws its own exception, the client stops. The thread is a daemon
 * thread.
 *
 * <p>Requests that cannot be sent yet wait in a bounded queue, which holds at least {@link
 * ClientContext#maxInFlightCommands(int)} requests. If the queue is full, further requests fail
 * without delay.
 *
 * <p>Every method copies its buffer before it returns. Every timeout must be positive, and includes
 * the time in the queue. Each request allocates a few objects. For the lowest latency and no
 * garbage, use a {@link SynodClient}.
 */
public final class AsyncClient implements AutoCloseable {
  private final RequestLoop loop;

  private AsyncClient(final RequestLoop loop) {
    this.loop = loop;
  }

  /**
   * Creates a client and starts its thread, which connects to the leader in the background. Later
   * changes to the context have no effect on the client.
   *
   * @throws IllegalArgumentException if settings are invalid; the message lists all of them.
   */
  public static AsyncClient launch(final ClientContext context) {
    final RequestLoop loop =
        new RequestLoop(
            context.connector(),
            context.listeners(),
            context.onRenewal(),
            context.maxInFlightCommands(),
            context.idleStrategy());
    loop.start();
    return new AsyncClient(loop);
  }

  /**
   * Sends a command without blocking. Cancelling the future does not cancel the command.
   *
   * @return a future of the reply, which occupies its buffer from index 0 to the capacity. The
   *     future fails with the exceptions that {@link #call} describes.
   */
  public CompletableFuture<DirectBuffer> send(
      final DirectBuffer buffer, final int offset, final int length, final Duration timeout) {
    return loop.submit(Request.command(buffer, offset, length, timeout));
  }

  /**
   * Sends a command and waits for its reply. An interrupt does not end the wait.
   *
   * @return the reply, from index 0 to the buffer's capacity. The caller may keep it.
   * @throws NotSentException if the command was not sent, and so is never applied. The cause is a
   *     {@link SessionEndedException} if the session has ended.
   * @throws OutcomeUnknownException if the command may have been sent, but no reply arrived before
   *     the timeout expired or the client stopped.
   * @throws CommandFailedException if the state machine threw, so the command may be applied in
   *     part.
   * @throws ReplyEvictedException if the command has run, but its reply or its failure is lost.
   * @throws ReplyTooLongException if the command was applied, but its reply is too long to send.
   * @throws RejectedException if this client is not authorised to send the command.
   * @throws IllegalArgumentException if the command is too long.
   * @throws IllegalStateException if the client is read-only, or if called on the client's own
   *     thread.
   */
  public DirectBuffer call(
      final DirectBuffer buffer, final int offset, final int length, final Duration timeout) {
    return loop.await(Request.command(buffer, offset, length, timeout));
  }

  /**
   * Sends a query without blocking. A query is not written to the log.
   *
   * @return a future of the result. It fails with the exceptions that {@link #query} describes.
   */
  public CompletableFuture<QueryResult> queryAsync(
      final DirectBuffer buffer,
      final int offset,
      final int length,
      final ReadConsistency consistency,
      final Duration timeout) {
    return loop.submit(Request.query(buffer, offset, length, consistency, 0, timeout));
  }

  /**
   * Sends a query and waits for its result. An interrupt does not end the wait.
   *
   * @throws QueryTimeoutException if no result arrived in time, or the query may have stopped its
   *     node.
   * @throws RejectedException if the state machine rejects the query, or this client is not
   *     authorised to send it.
   * @throws IllegalStateException if called on the client's own thread.
   */
  public QueryResult query(
      final DirectBuffer buffer,
      final int offset,
      final int length,
      final ReadConsistency consistency,
      final Duration timeout) {
    return loop.await(Request.query(buffer, offset, length, consistency, 0, timeout));
  }

  /** Sends a query like {@link #staleQuery}, but without blocking. */
  public CompletableFuture<QueryResult> staleQueryAsync(
      final DirectBuffer buffer,
      final int offset,
      final int length,
      final long minInstance,
      final Duration timeout) {
    return loop.submit(
        Request.query(buffer, offset, length, ReadConsistency.STALE, minInstance, timeout));
  }

  /**
   * Like {@link #query} with {@link ReadConsistency#STALE}, but the node holds the query until it
   * has applied an instance.
   *
   * @param minInstance the lowest log instance that the result may reflect, such as {@link
   *     #lastReplyInstance} of the client that has written, or 0 for any.
   * @throws RejectedException also if the cluster has not reached that instance.
   * @throws IllegalArgumentException if the instance is negative.
   */
  public QueryResult staleQuery(
      final DirectBuffer buffer,
      final int offset,
      final int length,
      final long minInstance,
      final Duration timeout) {
    return loop.await(
        Request.query(buffer, offset, length, ReadConsistency.STALE, minInstance, timeout));
  }

  /**
   * Returns the highest log instance that a reply to one of this client's commands has named, or 0.
   * Pass it to {@link #staleQuery} of any client to read these writes. It does not cover a command
   * whose reply was evicted or too long.
   */
  public long lastReplyInstance() {
    return loop.lastReplyInstance();
  }

  /** Returns true if the leader, or any node for a read-only client, has admitted this client. */
  public boolean isConnected() {
    return loop.status().isConnected();
  }

  /** Returns true if a follower relays this client, because it cannot reach the leader. */
  public boolean isRelayed() {
    return loop.status().isRelayed();
  }

  /**
   * Returns the endpoints with which a new client would find the cluster, as an immutable list of
   * {@code host:port}. These are the configured ones until the cluster's members change.
   */
  public List<String> endpoints() {
    return loop.status().endpoints();
  }

  /**
   * Waits until the client {@linkplain #isConnected is connected}. Calling this method is optional,
   * because requests that are sent earlier wait in the queue.
   *
   * @return false if the timeout expires, the client is permanently rejected, or the thread is
   *     interrupted. {@link #connectionProblem} then describes why there is no connection.
   * @throws IllegalStateException if called on the client's own thread.
   */
  public boolean awaitConnected(final Duration timeout) {
    return loop.awaitConnected(timeout);
  }

  /** Describes the last connection failure, or returns an empty string while connected. */
  public String connectionProblem() {
    return loop.status().problem();
  }

  /**
   * Returns true if waiting will not help, because the cluster id, the protocol version or the
   * identity is wrong, or the client has stopped. {@link #connectionProblem} gives the reason.
   */
  public boolean isPermanentlyRejected() {
    return loop.status().isPermanentlyRejected();
  }

  /**
   * Returns the token with which another process can {@linkplain ClientContext#resume resume} this
   * session. Keep it secret.
   *
   * @throws IllegalStateException if the session is not open yet.
   */
  public String sessionToken() {
    return openSession().toString();
  }

  /**
   * Returns the sequence that the next command will get, from 1. After a session has been resumed,
   * all of the previous client's commands below this sequence have been applied.
   *
   * @throws IllegalStateException if the session is not open yet.
   */
  public long nextSequence() {
    openSession();
    return loop.nextSequence();
  }

  /**
   * Stops the client's thread and releases all resources, but keeps the session open so that
   * another client can {@linkplain ClientContext#resume resume} it. The session still expires if it
   * is not resumed within the cluster's {@code session.timeout.ms}.
   *
   * <p>This method does not wait for replies. Pending futures fail as described for {@link #close}.
   * The next client can recover the outcome of their commands with {@link
   * ClientContext#resumeFrom}. To leave nothing in flight, first wait for the last future.
   *
   * <p>A later {@code close} does nothing, so this method can be used in a try-with-resources
   * block. A second call returns the same token.
   *
   * @return the {@linkplain #sessionToken session token}, or an empty string if the client never
   *     had a session. Passing an empty string to {@code resume} opens a new session.
   * @throws IllegalStateException if {@link #close} was called first, or the client has already
   *     stopped because of a failure, which {@link #connectionProblem} describes.
   */
  public String detach() {
    return loop.detach();
  }

  /**
   * Ends the session, which invalidates its token, and stops the client's thread. To keep the
   * session, call {@link #detach} instead.
   *
   * <p>Commands that were sent and have no reply fail with {@link OutcomeUnknownException}, unsent
   * commands with {@link NotSentException}, and queries with {@link QueryTimeoutException}. The
   * method waits for the client's thread to terminate, unless that thread is the caller. Further
   * calls do nothing.
   */
  @Override
  public void close() {
    loop.close();
  }

  private SessionToken openSession() {
    final RequestLoop.Status status = loop.status();
    if (status.token() == null) {
      throw new IllegalStateException("the session is not open yet: " + status.problem());
    }
    return status.token();
  }
}
