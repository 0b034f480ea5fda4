package io.synod.paxos.internal;

import static io.synod.paxos.internal.ReplicaFixture.votes;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.lang.reflect.Proxy;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.agrona.DirectBuffer;
import org.junit.jupiter.api.Test;

class LeaderTest {
  private static final long B12 = Ballot.of(1, 2);

  @Test
  void shouldStepDownWhenWhatIsChosenBelowItsBaseIsUnavailable() {
    final ReplicaFixture fixture = ReplicaFixture.ofThree(1);
    fixture.replica.campaign();
    final long ballot = fixture.replica.status().ballot();
    fixture.run();
    fixture.promise(2, ballot, 5, ReplicaFixture.none());
    fixture.run();
    assertTrue(fixture.replica.status().isLeader());
    for (int i = 0; i < 40; i++) {
      fixture.pass(ReplicaFixture.RETRY_NS);
      fixture.accepted(3, ballot, fixture.replica.status().tail());
    }
    assertFalse(fixture.replica.status().isLeader());
  }

  @Test
  void shouldFillWhatAFollowerAsksForAboveItsTailWithinItsWindow() {
    final ReplicaFixture fixture =
        new ReplicaFixture(
            ReplicaFixture.window(1, Configuration.servers(1, 2, 3), 4, 1000),
            new MemoryVoteStore(false),
            0);
    final long ballot = fixture.lead();
    final long tail = fixture.replica.status().tail();
    fixture.replica.inbox().onResend(2, ballot - 1, tail + 1, tail + 1);
    fixture.run();
    assertEquals(tail, fixture.replica.status().tail());
    fixture.replica.inbox().onResend(2, ballot, tail + 2, tail + 2);
    fixture.run();
    assertEquals(tail + 2, fixture.replica.status().tail());
    fixture.accepted(2, ballot, tail + 2);
    fixture.replica.inbox().onResend(2, ballot, tail + 3, Long.MAX_VALUE);
    fixture.run();
    assertEquals(tail + 6, fixture.replica.status().tail());
  }

  @Test
  void shouldCountAnAcceptorThatKnowsMoreAsChosenThanIsProposed() {
    final ReplicaFixture fixture =
        new ReplicaFixture(
            ReplicaFixture.window(1, Configuration.servers(1, 2, 3), 4, 1000),
            new MemoryVoteStore(false),
            0);
    for (int i = 1; i <= 8; i++) {
      fixture.accept(B12, 1, i, 0, "v");
    }
    fixture.replica.campaign();
    final long ballot = fixture.replica.status().ballot();
    fixture.run();
    fixture.promise(2, ballot, 0, votes(1, 8, B12));
    fixture.run();
    fixture.accepted(3, ballot, 8);
    fixture.run();
    assertEquals(8, fixture.replica.status().chosenThrough());
  }

  @Test
  void shouldKeepToTheWindowWhenItsBytesComeNearTheLargestInt() {
    final int[] votes = {0};
    final VoteStore store =
        (VoteStore)
            Proxy.newProxyInstance(
                VoteStore.class.getClassLoader(),
                new Class<?>[] {VoteStore.class},
                (proxy, method, arguments) ->
                    switch (method.getName()) {
                      case "promise" -> {
                        votes[0]++;
                        yield 1L;
                      }
                      case "recover", "chosenThrough", "sealed" -> null;
                      case "mayHaveLostVotes" -> false;
                      case "hasCapacity", "isDiskOf" -> true;
                      case "promised" -> votes[0] == 0 ? 0L : Ballot.of(1, 1);
                      default -> 1L;
                    });
    final RecordingSender peers = new RecordingSender();
    final ReplicaFixture quiet = ReplicaFixture.ofThree(1);
    final Replica replica =
        new Replica(
            ReplicaFixture.window(1, Configuration.servers(1, 2, 3), 16, Integer.MAX_VALUE),
            peers.peers(),
            store,
            quiet,
            new SplittableRandom(1),
            ReplicaTracer.IGNORED);
    replica.start(0, 0, null);
    replica.campaign();
    peers.refuse("accept");
    replica.doWork(0);
    replica.inbox().onPromise(2, 1, replica.status().ballot(), 0, 0, 0, 1, ReplicaFixture.none());
    replica.doWork(0);
    assertTrue(replica.status().isLeader());
    final DirectBuffer huge = ReplicaFixture.bytes("a header");
    assertTrue(replica.propose(huge, 0, Integer.MAX_VALUE - 10) > 0);
    assertFalse(replica.mayPropose(11));
    assertTrue(replica.mayPropose(10));
  }

