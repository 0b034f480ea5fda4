package io.synod.paxos;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Tests that losing an acknowledged vote never makes a chosen instance look empty. */
class VoteRecoveryTest {
  private static final long B12 = Ballot.of(1, 2);
  private static final long B23 = Ballot.of(2, 3);
  private static final long[] FORMER = {1, 1, 1};
  private static final long[] PRESENT = {2, 1, 1};

  @Test
  void shouldGrantNeitherPrepareNorPreVoteWhenVotesMayBeLost() {
    final ReplicaFixture fixture = recovering();
    fixture.replica.inbox().onPreVote(3, B23, 0);
    fixture.replica.inbox().onPrepare(3, B23, 1, 0);
    assertEquals(List.of("preVoteReply to=3 ballot=2.3 granted=false"), fixture.run());
    assertEquals(B12, fixture.store.promised());
  }

  @Test
  void shouldNotCampaignWhenVotesMayBeLost() {
    final ReplicaFixture fixture = recovering();
    assertEquals(List.of(), fixture.pass(10 * ReplicaFixture.TIMEOUT_NS));
    assertThrows(IllegalStateException.class, fixture.replica::campaign);
  }

  @Test
  void shouldAcknowledgeNewVotesWhileRecovering() {
    final ReplicaFixture fixture = recovering();
    fixture.accept(B12, 1, 1, 0, "a");
    fixture.accept(B12, 1, 2, 1, "b");
    assertEquals(
        List.of("accepted to=2 ballot=1.2 acceptedThrough=2 appliedThrough=-1 sequence=0"),
        fixture.run());
    assertTrue(fixture.replica.status().isRecoveringVotes());
  }

  /**
   * Nodes 2 and 3 elect a leader, but are no phase-2 quorum. Each holds one window of values, so
   * the leader needs the votes of a recovering node before it can finish its re-proposals.
   */
  @Test
  void shouldRecoverIfTheLeaderNeedsItsVotesToFinishReproposing() {
    final ScriptedCluster cluster =
        ScriptedCluster.led(
            new Configuration(
                1, Configuration.servers(1, 2, 3, 4).members(), new Quorums(4, 2, 3)));
    for (final int excluded : new int[] {3, 2}) {
      cluster.partition(excluded);
      for (int i = 0; i < ScriptedCluster.WINDOW; i++) {
        cluster.propose(1, "without " + excluded);
      }
      cluster.drain();
    }
    cluster.kill(1, 4);
    cluster.heal();
    cluster.store(1).crashHost();
    cluster.restart(1);

    cluster.commit("afterwards");

    assertEquals(
        2 * ScriptedCluster.WINDOW,
        cluster.log().stream().filter(v -> v.startsWith("without")).count());
    assertFalse(cluster.replica(1).status().isRecoveringVotes());
  }

  /**
   * Node 3 has corrupt records beyond the leader's window. The leader can replace them only after
   * earlier instances are chosen, and node 2 is not there to vote for those.
   */
  @Test
  void shouldRecoverIfTheLeaderNeedsItsVotesToReplaceItsCorruptRecords() {
    final ScriptedCluster cluster = ScriptedCluster.of(1, 2, 3);
    final long beyondWindow = 2 * ScriptedCluster.WINDOW;
    cluster.kill(2, 3);
    final MemoryVoteStore store = cluster.store(3);
    store.vote(beyondWindow, store.promised(), ReplicaFixture.bytes("x"), 0, 1);
    store.corrupt(beyondWindow);
    store.crashHost();
    cluster.restart(3);

    cluster.until(() -> !cluster.replica(3).status().isRecoveringVotes());

    cluster.commit("afterwards");
  }

  /** The successor would not campaign, and no leader would be left to end its recovery. */
  @Test
  void shouldNotTransferLeadershipToARecoveringNode() {
    final ScriptedCluster cluster = ScriptedCluster.of(1, 2, 3);
    cluster.commit("a");
    cluster.kill(2, 3);
    cluster.store(3).crashHost();
    cluster.restart(3);
    cluster.until(() -> cluster.replica(3).status().leaderId() == 1);
    cluster.drain();
    assertTrue(cluster.replica(3).status().isRecoveringVotes());

    cluster.replica(1).transferLeadership(3);
    cluster.pass(10 * ScriptedCluster.TIMEOUT_NS);

    cluster.commit("afterwards");
  }

