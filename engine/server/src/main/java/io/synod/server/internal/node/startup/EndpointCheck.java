package io.synod.server.internal.node.startup;

import io.aeron.CommonContext;
import io.synod.net.protocol.Endpoint;
import io.synod.server.common.DriverMode;
import io.synod.server.internal.config.NodeConfig;
import io.synod.server.internal.config.NodeSettings;
import io.synod.server.internal.runtime.NodeLogger;
import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;

/**
 * Tries a node's UDP port, so that a second process for the node or a wrong address is reported at
 * once.
 */
public final class EndpointCheck {
  private static final long DRIVER_TIMEOUT_MS = 5_000;

  private EndpointCheck() {}

  /**
   * Binds the port and closes it again.
   *
   * @throws IllegalStateException if the port cannot be bound.
   */
  public static void check(final NodeConfig config, final NodeLogger logger) {
    final Endpoint self = config.bindAddress();
    final InetAddress host = new InetSocketAddress(self.host(), 0).getAddress();
    if (!config.bind().reason().isEmpty()) {
      logger.onWarning(
          String.format(
                  Locale.ROOT,
                  "listens on all interfaces (%s) because its advertised host %s; set bind.address to",
                  self,
                  config.bind().reason())
              + " choose the interface");
    }
    // An external driver holds a dead node's ports for a while and reuses them when the node
    // restarts, so they may be in use.
    if (config.driverMode() != DriverMode.EXTERNAL) {
      checkUdp(config, host, self);
    } else {
      checkDriver(Path.of(config.aeronDirectory()));
    }
  }

  /**
   * Refuses a node that would serve other hosts without TLS, unless its settings choose that.
   *
   * @throws IllegalArgumentException if the node must not listen.
   */
  public static void requireTls(final NodeConfig config) {
    if (config.tls() != null || !config.get(NodeSettings.TLS_REQUIRED)) {
      return;
    }
    final String adminHost = config.hasHttp() ? config.get(NodeSettings.ADMIN_BIND_ADDRESS) : "";
    for (final String host : List.of(config.bindAddress().host(), adminHost)) {
      final InetAddress address =
          host.isEmpty() ? null : new InetSocketAddress(host, 0).getAddress();
      if (address != null && !address.isLoopbackAddress()) {
        throw new IllegalArgumentException(
            "the node has no TLS, so every host that reaches it on "
                + host
                + " could pose as any client or member and read all data: create certificates with"
                + " synod init, or set tls.required=false if only trusted hosts can reach it");
      }
    }
  }

  /** The local port on which the HTTP server listens. */
  public static int httpPort(final NodeConfig config) {
    return config.httpPort().equals(NodeSettings.AUTO)
        ? config.bindAddress().adminApi().port()
        : Integer.parseInt(config.httpPort());
  }

  private static void checkUdp(
      final NodeConfig config, final InetAddress host, final Endpoint endpoint) {
    try (DatagramSocket socket = new DatagramSocket(null)) {
      socket.setReuseAddress(false);
      socket.bind(new InetSocketAddress(host, endpoint.port()));
    } catch (final IOException e) {
      throw cannotListen(config, "UDP", endpoint, e);
    }
  }

  /** Explains why a port cannot be bound. */
  public static IllegalStateException cannotListen(
      final NodeConfig config,
      final String protocol,
      final Endpoint endpoint,
      final IOException e) {
    return new IllegalStateException(
        (config.hasIdentity() ? "node " + config.nodeId() : "the node")
            + " cannot listen on "
            + protocol
            + " "
            + endpoint
            + ": "
            + e.getMessage()
            + (String.valueOf(e.getMessage()).contains("in use")
                ? "; another process holds the port: check whether this node is already running with data.dir="
                    + config.dataDirectory()
                    + "; the ports come from members"
                : "; bind.address must be an address of this host"),
        e);
  }

  /** Runs before the data directory is created, so that the same start can be retried. */
  private static void checkDriver(final Path directory) {
    final boolean isActive =
        CommonContext.isDriverActive(directory.toFile(), DRIVER_TIMEOUT_MS, ignored -> {});
    if (!isActive) {
      throw new IllegalStateException(
          "no media driver is running in aeron.dir="
              + directory
              + "; start it first, or set another driver.mode");
    }
  }
}
