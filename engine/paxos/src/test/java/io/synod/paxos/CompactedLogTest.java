package io.synod.paxos;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests a replica whose log is partly covered by a snapshot. */
class CompactedLogTest {
  private static final long BALLOT = Ballot.of(1, 2);

  @Test
  void shouldOfferOnlyTheSnapshotIfCompactedValuesAreRequested() {
    final ReplicaFixture fixture = followerOfTen();

    assertTrue(fixture.replica.prefix().truncate(6));
    fixture.run();
    fixture.events.clear();
    fixture.replica.inbox().onFetchChosen(3, 4, 9);
    final List<String> sent = fixture.run();

    assertEquals(List.of("snapshot needed 3"), fixture.events);
    assertEquals(List.of(), sent);
    fixture.replica.inbox().onFetchChosen(3, 7, 8);
    assertEquals(2, fixture.run().stream().filter(line -> line.contains("learn")).count());
  }

  @Test
  void shouldReportTruncatedInstancesAsChosenInAPromise() {
    final ReplicaFixture fixture = followerOfTen();
    fixture.replica.prefix().truncate(6);

    fixture.replica.inbox().onPrepare(3, Ballot.of(9, 3), 1, 0);
    final String promise =
        fixture.run().stream().filter(line -> line.contains("promise")).findFirst().orElseThrow();

    assertTrue(promise.contains("10"), promise);
    assertEquals(10, fixture.replica.status().chosenThrough());
  }

  @Test
  void shouldRefuseToTruncatePastWhatIsApplied() {
    final ReplicaFixture fixture = followerOfTen();

    assertThrows(SafetyViolationException.class, () -> fixture.replica.prefix().truncate(11));
  }

  @Test
  void shouldNotTruncateWhileItCampaigns() {
    final ReplicaFixture fixture = followerOfTen();
    fixture.replica.campaign();

    assertFalse(fixture.replica.prefix().truncate(6));
    assertEquals(0, fixture.replica.prefix().compactedThrough());
  }

  @Test
  void shouldApplyAfterTheSnapshotWhenRestarted() {
    final ReplicaFixture fixture = followerOfTen();
    fixture.events.clear();

    fixture.restart(8);
    fixture.heartbeat(BALLOT, 1, 10, 10);
    fixture.run();

    assertEquals(
        List.of("chosen 9 'v9'", "chosen 10 'v10'"),
        fixture.events.stream().filter(line -> line.startsWith("chosen")).toList());
    assertEquals(8, fixture.replica.prefix().compactedThrough());
    assertEquals(10, fixture.replica.status().appliedThrough());
  }

  @Test
  void shouldContinueAfterTheSnapshotWhenOneIsInstalled() {
    final ReplicaFixture fixture = ReplicaFixture.ofThree(1);
    fixture.heartbeat(BALLOT, 1, 20, 20);
    assertTrue(fixture.replica.prefix().lacks(15));

    fixture.replica.prefix().installed(15, null);
    fixture.learn(2, 16, BALLOT, "v16");
    fixture.run();

    assertTrue(fixture.events.contains("chosen 16 'v16'"), fixture.events::toString);
    assertEquals(16, fixture.replica.status().appliedThrough());
    assertFalse(fixture.replica.prefix().lacks(16));
  }

  /** Otherwise the node stores a fetched snapshot without installing it, and refuses it again. */
  @Test
  void shouldNeedASnapshotThatCoversACorruptRecordWhileItAlsoLags() {
    final ReplicaFixture fixture = ReplicaFixture.ofThree(1);
    fixture.accept(BALLOT, 1, 1, 0, "v1");
    fixture.accept(BALLOT, 1, 2, 0, "v2");
    fixture.accept(BALLOT, 1, 3, 0, "v3");
    fixture.store.corrupt(2);
    fixture.heartbeat(BALLOT, 1, 20, 20);
    fixture.run();

    assertEquals(3, fixture.replica.status().chosenThrough());
    assertTrue(fixture.replica.prefix().lacks(2));
    assertFalse(fixture.replica.prefix().lacks(1));
  }

  @Test
  void shouldFetchWhatItLacksWhenTheSnapshotThatWasInstalledIsLost() {
    final ReplicaFixture fixture = ReplicaFixture.ofThree(1);
    fixture.heartbeat(BALLOT, 1, 20, 20);
    fixture.learn(2, 1, BALLOT, "v1");
    fixture.replica.prefix().installed(15, null);
    fixture.learn(2, 16, BALLOT, "v16");
    fixture.run();
    fixture.events.clear();

    fixture.restart(0);
    assertTrue(fixture.replica.status().chosenThrough() >= 15);
    final List<String> sent = fixture.pass(2 * ReplicaFixture.RETRY_NS);
    fixture.learn(2, 2, BALLOT, "v2");
    fixture.run();

    assertTrue(
        sent.stream().anyMatch(line -> line.matches("fetchChosen to=[23] first=2 last=9")),
        sent::toString);
    assertEquals(List.of("chosen 1 'v1'", "chosen 2 'v2'"), fixture.events);
  }

