package io.synod.simulator.internal.run;

import static io.synod.simulator.internal.plan.SimulationPlan.MILLISECOND;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.api.ReadConsistency;
import io.synod.paxos.Configuration;
import io.synod.paxos.Member;
import io.synod.paxos.Quorums;
import io.synod.paxos.Replica;
import io.synod.paxos.Role;
import io.synod.server.internal.replica.membership.ChangeRequest;
import io.synod.server.internal.replica.membership.Edit;
import io.synod.simulator.internal.check.Scan;
import io.synod.simulator.internal.client.ClientNetwork;
import io.synod.simulator.internal.client.ScanningClient;
import io.synod.simulator.internal.client.SimulatedClient;
import io.synod.simulator.internal.cluster.Message;
import io.synod.simulator.internal.cluster.SimulatedCluster;
import io.synod.simulator.internal.cluster.SimulatedNode;
import io.synod.simulator.internal.node.GroupProcess;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Sends hanging queries to several nodes. Each of them has a new client and other bytes. */
class QuorumReserveTest {
  private static final long SECOND = 1000 * MILLISECOND;
  private static final long HOUR = 3_600 * SECOND;
  private static final Configuration THREE = Configuration.servers(1, 2, 3);
  private static final Configuration FIVE = Configuration.servers(1, 2, 3, 4, 5);
  private static final Configuration THREE_AND_OBSERVER = withObservers(1, 2, 3, 4);

  private SimulationRun run;
  private SimulatedCluster cluster;
  private SimulatedClient client;

  /** The nodes that answer queries. The first one is the leader. */
  private final List<SimulatedNode> nodes = new ArrayList<>();

  private int scans;

  @ParameterizedTest
  @CsvSource({"0, 200", "0, 8000", "1, 200", "2, 200", "2, 8000"})
  void shouldLoseOnlyOneOfThreeVoters(final int first, final long intervalMs) {
    start(THREE);
    Collections.rotate(nodes, -first);

    hangInTurn(nodes, intervalMs * MILLISECOND);

    commit();
  }

  @ParameterizedTest
  @CsvSource({"3, 0", "3, 1", "3, 50", "5, 0", "5, 50"})
  void shouldKeepAQuorumIfAllVotersGetAHangingQueryAtOnce(final int voters, final long intervalMs) {
    start(voters == 3 ? THREE : FIVE);
    nodes.forEach(this::assertAnswers);

    hangInTurn(nodes, intervalMs * MILLISECOND);

    commit();
  }

  /** Scans of 150 ms make the leader rest, and the rest ends while another voter is free too. */
  @ParameterizedTest
  @ValueSource(ints = {150, 300, 350, 400, 600})
  void shouldKeepAQuorumIfAHangingQueryWaitsForARest(final int scanMs) {
    start(THREE);
    final SimulatedNode leader = nodes.get(0);
    final ScanningClient first = scan(leader, 2 * SECOND);
    cluster.runFor(300 * MILLISECOND);
    final ScanningClient second = scan(leader, 150 * MILLISECOND);
    final ScanningClient third = scan(nodes.get(2), scanMs * MILLISECOND);
    cluster.runFor(300 * MILLISECOND);
    scan(nodes.get(1), HOUR);
    cluster.runFor(1450 * MILLISECOND);
    first.close();
    second.close();
    cluster.runFor(200 * MILLISECOND);
    scan(leader, HOUR);
    cluster.runFor(200 * MILLISECOND);
    third.close();
    cluster.runFor(9 * SECOND);

    commit();
  }

  @Test
  void shouldKeepAQuorumIfAHealthyVoterRestartsDuringAHang() {
    start(THREE);
    hangInTurn(nodes.subList(1, 2), SECOND);
    final SimulatedNode restarted = nodes.get(2);
    cluster.crash(restarted.id());
    scan(restarted, HOUR);
    cluster.start(restarted.id());
    cluster.runFor(7 * SECOND);

    commit();
  }

  @ParameterizedTest
  @ValueSource(ints = {200, 275, 350})
  void shouldKeepAQuorumIfAVoterStallsAfterAskingForThePermit(final int stallMs) {
    start(THREE);
    final AtomicBoolean hasAsked = new AtomicBoolean();
    cluster
        .network()
        .filter(
            (from, to, message) -> {
              hasAsked.compareAndSet(false, message instanceof Message.QueryPermit);
              return true;
            });
    scan(nodes.get(1), HOUR);
    assertTrue(cluster.runUntil(hasAsked::get, SECOND));
    nodes.get(1).spend(stallMs * MILLISECOND);

    hangInTurn(nodes.subList(2, 3), SECOND);

    commit();
  }

