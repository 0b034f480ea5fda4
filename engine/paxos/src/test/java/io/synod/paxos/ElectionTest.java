package io.synod.paxos;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class ElectionTest {
  private static final long B12 = Ballot.of(1, 2);

  @Test
  void shouldNameTheNewLeaderAtOnceWhenDeposed() {
    final ReplicaFixture fixture = ReplicaFixture.ofThree(1);
    fixture.lead();
    fixture.heartbeat(Ballot.of(2, 3), 1, 0, 0);
    assertEquals(3, fixture.replica.status().leaderId());
  }

  @Test
  void shouldGiveUpPhaseOneWhenAHigherBallotHasChosen() {
    final ReplicaFixture fixture = ReplicaFixture.of(1, Configuration.servers(1, 2, 3, 4, 5));
    fixture.replica.campaign();
    final long ballot = fixture.replica.status().ballot();
    fixture.run();
    fixture.promise(2, ballot, 0, ReplicaFixture.none());
    fixture.run();
    fixture.learn(4, 1, Ballot.of(9, 5), "x");
    fixture.promise(3, ballot, 0, ReplicaFixture.none());
    fixture.peers.refuse("accept");
    fixture.run();
    fixture.peers.refuse();
    assertEquals(List.of(), fixture.run());
    assertFalse(fixture.replica.status().isLeader());
  }

  @Test
  void shouldCampaignAboveEveryBallotOnItsDiskWhenRestarted() {
    final ReplicaFixture fixture = ReplicaFixture.ofThree(1);
    fixture.heartbeat(Ballot.of(9, 3), 2, 1, 1);
    fixture.learn(3, 1, Ballot.of(9, 3), "x");
    fixture.restart();
    fixture.replica.campaign();
    assertEquals(Ballot.of(10, 1), fixture.replica.status().ballot());
  }

  @Test
  void shouldCampaignWhenEveryDutyCycleIsLongerThanAHeartbeat() {
    final ReplicaFixture fixture = ReplicaFixture.ofThree(1);
    boolean hasPreVoted = false;
    for (int i = 0; i < 100; i++) {
      fixture.nowNs += ReplicaFixture.HEARTBEAT_NS + 1;
      hasPreVoted |= fixture.run().contains("preVote to=2 ballot=1.1 appliedThrough=0");
    }
    assertTrue(hasPreVoted);
  }

  @Test
  void shouldPreVoteWhenNoLeaderIsHeard() {
    final ReplicaFixture fixture = ReplicaFixture.ofThree(1);
    assertEquals(List.of(), fixture.pass(ReplicaFixture.TIMEOUT_NS - 1));
    final List<String> sent = fixture.pass(ReplicaFixture.TIMEOUT_NS);
    assertTrue(
        sent.containsAll(
            List.of(
                "preVote to=2 ballot=1.1 appliedThrough=0",
                "preVote to=3 ballot=1.1 appliedThrough=0")),
        sent::toString);
    assertEquals(Ballot.NONE, fixture.replica.status().ballot());
  }

  @Test
  void shouldNotPreVoteWhenALeaderIsHeard() {
    final ReplicaFixture fixture = ReplicaFixture.ofThree(1);
    for (int i = 0; i < 20; i++) {
      fixture.heartbeat(B12, 1, 0, 0);
      final List<String> sent = fixture.pass(ReplicaFixture.HEARTBEAT_NS);
      assertTrue(sent.stream().noneMatch(line -> line.startsWith("preVote")), sent::toString);
    }
  }

  @Test
  void shouldCampaignOnlyWhenAQuorumGrantsThePreVote() {
    final ReplicaFixture fixture = ReplicaFixture.of(1, Configuration.servers(1, 2, 3, 4, 5));
    fixture.pass(2 * ReplicaFixture.TIMEOUT_NS);
    fixture.replica.inbox().onPreVoteReply(2, Ballot.of(1, 1), true);
    fixture.replica.inbox().onPreVoteReply(2, Ballot.of(1, 1), true);
    fixture.replica.inbox().onPreVoteReply(3, Ballot.of(1, 1), false);
    fixture.replica.inbox().onPreVoteReply(4, Ballot.of(9, 1), true);
    fixture.run();
    assertEquals(Ballot.NONE, fixture.replica.status().ballot());
    fixture.replica.inbox().onPreVoteReply(5, Ballot.of(1, 1), true);
    fixture.run();
    assertEquals(Ballot.of(1, 1), fixture.replica.status().ballot());
  }

  @Test
  void shouldRefuseAPreVoteWhenALeaderIsHeard() {
    final ReplicaFixture fixture = ReplicaFixture.ofThree(1);
    fixture.heartbeat(B12, 1, 0, 0);
    fixture.run();
    fixture.replica.inbox().onPreVote(3, Ballot.of(5, 3), 0);
    assertEquals(List.of("preVoteReply to=3 ballot=5.3 granted=false"), fixture.peers.take());
    fixture.nowNs += ReplicaFixture.TIMEOUT_NS;
    fixture.replica.doWork(fixture.nowNs);
    fixture.pass(ReplicaFixture.TIMEOUT_NS / 4);
    fixture.replica.inbox().onPreVote(3, Ballot.of(5, 3), 0);
    assertTrue(fixture.peers.take().contains("preVoteReply to=3 ballot=5.3 granted=false"));
    fixture.pass(ReplicaFixture.TIMEOUT_NS);
    fixture.replica.inbox().onPreVote(3, Ballot.of(5, 3), 0);
    assertTrue(fixture.peers.take().contains("preVoteReply to=3 ballot=5.3 granted=true"));
  }

  @Test
  void shouldRefuseAPreVoteWhenItLeads() {
    final ReplicaFixture fixture = ReplicaFixture.ofThree(1);
    fixture.lead();
    fixture.replica.inbox().onPreVote(3, Ballot.of(5, 3), 0);
    assertEquals(List.of("preVoteReply to=3 ballot=5.3 granted=false"), fixture.peers.take());
    assertTrue(fixture.replica.status().isLeader());
  }

  @Test
  void shouldRefuseAPreVoteWhenTheOtherLagsByMoreThanAWindow() {
    final ReplicaFixture fixture = ReplicaFixture.ofThree(1);
    for (int i = 1; i <= 17; i++) {
      fixture.accept(B12, 1, i, 0, "v");
    }
    fixture.heartbeat(B12, 1, 17, 17);
    fixture.run();
    fixture.pass(2 * ReplicaFixture.TIMEOUT_NS);
    fixture.replica.inbox().onPreVote(3, Ballot.of(5, 3), 0);
    assertTrue(fixture.peers.take().contains("preVoteReply to=3 ballot=5.3 granted=false"));
    fixture.replica.inbox().onPreVote(3, Ballot.of(5, 3), 1);
    assertTrue(fixture.peers.take().contains("preVoteReply to=3 ballot=5.3 granted=true"));
  }

  @Test
  void shouldGrantALaggingNodesPreVoteIfNoFresherNodeIsElected() {
    final ReplicaFixture fixture = ReplicaFixture.ofThree(1);
    for (int i = 1; i <= 17; i++) {
      fixture.accept(B12, 1, i, 0, "v");
    }
    fixture.heartbeat(B12, 1, 17, 17);
    fixture.pass(3 * ReplicaFixture.TIMEOUT_NS);
    fixture.replica.inbox().onPreVote(3, Ballot.of(5, 3), 0);
    assertEquals(List.of("preVoteReply to=3 ballot=5.3 granted=true"), fixture.peers.take());
  }

  @Test
  void shouldCampaignOnlyAfterAPhaseTwoQuorumHasAnswered() {
    final List<Member> members = Configuration.servers(1, 2, 3, 4, 5).members();
    final ReplicaFixture fixture =
        ReplicaFixture.of(1, new Configuration(1, members, new Quorums(5, 2, 4)));
    fixture.pass(2 * ReplicaFixture.TIMEOUT_NS);
    fixture.replica.inbox().onPreVoteReply(2, Ballot.of(1, 1), true);
    fixture.replica.inbox().onPreVoteReply(3, Ballot.of(1, 1), true);
    fixture.run();
    assertEquals(Ballot.NONE, fixture.replica.status().ballot());
    fixture.replica.inbox().onPreVoteReply(4, Ballot.of(1, 1), false);
    fixture.run();
    assertEquals(Ballot.of(1, 1), fixture.replica.status().ballot());
  }

  @Test
  void shouldTellInItsPreVoteHowFarItHasAppliedWhenMoreIsChosen() {
    final ReplicaFixture fixture = ReplicaFixture.ofThree(1);
    for (int i = 1; i <= 40; i++) {
      fixture.accept(B12, 1, i, 0, "v");
    }
    fixture.heartbeat(B12, 1, 40, 40);
    fixture.replica.prefix().pauseApplying();
    fixture.pass(2 * ReplicaFixture.TIMEOUT_NS);
    fixture.replica.prefix().resumeApplying();
    final List<String> sent = fixture.run();
    assertTrue(
        sent.toString().matches(".*preVote to=2 ballot=[0-9.]+ appliedThrough=0\\b.*"),
        sent::toString);
  }

  @Test
  void shouldRejectAPreVoteWhenItsBallotIsNotAboveThePromise() {
    final ReplicaFixture fixture = ReplicaFixture.ofThree(1);
    fixture.replica.inbox().onPrepare(2, Ballot.of(5, 2), 1, 0);
    fixture.run();
    fixture.replica.inbox().onPreVote(3, Ballot.of(4, 3), 0);
    assertEquals(List.of("reject to=3 ballot=4.3 promised=5.2"), fixture.peers.take());
  }

  @Test
  void shouldPreVoteAtOnceInAHigherBallotWhenItsPreVoteIsRejected() {
    final ReplicaFixture fixture = ReplicaFixture.ofThree(1);
    fixture.pass(2 * ReplicaFixture.TIMEOUT_NS);
    fixture.replica.inbox().onReject(3, Ballot.of(1, 1), Ballot.of(7, 2));
    assertEquals(
        List.of(
            "preVote to=2 ballot=8.1 appliedThrough=0", "preVote to=3 ballot=8.1 appliedThrough=0"),
        fixture.run());
  }

  @Test
  void shouldForgetAPreVoteWhenALeaderIsHeard() {
    final ReplicaFixture fixture = ReplicaFixture.ofThree(1);
    fixture.pass(2 * ReplicaFixture.TIMEOUT_NS);
    fixture.heartbeat(B12, 1, 0, 0);
    fixture.replica.inbox().onPreVoteReply(3, Ballot.of(1, 1), true);
    fixture.run();
    assertFalse(fixture.replica.status().isRecoveringLeader());
  }

  @Test
  void shouldNeverPreVoteWhenItIsNotAProposer() {
    final Configuration configuration =
        new Configuration(
            1,
            List.of(Member.server(2), new Member(1, Set.of(Role.ACCEPTOR))),
            Quorums.majority(2));
    final ReplicaFixture fixture = ReplicaFixture.of(1, configuration);
    assertEquals(List.of(), fixture.pass(5 * ReplicaFixture.TIMEOUT_NS));
    assertThrows(IllegalStateException.class, fixture.replica::campaign);
  }

  @Test
  void shouldWaitBeforeItCampaignsAgainWhenPhaseOneFails() {
    final ReplicaFixture fixture = ReplicaFixture.ofThree(1);
    fixture.replica.campaign();
    final List<String> sent = fixture.pass(2 * ReplicaFixture.TIMEOUT_NS);
    assertTrue(sent.contains("prepare to=2 ballot=1.1 from=1 attempt=0"));
    assertTrue(sent.stream().noneMatch(line -> line.startsWith("preVote")), sent::toString);
    assertTrue(
        fixture
            .pass(ReplicaFixture.TIMEOUT_NS)
            .contains("preVote to=2 ballot=2.1 appliedThrough=0"));
  }

  @Test
  void shouldNotCampaignAfterItsOwnPause() {
    final ReplicaFixture fixture = ReplicaFixture.ofThree(1);
    fixture.heartbeat(B12, 1, 0, 0);
    fixture.run();
    fixture.nowNs += 50 * ReplicaFixture.TIMEOUT_NS;
    fixture.replica.doWork(fixture.nowNs);
    assertTrue(fixture.peers.take().stream().noneMatch(line -> line.startsWith("preVote")));
    assertEquals(1, fixture.replica.status().counts().of(ReplicaCounter.DUTY_CYCLE_STALLS));
  }

  @Test
  void shouldStopCampaigningWhenAnotherIsPromisedAHigherBallot() {
    final ReplicaFixture fixture = ReplicaFixture.ofThree(1);
    fixture.replica.campaign();
    fixture.run();
    fixture.replica.inbox().onPrepare(3, Ballot.of(1, 3), 1, 0);
    fixture.run();
    fixture.promise(2, Ballot.of(1, 1), 0, ReplicaFixture.none());
    fixture.run();
    assertFalse(fixture.replica.status().isLeader());
    assertEquals(Ballot.of(1, 3), fixture.replica.status().ballot());
  }

  @Test
  void shouldContinueCampaigningWhenALowerBallotIsPrepared() {
    final ReplicaFixture fixture = ReplicaFixture.ofThree(2);
    fixture.replica.campaign();
    fixture.run();
    fixture.replica.inbox().onPrepare(1, Ballot.of(1, 1), 1, 0);
    assertEquals(List.of("reject to=1 ballot=1.1 promised=1.2"), fixture.run());
    fixture.promise(3, Ballot.of(1, 2), 0, ReplicaFixture.none());
    fixture.run();
    assertTrue(fixture.replica.status().isLeader());
  }

  @Test
  void shouldStepDownWhenAHigherBallotHasChosen() {
    final ReplicaFixture fixture = ReplicaFixture.ofThree(1);
    fixture.lead();
    fixture.learn(3, 1, Ballot.of(1, 1), "");
    assertTrue(fixture.replica.status().isLeader());
    fixture.learn(3, 2, Ballot.of(5, 3), "x");
    assertFalse(fixture.replica.status().isLeader());
  }
}
