package io.synod.paxos;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class AcceptorTest {
  private static final long B12 = Ballot.of(1, 2);

  @Test
  void shouldPromiseAsFaultyWhatItFoundCorrupt() {
    final ReplicaFixture fixture = ReplicaFixture.ofThree(1);
    fixture.accept(B12, 1, 1, 0, "a");
    fixture.accept(B12, 1, 2, 0, "b");
    fixture.store.corrupt(1);
    fixture.replica.inbox().onFetchVotes(3, Ballot.of(2, 3), 1, 2);
    fixture.run();
    fixture.replica.inbox().onPrepare(3, Ballot.of(2, 3), 1, 0);
    assertEquals(
        List.of("promise to=3 ballot=2.3 attempt=0 chosenThrough=0 page=0 pages=1 [1!1.2 2@1.2]"),
        fixture.run());
  }

  @Test
  void shouldNotPromiseAsChosenWhatItFoundCorrupt() {
    final ReplicaFixture fixture = ReplicaFixture.ofThree(1);
    fixture.accept(B12, 1, 1, 0, "a");
    fixture.accept(B12, 1, 2, 0, "b");
    fixture.store.corrupt(2);
    fixture.heartbeat(B12, 1, 2, 2);
    fixture.run();
    fixture.replica.inbox().onPrepare(3, Ballot.of(2, 3), 1, 0);
    assertEquals(
        List.of("promise to=3 ballot=2.3 attempt=0 chosenThrough=1 page=0 pages=1 [2!1.2]"),
        fixture.run());
  }

  @Test
  void shouldSendAllPagesOfOneAnswerWhenTheTransportRefusesBetweenThem() {
    final ReplicaFixture fixture = ReplicaFixture.ofThree(1);
    for (final int instance : new int[] {1, 2, 4, 6}) {
      fixture.accept(B12, 1, instance, 0, "a");
    }
    fixture.run();
    fixture.peers.rangesPerPage(2);
    fixture.replica.inbox().onPrepare(3, Ballot.of(2, 3), 1, 0);
    fixture.peers.remaining(1);
    assertEquals(
        List.of(
            "promise to=3 ballot=2.3 attempt=0 chosenThrough=0 page=0 pages=2 [1..2@1.2 4@1.2]"),
        fixture.run());
    fixture.store.corrupt(1);
    fixture.replica.inbox().onFetchVotes(3, Ballot.of(2, 3), 1, 1);
    fixture.run();
    fixture.peers.remaining(100);
    assertEquals(
        List.of("promise to=3 ballot=2.3 attempt=0 chosenThrough=0 page=1 pages=2 [6@1.2]"),
        fixture.run());
  }

  @Test
  void shouldAnswerAnAttemptOnceWhenThePrepareComesTwice() {
    final ReplicaFixture fixture = ReplicaFixture.ofThree(1);
    fixture.replica.inbox().onPrepare(3, Ballot.of(1, 3), 1, 0);
    fixture.run();
    fixture.replica.inbox().onPrepare(3, Ballot.of(1, 3), 1, 0);
    assertEquals(List.of(), fixture.run());
    fixture.replica.inbox().onPrepare(3, Ballot.of(1, 3), 1, 1);
    assertEquals(
        List.of("promise to=3 ballot=1.3 attempt=1 chosenThrough=0 page=0 pages=1 []"),
        fixture.run());
  }

  @Test
  void shouldPromiseOnlyWhenThePromiseIsDurable() {
    final ReplicaFixture fixture = ReplicaFixture.ofThreeSyncedLate(1);
    fixture.replica.inbox().onPrepare(3, Ballot.of(2, 3), 1, 0);
    assertEquals(List.of(), fixture.run());
    fixture.store.sync();
    assertEquals(
        List.of("promise to=3 ballot=2.3 attempt=0 chosenThrough=0 page=0 pages=1 []"),
        fixture.run());
  }

  @Test
  void shouldRejectAPrepareWhenItIsBelowThePromise() {
    final ReplicaFixture fixture = ReplicaFixture.ofThree(1);
    fixture.replica.inbox().onPrepare(3, Ballot.of(2, 3), 1, 0);
    fixture.run();
    fixture.replica.inbox().onPrepare(2, Ballot.of(2, 2), 1, 0);
    assertEquals(List.of("reject to=2 ballot=2.2 promised=2.3"), fixture.run());
  }

  @Test
  void shouldKeepItsPromiseWhenRestarted() {
    final ReplicaFixture fixture = ReplicaFixture.ofThree(1);
    fixture.replica.inbox().onPrepare(3, Ballot.of(2, 3), 1, 0);
    fixture.store.crash();
    fixture.restart();
    fixture.replica.inbox().onPrepare(2, Ballot.of(2, 2), 1, 0);
    assertEquals(List.of("reject to=2 ballot=2.2 promised=2.3"), fixture.run());
  }

  @Test
  void shouldPromiseOnlyTheHigherWhenItIsOvertakenBeforeItIsDurable() {
    final ReplicaFixture fixture = ReplicaFixture.ofThreeSyncedLate(1);
    fixture.replica.inbox().onPrepare(2, Ballot.of(2, 2), 1, 0);
    fixture.replica.inbox().onPrepare(3, Ballot.of(2, 3), 1, 0);
    fixture.store.sync();
    assertEquals(
        List.of("promise to=3 ballot=2.3 attempt=0 chosenThrough=0 page=0 pages=1 []"),
        fixture.run());
  }

  @Test
  void shouldNameEveryVoteAfterItsChosenPrefixWhenItPromises() {
    final ReplicaFixture fixture = ReplicaFixture.ofThree(1);
    for (int i = 1; i <= 4; i++) {
      fixture.accept(B12, 1, i, 0, "a");
    }
    fixture.accept(Ballot.of(2, 3), 5, 6, 0, "b");
    fixture.accept(Ballot.of(2, 3), 1, 2, 2, "a");
    fixture.run();
    fixture.replica.inbox().onPrepare(2, Ballot.of(3, 2), 1, 0);
    assertEquals(
        List.of(
            "promise to=2 ballot=3.2 attempt=0 chosenThrough=0 page=0 pages=1 [1@1.2 2@2.3 3..4@1.2 6@2.3]"),
        fixture.run());
  }

  @Test
  void shouldPromiseAgainWhenTheTransportRefused() {
    final ReplicaFixture fixture = ReplicaFixture.ofThree(1);
    fixture.peers.refuse("promise");
    fixture.replica.inbox().onPrepare(3, Ballot.of(2, 3), 1, 0);
    assertEquals(List.of(), fixture.run());
    fixture.peers.refuse();
    assertEquals(
        List.of("promise to=3 ballot=2.3 attempt=0 chosenThrough=0 page=0 pages=1 []"),
        fixture.run());
  }

  @Test
  void shouldIgnoreAPrepareWhenTheBallotIsNotItsSenders() {
    final ReplicaFixture fixture = ReplicaFixture.ofThree(1);
    fixture.replica.inbox().onPrepare(2, Ballot.of(2, 3), 1, 0);
    assertEquals(List.of(), fixture.run());
    assertEquals(Ballot.NONE, fixture.replica.status().ballot());
  }

  @Test
  void shouldIgnoreAPrepareWhenItIsNotAnAcceptor() {
    final Configuration configuration =
        new Configuration(
            1, List.of(Member.server(2), new Member(1, Set.of(Role.LEARNER))), Quorums.majority(1));
    final ReplicaFixture fixture = ReplicaFixture.of(1, configuration);
    fixture.replica.inbox().onPrepare(2, B12, 1, 0);
    assertEquals(List.of(), fixture.run());
  }
}
