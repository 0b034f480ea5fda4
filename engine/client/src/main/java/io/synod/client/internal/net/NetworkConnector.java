package io.synod.client.internal.net;

import io.synod.client.internal.core.ClientConfig;
import io.synod.client.internal.core.ClientCore;
import io.synod.client.internal.core.ClientListeners;
import io.synod.client.internal.core.Connector;
import io.synod.client.internal.protocol.ByteStream;
import io.synod.client.internal.protocol.Endpoint;
import io.synod.client.internal.protocol.Service;
import io.synod.client.internal.tls.TlsContext;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.HashMap;
import java.util.Map;
import org.agrona.concurrent.SystemEpochNanoClock;
import org.agrona.concurrent.SystemNanoClock;

/** Connects a {@link ClientCore} to nodes over TCP, or over shared memory on a node's host. */
public final class NetworkConnector implements Connector {
  private final Map<String, LocalNode> localNodes = new HashMap<>();
  private final ClientConfig config;
  private final TlsContext tls;

  /**
   * Creates a connector that has no resources of its own.
   *
   * @param tls null to connect without TLS.
   * @param aeronDirectories the directories of the nodes on this host, by endpoint.
   */
  public NetworkConnector(
      final ClientConfig config, final TlsContext tls, final Map<String, Path> aeronDirectories) {
    this.config = config;
    this.tls = tls;
    aeronDirectories.forEach(
        (endpoint, directory) -> {
          checkAeron();
          localNodes.put(endpoint, new LocalNode(Endpoint.parse(endpoint), directory));
        });
  }

  private static void checkAeron() {
    try {
      Class.forName("io.aeron.Aeron", false, NetworkConnector.class.getClassLoader());
    } catch (final ClassNotFoundException e) {
      throw new IllegalStateException(
          "localNode needs Aeron: add the dependency io.aeron:aeron-client", e);
    }
  }

  /** Creates a client with the system's clocks and randomness. */
  public ClientCore newClient(final ClientListeners listeners) {
    return new ClientCore(
        config,
        listeners,
        this,
        SystemNanoClock.INSTANCE,
        new SystemEpochNanoClock(),
        new SecureRandom());
  }

  @Override
  public ByteStream open(final String endpoint, final int nodeId) {
    if (nodeId == 0 && isLocal(endpoint)) {
      return localNodes
          .get(endpoint)
          .open(config.clusterId(), tls == null ? "" : tls.own().principal());
    }
    final SocketStream stream =
        SocketStream.connect(
            Endpoint.parse(endpoint), Service.SESSION, nodeId, config.clusterId(), tls);
    if (tls != null) {
      HandshakeLimit.PROCESS.onStarted(
          () -> stream.isOpen() || stream.failure() != null, System.nanoTime());
    }
    return stream;
  }

  @Override
  public boolean mayOpen(final boolean isStandby) {
    return tls == null || HandshakeLimit.PROCESS.mayStart(isStandby, System.nanoTime());
  }

  @Override
  public boolean isLocal(final String endpoint) {
    return localNodes.containsKey(endpoint);
  }
}
