package io.synod.paxos;

import static io.synod.paxos.ReplicaFixture.HEARTBEAT_NS;
import static io.synod.paxos.ReplicaFixture.RETRY_NS;
import static io.synod.paxos.ReplicaFixture.TIMEOUT_NS;
import static io.synod.paxos.ReplicaFixture.votes;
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

/** Scripts in which node 1 campaigns and leads. A ballot is written as {@code round.node}. */
class LeaderTest {
  private static final long RIVAL = Ballot.of(1, 2);

  @Test
  void shouldStepDownWhenWhatIsChosenBelowItsBaseIsUnavailable() {
    final ReplicaFixture node = ReplicaFixture.ofThree(1);
    final long ballot = node.campaign();
    node.peer(2, ballot).promisesWithChosenThrough(5);
    node.run();
    assertTrue(node.status().isLeader());
    for (int i = 0; i < 40; i++) {
      node.pass(RETRY_NS);
      node.peer(3, ballot).acceptsThrough(node.status().tail());
    }
    assertFalse(node.status().isLeader());
  }

  @Test
  void shouldFillWhatAFollowerAsksForAboveItsTailWithinItsWindow() {
    final ReplicaFixture node = withWindowInstances(4);
    final long ballot = node.lead();
    final long tail = node.status().tail();
    node.peer(2, ballot - 1).asksToResend(tail + 1, tail + 1);
    node.run();
    assertEquals(tail, node.status().tail());
    node.peer(2, ballot).asksToResend(tail + 2, tail + 2);
    node.run();
    assertEquals(tail + 2, node.status().tail());
    node.peer(2, ballot).acceptsThrough(tail + 2);
    node.peer(2, ballot).asksToResend(tail + 3, Long.MAX_VALUE);
    node.run();
    assertEquals(tail + 6, node.status().tail());
  }

  @Test
  void shouldCountAnAcceptorThatKnowsMoreAsChosenThanIsProposed() {
    final ReplicaFixture node = withWindowInstances(4);
    for (int i = 1; i <= 8; i++) {
      node.leaderOf(RIVAL).proposes(i, "v");
    }
    final long ballot = node.campaign();
    node.peer(2, ballot).promises(votes(1, 8, RIVAL));
    node.run();
    node.peer(3, ballot).acceptsThrough(8);
    node.run();
    assertEquals(8, node.status().chosenThrough());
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
    final ReplicaFixture node = ReplicaFixture.of(1, Configuration.servers(1, 2, 3, 4, 5));
    node.peer(5, Ballot.of(1, 1)).rejectsFor(Ballot.of(6, 5));
    final long ballot = node.campaign();
    node.peer(2, ballot).promises(votes(1, 1, RIVAL));
    node.peer(3, ballot).promises();
    node.run();
    node.peer(2, ballot).sendsVote(1, Ballot.of(3, 3), "x");
    assertTrue(node.run().contains("accept ballot=7.1 base=1 instance=1 chosenThrough=0 'x'"));
  }

  @Test
  void shouldStepDownWhenItCannotRepairWhatOnlyItKnowsAsChosen() {
    final ReplicaFixture node = ReplicaFixture.ofThree(1);
    node.leaderOf(RIVAL).proposes(1, "a");
    node.leaderOf(RIVAL).announcesChosenThrough(1);
    node.run();
    node.lead();
    node.store.corrupt(1);
    node.peer(2, RIVAL).fetchesChosen(1);
    for (int i = 0; i < 40; i++) {
      node.pass(RETRY_NS);
      node.peer(2, node.status().ballot()).acceptsThrough(node.status().tail());
    }
    assertFalse(node.status().isLeader());
  }

  @Test
  void shouldStepDownWhenAnInFlightProposalOfItsOwnIsCorrupt() {
    final ReplicaFixture node = ReplicaFixture.ofThree(1);
    final long ballot = node.lead();
    node.peers.refuse("accept");
    node.propose("a");
    node.propose("b");
    node.store.corrupt(3);
    node.peers.refuse();
    for (int i = 0; i < 40; i++) {
      node.pass(RETRY_NS);
      node.peer(2, ballot).acceptsThrough(2);
    }
    assertFalse(node.status().isLeader());
  }

