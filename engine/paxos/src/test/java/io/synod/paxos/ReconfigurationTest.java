package io.synod.paxos;

import static io.synod.paxos.ScriptedCluster.OBSERVER;
import static io.synod.paxos.ScriptedCluster.SERVER;
import static io.synod.paxos.ScriptedCluster.TIMEOUT_NS;
import static io.synod.paxos.ScriptedCluster.WITNESS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests configuration changes on several replicas: how they are proposed, how a new leader treats
 * an unfinished one, and how members come and go. Most cases are bugs that other systems had.
 */
class ReconfigurationTest {
  @Test
  void shouldReplaceAllServersWithoutWaitingForATimer() {
    final ScriptedCluster cluster = ScriptedCluster.of(1, 2, 3);
    cluster.add(4, 5, 6);
    cluster.commit("a");

    cluster.proposeServers(1, 4, 5, 6);
    cluster.drain();

    assertEquals(4, cluster.leader());
    assertEquals(Ballot.of(3, 1, 4), cluster.replica(4).status().ballot());
    assertTrue(cluster.replica(4).status().isSettled());
    cluster.kill(1, 2, 3, 6);
    cluster.commit("b");
    assertEquals(List.of("", "C2", "", "a", "C3", "", "b"), cluster.log());
  }

  @Test
  void shouldKeepAPrepareThatOvertakesTheResign() {
    final ScriptedCluster cluster = ScriptedCluster.of(1, 2, 3);
    final long ballot = cluster.replica(1).status().ballot();
    cluster.lose(message -> message.is("resign", "configuration"));
    cluster.proposeSame(1);
    cluster.drain();
    assertEquals(Replica.NO_LEADER, cluster.leader());

    cluster.replica(2).inbox().onResign(1, ballot, 1, 2, 1);
    cluster.drain();

    assertEquals(1, cluster.leader());
  }

  @Test
  void shouldProposeAChangeOnlyWhenSettledAndDrainedAndNothingAfterIt() {
    final ScriptedCluster cluster = ScriptedCluster.of(1, 2, 3);
    final Replica leader = cluster.replica(1);
    final Configuration first = leader.status().configuration();
    final Configuration next = first.next(3, first.members(), first.quorums(), first.agreed(), 1);
    assertFalse(cluster.replica(2).proposeChange(next, 2));
    assertThrows(IllegalArgumentException.class, () -> leader.proposeChange(next, 1));
    cluster.propose(1, "a");
    leader.drain(true);
    assertFalse(leader.mayPropose(1));
    assertFalse(leader.proposeChange(next, 1));
    cluster.drain();
    cluster.store(1).refuses(true);
    assertFalse(leader.proposeChange(next, 1));
    cluster.store(1).refuses(false);

    assertTrue(leader.proposeChange(next, 1));
    leader.drain(false);

    assertEquals(Replica.WINDOW_FULL, leader.propose(ReplicaFixture.bytes("b"), 0, 1));
    assertFalse(leader.mayProposeChange());
    leader.inbox().onResend(2, leader.status().ballot(), 4, 6);
    leader.doWork(cluster.nowNs());
    assertEquals(3, leader.status().tail());
    cluster.until(
        () -> leader.status().isLeader() && leader.status().configuration().number() == 2);
    assertFalse(leader.mayProposeChange());
    cluster.settle();
    // A second operator's request was made for the same configuration.
    final Configuration rival = first.next(5, first.members(), first.quorums(), first.agreed(), 2);
    assertThrows(IllegalArgumentException.class, () -> leader.proposeChange(rival, 1));
  }

  /** etcd 12359. The leader returns only if the other nodes cannot form the old quorum. */
  @ParameterizedTest
  @CsvSource({
    "1 2 3, 4 5 6, 4 5 6",
    "1 2 3, 4, 2 3 4",
    "1 2, '', 2",
    "1 2, '', 1",
    "1, 2, 1 2",
    "1, 2, 2"
  })
  @Tag("thorough")
  void shouldRecoverIfTheLeaderDiesAtAnyMessageOfAChange(
      final String before, final String added, final String after) {
    boolean isComplete = false;
    for (int steps = 0; !isComplete; steps++) {
      final ScriptedCluster cluster = ScriptedCluster.of(ids(before));
      if (!added.isEmpty()) {
        cluster.add(ids(added));
      }
      cluster.commit("a");
      cluster.proposeServers(1, ids(after));
      for (int i = 0; i < steps; i++) {
        isComplete |= !cluster.step();
      }

      cluster.kill(1);
      if (ids(before).length < 3) {
        cluster.pass(2 * TIMEOUT_NS);
        cluster.restart(1);
      }

      cluster.commit("b");
      final int[] servers =
          cluster.replica(cluster.leader()).status().configuration().members().stream()
              .filter(Member::isServer)
              .mapToInt(Member::id)
              .toArray();
      assertTrue(
          Arrays.equals(servers, ids(after))
              || (!isComplete && Arrays.equals(servers, ids(before))),
          "steps=" + steps + " " + cluster);
      assertEquals(List.of("a", "b"), commands(cluster));
    }
  }

