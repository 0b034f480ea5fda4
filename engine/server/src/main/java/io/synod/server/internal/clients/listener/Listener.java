package io.synod.server.internal.clients.listener;

import io.synod.net.protocol.Endpoint;
import io.synod.net.protocol.Greeting;
import io.synod.net.protocol.Service;
import io.synod.net.socket.SocketStream;
import io.synod.net.tls.TlsContext;
import io.synod.server.internal.peers.control.ControlServer;
import io.synod.server.internal.runtime.ErrorLogger;
import io.synod.server.internal.runtime.metrics.Metric;
import io.synod.server.internal.runtime.metrics.Metrics;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.channels.ServerSocketChannel;
import java.util.Map;
import java.util.function.Consumer;
import org.agrona.CloseHelper;

/**
 * Owns a node's TCP port. One thread accepts connections, greets them, performs the TLS handshake
 * and hands them to a service. Another thread forwards connections to other members. Any thread may
 * call the methods of this class.
 */
public final class Listener implements AutoCloseable {
  private static final int BACKLOG = 4096;

  private final Port port;
  private final ServerSocketChannel server;
  private Forwarder forwarder;
  private Greeter greeter;

  /**
   * Binds the port and starts the threads. Until {@link #identify}, the node has no id.
   *
   * @param address a numeric address.
   * @param tls null if the node does not use TLS.
   * @param adminPort is named to a caller that speaks HTTP, or 0 if there is no admin API.
   */
  public Listener(
      final Endpoint address,
      final TlsContext tls,
      final ListenerLimits limits,
      final int adminPort,
      final ErrorLogger logger)
      throws IOException {
    server = ServerSocketChannel.open();
    port = new Port(tls, limits, adminPort, logger);
    try {
      server.setOption(StandardSocketOptions.SO_REUSEADDR, true);
      server.bind(new InetSocketAddress(address.host(), address.port()), BACKLOG);
      server.configureBlocking(false);
      forwarder = new Forwarder(port);
      greeter = new Greeter(port, server, forwarder);
      forwarder.start();
      greeter.start();
    } catch (final IOException | RuntimeException e) {
      close();
      throw e;
    }
  }

  public int localPort() {
    return server.socket().getLocalPort();
  }

  /** Sets the ids in the welcome. The cluster id may be {@link Greeting#ANY_CLUSTER}. */
  public void identify(final int nodeId, final long clusterId) {
    port.clusterId = clusterId;
    port.nodeId = nodeId;
  }

  /** Sets the history id in the welcome. Without one, the port serves only members. */
  public void enterHistory(final long historyId) {
    port.historyId = historyId;
  }

  public long historyId() {
    return port.historyId;
  }

  /** Sets the members to which connections may be forwarded, by id. */
  public void forwardTo(final Map<Integer, Endpoint> members) {
    forwarder.members = Map.copyOf(members);
  }

  /** Returns true if forwarding to a member has failed, and its port has not answered since. */
  public boolean cannotForwardTo(final int nodeId) {
    return forwarder.probes.isFailing(nodeId);
  }

  /**
   * Offers a service, or withdraws it if the handler is null. The handler runs on the listener's
   * thread and must not block. It receives an open stream that may have buffered input, checks the
   * peer's role and name, and must close the stream in the end.
   */
  public void serve(final Service service, final Consumer<SocketStream> handler) {
    port.handlers.compute(service, (key, old) -> handler);
  }

  /** Offers the service for members, and runs it on the listener's thread. The caller closes it. */
  public void serveMembers(final ControlServer members) {
    greeter.poll(members);
    serve(Service.MEMBER, members::accept);
  }

  /** Tells callers that this node will not offer a service, so that they need not wait for it. */
  public void decline(final Service service) {
    port.declined.add(service);
  }

  /** Begins to connect to another node, with this node's cluster id and TLS. */
  public SocketStream connect(final Endpoint node, final Service service) {
    final Greeting hello =
        Greeting.hello(service, Greeting.ANY_NODE, port.clusterId).inHistory(port.historyId);
    return SocketStream.connect(node, hello, port.tls, port.uncounted);
  }

  public ListenerLimits limits() {
    return port.limits;
  }

  /** Returns the number of connections that the services hold. */
  public int connections() {
    return port.served.get() + port.servedMembers.get();
  }

  /** Returns what an operator should know about the TLS files, or an empty string. */
  public String certificateWarning() {
    return port.certificates == null ? "" : port.certificates.warning();
  }

  /** Returns true if peers refuse this node's certificate, so that nobody can connect. */
  public boolean isCertificateRefused() {
    return port.certificates != null && port.certificates.isRefused();
  }

  public void registerMetrics(final Metrics metrics) {
    metrics.register(Metric.CONNECTIONS, this::connections);
    metrics.register(Metric.CONNECTIONS_UNFINISHED, greeter::unfinished);
    metrics.register(Metric.CONNECTIONS_FORWARDED, forwarder::count);
    metrics.register(Metric.CONNECTIONS_REFUSED, port.refused::get);
    if (port.tls != null) {
      metrics.register(
          Metric.CERTIFICATE_EXPIRY_TIMESTAMP_SECONDS, () -> port.tls.expiry().getEpochSecond());
      metrics.register(
          Metric.AUTHORITY_EXPIRY_TIMESTAMP_SECONDS,
          () -> port.tls.authorityExpiry().getEpochSecond());
    }
  }

  /** Closes the port and all connections that no service holds. */
  @Override
  public void close() {
    CloseHelper.quietCloseAll(greeter, forwarder, server, port);
  }
}
