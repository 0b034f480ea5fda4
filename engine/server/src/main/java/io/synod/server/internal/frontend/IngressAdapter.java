package io.synod.server.internal.frontend;

import io.synod.client.Credentials;
import io.synod.client.internal.protocol.ClientStreams;
import io.synod.client.internal.protocol.SigningChannel;
import io.synod.codec.internal.client.CommandsDecoder;
import io.synod.codec.internal.client.ConnectDecoder;
import io.synod.codec.internal.client.DisconnectDecoder;
import io.synod.codec.internal.client.KeepAliveDecoder;
import io.synod.codec.internal.client.QueriesDecoder;
import io.synod.codec.internal.client.QueryConsistency;
import io.synod.codec.internal.client.RejectCode;
import io.synod.codec.internal.frame.ClientFrame;
import io.synod.codec.internal.frame.DropReason;
import io.synod.codec.internal.frame.MessageSigner;
import io.synod.codec.internal.frame.SignatureCheck;
import io.synod.server.internal.rsm.CommandProposer;
import io.synod.server.internal.rsm.CommandRun;
import io.synod.server.internal.rsm.QueryApplier;
import java.util.HashSet;
import java.util.Set;
import java.util.function.Consumer;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.CachedNanoClock;

/**
 * Verifies and decodes the messages of clients, and dispatches them. An invalid message is counted
 * and dropped. The handlers return false if a message is back-pressured and must be offered again.
 */
final class IngressAdapter {
  private static final int MAX_REPORTED_HOSTS = 16;

  private final ClientFrame frame = new ClientFrame();
  private final ConnectDecoder connect = new ConnectDecoder();
  private final CommandsDecoder commands = new CommandsDecoder();
  private final QueriesDecoder queries = new QueriesDecoder();
  private final KeepAliveDecoder keepAlive = new KeepAliveDecoder();
  private final DisconnectDecoder disconnect = new DisconnectDecoder();
  private final CommandRun run = new CommandRun();
  private final BackPressuredStreams backPressured = new BackPressuredStreams();

  /** The hosts that have been reported for sending messages with a wrong signature. */
  private final Set<String> reportedHosts = new HashSet<>();

  private final ClientTransport transport;
  private final ConnectionTable connections;
  private final SessionAdmission admission;
  private final ControlPublisher control;
  private final ClientRelay relay;
  private final CommandProposer proposer;
  private final QueryApplier queryApplier;
  private final CachedNanoClock clock;
  private final FrontendCounts counts;
  private final Consumer<String> warnings;
  private final RequestAuthoriser authoriser;

  /** Null if messages are not signed. */
  private final SignatureCheck signatures;

  private final long clusterId;

  /** The longest command that this node's buffers hold, and that any client was ever allowed. */
  private final int commandCapacity;

  private int maxCommandLength;
  private long backPressuredSessionId;

  /** True while a message from a tunnel is handled. The relay has checked its signature. */
  private boolean isRelayed;

  IngressAdapter(
      final FrontendSettings settings,
      final ClientTransport transport,
      final ConnectionTable connections,
      final SessionAdmission admission,
      final ControlPublisher control,
      final ClientRelay relay,
      final CommandProposer proposer,
      final QueryApplier queryApplier,
      final CachedNanoClock clock,
      final FrontendCounts counts,
      final Consumer<String> warnings) {
    this.transport = transport;
    this.connections = connections;
    this.admission = admission;
    this.control = control;
    this.relay = relay;
    this.proposer = proposer;
    this.queryApplier = queryApplier;
    this.clock = clock;
    this.counts = counts;
    this.warnings = warnings;
    authoriser = new RequestAuthoriser(settings.authoriser(), proposer, counts, warnings);
    signatures =
        settings.keys() == null ? null : new SignatureCheck(settings.keys(), settings.clusterId());
    clusterId = settings.clusterId();
    commandCapacity = settings.maxCommandLength();
    maxCommandLength = commandCapacity;
  }

