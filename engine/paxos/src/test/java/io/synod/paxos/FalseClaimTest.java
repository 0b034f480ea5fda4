package io.synod.paxos;

import static io.synod.paxos.ReplicaFixture.bytes;
import static io.synod.paxos.ScriptedCluster.TIMEOUT_NS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/** One message of a defective peer, node 3, must do no lasting harm to nodes 1 and 2. */
class FalseClaimTest {
  private static final long FAR = 1L << 50;
  private static final long HIGHEST = Ballot.of(Ballot.MAX_ROUND, 3);
  private static final long NEXT = Ballot.of(2, 3);
  private static final Configuration WITHOUT_THEM =
      new Configuration(
          1_000,
          FAR,
          List.of(Member.server(3)),
          List.of(),
          List.of(),
          Quorums.majority(1),
          AgreedSettings.DEFAULT,
          3,
          0);

  private final ScriptedCluster cluster = ScriptedCluster.of(1, 2, 3);

  @Test
  void shouldNotLearnAValueOfTheBallotInWhichItIsAboutToCampaign() {
    final ReplicaFixture node = ReplicaFixture.ofThree(1);
    node.pass(2 * ReplicaFixture.TIMEOUT_NS);

    node.peer(3, Ballot.of(1, 1)).sendsChosen(1, "false");

    assertEquals(0, node.status().chosenThrough());
  }

  @Test
  void shouldNotLearnAValueOfItsOwnBallotThatItHasNotProposed() {
    final ReplicaFixture leader = ReplicaFixture.ofThree(1);
    final long ballot = leader.lead();
    leader.accepted(2, ballot, 1);
    leader.run();

    leader.learn(3, 2, ballot, "false");

    assertEquals(2, leader.propose("true"));
    assertEquals(1, leader.replica.status().chosenThrough());
  }

  @Test
  void shouldSurviveTheHighestRound() {
    survive(to -> to.inbox().onPrepare(3, HIGHEST, 1, 0));
    survive(to -> to.inbox().onReject(3, to.status().ballot(), HIGHEST));
    survive(to -> to.inbox().onAccept(3, HIGHEST, 1, to.status().tail() + 1, 0, bytes("x"), 0, 1));
    survive(to -> to.inbox().onHeartbeat(3, HIGHEST, 1, 0, 0, 1, PeerSender.NO_INCARNATIONS));
    survive(to -> to.inbox().onLearn(3, 1, HIGHEST, bytes(""), 0, 0));
  }

  @Test
  void shouldCatchUpWithADistantRoundThatPeersKeepUsing() {
    final long distant = Ballot.of(2_000, 3);
    for (int i = 0; i < 10; i++) {
      cluster.replica(2).inbox().onPrepare(3, distant, 1, i);
      cluster.pass(TIMEOUT_NS);
    }

    assertTrue(cluster.replica(2).status().ballot() >= distant);
  }

  @Test
  void shouldNotVoteInADistantInstance() {
    cluster.replica(2).inbox().onAccept(3, NEXT, 2, FAR, 1, bytes("x"), 0, 1);

    assertEquals(1, cluster.replica(2).status().tail());
  }

  @Test
  void shouldNotProposeAfterADistantChosenPrefix() {
    survivePromise(FAR, ReplicaFixture.none());
  }

  @Test
  void shouldNotFillTheGapBeforeADistantVote() {
    survivePromise(1, ReplicaFixture.votes(FAR, FAR, Ballot.of(1, 1)));
  }

  @Test
  void shouldNotCountAnAcknowledgementOfLaterProposals() {
    final Replica leader = cluster.replica(1);
    cluster.partition(1);
    leader
        .inbox()
        .onAccepted(3, cluster.store(3).incarnation(), leader.status().ballot(), FAR, 1, FAR);

    cluster.propose(1, "a");
    final long round = leader.reads().join();
    cluster.drain();

    assertEquals(1, leader.status().chosenThrough());
    assertTrue(leader.reads().readable() < round);
  }

  @Test
  void shouldNotStopForOneHeartbeatThatNamesALaterIncarnation() {
    survive(to -> to.inbox().onHeartbeat(3, NEXT, 2, 1, 1, 1, new long[] {FAR, FAR, FAR}));
  }

  @Test
  void shouldIgnoreAConfigurationWhileItHasALeader() {
    cluster.replica(2).inbox().onConfiguration(3, WITHOUT_THEM);

    assertEquals(1, cluster.replica(2).status().latestConfiguration().number());
  }