  @Test
  void shouldTakeNoCommandWhenPhaseOneIsNotComplete() {
    final ReplicaFixture node = ReplicaFixture.ofThree(1);
    assertEquals(Replica.NOT_LEADER, node.propose("x"));
    final long ballot = node.campaign();
    assertEquals(Replica.NOT_LEADER, node.propose("x"));
    assertFalse(node.replica.mayPropose(1));
    node.peer(2, ballot).promises(votes(1, 1, RIVAL));
    node.run();
    assertEquals(Replica.NOT_LEADER, node.propose("x"));
    node.peer(2, ballot).sendsVote(1, RIVAL, "old");
    node.run();
    assertTrue(node.propose("x") > 1);
  }

  @Test
  void shouldCountAPromiseOnlyWhenItIsOfItsBallot() {
    final ReplicaFixture node = ReplicaFixture.ofThree(1);
    final long former = node.campaign();
    final long ballot = node.campaign();
    node.peer(2, former).promises();
    node.peer(3, Ballot.of(9, 1)).promises();
    node.expectSilence();
    node.peer(2, ballot).promises();
    node.expectSent("accept ballot=2.1 base=1 instance=1 chosenThrough=0 ''");
  }

  @Test
  void shouldCountAPromiseOnlyWhenItsAttemptWasMade() {
    final ReplicaFixture node = ReplicaFixture.ofThree(1);
    final long ballot = node.campaign();
    node.peer(2, ballot).promisesInAttempt(1);
    node.expectSilence();
  }

  @Test
  void shouldPrepareOnlyWhenItsOwnPromiseIsDurable() {
    final ReplicaFixture node = ReplicaFixture.ofThreeSyncedLate(1);
    node.replica.campaign();
    node.expectSilence();
    node.peer(2, node.status().ballot()).promises();
    node.store.sync();
    node.expectSent(
        "prepare to=2 ballot=1.1 from=1 attempt=0", "prepare to=3 ballot=1.1 from=1 attempt=0");
  }

  @Test
  void shouldPrepareAgainWhenNoQuorumAnswers() {
    final ReplicaFixture node = ReplicaFixture.ofThree(1);
    node.campaign();
    node.peer(2, Ballot.of(7, 1)).promises();
    final List<String> sent = node.pass(2 * RETRY_NS);
    assertTrue(sent.contains("prepare to=2 ballot=1.1 from=1 attempt=1"), sent::toString);
    assertTrue(sent.contains("prepare to=3 ballot=1.1 from=1 attempt=1"), sent::toString);
  }

  @Test
  void shouldProposeANoOpOfItsOwnWhenItBeginsToLead() {
    final ReplicaFixture node = ReplicaFixture.ofThree(1);
    final long ballot = node.campaign();
    node.peer(2, ballot).promises();
    node.expectSent("accept ballot=1.1 base=1 instance=1 chosenThrough=0 ''");
    assertEquals(List.of("leading 1.1"), node.events);
  }

  @Test
  void shouldReproposeAndFillGapsBeforeItsOwnWhenOthersHadVoted() {
    final ReplicaFixture node = ReplicaFixture.ofThree(1);
    node.leaderOf(RIVAL).proposes(1, "a");
    final long ballot = node.campaign();
    node.peer(2, ballot).promises(votes(3, 3, RIVAL));
    assertEquals(
        List.of(
            "accept ballot=2.1 base=1 instance=1 chosenThrough=0 'a'",
            "accept ballot=2.1 base=1 instance=2 chosenThrough=0 ''",
            "fetchVotes to=2 ballot=2.1 first=3 last=3"),
        sorted(node.run()));
    node.peer(2, ballot).sendsVote(3, RIVAL, "c");
    node.expectSent(
        "accept ballot=2.1 base=1 instance=3 chosenThrough=0 'c'",
        "accept ballot=2.1 base=1 instance=4 chosenThrough=0 ''");
  }