  @Test
  void shouldRecoverOnceItHoldsAllThatTheHeartbeatReported() {
    final ReplicaFixture fixture = recovering();
    heartbeat(fixture, B12, 1, 2, PRESENT);
    fixture.run();
    assertTrue(fixture.replica.status().isRecoveringVotes());
    fixture.learn(2, 1, B12, "a");
    fixture.run();
    assertTrue(fixture.replica.status().isRecoveringVotes());
    // Recovery does not wait for instances that are proposed later.
    heartbeat(fixture, B12, 1, 9, PRESENT);
    fixture.accept(B12, 1, 2, 1, "b");
    assertEquals(
        List.of("accepted to=2 ballot=1.2 acceptedThrough=2 appliedThrough=1 sequence=0"),
        fixture.run());
    assertFalse(fixture.replica.status().isRecoveringVotes());
    assertFalse(fixture.store.mayHaveLostVotes());
    fixture.replica.inbox().onPrepare(3, B23, 1, 0);
    assertEquals(
        List.of("promise to=3 ballot=2.3 attempt=0 chosenThrough=1 page=0 pages=1 [1..2@1.2]"),
        fixture.run());
  }

  @Test
  void shouldKeepRecoveringIfAnotherIncarnationIsListed() {
    for (final long[] named : List.of(FORMER, new long[3], PeerSender.NO_INCARNATIONS)) {
      final ReplicaFixture fixture = recovering();
      fixture.accept(B12, 1, 1, 0, "a");
      heartbeat(fixture, B12, 1, 1, named);
      fixture.run();
      assertEquals(1, fixture.replica.status().chosenThrough());
      assertTrue(fixture.replica.status().isRecoveringVotes());
    }
  }

  @Test
  void shouldKeepRecoveringWhenTheLeaderIsBelowItsPromise() {
    final ReplicaFixture fixture = ReplicaFixture.ofThree(1);
    fixture.replica.inbox().onPrepare(3, B23, 1, 0);
    fixture.run();
    crashHost(fixture);
    heartbeat(fixture, B12, 0, 0, PRESENT);
    assertEquals(List.of("reject to=2 ballot=1.2 promised=2.3"), fixture.run());
    assertTrue(fixture.replica.status().isRecoveringVotes());
    heartbeat(fixture, B23, 0, 0, PRESENT);
    fixture.run();
    assertFalse(fixture.replica.status().isRecoveringVotes());
  }

  /**
   * Regression test for seed 700008429: if two of three nodes had such records, no leader could be
   * elected.
   */
  @Test
  void shouldKeepRecoveringWhenARecordAboveTheTailIsCorruptUntilTheLeaderFillsIt() {
    final ReplicaFixture fixture = ReplicaFixture.ofThree(1);
    fixture.accept(B12, 1, 1, 0, "a");
    fixture.accept(B12, 1, 2, 0, "b");
    fixture.run();
    fixture.store.sync();
    fixture.store.corrupt(2);
    crashHost(fixture);
    fixture.accept(B23, 1, 1, 0, "a");
    heartbeat(fixture, B23, 0, 1, PRESENT);
    assertTrue(
        fixture
            .pass(2 * ReplicaFixture.RETRY_NS)
            .contains("resend to=3 ballot=2.3 first=2 last=2"));
    assertTrue(fixture.replica.status().isRecoveringVotes());
    fixture.accept(B23, 1, 2, 0, "");
    fixture.run();
    assertFalse(fixture.replica.status().isRecoveringVotes());
  }

  /**
   * The other nodes may need this node's votes before they know that the instances are chosen and
   * can repair them.
   */
  @Test
  void shouldAcknowledgeItsChosenPrefixButKeepRecoveringUntilItIsRepaired() {
    final ReplicaFixture fixture = ReplicaFixture.ofThree(1);
    for (int instance = 1; instance <= 9; instance++) {
      fixture.accept(B12, 1, instance, instance - 1, "a");
    }
    fixture.run();
    fixture.store.sync();
    fixture.store.corrupt(1);
    crashHost(fixture);
    assertEquals(8, fixture.replica.status().chosenThrough());
    for (int instance = 1; instance <= 9; instance++) {
      fixture.accept(B23, 1, instance, 0, "a");
    }
    heartbeat(fixture, B23, 0, 9, PRESENT);
    final List<String> sent = fixture.run();
    assertTrue(
        sent.stream()
            .anyMatch(each -> each.startsWith("accepted to=3 ballot=2.3 acceptedThrough=9 ")),
        sent::toString);
    assertTrue(fixture.replica.status().isRecoveringVotes());

    fixture.learn(3, 1, B23, "a");
    fixture.run();
    assertFalse(fixture.replica.status().isRecoveringVotes());
  }

  @Test
  void shouldNeedANewHeartbeatAfterALeaderChange() {
    final ReplicaFixture fixture = recovering();
    heartbeat(fixture, B12, 0, 2, PRESENT);
    fixture.accept(B12, 1, 1, 0, "a");
    fixture.accept(B23, 1, 1, 0, "a");
    fixture.accept(B23, 1, 2, 0, "b");
    fixture.run();
    assertTrue(fixture.replica.status().isRecoveringVotes());
    heartbeat(fixture, B23, 0, 2, PRESENT);
    fixture.run();
    assertFalse(fixture.replica.status().isRecoveringVotes());
  }

