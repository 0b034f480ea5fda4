package io.synod.client.internal.core;

import io.synod.api.ReadConsistency;
import io.synod.client.ConnectionListener;
import io.synod.client.ReplyListener;
import io.synod.client.SessionEndedException;
import io.synod.codec.internal.client.RejectCode;
import io.synod.codec.internal.frame.MessageSigner;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;
import org.agrona.CloseHelper;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.EpochNanoClock;
import org.agrona.concurrent.NanoClock;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * The client side of the protocol. It finds the leader, authenticates, keeps a session, and resends
 * commands and queries until they are answered. {@code SynodClient} documents the contract of the
 * methods that have the same name there.
 *
 * <p>The core is single-threaded and deterministic. It gets time, randomness and the network only
 * from the ports passed to its constructor, so the simulator can run the same code as production.
 */
public final class ClientCore {
  private final ReplyListener replies;
  private final ConnectionListener listener;
  private final Connector connector;
  private final NanoClock clock;
  private final IngressPublisher publisher;
  private final EgressAdapter egress;
  private final LeaderConnection connection;
  private final ClientSessionState session;
  private final CommandStream commands;
  private final QueryStream queries;
  private final PushSequencer pushes;
  private int leaderId = -1;
  private long duplicateReplies;
  private boolean isClosed;
  private boolean isDetached;
  private boolean isPolling;
  private boolean hasSentControlMessage;
  private boolean isBackPressured;

  /**
   * Creates a client, which starts to look for the leader when it is polled.
   *
   * @param connector the network, which is closed with the client.
   * @param clock the monotonic clock for all timeouts.
   * @param wallClock orders the epochs and query numbers of successive owners of a session.
   * @param random must be cryptographically strong in production, because it generates the
   *     session's identity.
   */
  public ClientCore(
      final ClientConfig config,
      final ClientListeners listeners,
      final Connector connector,
      final NanoClock clock,
      final EpochNanoClock wallClock,
      final RandomGenerator random) {
    this.connector = connector;
    this.clock = clock;
    replies = listeners.replies();
    listener = listeners.connection();
    final boolean isNewSession = config.resumeToken() == null;
    final SessionToken token =
        isNewSession
            ? new SessionToken(config.clusterId(), random.nextLong(), random.nextLong(), 0, 0)
            : config.resumeToken().next();
    final int window = config.readOnly() ? 0 : config.maxInFlightCommands();
    final long nowUs = TimeUnit.NANOSECONDS.toMicros(wallClock.nanoTime());
    final ConnectionEpochs epochs = new ConnectionEpochs(token.generation(), nowUs, random);
    final MessageSigner signer =
        config.keys() == null
            ? null
            : MessageSigner.withRandomEpoch(config.keys(), config.clusterId(), random);
    final Events events = new Events();
    publisher = new IngressPublisher(token, window, listeners.pushes() != null);
    egress = new EgressAdapter(events, token, config.keys());
    connector.start(egress);
    connection = new LeaderConnection(config, connector, clock, epochs, publisher, signer, events);
    commands = new CommandStream(config, connection, publisher);
    queries = new QueryStream(config, connection, publisher, wallClock, listeners.queries());
    session = new ClientSessionState(token, config.resumeFrom(), commands);
    pushes = new PushSequencer(listeners.pushes(), isNewSession);
  }

  public long offer(final DirectBuffer buffer, final int offset, final int length) {
    session.checkMayOffer(length);
    return commands.offer(buffer, offset, length);
  }

  public long tryClaim(final int length, final UnsafeBuffer command) {
    session.checkMayOffer(length);
    return commands.tryClaim(length, command);
  }

  public boolean withdraw(final long sequence) {
    return commands.withdraw(sequence);
  }

  public long offerQuery(
      final DirectBuffer buffer,
      final int offset,
      final int length,
      final ReadConsistency consistency) {
    Objects.requireNonNull(consistency, "consistency");
    commands.checkLength(length);
    buffer.boundsCheck(offset, length);
    session.checkNotEnded();
    return queries.offer(buffer, offset, length, consistency);
  }

  /** Drops a query if it has not been sent on the current connection. */
  public void withdrawQuery(final long number) {
    if (number >= queries.nextToSend()) {
      queries.cancel(number);
    }
  }

  /** Drops a query. If it was sent already, its result is discarded. */
  public void cancelQuery(final long number) {
    queries.cancel(number);
  }

  /** Runs one duty cycle and returns the amount of work done. */
  public int poll() {
    checkMayPoll();
    session.checkNotEnded();
    isPolling = true;
    try {
      return doWork();
    } finally {
      isPolling = false;
      if (isClosed) {
        release();
      }
    }
  }

