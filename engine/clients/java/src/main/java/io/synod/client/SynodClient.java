package io.synod.client;

import io.synod.api.ReadConsistency;
import io.synod.client.internal.BlockingCalls;
import io.synod.client.internal.core.ClientCore;
import io.synod.client.internal.core.OfferResult;
import io.synod.net.protocol.ByteStream;
import io.synod.net.socket.SocketStream;
import java.time.Duration;
import java.util.List;
import java.util.function.Function;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * A single-threaded client that sends commands and queries to a cluster, and allocates nothing in
 * the steady state. It is the counterpart of Aeron Cluster's {@code AeronCluster}. The client does
 * its work, including keep-alives, only inside {@link #poll}, so call that often. This class is not
 * thread-safe. {@link AsyncClient} is the thread-safe alternative with its own thread, and a {@link
 * ClientPoller} polls many clients at once.
 *
 * <p>Commands are applied exactly once, in the order in which they were offered. After a failover,
 * the client resends each in-flight command within its session, and gets the original reply if the
 * command had already been applied. A command stays in flight until its reply arrives, the client
 * is closed, or the session ends. After the session has ended, calls throw {@link
 * SessionEndedException}, which names the commands whose outcome is unknown.
 *
 * <p>The session expires if the client is not polled for the cluster's {@code session.timeout.ms}.
 */
public final class SynodClient implements AutoCloseable {
  /** Result of {@link #offer}: no leader is connected. Poll and try again. */
  public static final long NOT_CONNECTED = OfferResult.NOT_CONNECTED;

  /** Result of {@link #offer}: the leader, its disk or a quorum is slow. Poll and try again. */
  public static final long BACK_PRESSURED = OfferResult.BACK_PRESSURED;

  /** Result of {@link #offer}: too many commands or bytes are in flight. Poll and try again. */
  public static final long WINDOW_FULL = OfferResult.WINDOW_FULL;

  private final BlockingCalls calls;
  private final ClientCore core;
  private final Runnable onOffer;

  SynodClient(
      final ClientContext context,
      final Function<SocketStream, ByteStream> wrapper,
      final Runnable onOffer) {
    this.onOffer = onOffer;
    calls = new BlockingCalls(context.connector(wrapper), context.listeners());
    core = calls.core();
  }

  /**
   * Creates a client without waiting for a connection. The client finds the leader while it is
   * polled, and {@link #offer} returns {@link #NOT_CONNECTED} until then. Later changes to the
   * context have no effect on the client.
   *
   * @throws IllegalArgumentException if settings are invalid; the message lists all of them.
   */
  public static SynodClient connect(final ClientContext context) {
    return new SynodClient(context, stream -> stream, () -> {});
  }

  /** Describes a negative result of {@link #offer}, {@link #tryClaim} or {@link #offerQuery}. */
  public static String describe(final long result) {
    return OfferResult.describe(result);
  }

  /**
   * Copies a command into the send buffer without blocking. The next {@link #poll} sends it,
   * batched with the other commands offered since the last poll.
   *
   * @return the command's sequence, which starts at 1 and has no gaps; or {@link #NOT_CONNECTED},
   *     {@link #BACK_PRESSURED} or {@link #WINDOW_FULL} if the command was not accepted.
   * @throws IllegalArgumentException if the command is longer than {@link
   *     ClientContext#maxCommandLength} or the cluster's {@code max.command.length}.
   * @throws IndexOutOfBoundsException if the range is not within the buffer.
   * @throws IllegalStateException if the client is read-only.
   * @throws SessionEndedException if the session has ended.
   */
  public long offer(final DirectBuffer buffer, final int offset, final int length) {
    onOffer.run();
    return core.offer(buffer, offset, length);
  }

  /**
   * Reserves space for a command in the send buffer, which saves the copy of {@link #offer}. Unlike
   * Aeron's {@code tryClaim}, there is no commit: write the whole command before the next {@link
   * #poll}, or {@link #withdraw} it. The results and exceptions are those of {@link #offer}.
   *
   * @param length the length of the command in bytes.
   * @param command on success, wraps the uninitialised space until the next poll.
   */
  public long tryClaim(final int length, final UnsafeBuffer command) {
    onOffer.run();
    return core.tryClaim(length, command);
  }

  /**
   * Withdraws the most recent command if it has not been sent. The next command gets its sequence.
   *
   * @return false if the command may have been sent or is not the most recent. It then stays in
   *     flight.
   */
  public boolean withdraw(final long sequence) {
    return core.withdraw(sequence);
  }

  /**
   * Runs one duty cycle without blocking: sends offered commands and queries, calls the listeners,
   * and maintains the connection. An exception from a listener propagates to the caller. If the
   * listeners take more than about 50 ms, the remaining messages wait for the next poll.
   *
   * @return the amount of work done; 0 means that the caller may idle.
   * @throws SessionEndedException if the session has ended.
   * @throws RejectedException if a request was rejected and its listener does not override {@code
   *     onRejected}. If that happens during {@link #call} or {@link #query}, the next poll throws
   *     the first such exception.
   * @throws ReplyEvictedException in the same way, if the listener does not override {@link
   *     ReplyListener#onReplyEvicted}.
   * @throws CommandFailedException in the same way, for {@link ReplyListener#onFailed}.
   * @throws QueryTimeoutException in the same way, for {@link QueryListener#onTimeout}.
   * @throws IllegalStateException if the client is closed, or one of its listeners is the caller.
   */
  public int poll() {
    calls.throwDeferred();
    return core.poll();
  }

  /**
   * Sends a command and polls until its reply arrives. Other replies go to the listener meanwhile.
   *
   * @param timeout the maximum time to wait, including the time to connect. It must be positive.
   * @return the reply, from index 0 to the buffer's capacity. It is valid until the next call.
   * @throws NotSentException if the command could not be sent in time, or the client {@linkplain
   *     #isPermanentlyRejected is permanently rejected}. The command is never applied.
   * @throws OutcomeUnknownException if the command may have been sent, but no reply arrived in
   *     time.
   * @throws CommandFailedException if the state machine threw, so the command may be applied in
   *     part.
   * @throws ReplyEvictedException if the command has run, but its reply or its failure is lost.
   * @throws ReplyTooLongException if the command was applied, but its reply is too long to send.
   * @throws RejectedException if this client is not authorised to send the command.
   * @throws SessionEndedException if the session has ended.
   * @throws IllegalStateException if one of the client's listeners is the caller. Nothing is sent.
   */
  public DirectBuffer call(
      final DirectBuffer buffer, final int offset, final int length, final Duration timeout) {
    return calls.call(buffer, offset, length, timeout);
  }

  /**
   * Copies a query into the send buffer. The next {@link #poll} sends it, and its result goes to
   * the {@link QueryListener}. A query is not written to the log, and times out after {@link
   * ClientContext#queryTimeoutMs}. It is resent after a failover, unless it may have stopped its
   * node. Queries have their own in-flight window, of the same size as that of commands.
   *
   * @return the query's positive number, one above that of the previous query; or {@link
   *     #NOT_CONNECTED}, {@link #BACK_PRESSURED} or {@link #WINDOW_FULL} if it was not accepted.
   * @throws IllegalArgumentException if the query is longer than the longest command.
   * @throws SessionEndedException if the session has ended.
   */
  public long offerQuery(
      final DirectBuffer buffer,
      final int offset,
      final int length,
      final ReadConsistency consistency) {
    onOffer.run();
    return core.offerQuery(buffer, offset, length, consistency);
  }

  /**
   * Sends a query and polls until its result arrives. Replies and other results go to their
   * listeners meanwhile.
   *
   * @param timeout the maximum time to wait, including the time to connect. It must be positive.
   * @return the result, from index 0 to the buffer's capacity. It is valid until the next query.
   * @throws QueryTimeoutException if no result arrived in time, or the query may have stopped its
   *     node.
   * @throws RejectedException if the state machine rejects the query, or this client is not
   *     authorised to send it.
   * @throws SessionEndedException if the session has ended.
   */
  public DirectBuffer query(
      final DirectBuffer buffer,
      final int offset,
      final int length,
      final ReadConsistency consistency,
      final Duration timeout) {
    return calls.query(buffer, offset, length, consistency, 0, timeout);
  }

  /**
   * Like {@link #offerQuery} with {@link ReadConsistency#STALE}, but the node holds the query until
   * it has applied an instance. The query is rejected if the cluster has not reached that instance.
   *
   * @param minInstance the lowest log instance that the result may reflect, such as {@link
   *     #lastReplyInstance} of the client that has written, or 0 for any.
   * @throws IllegalArgumentException if the instance is negative.
   */
  public long offerStaleQuery(
      final DirectBuffer buffer, final int offset, final int length, final long minInstance) {
    onOffer.run();
    return core.offerStaleQuery(buffer, offset, length, minInstance);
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
  public DirectBuffer staleQuery(
      final DirectBuffer buffer,
      final int offset,
      final int length,
      final long minInstance,
      final Duration timeout) {
    return calls.query(buffer, offset, length, ReadConsistency.STALE, minInstance, timeout);
  }

  /**
   * Returns the highest log instance that a reply to one of this client's commands has named, or 0.
   * Pass it to {@link #staleQuery} of any client to read these writes. It does not cover a command
   * whose reply was evicted or too long.
   */
  public long lastReplyInstance() {
    return core.lastReplyInstance();
  }

  /** Returns the last log instance that the most recent result of a blocking query reflects. */
  public long lastQueryInstance() {
    return calls.lastQueryInstance();
  }

  /**
   * Returns the token with which another client can {@linkplain ClientContext#resume resume} this
   * session. Save it after connecting to survive a crash, and keep it secret. Calling this method
   * has no effect on the session.
   *
   * @throws IllegalStateException if the session is not open yet.
   */
  public String sessionToken() {
    return core.sessionToken().toString();
  }

  /**
   * Returns the id by which the state machine knows this client's session.
   *
   * @throws IllegalStateException if the session is not open yet.
   */
  public long sessionId() {
    return core.sessionToken().sessionId();
  }

  /**
   * Returns the sequence that the next command will get, from 1. After a session has been resumed,
   * all of the previous client's commands below this sequence have been applied.
   *
   * @throws IllegalStateException if the session is being resumed and the client has not connected
   *     yet.
   */
  public long nextSequence() {
    if (!core.isSequenceKnown()) {
      throw new IllegalStateException(
          "the next sequence of the resumed session is not known yet: poll() until"
              + " isConnected()");
    }
    return core.nextSequence();
  }

  /** Returns true if the leader, or any node for a read-only client, has admitted this client. */
  public boolean isConnected() {
    return core.isConnected();
  }

  /** Returns true if a follower relays this client, because it cannot reach the leader. */
  public boolean isRelayed() {
    return core.isRelayed();
  }

  /**
   * Returns the endpoints with which a new client would find the cluster, as an immutable list of
   * {@code host:port}. These are the configured ones until the cluster's members change.
   */
  public List<String> endpoints() {
    return core.endpoints();
  }

  /** Describes the last connection failure, or returns an empty string while connected. */
  public String connectionProblem() {
    return core.connectionProblem();
  }

  /**
   * Returns true if waiting will not help, because the session has ended, or because the nodes
   * refuse a client that they have never admitted. {@link #connectionProblem} gives the reason.
   */
  public boolean isPermanentlyRejected() {
    return core.isPermanentlyRejected();
  }

  /** Returns true if any accepted command has no reply yet. */
  public boolean hasInFlightCommands() {
    return core.hasInFlightCommands();
  }

  /** Returns how many times a node has admitted this client. Each reconnection adds one. */
  public long connectionCount() {
    return core.connectionCount();
  }

  /** Returns how many commands were sent again after a reconnection. */
  public long resentCommands() {
    return core.resentCommands();
  }

  /**
   * Returns how many keep-alives were sent early because a reply or a query result was overdue.
   * Such a probe speeds up the repair of a lost segment. An unusually slow reply also causes one.
   */
  public long tailLossProbes() {
    return core.tailLossProbes();
  }

  /** Returns how many replies were discarded, because they were duplicates or out of order. */
  public long duplicateReplies() {
    return core.duplicateReplies();
  }

  /** Returns how many messages were corrupt, malformed, or meant for another cluster or session. */
  public long droppedMessages() {
    return core.droppedMessages();
  }

  /**
   * Shuts the client down and releases all resources, but keeps the session open so that another
   * client can {@linkplain ClientContext#resume resume} it. The session still expires if it is not
   * resumed within the cluster's {@code session.timeout.ms}.
   *
   * <p>This method does not wait for replies. Commands that have not been sent yet are discarded,
   * and commands that have been sent may still be applied. The next client can recover both kinds
   * with {@link ClientContext#resumeFrom}. To leave nothing in flight, first poll until {@link
   * #hasInFlightCommands} returns false.
   *
   * <p>A later {@link #close} does nothing, so this method can be used in a try-with-resources
   * block. A second call returns the same token. A listener may call it, as described for {@code
   * close}.
   *
   * @return the {@linkplain #sessionToken session token}, or an empty string if the client never
   *     had a session. Passing an empty string to {@code resume} opens a new session.
   * @throws IllegalStateException if {@link #close} was called first.
   */
  public String detach() {
    return core.detach();
  }

  /**
   * Ends the session, which invalidates its token, and releases all resources. The outcome of
   * in-flight commands is unknown. To keep the session, call {@link #detach} instead. Further calls
   * do nothing.
   *
   * <p>If the client is not connected, the session stays open until it expires. The same applies if
   * the session is being {@linkplain ClientContext#resumeFrom replayed} and some of its old replies
   * have not been delivered, so that another client can try again.
   *
   * <p>If a listener calls this method, no listener is called again, and the resources are released
   * when the current poll returns.
   */
  @Override
  public void close() {
    core.close();
  }

  boolean isClosed() {
    return core.isClosed();
  }
}
