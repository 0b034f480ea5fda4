package io.synod.client.internal;

import io.synod.client.internal.core.ClientConfig;
import io.synod.client.internal.core.ClientCore;
import io.synod.client.internal.core.ClientListeners;
import io.synod.client.internal.core.Connector;
import io.synod.net.protocol.ByteStream;
import io.synod.net.protocol.Endpoint;
import io.synod.net.protocol.Service;
import io.synod.net.socket.ClusterConnector;
import io.synod.net.socket.SocketStream;
import io.synod.net.tls.TlsContext;
import java.security.SecureRandom;
import java.util.List;
import java.util.function.Function;
import org.agrona.concurrent.SystemEpochNanoClock;
import org.agrona.concurrent.SystemNanoClock;

/** Connects a {@link ClientCore} to nodes over TCP. */
public final class NetworkConnector implements Connector {
  private final ClientConfig config;
  private final TlsContext tls;
  private final ClusterConnector cluster;
  private final Function<SocketStream, ByteStream> wrapper;

  /**
   * Creates a connector that has no resources of its own.
   *
   * @param tls null to connect without TLS.
   * @param wrapper is applied to each new connection.
   */
  public NetworkConnector(
      final ClientConfig config,
      final TlsContext tls,
      final Function<SocketStream, ByteStream> wrapper) {
    this.wrapper = wrapper;
    this.config = config;
    this.tls = tls;
    cluster = new ClusterConnector(Service.SESSION, config.clusterId(), tls);
  }

  /** Creates a client with the system's clocks and randomness. */
  public ClientCore newClient(final ClientListeners listeners) {
    return newClient(config, listeners);
  }

  /** Creates a client that resumes no session, and starts at these endpoints. */
  ClientCore newSession(final List<String> endpoints, final ClientListeners listeners) {
    return newClient(config.forNewSession(endpoints), listeners);
  }

  private ClientCore newClient(final ClientConfig settings, final ClientListeners listeners) {
    return new ClientCore(
        settings,
        listeners,
        this,
        SystemNanoClock.INSTANCE,
        new SystemEpochNanoClock(),
        new SecureRandom());
  }

  @Override
  public ByteStream open(final String endpoint, final int nodeId) {
    final SocketStream stream = cluster.connect(Endpoint.parse(endpoint), nodeId);
    if (tls != null) {
      HandshakeLimit.PROCESS.onStarted(
          stream::isConnecting,
          () -> stream.isOpen() || stream.failure() != null,
          System.nanoTime());
    }
    return wrapper.apply(stream);
  }

  @Override
  public boolean mayOpen(final boolean isStandby) {
    return tls == null || HandshakeLimit.PROCESS.mayStart(isStandby, System.nanoTime());
  }
}