  @Test
  void shouldAnswerQueriesBesideAVoterThatHearsNothing() {
    start(THREE);
    final SimulatedNode deaf = nodes.get(2);
    cluster.network().filter((from, to, message) -> to != deaf.id());
    assertAnswers(deaf);

    assertAnswers(nodes.get(0));
  }

  @Test
  void shouldAnswerQueriesUntilTwoOfFiveVotersHang() {
    start(FIVE);
    hangInTurn(nodes.subList(0, 1), SECOND);
    assertAnswers(nodes.get(4));

    hangInTurn(nodes.subList(1, 5), SECOND);

    commit();
  }

  @Test
  void shouldKeepTheLargerOfTheTwoQuorums() {
    start(new Configuration(1, FIVE.members(), new Quorums(5, 4, 2)));

    hangInTurn(nodes, SECOND);

    commit();
  }

  @Test
  void shouldKeepTheLastNodeThatMayLead() {
    final List<Member> members = new ArrayList<>(FIVE.members());
    members.replaceAll(each -> each.id() > 2 ? each.withRoles(Set.of(Role.ACCEPTOR)) : each);
    start(new Configuration(1, members, Quorums.majority(5)));

    hangInTurn(nodes, SECOND);

    commit();
  }

  @Test
  void shouldNeitherHoldAnObserverNorWaitForOne() {
    start(withObservers(1, 2, 3, 4, 5));

    hangInTurn(List.of(cluster.node(4)), SECOND);
    assertAnswers(nodes.get(0));
    hangInTurn(nodes.subList(0, 1), SECOND);
    assertAnswers(cluster.node(5));
  }