  @Test
  void shouldReproposeWhatWasLearnedMeanwhileInPlaceOfTheVote() {
    final ReplicaFixture fixture = ReplicaFixture.of(1, Configuration.servers(1, 2, 3, 4, 5));
    fixture.replica.inbox().onReject(5, 1, Ballot.of(6, 5));
    fixture.replica.campaign();
    final long ballot = fixture.replica.status().ballot();
    fixture.run();
    fixture.promise(2, ballot, 0, votes(1, 1, B12));
    fixture.promise(3, ballot, 0, ReplicaFixture.none());
    fixture.run();
    fixture.votedValue(2, ballot, 1, Ballot.of(3, 3), "x");
    assertTrue(fixture.run().contains("accept 7.1 1 1 0 'x'"));
  }

  @Test
  void shouldStepDownWhenItCannotRepairWhatOnlyItKnowsAsChosen() {
    final ReplicaFixture fixture = ReplicaFixture.ofThree(1);
    fixture.accept(B12, 1, 1, 0, "a");
    fixture.heartbeat(B12, 1, 1, 1);
    fixture.run();
    fixture.lead();
    fixture.store.corrupt(1);
    fixture.replica.inbox().onFetchChosen(2, 1, 1);
    for (int i = 0; i < 40; i++) {
      fixture.pass(ReplicaFixture.RETRY_NS);
      fixture.accepted(2, fixture.replica.status().ballot(), fixture.replica.status().tail());
    }
    assertFalse(fixture.replica.status().isLeader());
  }

  @Test
  void shouldStepDownWhenAnInFlightProposalOfItsOwnIsCorrupt() {
    final ReplicaFixture fixture = ReplicaFixture.ofThree(1);
    final long ballot = fixture.lead();
    fixture.peers.refuse("accept");
    fixture.propose("a");
    fixture.propose("b");
    fixture.store.corrupt(3);
    fixture.peers.refuse();
    for (int i = 0; i < 40; i++) {
      fixture.pass(ReplicaFixture.RETRY_NS);
      fixture.accepted(2, ballot, 2);
    }
    assertFalse(fixture.replica.status().isLeader());
  }

  @Test
  void shouldTakeNoCommandWhenPhaseOneIsNotComplete() {
    final ReplicaFixture fixture = ReplicaFixture.ofThree(1);
    assertEquals(Replica.NOT_LEADER, fixture.propose("x"));
    fixture.replica.campaign();
    fixture.run();
    assertEquals(Replica.NOT_LEADER, fixture.propose("x"));
    assertFalse(fixture.replica.mayPropose(1));
    fixture.promise(2, fixture.replica.status().ballot(), 0, votes(1, 1, B12));
    fixture.run();
    assertEquals(Replica.NOT_LEADER, fixture.propose("x"));
    fixture.votedValue(2, fixture.replica.status().ballot(), 1, B12, "old");
    fixture.run();
    assertTrue(fixture.propose("x") > 1);
  }

  @Test
  void shouldCountAPromiseOnlyWhenItIsOfItsBallot() {
    final ReplicaFixture fixture = ReplicaFixture.ofThree(1);
    fixture.replica.campaign();
    fixture.run();
    final long former = fixture.replica.status().ballot();
    fixture.replica.campaign();
    fixture.run();
    fixture.promise(2, former, 0, ReplicaFixture.none());
    fixture.promise(3, Ballot.of(9, 1), 0, ReplicaFixture.none());
    assertEquals(List.of(), fixture.run());
    fixture.promise(2, fixture.replica.status().ballot(), 0, ReplicaFixture.none());
    assertEquals(List.of("accept 2.1 1 1 0 ''"), fixture.run());
  }

  @Test
  void shouldCountAPromiseOnlyWhenItsAttemptWasMade() {
    final ReplicaFixture fixture = ReplicaFixture.ofThree(1);
    fixture.replica.campaign();
    fixture.run();
    fixture
        .replica
        .inbox()
        .onPromise(2, 1, fixture.replica.status().ballot(), 1, 0, 0, 1, ReplicaFixture.none());
    assertEquals(List.of(), fixture.run());
  }

