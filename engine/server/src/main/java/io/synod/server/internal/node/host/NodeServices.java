package io.synod.server.internal.node.host;

import io.synod.net.protocol.Service;
import io.synod.server.internal.clients.listener.Listener;
import io.synod.server.internal.config.NodeConfig;
import io.synod.server.internal.node.admin.AdminService;
import io.synod.server.internal.node.admin.AdminSource;
import io.synod.server.internal.node.export.ExportServer;
import io.synod.server.internal.node.startup.ConfigurationSearch;
import io.synod.server.internal.node.startup.EndpointCheck;
import io.synod.server.internal.node.startup.MemberService;
import io.synod.server.internal.node.startup.PackageSettings;
import io.synod.server.internal.peers.control.ControlServer;
import io.synod.server.internal.replica.health.NodeWarnings;
import io.synod.server.internal.replica.membership.MembershipWatch;
import io.synod.server.internal.runtime.NodeLogger;
import io.synod.server.internal.storage.datadir.StoredMembership;
import io.synod.server.internal.storage.snapshot.SnapshotManager;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.agrona.CloseHelper;

/**
 * Everything that a node serves on threads beside its duty cycle. The TCP port and the HTTP server
 * open early, so that a starting node answers probes. The rest needs an agent that has started.
 */
final class NodeServices implements AutoCloseable {
  private final NodeLogger logger;

  // These are null until they are opened.
  private Listener listener;
  private AdminService adminServer;

  // These are null until the agent has started.
  private ConfigurationSearch search;
  private NodeWarnings warnings;
  private ControlServer control;
  private ExportServer exportServer;

  NodeServices(final NodeLogger logger) {
    this.logger = logger;
  }

  /** Opens the TCP port unless it is open, and returns it. */
  Listener openPort(final NodeConfig config) {
    if (listener == null) {
      listener = NodeListener.open(config, logger);
    }
    return listener;
  }

  /** Starts the HTTP server unless it runs, and sets why the starting node is not ready. */
  void reportNotReady(final NodeConfig config, final String reason) {
    if (!config.hasHttp()) {
      return;
    }
    if (adminServer == null) {
      EndpointCheck.requireTls(config);
      // Before the first start, a fault is a mistake in the settings, and no vote is at stake.
      adminServer = new NodeHttp(config, !StoredMembership.exists(config.dataDirectory()), logger);
    }
    adminServer.notReady(reason);
  }

  /** Begins to serve the other members, the archivers and the admin API. */
  void start(
      final NodeConfig config,
      final NodeAgent agent,
      final AdminSource node,
      final BooleanSupplier hasEnded) {
    final MembershipWatch watch = agent.group().membership();
    NodeListener.followRevocations(config, () -> watch.view().revoked());
    search = new ConfigurationSearch(config, agent.founding(), agent.group(), hasEnded, logger);
    warnings =
        new NodeWarnings(
            PackageSettings.health(config),
            agent.group().health(),
            watch,
            metric -> agent.counters().value(metric.key(), 0),
            List.of(
                () -> List.of(adminServer == null ? "" : adminServer.warning()),
                () -> List.of(listener.certificateWarning()),
                () -> List.of(agent.feed().problem()),
                () -> List.of(agent.journal().queueViewWarning()),
                agent.archiveProgress()::warnings,
                agent.group()::clockWarnings,
                agent.group()::serviceWarnings,
                search::warnings));
    final MemberService service =
        new MemberService(
            config, agent.founding(), watch, agent.peers(), () -> node.notReadyReason().isEmpty());
    control = new ControlServer(service, logger);
    exportServer =
        new ExportServer(
            agent.group(),
            config.dataDirectory().resolve(SnapshotManager.DIRECTORY),
            service::describe,
            agent.feed().admission()::refusal,
            agent.archiveProgress(),
            logger);
    listener.serve(Service.EXPORT, exportServer::accept);
    listener.serveMembers(control);
    if (config.hasHttp()) {
      adminServer.serve(node);
    }
  }

  /** Returns the collector of the warnings of the agent and of these services. */
  NodeWarnings warnings() {
    return warnings;
  }

  /** Closes all but the TCP port, which the agent needs until it has stopped. */
  @Override
  public void close() {
    CloseHelper.closeAll(control, exportServer, search, adminServer);
  }

  /** The agent closes the port, unless the start has failed before the agent's. */
  void closePort() {
    CloseHelper.quietClose(listener);
  }
}
