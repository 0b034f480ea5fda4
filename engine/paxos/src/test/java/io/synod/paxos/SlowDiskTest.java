package io.synod.paxos;

import static io.synod.paxos.ScriptedCluster.TIMEOUT_NS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** An election needs a few fsyncs, however long they take. */
class SlowDiskTest {
  private static final int SYNCS = 8;
  private static final long RIVAL = Ballot.of(5, 3);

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
    candidate
        .inbox()
        .onPromise(2, 1, candidate.status().ballot(), 0, 1, 0, 1, ReplicaFixture.none());
    cluster.restart(2);
    cluster.restart(3);
    cluster.lose(message -> message.to() == 1);

    cluster.elect(1);
    cluster.pass(30 * TIMEOUT_NS);

    assertNotEquals(Replica.NO_LEADER, cluster.leader(), cluster::toString);
  }

  @Test
  void shouldNotCampaignWhileItSyncsAPromise() {
    final ScriptedCluster cluster =
        new ScriptedCluster(Configuration.servers(1, 2, 3), id -> 20 * TIMEOUT_NS);
    cluster.kill(3);
    cluster.replica(2).inbox().onPrepare(3, RIVAL, 1, 0);

    cluster.pass(10 * TIMEOUT_NS);

    assertEquals(RIVAL, cluster.replica(2).status().ballot());
  }

  @Test
  void shouldGiveARivalTheTimeThatItsOwnFsyncTook() {
    final ScriptedCluster cluster =
        new ScriptedCluster(Configuration.servers(1, 2, 3), id -> 5 * TIMEOUT_NS);
    final Replica candidate = cluster.replica(1);
    cluster.kill(3);
    cluster.lose(message -> message.name().equals(message.from() == 1 ? "prepare" : "preVote"));
    cluster.elect(1);
    cluster.pass(6 * TIMEOUT_NS);
    final long ballot = candidate.status().ballot();

    candidate.inbox().onReject(2, ballot, RIVAL);
    cluster.pass(4 * TIMEOUT_NS);

    assertEquals(ballot, candidate.status().ballot());
  }

  /** A disk that once hung must not delay the failovers of later days. */
  @Test
  void shouldWaitLongerForVotesOnlyUntilAnotherLeaderHasMadeProgress() {
    final ReplicaFixture fixture = withValuesToRepropose();
    final int first = heartbeatsUntilStepDown(fixture, elect(fixture, 0), 0);

    assertTrue(heartbeatsUntilStepDown(fixture, elect(fixture, 0), 0) > first);
    assertEquals(first, heartbeatsUntilStepDown(fixture, elect(fixture, 1), 1));
  }

  /** The leader cannot send the value again, and its heartbeats keep the others from leading. */
  @Test
  void shouldNotWaitLongerForVotesIfAReproposalIsCorrupt() {
    final ReplicaFixture fixture = withValuesToRepropose();
    final int first = heartbeatsUntilStepDown(fixture, elect(fixture, 0), 0);
    final long ballot = elect(fixture, 0);

    fixture.store.corrupt(1);
    fixture.peer(2, ballot).asksToResend(1, 1);

    assertEquals(first, heartbeatsUntilStepDown(fixture, ballot, 0));
  }

  /** Returns node 1 with votes for more values than its window holds. */
  private static ReplicaFixture withValuesToRepropose() {
    final ReplicaFixture fixture = ReplicaFixture.ofThree(1);
    for (int instance = 1; instance <= 40; instance++) {
      fixture.accept(RIVAL, 1, instance, 0, "a");
    }
    return fixture;
  }

  /** Elects node 1 with the promise of node 2, and returns the ballot. */
  private static long elect(final ReplicaFixture fixture, final long chosen) {
    final long ballot = fixture.campaign();
    fixture.promise(2, ballot, chosen, ReplicaFixture.none());
    fixture.run();
    return ballot;
  }

  /** Node 2 answers the heartbeats of node 1, but acknowledges none of its re-proposals. */
  private static int heartbeatsUntilStepDown(
      final ReplicaFixture fixture, final long ballot, final long chosen) {
    int heartbeats = 0;
    for (; fixture.replica.status().isRecoveringLeader(); heartbeats++) {
      fixture.pass(ReplicaFixture.HEARTBEAT_NS);
      fixture.accepted(2, ballot, chosen);
    }
    return heartbeats;
  }
}