  /** Sets the agreed limit on commands and queries, in bytes. */
  void maxCommandLength(final int length) {
    maxCommandLength = length;
    authoriser.maxCommandLength(length);
    queryApplier.maxQueryLength(length);
  }

  void beginPoll() {
    queryApplier.beginSlice();
    backPressured.beginPoll();
  }

  void onStreamEnded(final int stream) {
    backPressured.remove(stream);
    connections.onStreamEnded(stream);
  }

  /** Handles a message that another node has relayed. It is never relayed a second time. */
  boolean onRelayedMessage(
      final int stream, final DirectBuffer buffer, final int offset, final int length) {
    isRelayed = true;
    final boolean isConsumed = onMessage(stream, buffer, offset, length);
    isRelayed = false;
    return isConsumed;
  }

  boolean onMessage(
      final int stream, final DirectBuffer buffer, final int offset, final int length) {
    final ClientConnection relayed = relay.find(stream);
    if (relayed != null && relayed.tunnel().isFull()) {
      relayed.onHeard(clock.nanoTime());
      return false;
    }
    final long sessionId = backPressured.sessionOf(stream);
    final ClientConnection waiting =
        sessionId == BackPressuredStreams.NONE ? null : connectionOf(sessionId, stream);
    // Skip a client that is not reading its replies, so that it does not use this poll's budget.
    if (waiting != null
        && (backPressured.isBudgetSpent()
            || (waiting.isAdmitted() && !waiting.replies().isCaughtUp()))) {
      return backPressure(waiting);
    }
    backPressured.remove(stream);
    final boolean isConsumed =
        (signatures == null || isRelayed)
            ? onFrame(stream, buffer, offset, length)
            : onSignedFrame(stream, buffer, offset, length);
    if (!isConsumed) {
      backPressured.add(stream, backPressuredSessionId, length);
    }
    return isConsumed;
  }

  private boolean onSignedFrame(
      final int stream, final DirectBuffer buffer, final int offset, final int length) {
    final DropReason reason =
        signatures.check(
            SigningChannel.stream(ClientStreams.INGRESS, stream), buffer, offset, length);
    if (reason != null) {
      counts.forged++;
      if (reason == DropReason.FORGED) {
        reportWrongKey(stream);
      }
      // The message may have overwritten genuine commands.
      connections.onStreamEnded(stream);
      return true;
    }
    final long corruptBefore = counts.corrupt();
    final boolean isConsumed =
        onFrame(stream, buffer, offset + MessageSigner.LENGTH, length - MessageSigner.LENGTH);
    if (isConsumed && counts.corrupt() == corruptBefore) {
      signatures.onTaken();
    }
    return isConsumed;
  }

  /** Such a client gets no response, so the node's log is the only place to report the cause. */
  private void reportWrongKey(final int stream) {
    if (reportedHosts.size() >= MAX_REPORTED_HOSTS) {
      return;
    }
    final String host = transport.hostOf(stream);
    if (reportedHosts.add(host)) {
      warnings.accept(
          "dropping the messages of a client on "
              + host
              + " because they are not signed with a key in key.file; give the client the"
              + " same file and the same clusterId. This is logged once");
    }
  }

  private boolean onFrame(
      final int stream, final DirectBuffer buffer, final int offset, final int length) {
    final DropReason reason = frame.wrap(buffer, offset, length);
    if (reason == DropReason.CORRUPTED) {
      counts.corrupted++;
      // The message may have held commands. All later ones would be ignored because of the gap.
      connections.onStreamEnded(stream);
      return true;
    }
    if (reason == DropReason.FOREIGN_GROUP) {
      counts.foreignGroup++;
      return true;
    }
    if (reason != null) {
      return dropMalformed();
    }
    if (frame.clusterId() != clusterId) {
      counts.foreignCluster++;
      // A Connect is passed on, so that its sender is told about the mismatch.
      if (frame.templateId() != ConnectDecoder.TEMPLATE_ID) {
        return true;
      }
    }
    final ClientConnection relayed = relay.find(stream);
    if (relayed != null && frame.templateId() != ConnectDecoder.TEMPLATE_ID) {
      return forward(relayed, buffer, offset, length);
    }
    return switch (frame.templateId()) {
      case CommandsDecoder.TEMPLATE_ID -> onCommands(stream, buffer, offset, length);
      case QueriesDecoder.TEMPLATE_ID -> onQueries(stream, buffer, offset, length);
      case ConnectDecoder.TEMPLATE_ID -> onConnect(stream, buffer, offset, length);
      case KeepAliveDecoder.TEMPLATE_ID -> onKeepAlive(stream, buffer, offset);
      case DisconnectDecoder.TEMPLATE_ID -> onDisconnect(stream, buffer, offset);
      default -> dropUnknownType();
    };
  }

