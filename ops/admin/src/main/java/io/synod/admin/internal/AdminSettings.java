package io.synod.admin.internal;

import io.synod.net.protocol.Endpoint;
import io.synod.net.tls.TlsContext;
import io.synod.server.internal.config.NodeConfig;
import io.synod.server.internal.config.NodeSettings;
import io.synod.server.internal.node.startup.EndpointCheck;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.List;

/**
 * The part of a node's settings that an {@link AdminServer} needs.
 *
 * @param nodeAddress the local address of the node, at which it answers probes.
 * @param adminAddress the local address at which operators reach it.
 * @param port the TCP port, or 0 to let the operating system choose one.
 * @param tls null if the server does not speak TLS.
 * @param adminToken null if no token allows admin requests.
 * @param readToken null if no token allows only reading.
 * @param knownApis the admin APIs that the settings name, including the node's own.
 */
record AdminSettings(
    InetAddress nodeAddress,
    InetAddress adminAddress,
    int port,
    TlsContext tls,
    String adminToken,
    String readToken,
    List<Endpoint> knownApis) {

  static AdminSettings of(final NodeConfig config) {
    final InetAddress nodeAddress = resolve("bind.address", config.bindAddress().host());
    final InetAddress adminAddress = adminAddress(config);
    final List<Endpoint> known = new ArrayList<>();
    config.seeds().forEach(seed -> known.add(MembersJson.adminApi(config.httpPort(), seed)));
    known.add(MembersJson.adminApi(config.httpPort(), config.ownEndpoint()));
    config
        .listedMembers()
        .forEach(member -> known.add(MembersJson.adminApi(config.httpPort(), member.endpoint())));
    final int port = EndpointCheck.httpPort(config);
    if (adminAddress != null) {
      known.add(new Endpoint(config.get(NodeSettings.ADMIN_BIND_ADDRESS), port));
    }
    return new AdminSettings(
        nodeAddress,
        adminAddress == null ? nodeAddress : adminAddress,
        port,
        config.tls(),
        config.adminToken(),
        config.readToken(),
        List.copyOf(known));
  }

  /** Returns the value of {@code admin.bind.address} as a local address, or null if it is empty. */
  static InetAddress adminAddress(final NodeConfig config) {
    final String host = config.get(NodeSettings.ADMIN_BIND_ADDRESS);
    if (host.isEmpty()) {
      return null;
    }
    try (ServerSocket probe = new ServerSocket(0, 1, resolve("admin.bind.address", host))) {
      return probe.getInetAddress();
    } catch (final IOException e) {
      throw new IllegalArgumentException(
          "admin.bind.address=" + host + " is not an address of this host: correct it", e);
    }
  }

  /** Returns the addresses to listen on. A wildcard address also covers the other one. */
  List<InetAddress> listeners() {
    if (nodeAddress.isAnyLocalAddress() || nodeAddress.equals(adminAddress)) {
      return List.of(nodeAddress);
    }
    return adminAddress.isAnyLocalAddress()
        ? List.of(adminAddress)
        : List.of(nodeAddress, adminAddress);
  }

  private static InetAddress resolve(final String setting, final String host) {
    try {
      return InetAddress.getByName(host);
    } catch (final UnknownHostException e) {
      throw new IllegalArgumentException(
          setting + "=" + host + " does not resolve: correct the name, or use an IP address", e);
    }
  }
}
