package io.synod.server.internal.startup;

import io.synod.paxos.internal.Replica;
import io.synod.server.internal.config.NodeConfig;
import io.synod.server.internal.group.ReplicaGroup;
import io.synod.server.internal.membership.MembershipWatch;
import io.synod.server.internal.runtime.NodeLogger;
import io.synod.server.internal.runtime.ThreadWorker;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

/**
 * Asks other nodes for the membership over HTTP while this node knows no leader. A node that has
 * missed changes may have no stream to any current member, and the members no longer listen to a
 * node that they have removed, so peer messages cannot tell either of them.
 */
public final class ConfigurationSearch implements AutoCloseable {
  private static final long INTERVAL_MS = 500;
  private static final long TIMEOUT_MS = 1_000;

  private final NodeConfig config;
  private final ReplicaGroup group;
  private final BooleanSupplier hasEnded;
  private final NodeLogger log;
  private final ThreadWorker worker;

  /** Starts the thread, which runs until the node has ended or this object is closed. */
  public ConfigurationSearch(
      final NodeConfig config,
      final ReplicaGroup group,
      final BooleanSupplier hasEnded,
      final NodeLogger log) {
    this.hasEnded = hasEnded;
    this.config = config;
    this.group = group;
    this.log = log;
    worker = new ThreadWorker("synod-discovery-" + config.nodeId());
    worker.start(this::run);
  }

  @Override
  public void close() {
    worker.interrupt();
    worker.join();
  }

  private void run() {
    final Discovery discovery = new Discovery(config);
    boolean wasLeaderless = false;
    try {
      while (!hasEnded.getAsBoolean()) {
        // This must not allocate while there is a leader, and Thread.sleep does on newer JVMs.
        LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(INTERVAL_MS));
        if (Thread.interrupted()) {
          return;
        }
        final boolean isLeaderless = group.health().role().leaderId() == Replica.NO_LEADER;
        if (isLeaderless && wasLeaderless) {
          search(discovery);
        }
        wasLeaderless = isLeaderless;
      }
    } catch (final InterruptedException e) {
      // The node is closing.
    }
  }

  private void search(final Discovery discovery) throws InterruptedException {
    final MembershipWatch membership = group.membership();
    final List<Discovery.Answer> answers =
        discovery.ask(discovery.nodes(membership.view().latest()), TIMEOUT_MS);
    for (final Discovery.Answer answer : answers) {
      if (answer.page() != null && !answer.page().isOfCluster(config)) {
        log.onWarning(
            "ignores the node at "
                + answer.node()
                + ", which has another cluster id, application or bootstrap configuration; a new or"
                + " wiped node must be started with synod node --join");
      }
    }
    Discovery.newest(Discovery.pages(answers).filter(page -> page.isOfCluster(config)))
        .ifPresent(page -> membership.onDiscovered(page.latest(), page.isSettled()));
  }
}