  @Test
  void shouldTakeNoValueWhenItIsOfAnotherInstanceOrBallotThanAskedFor() {
    final ReplicaFixture node = ReplicaFixture.ofThree(1);
    final long ballot = node.campaign();
    node.promise(2, ballot, 0, votes(1, 2, Ballot.of(5, 2)));
    node.run();
    node.peer(2, ballot).sendsVote(2, Ballot.of(5, 2), "b");
    node.peer(2, ballot).sendsVote(1, RIVAL, "stale");
    node.peer(2, Ballot.of(9, 1)).sendsVote(1, Ballot.of(5, 2), "other");
    node.peer(3, ballot).sendsVote(1, Ballot.of(6, 3), "higher");
    node.expectSilence();
    node.peer(2, ballot).sendsVote(1, Ballot.of(5, 2), "a");
    node.expectSent("accept ballot=1.1 base=1 instance=1 chosenThrough=0 'a'");
  }

  @Test
  void shouldCountVotesOnlyWhenTheyAreOfItsBallot() {
    final ReplicaFixture node = ReplicaFixture.ofThree(1);
    final long former = node.lead();
    final long ballot = node.lead();
    node.peer(2, ballot).sendsVote(1, former, "");
    node.run();
    node.peer(2, former).acceptsThrough(1);
    node.peer(3, Ballot.of(9, 1)).acceptsThrough(1);
    node.run();
    assertEquals(0, node.status().chosenThrough());
    node.peer(2, ballot).acceptsThrough(1);
    node.run();
    assertEquals(1, node.status().chosenThrough());
  }

  @Test
  void shouldCountVotesOnlyWhenTheyAreOfTheNewestIncarnation() {
    final ReplicaFixture node = ReplicaFixture.ofThree(1);
    final long ballot = node.lead();
    node.peer(2, ballot).answersAsIncarnation(2);
    node.peer(2, ballot).acceptsThrough(1); // A delayed message of the first incarnation.
    node.run();
    assertEquals(0, node.status().chosenThrough());
  }

  @Test
  void shouldCountItsOwnVoteOnlyWhenItIsDurable() {
    final ReplicaFixture node = ReplicaFixture.ofThreeSyncedLate(1);
    final long ballot = node.lead();
    node.peer(2, ballot).acceptsThrough(1);
    node.run();
    assertEquals(1, node.status().appliedThrough());
    node.propose("x");
    node.run();
    node.peer(2, ballot).acceptsThrough(2);
    node.run();
    assertEquals(1, node.status().appliedThrough());
    node.store.sync();
    node.run();
    assertEquals(2, node.status().appliedThrough());
  }

  @Test
  void shouldChooseWithoutItsOwnVoteWhenOthersMakeAQuorum() {
    final ReplicaFixture node = ReplicaFixture.ofThreeSyncedLate(1);
    final long ballot = node.lead();
    node.propose("x");
    node.run();
    node.peer(2, ballot).acceptsThrough(2);
    node.peer(3, ballot).acceptsThrough(2);
    node.run();
    assertEquals(2, node.status().appliedThrough());
  }

  @Test
  void shouldNotCountNodesThatDoNotVote() {
    final Configuration configuration =
        new Configuration(
            1,
            List.of(Member.server(1), Member.server(2), new Member(3, Set.of(Role.LEARNER))),
            Quorums.majority(2));
    final ReplicaFixture node = ReplicaFixture.of(1, configuration);
    final long ballot = node.campaign();
    node.peer(3, ballot).promises();
    node.run();
    assertEquals(0, node.status().inFlightInstances());
    node.peer(2, ballot).promises();
    node.run();
    node.peer(3, ballot).acceptsThrough(1);
    node.run();
    assertEquals(0, node.status().chosenThrough());
  }

  @Test
  void shouldProposeWithoutWaitingWhenTheWindowHasCapacity() {
    final ReplicaFixture node = ReplicaFixture.ofThree(1);
    node.lead();
    assertEquals(2, node.propose("a"));
    assertEquals(3, node.propose("b"));
    assertEquals(
        List.of(
            "accept ballot=1.1 base=1 instance=2 chosenThrough=0 'a'",
            "accept ballot=1.1 base=1 instance=3 chosenThrough=0 'b'"),
        node.peers.take());
  }

