package io.synod.bench.compare;

import io.synod.bench.aeroncluster.AeronClusterNode;
import io.synod.bench.aeroncluster.AeronClusterSettings;
import io.synod.bench.process.LoopbackCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** The large state on Aeron Cluster, whose members all take a snapshot at the same position. */
final class AeronLargeStateTrial extends LargeStateTrial {
  AeronLargeStateTrial(final Trial trial) {
    super(trial);
  }

  @Override
  Map<String, String> prepare() {
    return AeronClusterSettings.LONG_SNAPSHOTS;
  }

  @Override
  void snapshot(final int follower) throws IOException, InterruptedException {
    final Path leader = system.local().referenceDirectory(leader());
    final List<Path> members =
        LoopbackCluster.IDS.stream().map(system.local()::referenceDirectory).toList();
    final long expected = snapshots(members) + members.size();
    await("the leader to accept a snapshot", () -> AeronClusterNode.requestSnapshot(leader));
    await("the snapshots", () -> snapshots(members) >= expected);
  }

  @Override
  long elections() throws IOException, InterruptedException {
    return AeronClusterNode.leadershipTermId(system.local().referenceDirectory(leader()));
  }

  private static long snapshots(final List<Path> members) {
    return members.stream().mapToLong(AeronClusterNode::snapshots).sum();
  }
}
