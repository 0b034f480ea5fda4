package io.synod.acceptance.chaos;

import io.synod.cli.AdminClient;
import io.synod.cli.UserException;
import io.synod.cli.status.NodeStatus;
import io.synod.server.internal.runtime.metrics.Metric;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Waits for conditions in a testbed. Every wait throws a {@link UserException} if a process exits
 * by itself or a node reports that it has failed.
 */
final class Monitor {
  private static final long POLL_MS = 100;

  /** Generous, because it includes starting several JVMs on a busy machine. */
  private static final Duration RECOVERY_TIMEOUT = Duration.ofMinutes(2);

  private final Topology topology;
  private final Testbed testbed;
  private final ClientHistories clients;
  private int leader;

  /** Returns what is still missing, or an empty string. */
  interface Condition {
    String obstacle() throws IOException, InterruptedException;
  }

  Monitor(final Topology topology, final Testbed testbed, final ClientHistories clients) {
    this.topology = topology;
    this.testbed = testbed;
    this.clients = clients;
  }

  /** The leader's host at the end of the last {@link #awaitRecovery}. */
  int leader() {
    return leader;
  }

  void sleep(final Duration duration) throws IOException, InterruptedException {
    poll(duration, () -> "time");
  }

  /** Waits for a new commit, but no longer than the timeout. */
  void awaitCommit(final Duration timeout) throws IOException, InterruptedException {
    final long sinceNs = System.nanoTime();
    poll(
        timeout,
        () ->
            clients.isServedSince(Schedule.FIRST_WRITER, sinceNs)
                    || clients.isServedSince(Schedule.SECOND_WRITER, sinceNs)
                ? ""
                : "no commit");
  }

  /** Waits until a server and a quorum of acceptors answer on their HTTP ports. */
  void awaitQuorum() throws IOException, InterruptedException {
    require(
        () -> {
          final List<Integer> running = new ArrayList<>();
          for (int id = 1; id <= topology.acceptors(); id++) {
            if (status(id).isUp()) {
              running.add(id);
            }
          }
          return running.size() >= topology.quorum() && topology.isServer(running.get(0))
              ? ""
              : "only the nodes " + running + " answer";
        });
  }

  /**
   * Waits until all nodes follow one leader, vote and have caught up, and all clients are served.
   * Only then can the cluster tolerate the next fault.
   */
  void awaitRecovery() throws IOException, InterruptedException {
    awaitRecovery(testbed.nodes());
  }

  /** Waits for the recovery of the clients and of some nodes, one of which must lead. */
  void awaitRecovery(final List<Integer> nodes) throws IOException, InterruptedException {
    final long sinceNs = System.nanoTime();
    for (final int id : Schedule.CLIENTS) {
      awaitService(id, sinceNs);
    }
    long chosen = 0;
    for (final int id : nodes) {
      awaitAnswer(id);
      chosen = Math.max(chosen, status(id).metric(Metric.CHOSEN_INSTANCE));
    }
    final long target = chosen;
    require(() -> obstacleToRecovery(nodes, target));
  }

  /** Waits until a client receives a reply or an answer after the given time. */
  void awaitService(final int client, final long sinceNs) throws IOException, InterruptedException {
    require(
        () -> clients.isServedSince(client, sinceNs) ? "" : "client " + client + " is not served");
  }

  /** Waits until a node answers on its HTTP port. */
  void awaitAnswer(final int node) throws IOException, InterruptedException {
    require(() -> status(node).isUp() ? "" : "node " + node + " does not answer");
  }

  /** Waits until a node that is no longer a member has exited with code 0. */
  void awaitRemoval(final int node) throws IOException, InterruptedException {
    testbed.leave(node);
    require(() -> testbed.hasSucceeded(node) ? "" : "removed node " + node + " still runs");
  }

