package io.synod.server.internal.clients.frontend;

import io.synod.codec.client.AuthenticateDecoder;
import io.synod.codec.client.CommandsDecoder;
import io.synod.codec.client.ConnectDecoder;
import io.synod.codec.client.DisconnectDecoder;
import io.synod.codec.client.KeepAliveDecoder;
import io.synod.codec.client.QueriesDecoder;
import io.synod.codec.client.QueryConsistency;
import io.synod.codec.client.RejectCode;
import io.synod.codec.frame.ClientFrame;
import io.synod.net.protocol.ClientName;
import io.synod.net.protocol.FrameChannel;
import io.synod.server.internal.clients.frontend.ClientConnection.Notice;
import io.synod.server.internal.latency.CommitTracer;
import io.synod.server.internal.statemachine.CommandProposer;
import io.synod.server.internal.statemachine.CommandRun;
import io.synod.server.internal.statemachine.QueryApplier;
import io.synod.server.internal.statemachine.TimeSlices;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.NanoClock;

/**
 * Reads the frames of clients, validates them and dispatches them. A malformed frame ends its
 * connection. The handlers return false if a frame is back-pressured and must be offered again.
 *
 * <p>If the leader has no room for commands, their connections wait in a queue. They then take
 * turns of about the same number of bytes, so that a client with long commands cannot stall the
 * others.
 */
final class IngressAdapter implements FrameChannel.Handler {
  /** These limits bound the time for which clients delay heartbeats and other clients. */
  private static final int MAX_READS_PER_CYCLE = 32;

  private static final int MAX_FRAMES_PER_CYCLE = 1024;

  /** The few connections that are read ahead of the others must leave frames for those. */
  private static final int MAX_FRAMES_AHEAD = MAX_FRAMES_PER_CYCLE / 8;

  /** Clients of release 0.1 send no lowest instance. */
  private static final int FIRST_QUERIES_BLOCK_LENGTH = QueriesDecoder.minInstanceEncodingOffset();

  private static final String NEEDS_REQUESTS =
      " must end with whole requests: an int32 length, the int32 2, the payload, and padding to 8 bytes";

  private final ClientFrame frame = new ClientFrame();
  private final AuthenticateDecoder authenticate = new AuthenticateDecoder();
  private final ConnectDecoder connect = new ConnectDecoder();
  private final CommandsDecoder commands = new CommandsDecoder();
  private final QueriesDecoder queries = new QueriesDecoder();
  private final CommandRun run = new CommandRun();
  private final ConnectionTable connections;
  private final ConnectionLimiter limiter;
  private final SessionAdmission admission;
  private final ControlPublisher control;
  private final CommandProposer proposer;
  private final ProposalRoom room;
  private final QueryApplier queryApplier;
  private final NanoClock clock;
  private final FrontendCounts counts;
  private final CommitTracer tracer;
  private final RequestChecks checks;
  private final TimeSlices.Slice slice;

  /** The longest command that this node's buffers hold, and that any client was ever allowed. */
  private final int commandCapacity;

  private int maxCommandLength;

  /** The connection that is being read. */
  private ClientConnection connection;

  /** A read handles one Connect, which is expensive and has an answer that no budget limits. */
  private boolean hasConnected;

  /** The bytes of commands that the connection may still pass ahead of the waiting ones. */
  private int turnBytes;

  IngressAdapter(
      final FrontendSettings settings,
      final ConnectionTable connections,
      final ConnectionLimiter limiter,
      final SessionAdmission admission,
      final ControlPublisher control,
      final CommandProposer proposer,
      final ProposalRoom room,
      final QueryApplier queryApplier,
      final NanoClock clock,
      final FrontendCounts counts,
      final CommitTracer tracer,
      final RequestChecks checks,
      final TimeSlices.Slice slice) {
    this.connections = connections;
    this.limiter = limiter;
    this.admission = admission;
    this.control = control;
    this.proposer = proposer;
    this.room = room;
    this.queryApplier = queryApplier;
    this.clock = clock;
    this.counts = counts;
    this.tracer = tracer;
    this.checks = checks;
    this.slice = slice;
    commandCapacity = settings.maxCommandLength();
    maxCommandLength = commandCapacity;
  }

  /** Sets the agreed limit on commands and queries, in bytes. */
  void maxCommandLength(final int length) {
    maxCommandLength = length;
    queryApplier.maxQueryLength(length);
  }