  @Test
  void shouldPrepareOnlyWhenItsOwnPromiseIsDurable() {
    final ReplicaFixture fixture = ReplicaFixture.ofThreeSyncedLate(1);
    fixture.replica.campaign();
    assertEquals(List.of(), fixture.run());
    fixture.promise(2, fixture.replica.status().ballot(), 0, ReplicaFixture.none());
    fixture.store.sync();
    assertEquals(List.of("prepare 2 1.1 1 0", "prepare 3 1.1 1 0"), fixture.run());
  }

  @Test
  void shouldPrepareAgainWhenNoQuorumAnswers() {
    final ReplicaFixture fixture = ReplicaFixture.ofThree(1);
    fixture.replica.campaign();
    fixture.run();
    fixture.promise(2, Ballot.of(7, 1), 0, ReplicaFixture.none());
    final List<String> sent = fixture.pass(2 * ReplicaFixture.RETRY_NS);
    assertTrue(sent.contains("prepare 2 1.1 1 1"), sent::toString);
    assertTrue(sent.contains("prepare 3 1.1 1 1"), sent::toString);
  }

  @Test
  void shouldProposeANoOpOfItsOwnWhenItBeginsToLead() {
    final ReplicaFixture fixture = ReplicaFixture.ofThree(1);
    fixture.replica.campaign();
    fixture.run();
    fixture.promise(2, fixture.replica.status().ballot(), 0, ReplicaFixture.none());
    assertEquals(List.of("accept 1.1 1 1 0 ''"), fixture.run());
    assertEquals(List.of("leading 1.1"), fixture.events);
  }

  @Test
  void shouldReproposeAndFillGapsBeforeItsOwnWhenOthersHadVoted() {
    final ReplicaFixture fixture = ReplicaFixture.ofThree(1);
    fixture.accept(B12, 1, 1, 0, "a");
    fixture.replica.campaign();
    fixture.run();
    final long ballot = fixture.replica.status().ballot();
    fixture.promise(2, ballot, 0, votes(3, 3, B12));
    assertEquals(
        List.of("accept 2.1 1 1 0 'a'", "accept 2.1 1 2 0 ''", "fetchVotes 2 2.1 3 3"),
        sorted(fixture.run()));
    fixture.votedValue(2, ballot, 3, B12, "c");
    assertEquals(List.of("accept 2.1 1 3 0 'c'", "accept 2.1 1 4 0 ''"), fixture.run());
  }

  @Test
  void shouldTakeNoValueWhenItIsOfAnotherInstanceOrBallotThanAskedFor() {
    final ReplicaFixture fixture = ReplicaFixture.ofThree(1);
    fixture.replica.campaign();
    fixture.run();
    final long ballot = fixture.replica.status().ballot();
    fixture.promise(2, ballot, 0, votes(1, 2, Ballot.of(5, 2)));
    fixture.run();
    fixture.votedValue(2, ballot, 2, Ballot.of(5, 2), "b");
    fixture.votedValue(2, ballot, 1, B12, "stale");
    fixture.votedValue(2, Ballot.of(9, 1), 1, Ballot.of(5, 2), "other");
    fixture.votedValue(3, ballot, 1, Ballot.of(6, 3), "higher");
    assertEquals(List.of(), fixture.run());
    fixture.votedValue(2, ballot, 1, Ballot.of(5, 2), "a");
    assertEquals(List.of("accept 1.1 1 1 0 'a'"), fixture.run());
  }

  @Test
  void shouldCountVotesOnlyWhenTheyAreOfItsBallot() {
    final ReplicaFixture fixture = ReplicaFixture.ofThree(1);
    final long former = fixture.lead();
    final long ballot = fixture.lead();
    fixture.votedValue(2, ballot, 1, former, "");
    fixture.run();
    fixture.accepted(2, former, 1);
    fixture.accepted(3, Ballot.of(9, 1), 1);
    fixture.run();
    assertEquals(0, fixture.replica.status().chosenThrough());
    fixture.accepted(2, ballot, 1);
    fixture.run();
    assertEquals(1, fixture.replica.status().chosenThrough());
  }

