package io.synod.server.internal.frontend;

import io.synod.client.internal.protocol.MessageChannel;
import io.synod.codec.internal.frame.ReplyBuilder;
import io.synod.server.internal.wire.MessageKind;
import org.agrona.DirectBuffer;
import org.agrona.collections.Int2ObjectHashMap;
import org.agrona.concurrent.NanoClock;

/**
 * The follower's side of relaying. If a client cannot reach the leader, this node passes the
 * client's messages into a {@link Tunnel} to the leader, and the leader's messages back. It does
 * not interpret them, and keeps no state that the client's session depends on.
 *
 * <p>A tunnel carries exactly one connection epoch. If it closes, the client is redirected and
 * connects again in a higher epoch, as after the loss of any other stream.
 */
final class ClientRelay {
  /** Control messages are shorter than this, and every reply stream can carry it. */
  private static final int MAX_CONTROL_LENGTH = 8000;

  private final Int2ObjectHashMap<Relayed> byStream = new Int2ObjectHashMap<>();
  private final ConnectionTable connections;
  private final TunnelTable tunnels;
  private final NanoClock clock;
  private final FrontendCounts counts;
  private final int nodeId;
  private final int maxEgressLength;

  /** The node to which clients are relayed, or negative if there is none. */
  private int target = -1;

  ClientRelay(
      final FrontendSettings settings,
      final ConnectionTable connections,
      final TunnelTable tunnels,
      final NanoClock clock,
      final FrontendCounts counts) {
    this.connections = connections;
    this.tunnels = tunnels;
    this.clock = clock;
    this.counts = counts;
    nodeId = settings.nodeId();
    maxEgressLength =
        Math.max(
            Math.max(MAX_CONTROL_LENGTH, settings.mtu()),
            ReplyBuilder.lengthOf(settings.maxReplyLength()) + MessageKind.MAX_EXTENSION);
  }

  /** Follows the leader, which is negative if none is known. A change closes all tunnels. */
  void onLeader(final int leaderId) {
    final int next = leaderId == nodeId ? -1 : leaderId;
    if (next != target) {
      target = next;
      byStream.values().forEach(relayed -> relayed.tunnel.close());
    }
  }

  /** Returns the connection that is relayed for a stream, or null. */
  ClientConnection find(final int stream) {
    final Relayed relayed = byStream.isEmpty() ? null : byStream.get(stream);
    return relayed != null && relayed.isCurrent() ? relayed.connection : null;
  }

  /**
   * Handles a request to relay an epoch. Only a client that has authenticated to this node on the
   * same stream may ask, so that others cannot use up the tunnels.
   *
   * @return the connection if the request must be passed on, otherwise null.
   */
  ClientConnection onRequest(
      final int stream, final long clientId, final long nonce, final long epoch) {
    final ClientConnection connection = connections.findByStream(stream, clientId, nonce);
    if (connection == null || epoch < connection.epoch()) {
      return null;
    }
    // A second tunnel in the same epoch would hide from the client that the first lost messages.
    if (epoch > connection.epoch()) {
      connection.onRelayRequest(epoch, clock.nanoTime());
      open(connection);
    }
    if (connection.tunnel() == null) {
      connection.redirect();
      return null;
    }
    return connection;
  }

  /** Passes a client's message to the leader. Returns false on back pressure. */
  boolean forward(
      final ClientConnection connection,
      final DirectBuffer buffer,
      final int offset,
      final int length) {
    connection.onHeard(clock.nanoTime());
    return connection.tunnel().offer(buffer, offset, length) != MessageChannel.BACK_PRESSURED;
  }

  private void open(final ClientConnection connection) {
    final Tunnel tunnel = target < 0 ? null : tunnels.open(target, maxEgressLength);
    if (tunnel != null) {
      final Relayed relayed = new Relayed(connection, tunnel);
      tunnel.receiver(relayed);
      byStream.put(connection.stream(), relayed);
      connection.startRelaying(tunnel);
      counts.relaysOpened++;
      counts.relayedClients++;
    }
  }

  private final class Relayed implements Tunnel.Receiver {
    private final ClientConnection connection;
    private final Tunnel tunnel;
    private final int stream;

    Relayed(final ClientConnection connection, final Tunnel tunnel) {
      this.connection = connection;
      this.tunnel = tunnel;
      stream = connection.stream();
    }

    boolean isCurrent() {
      return connection.tunnel() == tunnel;
    }

    @Override
    public boolean onMessage(final DirectBuffer buffer, final int offset, final int length) {
      final ReplyChannel replies = connection.replies();
      return isCurrent()
          && replies.isWritable()
          && replies.channel().offer(buffer, offset, length) > 0;
    }

    @Override
    public void onClosed() {
      counts.relayedClients--;
      byStream.remove(stream, this);
      if (isCurrent()) {
        connection.release();
        connection.redirect();
      }
    }
  }
}