  @Test
  void shouldVoidAChangeIfALaterInstanceHasAVoteInAHigherBallot() {
    final ScriptedCluster cluster = ScriptedCluster.of(1, 2, 3, 4, 5);
    cluster.partition(1);
    cluster.proposeServers(1, 1);
    cluster.drain();
    cluster.kill(1);
    // The second leader's no-op in the change's instance is lost, and its next value reaches node
    // 3.
    cluster.lose(message -> message.is("accept"));
    cluster.elect(2);
    cluster.lose(message -> message.to() != 3);
    cluster.propose(2, "a");
    cluster.drain();
    cluster.kill(2, 5);
    cluster.heal();
    cluster.restart(1);

    cluster.elect(4);
    cluster.settle();

    assertEquals(List.of("", "", "a", ""), cluster.log());
  }

  /** A vote after the change has a lower ballot, so the change may have been chosen. */
  @ParameterizedTest
  @ValueSource(ints = {1, 3})
  void shouldAdoptAChangeAndDropTheOlderVotesAfterIt(final int adopter) {
    final ScriptedCluster cluster = staleVotesOnNode1();
    cluster.lose(message -> message.is("resign", "prepare", "heartbeat", "configuration"));
    cluster.proposeSame(2);
    cluster.drain();
    assertEquals(2, cluster.replica(2).status().configuration().number());
    cluster.kill(2);
    cluster.heal();
    cluster.restart(1);
    cluster.replica(1).inbox().onReject(3, Ballot.NONE, cluster.replica(3).status().ballot());

    cluster.lose(message -> message.is("accepted"));
    cluster.elect(adopter);
    assertEquals(
        3, cluster.replica(adopter).status().proposedThrough(), "the change is the last proposal");
    cluster.heal();
    cluster.settle();

    assertEquals(List.of("", "", "C2", ""), cluster.log());
    assertEquals(Ballot.of(2, 1, adopter), cluster.replica(adopter).status().ballot());
    assertEquals(4, cluster.replica(1).status().tail());
  }

  /** Node 1 must neither re-propose its old votes nor mistake them for the chosen values. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void shouldIgnoreOldVotesWithAHighRoundAfterAChange(final boolean isCorrupt) {
    final ScriptedCluster cluster = staleVotesOnNode1();
    cluster.proposeSame(2);
    cluster.commit("a");
    cluster.restart(1);
    cluster.settle();
    assertEquals(5, cluster.replica(1).status().tail());

    cluster.kill(1, 2);
    if (isCorrupt) {
      cluster.store(1).corrupt(7);
    }
    cluster.restart(1);

    assertEquals(5, cluster.replica(1).status().tail());
    assertEquals(Long.MAX_VALUE, cluster.replica(1).status().firstFaulty());
    cluster.commit("b");
    assertEquals(List.of("a", "b"), commands(cluster));
  }

  /**
   * The erratum of Raft's single-server changes: two leaders each leave a change on a minority, and
   * the first leader returns. Nodes 5 and 6 are observers.
   */
  @ParameterizedTest
  @CsvSource({"1 2 3 4 5, 2 3 4", "1 2 3 4 5, 1 2 3 4 6", "1 2 3, 2 3 4"})
  void shouldChooseOnlyOneOfTwoUnfinishedChanges(final String first, final String second) {
    final ScriptedCluster cluster = ScriptedCluster.of(1, 2, 3, 4);
    cluster.add(5, 6);
    cluster.partition(1, 5);
    cluster.proposeServers(1, ids(first));
    cluster.drain();
    cluster.elect(2);
    cluster.partition(2, 3, 6);
    cluster.proposeServers(2, ids(second));
    cluster.drain();
    cluster.pass(3 * TIMEOUT_NS);
    assertEquals(Replica.NO_LEADER, cluster.leader());

    cluster.partition(2, 6);
    cluster.until(() -> cluster.replica(3).status().configuration().number() == 3);
    cluster.heal();
    cluster.commit("a");

    assertEquals(
        Arrays.stream(ids(second)).boxed().toList(),
        cluster.replica(cluster.leader()).status().configuration().members().stream()
            .map(Member::id)
            .toList());
  }

