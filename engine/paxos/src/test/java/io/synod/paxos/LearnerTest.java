package io.synod.paxos;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import org.junit.jupiter.api.Test;

class LearnerTest {
  private static final long B12 = Ballot.of(1, 2);

  @Test
  void shouldRepairACorruptRecordWhenAnotherNodeSendsTheValue() {
    final ReplicaFixture fixture = ReplicaFixture.ofThree(1);
    fixture.accept(B12, 1, 1, 0, "a");
    fixture.store.corrupt(1);
    fixture.heartbeat(B12, 1, 1, 1);
    fixture.pass(3 * ReplicaFixture.RETRY_NS);
    fixture.learn(2, 1, B12, "a");
    fixture.run();
    assertEquals(List.of("following 2 1.2", "chosen 1 'a'"), fixture.events);
  }

  @Test
  void shouldRepairACorruptRecordWhenItWasAppliedLongAgo() {
    final ReplicaFixture fixture = ReplicaFixture.ofThree(1);
    fixture.accept(B12, 1, 1, 0, "a");
    fixture.accept(B12, 1, 2, 1, "b");
    fixture.run();
    fixture.store.corrupt(1);
    fixture.replica.inbox().onFetchChosen(3, 1, 1);
    assertTrue(
        fixture.pass(3 * ReplicaFixture.RETRY_NS).contains("fetchChosen to=2 first=1 last=1"));
    fixture.learn(2, 1, B12, "a");
    fixture.run();
    fixture.replica.inbox().onFetchChosen(3, 1, 1);
    assertEquals(List.of("learn to=3 instance=1 ballot=1.2 'a'"), fixture.run());
  }

  @Test
  void shouldApplyInOrderWhenTheLeaderSaysWhatIsChosen() {
    final ReplicaFixture fixture = ReplicaFixture.ofThree(1);
    fixture.accept(B12, 1, 2, 0, "b");
    fixture.heartbeat(B12, 1, 2, 2);
    fixture.run();
    assertEquals(List.of("following 2 1.2"), fixture.events);
    fixture.accept(B12, 1, 1, 0, "a");
    fixture.run();
    assertEquals(List.of("following 2 1.2", "chosen 1 'a'", "chosen 2 'b'"), fixture.events);
  }

  @Test
  void shouldApplyNothingWhenItIsVotedForAndNotChosen() {
    final ReplicaFixture fixture = ReplicaFixture.ofThree(1);
    fixture.accept(B12, 1, 1, 0, "a");
    fixture.accept(B12, 1, 2, 1, "b");
    fixture.run();
    assertEquals(List.of("following 2 1.2", "chosen 1 'a'"), fixture.events);
    fixture.replica.inbox().onPrepare(3, Ballot.of(2, 3), 2, 0);
    fixture.pass(ReplicaFixture.TIMEOUT_NS);
    assertEquals(1, fixture.replica.status().appliedThrough());
  }

  @Test
  void shouldFetchAndNotApplyWhenItsVoteIsOfAnotherBallot() {
    final ReplicaFixture fixture = ReplicaFixture.ofThree(1);
    fixture.accept(B12, 1, 1, 0, "old");
    fixture.heartbeat(Ballot.of(2, 3), 1, 1, 1);
    final List<String> sent = fixture.pass(2 * ReplicaFixture.RETRY_NS);
    assertEquals(0, fixture.replica.status().appliedThrough());
    assertTrue(sent.contains("fetchChosen to=3 first=1 last=1"), sent::toString);
    fixture.learn(3, 1, Ballot.of(2, 3), "new");
    fixture.run();
    assertEquals("chosen 1 'new'", fixture.events.get(fixture.events.size() - 1));
  }

  @Test
  void shouldIgnoreALearnedValueWhenItIsNotTheNext() {
    final ReplicaFixture fixture = ReplicaFixture.ofThree(1);
    fixture.learn(2, 2, B12, "b");
    fixture.run();
    assertEquals(0, fixture.replica.status().chosenThrough());
    fixture.learn(2, 1, B12, "a");
    fixture.learn(2, 1, B12, "a");
    fixture.learn(2, 2, B12, "b");
    fixture.run();
    assertEquals(List.of("chosen 1 'a'", "chosen 2 'b'"), fixture.events);
  }

  @Test
  void shouldLearnAgainWhenTheStoreRefused() {
    final ReplicaFixture fixture = ReplicaFixture.ofThree(1);
    fixture.heartbeat(B12, 3, 2, 2);
    fixture.store.refuses(true);
    fixture.learn(2, 1, B12, "a");
    fixture.run();
    assertEquals(0, fixture.replica.status().chosenThrough());
    fixture.store.refuses(false);
    assertTrue(
        fixture.pass(3 * ReplicaFixture.RETRY_NS).contains("fetchChosen to=2 first=1 last=2"));
    fixture.learn(2, 1, B12, "a");
    fixture.run();
    assertEquals(1, fixture.replica.status().appliedThrough());
  }

