package io.synod.client.internal.core;

import io.synod.api.ReadConsistency;
import io.synod.client.ConnectionListener;
import io.synod.client.ReplyListener;
import io.synod.client.SessionEndedException;
import io.synod.codec.client.RejectCode;
import io.synod.codec.client.ReplyKind;
import io.synod.net.protocol.FrameChannel;
import java.nio.ByteOrder;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;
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
  /** The timeout of a query whose caller keeps the deadline, and calls {@link #cancelQuery}. */
  public static final long UNTIL_CANCELLED = Long.MAX_VALUE;

  /** The range of a random offset, which separates two clients that skip past the same epoch. */
  private static final long EPOCH_SPREAD = 1L << 32;

  private final IngressPublisher publisher = new IngressPublisher();
  private final ReplyListener replies;
  private final ConnectionListener listener;

  private final NanoClock clock;
  private final RandomGenerator random;
  private final LeaderConnection connection;
  private final ClientSessionState session;
  private final CommandStream commands;
  private final QueryStream queries;
  private final PushSequencer pushes;
  private final int window;
  private final long queryTimeoutNs;
  private final boolean acceptsPushes;

  /** A fencing token. After the log has named it, the session's earlier clients are ignored. */
  private long epoch;

  private int leaderId = -1;
  private long lastReplyInstance;
  private long duplicateReplies;
  private boolean isClosed;
  private boolean isDetached;
  private boolean isPolling;
  private boolean isSessionGone;

  private boolean isBackPressured;

  /**
   * Creates a client, which starts to look for the leader when it is polled.
   *
   * @param clock the monotonic clock for all timeouts.
   * @param wallClock orders the epochs of successive owners of a session.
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
    this.random = random;
    this.clock = clock;
    replies = listeners.replies();
    listener = listeners.connection();
    final boolean isNewSession = config.resumeToken() == null;
    final SessionToken token =
        isNewSession
            ? new SessionToken(config.clusterId(), random.nextLong(), random.nextLong(), 0, 0)
            : config.resumeToken().next();
    window = config.readOnly() ? 0 : config.maxInFlightCommands();
    acceptsPushes = listeners.pushes() != null;
    queryTimeoutNs = config.queryTimeoutNs();
    epoch = token.epoch(TimeUnit.NANOSECONDS.toMicros(wallClock.nanoTime()));
    connection = new LeaderConnection(config, connector, publisher, new Events(), clock);
    commands = new CommandStream(config, connection, publisher);
    queries = new QueryStream(config, connection, publisher, listeners.queries(), clock);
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
    return offerQuery(buffer, offset, length, consistency, queryTimeoutNs);
  }

  public long offerQuery(
      final DirectBuffer buffer,
      final int offset,
      final int length,
      final ReadConsistency consistency,
      final long timeoutNs) {
    return offerQuery(buffer, offset, length, consistency, 0, timeoutNs);
  }

  /** Offers a query. The lowest instance must be 0 unless the query is stale. */
  public long offerQuery(
      final DirectBuffer buffer,
      final int offset,
      final int length,
      final ReadConsistency consistency,
      final long minInstance,
      final long timeoutNs) {
    Objects.requireNonNull(consistency, "consistency");
    if (minInstance < 0) {
      throw new IllegalArgumentException(
          "minInstance=" + minInstance + " must be the instance of a reply, or 0 for any");
    }
    commands.checkLength(length);
    buffer.boundsCheck(offset, length);
    session.checkNotEnded();
    return queries.offer(buffer, offset, length, consistency, minInstance, timeoutNs);
  }

  public long offerStaleQuery(
      final DirectBuffer buffer, final int offset, final int length, final long minInstance) {
    return offerQuery(buffer, offset, length, ReadConsistency.STALE, minInstance, queryTimeoutNs);
  }

  public long lastReplyInstance() {
    return lastReplyInstance;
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
      final int expired = expireQueries();
      return isClosed ? expired : expired + doWork();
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

  /** Returns true once the session is open. A read-only client never has one. */
  public boolean hasSession() {
    return session.isOpen();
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

  /**
   * Returns true if a new session may take this one's place: the cluster has ended it after it had
   * admitted this client, and the application has no commands left to replay.
   */
  public boolean isRenewable() {
    return isSessionGone && connectionCount() > 0 && !isReplaying();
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

  /** Returns true if messages have arrived for which the last poll had no time left. */
  public boolean isBehind() {
    return connection.isConnected() && connection.channel().isBackPressured();
  }

  public boolean isClosed() {
    return isClosed;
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
    return connection.malformed();
  }

  /** Ends the session if possible, and closes the connections. A listener may call this. */
  public void close() {
    if (isClosed) {
      return;
    }
    isClosed = true;
    // During a poll, the connection that called the listener is still in use.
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

  private int expireQueries() {
    int count = 0;
    long startNs = 0;
    while (!isClosed && queries.expireNext()) {
      if (count++ == 0) {
        startNs = clock.nanoTime();
      } else if (clock.nanoTime() - startNs >= ClientConfig.SLICE_NS) {
        break;
      }
    }
    return count;
  }

  private int doWork() {
    int work = 0;
    if (connection.isConnected()) {
      work = commands.send() + (queries.mayBeOverdue() ? 0 : queries.send());
    }
    connection.flush();
    final long nowNs = clock.nanoTime();
    work += connection.doWork(nowNs, acceptsPushes || !commands.isIdle() || !queries.isIdle());
    if (isClosed) {
      return work;
    }
    session.checkNotEnded();
    work += probe(nowNs);
    notifyBackPressure();
    return work;
  }

  /** Commands and queries have different round trips. */
  private int probe(final long nowNs) {
    return connection.isConnected() ? commands.probe(nowNs) + queries.probe(nowNs) : 0;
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

  /** If the request to end the session is lost, the session times out instead. */
  private void release() {
    if (connection.isConnected() && !isDetached && !session.hasUndeliveredReplies()) {
      publisher.disconnect(connection.channel());
      connection.flush();
    }
    connection.close();
  }

  /** Handles the messages of the leader and the changes of the connection. */
  private final class Events implements LeaderConnection.Listener {
    @Override
    public void requestAdmission(final FrameChannel channel) {
      publisher.connect(channel, session.token(), epoch, window, acceptsPushes);
    }

    @Override
    public boolean isOtherSession(final long sessionId) {
      return session.differsFrom(sessionId);
    }

    @Override
    public void onAdmitted(final int nodeId, final ConnectResponse response) {
      final String problem = session.onAdmitted(response);
      if (!problem.isEmpty()) {
        onSessionEnded(problem, false);
        return;
      }
      commands.onConnected(response);
      queries.rewind();
      if (!isClosed) {
        pushes.onConnected(response.ballot(), response.pushedThrough());
      }
      final int previousLeaderId = leaderId;
      leaderId = nodeId;
      if (!isClosed && previousLeaderId >= 0 && previousLeaderId != leaderId) {
        listener.onLeaderChanged(previousLeaderId, leaderId);
      }
      if (!isClosed) {
        listener.onConnected(leaderId, response.ballot());
      }
    }

    /**
     * A client may raise its epoch only before its first admission. Later, the other client may
     * have used the sequences of this client's commands, which would then get the wrong replies.
     */
    @Override
    public void onFenced(final long latestEpoch) {
      if (connection.connectionCount() > 0) {
        onSessionEnded("another client has resumed the session", false);
      } else {
        epoch = Math.max(epoch, latestEpoch) + 1 + random.nextLong(EPOCH_SPREAD);
        connection.reset();
      }
    }

    @Override
    public void onNodeLost(final long repliedNs, final long heardNs) {
      queries.onNodeLost(repliedNs, heardNs);
    }

    @Override
    public void onDisconnected(final String reason) {
      if (!isClosed) {
        listener.onDisconnected(reason);
      }
    }

    @Override
    public void onSessionEnded(final String reason, final boolean isGone) {
      isSessionGone = isGone;
      final SessionEndedException end = session.end(reason);
      connection.end(reason);
      if (!isClosed) {
        listener.onSessionEnded(end);
      }
    }

    @Override
    public void onEndpointsChanged(final List<String> endpoints) {
      if (!isClosed) {
        listener.onEndpointsChanged(endpoints);
      }
    }

    @Override
    public void onReply(
        final ReplyKind kind,
        final long number,
        final long instance,
        final DirectBuffer buffer,
        final int offset,
        final int length) {
      if (isClosed) {
        return;
      }
      if (kind == ReplyKind.QUERY || kind == ReplyKind.REJECTED_QUERY) {
        queries.onResult(number, kind == ReplyKind.QUERY, instance, buffer, offset, length);
      } else if (commands.complete(number)) {
        lastReplyInstance = Math.max(lastReplyInstance, instance);
        onOutcome(kind, number, instance, buffer, offset, length);
      } else {
        duplicateReplies++;
      }
    }

    private void onOutcome(
        final ReplyKind kind,
        final long number,
        final long instance,
        final DirectBuffer buffer,
        final int offset,
        final int length) {
      if (kind == ReplyKind.COMMAND) {
        replies.onReply(number, instance, buffer, offset, length);
      } else if (kind == ReplyKind.FAILED_COMMAND) {
        replies.onFailed(number, instance, buffer.getStringWithoutLengthAscii(offset, length));
      } else if (kind == ReplyKind.EVICTED_COMMAND) {
        replies.onReplyEvicted(number);
      } else if (kind == ReplyKind.TOO_LONG_REPLY) {
        replies.onReplyTooLong(number, buffer.getInt(offset, ByteOrder.LITTLE_ENDIAN));
      } else {
        // The text of a command that exceeds a lowered limit names its own code.
        final String text = buffer.getStringWithoutLengthAscii(offset, length);
        final boolean isTooLong = text.startsWith(RejectCode.TOO_LONG + ": ");
        replies.onRejected(number, isTooLong ? text : RejectCode.NOT_AUTHORISED + ": " + text);
      }
    }

    @Override
    public void onPush(
        final long number,
        final long instance,
        final DirectBuffer buffer,
        final int offset,
        final int length) {
      if (!isClosed) {
        pushes.onPush(number, instance, buffer, offset, length);
      }
    }

    @Override
    public void onAlive(final long pushedThrough) {
      if (!isClosed) {
        pushes.advanceTo(pushedThrough);
      }
    }
  }
}