  @Test
  void shouldCountVotesOnlyWhenTheyAreOfTheNewestIncarnation() {
    final ReplicaFixture fixture = ReplicaFixture.ofThree(1);
    final long ballot = fixture.lead();
    fixture.replica.inbox().onAccepted(2, 2, ballot, 0, 0, 0);
    fixture.replica.inbox().onAccepted(2, 1, ballot, 1, 0, 0);
    fixture.run();
    assertEquals(0, fixture.replica.status().chosenThrough());
  }

  @Test
  void shouldCountItsOwnVoteOnlyWhenItIsDurable() {
    final ReplicaFixture fixture = ReplicaFixture.ofThreeSyncedLate(1);
    final long ballot = fixture.lead();
    fixture.accepted(2, ballot, 1);
    fixture.run();
    assertEquals(1, fixture.replica.status().appliedThrough());
    fixture.propose("x");
    fixture.run();
    fixture.accepted(2, ballot, 2);
    fixture.run();
    assertEquals(1, fixture.replica.status().appliedThrough());
    fixture.store.sync();
    fixture.run();
    assertEquals(2, fixture.replica.status().appliedThrough());
  }

  @Test
  void shouldChooseWithoutItsOwnVoteWhenOthersMakeAQuorum() {
    final ReplicaFixture fixture = ReplicaFixture.ofThreeSyncedLate(1);
    final long ballot = fixture.lead();
    fixture.propose("x");
    fixture.run();
    fixture.accepted(2, ballot, 2);
    fixture.accepted(3, ballot, 2);
    fixture.run();
    assertEquals(2, fixture.replica.status().appliedThrough());
  }

  @Test
  void shouldNotCountNodesThatDoNotVote() {
    final Configuration configuration =
        new Configuration(
            1,
            List.of(Member.server(1), Member.server(2), new Member(3, Set.of(Role.LEARNER))),
            Quorums.majority(2));
    final ReplicaFixture fixture = ReplicaFixture.of(1, configuration);
    fixture.replica.campaign();
    fixture.run();
    fixture.promise(3, fixture.replica.status().ballot(), 0, ReplicaFixture.none());
    fixture.run();
    assertEquals(0, fixture.replica.status().inFlightInstances());
    fixture.promise(2, fixture.replica.status().ballot(), 0, ReplicaFixture.none());
    fixture.run();
    fixture.accepted(3, fixture.replica.status().ballot(), 1);
    fixture.run();
    assertEquals(0, fixture.replica.status().chosenThrough());
  }

  @Test
  void shouldProposeWithoutWaitingWhenTheWindowHasCapacity() {
    final ReplicaFixture fixture = ReplicaFixture.ofThree(1);
    fixture.lead();
    assertEquals(2, fixture.propose("a"));
    assertEquals(3, fixture.propose("b"));
    assertEquals(List.of("accept 1.1 1 2 0 'a'", "accept 1.1 1 3 0 'b'"), fixture.peers.take());
  }

  @Test
  void shouldRefuseWhenTheWindowIsFullOfInstances() {
    final ReplicaFixture fixture =
        new ReplicaFixture(
            ReplicaFixture.window(1, Configuration.servers(1, 2, 3), 4, 1000),
            new MemoryVoteStore(false),
            0);
    final long ballot = fixture.lead();
    for (int i = 2; i <= 4; i++) {
      assertEquals(i, fixture.propose("x"));
    }
    assertEquals(Replica.WINDOW_FULL, fixture.propose("x"));
    assertFalse(fixture.replica.mayPropose(1));
    fixture.accepted(2, ballot, 1);
    fixture.run();
    assertEquals(5, fixture.propose("x"));
    assertEquals(4, fixture.replica.status().inFlightInstances());
  }

  @Test
  void shouldRefuseWhenTheWindowIsFullOfBytes() {
    final ReplicaFixture fixture =
        new ReplicaFixture(
            ReplicaFixture.window(1, Configuration.servers(1, 2, 3), 16, 10),
            new MemoryVoteStore(false),
            0);
    final long ballot = fixture.lead();
    assertEquals(2, fixture.propose("123456"));
    assertEquals(Replica.WINDOW_FULL, fixture.propose("12345"));
    assertEquals(3, fixture.propose("1234"));
    assertEquals(10, fixture.replica.status().inFlightBytes());
    fixture.accepted(2, ballot, 2);
    fixture.run();
    assertEquals(4, fixture.replica.status().inFlightBytes());
  }

