package io.synod.paxos;

import static io.synod.paxos.ScriptedCluster.TIMEOUT_NS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests that a node whose chosen prefix contains a change never serves the old configuration again,
 * despite crashes, corrupt records, lost votes and snapshots. The first change is in instance 2.
 */
class SealTest {
  private final ScriptedCluster cluster = ScriptedCluster.of(1, 2, 3);

  @Test
  void shouldNotAnswerTheOldConfigurationAfterTheSeal() {
    final ReplicaFixture fixture = ReplicaFixture.ofThree(2);
    final Configuration first = fixture.replica.status().configuration();
    final byte[] change =
        ConfigurationCodec.encode(
            first.next(1, first.members(), first.quorums(), first.agreed(), 0));
    final long old = Ballot.of(9, 3);
    fixture.replica.inbox().onPrepare(3, old, 1, 0);

    fixture
        .replica
        .inbox()
        .onLearn(1, 1, Ballot.of(1, 1), new UnsafeBuffer(change), 0, change.length);
    fixture.replica.inbox().onPreVote(3, old, 0);
    fixture.replica.inbox().onPrepare(3, old, 1, 1);
    fixture.replica.inbox().onFetchVotes(3, old, 1, 1);
    fixture.accept(old, 1, 2, 0, "a");
    fixture.heartbeat(old, 1, 0, 2);

    assertEquals(
        List.of("configuration to=3 " + fixture.replica.status().configuration()), fixture.run());
    assertEquals(1, fixture.replica.status().tail());
  }

  @Test
  void shouldCompleteTheSealAfterACrashBeforeIt() {
    crashNode2BeforeItsSeal();

    cluster.restart(2);

    assertEquals(2, cluster.replica(2).status().configuration().number());
    assertEquals(2, cluster.store(2).sealed().number());
  }

  /** The removed nodes leave once the configuration is settled, and their copies with them. */
  @Test
  void shouldNotSettleAConfigurationWhoseQuorumLacksAChosenValue() {
    corruptNode3AndPreventItsRepair();
    cluster.proposeServers(1, 3);

    cluster.pass(4 * TIMEOUT_NS);
    assertEquals(2, cluster.replica(3).status().firstFaulty());
    assertFalse(cluster.replica(3).status().isSettled());

    cluster.heal();
    cluster.until(() -> cluster.replica(3).status().isSettled());
    cluster.kill(1, 2);
    cluster.restart(3);
    cluster.commit("b");
  }

  /** The node would no longer count as failed, although the value has one copy fewer. */
  @Test
  void shouldNotEndVoteRecoveryAtAChangeWhileItLacksAChosenValue() {
    corruptNode3AndPreventItsRepair();
    cluster.store(3).crashHost();
    cluster.restart(3);
    cluster.proposeSame(1);

    cluster.pass(4 * TIMEOUT_NS);
    assertTrue(cluster.store(3).mayHaveLostVotes());

    cluster.heal();
    cluster.commit("b");
    assertFalse(cluster.store(3).mayHaveLostVotes());
  }

  /** A snapshot that covered the change would keep the node from ever finding it in the log. */
  @Test
  void shouldApplyAChangeOnlyAfterItsOwnSnapshotHasReplacedACorruptRecord() {
    cluster.commit("a");
    cluster.store(3).corrupt(2);
    cluster.lose(message -> message.is("learn"));
    cluster.replica(3).inbox().onFetchChosen(1, 2, 2);
    cluster.proposeSame(1);
    cluster.pass(TIMEOUT_NS / 2);
    assertEquals(3, cluster.replica(3).status().chosenThrough());
    assertEquals(2, cluster.replica(3).status().appliedThrough());

    cluster.compact(3, 2);

    assertEquals(2, cluster.replica(3).status().configuration().number());
  }

  /**
   * A witness applies nothing, so its snapshots are copies that may cover a change. If it discarded
   * the change unsealed, its next promise would let the old configuration continue after it.
   */
  @Test
  void shouldNotLetAWitnessTruncateAChangeThatItHasNotSealed() {
    final List<Member> members =
        List.of(Member.server(1), Member.server(2), new Member(3, ScriptedCluster.WITNESS));
    final ScriptedCluster witnessed =
        ScriptedCluster.led(new Configuration(1, members, Quorums.majority(3)));
    witnessed.commit("a");
    witnessed.store(3).corrupt(2);
    witnessed.replica(3).inbox().onFetchChosen(1, 2, 2);
    witnessed.lose(message -> message.to() == 2 || message.is("learn", "configuration"));
    witnessed.proposeServers(1, 1);
    witnessed.drain();
    witnessed.commit("b");
    assertEquals(3, witnessed.replica(3).status().chosenThrough());

    witnessed.replica(3).prefix().truncate(3);
    witnessed.partition(1);
    witnessed.pass(4 * TIMEOUT_NS);

    assertEquals(3, witnessed.replica(3).status().chosenThrough(), witnessed::toString);
    witnessed.heal();
    witnessed.install(3, 3);
    assertEquals(2, witnessed.replica(3).status().configuration().number());
  }