  private boolean onCommands(
      final int stream, final DirectBuffer buffer, final int offset, final int length) {
    if (!frame.hasBlock(CommandsDecoder.BLOCK_LENGTH)) {
      return dropMalformed();
    }
    commands.wrapAndApplyHeader(buffer, offset, frame.header());
    if (!run.wrap(buffer, commands.limit(), offset + length, maxCommandLength)) {
      return dropMalformed();
    }
    // A client resends its in-flight commands even if the limit has been lowered meanwhile.
    final boolean isOverLimit = run.hasOversized();
    if (isOverLimit) {
      run.wrap(buffer, commands.limit(), offset + length, commandCapacity);
    }
    final ClientConnection connection = connectionOf(commands.sessionId(), stream);
    if (connection == null) {
      return true;
    }
    connection.onHeard(clock.nanoTime());
    if (!connection.isAdmitted()) {
      connection.redirect();
      return true;
    }
    if (!connection.replies().isCaughtUp()) {
      return backPressure(connection);
    }
    run.identify(
        connection.sessionId(),
        connection.epoch(),
        commands.sequence(),
        commands.confirmedThrough(),
        connection.commandsAcceptedThrough());
    if (run.hasOversized()) {
      final String reason = "max.command.length=" + maxCommandLength;
      return control.sendRejected(connection, run.firstOversized(), RejectCode.TOO_LONG, reason)
          || backPressure(connection);
    }
    final long first = run.sequence();
    final boolean isAccepted =
        isOverLimit
            ? authoriser.offerEach(connection, run)
            : authoriser.offerCommands(connection, run);
    counts.commands += run.sequence() - first;
    if (!isAccepted) {
      connection.onCommandsAccepted(run.sequence() - 1);
      return backPressure(connection);
    }
    counts.commandBytes += run.payloadBytes();
    return true;
  }

  private boolean onQueries(
      final int stream, final DirectBuffer buffer, final int offset, final int length) {
    if (!frame.hasBlock(QueriesDecoder.BLOCK_LENGTH)) {
      return dropMalformed();
    }
    queries.wrapAndApplyHeader(buffer, offset, frame.header());
    final short kind = queries.kindRaw();
    if (kind < QueryConsistency.LINEARIZABLE.value()
        || kind > QueryConsistency.STALE.value()
        || !run.wrap(buffer, queries.limit(), offset + length, maxCommandLength)) {
      return dropMalformed();
    }
    final ClientConnection connection = connectionOf(queries.sessionId(), stream);
    if (connection == null) {
      return true;
    }
    connection.onHeard(clock.nanoTime());
    if (!connection.isConnected()) {
      connection.redirect();
      return true;
    }
    if (kind != QueryConsistency.STALE.value()) {
      connection.onLeaderNeeded(clock.nanoTime());
    }
    run.identify(
        connection.sessionId(),
        connection.epoch(),
        queries.number(),
        0,
        connection.queriesAcceptedThrough());
    while (!run.isEmpty()) {
      if (!offerNextQuery(connection, queries.kind())) {
        connection.onQueriesAccepted(run.sequence() - 1);
        return backPressure(connection);
      }
      run.advance();
    }
    connection.onQueriesAccepted(Long.MIN_VALUE);
    return true;
  }

