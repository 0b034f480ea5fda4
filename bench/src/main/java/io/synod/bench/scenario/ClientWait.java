package io.synod.bench.scenario;

import io.synod.bench.cluster.Await;
import io.synod.bench.compare.RunningSystem;
import io.synod.bench.load.Connection;
import io.synod.bench.load.LoadRun;
import io.synod.cli.internal.AdminClient;
import io.synod.cli.internal.UserException;
import io.synod.cli.internal.process.LoopbackCluster;
import io.synod.cli.internal.status.NodeStatus;
import io.synod.server.internal.admin.AdminSource;
import io.synod.server.internal.metrics.Metric;
import java.io.IOException;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.function.IntPredicate;

/**
 * Measures how long an event in a cluster of processes makes a client wait. The client keeps one
 * command in flight, so its wait is the longest gap between two replies.
 */
final class ClientWait {
  /** The least time between two events. The client restores its standby links in less. */
  private static final int MIN_PAUSE_MS = 500;

  private static final int MAX_TRANSFER_ATTEMPTS = 5;
  private static final long GAP_RESET_MS = 5;
  private static final long TIMEOUT_S = 60;

  /** The apparent lag, in instances, of a caught-up node that is queried before the leader. */
  private static final long CAUGHT_UP_LAG = 4096;

  private final LoopbackCluster cluster;
  private final Connection connection;
  private final LoadRun load;
  private final int nodes;
  private final Random random = new Random(1);
  private IntPredicate hasJoined = this::isCaughtUp;
  private long beganNs;

  /** Creates a meter for Synod or Aeron Cluster. Only Synod can {@link #transfer}. */
  ClientWait(final RunningSystem system, final Connection connection, final LoadRun load) {
    this(system.cluster(), connection, load, LoopbackCluster.NODES);
    if (cluster == null) {
      hasJoined = system::hasJoinedAeronCluster;
    }
  }

  /** Creates a meter for the nodes 1 to {@code nodes}. */
  ClientWait(
      final LoopbackCluster cluster,
      final Connection connection,
      final LoadRun load,
      final int nodes) {
    this.cluster = cluster;
    this.connection = connection;
    this.load = load;
    this.nodes = nodes;
  }

  /** Waits until the client is connected to a leader, and returns the leader's id. */
  static int awaitLeader(final Connection connection, final LoadRun load)
      throws InterruptedException {
    int leader = connection.leaderId();
    while (leader == Connection.NO_LEADER) {
      load.await("a leader", TIMEOUT_S, () -> connection.leaderId() != Connection.NO_LEADER);
      leader = connection.leaderId();
    }
    return leader;
  }

  /** Returns the leader's id. If none is known, this polls the connection, which must be idle. */
  static int pollForLeader(final Connection connection) throws InterruptedException {
    Await.until(
        "a leader",
        TIMEOUT_S,
        () -> {
          if (connection.leaderId() == Connection.NO_LEADER) {
            IdlePoller.pollAll(connection, 1);
          }
          return connection.leaderId() != Connection.NO_LEADER;
        });
    return connection.leaderId();
  }

  /** Waits until all nodes have caught up, then pauses randomly to avoid the heartbeat's rhythm. */
  void settle() throws InterruptedException {
    for (int id = 1; id <= nodes; id++) {
      final int node = id;
      load.await("node " + id + " to catch up", TIMEOUT_S, () -> hasJoined.test(node));
    }
    TimeUnit.MILLISECONDS.sleep(MIN_PAUSE_MS + random.nextInt(MIN_PAUSE_MS));
  }

  /** Waits until the client is connected to a leader, and returns the leader's id. */
  int leader() throws InterruptedException {
    return awaitLeader(connection, load);
  }

  /** Starts a measurement, and returns the id of the leader. */
  int begin() throws InterruptedException {
    final int leader = leader();
    load.generator().resetLongestGap();
    TimeUnit.MILLISECONDS.sleep(GAP_RESET_MS);
    beganNs = System.nanoTime();
    return leader;
  }

  /** Returns the time at which the last measurement began. */
  long beganNs() {
    return beganNs;
  }

  /** Waits for replies from another leader, and returns the client's wait in nanoseconds. */
  long awaitNewLeader(final int leader) throws InterruptedException {
    load.await(
        "another leader",
        TIMEOUT_S,
        () -> {
          final int current = connection.leaderId();
          return current != leader && current != Connection.NO_LEADER;
        });
    return awaitReplies();
  }

  /** Waits for the reply to a new command, and returns the client's wait in nanoseconds. */
  long awaitReplies() throws InterruptedException {
    // The reply to the command in flight may have been sent before the event.
    final long before = load.generator().replied();
    load.await("replies", TIMEOUT_S, () -> load.generator().replied() > before + 1);
    return load.generator().longestGapNs();
  }

  /** Transfers the leadership, and returns the client's wait in nanoseconds. */
  long transfer() throws InterruptedException {
    return transferTo(AdminSource.ANY);
  }

  /** Like {@link #transfer}, but to a given node. The wait is 0 if that node already leads. */
  long transferTo(final int successor) throws InterruptedException {
    for (int attempt = 1; ; attempt++) {
      final int leader = begin();
      if (leader == successor) {
        return 0;
      }
      try {
        AdminClient.PLAIN.transferLeadership(cluster.endpoint(leader), successor);
        return awaitNewLeader(leader);
      } catch (final IOException e) {
        if (attempt == MAX_TRANSFER_ATTEMPTS) {
          throw new UserException(
              "node " + leader + " did not transfer its leadership: " + e.getMessage(), e);
        }
        // On a busy host the transferee may be too slow, and the old leader continues.
        settle();
      }
    }
  }

  private boolean isCaughtUp(final int id) {
    final int leader = connection.leaderId();
    if (leader == Connection.NO_LEADER) {
      return false;
    }
    try {
      // Query the node before the leader, so that its lag is never underestimated.
      final NodeStatus node = NodeStatus.of(AdminClient.PLAIN, cluster.endpoint(id));
      return node.isUp()
          && NodeStatus.of(AdminClient.PLAIN, cluster.endpoint(leader))
                      .metric(Metric.CHOSEN_INSTANCE)
                  - node.metric(Metric.CHOSEN_INSTANCE)
              < CAUGHT_UP_LAG;
    } catch (final InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new UserException("interrupted", e);
    }
  }
}