  @Test
  void shouldKeepAQuorumIfTwoNodesHaveOnlyHeardOfTheDrainBeforeAPromotion() {
    start(THREE_AND_OBSERVER);
    final List<SimulatedNode> late = List.of(cluster.node(4), nodes.get(1));
    assertAnswers(nodes.get(1));
    promoteUnnoticedBy(late, Message.MemberProbe.class);

    late.forEach(node -> scan(node, HOUR));

    healAndCommit();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void shouldKeepAQuorumIfAVoterMissesAPromotion(final boolean hadConsents) {
    start(THREE_AND_OBSERVER);
    final SimulatedNode promoted = cluster.node(4);
    if (hadConsents) {
      changeAndWait(new Edit.Promote(promoted.id()));
      assertAnswers(promoted);
      changeAndWait(new Edit.Demote(promoted.id()));
    }
    assertAnswers(nodes.get(1));
    promoteUnnoticedBy(nodes.subList(1, 2), Message.QueryPermit.class);
    cluster.runFor(20 * MILLISECOND);

    scan(promoted, HOUR);
    cluster.runFor(20 * MILLISECOND);
    scan(nodes.get(1), HOUR);

    healAndCommit();
  }

  @Test
  void shouldKeepAQuorumIfAVoterKnowsAPromotionLongBeforeItAppliesIt() {
    start(THREE_AND_OBSERVER);
    promoteUnnoticedBy(nodes.subList(1, 2), Message.LatestConfiguration.class);
    cluster.runFor(20 * MILLISECOND);

    scan(cluster.node(4), HOUR);
    cluster.runFor(400 * MILLISECOND);
    scan(nodes.get(1), HOUR);
    cluster.runFor(400 * MILLISECOND);

    healAndCommit();
  }

  @Test
  void shouldRememberANodeThatHungAndFailedBeforeItsPromotionWasApplied() {
    start(THREE_AND_OBSERVER);
    final SimulatedNode late = nodes.get(1);
    promoteUnnoticedBy(List.of(late), Message.LatestConfiguration.class, Message.SlowQuery.class);
    cluster.runFor(20 * MILLISECOND);
    hangAndKill(cluster.node(4));
    cluster.runFor(2 * SECOND);

    scan(late, HOUR);

    healAndCommit();
  }

  /** The observer does not wait for a change for as long as the leader's query takes to fail. */
  @Test
  void shouldKeepAQuorumIfTheLeaderGetsAHangingQueryDuringAPromotion() {
    start(THREE_AND_OBSERVER);

    hangLeaderAfterProposing(new Edit.Promote(4));
    hangInTurn(List.of(cluster.node(4)), 3 * SECOND);

    commit();
  }

  @Test
  void shouldKeepAQuorumIfTheLeaderGetsAHangingQueryDuringADemotion() {
    start(FIVE);
    hangInTurn(nodes.subList(1, 2), SECOND);

    hangLeaderAfterProposing(new Edit.Demote(nodes.get(2).id()));
    cluster.runFor(10 * SECOND);

    commit();
  }

  @Test
  void shouldKeepAQuorumIfAVoterJoinsAfterAHang() {
    start(THREE);
    hangInTurn(nodes.subList(1, 2), SECOND);
    changeAndWait(new Edit.Add("node4:9000", false));
    final SimulatedNode joined = join(4);
    changeAndWait(new Edit.Promote(joined.id()));

    final ScanningClient culprit = scan(joined, HOUR);
    cluster.runFor(7 * SECOND);

    commit();
    assertTrue(culprit.answers() > 0, "a rejection");
  }

  /** The node has announced the query to nobody, and the simulator must accept its rejection. */
  @Test
  void shouldKeepTheQuarantineOfASingleNodeThatGetsAPeer() {
    start(Configuration.servers(1));
    final ClientNetwork network = run.clients().network();
    final Scan overdue = new Scan(8 * SECOND, false);
    final ScanningClient first = new ScanningClient(network, 1, overdue, ReadConsistency.STALE, 1);
    cluster.runFor(SECOND);
    first.close();
    cluster.runFor(8 * SECOND);
    change(new Edit.Add("node2:9000", false));
    assertTrue(cluster.runUntil(() -> configurationOf(nodes.get(0)) == 2, SECOND));

    final ScanningClient retry = new ScanningClient(network, 1, overdue, ReadConsistency.STALE, 1);
    cluster.runFor(SECOND);

    assertEquals(1, retry.answers(), "a rejection");
  }

  /** The restarted voter must not presume the consent of a busy voter that has refused it. */
  @ParameterizedTest
  @ValueSource(ints = {0, 350})
  void shouldKeepAQuorumIfAHealthyVoterRestartsAfterTheHungOneWasKilled(final int stallMs) {
    start(THREE);
    hangAndKill(nodes.get(1));
    final SimulatedNode restarted = nodes.get(2);
    cluster.crash(restarted.id());
    cluster.start(restarted.id());
    GroupProcess.of(restarted).watchdog().fillHeapIn(HOUR);
    final ScanningClient reader = scan(restarted, MILLISECOND);
    cluster.runFor(4 * SECOND);
    reader.close();

    nodes.get(0).spend((stallMs + 50) * MILLISECOND);
    cluster.runFor(stallMs * MILLISECOND);
    hangInTurn(List.of(restarted), SECOND);

    commit();
  }

  @Test
  void shouldHoldQueriesUntilTheReplacementOfAHungVoterVotes() {
    start(THREE);
    final Edit replacement = new Edit.Replace(hangAndKill(nodes.get(1)), "node4:9000");
    changeAndWait(replacement);
    final ScanningClient culprit = scan(nodes.get(2), HOUR);
    cluster.runFor(7 * SECOND);
    culprit.close();
    commit();

    join(4);
    changeAndWait(replacement);

    assertAnswers(nodes.get(0));
  }

  @Test
  void shouldForgetAHungVoterWhoseReplacementWasAbandoned() {
    start(THREE);
    changeAndWait(new Edit.Replace(hangAndKill(nodes.get(1)), "node4:9000"));
    changeAndWait(new Edit.Add("node5:9000", false));
    changeAndWait(new Edit.Promote(join(5).id()));

    cluster.crash(nodes.get(2).id());
    cluster.runFor(3 * SECOND);

    assertAnswers(nodes.get(0));
  }

  @Test
  void shouldNotTakeAProbeDuringATransferForTheSignOfAChange() {
    start(THREE_AND_OBSERVER);
    final SimulatedNode leader = nodes.get(0);
    final int successor = nodes.get(1).id();
    cluster.network().filter((from, to, message) -> to != successor);
    commit();
    cluster.act(leader, () -> leader.replica().transferLeadership(successor));
    assertFalse(GroupProcess.of(leader).group().listMembers().isDone());
    cluster.runFor(20 * MILLISECOND);

    final ScanningClient reader = scan(cluster.node(4), MILLISECOND / 10);
    cluster.runFor(20 * MILLISECOND);

    assertTrue(leader.replica().status().isTransferringLeadership());
    assertTrue(reader.answers() > 0);
  }

  @Test
  void shouldNotWaitForADemotedNodeThatAskedForThePermitLate() {
    start(THREE_AND_OBSERVER);
    final SimulatedNode demoted = cluster.node(4);
    changeAndWait(new Edit.Promote(demoted.id()));
    cluster.network().filter((from, to, message) -> to != demoted.id());
    changeAndWait(new Edit.Demote(demoted.id()));
    assertAnswers(demoted);
    cluster.network().filter((from, to, message) -> true);
    cluster.runFor(2 * SECOND);

    hangInTurn(List.of(demoted), SECOND);

    assertAnswers(nodes.get(0));
  }

  @Test
  void shouldLetAnObserverGoOnAfterAChangeThatWasNeverChosen() {
    start(THREE_AND_OBSERVER);
    final SimulatedNode leader = nodes.get(0);
    change(new Edit.Promote(4));
    assertTrue(cluster.runUntil(() -> leader.replica().status().isDrainingForChange(), SECOND));
    cluster.network().filter((from, to, message) -> to != leader.id());
    cluster.runFor(20 * MILLISECOND);
    cluster.crash(leader.id());

    assertAnswers(cluster.node(4));
    assertEquals(1, configurationOf(cluster.node(4)));
  }

  /** The hanging queries wait for a harmless scan, and must not start together after it. */
  @ParameterizedTest
  @ValueSource(ints = {0, 1, 2})
  void shouldResumeInTurn(final int scanned) {
    start(THREE);
    final ScanningClient scanner = scan(nodes.get(scanned), 2 * SECOND);
    cluster.runFor(300 * MILLISECOND);
    scanner.close();

    hangInTurn(nodes, 300 * MILLISECOND);

    commit();
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2})
  void shouldResumeInTurnAfterARestart(final int restarted) {
    start(THREE);
    cluster.start(hangAndKill(nodes.get(restarted)));
    cluster.runFor(10 * SECOND);
    GroupProcess.of(nodes.get(restarted)).watchdog().fillHeapIn(HOUR);
    final ScanningClient scanner = scan(nodes.get(0), 3 * SECOND);
    cluster.runFor(300 * MILLISECOND);
    scanner.close();

    hangInTurn(nodes.subList(1, 3), SECOND);

    commit();
  }