  /** Redis-Raft 17. */
  @Test
  void shouldNotLetAPartitionedLeaderShrinkTheClusterToItself() {
    final ScriptedCluster cluster = ScriptedCluster.of(1, 2, 3);
    cluster.partition(1);
    cluster.proposeServers(1, 1);
    cluster.pass(4 * TIMEOUT_NS);
    cluster.propose(cluster.leader(), "a");
    cluster.drain();
    assertFalse(cluster.replica(1).status().isLeader());

    cluster.heal();
    cluster.settle();

    assertEquals(1, cluster.replica(1).status().configuration().number());
    assertEquals(List.of("a"), commands(cluster));
  }

  /** etcd 7280 and 11284. */
  @Test
  void shouldVoteInTheChosenConfigurationWithoutApplyingIt() {
    final List<Member> members =
        List.of(Member.server(1), Member.server(2), new Member(3, WITNESS));
    final ScriptedCluster cluster =
        ScriptedCluster.led(new Configuration(1, members, Quorums.majority(3)));
    cluster.replica(2).prefix().pauseApplying();
    cluster.add(4);
    cluster.propose(
        1,
        List.of(
            cluster.member(1, 2, SERVER),
            cluster.member(1, 3, WITNESS),
            cluster.member(1, 4, SERVER)),
        Quorums.majority(3),
        AgreedSettings.DEFAULT);
    cluster.drain();
    cluster.kill(1);

    cluster.commit("a");

    assertEquals(4, cluster.leader());
    assertEquals(1, cluster.replica(2).status().appliedThrough());
    assertEquals(cluster.replica(4).status().tail(), cluster.replica(4).status().heldThrough(2));
    assertEquals(cluster.replica(4).status().tail(), cluster.replica(4).status().heldThrough(3));
  }

  /**
   * The promoted observer has no reason to send a message, and the removed server has none either.
   */
  @Test
  void shouldTellTheOnlyNewServerOfAChangeThatItMissed() {
    final ScriptedCluster cluster = ScriptedCluster.of(1);
    cluster.add(2);
    cluster.partition(2);
    cluster.proposeServers(1, 2);
    cluster.drain();
    assertTrue(cluster.replica(1).status().configuration().hasRemoved(1));
    assertFalse(cluster.replica(1).status().isSettled());

    cluster.heal();
    cluster.commit("a");

    assertEquals(2, cluster.leader());
  }

  @Test
  void shouldElectALeaderWithAPromotedNodeThatMissedItsPromotion() {
    final ScriptedCluster cluster = ScriptedCluster.of(1, 2);
    cluster.add(3);
    cluster.lose(message -> message.to() == 3 || message.is("prepare"));
    cluster.proposeServers(1, 1, 2, 3);
    cluster.drain();
    cluster.kill(1);
    cluster.heal();

    cluster.commit("a");

    assertTrue(cluster.replica(3).status().configuration().member(3).isServer());
  }

  /** All running nodes know of the change, but only a dead one holds it as chosen. */
  @Test
  void shouldServeTheOldConfigurationUntilItsOwnLogHoldsTheChange() {
    final ScriptedCluster cluster = ScriptedCluster.of(1, 2, 3);
    cluster.lose(message -> message.is("resign", "prepare"));
    cluster.proposeServers(1, 1, 2, 3);
    cluster.drain();
    cluster.kill(1);
    cluster.discover(2, 1);
    cluster.discover(3, 1);
    assertEquals(2, cluster.replica(2).status().knownChosen());
    assertEquals(1, cluster.replica(2).status().configuration().number());
    cluster.heal();

    cluster.commit("a");

    assertEquals(List.of("", "C2", "", "a"), cluster.log());
  }

