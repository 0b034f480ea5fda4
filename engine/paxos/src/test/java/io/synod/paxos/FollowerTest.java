package io.synod.paxos;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class FollowerTest {
  private static final long B12 = Ballot.of(1, 2);

  @Test
  void shouldAnswerOnlyWhenItsVoteIsDurable() {
    final ReplicaFixture fixture = ReplicaFixture.ofThreeSyncedLate(1);
    fixture.accept(B12, 1, 1, 0, "a");
    assertEquals(
        List.of("accepted to=2 ballot=1.2 acceptedThrough=0 appliedThrough=0 sequence=0"),
        fixture.run());
    fixture.accept(B12, 1, 2, 0, "b");
    assertEquals(List.of(), fixture.run());
    fixture.store.sync();
    fixture.accept(B12, 1, 3, 0, "c");
    assertEquals(
        List.of("accepted to=2 ballot=1.2 acceptedThrough=2 appliedThrough=0 sequence=0"),
        fixture.run());
    fixture.store.sync();
    assertEquals(
        List.of("accepted to=2 ballot=1.2 acceptedThrough=3 appliedThrough=0 sequence=0"),
        fixture.run());
  }

  @Test
  void shouldAnswerOnceADutyCycleWhenManyAcceptsCame() {
    final ReplicaFixture fixture = ReplicaFixture.ofThree(1);
    for (int i = 1; i <= 9; i++) {
      fixture.accept(B12, 1, i, 0, "a");
    }
    assertEquals(
        List.of("accepted to=2 ballot=1.2 acceptedThrough=9 appliedThrough=0 sequence=0"),
        fixture.run());
  }

  @Test
  void shouldRejectAnAcceptWhenItIsBelowThePromise() {
    final ReplicaFixture fixture = ReplicaFixture.ofThree(1);
    fixture.replica.inbox().onPrepare(3, Ballot.of(2, 3), 1, 0);
    fixture.run();
    fixture.accept(B12, 1, 1, 0, "a");
    assertEquals(List.of("reject to=2 ballot=1.2 promised=2.3"), fixture.run());
    assertEquals(VoteStore.NOT_HELD, fixture.store.durableBallot(1));
  }

  @Test
  void shouldVoteWhenTheAcceptIsOfThePromisedBallot() {
    final ReplicaFixture fixture = ReplicaFixture.ofThree(1);
    fixture.replica.inbox().onPrepare(3, Ballot.of(2, 3), 1, 0);
    fixture.run();
    fixture.accept(Ballot.of(2, 3), 1, 1, 0, "a");
    assertEquals(
        List.of("accepted to=3 ballot=2.3 acceptedThrough=1 appliedThrough=0 sequence=0"),
        fixture.run());
  }

  @Test
  void shouldNameTheLeadersBallotWhenItHasPromisedALowerOne() {
    final ReplicaFixture fixture = ReplicaFixture.ofThree(1);
    fixture.replica.inbox().onPrepare(3, Ballot.of(2, 3), 1, 0);
    fixture.run();
    fixture.heartbeat(Ballot.of(4, 2), 1, 0, 0);
    assertEquals(2, fixture.replica.status().leaderId());
    assertEquals(Ballot.of(4, 2), fixture.replica.status().ballot());
  }

  @Test
  void shouldRaiseItsPromiseInTheSameRecordWhenItVotesAboveIt() {
    final ReplicaFixture fixture = ReplicaFixture.ofThree(1);
    final long before = fixture.store.durablePosition();
    fixture.accept(Ballot.of(2, 3), 1, 1, 0, "a");
    assertEquals(before + 1, fixture.store.durablePosition());
    fixture.store.crash();
    fixture.restart();
    fixture.replica.inbox().onPrepare(2, Ballot.of(1, 2), 1, 0);
    assertEquals(List.of("reject to=2 ballot=1.2 promised=2.3"), fixture.run());
  }

  @Test
  void shouldRejectTheEarlierLeaderWhenItHeardAHigherOne() {
    final ReplicaFixture fixture = ReplicaFixture.ofThree(1);
    fixture.heartbeat(Ballot.of(2, 3), 1, 0, 0);
    fixture.run();
    fixture.accept(B12, 1, 1, 0, "a");
    assertEquals(List.of("reject to=2 ballot=1.2 promised=2.3"), fixture.run());
  }

  @Test
  void shouldIgnoreAnAcceptWhenTheBallotIsNotItsSenders() {
    final ReplicaFixture fixture = ReplicaFixture.ofThree(1);
    fixture.replica.inbox().onAccept(3, B12, 1, 1, 0, ReplicaFixture.bytes("a"), 0, 1);
    assertEquals(List.of(), fixture.run());
    assertEquals(0, fixture.replica.status().tail());
  }

  @Test
  void shouldAnswerOnlyForTheUnbrokenRunWhenAcceptsCameOutOfOrder() {
    final ReplicaFixture fixture = ReplicaFixture.ofThree(1);
    fixture.accept(B12, 1, 3, 0, "c");
    fixture.accept(B12, 1, 1, 0, "a");
    assertEquals(
        List.of("accepted to=2 ballot=1.2 acceptedThrough=1 appliedThrough=0 sequence=0"),
        fixture.run());
    fixture.accept(B12, 1, 2, 0, "b");
    assertEquals(
        List.of("accepted to=2 ballot=1.2 acceptedThrough=3 appliedThrough=0 sequence=0"),
        fixture.run());
  }

  @Test
  void shouldNotCountVotesOfAnEarlierBallotWhenItAnswersANewLeader() {
    final ReplicaFixture fixture = ReplicaFixture.ofThree(1);
    fixture.accept(B12, 1, 1, 0, "a");
    fixture.accept(B12, 1, 2, 0, "b");
    fixture.run();
    fixture.accept(Ballot.of(2, 3), 1, 1, 0, "a");
    assertEquals(
        List.of("accepted to=3 ballot=2.3 acceptedThrough=1 appliedThrough=0 sequence=0"),
        fixture.run());
  }

  @Test
  void shouldCountWhatItKnowsAsChosenWhenANewLeaderProposesItAgain() {
    final ReplicaFixture fixture = ReplicaFixture.ofThree(1);
    fixture.accept(B12, 1, 1, 0, "a");
    fixture.heartbeat(B12, 1, 1, 1);
    fixture.run();
    fixture.accept(Ballot.of(2, 3), 1, 1, 0, "a");
    assertEquals(
        List.of("accepted to=3 ballot=2.3 acceptedThrough=1 appliedThrough=1 sequence=0"),
        fixture.run());
  }

  @Test
  void shouldAskForWhatIsMissingWhenItStaysAway() {
    final ReplicaFixture fixture = ReplicaFixture.ofThree(1);
    fixture.accept(B12, 1, 1, 0, "a");
    fixture.accept(B12, 1, 4, 0, "d");
    fixture.run();
    assertTrue(
        fixture
            .pass(2 * ReplicaFixture.RETRY_NS)
            .contains("resend to=2 ballot=1.2 first=2 last=3"));
    fixture.accept(B12, 1, 2, 0, "b");
    fixture.accept(B12, 1, 3, 0, "c");
    assertEquals(
        List.of("accepted to=2 ballot=1.2 acceptedThrough=4 appliedThrough=0 sequence=0"),
        fixture.run());
  }

  @Test
  void shouldAskForTheTailWhenOnlyAHeartbeatToldOfIt() {
    final ReplicaFixture fixture = ReplicaFixture.ofThree(1);
    fixture.heartbeat(B12, 1, 0, 2);
    fixture.run();
    assertTrue(
        fixture
            .pass(2 * ReplicaFixture.RETRY_NS)
            .contains("resend to=2 ballot=1.2 first=1 last=2"));
  }

  @Test
  void shouldAskAgainWhenTheTransportRefusedToAsk() {
    final ReplicaFixture fixture = ReplicaFixture.ofThree(1);
    fixture.heartbeat(B12, 1, 0, 2);
    fixture.run();
    fixture.peers.refuse("resend");
    fixture.pass(2 * ReplicaFixture.RETRY_NS);
    fixture.peers.refuse();
    assertTrue(
        fixture
            .pass(2 * ReplicaFixture.RETRY_NS)
            .contains("resend to=2 ballot=1.2 first=1 last=2"));
  }

  @Test
  void shouldAnswerAgainWhenTheTransportRefusedTheAnswer() {
    final ReplicaFixture fixture = ReplicaFixture.ofThree(1);
    fixture.peers.refuse("accepted");
    fixture.accept(B12, 1, 1, 0, "a");
    fixture.run();
    fixture.peers.refuse();
    assertEquals(
        List.of("accepted to=2 ballot=1.2 acceptedThrough=1 appliedThrough=0 sequence=0"),
        fixture.run());
  }

  @Test
  void shouldLoseNothingWhenTheStoreRefusesForAWhile() {
    final ReplicaFixture fixture = ReplicaFixture.ofThree(1);
    fixture.store.refuses(true);
    fixture.accept(B12, 1, 1, 0, "a");
    assertEquals(
        List.of("accepted to=2 ballot=1.2 acceptedThrough=0 appliedThrough=0 sequence=0"),
        fixture.run());
    fixture.store.refuses(false);
    assertTrue(
        fixture
            .pass(2 * ReplicaFixture.RETRY_NS)
            .contains("resend to=2 ballot=1.2 first=1 last=1"));
    fixture.accept(B12, 1, 1, 0, "a");
    assertEquals(
        List.of("accepted to=2 ballot=1.2 acceptedThrough=1 appliedThrough=0 sequence=0"),
        fixture.run());
  }

  @Test
  void shouldAnswerAHeartbeatWhenItsSequenceIsNew() {
    final ReplicaFixture fixture = ReplicaFixture.ofThree(1);
    fixture.replica.inbox().onHeartbeat(2, B12, 1, 0, 0, 7, PeerSender.NO_INCARNATIONS);
    assertEquals(
        List.of("accepted to=2 ballot=1.2 acceptedThrough=0 appliedThrough=0 sequence=7"),
        fixture.run());
    fixture.replica.inbox().onHeartbeat(2, B12, 1, 0, 0, 7, PeerSender.NO_INCARNATIONS);
    assertEquals(List.of(), fixture.run());
    fixture.replica.inbox().onHeartbeat(2, B12, 1, 0, 0, 8, PeerSender.NO_INCARNATIONS);
    assertEquals(
        List.of("accepted to=2 ballot=1.2 acceptedThrough=0 appliedThrough=0 sequence=8"),
        fixture.run());
  }

  @Test
  void shouldStopWhenTwoValuesComeInOneBallot() {
    final ReplicaFixture fixture = ReplicaFixture.ofThree(1);
    fixture.accept(B12, 1, 1, 0, "a");
    fixture.accept(B12, 1, 1, 0, "a");
    assertThrows(SafetyViolationException.class, () -> fixture.accept(B12, 1, 1, 0, "b"));
  }

  @Test
  void shouldStopIfTheClusterHasSeenALaterIncarnation() {
    final ReplicaFixture fixture = ReplicaFixture.ofThree(1);
    final long own = fixture.store.incarnation();
    fixture.replica.inbox().onHeartbeat(2, B12, 1, 0, 0, 7, new long[] {own, own, own});
    final long[] later = {own + 1, own + 1, own + 1};
    fixture.replica.inbox().onHeartbeat(2, B12, 1, 0, 0, 8, later);
    final SafetyViolationException error =
        assertThrows(
            SafetyViolationException.class,
            () -> fixture.replica.inbox().onHeartbeat(2, B12, 1, 0, 0, 9, later));
    assertTrue(error.getMessage().contains("restored from an older copy"), error::getMessage);
  }

  @Test
  void shouldKeepValuesAndStaySilentWhenItOnlyLearns() {
    final Configuration configuration =
        new Configuration(
            1, List.of(Member.server(2), new Member(1, Set.of(Role.LEARNER))), Quorums.majority(1));
    final ReplicaFixture fixture = ReplicaFixture.of(1, configuration);
    fixture.accept(B12, 1, 1, 0, "a");
    fixture.heartbeat(B12, 1, 1, 1);
    assertEquals(List.of(), fixture.run());
    assertEquals(List.of("following 2 1.2", "chosen 1 'a'"), fixture.events);
  }
}
