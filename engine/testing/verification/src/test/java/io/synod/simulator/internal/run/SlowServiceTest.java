package io.synod.simulator.internal.run;

import static io.synod.simulator.internal.plan.SimulationPlan.MILLISECOND;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.api.ReadConsistency;
import io.synod.server.internal.replica.group.ReplicaGroup;
import io.synod.server.internal.statemachine.ReplayPhase;
import io.synod.simulator.internal.check.Scan;
import io.synod.simulator.internal.client.ScanningClient;
import io.synod.simulator.internal.client.SimulatedClient;
import io.synod.simulator.internal.cluster.SimulatedCluster;
import io.synod.simulator.internal.cluster.SimulatedNode;
import io.synod.simulator.internal.node.GroupProcess;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Three nodes with production's election timeout run series of slow calls. */
class SlowServiceTest {
  private static final long SECOND = 1000 * MILLISECOND;

  private final SimulationRun run = new SimulationRun(Plans.small());
  private final SimulatedCluster cluster = run.cluster();
  private final SimulatedClient client = run.clients().all().get(0);
  private SimulatedNode leader;

  @BeforeEach
  void start() {
    cluster.network().ordered(true);
    run.clients().extend(0);
    client.keepSession(true);
    cluster.startAll();
    commit();
    cluster.runFor(2 * SECOND);
    leader = cluster.leader();
  }

  @Test
  void shouldFailOverDuringSlowQueriesOnBothFollowers() {
    for (final SimulatedNode node : followers()) {
      scan(node);
      cluster.runFor(3 * SECOND);
    }
    cluster.crash(leader.id());

    commit();
  }

  /** Without rests, the follower would apply only one slice of the log between two scans. */
  @Test
  void shouldKeepUpWithTheLogBetweenScans() {
    final SimulatedNode node = followers().get(0);
    node.callbackNs(() -> MILLISECOND);
    final ScanningClient scanner = scan(node);
    for (int i = 0; i < 100; i++) {
      commit();
    }
    final long chosen = leader.replica().status().chosenThrough();

    assertTrue(
        cluster.runUntil(() -> node.replica().status().appliedThrough() >= chosen, 10 * SECOND));
    assertTrue(scanner.answers() > 0);
  }

  @Test
  void shouldFailOverWhileAFollowerHasABacklogOfSlowCommands() {
    followers().get(0).callbackNs(() -> 600 * MILLISECOND);
    leaderChangesWithin(20, () -> {});
    cluster.crash(leader.id());

    commit();
  }

  @Test
  void shouldTransferFromEachSlowHostInTurn() {
    for (final long ms : new long[] {2_000, 15, 300}) {
      final SimulatedNode slow = cluster.leader();
      slow.callbackNs(() -> ms * MILLISECOND);
      client.supply(2_000);
      assertTrue(cluster.runUntil(() -> cluster.leader() != slow, 30 * SECOND), ms + " ms");
      assertTrue(group(slow).serviceWarnings().toString().contains("much slower"));
      slow.callbackNs(() -> 0);
      cluster.runFor(SECOND);
    }
  }

  /** Such a leader serves nobody, so the long backoff of a slow leader must not apply. */
  @Test
  void shouldTransferFromEachNodeWithAStuckFeedInTurn() {
    for (int i = 0; i < 6; i++) {
      final SimulatedNode stuck = cluster.leader();
      stuck.feedStuck(true);
      commit();
      assertNotSame(stuck, cluster.leader());
      stuck.feedStuck(false);
      cluster.runFor(10 * SECOND);
    }
  }

  @Test
  void shouldFailOverWithTheVoteOfANodeWhoseFeedIsStuck() {
    for (int i = 0; i < 2; i++) {
      leader = cluster.leader();
      final SimulatedNode stuck = followers().get(i);
      stuck.feedStuck(true);
      commit();
      cluster.crash(leader.id());
      commit();
      cluster.start(leader.id());
      stuck.feedStuck(false);
      cluster.runFor(10 * SECOND);
    }
  }