  /** Throws {@link IllegalStateException} if the client is closed or is calling a listener. */
  public void checkMayPoll() {
    if (isClosed) {
      throw new IllegalStateException("the client is closed");
    }
    if (isPolling) {
      throw new IllegalStateException(
          "a listener must not call poll, call or query on its own client; use offer or"
              + " offerQuery instead");
    }
  }

  /** Returns the session's token, or throws {@link IllegalStateException} if it is not open yet. */
  public SessionToken sessionToken() {
    if (!session.isOpen()) {
      throw new IllegalStateException("the session is not open yet: " + connection.problem());
    }
    return session.token();
  }

  /** Returns the sequence of the next command. It is meaningful if {@link #isSequenceKnown}. */
  public long nextSequence() {
    return commands.next();
  }

  /** Returns false until a leader has told a resuming client the session's last applied command. */
  public boolean isSequenceKnown() {
    return session.isSequenceKnown();
  }

  /** Returns true if the session's previous owner may already have sent the next command. */
  public boolean isReplaying() {
    return session.isReplaying();
  }

  /** Returns true if the command was accepted by {@link #offer} and has no outcome yet. */
  public boolean isInFlight(final long sequence) {
    return commands.isInFlight(sequence);
  }

  public boolean hasInFlightCommands() {
    return commands.first() < commands.next();
  }

  public boolean isConnected() {
    return connection.isConnected();
  }

  public boolean isLocal() {
    return connection.isLocal();
  }

  public boolean isRelayed() {
    return connection.isRelayed();
  }

  public List<String> endpoints() {
    return connection.endpoints();
  }

  public String connectionProblem() {
    return isConnected() ? "" : connection.problem();
  }

  public boolean isPermanentlyRejected() {
    return connection.isPermanentlyRejected();
  }

  public long connectionCount() {
    return connection.connectionCount();
  }

  public long resentCommands() {
    return commands.resent();
  }

  public long tailLossProbes() {
    return commands.probes() + queries.probes();
  }

  public long duplicateReplies() {
    return duplicateReplies;
  }

  public long droppedMessages() {
    return egress.dropped();
  }

  /** Ends the session if possible, and closes the connector. A listener may call this. */
  public void close() {
    if (isClosed) {
      return;
    }
    isClosed = true;
    // During a poll, a listener's buffer lies in memory that the connector would unmap.
    if (!isPolling) {
      release();
    }
  }

  /**
   * Closes the client without ending its session. A listener may call this method.
   *
   * @return the session's token, or an empty string if no session has been opened.
   * @throws IllegalStateException if {@link #close} was called first.
   */
  public String detach() {
    if (!isClosed) {
      isDetached = true;
      close();
    } else if (!isDetached) {
      throw new IllegalStateException(
          "cannot detach a client that is already closed: call detach() before close()");
    }
    return session.isOpen() ? session.token().toString() : "";
  }

  private int doWork() {
    int work = connection.isConnected() ? commands.send() : 0;
    work += connection.isConnected() ? queries.send() : 0;
    work += connector.poll(hasSentControlMessage || work > 0);
    if (isClosed) {
      return work;
    }
    session.checkNotEnded();
    final long nowNs = clock.nanoTime();
    final boolean isIdle = commands.isIdle() && queries.isIdle();
    hasSentControlMessage = connection.doWork(nowNs, isIdle) + probe(nowNs) > 0;
    work += hasSentControlMessage ? 1 : 0;
    notifyBackPressure();
    return work;
  }

  /** Commands and queries have different round trips. Shared memory loses nothing. */
  private int probe(final long nowNs) {
    return connection.isConnected() && !connection.isLocal()
        ? commands.probe(nowNs) + queries.probe(nowNs)
        : 0;
  }

  private void notifyBackPressure() {
    if (isBackPressured) {
      if (commands.tryClearBackPressure()) {
        isBackPressured = false;
        listener.onBackPressureCleared();
      }
    } else if (commands.backPressure() != 0) {
      isBackPressured = true;
      listener.onBackPressured(commands.backPressure());
    }
  }

  private void release() {
    try {
      if (connection.isConnected()
          && !isDetached
          && !session.hasUndeliveredReplies()
          && publisher.disconnect(connection.channel()) > 0) {
        connector.flush();
      }
    } catch (final RuntimeException ignored) {
      // The network is gone, so the session will time out instead.
    } finally {
      CloseHelper.quietCloseAll(connection::close, connector::close);
    }
  }

  /** Completes a command, and returns true if its outcome must be passed to the listener. */
  private boolean complete(final long sequence) {
    if (isClosed) {
      return false;
    }
    if (commands.complete(sequence)) {
      return true;
    }
    duplicateReplies++;
    return false;
  }