  /** Reads the readable connections in turn, and returns the work count. */
  int poll() {
    slice.begin();
    int work = serveWaiting();
    slice.begin();
    int reads = Math.min(MAX_READS_PER_CYCLE, connections.reads.readableCount());
    while (reads-- > 0 && work < MAX_FRAMES_PER_CYCLE && !slice.isUsedUp()) {
      connection = connections.reads.takeReadable();
      if (connection.isLive()) {
        work += read();
      }
    }
    return work;
  }

  /** Proposes to close the sessions that were abandoned, and returns the work count. */
  int closeAbandoned() {
    int work = 0;
    for (ClientConnection ended = connections.abandoned.peek();
        ended != null && tryCloseSession(ended);
        ended = connections.abandoned.peek()) {
      connections.abandoned.remove();
      work++;
    }
    return work;
  }

  /** Gives turns while there is room. They leave half of the cycle's frames to the other reads. */
  private int serveWaiting() {
    int work = 0;
    int turns = Math.min(MAX_READS_PER_CYCLE, connections.reads.waitingCount());
    while (turns-- > 0 && work < MAX_FRAMES_PER_CYCLE / 2 && room.hasRoom() && !slice.isUsedUp()) {
      connection = connections.reads.takeWaiting();
      turnBytes = room.turnBytes() - connection.turnDebt;
      if (turnBytes <= 0) {
        awaitTurn();
        work++;
      } else if (connection.isLive()) {
        final long commandsBefore = counts.commands;
        work += read();
        if (connection.isWaitingForTurn() && counts.commands == commandsBefore) {
          // The window is full, which must not cost the connection its turn.
          connections.reads.returnTurn();
          break;
        }
      }
      connection.turnDebt = Math.max(0, -turnBytes);
    }
    turnBytes = 0;
    return work;
  }

  @Override
  public boolean onFrame(final DirectBuffer buffer, final int offset, final int length) {
    connection.arrival.onReceived(connection.channel.receivedBytes(), clock.nanoTime());
    if (!connection.isLive() || connection.replies.isBlocked()) {
      connection.arrival.restart(clock.nanoTime());
      return false;
    }
    connection.lastFrameNs = clock.nanoTime();
    if (rejectUnless(
        frame.wrap(buffer, offset, length),
        "a frame needs a message header with schemaId 7002, and then blockLength bytes")) {
      return true;
    }
    if (!connection.isAuthenticated()) {
      return onAuthenticate(buffer, offset);
    }
    return switch (frame.templateId()) {
      case CommandsDecoder.TEMPLATE_ID -> !isThrottled() && onCommands(buffer, offset, length);
      case QueriesDecoder.TEMPLATE_ID -> !isThrottled() && onQueries(buffer, offset, length);
      case ConnectDecoder.TEMPLATE_ID ->
          !hasConnected
              && !isThrottled()
              && checks.checkConnect(connection)
              && onConnect(buffer, offset);
      case KeepAliveDecoder.TEMPLATE_ID -> onKeepAlive();
      case DisconnectDecoder.TEMPLATE_ID -> onDisconnect();
      default -> skipUnknownType();
    };
  }

  private int read() {
    final FrameChannel channel = connection.channel;
    hasConnected = false;
    final long bytesBefore = channel.receivedBytes();
    final int work = channel.receive(this);
    final long length = channel.receivedBytes() - bytesBefore;
    final boolean hasBufferedInput = connection.isLive() && channel.stream().hasBufferedInput();
    if (!hasBufferedInput && (length > 0 || !channel.isBackPressured())) {
      connection.arrival.onRead(length, clock.nanoTime());
    }
    if (!channel.isBackPressured() || connection.pause.isBehind(clock.nanoTime())) {
      connection.isPaced = false;
    }
    connection.isFlooding = work > MAX_FRAMES_AHEAD;
    if (work == FrameChannel.END) {
      connections.close(connection);
    } else if (work == FrameChannel.TOO_LONG) {
      rejectTooLong();
    } else if (work > 0 || channel.isBackPressured()) {
      // The client's keep-alives wait behind a frame that is back-pressured.
      connection.lastHeardNs = clock.nanoTime();
      if (channel.isBackPressured()) {
        counts.backPressuredPolls++;
      }
    }
    if (channel.isBackPressured() || hasBufferedInput) {
      connections.reads.addReadable(connection);
    }
    return work < 0 ? 1 : work;
  }

  private boolean isThrottled() {
    final long nowNs = clock.nanoTime();
    final boolean isThrottled =
        connection.quota.isThrottled(nowNs) || connection.pause.isActive(nowNs);
    if (isThrottled) {
      connection.arrival.restart(nowNs);
    }
    return isThrottled;
  }