  @Test
  void shouldAskAnotherWhenTheFirstStaysSilent() {
    final ReplicaFixture fixture = ReplicaFixture.ofThree(1);
    fixture.heartbeat(B12, 3, 2, 2);
    final List<String> sent = fixture.pass(30 * ReplicaFixture.RETRY_NS);
    assertTrue(sent.contains("fetchChosen to=2 first=1 last=2"), sent::toString);
    assertTrue(sent.contains("fetchChosen to=3 first=1 last=1"), sent::toString);
  }

  @Test
  void shouldSpareTheLeaderWhenMuchIsMissingAndAnotherMayHaveIt() {
    final ReplicaFixture fixture = ReplicaFixture.ofThree(1);
    fixture.heartbeat(B12, 3, 5_000, 5_000);
    final List<String> sent = fixture.pass(2 * ReplicaFixture.RETRY_NS);
    assertTrue(sent.contains("fetchChosen to=3 first=1 last=8"), sent::toString);
    assertFalse(sent.toString().contains("fetchChosen to=2"), sent::toString);
  }

  @Test
  void shouldNotAskForWhatHasArrivedWhenTheNextGapIsFurtherOn() {
    final ReplicaFixture fixture = ReplicaFixture.ofThree(1);
    fixture.accept(B12, 1, 2, 0, "v");
    fixture.heartbeat(B12, 1, 2, 2);
    assertTrue(
        fixture.pass(2 * ReplicaFixture.RETRY_NS).contains("fetchChosen to=2 first=1 last=1"));
    fixture.learn(2, 1, B12, "v");
    for (int i = 3; i <= 10; i++) {
      fixture.accept(B12, 1, i, 2, "v");
    }
    fixture.accept(B12, 1, 12, 12, "v");
    final List<String> sent = fixture.run();
    assertTrue(sent.contains("fetchChosen to=2 first=11 last=11"), sent::toString);
  }

  @Test
  void shouldNotFetchWhileTheLeadersStreamIsFillingTheGap() {
    final ReplicaFixture fixture = ReplicaFixture.ofThree(1);
    fixture.heartbeat(B12, 1, 20, 20);
    for (int i = 1; i <= 20; i++) {
      assertFalse(fixture.pass(ReplicaFixture.RETRY_NS - 1).toString().contains("fetchChosen"));
      fixture.accept(B12, 1, i, 0, "v");
    }
  }

  @Test
  void shouldNotFetchWhileASnapshotIsArriving() {
    final ReplicaFixture fixture = ReplicaFixture.ofThree(1);
    fixture.heartbeat(B12, 3, 2, 2);
    fixture.replica.prefix().suspendFetching(true);
    assertFalse(fixture.pass(10 * ReplicaFixture.RETRY_NS).toString().contains("fetchChosen"));
    fixture.replica.prefix().suspendFetching(false);
    assertEquals(List.of("fetchChosen to=2 first=1 last=2"), fixture.run());
  }

  @Test
  void shouldCancelALargeRequestWhenItChangesTheSource() {
    final ReplicaFixture fixture = ReplicaFixture.ofThree(1);
    fixture.heartbeat(B12, 501, 500, 500);
    fixture.pass(2 * ReplicaFixture.RETRY_NS);
    for (int i = 1; i <= 200; i++) {
      fixture.learn(3, i, B12, "v");
      fixture.run();
    }
    assertEquals(
        List.of("fetchChosen to=2 first=201 last=201"), fixture.pass(3 * ReplicaFixture.RETRY_NS));
    fixture.learn(2, 201, B12, "v");
    assertEquals(
        List.of("fetchChosen to=2 first=202 last=209", "fetchChosen to=3 first=202 last=202"),
        fixture.pass(7 * ReplicaFixture.RETRY_NS).subList(0, 2));
  }

  @Test
  void shouldKeepTheVoteWhenALearnedRecordIsOfALowerBallot() {
    final ReplicaFixture fixture = ReplicaFixture.ofThree(1);
    fixture.accept(Ballot.of(2, 3), 1, 1, 0, "a");
    fixture.learn(2, 1, B12, "a");
    fixture.run();
    fixture.replica.inbox().onFetchVotes(2, Ballot.of(3, 2), 1, 1);
    assertTrue(fixture.run().contains("votedValue to=2 ballot=3.2 instance=1 voted=2.3 'a'"));
  }

  @Test
  void shouldStopWhenALearnedValueContradictsItsVote() {
    final ReplicaFixture fixture = ReplicaFixture.ofThree(1);
    fixture.accept(B12, 1, 1, 0, "a");
    assertThrows(SafetyViolationException.class, () -> fixture.learn(3, 1, B12, "b"));
  }

  @Test
  void shouldApplyFromTheFirstInstanceWhenRestarted() {
    final ReplicaFixture fixture = ReplicaFixture.ofThree(1);
    for (int i = 1; i <= 20; i++) {
      fixture.accept(B12, 1, i, 0, "v" + i);
    }
    fixture.heartbeat(B12, 1, 20, 20);
    fixture.run();
    fixture.events.clear();
    fixture.restart();
    fixture.run();
    assertEquals("chosen 1 'v1'", fixture.events.get(0));
    assertEquals(fixture.events.size(), fixture.replica.status().appliedThrough());
    assertTrue(
        fixture.replica.status().appliedThrough() <= fixture.replica.status().chosenThrough());
  }
}
