package io.synod.server.internal.node.host;

import io.synod.api.StateMachine;
import io.synod.server.internal.clients.listener.Listener;
import io.synod.server.internal.config.NodeConfig;
import io.synod.server.internal.node.admin.AdminProvider;
import io.synod.server.internal.node.admin.AdminService;
import io.synod.server.internal.node.startup.ClusterBootstrap;
import io.synod.server.internal.node.startup.Discovery;
import io.synod.server.internal.node.startup.EndpointCheck;
import io.synod.server.internal.node.startup.NodeEntry;
import io.synod.server.internal.node.startup.WaitingMember;
import io.synod.server.internal.peers.control.ControlServer;
import io.synod.server.internal.runtime.NodeEvent;
import io.synod.server.internal.runtime.NodeLogger;
import io.synod.server.internal.storage.datadir.JournalException;
import io.synod.server.internal.storage.datadir.StoredMembership;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * The states in which a supervised process has no node to run: before the bootstrap, and after the
 * node's removal. The process stays alive and says why, because a supervisor would answer an exit
 * with a restart.
 */
public final class Standby {
  private static final long POLL_INTERVAL_MS = 250;
  private static final long REMINDER_INTERVAL_NS = TimeUnit.SECONDS.toNanos(30);

  private static final String WAITING =
      "has no data and finds no running member. For a new cluster, start all members and run synod"
          + " bootstrap once. Otherwise start the other members, and run synod members replace";

  private static final String REMOVED =
      "was removed from its cluster and stays idle: scale it down, or delete its data and add it"
          + " again with synod members add";

  private Standby() {}

  /**
   * Waits until {@link ClusterBootstrap} starts this node, or until the cluster proves to exist.
   * Nothing is written meanwhile.
   *
   * @param config the settings of a joining node, with cluster.id and members.
   * @param bootstrapConfig the settings with which this member would bootstrap.
   * @param stateMachines creates a state machine, which is only checked and never started. It is
   *     null if another process will run the node.
   * @return true if the node must bootstrap, and false if it must join.
   * @throws IllegalStateException if the node cannot listen, or cannot use its core.
   * @throws IllegalArgumentException if the TLS files are invalid, or the memory is too small.
   * @throws JournalException if the data directory is not empty or not writable.
   */
  public static boolean awaitBootstrap(
      final NodeConfig config,
      final NodeConfig bootstrapConfig,
      final Supplier<StateMachine> stateMachines)
      throws InterruptedException {
    // A ticket says that this node will be able to start.
    StoredMembership.requireEmpty(bootstrapConfig.dataDirectory(), bootstrapConfig.nodeId());
    final boolean hasHttp = config.hasHttp();
    if (hasHttp) {
      AdminProvider.find().orElseThrow().check(bootstrapConfig);
    }
    final WaitingMember member = new WaitingMember(bootstrapConfig);
    final Discovery discovery = new Discovery(config);
    long remindedNs = System.nanoTime() - REMINDER_INTERVAL_NS;
    try (NodeLogger logger = new NodeLogger();
        ControlServer control = new ControlServer(member, logger);
        Listener listener = NodeListener.open(bootstrapConfig, logger);
        AdminService http =
            hasHttp ? AdminProvider.find().orElseThrow().start(config, logger) : null) {
      if (hasHttp) {
        http.notReady(WAITING);
      }
      // A node that joins a running cluster does not use the bootstrap settings.
      if (ClusterBootstrap.hasBegun(config, discovery)) {
        return false;
      }
      if (stateMachines != null) {
        NodeLauncher.checkStart(bootstrapConfig, stateMachines.get(), logger);
      }
      listener.identify(0, config.clusterId());
      listener.serveMembers(control);
      do {
        if (ClusterBootstrap.hasBegun(config, discovery)) {
          return false;
        }
        if (System.nanoTime() - remindedNs >= REMINDER_INTERVAL_NS) {
          remindedNs = System.nanoTime();
          logger.onInfo(NodeEvent.Kind.START, "the node at {} {}", config.address(), WAITING);
        }
      } while (!member.awaitOrder(POLL_INTERVAL_MS));
      return true;
    }
  }

  /** Reports that a removed node is alive but not ready, until this thread is interrupted. */
  public static void stayRemoved(final NodeConfig settings) {
    final NodeConfig config = NodeEntry.withStoredIdentity(settings);
    EndpointCheck.requireTls(config);
    final boolean hasHttp = config.hasHttp();
    try (NodeLogger logger = new NodeLogger()) {
      logger.identify(config.nodeId());
      logger.onWarning(REMOVED);
      try (AdminService http = hasHttp ? new NodeHttp(config, false, logger) : null) {
        if (hasHttp) {
          http.notReady(REMOVED);
        }
        new CountDownLatch(1).await();
      }
    } catch (final InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