  private boolean onAuthenticate(final DirectBuffer buffer, final int offset) {
    if (rejectUnless(
            frame.templateId() == AuthenticateDecoder.TEMPLATE_ID,
            "only Authenticate may be sent before Cluster has arrived")
        || rejectUnless(
            frame.hasBlockAndData(AuthenticateDecoder.BLOCK_LENGTH, ClientName.MAX_LENGTH),
            "Authenticate.name is incomplete or too long")) {
      return true;
    }
    identify(authenticate.wrapAndApplyHeader(buffer, offset, frame.header()).name());
    return true;
  }

  private void identify(final String stated) {
    final String certified = connection.certifiedName;
    final String refusal = ClientName.refusal(stated, certified);
    if (refusal != null) {
      control.deny(connection, refusal);
      return;
    }
    connections.identify(connection, certified == null ? stated : certified);
    connection.due.add(Notice.CLUSTER);
    connections.transition(connection, ClientConnection.State.IDLE);
    limiter.enforceLimits(connection);
  }

  private boolean onCommands(final DirectBuffer buffer, final int offset, final int length) {
    if (rejectUnless(
            frame.hasBlock(CommandsDecoder.BLOCK_LENGTH), "Commands.blockLength is too small")
        || rejectUnless(
            isNumber(commands.wrapAndApplyHeader(buffer, offset, frame.header()).sequence()),
            "Commands.sequence must be positive and below 2^62")
        || rejectUnless(
            run.wrap(buffer, commands.limit(), offset + length), "Commands" + NEEDS_REQUESTS)) {
      return true;
    }
    if (run.maxLength() > commandCapacity) {
      return rejectTooLong();
    }
    if (!connection.isAdmitted()) {
      // The client has been told so, and resends the commands after its next admission.
      return onAccepted(true, run.sequence());
    }
    if (turnBytes <= 0 && !(connections.reads.waitingCount() == 0 && room.hasRoom())) {
      return awaitTurn();
    }
    return acceptCommands(length);
  }

  private boolean acceptCommands(final int frameLength) {
    run.identify(
        connection.sessionId,
        connection.request.epoch(),
        commands.sequence(),
        commands.confirmedThrough(),
        connection.acceptedThrough);
    final long first = run.sequence();
    connection.arrival.onCommands(first, commands.confirmedThrough(), clock.nanoTime());
    tracer.onArrived(connection.arrival.fromNs(), connection.arrival.toNs());
    final long allowance = connection.quota.allowance(clock.nanoTime());
    // A client resends its in-flight commands even if the limit has been lowered meanwhile.
    final boolean mayAllPass =
        checks.isEmpty() && run.maxLength() <= maxCommandLength && run.count() <= allowance;
    final boolean hasRoom = mayAllPass ? proposer.offer(run) : offerEach(allowance);
    if (hasRoom && !run.isEmpty()) {
      connection.isPaced = true;
    }
    counts.commands += run.sequence() - first;
    if (run.isEmpty()) {
      if (turnBytes > 0) {
        turnBytes -= frameLength;
      }
      counts.commandBytes += run.payloadBytes();
    }
    return onAccepted(run.isEmpty(), first) || (!hasRoom && awaitTurn());
  }

  /**
   * Checks and offers some commands, and returns false if the proposer is back-pressured. A
   * rejection goes through the log, so that it uses up its command's sequence number.
   */
  private boolean offerEach(final long maxCount) {
    for (long count = 0;
        count < maxCount && !run.isEmpty() && checks.checkCommand(connection, run);
        count++) {
      final String reason =
          run.length() > maxCommandLength ? tooLong() : connection.verdict.rejection();
      if (!(reason == null ? proposer.offerNext(run) : proposer.rejectNext(run, reason))) {
        return false;
      }
      connection.verdict.clear();
    }
    return true;
  }

  private String tooLong() {
    return RejectCode.TOO_LONG
        + ": length="
        + run.length()
        + " max.command.length="
        + maxCommandLength;
  }

  /** Puts the connection at the end of the queue, and back-pressures its frame. */
  private boolean awaitTurn() {
    connections.reads.addWaiting(connection);
    return false;
  }