  @Test
  void shouldRefuseWhenTheWindowIsFullOfInstances() {
    final ReplicaFixture node = withWindowInstances(4);
    final long ballot = node.lead();
    for (int i = 2; i <= 4; i++) {
      assertEquals(i, node.propose("x"));
    }
    assertEquals(Replica.WINDOW_FULL, node.propose("x"));
    assertFalse(node.replica.mayPropose(1));
    node.peer(2, ballot).acceptsThrough(1);
    node.run();
    assertEquals(5, node.propose("x"));
    assertEquals(4, node.status().inFlightInstances());
  }

  @Test
  void shouldRefuseWhenTheWindowIsFullOfBytes() {
    final ReplicaFixture node = withWindowBytes(10);
    final long ballot = node.lead();
    assertEquals(2, node.propose("123456"));
    assertEquals(Replica.WINDOW_FULL, node.propose("12345"));
    assertEquals(3, node.propose("1234"));
    assertEquals(10, node.status().inFlightBytes());
    node.peer(2, ballot).acceptsThrough(2);
    node.run();
    assertEquals(4, node.status().inFlightBytes());
  }

  @Test
  void shouldTakeAValueAboveTheWindowsBytesWhenNothingElseIsInFlight() {
    final ReplicaFixture node = withWindowBytes(4);
    final long ballot = node.lead();
    assertEquals(Replica.WINDOW_FULL, node.propose("123456"));
    node.peer(2, ballot).acceptsThrough(1);
    node.run();
    assertEquals(2, node.propose("123456"));
    assertEquals(Replica.WINDOW_FULL, node.propose("1"));
  }

  @Test
  void shouldSendFromItsLogInOrderWhenTheTransportRefused() {
    final ReplicaFixture node = ReplicaFixture.ofThree(1);
    node.lead();
    node.peers.refuse("accept");
    node.propose("a");
    node.peers.refuse();
    node.propose("b");
    node.expectSent(
        "accept ballot=1.1 base=1 instance=2 chosenThrough=0 'a'",
        "accept ballot=1.1 base=1 instance=3 chosenThrough=0 'b'");
  }

  @Test
  void shouldSendNothingWhenTheStoreRefuses() {
    final ReplicaFixture node = ReplicaFixture.ofThree(1);
    node.lead();
    node.store.refuses(true);
    assertEquals(Replica.REFUSED, node.propose("a"));
    node.expectSilence();
    node.store.refuses(false);
    assertEquals(2, node.propose("a"));
    node.expectSent("accept ballot=1.1 base=1 instance=2 chosenThrough=0 'a'");
  }

  @Test
  void shouldStepDownWhenNoQuorumIsHeard() {
    final ReplicaFixture node = ReplicaFixture.ofThree(1);
    node.lead();
    node.pass(TIMEOUT_NS - 1);
    assertTrue(node.status().isLeader());
    node.pass(2);
    assertFalse(node.status().isLeader());
    assertEquals(List.of("leading 1.1", "following -1 1.1"), node.events);
  }

  @Test
  void shouldKeepLeadingWhenAQuorumIsHeard() {
    final ReplicaFixture node = ReplicaFixture.ofThree(1);
    final long ballot = node.lead();
    for (int i = 0; i < 10; i++) {
      node.pass(TIMEOUT_NS / 2);
      node.peer(3, ballot).acceptsThrough(1);
    }
    assertTrue(node.status().isLeader());
  }

  @Test
  void shouldSendHeartbeatsAtAFixedIntervalWhenItLeads() {
    final ReplicaFixture node = ReplicaFixture.ofThree(1);
    node.lead();
    assertEquals(
        List.of("heartbeat ballot=1.1 base=1 chosenThrough=0 tail=1 sequence=1 [0, 0, 0]"),
        node.pass(HEARTBEAT_NS));
    node.pass(HEARTBEAT_NS / 2);
    node.propose("x");
    node.peers.take();
    assertEquals(
        List.of("heartbeat ballot=1.1 base=1 chosenThrough=0 tail=2 sequence=2 [0, 0, 0]"),
        node.pass(HEARTBEAT_NS - HEARTBEAT_NS / 2));
    assertEquals(List.of(), node.pass(HEARTBEAT_NS - 1));
  }

