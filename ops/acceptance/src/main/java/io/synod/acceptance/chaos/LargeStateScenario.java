package io.synod.acceptance.chaos;

import io.synod.cli.Choice;
import io.synod.cli.UserException;
import io.synod.server.internal.runtime.metrics.Metric;
import java.io.IOException;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Consumer;

/**
 * The round of {@code synod chaos --large-state}. Saving or loading the state outlasts the election
 * timeout, and the nodes take snapshots on their own schedule throughout. The seed chooses the
 * followers.
 */
final class LargeStateScenario {
  /** These take about 150 MB of heap. */
  static final int ENTRIES = 1_000_000;

  /** The steps in their order. The cluster recovers after each. */
  enum Step {
    SNAPSHOTS("all nodes get snapshots and compact their logs"),
    RESTART_FOLLOWER("a follower is killed during its snapshot"),
    REPLACE_FOLLOWER("a disk is wiped; its successor fetches a snapshot"),
    RESTART_LEADER("the leader is killed during a follower's snapshot");

    final String description;

    Step(final String description) {
      this.description = description;
    }

    @Override
    public String toString() {
      return Choice.word(this);
    }
  }

  /** One configuration adds the new node and another promotes it. Each begins with an election. */
  private static final int ELECTIONS_OF_A_REPLACEMENT = 2;

  private final Topology topology;
  private final Testbed testbed;
  private final Monitor monitor;
  private final RunbookOperator operator;
  private final Consumer<String> print;
  private final SplittableRandom random;

  LargeStateScenario(
      final RoundPlan plan,
      final Testbed testbed,
      final Monitor monitor,
      final RunbookOperator operator,
      final Consumer<String> print) {
    this.testbed = testbed;
    this.monitor = monitor;
    this.operator = operator;
    this.print = print;
    topology = plan.topology();
    random = new SplittableRandom(plan.seed());
  }

  /**
   * Runs a step on a cluster that has recovered. A pause of the host may cause an election, so only
   * a second one is a failure.
   */
  void run(final Step step) throws IOException, InterruptedException {
    if (causesUnplannedElection(step)) {
      print.accept("note: there was an unplanned election, so the step is repeated");
      if (causesUnplannedElection(step)) {
        throw new UserException("there was an unplanned election in both attempts");
      }
    }
  }

  private boolean causesUnplannedElection(final Step step)
      throws IOException, InterruptedException {
    final int leader = monitor.leader();
    final long elections =
        monitor.metric(leader, Metric.ELECTIONS)
            + (step == Step.REPLACE_FOLLOWER ? ELECTIONS_OF_A_REPLACEMENT : 0);
    final List<Integer> followers =
        testbed.nodes().stream().filter(id -> id != leader && topology.isServer(id)).toList();
    final int follower = followers.get(random.nextInt(followers.size()));
    switch (step) {
      case SNAPSHOTS -> awaitSnapshots();
      case RESTART_FOLLOWER -> restartDuringSnapshot(follower, follower);
      case REPLACE_FOLLOWER -> replace(follower);
      case RESTART_LEADER -> restartDuringSnapshot(leader, follower);
    }
    monitor.awaitRecovery();
    return step != Step.RESTART_LEADER
        && (monitor.leader() != leader || monitor.metric(leader, Metric.ELECTIONS) > elections);
  }

  private void awaitSnapshots() throws IOException, InterruptedException {
    final long chosen = monitor.metric(monitor.leader(), Metric.CHOSEN_INSTANCE);
    for (final int id : testbed.nodes()) {
      awaitAbove(id, Metric.JOURNAL_COMPACTED_INSTANCE, chosen);
    }
  }

  private void restartDuringSnapshot(final int victim, final int saver)
      throws IOException, InterruptedException {
    monitor.require(() -> testbed.isSaving(saver) ? "" : "node " + saver + " takes no snapshot");
    testbed.crash(victim);
    testbed.start(victim);
    awaitApplying(victim);
  }

  private void replace(final int host) throws IOException, InterruptedException {
    testbed.wipe(host);
    operator.replace(host, host, RunbookOperator.Interference.NONE);
    awaitAbove(host, Metric.SNAPSHOTS_INSTALLED, 0);
    awaitApplying(host);
  }

  /** A node votes while it loads a snapshot, so its recovery does not show that it has a state. */
  private void awaitApplying(final int node) throws IOException, InterruptedException {
    monitor.awaitRecovery();
    awaitAbove(node, Metric.APPLIED_INSTANCE, monitor.metric(node, Metric.CHOSEN_INSTANCE));
  }

  private void awaitAbove(final int node, final Metric metric, final long value)
      throws IOException, InterruptedException {
    monitor.require(
        () ->
            monitor.metric(node, metric) > value
                ? ""
                : metric.key() + " of node " + node + " is not above " + value);
  }
}
