package io.synod.server.internal.host;

import io.synod.paxos.internal.Ballot;
import io.synod.paxos.internal.Configuration;
import io.synod.server.internal.config.NodeConfig;
import io.synod.server.internal.group.MembershipWatch;
import io.synod.server.internal.metrics.Metric;
import io.synod.server.internal.runtime.ThreadWorker;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * Reports a node's start, each change of leader or configuration, and its stop. It polls the node's
 * metrics on a thread of its own, so a slow log cannot delay the node. A role that lasts less than
 * the polling interval may be skipped. Close the reporter before the node.
 */
public final class RoleReporter implements AutoCloseable {
  private static final long POLL_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(50);

  private final NodeRunner node;
  private final NodeConfig config;
  private final Consumer<String> log;
  private final ThreadWorker worker;
  private volatile boolean isRunning = true;

  private RoleReporter(final NodeRunner node, final Consumer<String> log) {
    this.node = node;
    this.log = log;
    config = node.config();
    worker = new ThreadWorker("synod-role-log-" + config.nodeId());
  }

  /**
   * Starts to report on a node that has just been launched.
   *
   * @param log receives each line, without the node's id, on the reporter's thread.
   */
  public static RoleReporter start(final NodeRunner node, final Consumer<String> log) {
    final RoleReporter reporter = new RoleReporter(node, log);
    final long chosenThrough = node.metric(Metric.CHOSEN_INSTANCE.key(), 0);
    reporter.worker.start(() -> reporter.run(chosenThrough));
    return reporter;
  }

  @Override
  public void close() {
    isRunning = false;
    worker.wake();
    worker.join();
  }

  private void run(final long chosenThrough) {
    log.accept(
        "runs on "
            + config.self().endpoint()
            + ", application "
            + config.applicationName()
            + ", data in "
            + config.dataDirectory()
            + ", chosen through instance "
            + chosenThrough);
    long leader = Long.MIN_VALUE;
    long ballot = 0;
    // This loop must not allocate, because a garbage collection would also pause the node.
    while (isRunning) {
      final long newLeader = node.metric(Metric.LEADER_ID.key(), -1);
      final long newBallot = node.metric(Metric.BALLOT.key(), 0);
      if (newLeader != leader || (newLeader >= 0 && newBallot != ballot)) {
        leader = newLeader;
        ballot = newBallot;
        log.accept(describeRole(leader, ballot));
      }
      reportChanges();
      LockSupport.parkNanos(POLL_INTERVAL_NS);
    }
    reportChanges();
    log.accept(node.removal().isEmpty() ? "stops" : node.removal());
  }

  private void reportChanges() {
    final MembershipWatch membership = node.watch();
    for (Configuration next = membership.pollChange();
        next != null;
        next = membership.pollChange()) {
      log.accept(
          "enters configuration "
              + next.number()
              + " after instance "
              + next.instance()
              + ": "
              + next.members().stream()
                  .map(
                      member ->
                          member.id()
                              + "="
                              + member.address()
                              + (member.isAcceptor() ? "" : " (non-voting)"))
                  .collect(Collectors.joining(", "))
              + "; quorums "
              + next.quorums().phase1()
              + " and "
              + next.quorums().phase2());
    }
  }

  private String describeRole(final long leader, final long ballot) {
    if (leader < 0) {
      return "knows no leader";
    }
    final String in = " in ballot " + Ballot.format(ballot);
    return leader == config.nodeId() ? "leads" + in : "follows node " + leader + in;
  }
}