  @Test
  void shouldStepDownWhenItsBallotIsRejected() {
    final ReplicaFixture node = ReplicaFixture.ofThree(1);
    final long ballot = node.lead();
    node.peer(3, ballot).rejectsFor(Ballot.of(5, 3));
    assertFalse(node.status().isLeader());
    assertEquals(Replica.NOT_LEADER, node.propose("x"));
    node.replica.campaign();
    assertEquals(Ballot.of(6, 1), node.status().ballot());
  }

  @Test
  void shouldKeepLeadingWhenAnEarlierBallotIsRejected() {
    final ReplicaFixture node = ReplicaFixture.ofThree(1);
    final long former = node.lead();
    final long ballot = node.lead();
    node.peer(2, ballot).sendsVote(1, former, "");
    node.run();
    node.peer(3, former).rejectsFor(ballot);
    assertTrue(node.status().isLeader());
  }

  @Test
  void shouldStepDownWhenAHigherBallotIsPreparedOrHeard() {
    final ReplicaFixture prepared = ReplicaFixture.ofThree(1);
    prepared.lead();
    prepared.leaderOf(Ballot.of(5, 3)).prepares();
    assertFalse(prepared.status().isLeader());
    final ReplicaFixture heard = ReplicaFixture.ofThree(1);
    heard.lead();
    heard.leaderOf(Ballot.of(5, 3)).announcesTail(0);
    assertFalse(heard.status().isLeader());
    assertEquals(List.of("leading 1.1", "following -1 1.1", "following 3 5.3"), heard.events);
  }

  @Test
  void shouldNeverLeadAgainInABallotWhenItWasDeposed() {
    final ReplicaFixture node = ReplicaFixture.ofThree(1);
    final long ballot = node.campaign();
    node.peer(2, ballot).promises(votes(1, 1, RIVAL));
    node.run();
    node.peer(3, ballot).rejectsFor(Ballot.of(5, 3));
    node.peer(2, ballot).sendsVote(1, RIVAL, "a");
    node.peer(3, ballot).promises();
    node.peer(2, ballot).acceptsThrough(1);
    node.run();
    assertFalse(node.status().isLeader());
    assertEquals(List.of(), node.events);
  }

  @Test
  void shouldUseANewBallotWhenItCampaignsAgainAfterARestart() {
    final ReplicaFixture node = ReplicaFixture.ofThree(1);
    node.campaign();
    node.store.crash();
    node.restart();
    node.replica.campaign();
    assertEquals(Ballot.of(2, 1), node.status().ballot());
  }

  @Test
  void shouldTellObserversAtOnceWhenSomethingIsChosen() {
    final Configuration configuration =
        new Configuration(
            1,
            List.of(Member.server(1), Member.server(2), new Member(3, Set.of(Role.LEARNER))),
            Quorums.majority(2));
    final ReplicaFixture node = ReplicaFixture.of(1, configuration);
    final long ballot = node.lead();
    node.peers.refuse("announce");
    node.peer(2, ballot).acceptsThrough(1);
    node.run();
    node.peers.refuse();
    node.expectSent("announce to=3 ballot=1.1 base=1 chosenThrough=1 tail=1");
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
    final ReplicaFixture node = ReplicaFixture.of(1, configuration);
    final long ballot = node.lead();
    node.peer(2, ballot).acceptsThrough(1);
    node.peers.remaining(1);
    node.expectSent("announce to=3 ballot=1.1 base=1 chosenThrough=1 tail=1");
    assertEquals(0, node.replica.doWork(node.nowNs), "an unreachable node must not prevent idling");
    node.peers.remaining(Integer.MAX_VALUE);
    node.expectSent("announce to=4 ballot=1.1 base=1 chosenThrough=1 tail=1");
  }

