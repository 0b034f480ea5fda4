package io.synod.paxos;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests the read index protocol on leaders and on other nodes. */
class ReadBarrierTest {
  private static final long B12 = Ballot.of(1, 2);

  private final ReplicaFixture fixture = ReplicaFixture.ofThree(1);

  @Test
  void shouldServeAReadWhenAHeartbeatThatWasSentLaterIsAnswered() {
    final long ballot = fixture.lead();
    fixture.accepted(2, ballot, 1);
    fixture.pass(ReplicaFixture.HEARTBEAT_NS);

    final long round = fixture.replica.reads().join();
    answer(2, ballot, 1, 1);
    fixture.run();
    assertTrue(
        fixture.replica.reads().readable() < round,
        "an earlier heartbeat must not confirm the read");

    answer(2, ballot, 1, 2);
    fixture.run();
    assertEquals(round, fixture.replica.reads().readable());
  }

  @Test
  void shouldSendAHeartbeatAtOnceWhenAReadWaitsAndAgainWhenItsAnswerIsLost() {
    final long ballot = fixture.lead();
    fixture.accepted(2, ballot, 1);
    fixture.run();

    fixture.replica.reads().join();
    assertEquals(1, heartbeats(fixture.run()));
    assertEquals(0, heartbeats(fixture.pass(ReplicaFixture.RETRY_NS - 1)));
    assertEquals(1, heartbeats(fixture.pass(1)));
  }

  @Test
  void shouldShareAConfirmationWhenReadsComeWhileOneIsUnderWay() {
    final long ballot = fixture.lead();
    fixture.accepted(2, ballot, 1);
    fixture.run();

    final long first = fixture.replica.reads().join();
    assertEquals(first, fixture.replica.reads().join());
    fixture.run();
    final long second = fixture.replica.reads().join();
    assertEquals(second, fixture.replica.reads().join());
    assertEquals(first + 1, second);
    assertEquals(0, heartbeats(fixture.run()));

    answer(3, ballot, 1, 1);
    assertEquals(1, heartbeats(fixture.run()));
    assertEquals(first, fixture.replica.reads().readable());
  }

  @Test
  void shouldWaitForWhatEarlierLeadersMayHaveAnsweredWhenItIsReproposed() {
    fixture.accept(B12, 1, 1, 0, "old");
    fixture.run();
    final long ballot = fixture.lead();
    assertTrue(fixture.replica.status().isLeader());

    final long round = fixture.replica.reads().join();
    fixture.run();
    answer(2, ballot, 0, 1);
    fixture.run();
    assertTrue(fixture.replica.reads().readable() < round, "the re-proposed value is not applied");

    answer(2, ballot, 2, 1);
    fixture.run();
    assertEquals(round, fixture.replica.reads().readable());
  }

  @Test
  void shouldNeedOneOfEachPhaseOneQuorumWhenQuorumsAreFlexible() {
    final Configuration five = Configuration.servers(1, 2, 3, 4, 5);
    assertEquals(2, new Quorums(5, 4, 2).confirming());
    final ReplicaFixture leader =
        ReplicaFixture.of(1, new Configuration(1, five.members(), new Quorums(5, 2, 4)));
    leader.replica.campaign();
    leader.run();
    final long ballot = leader.replica.status().ballot();
    leader.promise(2, ballot, 0, ReplicaFixture.none());
    leader.run();

    final long round = leader.replica.reads().join();
    leader.run();
    leader.replica.inbox().onAccepted(2, 1, ballot, 0, 0, 1);
    leader.replica.inbox().onAccepted(3, 1, ballot, 0, 0, 1);
    leader.run();
    assertTrue(
        leader.replica.reads().readable() < round, "the other two may have elected a leader");

    leader.replica.inbox().onAccepted(4, 1, ballot, 0, 0, 1);
    leader.run();
    assertEquals(round, leader.replica.reads().readable());
  }