  private boolean onQueries(final DirectBuffer buffer, final int offset, final int length) {
    if (rejectUnless(frame.hasBlock(FIRST_QUERIES_BLOCK_LENGTH), "Queries.blockLength is too small")
        || rejectUnless(
            isNumber(queries.wrapAndApplyHeader(buffer, offset, frame.header()).number()),
            "Queries.number must be positive and below 2^62")
        || rejectUnless(
            queries.kindRaw() >= QueryConsistency.LINEARIZABLE.value()
                && queries.kindRaw() <= QueryConsistency.STALE.value(),
            "Queries.kind must be 1, 2 or 3")
        || rejectUnless(
            run.wrap(buffer, queries.limit(), offset + length), "Queries" + NEEDS_REQUESTS)) {
      return true;
    }
    if (!connection.isConnected()) {
      return onAccepted(true, run.sequence());
    }
    // The decoder returns a negative number for a version that lacks the field.
    final long minInstance =
        frame.hasBlock(QueriesDecoder.BLOCK_LENGTH) ? Math.max(0, queries.minInstance()) : 0;
    final QueryConsistency kind = minInstance == 0 ? queries.kind() : kindFor(minInstance);
    if (kind != QueryConsistency.STALE && !connection.needsLeader) {
      connection.needsLeader = true;
      connection.leaderlessSinceNs = clock.nanoTime();
    }
    run.identify(connection.id, 0, queries.number(), 0, connection.acceptedThrough);
    final long first = run.sequence();
    final long allowance = connection.quota.allowance(clock.nanoTime());
    while (!run.isEmpty()
        && run.sequence() - first < allowance
        && offerNextQuery(kind, minInstance)) {
      run.advance();
    }
    return onAccepted(run.isEmpty(), first);
  }

  /** A query that names an instance needs the leader only if this node is behind. */
  private QueryConsistency kindFor(final long minInstance) {
    return queryApplier.hasApplied(minInstance)
        ? QueryConsistency.STALE
        : QueryConsistency.LINEARIZABLE;
  }

  /** Accounts for the requests of the run from {@code first} to its cursor. */
  private boolean onAccepted(final boolean isComplete, final long first) {
    connection.quota.onRequests(run.sequence() - first, clock.nanoTime());
    if (isComplete) {
      connection.verdict.clear();
    }
    connection.acceptedThrough = isComplete ? 0 : run.sequence() - 1;
    return isComplete;
  }

  private boolean offerNextQuery(final QueryConsistency kind, final long minInstance) {
    return !connection.replies.isBlocked()
        && queryApplier.offer(
            connection.queries,
            run.sequence(),
            kind,
            minInstance,
            run.buffer(),
            run.commandOffset(),
            run.length());
  }

  private boolean onConnect(final DirectBuffer buffer, final int offset) {
    if (rejectUnless(
            frame.hasBlock(ConnectDecoder.BLOCK_LENGTH), "Connect.blockLength is too small")
        || rejectUnless(
            connect.wrapAndApplyHeader(buffer, offset, frame.header()).epoch() > 0,
            "Connect.epoch must be positive")
        || rejectUnless(connect.window() >= 0, "Connect.window must not be negative")) {
      return true;
    }
    connection.verdict.clear();
    if (connection.verdict.rejection() != null) {
      control.reject(connection, RejectCode.UNAVAILABLE, connection.verdict.rejection());
      return true;
    }
    hasConnected = true;
    counts.connectRequests++;
    connection.queries.check(checks.ofQueries(connection));
    connection.quota.onRequests(1, clock.nanoTime());
    admission.onConnect(
        connection,
        new ClientConnection.Request(
            new ClientConnection.ClientId(connect.clientId(), connect.nonce()),
            connect.sessionId(),
            connect.epoch(),
            connect.window(),
            connect.acceptsPushes() == 1));
    return true;
  }

  private boolean onKeepAlive() {
    connections.schedule(connection, Notice.KEEP_ALIVE_ACK);
    return true;
  }

  private boolean onDisconnect() {
    if (connection.isAdmitted() && !tryCloseSession(connection)) {
      // If the frame were offered again, the waiting commands would always take the room first.
      connections.abandoned.add(connection);
    }
    connections.close(connection);
    return true;
  }

  private boolean tryCloseSession(final ClientConnection ended) {
    return proposer.closeSession(ended.sessionId, ended.request.epoch());
  }

  /** If the numbers of a frame could overflow, its retry would resume at the wrong request. */
  private static boolean isNumber(final long first) {
    return first > 0 && first <= Long.MAX_VALUE / 2;
  }

  /** A later version may add messages. */
  private boolean skipUnknownType() {
    counts.unknownType++;
    return true;
  }

  /** Returns true if the frame is malformed, and its connection has therefore been rejected. */
  private boolean rejectUnless(final boolean isValid, final String problem) {
    if (!isValid) {
      counts.malformed++;
      control.reject(
          connection,
          RejectCode.MALFORMED,
          problem + "; see the specification of the client protocol");
    }
    return !isValid;
  }

  private boolean rejectTooLong() {
    counts.malformed++;
    control.reject(
        connection,
        RejectCode.TOO_LONG,
        "a frame or a command is too long for the node: max.command.length=" + maxCommandLength);
    return true;
  }
}