  /** Handles the messages of nodes and the changes of the connection. */
  private final class Events implements EgressHandler, LeaderConnection.Listener {
    @Override
    public void onAdmitted(final ConnectResponse response) {
      publisher.sessionId(response.sessionId());
      egress.sessionId(response.sessionId());
      final String problem = session.onAdmitted(response);
      if (!problem.isEmpty()) {
        onSessionEnded(problem);
        return;
      }
      commands.onConnected(response);
      queries.onConnected();
      if (!isClosed) {
        pushes.onConnected(response.pushedThrough());
      }
      final int previousLeaderId = leaderId;
      leaderId = response.leaderId();
      if (!isClosed && previousLeaderId >= 0 && previousLeaderId != leaderId) {
        listener.onLeaderChanged(previousLeaderId, leaderId);
      }
      if (!isClosed) {
        listener.onConnected(leaderId, response.ballot());
      }
    }

    @Override
    public void onDisconnected(final String reason) {
      if (!isClosed) {
        listener.onDisconnected(reason);
      }
    }

    @Override
    public void onSessionEnded(final String reason) {
      final SessionEndedException end = session.end(reason);
      connection.end(reason);
      if (!isClosed) {
        listener.onSessionEnded(end);
      }
    }

    @Override
    public void onReply(
        final long sequence,
        final long instance,
        final DirectBuffer buffer,
        final int offset,
        final int length) {
      connection.onLeaderHeard();
      if (complete(sequence)) {
        replies.onReply(sequence, instance, buffer, offset, length);
      }
    }

    @Override
    public void onReplyTooLong(final long sequence, final int maxLength) {
      connection.onLeaderHeard();
      if (complete(sequence)) {
        replies.onReplyTooLong(sequence, maxLength);
      }
    }

    @Override
    public void onReplyEvicted(final long sequence) {
      connection.onLeaderHeard();
      if (complete(sequence)) {
        replies.onReplyEvicted(sequence);
      }
    }

    @Override
    public void onCommandRejected(final long sequence, final RejectCode reason, final String text) {
      if (isClosed || !commands.isInFlight(sequence)) {
        return;
      }
      // A command that exceeds a lowered limit is rejected through the log, and its text says so.
      final String description =
          text.startsWith(RejectCode.TOO_LONG + ": ") ? text : reason + ": " + text;
      if (reason != RejectCode.NOT_AUTHORISED) {
        // The log has no entry for this sequence, so later commands would wait at the gap for ever.
        // The outcome stays unknown, because a leader with another limit may have applied it.
        onSessionEnded("a command was rejected: sequence=" + sequence + " " + description);
      } else if (complete(sequence)) {
        replies.onRejected(sequence, description);
      }
    }

    @Override
    public void onQueryResult(
        final long number,
        final boolean isAnswered,
        final long instance,
        final DirectBuffer buffer,
        final int offset,
        final int length) {
      connection.onLeaderHeard();
      if (!isClosed) {
        queries.onResult(number, isAnswered, instance, buffer, offset, length);
      }
    }

    @Override
    public void onPush(
        final int streamId,
        final long number,
        final long instance,
        final DirectBuffer buffer,
        final int offset,
        final int length) {
      if (!isClosed && connection.isCurrent(streamId)) {
        connection.onLeaderHeard();
        pushes.onPush(number, instance, buffer, offset, length);
      }
    }

    @Override
    public void onAlive(final long epoch, final long pushedThrough) {
      if (connection.onAlive(epoch) && !isClosed) {
        pushes.advanceTo(pushedThrough);
        commands.onAlive();
      }
    }

    @Override
    public void onConnected(final ConnectResponse response, final int streamId) {
      connection.onConnected(response, streamId);
    }

    @Override
    public void onEndpoints(final Endpoints endpoints) {
      connection.onEndpoints(endpoints);
    }

    @Override
    public void onEndpointsChanged(final List<String> endpoints) {
      if (!isClosed) {
        listener.onEndpointsChanged(endpoints);
      }
    }

    @Override
    public void onRedirect(final Redirect redirect, final int streamId) {
      connection.onRedirect(redirect, streamId);
    }

    @Override
    public void onRejected(
        final int streamId, final long epoch, final RejectCode reason, final String text) {
      connection.onRejected(streamId, epoch, reason, text);
    }

    @Override
    public void onChallenged(final long epoch, final int challengeId, final byte[] challenge) {
      connection.onChallenged(epoch, challengeId, challenge);
    }

    @Override
    public void onStreamEnded(final int streamId) {
      connection.onStreamEnded(streamId);
    }
  }
}
