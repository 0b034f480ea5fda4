package io.synod.paxos;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

/** Tests when a leader holds a lease, and when acceptors refuse to elect another leader. */
class LeaseTest {
  private static final long LEASE_NS = 90;
  private static final int DRIFT_PERCENT = 20;
  private static final long LEADER_NS = 60;
  private static final long B12 = Ballot.of(1, 2);
  private static final long B23 = Ballot.of(2, 3);

  private final ReplicaFixture fixture =
      new ReplicaFixture(settings(1), new MemoryVoteStore(false), 0);

  @Test
  void shouldHoldALeaseFromBeforeTheHeartbeatWasSent() {
    fixture.pass(LEASE_NS);
    final long ballot = fixture.lead();
    fixture.accepted(2, ballot, 1);
    fixture.run();
    assertFalse(fixture.replica.status().isReadByLease(fixture.nowNs));

    fixture.pass(ReplicaFixture.HEARTBEAT_NS);
    final long sentNs = fixture.nowNs;
    fixture.pass(10);
    fixture.replica.inbox().onAccepted(2, 1, ballot, 1, 0, 1);
    fixture.run();

    assertTrue(fixture.replica.status().isReadByLease(sentNs + LEADER_NS - 1));
    assertFalse(fixture.replica.status().isReadByLease(sentNs + LEADER_NS));
  }

  @Test
  void shouldNotRelyOnTheLeaseOfAnEarlierBallot() {
    fixture.pass(LEASE_NS);
    final long earlier = fixture.lead();
    fixture.pass(ReplicaFixture.HEARTBEAT_NS);
    fixture.replica.inbox().onAccepted(2, 1, earlier, 1, 0, 1);
    fixture.run();
    assertTrue(fixture.replica.status().isReadByLease(fixture.nowNs));

    fixture.accepted(2, fixture.lead(), 2);
    // The first heartbeat of the new ballot has the sequence number that was acknowledged before.
    fixture.pass(ReplicaFixture.HEARTBEAT_NS + 1);
    assertEquals(2, fixture.replica.status().appliedThrough());
    assertFalse(fixture.replica.status().isReadByLease(fixture.nowNs));
  }

  @Test
  void shouldElectNobodyWhenItHasAnsweredAHeartbeatLately() {
    fixture.pass(LEASE_NS);
    fixture.replica.inbox().onHeartbeat(2, B12, 1, 0, 0, 1, PeerSender.NO_INCARNATIONS);
    fixture.run();
    fixture.pass(LEASE_NS - 1);
    assertTrue(fixture.replica.status().isLeaseGranted());

    fixture.replica.inbox().onPrepare(3, B23, 1, 0);
    assertEquals(0, promises());
    assertThrows(IllegalStateException.class, fixture.replica::campaign);

    fixture.pass(2);
    fixture.replica.inbox().onPrepare(3, B23, 1, 1);
    assertEquals(1, promises());
  }

  @Test
  void shouldMeasureTheGrantFromTheNextClockReading() {
    fixture.pass(LEASE_NS);
    fixture.replica.inbox().onHeartbeat(2, B12, 1, 0, 0, 1, PeerSender.NO_INCARNATIONS);
    // The node read the clock, paused, and only now sends its acknowledgement.
    fixture.replica.doWork(fixture.nowNs);
    fixture.peers.take();
    fixture.nowNs += 10 * LEASE_NS;
    fixture.replica.inbox().onPrepare(3, B23, 1, 0);
    assertEquals(0, promises());
  }

  /**
   * Acknowledgements to a dead leader are retried forever. The failed attempts must not renew the
   * grant.
   */
  @Test
  void shouldHelpToElectAnotherWhenItsAnswerNeverLeaves() {
    fixture.pass(LEASE_NS);
    fixture.peers.refuse("accepted");
    fixture.replica.inbox().onHeartbeat(2, B12, 1, 0, 0, 1, PeerSender.NO_INCARNATIONS);
    fixture.pass(2 * LEASE_NS);
    assertFalse(fixture.replica.status().isLeaseGranted());

    fixture.replica.inbox().onPrepare(3, B23, 1, 0);
    assertEquals(1, promises());
  }

  /**
   * A follower acknowledges values that it fetched from other nodes, although the leader has sent
   * no new heartbeat.
   */
  @Test
  void shouldNotRenewTheGrantIfItOnlyAcknowledgesVotes() {
    fixture.pass(LEASE_NS);
    fixture.replica.inbox().onHeartbeat(2, B12, 1, 0, 0, 1, PeerSender.NO_INCARNATIONS);
    fixture.pass(LEASE_NS / 2);
    fixture.accept(B12, 1, 1, 0, "a");
    fixture.pass(LEASE_NS / 2 + 3);
    assertFalse(fixture.replica.status().isLeaseGranted());
  }

  @Test
  void shouldElectNobodyWhenItHasJustStarted() {
    fixture.replica.inbox().onPrepare(3, B23, 1, 0);
    assertEquals(0, promises());
    fixture.pass(LEASE_NS);
    fixture.replica.inbox().onPrepare(3, B23, 1, 1);
    assertEquals(1, promises());
  }

  @Test
  void shouldRefuseSettingsThatAreOutOfBounds() {
    assertThrows(IllegalArgumentException.class, () -> new LeaseSettings(-1, 0));
    assertThrows(IllegalArgumentException.class, () -> new LeaseSettings(1, 51));
  }

  private long promises() {
    return fixture.run().stream().filter(line -> line.startsWith("promise")).count();
  }

  private static ReplicaSettings settings(final int id) {
    return settings(id, new LeaseSettings(LEASE_NS, DRIFT_PERCENT));
  }

  private static ReplicaSettings settings(final int id, final LeaseSettings agreed) {
    return new ReplicaSettings(
            id,
            Configuration.servers(1, 2, 3),
            16,
            1000,
            ReplicaFixture.HEARTBEAT_NS,
            ReplicaFixture.TIMEOUT_NS,
            ReplicaFixture.RETRY_NS,
            64)
        .withLease(agreed);
  }
}