  /** hashicorp/raft 524. */
  @Test
  void shouldNotBeDisturbedByARemovedNodeWithAHugeRound() {
    final ScriptedCluster cluster = ScriptedCluster.of(1, 2, 3);
    cluster.partition(3);
    cluster.proposeServers(1, 1, 2);
    cluster.settle();
    cluster.heal();
    cluster.replica(3).inbox().onReject(2, Ballot.NONE, Ballot.of(Ballot.MAX_ROUND - 1, 2));

    cluster.elect(3);
    cluster.pass(3 * TIMEOUT_NS);

    assertEquals(Ballot.of(2, 1, 1), cluster.replica(1).status().ballot());
    assertEquals(1, cluster.leader());
    assertTrue(cluster.replica(3).status().configuration().hasRemoved(3));
    assertTrue(cluster.replica(3).status().isSettled());
    assertThrows(IllegalStateException.class, cluster.replica(3)::campaign);
    assertFalse(cluster.replica(1).status().isCaughtUp(3));
  }

  /** Redis-Raft 2, Aeron 746 and RATIS-2283. */
  @Test
  void shouldNeverLeadWhileReplayingALogThatBeganWithOneNode() {
    final ScriptedCluster cluster = ScriptedCluster.of(1);
    cluster.commit("a");
    cluster.add(2, 3);
    cluster.join(3, true, 1);
    cluster.until(() -> cluster.replica(3).status().chosenThrough() == 1);
    cluster.partition(3);
    cluster.kill(1, 3);
    cluster.restart(3);
    cluster.pass(3 * TIMEOUT_NS);
    assertEquals(Replica.NO_LEADER, cluster.leader());
    cluster.heal();
    cluster.restart(1);
    cluster.discover(3, 1);
    cluster.settle();

    cluster.proposeServers(1, 1, 2, 3);
    cluster.settle();
    cluster.kill(1);

    assertEquals(0, cluster.leaderships(2) + cluster.leaderships(3));
    cluster.commit("b");
  }

  /** KAFKA-14077. Only nodes 1 and 3 have voted for the value before node 3 loses its disk. */
  @Test
  void shouldNotVoteWithAWipedDiskAfterReplayingItsOwnPromotion() {
    final ScriptedCluster cluster = ScriptedCluster.of(1, 2);
    cluster.add(3);
    cluster.proposeServers(1, 1, 2, 3);
    cluster.settle();
    assertFalse(cluster.replica(3).status().hasForeignDisk());
    cluster.partition(2);
    cluster.propose(1, "a");
    cluster.drain();
    cluster.kill(1);
    cluster.heal();

    cluster.join(3, true, 2);
    cluster.pass(5 * TIMEOUT_NS);

    assertEquals(3, cluster.replica(3).status().configuration().number());
    assertTrue(cluster.replica(3).status().hasForeignDisk());
    assertEquals(Replica.NO_LEADER, cluster.leader());
    cluster.restart(1);
    cluster.commit("b");
    assertEquals(List.of("a", "b"), commands(cluster));
  }

  /** The new node must not take its predecessor's incarnation for its own. */
  @Test
  void shouldGiveAFreedSlotAndIndexToANewNode() {
    final ScriptedCluster cluster = ScriptedCluster.of(1, 2, 3);
    cluster.restart(3);
    cluster.commit("a");
    cluster.proposeServers(1, 1, 2);
    cluster.settle();
    cluster.add(4);
    cluster.proposeServers(1, 1, 2, 4);
    cluster.commit("b");

    assertEquals(2, cluster.replica(4).status().configuration().member(4).slot());
    assertEquals(cluster.replica(1).status().tail(), cluster.replica(4).status().storedThrough());
    assertEquals(cluster.replica(1).status().tail(), cluster.replica(1).status().heldThrough(4));
  }

  @Test
  void shouldPromoteAndDemoteAWitnessAndAServer() {
    final List<Member> members =
        List.of(Member.server(1), Member.server(2), new Member(3, Set.of()));
    final ScriptedCluster cluster =
        ScriptedCluster.led(new Configuration(1, members, Quorums.majority(2)));
    cluster.propose(
        1,
        List.of(
            cluster.member(1, 1, OBSERVER),
            cluster.member(1, 2, SERVER),
            cluster.member(1, 3, WITNESS)),
        Quorums.majority(2),
        AgreedSettings.DEFAULT);
    cluster.commit("a");

    cluster.kill(3);
    cluster.pass(4 * TIMEOUT_NS);

    assertEquals(Replica.NO_LEADER, cluster.leader());
  }