  /**
   * The value is chosen, so it equals the proposal. No other node would send it to the follower.
   */
  @Test
  void shouldSendItsProposalAgainWhenItHoldsItInAnOlderBallotAsChosen() {
    final ReplicaFixture node = ReplicaFixture.ofThree(1);
    node.leaderOf(RIVAL).announcesTail(1);
    final long ballot = node.campaign();
    node.peer(2, ballot).promises(votes(1, 1, RIVAL));
    node.run();
    node.peer(2, ballot).sendsVote(1, RIVAL, "a");
    node.run();
    node.peer(3, RIVAL).sendsChosen(1, "a");
    node.run();
    assertEquals(1, node.status().chosenThrough());
    node.store.corrupt(1);
    node.peer(3, RIVAL).fetchesChosen(1);
    node.pass(3 * RETRY_NS);
    node.peer(3, RIVAL).sendsChosen(1, "a");
    node.run();

    node.peer(2, ballot).asksToResend(1, 1);
    final List<String> sent = node.run();
    assertTrue(sent.stream().anyMatch(line -> line.contains("'a'")), sent.toString());
  }

  @Test
  void shouldReproposeInSeveralWindowsWhenThereIsMoreThanOneHolds() {
    final ReplicaFixture node = withWindowInstances(2);
    for (int i = 1; i <= 5; i++) {
      node.leaderOf(RIVAL).proposes(i, "v" + i);
    }
    final long ballot = node.campaign();
    node.peer(2, ballot).promises();
    node.run();
    for (int i = 1; i <= 6; i++) {
      assertTrue(node.status().inFlightInstances() <= 2);
      node.peer(2, ballot).acceptsThrough(i);
      node.run();
    }
    assertTrue(node.events.contains("chosen 5 'v5'"), node.events::toString);
    assertTrue(node.status().isLeader());
  }

  @Test
  void shouldWorkWhenTheClockIsBelowZero() {
    final ReplicaFixture node =
        new ReplicaFixture(
            ReplicaFixture.settings(1, Configuration.servers(1, 2, 3)),
            new MemoryVoteStore(false),
            Long.MIN_VALUE + 5);
    assertTrue(node.pass(2 * TIMEOUT_NS).contains("preVote to=2 ballot=1.1 appliedThrough=0"));
    final long ballot = node.lead();
    node.peer(2, ballot).acceptsThrough(1);
    node.run();
    assertEquals(1, node.status().appliedThrough());
    node.pass(2 * TIMEOUT_NS);
    assertFalse(node.status().isLeader());
  }

  @Test
  void shouldFetchFromTheLastMemberWhenTheClusterIsOfTheLargestSize() {
    final int[] ids = IntStream.rangeClosed(1, Configuration.MAX_MEMBERS).toArray();
    final ReplicaFixture node = ReplicaFixture.of(1, Configuration.servers(ids));
    final long ballot = node.campaign();
    for (int id = 17; id <= 32; id++) {
      node.peer(id, ballot).promises(id == 32 ? votes(1, 1, RIVAL) : ReplicaFixture.none());
    }
    node.expectSent("fetchVotes to=32 ballot=1.1 first=1 last=1");
  }

  @Test
  void shouldChooseAloneOnlyWhatIsDurableWhenItIsTheOnlyNode() {
    final ReplicaFixture node =
        new ReplicaFixture(
            ReplicaFixture.settings(1, Configuration.servers(1)), new MemoryVoteStore(true), 0);
    node.run();
    node.run();
    assertFalse(node.status().isLeader());
    node.store.sync();
    node.run();
    assertTrue(node.status().isLeader());
    final long instance = node.propose("x");
    node.run();
    assertEquals(0, node.status().appliedThrough());
    node.store.sync();
    node.run();
    assertEquals(instance, node.status().appliedThrough());
  }

  @Test
  void shouldAskForTheNextVotesAtOnceWhenTheFirstHaveCome() {
    final ReplicaFixture node = ReplicaFixture.ofThree(1);
    final long ballot = node.campaign();
    final VoteRanges ranges = votes(1, 1, RIVAL);
    ranges.record(2, 4, Ballot.of(1, 3), VoteRanges.VOTE);
    node.peer(2, ballot).promises(ranges);
    node.expectSent("fetchVotes to=2 ballot=1.1 first=1 last=1");
    node.peer(2, ballot).sendsVote(1, RIVAL, "a");
    assertTrue(node.run().contains("fetchVotes to=2 ballot=1.1 first=2 last=4"));
  }

