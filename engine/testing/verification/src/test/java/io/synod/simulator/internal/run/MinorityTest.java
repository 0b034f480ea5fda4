package io.synod.simulator.internal.run;

import static io.synod.simulator.internal.plan.SimulationPlan.MILLISECOND;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.codec.peer.Fitness;
import io.synod.server.internal.replica.group.ReplicaGroup;
import io.synod.simulator.internal.client.SimulatedClient;
import io.synod.simulator.internal.cluster.SimulatedCluster;
import io.synod.simulator.internal.cluster.SimulatedNode;
import io.synod.simulator.internal.node.GroupProcess;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The state machines of three nodes report that their answers differ from the leader's. */
class MinorityTest {
  private static final long SECOND = 1000 * MILLISECOND;

  private final SimulationRun run = new SimulationRun(Plans.small());
  private final SimulatedCluster cluster = run.cluster();
  private final SimulatedClient client = run.clients().all().get(0);
  private SimulatedNode leader;
  private SimulatedNode first;
  private SimulatedNode second;

  @BeforeEach
  void start() {
    run.clients().extend(0);
    client.keepSession(true);
    cluster.startAll();
    commit();
    cluster.runFor(2 * SECOND);
    leader = cluster.leader();
    final List<SimulatedNode> followers =
        cluster.members().stream().filter(node -> node != leader).toList();
    first = followers.get(0);
    second = followers.get(1);
  }

  @Test
  void shouldLetADissentingFollowerVoteButNeverLead() {
    dissent(first, 7);
    for (int i = 0; i < 8; i++) {
      final SimulatedNode failed = cluster.leader();
      cluster.crash(failed.id());
      commit();
      assertNotSame(first, cluster.leader());
      cluster.start(failed.id());
      cluster.runFor(5 * SECOND);
    }

    assertEquals(Fitness.UNREACHABLE, group(first).health().fitness());
    assertFalse(group(first).health().canTakeOver());
    assertTrue(isRefused(group(cluster.leader()).transferLeadership(first.id())));
  }

  @Test
  void shouldDeposeALeaderThatAMajorityContradicts() {
    dissent(first, 7);
    dissent(second, 7);

    assertTrue(cluster.runUntil(() -> leads(first) || leads(second), 5 * SECOND));
    commit();
    cluster.crash(cluster.leader().id());
    commit();
    assertNotSame(leader, cluster.leader());
  }

  @Test
  void shouldElectNoNodeThatContradictsTheLeaderAlone() {
    dissent(first, 7);
    dissent(second, 9);
    cluster.runFor(3 * SECOND);
    assertTrue(leads(leader));

    cluster.crash(leader.id());
    assertFalse(cluster.runUntil(() -> leads(first) || leads(second), 10 * SECOND));
    cluster.start(leader.id());
    commit();
  }

  @Test
  void shouldIgnoreADissentThatHasBeenSettled() {
    for (final SimulatedNode lagging : List.of(first, second)) {
      lagging.feedStuck(true);
    }
    commit();
    dissent(leader, 0);
    dissent(first, 7);
    dissent(second, 7);

    assertFalse(cluster.runUntil(() -> !leads(leader), 3 * SECOND));
  }

  @Test
  void shouldForgetTheDissentOfARepairedNode() {
    dissent(first, 7);
    cluster.runFor(SECOND);
    dissent(first, 0);
    cluster.runFor(2 * SECOND);
    dissent(second, 7);

    assertFalse(cluster.runUntil(() -> !leads(leader), 3 * SECOND));
    assertEquals(Fitness.READY, group(first).health().fitness());
  }

  @Test
  void shouldSaveNoSnapshotOfASuspectState() {
    dissent(first, 7);
    commit();

    assertTrue(isRefused(group(first).takeSnapshot()));
    assertFalse(isRefused(group(second).takeSnapshot()));
  }

  private boolean isRefused(final CompletableFuture<?> request) {
    assertTrue(cluster.runUntil(request::isDone, 10 * SECOND));
    return request.isCompletedExceptionally();
  }

  private void commit() {
    client.supply(1);
    assertTrue(cluster.runUntil(client::isDone, 30 * SECOND));
  }

  private static boolean leads(final SimulatedNode node) {
    return node.isUp() && node.replica().status().isLeader();
  }

  private static void dissent(final SimulatedNode node, final long difference) {
    group(node).localNode().dissent(difference);
  }

  private static ReplicaGroup group(final SimulatedNode node) {
    return GroupProcess.of(node).group();
  }
}