  @Test
  void shouldTakeAValueAboveTheWindowsBytesWhenNothingElseIsInFlight() {
    final ReplicaFixture fixture =
        new ReplicaFixture(
            ReplicaFixture.window(1, Configuration.servers(1, 2, 3), 16, 4),
            new MemoryVoteStore(false),
            0);
    final long ballot = fixture.lead();
    assertEquals(Replica.WINDOW_FULL, fixture.propose("123456"));
    fixture.accepted(2, ballot, 1);
    fixture.run();
    assertEquals(2, fixture.propose("123456"));
    assertEquals(Replica.WINDOW_FULL, fixture.propose("1"));
  }

  @Test
  void shouldSendFromItsLogInOrderWhenTheTransportRefused() {
    final ReplicaFixture fixture = ReplicaFixture.ofThree(1);
    fixture.lead();
    fixture.peers.refuse("accept");
    fixture.propose("a");
    fixture.peers.refuse();
    fixture.propose("b");
    assertEquals(List.of("accept 1.1 1 2 0 'a'", "accept 1.1 1 3 0 'b'"), fixture.run());
  }

  @Test
  void shouldSendNothingWhenTheStoreRefuses() {
    final ReplicaFixture fixture = ReplicaFixture.ofThree(1);
    fixture.lead();
    fixture.store.refuses(true);
    assertEquals(Replica.REFUSED, fixture.propose("a"));
    assertEquals(List.of(), fixture.run());
    fixture.store.refuses(false);
    assertEquals(2, fixture.propose("a"));
    assertEquals(List.of("accept 1.1 1 2 0 'a'"), fixture.run());
  }

  @Test
  void shouldStepDownWhenNoQuorumIsHeard() {
    final ReplicaFixture fixture = ReplicaFixture.ofThree(1);
    fixture.lead();
    fixture.pass(ReplicaFixture.TIMEOUT_NS - 1);
    assertTrue(fixture.replica.status().isLeader());
    fixture.pass(2);
    assertFalse(fixture.replica.status().isLeader());
    assertEquals(List.of("leading 1.1", "following -1 1.1"), fixture.events);
  }

  @Test
  void shouldKeepLeadingWhenAQuorumIsHeard() {
    final ReplicaFixture fixture = ReplicaFixture.ofThree(1);
    final long ballot = fixture.lead();
    for (int i = 0; i < 10; i++) {
      fixture.pass(ReplicaFixture.TIMEOUT_NS / 2);
      fixture.accepted(3, ballot, 1);
    }
    assertTrue(fixture.replica.status().isLeader());
  }

  @Test
  void shouldSendHeartbeatsAtAFixedIntervalWhenItLeads() {
    final ReplicaFixture fixture = ReplicaFixture.ofThree(1);
    fixture.lead();
    assertEquals(
        List.of("heartbeat 1.1 1 0 1 1 [0, 0, 0]"), fixture.pass(ReplicaFixture.HEARTBEAT_NS));
    fixture.pass(ReplicaFixture.HEARTBEAT_NS / 2);
    fixture.propose("x");
    fixture.peers.take();
    assertEquals(
        List.of("heartbeat 1.1 1 0 2 2 [0, 0, 0]"),
        fixture.pass(ReplicaFixture.HEARTBEAT_NS - ReplicaFixture.HEARTBEAT_NS / 2));
    assertEquals(List.of(), fixture.pass(ReplicaFixture.HEARTBEAT_NS - 1));
  }

  @Test
  void shouldStepDownWhenItsBallotIsRejected() {
    final ReplicaFixture fixture = ReplicaFixture.ofThree(1);
    final long ballot = fixture.lead();
    fixture.replica.inbox().onReject(3, ballot, Ballot.of(5, 3));
    assertFalse(fixture.replica.status().isLeader());
    assertEquals(Replica.NOT_LEADER, fixture.propose("x"));
    fixture.replica.campaign();
    assertEquals(Ballot.of(6, 1), fixture.replica.status().ballot());
  }

  @Test
  void shouldKeepLeadingWhenAnEarlierBallotIsRejected() {
    final ReplicaFixture fixture = ReplicaFixture.ofThree(1);
    final long former = fixture.lead();
    final long ballot = fixture.lead();
    fixture.votedValue(2, ballot, 1, former, "");
    fixture.run();
    fixture.replica.inbox().onReject(3, former, ballot);
    assertTrue(fixture.replica.status().isLeader());
  }

