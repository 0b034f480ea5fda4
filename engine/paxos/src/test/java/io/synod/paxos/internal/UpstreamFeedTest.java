package io.synod.paxos.internal;

import static io.synod.paxos.internal.ReplicaFixture.HEARTBEAT_NS;
import static io.synod.paxos.internal.ReplicaFixture.RETRY_NS;
import static io.synod.paxos.internal.ReplicaFixture.TIMEOUT_NS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

/** Node 1 leads three servers. Node 2 feeds the observer 4, which feeds the observer 5. */
class UpstreamFeedTest {
  private static final long BALLOT = Ballot.of(1, 1);
  private static final long FAR = 1L << 48;
  private static final Configuration SITES = cluster(observer(4, 2), observer(5, 4));

  @Test
  void shouldAskItsUpstreamOnceAndNobodyElse() {
    final ReplicaFixture node = ReplicaFixture.of(4, SITES);
    assertEquals(List.of("2 from 1"), requests(node.run()));

    for (int instance = 1; instance <= 20; instance++) {
      node.heartbeat(BALLOT, 1, instance, instance + 5);
      assertEquals(List.of(), node.pass(HEARTBEAT_NS));
      node.learn(2, instance, BALLOT, "v");
    }
    node.run();
    assertEquals(20, node.replica.appliedThrough());
  }

  @Test
  void shouldRepeatTheRequestOnceForAGapAndAgainAfterATimeout() {
    final ReplicaFixture node = ReplicaFixture.of(4, SITES);
    node.pass(RETRY_NS + 1);
    node.learn(2, 1, BALLOT, "a");
    node.learn(2, 3, BALLOT, "c");
    assertEquals(List.of("2 from 2"), requests(node.run()));

    node.learn(2, 4, BALLOT, "d");
    assertEquals(List.of(), node.pass(TIMEOUT_NS - 1));
    node.learn(2, 5, BALLOT, "e");
    assertEquals(List.of("2 from 2"), requests(node.pass(1)));
  }

  @Test
  void shouldFetchElsewhereWhileItsUpstreamIsSilentAndThenReturn() {
    final ReplicaFixture node = ReplicaFixture.of(4, SITES);
    node.pass(10 * TIMEOUT_NS);
    assertFalse(node.replica.isUpstreamDown(), "nothing was expected");
    assertTrue(node.replica.leaderSilenceNs() >= 10 * TIMEOUT_NS);

    node.heartbeat(BALLOT, 1, 1, 1);
    assertEquals(0, node.replica.leaderSilenceNs());
    assertFalse(node.pass(8 * TIMEOUT_NS).contains("fetchChosen 1 1 1"), "it may be starting");
    assertTrue(node.pass(RETRY_NS + 1).contains("fetchChosen 1 1 1"));
    assertTrue(node.replica.isUpstreamDown());
    node.learn(1, 1, BALLOT, "a");
    assertEquals(List.of("2 from 2"), requests(node.pass(TIMEOUT_NS)));
    node.heartbeat(BALLOT, 1, 2, 2);
    assertTrue(node.pass(RETRY_NS + 1).contains("fetchChosen 1 2 2"), "it waits no second time");

    node.learn(2, 2, BALLOT, "b");
    node.heartbeat(BALLOT, 1, 3, 3);
    assertEquals(List.of(), node.pass(TIMEOUT_NS - 1));
    assertFalse(node.replica.isUpstreamDown());
    node.pass(TIMEOUT_NS + 2);
    assertTrue(node.replica.isUpstreamDown());
  }

  @Test
  void shouldWaitForASnapshotAndThenAskForTheValuesAfterIt() {
    final ReplicaFixture node = ReplicaFixture.of(4, SITES);
    node.run();
    node.heartbeat(BALLOT, 1, 90, 90);
    node.replica.suspendFetching(true);
    assertEquals(List.of(), node.pass(5 * TIMEOUT_NS));

    node.replica.installed(80, null);
    node.replica.suspendFetching(false);
    assertEquals(List.of("2 from 81"), requests(node.pass(TIMEOUT_NS - 1)));
    assertFalse(node.replica.isUpstreamDown());
  }

  @Test
  void shouldServeAReadOnceTheUpstreamHasDeliveredTheLeadersReadIndex() {
    final ReplicaFixture node = ReplicaFixture.of(4, SITES);
    node.heartbeat(BALLOT, 1, 0, 0);
    final long round = node.replica.joinRead();
    assertTrue(node.run().contains("requestReadIndex 1 " + round));
    node.replica.onReadIndex(1, node.store.incarnation(), round, 1);
    node.run();
    assertEquals(0, node.replica.readableRound());

    node.learn(2, 1, BALLOT, "a");
    node.run();
    assertEquals(round, node.replica.readableRound());
  }