  @ParameterizedTest
  @CsvSource({"0, 0", "1, 1", "0, 1", "0, 2", "1, 2"})
  void shouldGiveEveryNodeItsTurnsDuringSeriesOfScans(final int first, final int second) {
    start(THREE);
    scan(nodes.get(first), 150 * MILLISECOND);
    cluster.runFor(300 * MILLISECOND);
    scan(nodes.get(second), 150 * MILLISECOND);
    cluster.runFor(2 * SECOND);

    nodes.forEach(this::assertAnswers);
  }

  @Test
  void shouldRejectOtherQueriesUntilTheHungNodeIsBack() {
    start(THREE);
    final int hung = hangAndKill(nodes.get(1));
    cluster.runFor(70 * SECOND);
    final ScanningClient early = scan(nodes.get(0), MILLISECOND);
    cluster.runFor(SECOND);
    assertEquals(1, early.answers(), "a rejection");

    cluster.start(hung);
    cluster.runFor(SECOND);

    assertAnswers(nodes.get(0));
  }

  @Test
  void shouldHoldQueriesWhileTheRestartedNodeRecoversItsVotes() {
    start(THREE);
    final int hung = hangAndKill(nodes.get(1));
    cluster.network().filter((from, to, message) -> to != hung || from != nodes.get(0).id());
    cluster.start(hung);
    cluster.runFor(2 * SECOND);
    assertTrue(cluster.node(hung).replica().status().isRecoveringVotes());

    hangInTurn(nodes.subList(2, 3), SECOND);

    commit();
  }

  /** Returns a configuration in which only the nodes 1 to 3 vote. */
  private static Configuration withObservers(final int... ids) {
    final List<Member> members = new ArrayList<>(Configuration.servers(ids).members());
    members.replaceAll(each -> each.id() > 3 ? each.withRoles(Set.of(Role.LEARNER)) : each);
    return new Configuration(1, members, Quorums.majority(3));
  }

  private static int configurationOf(final SimulatedNode node) {
    return node.replica().status().configuration().number();
  }

