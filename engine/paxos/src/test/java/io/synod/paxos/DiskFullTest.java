package io.synod.paxos;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.lang.reflect.Proxy;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests a replica whose store temporarily has no capacity. */
class DiskFullTest {
  private static final long B12 = Ballot.of(1, 2);
  private static final long B23 = Ballot.of(2, 3);

  private final ReplicaFixture fixture = ReplicaFixture.ofThree(1);
  private boolean isFull;

  @BeforeEach
  void setUp() {
    fixture.replica =
        new Replica(
            fixture.settings,
            fixture.peers.peers(),
            store(),
            fixture,
            new SplittableRandom(1),
            ReplicaTracer.IGNORED);
    fixture.replica.start(fixture.nowNs, 0, null);
  }

  @Test
  void shouldPromiseNothingWhenThereIsNoCapacity() {
    isFull = true;
    fixture.replica.inbox().onPreVote(3, B23, 0);
    fixture.replica.inbox().onPrepare(3, B23, 1, 0);
    assertEquals(List.of(), fixture.run());
    assertEquals(Ballot.NONE, fixture.store.promised());

    isFull = false;
    fixture.replica.inbox().onPrepare(3, B23, 1, 0);
    assertEquals(
        List.of("promise to=3 ballot=2.3 attempt=0 chosenThrough=0 page=0 pages=1 []"),
        fixture.run());
  }

  @Test
  void shouldNotCampaignWhenThereIsNoCapacity() {
    isFull = true;
    assertEquals(List.of(), fixture.pass(10 * ReplicaFixture.TIMEOUT_NS));
    assertThrows(IllegalStateException.class, fixture.replica::campaign);

    isFull = false;
    assertFalse(fixture.pass(10 * ReplicaFixture.TIMEOUT_NS).isEmpty());
  }

  @Test
  void shouldStepDownUnlessCapacityReturnsInTime() {
    final long ballot = fixture.lead();
    isFull = true;
    lead(ballot, ReplicaFixture.TIMEOUT_NS / 2);
    isFull = false;
    lead(ballot, ReplicaFixture.TIMEOUT_NS);
    assertTrue(fixture.replica.status().isLeader());

    isFull = true;
    lead(ballot, 2 * ReplicaFixture.TIMEOUT_NS);
    assertFalse(fixture.replica.status().isLeader());
  }

  @Test
  void shouldAskForWhatItMissedWhenThereIsCapacityAgain() {
    isFull = true;
    fixture.accept(B12, 1, 1, 0, "a");
    final List<String> sent = fixture.pass(10 * ReplicaFixture.RETRY_NS);
    assertTrue(sent.stream().noneMatch(each -> each.startsWith("resend")), sent::toString);

    isFull = false;
    final List<String> asked = fixture.pass(3 * ReplicaFixture.RETRY_NS);
    assertTrue(asked.contains("resend to=2 ballot=1.2 first=1 last=1"), asked::toString);
    fixture.accept(B12, 1, 1, 0, "a");
    assertEquals(
        List.of("accepted to=2 ballot=1.2 acceptedThrough=1 appliedThrough=0 sequence=0"),
        fixture.run());
  }

  /** Advances time while the followers acknowledge the leader. */
  private void lead(final long ballot, final long durationNs) {
    final long endNs = fixture.nowNs + durationNs;
    while (fixture.nowNs < endNs) {
      fixture.accepted(2, ballot, 1);
      fixture.accepted(3, ballot, 1);
      fixture.pass(ReplicaFixture.HEARTBEAT_NS / 2);
    }
  }

  private VoteStore store() {
    return (VoteStore)
        Proxy.newProxyInstance(
            VoteStore.class.getClassLoader(),
            new Class<?>[] {VoteStore.class},
            (proxy, method, arguments) ->
                switch (method.getName()) {
                  case "hasCapacity" -> !isFull;
                  case "vote", "learned" ->
                      isFull ? (Object) VoteStore.REFUSED : method.invoke(fixture.store, arguments);
                  default -> method.invoke(fixture.store, arguments);
                });
  }
}
