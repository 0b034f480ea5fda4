package io.synod.paxos;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests both sides of a planned leadership transfer. */
class LeadershipTransferTest {
  private static final long LEASE_NS = 90;
  private static final long B12 = Ballot.of(1, 2);
  private static final long B23 = Ballot.of(2, 3);

  private final ReplicaFixture fixture = ReplicaFixture.ofThree(1);

  @Test
  void shouldResignWhenAllIsChosenAppliedAndHeldByTheSuccessor() {
    final long ballot = fixture.lead();
    fixture.accepted(2, ballot, 1);
    fixture.run();
    assertEquals(2, fixture.propose("a"));
    fixture.replica.transferLeadership(3);
    assertEquals(Replica.WINDOW_FULL, fixture.propose("b"));
    assertFalse(fixture.replica.mayPropose(1));
    assertTrue(resigned(fixture.run()).isEmpty(), "a value is in flight");

    fixture.accepted(2, ballot, 2);
    assertTrue(resigned(fixture.run()).isEmpty(), "the successor does not hold it");
    assertTrue(fixture.replica.status().isLeader());

    fixture.accepted(3, ballot, 2);
    assertEquals(
        List.of("resign ballot=" + Ballot.format(ballot) + " base=1 chosenThrough=2 successor=3"),
        resigned(fixture.run()));
    assertFalse(fixture.replica.status().isLeader());
    assertTrue(fixture.events.get(fixture.events.size() - 1).startsWith("following -1"));
    assertEquals(1, fixture.replica.status().counts().of(ReplicaCounter.LEADERSHIP_TRANSFERS));
  }

  @Test
  void shouldWaitForAQuorumIfOnlyTheSuccessorHasVoted() {
    final ReplicaFixture five = ReplicaFixture.of(1, Configuration.servers(1, 2, 3, 4, 5));
    five.replica.campaign();
    five.run();
    final long ballot = five.replica.status().ballot();
    five.promise(2, ballot, 0, ReplicaFixture.none());
    five.promise(3, ballot, 0, ReplicaFixture.none());
    five.run();
    five.accepted(2, ballot, 1);
    five.accepted(3, ballot, 1);
    five.run();
    five.propose("a");
    five.replica.transferLeadership(3);
    five.accepted(3, ballot, 2);
    assertTrue(resigned(five.run()).isEmpty());

    five.accepted(2, ballot, 2);
    assertEquals(1, resigned(five.run()).size());
  }

  @Test
  void shouldKeepLeadingWhenTheSuccessorHoldsAllButCannotApplyIt() {
    final long ballot = fixture.lead();
    fixture.accepted(2, ballot, 1);
    fixture.accepted(3, ballot, 1);
    fixture.run();
    assertTrue(fixture.replica.status().isCaughtUp(3));
    fixture.replica.transferLeadership(3);
    for (int i = 0; i <= ReplicaFixture.TIMEOUT_NS; i++) {
      fixture.accepted(2, ballot, 1);
      fixture.replica.inbox().onAccepted(3, 1, ballot, 1, PeerSender.CANNOT_LEAD, 0);
      assertTrue(resigned(fixture.pass(1)).isEmpty());
    }
    assertFalse(fixture.replica.status().isCaughtUp(3));
    assertFalse(fixture.replica.status().isTransferringLeadership());
    assertTrue(fixture.replica.status().isLeader());
  }

  @Test
  void shouldKeepLeadingWhenTheSuccessorDoesNotCatchUp() {
    final long ballot = fixture.lead();
    fixture.accepted(2, ballot, 1);
    fixture.run();
    fixture.replica.transferLeadership(3);
    for (int i = 0; i <= ReplicaFixture.TIMEOUT_NS; i++) {
      fixture.accepted(2, ballot, 1);
      assertTrue(resigned(fixture.pass(1)).isEmpty());
    }
    assertFalse(fixture.replica.status().isTransferringLeadership());
    assertEquals(2, fixture.propose("b"));
  }

  @Test
  void shouldCampaignAtOnceWhenTheLeaderNamesIt() {
    fixture.accept(B12, 1, 1, 0, "a");
    fixture.run();

    fixture.replica.inbox().onResign(2, B12, 1, 1, 1);

    assertEquals(
        1, fixture.replica.status().chosenThrough(), "what the old leader proposed is chosen");
    assertTrue(fixture.replica.status().isRecoveringLeader());
    assertEquals(2, fixture.run().stream().filter(line -> line.startsWith("prepare")).count());
  }

  @Test
  void shouldWaitForTheSuccessorWhenTheLeaderNamesAnother() {
    fixture.heartbeat(B12, 1, 0, 0);
    fixture.run();
    fixture.replica.inbox().onResign(2, B12, 1, 0, 3);
    assertEquals(Replica.NO_LEADER, fixture.replica.status().leaderId());
    assertFalse(fixture.replica.status().isRecoveringLeader());
    assertTrue(
        fixture.pass(ReplicaFixture.TIMEOUT_NS - 1).stream()
            .noneMatch(line -> line.startsWith("preVote")));
  }

  /** An old Resign may be duplicated. It must not release the lease granted to a newer leader. */
  @Test
  void shouldForgetNoLeaseWhenAnOlderLeaderResigns() {
    final ReplicaFixture leased = leased();
    leased.pass(LEASE_NS);
    leased.replica.inbox().onHeartbeat(3, B23, 1, 0, 0, 1, PeerSender.NO_INCARNATIONS);
    leased.run();

    leased.replica.inbox().onResign(2, B12, 1, 0, 1);
    assertTrue(leased.replica.status().isLeaseGranted());

    leased.replica.inbox().onResign(3, B23, 1, 0, 1);
    assertFalse(leased.replica.status().isLeaseGranted());
    assertTrue(leased.replica.status().isRecoveringLeader());
  }

  /**
   * Before its restart, the node may have granted a lease to a newer leader that it no longer
   * remembers.
   */
  @Test
  void shouldKeepTheGrantOfAnEarlierIncarnationIfALeaderResigns() {
    final ReplicaFixture leased = leased();
    leased.heartbeat(B12, 1, 0, 0);
    leased.run();

    leased.replica.inbox().onResign(2, B12, 1, 0, 1);
    assertTrue(leased.replica.status().isLeaseGranted());
    assertFalse(leased.replica.status().isRecoveringLeader());

    leased.pass(LEASE_NS + 1);
    assertFalse(leased.replica.status().isLeaseGranted());
  }

  @Test
  void shouldRefuseWhenItDoesNotLeadOrTheOtherCannot() {
    assertThrows(IllegalStateException.class, () -> fixture.replica.transferLeadership(2));
    fixture.lead();
    assertThrows(IllegalArgumentException.class, () -> fixture.replica.transferLeadership(1));
    assertThrows(IllegalArgumentException.class, () -> fixture.replica.transferLeadership(9));
  }

  private static ReplicaFixture leased() {
    final ReplicaSettings settings =
        new ReplicaSettings(
                1,
                Configuration.servers(1, 2, 3),
                16,
                1000,
                ReplicaFixture.HEARTBEAT_NS,
                ReplicaFixture.TIMEOUT_NS,
                ReplicaFixture.RETRY_NS,
                64)
            .withLease(new LeaseSettings(LEASE_NS, 20));
    return new ReplicaFixture(settings, new MemoryVoteStore(false), 10 * LEASE_NS);
  }

  private static List<String> resigned(final List<String> sent) {
    return sent.stream().filter(line -> line.startsWith("resign")).toList();
  }
}