  /**
   * A record that could not be read may be readable the next time. If the node then applied the
   * change, its snapshot would discard it unsealed, and the old configuration would continue.
   */
  @Test
  void shouldNotApplyAnUnsealedChangeAfterAReadError() {
    cluster.commit("a");
    cluster.store(3).corrupt(2);
    cluster.replica(3).inbox().onFetchChosen(1, 2, 2);
    cluster.lose(message -> message.to() == 2 || message.is("learn", "configuration"));
    cluster.proposeServers(1, 1);
    cluster.drain();
    cluster.commit("b");

    cluster.store(3).failNextRead(3);
    cluster.lose(message -> message.from() == 1 || message.to() == 1 || message.is("snapshot"));
    // The first snapshot replaces the corrupt record, which leaves only the change faulty.
    for (int i = 0; i < 2; i++) {
      cluster.step();
      cluster.compact(3, cluster.replica(3).status().appliedThrough());
    }
    cluster.pass(4 * TIMEOUT_NS);

    assertEquals(3, cluster.replica(3).status().chosenThrough(), cluster::toString);
    cluster.heal();
    cluster.until(() -> cluster.replica(3).status().configuration().number() == 2);
  }

  /** Node 2 knows that the change is chosen, but only a new leader can repair its log. */
  @Test
  void shouldKeepServingTheOldConfigurationUntilItHoldsTheLog() {
    cluster.lose(message -> message.to() == 3 && !message.is("accept"));
    cluster.propose(1, "a");
    cluster.pass(ReplicaFixture.HEARTBEAT_NS + 1);
    cluster.store(2).corrupt(2);
    cluster.replica(2).inbox().onFetchChosen(3, 2, 2);
    cluster.lose(message -> message.to() == 3);
    cluster.proposeSame(1);
    cluster.drain();
    cluster.kill(1);
    cluster.heal();

    cluster.commit("b");

    assertEquals(List.of("", "a", "C2", "", "b"), cluster.log());
  }

  /**
   * The promises report no chosen prefix, but the seal shows that the first instances are chosen.
   */
  @Test
  void shouldLeadAfterTheChangeEvenIfEveryPromiseHasACorruptRecordBeforeIt() {
    cluster.proposeSame(1);
    cluster.settle();
    cluster.kill(1, 2, 3);
    for (final int id : List.of(1, 2)) {
      cluster.store(id).corrupt(1);
      cluster.restart(id);
    }

    cluster.elect(2);

    assertEquals(2, cluster.leader());
    assertEquals(1, cluster.replica(2).status().firstFaulty());
  }

  @Test
  void shouldRepairACorruptChangeBeforeItLearnsLaterValues() {
    crashNode2BeforeItsSeal();
    cluster.heal();
    cluster.commit("a");
    cluster.store(2).corrupt(2);
    cluster.restart(2);

    cluster.replica(2).inbox().onLearn(1, 3, Ballot.of(2, 1, 1), ReplicaFixture.bytes(""), 0, 0);
    assertEquals(2, cluster.replica(2).status().chosenThrough());
    assertEquals(1, cluster.replica(2).status().configuration().number());

    cluster.settle();
    assertEquals(2, cluster.replica(2).status().configuration().number());
  }

  /**
   * Node 2 repairs the record by re-proposing the change. If it did not seal then, its next promise
   * would report the change as chosen, and the old configuration would continue after it.
   */
  @Test
  void shouldSealIfItsOwnProposalRepairsACorruptChange() {
    crashNode2BeforeItsSeal();
    cluster.kill(1);
    cluster.store(2).corrupt(2);
    cluster.restart(2);
    cluster.lose(message -> message.is("accept", "retransmitAccept"));

    cluster.elect(2);

    assertEquals(Long.MAX_VALUE, cluster.replica(2).status().firstFaulty());
    assertEquals(2, cluster.replica(2).status().configuration().number());
    cluster.heal();
    cluster.commit("a");
  }