  @Test
  void shouldStepDownWhenAHigherBallotIsPreparedOrHeard() {
    final ReplicaFixture prepared = ReplicaFixture.ofThree(1);
    prepared.lead();
    prepared.replica.inbox().onPrepare(3, Ballot.of(5, 3), 1, 0);
    assertFalse(prepared.replica.status().isLeader());
    final ReplicaFixture heard = ReplicaFixture.ofThree(1);
    heard.lead();
    heard.heartbeat(Ballot.of(5, 3), 1, 0, 0);
    assertFalse(heard.replica.status().isLeader());
    assertEquals(List.of("leading 1.1", "following -1 1.1", "following 3 5.3"), heard.events);
  }

  @Test
  void shouldNeverLeadAgainInABallotWhenItWasDeposed() {
    final ReplicaFixture fixture = ReplicaFixture.ofThree(1);
    fixture.replica.campaign();
    fixture.run();
    final long ballot = fixture.replica.status().ballot();
    fixture.promise(2, ballot, 0, votes(1, 1, B12));
    fixture.run();
    fixture.replica.inbox().onReject(3, ballot, Ballot.of(5, 3));
    fixture.votedValue(2, ballot, 1, B12, "a");
    fixture.promise(3, ballot, 0, ReplicaFixture.none());
    fixture.accepted(2, ballot, 1);
    fixture.run();
    assertFalse(fixture.replica.status().isLeader());
    assertEquals(List.of(), fixture.events);
  }

  @Test
  void shouldUseANewBallotWhenItCampaignsAgainAfterARestart() {
    final ReplicaFixture fixture = ReplicaFixture.ofThree(1);
    fixture.replica.campaign();
    fixture.run();
    fixture.store.crash();
    fixture.restart();
    fixture.replica.campaign();
    assertEquals(Ballot.of(2, 1), fixture.replica.status().ballot());
  }

  @Test
  void shouldTellObserversAtOnceWhenSomethingIsChosen() {
    final Configuration configuration =
        new Configuration(
            1,
            List.of(Member.server(1), Member.server(2), new Member(3, Set.of(Role.LEARNER))),
            Quorums.majority(2));
    final ReplicaFixture fixture = ReplicaFixture.of(1, configuration);
    final long ballot = fixture.lead();
    fixture.peers.refuse("announce");
    fixture.accepted(2, ballot, 1);
    fixture.run();
    fixture.peers.refuse();
    assertEquals(List.of("announce 3 1.1 1 1 1"), fixture.run());
  }

  @Test
  void shouldTellEachObserverOnceWhenAnotherIsGone() {
    final Configuration configuration =
        new Configuration(
            1,
            List.of(
                Member.server(1),
                Member.server(2),
                new Member(3, Set.of(Role.LEARNER)),
                new Member(4, Set.of(Role.LEARNER))),
            Quorums.majority(2));
    final ReplicaFixture fixture = ReplicaFixture.of(1, configuration);
    final long ballot = fixture.lead();
    fixture.accepted(2, ballot, 1);
    fixture.peers.remaining(1);
    assertEquals(List.of("announce 3 1.1 1 1 1"), fixture.run());
    assertEquals(
        0, fixture.replica.doWork(fixture.nowNs), "an unreachable node must not prevent idling");
    fixture.peers.remaining(Integer.MAX_VALUE);
    assertEquals(List.of("announce 4 1.1 1 1 1"), fixture.run());
  }

  /**
   * The value is chosen, so it equals the proposal. No other node would send it to the follower.
   */
  @Test
  void shouldSendItsProposalAgainWhenItHoldsItInAnOlderBallotAsChosen() {
    final ReplicaFixture fixture = ReplicaFixture.ofThree(1);
    fixture.heartbeat(B12, 1, 0, 1);
    fixture.replica.campaign();
    fixture.run();
    final long ballot = fixture.replica.status().ballot();
    fixture.promise(2, ballot, 0, votes(1, 1, B12));
    fixture.run();
    fixture.votedValue(2, ballot, 1, B12, "a");
    fixture.run();
    fixture.learn(3, 1, B12, "a");
    fixture.run();
    assertEquals(1, fixture.replica.status().chosenThrough());
    fixture.store.corrupt(1);
    fixture.replica.inbox().onFetchChosen(3, 1, 1);
    fixture.pass(3 * ReplicaFixture.RETRY_NS);
    fixture.learn(3, 1, B12, "a");
    fixture.run();

    fixture.replica.inbox().onResend(2, ballot, 1, 1);
    final List<String> sent = fixture.run();
    assertTrue(sent.stream().anyMatch(line -> line.contains("'a'")), sent.toString());
  }

