package io.synod.simulator.internal.check;

import io.synod.paxos.Configuration;
import io.synod.paxos.Member;
import io.synod.simulator.SimulationFailure;
import io.synod.simulator.internal.check.SafetyChecker.Chosen;
import io.synod.simulator.internal.cluster.SimulatedCluster;
import io.synod.simulator.internal.cluster.SimulatedNode;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * Counts the copies of every chosen value on the disks. The newest configuration that has chosen a
 * value is responsible for the whole log, because the nodes that it has removed may leave. A
 * phase-2 quorum of its acceptors must hold each value, in an intact record or in a snapshot.
 *
 * <p>Only a fault that this configuration must tolerate excuses a missing copy: a wiped disk, the
 * fragile disk, or a host crash from which the node has not recovered yet. The damage that a node
 * brings into the configuration is no excuse, because the previous configuration could repair it.
 */
final class DurabilityCheck {
  private final SimulatedCluster cluster;
  private final Map<Long, Chosen> chosen;
  private final int fragile;

  /** The last configuration that the fragile node entered although it knew of a corrupt record. */
  private int enteredDamaged;

  DurabilityCheck(
      final SimulatedCluster cluster, final Map<Long, Chosen> chosen, final int fragile) {
    this.cluster = cluster;
    this.chosen = chosen;
    this.fragile = fragile;
  }

  void onSealed(final SimulatedNode node, final Configuration sealed) {
    if (node.id() == fragile && sealed.number() > node.sealedNumber()) {
      final long faulty = node.replica().status().firstFaulty();
      if (faulty <= sealed.instance() && faulty > node.disk().snapshotThrough()) {
        enteredDamaged = sealed.number();
      }
    }
  }

  /** Checks the whole log against the configuration that has chosen the given instance. */
  void check(final long highestChosen) {
    final Configuration responsible = cluster.history().governing(highestChosen);
    final List<SimulatedNode> acceptors =
        responsible.members().stream()
            .filter(Member::isAcceptor)
            .map(member -> cluster.node(member.id()))
            .toList();
    final long[] inSnapshot =
        acceptors.stream().mapToLong(node -> node.disk().snapshotThrough()).toArray();
    chosen.forEach(
        (instance, decided) -> {
          int copies = 0;
          for (int i = 0; i < inSnapshot.length; i++) {
            final SimulatedNode node = acceptors.get(i);
            if (instance <= inSnapshot[i]
                || node.disk().holds(instance, decided.value())
                || isExcused(node, responsible, instance)) {
              copies++;
            }
          }
          if (copies < responsible.quorums().phase2()) {
            throw new SimulationFailure(
                String.format(
                    Locale.ROOT,
                    "a chosen value has fewer copies than a quorum: instance=%d copies=%d configuration=%d",
                    instance,
                    copies,
                    responsible.number()));
          }
        });
  }

  /** A host crash cannot lose the values of earlier configurations, which the seal has synced. */
  private boolean isExcused(
      final SimulatedNode node, final Configuration responsible, final long instance) {
    final boolean isInherited = instance <= responsible.instance();
    return !node.memberOf(responsible).isAcceptor()
        || (node.id() == fragile && !(isInherited && enteredDamaged == responsible.number()))
        || (node.disk().mayHaveLostVotes() && !isInherited);
  }
}
