package io.synod.server.internal.node.host;

import io.synod.net.protocol.Endpoint;
import io.synod.net.tls.Identity;
import io.synod.paxos.Configuration;
import io.synod.paxos.Member;
import io.synod.server.internal.clients.frontend.ConnectionLimits;
import io.synod.server.internal.clients.listener.Listener;
import io.synod.server.internal.clients.listener.ListenerLimits;
import io.synod.server.internal.clients.listener.PortTimeouts;
import io.synod.server.internal.config.NodeConfig;
import io.synod.server.internal.config.NodeSettings;
import io.synod.server.internal.node.startup.EndpointCheck;
import io.synod.server.internal.runtime.ErrorLogger;
import io.synod.server.internal.storage.datadir.StoredMembership;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** Sets up a node's {@link Listener} from its settings and its configuration. */
final class NodeListener {

  /** The connections that have been accepted, but not yet judged by their service. */
  private static final int MAX_ARRIVING = 64;

  /** The other members need this many connections to fetch events. */
  private static final int MIN_SUBSCRIBERS = 8;

  private NodeListener() {}

  /**
   * Binds the node's TCP port.
   *
   * @throws IllegalArgumentException if the node lacks the TLS that its address needs.
   * @throws IllegalStateException if the port is not available.
   */
  static Listener open(final NodeConfig config, final ErrorLogger logger) {
    EndpointCheck.requireTls(config);
    checkCertificate(config);
    final int subscribers = subscribers(config);
    final int clients =
        ConnectionLimits.maxConnections(config.sessionLimit()) + config.sessionLimit();
    final int wanted = Math.max(clients, subscribers) + subscribers + MAX_ARRIVING;
    final ListenerLimits limits =
        ListenerLimits.of(
            wanted,
            Math.max(
                PortTimeouts.MIN_FORWARD_SILENCE_MS, config.get(NodeSettings.SESSION_TIMEOUT_MS)));
    if (clientRoom(config, limits) < config.sessionLimit()) {
      logger.onWarning(
          "can serve only "
              + clientRoom(config, limits)
              + " clients although session.limit="
              + config.sessionLimit()
              + ": raise the limit on open files (ulimit -n)");
    }
    final int adminPort = config.hasHttp() ? EndpointCheck.httpPort(config) : 0;
    try {
      final Endpoint address = config.networkTap().listenAddress(config.bindAddress());
      return new Listener(address, config.tls(), limits, adminPort, logger);
    } catch (final IOException e) {
      throw EndpointCheck.cannotListen(config, "TCP", config.bindAddress(), e);
    }
  }

  /**
   * Returns the feed's limit on connections. If descriptors are scarce, it gets at most half. A
   * feed that nobody has sized gets only what the clients leave.
   */
  static int feedRoom(final NodeConfig config, final ListenerLimits limits) {
    final long wanted = subscribers(config);
    final long clients = ConnectionLimits.maxConnections(config.sessionLimit());
    final long share =
        config.isFeedAutomatic()
            ? room(limits) - clients
            : wanted * room(limits) / (wanted + clients);
    return (int)
        Math.min(wanted, Math.max(MIN_SUBSCRIBERS, Math.min(share, limits.connections() / 2)));
  }

  /** Returns the number of connections that the port has left for the frontend. */
  static int clientRoom(final NodeConfig config, final ListenerLimits limits) {
    return room(limits) - feedRoom(config, limits);
  }

  /** The services must be full before the port, because only they can make room for a principal. */
  private static int room(final ListenerLimits limits) {
    return limits.connections() - Math.min(MAX_ARRIVING, limits.connections() / 8);
  }

  private static int subscribers(final NodeConfig config) {
    return config.isFeedEnabled() ? config.get(NodeSettings.FEED_CONNECTION_LIMIT).intValue() : 0;
  }

  /**
   * Refuses the first start of a node that its peers would refuse. A node that has data starts with
   * a warning instead, as it would keep running, and takes part as soon as its files are renewed.
   */
  static void checkCertificate(final NodeConfig config) {
    final Identity own = config.tls() == null ? null : config.tls().own();
    if (own != null && own.role() != Identity.Role.MEMBER) {
      throw new IllegalArgumentException(
          "tls.certificate.file is the certificate of " + own + ": a node needs a member's");
    }
    if (own == null || StoredMembership.exists(config.dataDirectory())) {
      return;
    }
    final String address = config.ownEndpoint().toString();
    // A restored cluster has a new id, but keeps its certificates, also for nodes that join it.
    if (config.bootstrap() && config.clusterId() != own.clusterId()) {
      throw new IllegalArgumentException(
          "tls.certificate.file is for cluster "
              + own.clusterId()
              + ", but cluster.id="
              + config.clusterId()
              + ": correct cluster.id, or run synod init for a new cluster. Only a restored cluster"
              + " keeps the certificates of another id");
    }
    if (!own.name().equalsIgnoreCase(address)) {
      throw new IllegalArgumentException(
          "tls.certificate.file is the certificate of "
              + own
              + ", but this node's address is "
              + address
              + ": run synod cert issue member "
              + address);
    }
    if (!config.tls().refusal().isEmpty()) {
      throw new IllegalArgumentException(config.tls().refusal());
    }
  }

  /** Makes the node refuse the certificates that its cluster has revoked. */
  static void followRevocations(final NodeConfig config, final Supplier<List<Long>> revoked) {
    if (config.tls() != null) {
      config.tls().revocations().follow(revoked);
    }
  }

  /** Returns the addresses of a configuration's nodes by id. */
  static Map<Integer, Endpoint> members(final NodeConfig config, final Configuration latest) {
    return latest.members().stream().collect(Collectors.toMap(Member::id, config::endpointOf));
  }
}