  @Test
  void shouldKeepRecoveringWhenWhatItMustHoldIsNotDurable() {
    final ReplicaFixture fixture = new ReplicaFixture(settings(), new MemoryVoteStore(true), 0);
    crashHost(fixture);
    heartbeat(fixture, B12, 0, 1, PRESENT);
    fixture.accept(B12, 1, 1, 0, "a");
    fixture.run();
    assertTrue(fixture.replica.status().isRecoveringVotes());
    fixture.store.sync();
    fixture.run();
    assertFalse(fixture.replica.status().isRecoveringVotes());
  }

  @Test
  void shouldResumeRecoveryAfterARestart() {
    final ReplicaFixture fixture = recovering();
    fixture.store.opened();
    fixture.restart();
    heartbeat(fixture, B12, 0, 0, PRESENT);
    fixture.run();
    assertTrue(fixture.replica.status().isRecoveringVotes());
    heartbeat(fixture, B12, 0, 0, new long[] {3, 1, 1});
    fixture.run();
    assertFalse(fixture.replica.status().isRecoveringVotes());
  }

  @Test
  void shouldNotNeedRecoveryIfItIsNotAnAcceptor() {
    final Configuration configuration =
        new Configuration(
            1,
            List.of(Member.server(1), new Member(2, java.util.Set.of(Role.LEARNER))),
            Quorums.majority(1));
    final ReplicaFixture fixture = ReplicaFixture.of(2, configuration);
    crashHost(fixture);
    assertFalse(fixture.replica.status().isRecoveringVotes());
  }

  @Test
  void shouldListIncarnationsOnlyAfterReproposing() {
    final ReplicaFixture fixture = ReplicaFixture.ofThree(1);
    fixture.replica.campaign();
    fixture.run();
    final long ballot = fixture.replica.status().ballot();
    fixture.promise(2, ballot, 0, ReplicaFixture.votes(1, 2, Ballot.of(1, 0)));
    fixture.run();
    fixture.replica.inbox().onAccepted(3, 7, ballot, 0, 0, 0);
    assertEquals(
        List.of("heartbeat ballot=1.1 base=1 chosenThrough=0 tail=0 sequence=1 []"),
        heartbeats(fixture.pass(ReplicaFixture.HEARTBEAT_NS)).toList());
    fixture.votedValue(2, ballot, 1, Ballot.of(1, 0), "a");
    fixture.votedValue(2, ballot, 2, Ballot.of(1, 0), "b");
    assertEquals(
        List.of("heartbeat ballot=1.1 base=1 chosenThrough=0 tail=3 sequence=2 [0, 0, 7]"),
        heartbeats(fixture.pass(ReplicaFixture.HEARTBEAT_NS)).toList());
  }

  @Test
  void shouldSendHeartbeatsWhenItIsBusyToo() {
    final ReplicaFixture fixture = ReplicaFixture.ofThree(1);
    fixture.lead();
    int beats = 0;
    for (int i = 0; i < 2 * ReplicaFixture.HEARTBEAT_NS; i++) {
      fixture.accepted(2, fixture.replica.status().ballot(), fixture.replica.status().tail());
      assertTrue(fixture.propose("a") > 0);
      beats += (int) heartbeats(fixture.pass(1)).count();
    }
    assertEquals(2, beats);
  }

  /** Returns node 1 of three, which has promised node 2's ballot and may have lost its votes. */
  private static ReplicaFixture recovering() {
    final ReplicaFixture fixture = ReplicaFixture.ofThree(1);
    fixture.replica.inbox().onPrepare(2, B12, 1, 0);
    fixture.run();
    crashHost(fixture);
    assertTrue(fixture.replica.status().isRecoveringVotes());
    return fixture;
  }

  private static void crashHost(final ReplicaFixture fixture) {
    fixture.store.crashHost();
    fixture.store.opened();
    fixture.restart();
  }

  private static ReplicaSettings settings() {
    return ReplicaFixture.settings(1, Configuration.servers(1, 2, 3));
  }

  private static void heartbeat(
      final ReplicaFixture fixture,
      final long ballot,
      final long chosenThrough,
      final long tail,
      final long[] named) {
    fixture
        .replica
        .inbox()
        .onHeartbeat(Ballot.nodeId(ballot), ballot, 1, chosenThrough, tail, 0, named);
  }

  private static Stream<String> heartbeats(final List<String> sent) {
    return sent.stream().filter(message -> message.startsWith("heartbeat"));
  }
}