  /** The core lets this change stop the cluster, which is why the coordinator must reject it. */
  @Test
  void shouldNeedTheNewPhaseOneQuorumAfterAChange() {
    final List<Member> members = IntStream.rangeClosed(1, 5).mapToObj(Member::server).toList();
    final ScriptedCluster cluster =
        ScriptedCluster.led(new Configuration(1, members, new Quorums(5, 4, 2)));
    cluster.kill(4, 5);
    cluster.commit("a");

    cluster.proposeSame(1);
    cluster.pass(4 * TIMEOUT_NS);

    assertEquals(Replica.NO_LEADER, cluster.leader());
    cluster.restart(4);
    cluster.commit("b");
  }

  /** Nodes 2 and 3 are a quorum of the old configuration, and the new one has moved on. */
  @Test
  void shouldServeNoReadWhileAdoptingAChange() {
    final ScriptedCluster cluster = ScriptedCluster.of(1, 2, 3);
    cluster.lose(message -> message.is("resign"));
    cluster.proposeServers(1, 1);
    cluster.until(() -> cluster.replica(1).status().configuration().number() == 2);
    cluster.lose(
        message ->
            message.from() == 1 || message.to() == 1 || message.is("accept", "retransmitAccept"));
    cluster.drain();
    cluster.propose(1, "a");
    cluster.drain();

    cluster.elect(2);
    cluster.replica(2).reads().join();
    cluster.replica(3).reads().join();

    cluster.pass(TIMEOUT_NS / 2);

    assertTrue(cluster.replica(2).status().isRecoveringLeader());
    assertEquals(0, cluster.leaderships(2));
    assertEquals(0, cluster.replica(2).reads().readable() + cluster.replica(3).reads().readable());
  }

  @Test
  void shouldFinishInTheNewConfigurationAReadThatBeganInTheOld() {
    final ScriptedCluster cluster = ScriptedCluster.of(1, 2, 3);
    cluster.lose(message -> message.is("readIndex"));
    final long round = cluster.replica(3).reads().join();
    cluster.proposeServers(1, 2, 3);
    cluster.drain();
    assertEquals(0, cluster.replica(3).reads().readable());
    cluster.heal();

    cluster.until(() -> cluster.replica(3).reads().readable() >= round);

    assertEquals(2, cluster.replica(3).status().leaderId());
  }

  @Test
  void shouldEndALeaseWithItsConfigurationAndAdoptTheNewSettings() {
    final AgreedSettings leased = AgreedSettings.DEFAULT.withLease(new LeaseSettings(90, 0));
    final Configuration first = Configuration.servers(1, 2, 3).withAgreedSettings(leased);
    final ScriptedCluster cluster = ScriptedCluster.led(first);
    final Replica leader = cluster.replica(1);
    assertTrue(cluster.replica(2).status().isLeaseGranted());

    cluster.proposeSame(1);
    assertTrue(leader.status().isReadByLease(cluster.nowNs()));
    cluster.drain();

    assertEquals(Ballot.of(2, 1, 1), leader.status().ballot());
    assertTrue(leader.status().isLeader());
    assertFalse(leader.status().isReadByLease(cluster.nowNs()));
    cluster.pass(TIMEOUT_NS / 2);
    assertTrue(leader.status().isReadByLease(cluster.nowNs()));
    cluster.propose(1, first.members(), first.quorums(), AgreedSettings.DEFAULT);
    cluster.pass(TIMEOUT_NS / 2);
    assertFalse(leader.status().isReadByLease(cluster.nowNs()));
    assertFalse(cluster.replica(2).status().isLeaseGranted());
  }

  /**
   * Returns a cluster that node 2 leads, with instance 2 chosen. Node 1 is down, and has votes in
   * instances 2 to 7 whose round is high but below that of node 2.
   */
  private static ScriptedCluster staleVotesOnNode1() {
    final ScriptedCluster cluster = new ScriptedCluster(Configuration.servers(1, 2, 3));
    cluster.replica(1).inbox().onReject(2, Ballot.NONE, Ballot.of(1000, 2));
    cluster.elect(1);
    cluster.settle();
    for (int i = 2; i <= 7; i++) {
      cluster.propose(1, "stale");
    }
    cluster.kill(1);
    cluster.elect(2);
    cluster.settle();
    return cluster;
  }

  private static List<String> commands(final ScriptedCluster cluster) {
    return cluster.log().stream().filter(value -> value.matches("[a-z]+")).toList();
  }

  private static int[] ids(final String text) {
    return Arrays.stream(text.split(" ")).mapToInt(Integer::parseInt).toArray();
  }
}
