package io.synod.server.internal.host;

import io.synod.client.internal.protocol.Endpoint;
import io.synod.paxos.internal.Configuration;
import io.synod.paxos.internal.Member;
import io.synod.server.internal.config.NodeConfig;
import io.synod.server.internal.config.NodeSettings;
import io.synod.server.internal.listener.Listener;
import io.synod.server.internal.listener.ListenerLimits;
import io.synod.server.internal.runtime.ErrorLog;
import io.synod.server.internal.startup.EndpointCheck;
import java.io.IOException;
import java.util.Map;
import java.util.stream.Collectors;

/** Sets up a node's {@link Listener} from its settings and its configuration. */
final class NodeListener {
  private NodeListener() {}

  /**
   * Binds the node's TCP port.
   *
   * @throws IllegalStateException if the port is not available.
   */
  static Listener open(final NodeConfig config, final ErrorLog log) {
    // As many read-only clients as sessions, and as many again that replace a broken connection.
    final int wanted = 3 * config.sessionLimit() + 256;
    final ListenerLimits limits =
        ListenerLimits.of(wanted, config.get(NodeSettings.SESSION_TIMEOUT_MS));
    if (limits.connections() < config.sessionLimit()) {
      log.onWarning(
          "can serve only "
              + limits.connections()
              + " clients although session.limit="
              + config.sessionLimit()
              + ": raise the limit on open files (ulimit -n)");
    }
    final int adminPort =
        config.httpPort().equals(NodeSettings.OFF) ? 0 : EndpointCheck.httpPort(config);
    try {
      return new Listener(config.bindAddress(), config.tls(), limits, adminPort, log);
    } catch (final IOException e) {
      throw EndpointCheck.cannotListen(config, "TCP", config.bindAddress(), e);
    }
  }

  /** Returns the addresses of a configuration's nodes by id. */
  static Map<Integer, Endpoint> members(final NodeConfig config, final Configuration latest) {
    return latest.members().stream().collect(Collectors.toMap(Member::id, config::endpointOf));
  }
}
