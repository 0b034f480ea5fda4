package io.synod.simulator.internal.fault;

import io.synod.simulator.internal.cluster.ConfigurationHistory;
import io.synod.simulator.internal.cluster.Message;
import io.synod.simulator.internal.cluster.SimulatedCluster;
import io.synod.simulator.internal.cluster.SimulatedNode;
import io.synod.simulator.internal.plan.SeededRandom;
import io.synod.simulator.internal.plan.SimulationPlan;

/**
 * Hides the outcome of a change from the coordinator that has proposed it. {@link ChangeRequests}
 * checks that its answer is true all the same.
 */
final class InterruptedRequest {
  /** More than the coordinator queues. */
  private static final int BURST = 70;

  /** In election timeouts: longer than the coordinator waits for a change to settle. */
  private static final int LONG_TIMEOUTS = 22;

  private static final int TIMEOUTS = 4;

  /** What happens from the moment at which the leader proposes the change. */
  private enum Interruption {
    /** The leader is partitioned, and the change reaches nobody. */
    LOST,
    /** The leader is partitioned, but the change reaches the others. */
    DELIVERED,
    /** The change is chosen, but the next configuration cannot elect a leader. */
    UNSETTLED
  }

  private final SimulationPlan plan;
  private final SimulatedCluster cluster;
  private final Operator operator;
  private final SeededRandom random;
  private final Interruption interruption;
  private final SimulatedNode leader;
  private boolean isProposed;

  InterruptedRequest(
      final SimulationPlan plan,
      final SimulatedCluster cluster,
      final Operator operator,
      final SeededRandom random) {
    this.plan = plan;
    this.cluster = cluster;
    this.operator = operator;
    this.random = random;
    interruption = Interruption.values()[random.nextInt(Interruption.values().length)];
    leader = cluster.leader();
  }

  /** Runs the script on a calm network with a settled leader. */
  void run() {
    cluster.network().filter(this::passes);
    if (!operator.request(leader, operator.draw(leader))) {
      return;
    }
    for (int i = random.nextInt(4) == 0 ? BURST : 0; i > 0; i--) {
      operator.requests().repeat(leader);
    }
    final boolean shutsDown = random.nextInt(4) == 0;
    final boolean isEarly = shutsDown && random.nextBoolean();
    cluster.runUntil(
        () -> isProposed || (isEarly && leader.isUp() && !leader.replica().mayPropose(1)),
        TIMEOUTS * plan.electionNs());
    if (shutsDown) {
      operator.shutDown(leader);
    } else if (isProposed) {
      continueWithoutLeader();
    }
  }

  private boolean passes(final int from, final int to, final Message message) {
    if (message instanceof Message.Accept accept
        && from == leader.id()
        && ConfigurationHistory.parse(accept.value()) != null) {
      isProposed = true;
      return interruption != Interruption.LOST;
    }
    return !isProposed
        || (interruption == Interruption.UNSETTLED
            ? !(message instanceof Message.Prepare)
            : from != leader.id() && to != leader.id());
  }

  private void continueWithoutLeader() {
    cluster.runFor(2 * plan.electionNs());
    if (leader.isUp()) {
      operator.requests().repeat(leader);
    }
    // The old leader may later skip its own change, if it installs a snapshot of a later one.
    for (int i = random.nextInt(3); i > 0 && awaitSuccessor(); i--) {
      operator.propose(cluster.leader(), operator.draw(cluster.leader()), () -> {});
      cluster.runFor(plan.electionNs());
    }
    final SimulatedNode successor = cluster.leader();
    if (successor != null && successor != leader) {
      final long lastChange = cluster.configuration().instance();
      operator.fillUntil(
          successor, () -> successor.replica().prefix().compactedThrough() > lastChange);
    }
    cluster.runFor((random.nextInt(4) == 0 ? LONG_TIMEOUTS : 1) * plan.electionNs());
    cluster.network().filter((from, to, message) -> true);
    cluster.runFor(2 * plan.electionNs());
  }

  private boolean awaitSuccessor() {
    return cluster.runUntil(
        () ->
            cluster.leader() != null
                && cluster.leader() != leader
                && cluster.leader().replica().status().isSettled(),
        TIMEOUTS * plan.electionNs());
  }
}
