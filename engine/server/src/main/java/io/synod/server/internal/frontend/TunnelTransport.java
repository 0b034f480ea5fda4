package io.synod.server.internal.frontend;

import io.synod.client.internal.protocol.MessageChannel;
import org.agrona.DirectBuffer;
import org.agrona.collections.Int2ObjectHashMap;

/**
 * The leader's side of relaying. It adds the tunnels that other nodes have opened to a node's
 * client transport, so that the frontend sees a relayed client as one more stream. Authentication,
 * fencing and deduplication are therefore the same as on the direct path.
 */
final class TunnelTransport implements ClientTransport {
  private static final String PREFIX = "relay:";

  private final Int2ObjectHashMap<Tunnel> byStream = new Int2ObjectHashMap<>();
  private final ClientTransport direct;

  /** The tunnel whose message is being handled, or null. */
  private Tunnel current;

  TunnelTransport(final ClientTransport direct) {
    this.direct = direct;
  }

  /** Returns true if a routed endpoint names a tunnel. */
  static boolean isTunnel(final String endpoint) {
    return endpoint.startsWith(PREFIX);
  }

  /**
   * Returns true if a stream id belongs to a tunnel. A direct sender chooses its own id and may
   * guess this one, so its messages must be dropped. Otherwise it could act for the relayed client.
   */
  boolean owns(final int stream) {
    return !byStream.isEmpty() && byStream.containsKey(stream);
  }

  /** Returns the receiver that passes the messages of a new tunnel to the frontend. */
  Tunnel.Receiver accept(final Tunnel tunnel, final IngressAdapter ingress) {
    final int stream = (int) tunnel.nonce();
    byStream.put(stream, tunnel);
    return new Tunnel.Receiver() {
      @Override
      public boolean onMessage(final DirectBuffer buffer, final int offset, final int length) {
        current = tunnel;
        final boolean isConsumed = ingress.onRelayedMessage(stream, buffer, offset, length);
        current = null;
        return isConsumed;
      }

      @Override
      public void onClosed() {
        byStream.remove(stream);
        ingress.onStreamEnded(stream);
      }
    };
  }

  @Override
  public ConnectRequest route(final ConnectRequest request) {
    if (current != null) {
      return request.withEndpoint(PREFIX + current.peer + ":" + request.stream());
    }
    return isTunnel(request.endpoint()) ? null : direct.route(request);
  }

  @Override
  public void onAuthenticated(final ConnectRequest request) {
    if (current == null) {
      direct.onAuthenticated(request);
    }
  }

  @Override
  public String hostOf(final int stream) {
    return direct.hostOf(stream);
  }

  /** A tunnel's registration id is its stream with the sign bit set. Other ids are not negative. */
  @Override
  public long open(final String endpoint) {
    return current == null
        ? direct.open(endpoint)
        : Long.MIN_VALUE | Integer.toUnsignedLong((int) current.nonce());
  }

  @Override
  public MessageChannel find(final long registrationId) {
    if (registrationId >= 0) {
      return direct.find(registrationId);
    }
    final Tunnel tunnel = byStream.get((int) registrationId);
    if (tunnel == null) {
      throw new OpenFailedException(new IllegalStateException("the tunnel is closed"));
    }
    return tunnel;
  }

  @Override
  public void cancel(final long registrationId) {
    if (registrationId >= 0) {
      direct.cancel(registrationId);
    } else if (byStream.containsKey((int) registrationId)) {
      byStream.get((int) registrationId).close();
    }
  }
}