  @Test
  void shouldReproposeInSeveralWindowsWhenThereIsMoreThanOneHolds() {
    final ReplicaFixture fixture =
        new ReplicaFixture(
            ReplicaFixture.window(1, Configuration.servers(1, 2, 3), 2, 1000),
            new MemoryVoteStore(false),
            0);
    for (int i = 1; i <= 5; i++) {
      fixture.accept(B12, 1, i, 0, "v" + i);
    }
    fixture.replica.campaign();
    fixture.run();
    final long ballot = fixture.replica.status().ballot();
    fixture.promise(2, ballot, 0, ReplicaFixture.none());
    fixture.run();
    for (int i = 1; i <= 6; i++) {
      assertTrue(fixture.replica.status().inFlightInstances() <= 2);
      fixture.accepted(2, ballot, i);
      fixture.run();
    }
    assertTrue(fixture.events.contains("chosen 5 'v5'"), fixture.events::toString);
    assertTrue(fixture.replica.status().isLeader());
  }

  @Test
  void shouldWorkWhenTheClockIsBelowZero() {
    final ReplicaFixture fixture =
        new ReplicaFixture(
            ReplicaFixture.settings(1, Configuration.servers(1, 2, 3)),
            new MemoryVoteStore(false),
            Long.MIN_VALUE + 5);
    assertTrue(fixture.pass(2 * ReplicaFixture.TIMEOUT_NS).contains("preVote 2 1.1 0"));
    final long ballot = fixture.lead();
    fixture.accepted(2, ballot, 1);
    fixture.run();
    assertEquals(1, fixture.replica.status().appliedThrough());
    fixture.pass(2 * ReplicaFixture.TIMEOUT_NS);
    assertFalse(fixture.replica.status().isLeader());
  }

  @Test
  void shouldFetchFromTheLastMemberWhenTheClusterIsOfTheLargestSize() {
    final int[] ids = IntStream.rangeClosed(1, Configuration.MAX_MEMBERS).toArray();
    final ReplicaFixture fixture = ReplicaFixture.of(1, Configuration.servers(ids));
    fixture.replica.campaign();
    fixture.run();
    final long ballot = fixture.replica.status().ballot();
    for (int id = 17; id <= 32; id++) {
      fixture.promise(id, ballot, 0, id == 32 ? votes(1, 1, B12) : ReplicaFixture.none());
    }
    assertEquals(List.of("fetchVotes 32 1.1 1 1"), fixture.run());
  }

  @Test
  void shouldChooseAloneOnlyWhatIsDurableWhenItIsTheOnlyNode() {
    final ReplicaFixture fixture =
        new ReplicaFixture(
            ReplicaFixture.settings(1, Configuration.servers(1)), new MemoryVoteStore(true), 0);
    fixture.run();
    fixture.run();
    assertFalse(fixture.replica.status().isLeader());
    fixture.store.sync();
    fixture.run();
    assertTrue(fixture.replica.status().isLeader());
    final long instance = fixture.propose("x");
    fixture.run();
    assertEquals(0, fixture.replica.status().appliedThrough());
    fixture.store.sync();
    fixture.run();
    assertEquals(instance, fixture.replica.status().appliedThrough());
  }

  @Test
  void shouldAskForTheNextVotesAtOnceWhenTheFirstHaveCome() {
    final ReplicaFixture fixture = ReplicaFixture.ofThree(1);
    fixture.replica.campaign();
    fixture.run();
    final long ballot = fixture.replica.status().ballot();
    final VoteRanges ranges = votes(1, 1, B12);
    ranges.record(2, 4, Ballot.of(1, 3), VoteRanges.VOTE);
    fixture.promise(2, ballot, 0, ranges);
    assertEquals(List.of("fetchVotes 2 1.1 1 1"), fixture.run());
    fixture.votedValue(2, ballot, 1, B12, "a");
    assertTrue(fixture.run().contains("fetchVotes 2 1.1 2 4"));
  }

