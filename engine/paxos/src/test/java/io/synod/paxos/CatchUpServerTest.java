package io.synod.paxos;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import org.junit.jupiter.api.Test;

class CatchUpServerTest {
  private static final long B12 = Ballot.of(1, 2);

  @Test
  void shouldServeTheFirstRequestWhenItBeginsAtTheFirstInstance() {
    final ReplicaFixture fixture = ReplicaFixture.ofThree(1);
    fixture.accept(B12, 1, 1, 0, "a");
    fixture.heartbeat(B12, 1, 1, 1);
    fixture.run();
    fixture.replica.inbox().onFetchChosen(3, 1, 1);
    assertEquals(List.of("learn to=3 instance=1 ballot=1.2 'a'"), fixture.run());
  }

  @Test
  void shouldComeToAnEndWhenMoreVotesAreAskedForThanThereAre() {
    final ReplicaFixture fixture = ReplicaFixture.ofThree(1);
    fixture.accept(B12, 1, 1, 0, "a");
    fixture.run();
    fixture.replica.inbox().onFetchVotes(3, Ballot.of(2, 3), 1, Long.MAX_VALUE);
    fixture.run();
    assertEquals(0, fixture.replica.doWork(fixture.nowNs));
  }

  @Test
  void shouldServeOnlyWhatItKnowsAsChosenWhenMoreIsAskedFor() {
    final ReplicaFixture fixture = ReplicaFixture.ofThree(1);
    fixture.accept(B12, 1, 1, 0, "a");
    fixture.accept(B12, 1, 2, 1, "b");
    fixture.run();
    fixture.replica.inbox().onFetchChosen(3, 1, 9);
    assertEquals(List.of("learn to=3 instance=1 ballot=1.2 'a'"), fixture.run());
  }

  @Test
  void shouldServeTheRestWhenTheTransportRefused() {
    final ReplicaFixture fixture = ofChosen(40);
    fixture.peers.remaining(3);
    fixture.replica.inbox().onFetchChosen(3, 1, 40);
    assertEquals(3, fixture.run().size());
    fixture.peers.remaining(Integer.MAX_VALUE);
    final List<String> sent = fixture.run();
    assertEquals(37, sent.size());
    assertEquals("learn to=3 instance=4 ballot=1.2 'v4'", sent.get(0));
  }

  @Test
  void shouldServeALittleInEachCycleWhenMuchIsAskedFor() {
    final ReplicaFixture fixture = ofChosen(100);
    fixture.replica.inbox().onFetchChosen(3, 1, 100);
    fixture.replica.doWork(fixture.nowNs);
    assertEquals(32, fixture.peers.take().size());
  }

  @Test
  void shouldServeFewerInEachCycleWhenTheyAreLong() {
    final ReplicaFixture fixture = ReplicaFixture.ofThree(1);
    for (int i = 1; i <= 10; i++) {
      fixture.accept(B12, 1, i, i - 1, "v".repeat(30_000));
    }
    fixture.heartbeat(B12, 1, 10, 10);
    fixture.run();
    fixture.replica.inbox().onFetchChosen(3, 1, 10);
    fixture.replica.doWork(fixture.nowNs);
    assertEquals(3, fixture.peers.take().size());
    assertEquals(7, fixture.run().size());
  }

  @Test
  void shouldContinueWhenARequestProlongsTheLast() {
    final ReplicaFixture fixture = ofChosen(60);
    fixture.replica.inbox().onFetchChosen(3, 1, 40);
    fixture.replica.doWork(fixture.nowNs);
    fixture.replica.inbox().onFetchChosen(3, 41, 60);
    assertEquals(60, fixture.run().size());
  }

  @Test
  void shouldRestartWhenARequestGoesBack() {
    final ReplicaFixture fixture = ofChosen(40);
    fixture.replica.inbox().onFetchChosen(3, 1, 40);
    fixture.run();
    fixture.replica.inbox().onFetchChosen(3, 39, 40);
    assertEquals(
        List.of(
            "learn to=3 instance=39 ballot=1.2 'v39'", "learn to=3 instance=40 ballot=1.2 'v40'"),
        fixture.run());
  }

  @Test
  void shouldNameTheBallotOfItsVoteWhenACandidateAsks() {
    final ReplicaFixture fixture = ReplicaFixture.ofThree(1);
    fixture.accept(B12, 1, 1, 0, "a");
    fixture.accept(B12, 1, 3, 0, "c");
    fixture.run();
    fixture.replica.inbox().onFetchVotes(3, Ballot.of(2, 3), 1, 3);
    assertEquals(
        List.of(
            "votedValue to=3 ballot=2.3 instance=1 voted=1.2 'a'",
            "votedValue to=3 ballot=2.3 instance=3 voted=1.2 'c'"),
        fixture.run());
  }

  @Test
  void shouldSendAcceptsAgainWhenTheFollowerAsks() {
    final ReplicaFixture fixture = ReplicaFixture.ofThree(1);
    fixture.lead();
    fixture.propose("a");
    fixture.run();
    fixture.replica.inbox().onResend(3, Ballot.of(1, 1), 1, 2);
    assertEquals(
        List.of(
            "retransmitAccept to=3 ballot=1.1 base=1 instance=1 chosenThrough=0 ''",
            "retransmitAccept to=3 ballot=1.1 base=1 instance=2 chosenThrough=0 'a'"),
        fixture.run());
  }

  @Test
  void shouldSendNoAcceptAgainWhenItDoesNotLeadThatBallot() {
    final ReplicaFixture fixture = ReplicaFixture.ofThree(1);
    fixture.lead();
    fixture.replica.inbox().onResend(3, Ballot.of(9, 1), 1, 1);
    assertEquals(List.of(), fixture.run());
    fixture.replica.inbox().onResend(3, Ballot.of(1, 1), 1, 1);
    fixture.replica.inbox().onReject(3, Ballot.of(1, 1), Ballot.of(5, 3));
    assertEquals(List.of(), fixture.run());
  }

  private static ReplicaFixture ofChosen(final int count) {
    final ReplicaFixture fixture = ReplicaFixture.ofThree(1);
    for (int i = 1; i <= count; i++) {
      fixture.accept(B12, 1, i, 0, "v" + i);
    }
    fixture.heartbeat(B12, 1, count, count);
    fixture.run();
    return fixture;
  }
}