  @Test
  void shouldNotTakeACorruptVoteForAChangeAsChosen() {
    cluster.proposeSame(1);
    cluster.until(() -> cluster.replica(3).status().tail() == 2);
    cluster.store(3).corrupt(2);
    cluster.drain();
    assertEquals(1, cluster.replica(3).status().chosenThrough());

    cluster.commit("a");

    assertEquals(2, cluster.replica(3).status().configuration().number());
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void shouldRestoreALostSealFromTheLog(final boolean isChangeCorrupt) {
    cluster.proposeSame(1);
    cluster.commit("a");
    cluster.proposeSame(1);
    // The store's mark of the chosen prefix moves past both changes.
    for (int i = 0; i < 8; i++) {
      cluster.commit("b");
    }
    cluster.store(2).loseSeal();
    if (isChangeCorrupt) {
      cluster.store(2).corrupt(2);
      cluster.store(2).corrupt(5);
    }

    cluster.restart(2);

    if (isChangeCorrupt) {
      assertThrows(IllegalStateException.class, cluster.replica(2)::campaign);
      cluster.settle();
    }
    assertEquals(3, cluster.replica(2).status().configuration().number());
    cluster.kill(1);
    cluster.commit("c");
  }

  @Test
  void shouldEndVoteRecoveryAtTheSeal() {
    cluster.kill(3);
    cluster.store(3).crashHost();
    cluster.proposeSame(1);
    cluster.commit("a");
    cluster.kill(1);
    cluster.restart(3);
    assertTrue(cluster.replica(3).status().isRecoveringVotes());

    cluster.commit("b");

    assertFalse(cluster.store(3).mayHaveLostVotes());
  }

  /** The node may have voted in the new configuration, so its seal proves nothing. */
  @Test
  void shouldKeepRecoveringIfItHasPromisedSinceTheSeal() {
    cluster.proposeSame(1);
    cluster.commit("a");
    cluster.kill(1, 3);
    cluster.store(3).crashHost();
    cluster.restart(3);

    cluster.pass(4 * TIMEOUT_NS);

    assertTrue(cluster.replica(3).status().isRecoveringVotes());
    assertEquals(Replica.NO_LEADER, cluster.leader());
  }

  /** The change needs node 2's vote, and no leader can replace node 2's corrupt record after it. */
  @Test
  void shouldRecoverVotesUnderALeaderThatAdoptsAChange() {
    final List<Member> members = List.of(Member.server(1), Member.server(2));
    final ScriptedCluster pair =
        ScriptedCluster.led(new Configuration(1, members, new Quorums(2, 1, 2)));
    pair.kill(2);
    pair.store(2).vote(3, pair.replica(2).status().ballot(), ReplicaFixture.bytes("x"), 0, 1);
    pair.store(2).corrupt(3);
    pair.store(2).crashHost();
    pair.proposeSame(1);
    pair.pass(2 * TIMEOUT_NS);
    pair.restart(2);

    pair.commit("a");

    assertEquals(List.of("", "C2", "", "a"), pair.log());
  }

  /** The changes are in instances 2 and 5. */
  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3, 4, 5, 6})
  void shouldTakeTheConfigurationFromASnapshot(final int through) {
    cluster.kill(3);
    cluster.proposeSame(1);
    cluster.commit("a");
    cluster.proposeSame(1);
    cluster.commit("b");
    cluster.compact(1, through);
    cluster.compact(2, through);
    cluster.restart(3);
    final int number = through < 2 ? 1 : through < 5 ? 2 : 3;

    cluster.install(3, through);
    assertEquals(number, cluster.replica(3).status().configuration().number());
    cluster.store(3).loseSeal();
    cluster.restart(3);
    assertEquals(number, cluster.replica(3).status().configuration().number());
    cluster.restart(2);
    assertEquals(3, cluster.replica(2).status().configuration().number());

    cluster.kill(1);
    cluster.commit("c");
  }

  @Test
  void shouldJoinFromASnapshot() {
    cluster.add(4);
    cluster.commit("a");
    for (int id = 1; id <= 3; id++) {
      cluster.compact(id, 4);
    }

    cluster.join(4, true, 1);
    cluster.commit("b");

    assertEquals(4, cluster.replica(4).prefix().compactedThrough());
    assertEquals(2, cluster.replica(4).status().configuration().number());
  }

  /** Node 3 knows that instance 2 is chosen, but its record is corrupt. */
  private void corruptNode3AndPreventItsRepair() {
    // The store's mark of the chosen prefix moves past the record.
    for (int i = 0; i < 8; i++) {
      cluster.commit("a");
    }
    cluster.store(3).corrupt(2);
    cluster.restart(3);
    cluster.lose(message -> message.is("learn"));
  }

  /** Nodes 1 and 2 know that the change is chosen. Node 3 has only voted for it. */
  private void crashNode2BeforeItsSeal() {
    cluster.store(2).crashBeforeSeal();
    cluster.lose(message -> message.to() == 3 && !message.is("accept"));
    cluster.proposeSame(1);
    cluster.drain();
    assertFalse(cluster.isUp(2));
  }
}