  @Test
  void shouldDropAConfigurationThatTheLogDoesNotConfirm() {
    cluster.kill(3);
    for (int id = 1; id <= 2; id++) {
      cluster.restart(id);
      cluster.replica(id).inbox().onConfiguration(3, WITHOUT_THEM);
      assertFalse(cluster.replica(id).status().isLatestCredible());
    }

    cluster.commit("a");

    assertEquals(1, cluster.replica(1).status().latestConfiguration().number());
  }

  /** A leftover node repeats its claim, which is then heard in every election. */
  @Test
  void shouldDoubtAConfigurationAgainAfterALeaderHasRefutedIt() {
    cluster.kill(3);
    for (int id = 1; id <= 2; id++) {
      cluster.restart(id);
      cluster.replica(id).inbox().onConfiguration(3, WITHOUT_THEM);
    }
    cluster.commit("a");
    cluster.partition(1);
    cluster.pass(20 * TIMEOUT_NS);

    for (int id = 1; id <= 2; id++) {
      cluster.replica(id).inbox().onConfiguration(3, WITHOUT_THEM);

      assertEquals(WITHOUT_THEM, cluster.replica(id).status().latestConfiguration());
      assertFalse(cluster.replica(id).status().isLatestCredible());
    }
  }

  @Test
  void shouldNotBelieveADistantChosenPrefixOfAnAccept() {
    cluster.replica(2).inbox().onAccept(3, NEXT, 2, 2, FAR, bytes("x"), 0, 1);

    assertEquals(1, cluster.replica(2).status().knownChosen());
  }

  @Test
  void shouldForgetAHeartbeatThatTheLeadersNextOneRefutes() {
    final Replica follower = cluster.replica(2);
    cluster.kill(3);
    follower
        .inbox()
        .onHeartbeat(1, follower.status().ballot(), 1, FAR, FAR, FAR, PeerSender.NO_INCARNATIONS);

    cluster.pass(TIMEOUT_NS / 2);

    assertEquals(1, follower.status().knownChosen());
  }

  @Test
  void shouldNotStopAFollowerForOneAcknowledgementOfADistantIncarnation() {
    final Replica leader = cluster.replica(1);
    cluster.kill(3);
    leader.inbox().onAccepted(2, FAR, leader.status().ballot(), 1, 1, 1);

    cluster.pass(TIMEOUT_NS);

    cluster.commit("a");
  }

  @Test
  void shouldAskAgainForADistantReadIndex() {
    final Replica follower = cluster.replica(2);
    cluster.lose(message -> message.from() == 2);
    final long round = follower.reads().join();
    cluster.drain();
    follower.inbox().onReadIndex(1, cluster.store(2).incarnation(), round, FAR);
    cluster.lose(message -> false);

    cluster.pass(TIMEOUT_NS / 2);

    assertEquals(round, follower.reads().readable());
  }

  @Test
  void shouldKeepRunningAfterPromisingTheHighestRound() {
    cluster.partition(2);
    cluster.store(2).promise(HIGHEST);
    cluster.store(2).sync();
    cluster.restart(2);

    cluster.pass(10 * TIMEOUT_NS);

    assertTrue(cluster.replica(2).status().isOutOfRounds());
  }

  /** The claimant supplies new values, which must not count as progress towards its claim. */
  @Test
  void shouldDropAConfigurationThatItsSenderNoLongerClaims() {
    cluster.restart(2);
    cluster.replica(2).inbox().onConfiguration(3, WITHOUT_THEM);
    cluster.replica(2).inbox().onConfiguration(3, cluster.replica(3).status().configuration());

    for (int i = 0; i < 15; i++) {
      cluster.propose(1, "v" + i);
      cluster.pass(TIMEOUT_NS);
    }

    assertEquals(1, cluster.replica(2).status().latestConfiguration().number());
  }

  private void survivePromise(final long chosenThrough, final VoteRanges votes) {
    final Replica candidate = cluster.replica(1);
    cluster.partition(1);
    cluster.elect(1);
    candidate.inbox().onPromise(3, 1, candidate.status().ballot(), 0, chosenThrough, 0, 1, votes);
    cluster.drain();

    assertEquals(1, candidate.status().tail());
    cluster.heal();
    survive(to -> {});
  }

  private void survive(final Consumer<Replica> message) {
    cluster.kill(3);
    message.accept(cluster.replica(1));
    message.accept(cluster.replica(2));
    cluster.commit("before the restart");
    cluster.restart(1);
    cluster.restart(2);
    cluster.commit("after the restart");
  }
}