  @Test
  void shouldNotCountItsDurableVoteOfAnEarlierBallot() {
    final ReplicaFixture fixture = ReplicaFixture.ofThreeSyncedLate(1);
    fixture.lead();
    fixture.replica.campaign();
    fixture.store.sync();
    fixture.run();
    final long ballot = fixture.replica.status().ballot();
    fixture.promise(2, ballot, 0, ReplicaFixture.none());
    fixture.run();

    fixture.accepted(2, ballot, 1);
    fixture.run();
    assertEquals(0, fixture.replica.status().chosenThrough());
    fixture.store.sync();
    fixture.run();
    assertEquals(1, fixture.replica.status().chosenThrough());
  }

  @Test
  void shouldCheckTheBallotOfEachFetchedVoteIfSeveralArriveInOneCycle() {
    final ReplicaFixture fixture = ReplicaFixture.ofThree(1);
    final long higher = Ballot.of(1, 3);
    fixture.heartbeat(higher, 1, 0, 0);
    fixture.replica.campaign();
    fixture.run();
    final long ballot = fixture.replica.status().ballot();
    final VoteRanges ranges = votes(1, 1, B12);
    ranges.record(2, 2, higher, VoteRanges.VOTE);
    fixture.promise(2, ballot, 0, ranges);
    fixture.run();

    fixture.votedValue(2, ballot, 1, B12, "a");
    fixture.votedValue(3, ballot, 2, B12, "stale");
    fixture.votedValue(2, ballot, 2, higher, "b");
    assertEquals(List.of("accept 2.1 1 1 0 'a'", "accept 2.1 1 2 0 'b'"), fixture.peers.take());
  }

  @Test
  void shouldNotResendAProposalWhoseRecordIsCorrupt() {
    final ReplicaFixture fixture = ReplicaFixture.ofThree(1);
    final long ballot = fixture.lead();
    fixture.propose("a");
    fixture.propose("b");
    fixture.run();
    fixture.store.corrupt(3);

    fixture.replica.inbox().onResend(2, ballot, 2, 3);
    assertEquals(List.of("retransmitAccept 2 1.1 1 2 0 'a'"), fixture.run());
  }

  @Test
  void shouldWaitForAnotherPromiseIfACorruptRecordCouldHideAVote() {
    final ReplicaFixture fixture = ReplicaFixture.ofThree(1);
    fixture.heartbeat(B12, 1, 0, 0);
    fixture.replica.campaign();
    fixture.run();
    final VoteRanges corrupt = new VoteRanges();
    corrupt.record(1, B12, VoteRanges.FAULTY);
    fixture.promise(2, fixture.replica.status().ballot(), 0, corrupt);
    fixture.run();
    assertFalse(fixture.replica.status().isLeader());

    fixture.promise(3, fixture.replica.status().ballot(), 0, ReplicaFixture.none());
    fixture.run();
    assertTrue(fixture.replica.status().isLeader());
  }

  @Test
  void shouldNotBlameItsFollowersForItsOwnStall() {
    final ReplicaFixture fixture = ReplicaFixture.ofThree(1);
    fixture.lead();
    fixture.nowNs += 10 * ReplicaFixture.TIMEOUT_NS;
    fixture.run();
    assertTrue(fixture.replica.status().isLeader());
  }

  @Test
  void shouldReportWhatEachFollowerHasAcknowledged() {
    final ReplicaFixture fixture = ReplicaFixture.ofThree(1);
    final long ballot = fixture.lead();
    fixture.pass(ReplicaFixture.HEARTBEAT_NS);
    fixture.accepted(2, ballot, 1);

    assertEquals(1, fixture.replica.status().heldThrough(2));
    assertEquals(0, fixture.replica.status().heldThrough(3));
    assertTrue(fixture.replica.status().hasHeard(2, fixture.nowNs, ReplicaFixture.RETRY_NS));
    assertFalse(fixture.replica.status().hasHeard(3, fixture.nowNs, ReplicaFixture.RETRY_NS));
  }

  private static List<String> sorted(final List<String> lines) {
    return lines.stream().sorted().toList();
  }
}
