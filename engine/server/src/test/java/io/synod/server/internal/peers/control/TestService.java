package io.synod.server.internal.peers.control;

import io.synod.net.protocol.Endpoint;
import io.synod.net.protocol.Greeting;
import io.synod.net.protocol.Service;
import io.synod.net.socket.BlockingStream;
import io.synod.net.socket.SocketStream;
import io.synod.net.tls.TlsContext;
import io.synod.server.internal.clients.listener.Listener;
import io.synod.server.internal.clients.listener.ListenerLimits;
import io.synod.server.internal.peers.transport.RecordingListener;
import java.io.IOException;
import java.io.UncheckedIOException;

/** A real TCP port that offers the service for members, without a node. */
public final class TestService implements AutoCloseable {
  private final RecordingListener logger = new RecordingListener();
  private final Listener listener;
  private final ControlServer server;

  /** Listens on a free port of the loopback address. TLS may be null. */
  public TestService(
      final long clusterId, final TlsContext tls, final ControlServer.Handler handler) {
    this(new Endpoint("127.0.0.1", 0), clusterId, tls, handler);
  }

  public TestService(
      final Endpoint address,
      final long clusterId,
      final TlsContext tls,
      final ControlServer.Handler handler) {
    try {
      listener = new Listener(address, tls, ListenerLimits.of(1024, 10_000), 0, logger);
    } catch (final IOException e) {
      throw new UncheckedIOException(e);
    }
    server = new ControlServer(handler, logger);
    listener.identify(0, clusterId);
    listener.serveMembers(server);
  }

  /** Sends one request to a node. TLS may be null. */
  public static ControlMessage ask(
      final Endpoint node, final TlsContext tls, final ControlMessage request) throws IOException {
    try (BlockingStream stream = connect(node, tls)) {
      stream.awaitOpen(60_000);
      return ControlClient.exchange(stream, request);
    }
  }

  public static BlockingStream connect(final Endpoint node, final TlsContext tls)
      throws IOException {
    return new BlockingStream(
        SocketStream.connect(
            node,
            Greeting.hello(Service.MEMBER, Greeting.ANY_NODE, Greeting.ANY_CLUSTER),
            tls,
            SocketStream.Owner.NONE));
  }

  public int port() {
    return listener.localPort();
  }

  public Endpoint endpoint() {
    return new Endpoint("127.0.0.1", port());
  }

  public Listener listener() {
    return listener;
  }

  @Override
  public void close() {
    listener.close();
    server.close();
  }
}