  /** A stalled replay would answer queries and save snapshots. */
  @Test
  void shouldNotCountTheWaitForTheFeedAsAStalledReplay() {
    final SimulatedNode node = followers().get(0);
    cluster.crash(node.id());
    commit();
    node.feedStuck(true);
    cluster.start(node.id());
    cluster.runFor(30 * SECOND);
    assertEquals(ReplayPhase.REPLAYING, group(node).replayPhase());

    node.feedStuck(false);
    assertTrue(cluster.runUntil(() -> group(node).replayPhase() == ReplayPhase.LIVE, 20 * SECOND));
  }

  @Test
  void shouldNotTrustAStalledReplayWhoseLastCommandHasNoRecordedHash() {
    client.supply(1_000_000);
    cluster.runFor(200 * MILLISECOND);
    cluster.nodes().forEach(node -> cluster.crash(node.id()));
    cluster.start(leader.id());
    cluster.runFor(30 * SECOND);

    assertEquals(ReplayPhase.STALLED_UNCONFIRMED, group(leader).replayPhase());
  }

  @Test
  void shouldKeepTheLeaderIfAllNodesAreSlow() {
    cluster.nodes().forEach(node -> node.callbackNs(() -> 300 * MILLISECOND));

    assertEquals(0, leaderChangesWithin(30, () -> {}));
  }

  @Test
  void shouldKeepTheLeaderDuringItsClientsSlowQueries() {
    final ScanningClient scanner = scan(leader);

    assertEquals(0, leaderChangesWithin(30, () -> {}));
    assertTrue(scanner.answers() >= 20);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void shouldDelayNoOtherNodeWhileAQueryHangsAFollower(final boolean isKilled) {
    final SimulatedNode hung = followers().get(0);
    scan(hung, new Scan(3_600 * SECOND, false));
    cluster.runFor(300 * MILLISECOND);
    if (isKilled) {
      cluster.crash(hung.id());
    }
    final List<ScanningClient> readers =
        Stream.of(leader, followers().get(1))
            .map(node -> scan(node, new Scan(MILLISECOND / 10, false)))
            .toList();

    for (int i = 0; i < 100; i++) {
      final long first = readers.get(0).answers();
      final long second = readers.get(1).answers();
      client.supply(1);
      cluster.runFor(100 * MILLISECOND);
      assertTrue(client.isDone());
      assertTrue(readers.get(0).answers() > first && readers.get(1).answers() > second);
    }
  }

  @Test
  @Tag("thorough")
  void shouldBackOffIfTheSlownessFollowsTheLeadership() {
    cluster
        .nodes()
        .forEach(node -> node.callbackNs(() -> node == cluster.leader() ? 100 * MILLISECOND : 0));

    assertEquals(4, leaderChangesWithin(150, () -> {}));
  }

  @Test
  void shouldKeepTheLeaderIfItsFaultComesAndGoes() {
    final Runnable flap =
        () ->
            group(leader)
                .health()
                .onStorageFault(cluster.nowNs() / SECOND % 4 < 2 ? "is full" : "");

    assertEquals(0, leaderChangesWithin(30, flap));
  }

  private int leaderChangesWithin(final int seconds, final Runnable eachSecond) {
    final Set<Long> ballots = new HashSet<>();
    for (int i = 0; i < seconds; i++) {
      ballots.add(leader.replica().status().ballot());
      client.supply(10);
      eachSecond.run();
      cluster.runFor(SECOND);
    }
    return ballots.size() - 1;
  }

  private ScanningClient scan(final SimulatedNode node) {
    return scan(node, new Scan(600 * MILLISECOND, false));
  }

  private ScanningClient scan(final SimulatedNode node, final Scan scan) {
    return new ScanningClient(run.clients().network(), node.id(), scan, ReadConsistency.STALE, 2);
  }

  private void commit() {
    client.supply(3);
    assertTrue(cluster.runUntil(client::isDone, 20 * SECOND), "nothing commits");
  }

  private List<SimulatedNode> followers() {
    return cluster.members().stream().filter(node -> node != leader).toList();
  }

  private static ReplicaGroup group(final SimulatedNode node) {
    return GroupProcess.of(node).group();
  }
}
