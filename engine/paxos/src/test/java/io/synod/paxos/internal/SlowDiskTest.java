package io.synod.paxos.internal;

import static io.synod.paxos.internal.ScriptedCluster.TIMEOUT_NS;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** An election needs a few fsyncs, however long they take. */
class SlowDiskTest {
  private static final int SYNCS = 8;

  @Test
  void shouldElectALeaderIfAllDisksAreSlow() {
    for (final int nodes : new int[] {3, 5}) {
      for (final int timeouts : new int[] {2, 5, 20}) {
        final long syncNs = timeouts * TIMEOUT_NS;
        final Configuration servers =
            Configuration.servers(IntStream.rangeClosed(1, nodes).toArray());
        final ScriptedCluster cluster = new ScriptedCluster(servers, id -> syncNs);

        cluster.pass(SYNCS * syncNs);

        assertNotEquals(Replica.NO_LEADER, cluster.leader(), cluster::toString);
      }
    }
  }

  /** The candidate's own fsync says nothing about the time that the witnesses need. */
  @Test
  void shouldElectALeaderIfOnlyTheOtherDisksAreSlow() {
    final long syncNs = 10 * TIMEOUT_NS;
    final List<Member> members =
        List.of(
            Member.server(1),
            new Member(2, ScriptedCluster.WITNESS),
            new Member(3, ScriptedCluster.WITNESS));
    final ScriptedCluster cluster =
        new ScriptedCluster(
            new Configuration(1, members, Quorums.majority(3)), id -> id == 1 ? 0 : syncNs);

    cluster.pass(SYNCS * syncNs);

    assertNotEquals(Replica.NO_LEADER, cluster.leader(), cluster::toString);
  }

  /** The Prepares of a candidate that hears nobody keep the other nodes from campaigning. */
  @Test
  void shouldNotTakeALongPauseOfAPeerForASlowDisk() {
    final ScriptedCluster cluster = ScriptedCluster.of(1, 2, 3);
    final Replica candidate = cluster.replica(1);
    cluster.kill(2, 3);
    cluster.elect(1);
    cluster.pass(100 * TIMEOUT_NS);
    candidate.onPromise(2, 1, candidate.ballot(), 0, 1, 0, 1, ReplicaFixture.none());
    cluster.restart(2);
    cluster.restart(3);
    cluster.lose(message -> message.to() == 1);

    cluster.elect(1);
    cluster.pass(30 * TIMEOUT_NS);

    assertNotEquals(Replica.NO_LEADER, cluster.leader(), cluster::toString);
  }
}
