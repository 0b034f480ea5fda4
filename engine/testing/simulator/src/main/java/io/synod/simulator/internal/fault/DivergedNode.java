package io.synod.simulator.internal.fault;

import io.synod.paxos.Configuration;
import io.synod.paxos.Member;
import io.synod.server.internal.replica.group.ReplicaGroup;
import io.synod.simulator.SimulationFailure;
import io.synod.simulator.internal.client.SimulatedClients;
import io.synod.simulator.internal.cluster.Message;
import io.synod.simulator.internal.cluster.SimulatedCluster;
import io.synod.simulator.internal.cluster.SimulatedNode;
import io.synod.simulator.internal.node.GroupProcess;
import io.synod.simulator.internal.plan.Fault;
import io.synod.simulator.internal.plan.SeededRandom;
import io.synod.simulator.internal.plan.SimulationPlan;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import org.agrona.collections.MutableReference;

/**
 * Ends some runs with a node whose output or own state hash is wrong. Only that node may stop, and
 * it must. If the node has just restarted, it must stop even though no client sends a command.
 */
public final class DivergedNode {

  private static final int COMMANDS = 2;
  private static final long TIMEOUT_NS = 60_000 * SimulationPlan.MILLISECOND;

  private DivergedNode() {}

  /**
   * Returns true if a node has diverged. The run must then end, because that node must not start
   * again, and the cluster may have no quorum.
   */
  public static boolean attempt(
      final SimulationPlan plan,
      final SimulatedCluster cluster,
      final SimulatedClients clients,
      final FaultInjector faults,
      final Set<Integer> dead) {
    final SeededRandom random = plan.random("diverged node");
    if (plan.stateHashIntervalMs() == 0
        || plan.has(Fault.UPGRADE)
        || !plan.has(Fault.DIVERGED_NODE)) {
      return false;
    }
    final Configuration configuration = cluster.configuration();
    final int id =
        SimulationPlan.draw(
            configuration, member -> member.isLearner() && !dead.contains(member.id()), random);
    final List<Member> servers =
        configuration.members().stream().filter(SimulationPlan::serves).toList();
    final long correct =
        servers.stream().filter(member -> member.id() != id && !dead.contains(member.id())).count();
    if (correct <= servers.size() / 2 || !cluster.node(id).isUp()) {
      return false;
    }
    for (final SimulatedNode node : cluster.members()) {
      if (node.id() != id) {
        node.expectDivergedPeer();
      }
    }
    final boolean isInOutput = random.nextBoolean();
    final boolean isRestarted = !isInOutput && random.nextBoolean();
    if (isRestarted) {
      restartIdle(plan, cluster, id);
    }
    final BooleanSupplier isStopped = diverge(cluster.node(id), isInOutput);
    // A node that installed one of its snapshots would diverge as well.
    faults.restrict(
        (from, to, message) -> from != id || !(message instanceof Message.SnapshotChunk));
    final BooleanSupplier hasStopped =
        () -> {
          if (!isRestarted && clients.areDone()) {
            clients.extend(COMMANDS);
          }
          return isStopped.getAsBoolean();
        };
    if (!cluster.runUntil(hasStopped, TIMEOUT_NS)) {
      throw new SimulationFailure("a diverged node did not stop: node=" + id);
    }
    return true;
  }

  /**
   * Makes a node diverge, and returns a condition that holds once it has stopped for that reason.
   * The node may first need a new process to load a peer's snapshot. The condition then makes that
   * process diverge too.
   */
  static BooleanSupplier diverge(final SimulatedNode node, final boolean isInOutput) {
    final MutableReference<GroupProcess> wrong = new MutableReference<>(GroupProcess.of(node));
    wrong.get().diverge(isInOutput);
    return () -> {
      if (wrong.get().hasStoppedForDivergence()) {
        return true;
      }
      if (node.isUp() && GroupProcess.of(node) != wrong.get()) {
        wrong.set(GroupProcess.of(node));
        wrong.get().diverge(isInOutput);
      }
      return false;
    };
  }

  /** Without sessions and after a snapshot, the node usually has nothing left to apply. */
  private static void restartIdle(
      final SimulationPlan plan, final SimulatedCluster cluster, final int id) {
    final ReplicaGroup group = GroupProcess.of(cluster.node(id)).group();
    cluster.runUntil(() -> group.applier().sessions().size() == 0, 2 * plan.sessionTimeoutNs());
    final CompletableFuture<Long> snapshot = group.takeSnapshot();
    cluster.runUntil(snapshot::isDone, TIMEOUT_NS);
    cluster.crash(id);
    cluster.start(id);
  }
}