  @Test
  void shouldNotCountItsDurableVoteOfAnEarlierBallot() {
    final ReplicaFixture node = ReplicaFixture.ofThreeSyncedLate(1);
    node.lead();
    final long ballot = node.campaign();
    node.peer(2, ballot).promises();
    node.run();

    node.peer(2, ballot).acceptsThrough(1);
    node.run();
    assertEquals(0, node.status().chosenThrough());
    node.store.sync();
    node.run();
    assertEquals(1, node.status().chosenThrough());
  }

  @Test
  void shouldCheckTheBallotOfEachFetchedVoteIfSeveralArriveInOneCycle() {
    final ReplicaFixture node = ReplicaFixture.ofThree(1);
    final long higher = Ballot.of(1, 3);
    node.leaderOf(higher).announcesTail(0);
    final long ballot = node.campaign();
    final VoteRanges ranges = votes(1, 1, RIVAL);
    ranges.record(2, 2, higher, VoteRanges.VOTE);
    node.peer(2, ballot).promises(ranges);
    node.run();

    node.peer(2, ballot).sendsVote(1, RIVAL, "a");
    node.peer(3, ballot).sendsVote(2, RIVAL, "stale");
    node.peer(2, ballot).sendsVote(2, higher, "b");
    assertEquals(
        List.of(
            "accept ballot=2.1 base=1 instance=1 chosenThrough=0 'a'",
            "accept ballot=2.1 base=1 instance=2 chosenThrough=0 'b'"),
        node.peers.take());
  }

  @Test
  void shouldNotResendAProposalWhoseRecordIsCorrupt() {
    final ReplicaFixture node = ReplicaFixture.ofThree(1);
    final long ballot = node.lead();
    node.propose("a");
    node.propose("b");
    node.run();
    node.store.corrupt(3);

    node.peer(2, ballot).asksToResend(2, 3);
    node.expectSent("retransmitAccept to=2 ballot=1.1 base=1 instance=2 chosenThrough=0 'a'");
  }

  @Test
  void shouldWaitForAnotherPromiseIfACorruptRecordCouldHideAVote() {
    final ReplicaFixture node = ReplicaFixture.ofThree(1);
    node.leaderOf(RIVAL).announcesTail(0);
    final long ballot = node.campaign();
    final VoteRanges corrupt = new VoteRanges();
    corrupt.record(1, RIVAL, VoteRanges.FAULTY);
    node.peer(2, ballot).promises(corrupt);
    node.run();
    assertFalse(node.status().isLeader());

    node.peer(3, ballot).promises();
    node.run();
    assertTrue(node.status().isLeader());
  }

  @Test
  void shouldNotBlameItsFollowersForItsOwnStall() {
    final ReplicaFixture node = ReplicaFixture.ofThree(1);
    node.lead();
    node.nowNs += 10 * TIMEOUT_NS;
    node.run();
    assertTrue(node.status().isLeader());
  }

  @Test
  void shouldReportWhatEachFollowerHasAcknowledged() {
    final ReplicaFixture node = ReplicaFixture.ofThree(1);
    final long ballot = node.lead();
    node.pass(HEARTBEAT_NS);
    node.peer(2, ballot).acceptsThrough(1);

    assertEquals(1, node.status().heldThrough(2));
    assertEquals(0, node.status().heldThrough(3));
    assertTrue(node.status().hasHeard(2, node.nowNs, RETRY_NS));
    assertFalse(node.status().hasHeard(3, node.nowNs, RETRY_NS));
  }

  private static ReplicaFixture withWindowInstances(final int instances) {
    return withWindow(instances, 1000);
  }

  private static ReplicaFixture withWindowBytes(final int bytes) {
    return withWindow(16, bytes);
  }

  private static ReplicaFixture withWindow(final int instances, final int bytes) {
    final ReplicaSettings settings =
        ReplicaFixture.window(1, Configuration.servers(1, 2, 3), instances, bytes);
    return new ReplicaFixture(settings, new MemoryVoteStore(false), 0);
  }

  private static List<String> sorted(final List<String> lines) {
    return lines.stream().sorted().toList();
  }
}