  @Test
  void shouldAskTheLeaderWhenItFollowsAndReadOnceTheIndexIsApplied() {
    fixture.accept(B12, 1, 1, 0, "a");
    fixture.run();

    final long round = fixture.replica.reads().join();
    assertTrue(fixture.run().contains("requestReadIndex to=2 request=" + round));
    fixture.replica.inbox().onReadIndex(2, fixture.store.incarnation(), round, 1);
    fixture.run();
    assertTrue(fixture.replica.reads().readable() < round, "the index is not applied");

    fixture.heartbeat(B12, 1, 1, 1);
    fixture.run();
    fixture.run();
    assertEquals(round, fixture.replica.reads().readable());
  }

  /**
   * The read index includes re-proposed instances. If they are lost with the leader, the index
   * might never be applied.
   */
  @Test
  void shouldBeginAgainWhenTheLeaderThatGaveTheIndexIsDeposed() {
    final ReplicaFixture five = ReplicaFixture.of(1, Configuration.servers(1, 2, 3, 4, 5));
    five.accept(B12, 1, 1, 0, "old");
    five.accept(B12, 1, 2, 0, "old");
    five.replica.campaign();
    five.run();
    final long ballot = five.replica.status().ballot();
    five.promise(3, ballot, 0, ReplicaFixture.none());
    five.promise(4, ballot, 0, ReplicaFixture.none());
    five.run();
    final long round = five.replica.reads().join();
    five.run();
    five.replica.inbox().onAccepted(3, 1, ballot, 0, 0, 1);
    five.replica.inbox().onAccepted(4, 1, ballot, 0, 0, 1);
    five.run();
    assertTrue(five.replica.reads().readable() < round, "the re-proposed values are not applied");

    // The new leader was elected by acceptors that saw none of those values.
    final long later = Ballot.of(9, 5);
    five.accept(later, 1, 1, 0, "new");
    five.heartbeat(later, 1, 1, 1);
    final long request = round + 1;
    assertTrue(five.run().contains("requestReadIndex to=5 request=" + request));
    five.replica.inbox().onReadIndex(5, five.store.incarnation(), request, 1);
    five.run();
    assertTrue(five.replica.reads().readable() >= round);
  }

  @Test
  void shouldDropAnIndexThatAnEarlierIncarnationRequested() {
    fixture.restart();
    fixture.heartbeat(B12, 1, 0, 0);
    final long round = fixture.replica.reads().join();
    fixture.run();

    fixture.replica.inbox().onReadIndex(2, fixture.store.incarnation() - 1, round, 0);
    fixture.run();
    assertTrue(fixture.replica.reads().readable() < round);
  }

  @Test
  void shouldDropTheIndexOfAnotherRequest() {
    fixture.heartbeat(B12, 1, 0, 0);
    final long round = fixture.replica.reads().join();
    fixture.run();

    fixture.replica.inbox().onReadIndex(2, fixture.store.incarnation(), round - 1, 0);
    fixture.run();
    assertTrue(fixture.replica.reads().readable() < round);
  }

  @Test
  void shouldAnswerAnotherNodeOnceItsBallotIsConfirmed() {
    final long ballot = fixture.lead();
    fixture.accepted(2, ballot, 1);
    fixture.run();

    fixture.replica.inbox().onReadIndexRequest(3, 4, 7);
    assertFalse(fixture.run().stream().anyMatch(line -> line.startsWith("readIndex")));
    answer(2, ballot, 1, 1);
    assertTrue(fixture.run().contains("readIndex to=3 incarnation=4 request=7 index=1"));
  }

  private void answer(final int from, final long ballot, final long through, final long sequence) {
    fixture.replica.inbox().onAccepted(from, 1, ballot, through, 0, sequence);
  }

  private static long heartbeats(final List<String> sent) {
    return sent.stream().filter(line -> line.startsWith("heartbeat")).count();
  }
}
