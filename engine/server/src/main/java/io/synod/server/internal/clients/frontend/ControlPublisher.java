package io.synod.server.internal.clients.frontend;

import io.synod.codec.client.ClusterEncoder;
import io.synod.codec.client.ConnectedEncoder;
import io.synod.codec.client.Durability;
import io.synod.codec.client.KeepAliveAckEncoder;
import io.synod.codec.client.LeaderEncoder;
import io.synod.codec.client.MessageHeaderEncoder;
import io.synod.codec.client.RejectCode;
import io.synod.codec.client.RejectedEncoder;
import io.synod.codec.frame.ClientFrame;
import io.synod.net.protocol.NodeAddress;
import io.synod.paxos.Configuration;
import io.synod.paxos.Member;
import io.synod.server.internal.clients.frontend.ClientConnection.Notice;
import io.synod.server.internal.statemachine.ClientSession;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Encodes and queues the messages that manage a connection. They are exempt from the limits of the
 * queue, because each answers a frame, and no frame is read from a client that has a backlog.
 */
final class ControlPublisher {
  private static final int HEADER_LENGTH = MessageHeaderEncoder.ENCODED_LENGTH;
  private static final int MAX_REASON_LENGTH = 256;

  private final UnsafeBuffer message =
      new UnsafeBuffer(new byte[NodeAddress.MAX_LIST_LENGTH + ClientFrame.MAX_OVERHEAD]);
  private final MessageHeaderEncoder header = new MessageHeaderEncoder();
  private final ClusterEncoder cluster = new ClusterEncoder();
  private final LeaderEncoder leader = new LeaderEncoder();
  private final ConnectedEncoder connected = new ConnectedEncoder();
  private final RejectedEncoder rejected = new RejectedEncoder();
  private final KeepAliveAckEncoder keepAliveAck = new KeepAliveAckEncoder();
  private final FrontendSettings settings;
  private final ConnectionTable connections;
  private final FrontendCounts counts;
  private int maxCommandLength;
  private Durability durability;
  private int configuration = 1;
  private String members;
  private int leaderId;
  private long ballot;

  ControlPublisher(
      final FrontendSettings settings,
      final ConnectionTable connections,
      final FrontendCounts counts) {
    this.settings = settings;
    this.connections = connections;
    this.counts = counts;
    members = list(settings.members());
    onAgreedSettings(settings.maxCommandLength(), Durability.valueOf(settings.durability().name()));
  }

  /** Converts an application's text to US-ASCII and truncates it, so that it can be sent. */
  static String sanitise(final String text) {
    final byte[] ascii = String.valueOf(text).getBytes(StandardCharsets.US_ASCII);
    return new String(
        ascii, 0, Math.min(ascii.length, MAX_REASON_LENGTH), StandardCharsets.US_ASCII);
  }

  /** Sets the agreed settings that a client learns when it is admitted. */
  void onAgreedSettings(final int commandLength, final Durability level) {
    maxCommandLength = commandLength;
    durability = level;
  }

  /** Has all clients told the members. Returns false if the configuration is not a newer one. */
  boolean onConfiguration(final Configuration latest) {
    if (latest.number() <= configuration) {
      return false;
    }
    configuration = latest.number();
    members = list(latest.members());
    for (final ClientConnection connection : connections.all()) {
      if (connection.isAuthenticated()) {
        connection.due.add(Notice.CLUSTER);
      }
      connections.schedule(connection);
    }
    return true;
  }

  /**
   * Has the idle clients told if the leader has changed.
   *
   * @param id the leader, or 0 if none is known.
   * @param ownBallot the ballot in which this node leads, or 0.
   */
  void onLeader(final int id, final long ownBallot) {
    if (id == leaderId && ownBallot == ballot) {
      return;
    }
    leaderId = id;
    ballot = ownBallot;
    for (int i = 0; i < connections.all().size(); i++) {
      final ClientConnection connection = connections.all().get(i);
      if (connection.state == ClientConnection.State.IDLE) {
        connections.schedule(connection, Notice.LEADER);
      }
    }
  }

  /** Queues the messages that are due to a client. */
  void sendDue(final ClientConnection connection) {
    sendClusterIfDue(connection);
    if (connection.due.remove(Notice.LEADER)) {
      send(
          connection,
          leader
              .wrapAndApplyHeader(message, 0, header)
              .ballot(ballot)
              .leaderId(leaderId)
              .encodedLength());
    }
    if (connection.due.remove(Notice.KEEP_ALIVE_ACK)) {
      keepAliveAck.wrapAndApplyHeader(message, 0, header).pushedThrough(connection.pushedThrough);
      send(connection, keepAliveAck.encodedLength());
    }
  }

  /** Rejects a client whose certificate or name is not acceptable. */
  void deny(final ClientConnection connection, final String reason) {
    if (connection.isLive()) {
      counts.authenticationFailures++;
    }
    reject(connection, RejectCode.NOT_AUTHENTICATED, reason);
  }

  /** Tells a client that it is admitted. The session is null for a read-only client. */
  void sendConnected(final ClientConnection connection, final ClientSession session) {
    sendClusterIfDue(connection);
    connected
        .wrapAndApplyHeader(message, 0, header)
        .sessionId(session == null ? 0 : session.id())
        .ballot(ballot)
        .appliedThrough(session == null ? 0 : session.appliedThrough())
        .confirmedThrough(session == null ? 0 : session.confirmedThrough())
        .pushedThrough(connection.pushedThrough)
        .maxCommandLength(maxCommandLength)
        .window(session == null ? 0 : session.window())
        .durability(durability);
    send(connection, connected.encodedLength());
  }

  /** Sends a connection's last message. */
  void reject(final ClientConnection connection, final RejectCode code, final String text) {
    reject(connection, code, 0, text);
  }

  /** Tells a client that one with a higher epoch has resumed its session. */
  void fence(final ClientConnection connection, final long latestEpoch) {
    reject(connection, RejectCode.FENCED, latestEpoch, "another client has resumed the session");
  }

  private void reject(
      final ClientConnection connection,
      final RejectCode code,
      final long latestEpoch,
      final String text) {
    if (connection.isLive()) {
      sendClusterIfDue(connection);
      connections.transition(connection, ClientConnection.State.REJECTED);
      connection.due.remove(Notice.KEEP_ALIVE_ACK);
      rejected
          .wrapAndApplyHeader(message, 0, header)
          .latestEpoch(latestEpoch)
          .reason(code)
          .text(sanitise(text));
      send(connection, rejected.encodedLength());
      counts.rejections++;
    }
  }

  private void sendClusterIfDue(final ClientConnection connection) {
    if (connection.due.remove(Notice.CLUSTER)) {
      cluster
          .wrapAndApplyHeader(message, 0, header)
          .sessionTimeoutMs((int) settings.sessionTimeoutMs())
          .configuration(configuration)
          .nodeId(settings.nodeId())
          .members(members);
      send(connection, cluster.encodedLength());
    }
  }

  private void send(final ClientConnection connection, final int bodyLength) {
    connection.replies.sendControl(message, HEADER_LENGTH + bodyLength);
    connections.schedule(connection);
  }

  private String list(final List<Member> nodes) {
    return NodeAddress.join(
        nodes.stream()
            .map(
                node ->
                    new NodeAddress(
                        node.id(), settings.endpoints().apply(node).toString(), roleOf(node)))
            .toList());
  }

  private static String roleOf(final Member member) {
    if (member.isProposer()) {
      return member.isAcceptor() ? "server" : "proposer";
    }
    return member.isLearner() ? "observer" : "witness";
  }
}