  /** Waits until all learners have applied the same instances, and compares their whole states. */
  void checkStateHashes() throws IOException, InterruptedException {

    final List<AdminClient.Hash> hashes = new ArrayList<>();
    require(
        () -> {
          hashes.clear();
          for (final int id : testbed.nodes().stream().filter(topology::isLearner).toList()) {
            try {
              hashes.add(testbed.admin().fullStateHash(Testbed.endpoint(id).adminApi()));
            } catch (final IOException e) {
              return "node " + id + " gives no state hash: " + AdminClient.describe(e);
            }
          }
          return hashes.stream().map(AdminClient.Hash::appliedThrough).distinct().count() == 1
              ? ""
              : "the nodes have not applied the same instances: " + hashes;
        });
    if (hashes.stream().distinct().count() > 1) {
      throw new UserException("safety violation: the state hashes differ: " + hashes);
    }
  }

  /** The tail-loss probes that have been sent so far. */
  record Probes(long ofClients, long ofNodes) {}

  /** Counts the probes. All nodes must be running. */
  Probes probes() throws IOException, InterruptedException {
    clients.poll();
    long ofNodes = 0;
    for (final int id : testbed.nodes()) {
      ofNodes += status(id).metric(Metric.TAIL_LOSS_PROBES);
    }
    return new Probes(clients.probes(), ofNodes);
  }

  /** Returns the sum of a metric over all nodes. */
  long sum(final Metric metric) throws InterruptedException {
    long sum = 0;
    for (final int id : testbed.nodes()) {
      sum += status(id).metric(metric);
    }
    return sum;
  }

  long metric(final int node, final Metric metric) throws InterruptedException {
    return status(node).metric(metric);
  }

  /** Whether a node has stopped voting because its disk is full. */
  boolean isOutOfSpace(final int node) throws InterruptedException {
    return status(node).metric(Metric.JOURNAL_HAS_CAPACITY) == 0;
  }

  /** Polls until the condition holds or the time is up, and returns the last obstacle. */
  String poll(final Duration timeout, final Condition condition)
      throws IOException, InterruptedException {
    final long deadlineNs = System.nanoTime() + timeout.toNanos();
    while (true) {
      final boolean isLast = System.nanoTime() - deadlineNs >= 0;
      testbed.checkAlive();
      testbed.checkClients();
      clients.poll();
      final String obstacle = condition.obstacle();
      if (obstacle.isEmpty() || isLast) {
        return obstacle;
      }
      TimeUnit.MILLISECONDS.sleep(POLL_MS);
    }
  }

  /** Polls until the condition holds, and fails the round after a generous timeout. */
  void require(final Condition condition) throws IOException, InterruptedException {
    final String obstacle = poll(RECOVERY_TIMEOUT, condition);
    if (!obstacle.isEmpty()) {
      // A node that has failed explains more than the symptom does, and status() throws for it.
      for (final int id : testbed.nodes()) {
        status(id);
      }
      throw new UserException(obstacle + " after " + RECOVERY_TIMEOUT.toSeconds() + " s");
    }
  }

  private String obstacleToRecovery(final List<Integer> nodes, final long chosen)
      throws InterruptedException {
    final List<NodeStatus> statuses = new ArrayList<>();
    for (final int id : nodes) {
      statuses.add(status(id));
    }
    leader = NodeStatus.leader(statuses).map(statuses::indexOf).map(nodes::get).orElse(0);
    final int members = testbed.nodes().size();
    for (final int id : nodes) {
      final NodeStatus status = statuses.get(nodes.indexOf(id));
      if (!status.isCurrent() || status.metric(Metric.LEADER_ID) != NodeStatus.leaderId(statuses)) {
        return "node " + id + " does not follow a common leader";
      } else if (status.metric(Metric.MEMBERS) != members) {
        return "node " + id + " does not have " + members + " members";
      } else if (status.metric(Metric.IS_RECOVERING_VOTES) == 1
          || status.metric(Metric.JOURNAL_HAS_CAPACITY) == 0) {
        return "node " + id + " takes no part in elections";
      } else if (status.metric(Metric.CHOSEN_INSTANCE) < chosen) {
        return "node " + id + " has not caught up";
      }
    }
    return leader == 0 ? "no node leads" : "";
  }

  private NodeStatus status(final int id) throws InterruptedException {
    final NodeStatus status = NodeStatus.of(testbed.admin(), Testbed.endpoint(id).adminApi());
    if (!status.isUp() && !status.settings().isEmpty()) {
      throw new UserException("node " + id + " " + status.problem());
    }
    return status;
  }
}