  /** No other node could repair these records if the replica treated them as faulty. */
  @Test
  void shouldTreatItsVotesAsChosenIfItIsTheOnlyAcceptor() {
    final List<Long> installed = new ArrayList<>();
    final MemoryVoteStore store =
        new MemoryVoteStore(true) {
          @Override
          public void installed(final long instance) {
            installed.add(instance);
            super.installed(instance);
          }
        };
    final ReplicaFixture fixture =
        new ReplicaFixture(ReplicaFixture.settings(1, Configuration.servers(1)), store, 0);
    long instance = 0;
    for (int i = 0; i < 5; i++) {
      fixture.run();
      store.sync();
      fixture.run();
      instance = fixture.propose("x");
    }
    store.sync();
    fixture.run();
    assertEquals(instance, fixture.replica.status().appliedThrough());

    fixture.restart(instance);

    assertEquals(instance, fixture.replica.status().chosenThrough());
    assertEquals(List.of(), installed);
  }

  @Test
  void shouldNotPromiseToHoldWhatOnlyALostSnapshotCovered() {
    final ReplicaFixture fixture = ReplicaFixture.ofThree(1);
    fixture.replica.prefix().installed(15, null);
    fixture.restart(0);

    fixture.replica.inbox().onPrepare(3, Ballot.of(9, 3), 1, 0);
    final String promise =
        fixture.run().stream().filter(line -> line.contains("promise")).findFirst().orElseThrow();

    assertTrue(promise.contains("[1..15!1.0]"), promise);
  }

  @Test
  void shouldTakeNothingBackWhenTheSnapshotIsOlderThanWhatIsApplied() {
    final ReplicaFixture fixture = followerOfTen();
    final long promised = fixture.replica.status().ballot();

    fixture.replica.prefix().installed(4, null);
    fixture.run();

    assertEquals(10, fixture.replica.status().appliedThrough());
    assertEquals(10, fixture.replica.status().chosenThrough());
    assertEquals(promised, fixture.replica.status().ballot());
    assertEquals(4, fixture.replica.prefix().compactedThrough());
  }

  @Test
  void shouldStepDownWhenASnapshotIsInstalledBelowALeader() {
    final ReplicaFixture fixture = ReplicaFixture.ofThree(1);
    fixture.lead();
    assertTrue(fixture.replica.status().isLeader());

    fixture.replica.prefix().installed(50, null);

    assertFalse(fixture.replica.status().isLeader());
    assertEquals(50, fixture.replica.status().chosenThrough());
    assertEquals(Replica.NOT_LEADER, fixture.propose("late"));
  }

  @Test
  void shouldProposeAfterTheSnapshotWhenThePromisesKnowLessAsChosen() {
    final ReplicaFixture fixture = ReplicaFixture.ofThree(1);
    fixture.replica.prefix().installed(50, null);
    fixture.replica.campaign();
    fixture.run();

    fixture.promise(2, fixture.replica.status().ballot(), 40, ReplicaFixture.votes(41, 50, BALLOT));
    fixture.run();
    fixture.run();

    assertTrue(fixture.replica.status().isLeader());
    assertEquals(52, fixture.propose("first"));
  }

  /**
   * Regression test for seed 1200085600: the leader truncated its proposals before the followers
   * had them, and they requested them forever.
   */
  @Test
  void shouldKeepWhatItProposedWhenItIsKnownAsChosenBeforeAQuorumHasAnswered() {
    final ReplicaFixture fixture = ReplicaFixture.ofThree(1);
    final long ballot = fixture.lead();
    fixture.propose("a");
    fixture.learn(3, 1, ballot, "");
    fixture.learn(3, 2, ballot, "a");
    fixture.run();
    assertEquals(2, fixture.replica.status().appliedThrough());
    assertFalse(fixture.replica.prefix().truncate(2));

    fixture.accepted(2, ballot, 2);
    fixture.run();
    assertTrue(fixture.replica.prefix().truncate(2));
  }

  /**
   * Regression test for seed 3223: a leader that was a phase-2 quorum by itself truncated instances
   * that it had not sent yet.
   */
  @Test
  void shouldKeepLeadingAfterTheSnapshotWhenItCoversWhatWasNotSent() {
    final Configuration servers = Configuration.servers(1, 2);
    final ReplicaFixture fixture =
        ReplicaFixture.of(1, new Configuration(1, servers.members(), new Quorums(2, 2, 1)));
    final long ballot = fixture.lead();
    fixture.peers.refuse("accept");
    final long instance = fixture.propose("a");
    fixture.run();
    assertEquals(instance, fixture.replica.status().appliedThrough());
    // The transport may stay back-pressured for a long time, and the log must not grow meanwhile.
    assertTrue(fixture.replica.prefix().truncate(instance));

    fixture.run();
    fixture.peers.refuse();
    fixture.propose("b");
    final List<String> sent = fixture.run();
    assertEquals(1, sent.stream().filter(line -> line.contains("accept")).count(), sent.toString());
    assertEquals(ballot, fixture.replica.status().ballot());
  }

  /** Returns node 1 after it has applied the values v1 to v10 from leader 2. */
  private static ReplicaFixture followerOfTen() {
    final ReplicaFixture fixture = ReplicaFixture.ofThree(1);
    for (int i = 1; i <= 10; i++) {
      fixture.accept(BALLOT, 1, i, i - 1, "v" + i);
    }
    fixture.heartbeat(BALLOT, 1, 10, 10);
    fixture.run();
    assertEquals(10, fixture.replica.status().appliedThrough());
    return fixture;
  }
}
