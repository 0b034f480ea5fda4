package io.synod.simulator.internal.cluster;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.paxos.Configuration;
import io.synod.paxos.ReplicaSettings;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * If an fsync takes as long as the election timeout, elections take longer but must still succeed.
 */
class SlowDiskTest {
  private static final long MS = 1_000_000;
  private static final int SEEDS = 20;

  @ParameterizedTest
  @ValueSource(ints = {1, 100, 200})
  void shouldReplaceALeaderWhenFsyncIsSlow(final int syncMs) {
    for (int seed = 1; seed <= SEEDS; seed++) {
      final SimulatedCluster cluster =
          new SimulatedCluster(Configuration.servers(1, 2, 3), SlowDiskTest::settings, true, seed);
      cluster.nodes().forEach(node -> node.disk().syncDelayNs(syncMs * MS, syncMs * MS));
      cluster.startAll();
      final String run = "forceMs=" + syncMs + " seed=" + seed;
      assertTrue(cluster.runUntil(() -> cluster.leader() != null, 10_000 * MS), run);
      cluster.crash(cluster.leader().id());
      assertTrue(cluster.runUntil(() -> cluster.leader() != null, 10_000 * MS), run);
    }
  }

  private static ReplicaSettings settings(final int id) {
    return new ReplicaSettings(
        id, Configuration.servers(1, 2, 3), 16, 1 << 20, 25 * MS, 250 * MS, 5 * MS, 16);
  }
}