  private boolean offerNextQuery(final ClientConnection connection, final QueryConsistency kind) {
    if (queryApplier.isSliceOver() || !connection.replies().isCaughtUp()) {
      return false;
    }
    final String rejection = authoriser.checkQuery(connection.principal(), run);
    if (rejection != null) {
      queryApplier.reject(connection.sessionId(), run.sequence(), rejection);
      return true;
    }
    return queryApplier.offer(
        connection.sessionId(),
        connection.principal(),
        run.sequence(),
        kind,
        run.buffer(),
        run.commandOffset(),
        run.length());
  }

  private boolean onConnect(
      final int stream, final DirectBuffer buffer, final int offset, final int length) {
    if (!frame.hasBlockAndData(
        ConnectDecoder.BLOCK_LENGTH,
        ConnectionLimits.MAX_ENDPOINT_LENGTH,
        Credentials.MAX_LENGTH)) {
      return dropMalformed();
    }
    connect.wrapAndApplyHeader(buffer, offset, frame.header());
    if (connect.epoch() < 1 || connect.window() < 0) {
      return dropMalformed();
    }
    if (connect.relay() == 1 && !isRelayed && frame.clusterId() == clusterId) {
      final ClientConnection relayed =
          relay.onRequest(stream, connect.clientId(), connect.nonce(), connect.epoch());
      return relayed == null || forward(relayed, buffer, offset, length);
    }
    final String endpoint = connect.responseEndpoint();
    final byte[] credentials = new byte[connect.credentialsLength()];
    connect.getCredentials(credentials, 0, credentials.length);
    final ConnectRequest request =
        transport.route(
            new ConnectRequest(
                frame.header().version(),
                frame.clusterId(),
                connect.clientId(),
                connect.nonce(),
                connect.sessionId(),
                connect.epoch(),
                connect.window(),
                connect.acceptsPushes() == 1,
                endpoint,
                connect.challengeId(),
                credentials,
                connect.generation(),
                connect.standby() == 1,
                stream));
    if (request != null) {
      admission.onConnect(request);
    }
    return true;
  }

  private boolean onKeepAlive(final int stream, final DirectBuffer buffer, final int offset) {
    if (!frame.hasBlock(KeepAliveDecoder.BLOCK_LENGTH)) {
      return dropMalformed();
    }
    keepAlive.wrapAndApplyHeader(buffer, offset, frame.header());
    final ClientConnection connection = connectionOf(keepAlive.sessionId(), stream);
    if (connection != null) {
      connection.onKeepAlive(clock.nanoTime());
    }
    return true;
  }

  private boolean onDisconnect(final int stream, final DirectBuffer buffer, final int offset) {
    if (!frame.hasBlock(DisconnectDecoder.BLOCK_LENGTH)) {
      return dropMalformed();
    }
    disconnect.wrapAndApplyHeader(buffer, offset, frame.header());
    final ClientConnection connection = connectionOf(disconnect.sessionId(), stream);
    if (connection == null) {
      return true;
    }
    if (connection.isAdmitted()
        && !proposer.closeSession(connection.sessionId(), connection.epoch())) {
      return backPressure(connection);
    }
    connections.remove(connection);
    return true;
  }

  /** Returns the connection for which a message may act, or null if the message must be dropped. */
  private ClientConnection connectionOf(final long sessionId, final int stream) {
    final ClientConnection connection = connections.findBySession(sessionId);
    if (connection == null || !connection.acceptsMessagesFrom(stream)) {
      counts.unknownSession++;
      return null;
    }
    return connection;
  }

  private boolean dropUnknownType() {
    counts.unknownType++;
    return true;
  }

  private boolean forward(
      final ClientConnection connection,
      final DirectBuffer buffer,
      final int offset,
      final int length) {
    backPressuredSessionId = BackPressuredStreams.NONE;
    return relay.forward(connection, buffer, offset, length);
  }

  private boolean dropMalformed() {
    counts.malformed++;
    return true;
  }

  private boolean backPressure(final ClientConnection connection) {
    backPressuredSessionId = connection.sessionId();
    connection.onBackPressure(clock.nanoTime());
    return false;
  }
}