  @Test
  void shouldSendEachValueToItsDownstreamOnceItIsChosenAndNotBefore() {
    final ReplicaFixture node = ReplicaFixture.of(2, SITES);
    node.replica.onFetchChosen(4, 1, FAR);
    node.replica.onFetchChosen(5, 1, FAR);
    node.accept(BALLOT, 1, 1, 0, "a");
    assertEquals(List.of(), learns(node.run()));

    node.accept(BALLOT, 1, 2, 1, "b");
    assertEquals(List.of("4:1"), learns(node.run()));
    node.heartbeat(BALLOT, 1, 2, 2);
    assertEquals(List.of("4:2"), learns(node.run()));
  }

  @Test
  void shouldTryADeadDownstreamOnlyOncePerRetryInterval() {
    final ReplicaFixture node = ReplicaFixture.of(2, SITES);
    node.replica.onFetchChosen(4, 1, FAR);
    node.peers.refuse("learn");
    node.accept(BALLOT, 1, 1, 1, "a");
    node.pass(10 * RETRY_NS);
    assertEquals(10, node.replica.counts().of(ReplicaCounter.REPLICA_BACK_PRESSURE));

    node.peers.refuse();
    assertEquals(List.of("4:1"), learns(node.pass(RETRY_NS)));
  }

  @Test
  void shouldAnnounceToTheUpstreamButNotToTheMembersThatAreFed() {
    final ReplicaFixture node = ReplicaFixture.of(1, SITES);
    final long ballot = node.lead();
    node.accepted(3, ballot, 1);

    assertEquals(
        List.of("announce 2 1.1 1 1 1"),
        node.run().stream().filter(line -> line.startsWith("announce")).toList());
  }

  @Test
  void shouldDeliverTheChangeThatPromotesItsDownstreamAndThenStop() {
    final Configuration promoted = promotion(3);
    final ReplicaFixture node = ReplicaFixture.of(4, SITES);
    node.replica.onFetchChosen(5, 1, FAR);
    node.learn(2, 1, BALLOT, "a");
    node.run();

    node.learn(2, 2, BALLOT, "b");
    learn(node, 2, promoted);
    assertEquals(List.of("5:2", "5:3"), learns(node.run()));
    node.learn(5, 4, Ballot.of(2, 1, 5), "c");
    assertEquals(List.of(), learns(node.run()));
  }

  @Test
  void shouldCampaignAsTheSuccessorOnceItsUpstreamHasDeliveredTheChange() {
    final ReplicaFixture node = ReplicaFixture.of(4, SITES);
    node.heartbeat(BALLOT, 1, 0, 1);
    node.replica.onResign(1, BALLOT, 1, 1, 4);
    node.run();

    learn(node, 2, promotion(1));
    final List<String> sent = node.pass(TIMEOUT_NS / 2);
    assertTrue(sent.stream().anyMatch(line -> line.startsWith("prepare 5")), sent::toString);
    assertEquals(List.of(), requests(sent));
  }

  @Test
  void shouldStillRequestAcceptsWhileItVotesInAnEarlierConfiguration() {
    final Configuration three = Configuration.servers(1, 2, 3);
    final ReplicaFixture node = ReplicaFixture.of(3, three);
    final List<Member> next = List.of(three.member(1), three.member(2), observer(3, 2).withSlot(2));
    node.replica.onConfiguration(1, three.next(1, next, Quorums.majority(2), three.terms(), 0));

    node.heartbeat(BALLOT, 1, 0, 1);
    assertTrue(node.pass(RETRY_NS + 1).contains("resend 1 1.1 1 1"));
  }

  @Test
  void shouldRejectUpstreamsThatFormACycle() {
    final IllegalArgumentException e =
        assertThrows(IllegalArgumentException.class, () -> cluster(observer(4, 5), observer(5, 4)));
    assertTrue(e.getMessage().contains("form a cycle"), e.getMessage());
  }

  private static Member observer(final int id, final int upstream) {
    return new Member(id, Set.of(Role.LEARNER)).withUpstream(upstream);
  }

  private static Configuration cluster(final Member... observers) {
    final List<Member> members = new ArrayList<>(Configuration.servers(1, 2, 3).members());
    members.addAll(List.of(observers));
    return new Configuration(1, members, Quorums.majority(3));
  }

  private static Configuration promotion(final long instance) {
    final List<Member> members =
        List.of(Member.server(4).withSlot(3), Member.server(5).withSlot(4));
    return SITES.next(instance, members, Quorums.majority(2), SITES.terms(), 0);
  }

  private static void learn(final ReplicaFixture node, final int from, final Configuration change) {
    final byte[] value = ConfigurationCodec.encode(change);
    node.replica.onLearn(from, change.instance(), BALLOT, new UnsafeBuffer(value), 0, value.length);
  }

  /** Returns the receiver and the first instance of each request for chosen values. */
  private static List<String> requests(final List<String> sent) {
    return fields(sent, "fetchChosen", " from ");
  }

  /** Returns the receiver and the instance of each chosen value. */
  private static List<String> learns(final List<String> sent) {
    return fields(sent, "learn", ":");
  }

  private static List<String> fields(
      final List<String> sent, final String name, final String glue) {
    return sent.stream()
        .map(line -> line.split(" "))
        .filter(words -> words[0].equals(name))
        .map(words -> words[1] + glue + words[2])
        .toList();
  }
}