  private void change(final Edit edit) {
    final SimulatedNode leader = cluster.leader();
    final ChangeRequest request = new ChangeRequest(configurationOf(leader), 0, 0, List.of(edit));
    assertFalse(GroupProcess.of(leader).group().changeMembership(request).isDone());
  }

  private void changeAndWait(final Edit edit) {
    final int number = configurationOf(cluster.leader());
    change(edit);
    cluster.runFor(3 * SECOND);
    assertEquals(number + 1, configurationOf(cluster.leader()));
  }

  /** Promotes node 4, while the late nodes receive only the given types of message. */
  private void promoteUnnoticedBy(final List<SimulatedNode> late, final Class<?>... received) {
    final int number = configurationOf(nodes.get(0));
    cluster
        .network()
        .filter(
            (from, to, message) ->
                !late.contains(cluster.node(to))
                    || Stream.of(received).anyMatch(type -> type.isInstance(message)));
    change(new Edit.Promote(4));
    assertTrue(cluster.runUntil(() -> configurationOf(nodes.get(0)) > number, 3 * SECOND));
    late.forEach(node -> assertEquals(number, configurationOf(node)));
  }

  /** Delays the votes for a change, as a disk would, until the leader has received the query. */
  private void hangLeaderAfterProposing(final Edit edit) {
    final SimulatedNode leader = nodes.get(0);
    assertAnswers(leader);
    cluster.runFor(100 * MILLISECOND);
    final Replica replica = leader.replica();
    final BooleanSupplier isProposed =
        () -> replica.status().isDrainingForChange() && !replica.mayProposeChange();
    change(edit);
    assertTrue(cluster.runUntil(replica::mayProposeChange, SECOND));
    assertTrue(cluster.runUntil(isProposed, SECOND));
    cluster.network().filter((from, to, message) -> !(message instanceof Message.Accepted));
    scan(leader, HOUR);
    cluster.runFor(3 * MILLISECOND);
    cluster.network().filter((from, to, message) -> true);
    cluster.runFor(50 * MILLISECOND);
  }

  /** Starts a node that the cluster has added, and lets it catch up. */
  private SimulatedNode join(final int id) {
    cluster.join(id, cluster.leader().replica().status().configuration());
    final SimulatedNode node = cluster.node(id);
    node.inService(true);
    cluster.start(id);
    cluster.runFor(3 * SECOND);
    GroupProcess.of(node).watchdog().fillHeapIn(HOUR);
    return node;
  }

  private void healAndCommit() {
    cluster.runFor(60 * MILLISECOND);
    cluster.network().filter((from, to, message) -> true);
    cluster.runFor(7 * SECOND);
    commit();
  }

  private void start(final Configuration members) {
    run = new SimulationRun(Plans.small().withMembers(members));
    cluster = run.cluster();
    client = run.clients().all().get(0);
    cluster.network().ordered(true);
    run.clients().extend(0);
    client.keepSession(true);
    cluster.startAll();
    commit();
    cluster.runFor(2 * SECOND);
    nodes.add(cluster.leader());
    cluster.members().stream()
        .filter(node -> node.self().isLearner() && node != cluster.leader())
        .forEach(nodes::add);
    nodes.forEach(node -> GroupProcess.of(node).watchdog().fillHeapIn(HOUR));
  }

  private void hangInTurn(final List<SimulatedNode> targets, final long intervalNs) {
    for (final SimulatedNode node : targets) {
      scan(node, HOUR);
      cluster.runFor(intervalNs);
    }
    cluster.runFor(7 * SECOND);
  }

  /** Hangs a node, crashes its host, and returns its id. */
  private int hangAndKill(final SimulatedNode node) {
    final ScanningClient culprit = scan(node, HOUR);
    cluster.runFor(7 * SECOND);
    culprit.close();
    cluster.crashHost(node.id());
    return node.id();
  }

  private void assertAnswers(final SimulatedNode node) {
    final ScanningClient reader = scan(node, MILLISECOND / 10);
    assertTrue(cluster.runUntil(() -> reader.answers() > 5, 10 * SECOND), "node " + node.id());
    reader.close();
  }

  private ScanningClient scan(final SimulatedNode node, final long durationNs) {
    final Scan scan = new Scan(durationNs + ++scans, false);
    return new ScanningClient(run.clients().network(), node.id(), scan, ReadConsistency.STALE, 1);
  }

  private void commit() {
    client.supply(3);
    assertTrue(cluster.runUntil(client::isDone, 20 * SECOND), "nothing commits");
  }
}
