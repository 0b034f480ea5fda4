package io.synod.simulator.internal.cluster;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.paxos.Configuration;
import io.synod.paxos.Member;
import io.synod.paxos.Quorums;
import io.synod.paxos.ReplicaSettings;
import io.synod.paxos.Role;
import java.util.EnumSet;
import java.util.List;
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

  /**
   * The proposers' own disks are fast, so they say nothing about the time that a vote takes. The
   * successor has to re-propose more values than its window holds.
   */
  @ParameterizedTest
  @ValueSource(ints = {1_000, 30_000})
  void shouldFinishReproposingIfOnlyTheAcceptorsAreSlow(final int syncMs) {
    final Configuration members =
        new Configuration(
            1,
            List.of(
                new Member(1, EnumSet.of(Role.PROPOSER, Role.LEARNER)),
                new Member(2, EnumSet.of(Role.PROPOSER, Role.LEARNER)),
                new Member(3, EnumSet.of(Role.ACCEPTOR))),
            Quorums.majority(1));
    final SimulatedCluster cluster =
        new SimulatedCluster(members, id -> settings(id, members, id == 1 ? 4 : 1), true, 1);
    cluster.startAll();
    final SimulatedNode first = cluster.node(1);
    assertTrue(cluster.elect(first, 10_000 * MS));
    cluster.node(3).disk().syncDelayNs(syncMs * MS, syncMs * MS);
    for (byte value = 0; value < 4; value++) {
      first.request(new byte[] {value});
    }
    cluster.runFor(50 * MS);
    cluster.crash(1);

    assertTrue(cluster.runUntil(() -> cluster.leader() != null, 60L * syncMs * MS));
  }

  private static ReplicaSettings settings(final int id) {
    return settings(id, Configuration.servers(1, 2, 3), 16);
  }

  private static ReplicaSettings settings(
      final int id, final Configuration members, final int window) {
    return new ReplicaSettings(id, members, window, 1 << 20, 25 * MS, 250 * MS, 5 * MS, 16);
  }
}
