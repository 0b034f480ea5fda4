package io.synod.simulator.internal.fault;

import io.synod.simulator.internal.cluster.SimulatedCluster;
import io.synod.simulator.internal.cluster.SimulatedNode;
import io.synod.simulator.internal.plan.Fault;
import io.synod.simulator.internal.plan.SeededRandom;
import io.synod.simulator.internal.plan.SimulationPlan;
import java.util.List;

/**
 * A fault that corrupts an old record on the fragile disk, which is detected only when another node
 * fetches it. By then the other nodes may have compacted that instance, and have only a snapshot
 * that is older than this node's applied state.
 */
final class LatentSectorError {

  private final SimulationPlan plan;
  private final SimulatedCluster cluster;
  private final SeededRandom random;

  LatentSectorError(final SimulationPlan plan, final SimulatedCluster cluster) {
    this.plan = plan;
    this.cluster = cluster;
    random = plan.random("latent sector error");
  }

  void attempt() {
    if (!plan.has(Fault.LATENT_SECTOR_ERROR) || plan.fragile() == 0) {
      return;
    }
    final SimulatedNode node = cluster.node(plan.fragile());
    final List<SimulatedNode> others =
        cluster.nodes().stream().filter(each -> each != node && each.runs()).toList();
    if (!node.runs() || others.isEmpty()) {
      return;
    }
    final long cut =
        others.stream()
            .mapToLong(each -> each.replica().prefix().compactedThrough())
            .max()
            .orElse(0);
    final long instance = Math.min(cut, node.appliedThrough());
    if (instance > node.replica().prefix().compactedThrough()
        && node.disk().value(instance) != null) {
      node.disk().corrupt(instance);
      final SimulatedNode asking = others.get(random.nextInt(others.size()));
      // Run inside act(), because the process may crash at this send, as at any other.
      cluster.act(
          asking, () -> asking.peers().newEncoder().fetchChosen(node.id(), instance, instance));
    }
  }
}
