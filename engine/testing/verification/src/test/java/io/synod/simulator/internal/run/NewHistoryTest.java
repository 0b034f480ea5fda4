package io.synod.simulator.internal.run;

import static io.synod.simulator.internal.plan.SimulationPlan.MILLISECOND;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.server.internal.statemachine.Histories;
import io.synod.simulator.internal.client.SimulatedClient;
import io.synod.simulator.internal.cluster.SimulatedCluster;
import io.synod.simulator.internal.cluster.SimulatedNode;
import io.synod.simulator.internal.node.GroupProcess;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** One of three nodes has been recovered unsafely. */
class NewHistoryTest {
  private static final long SECOND = 1000 * MILLISECOND;

  private SimulatedCluster cluster;
  private SimulatedClient client;
  private SimulatedNode marked;

  @Test
  void shouldBeginOneHistoryWhicheverNodeLeads() {
    for (int id = 1; id <= 2; id++) {
      restartTwoNodes(id);

      assertTrue(cluster.runUntil(() -> !marked.store().isUnsafelyRecovered(), 20 * SECOND));
      final long salt = histories(cluster.leader()).salt();
      assertTrue(salt > 0, "the mark must outlast the former history");

      cluster.start(3);
      commit();
      cluster.crash(cluster.leader().id());
      commit();
      assertEquals(Set.of(salt), salts());
    }
  }

  @Test
  void shouldBeginAHistoryEvenIfTheFirstLeaderCrashes() {
    for (long delayNs = 0; delayNs < 3 * MILLISECOND; delayNs += MILLISECOND / 4) {
      restartTwoNodes(1 + (int) (delayNs / (MILLISECOND / 4) % 2));
      assertTrue(cluster.runUntil(() -> cluster.leader() != null, 20 * SECOND));
      final int leader = cluster.leader().id();
      cluster.runFor(delayNs);
      cluster.crash(leader);
      cluster.start(leader);
      commit();

      assertEquals(1, salts().size());
      assertFalse(salts().contains(0L));
    }
  }

  @Test
  void shouldKeepTheHistoryIfALeaderBringsTheNodeUpToDate() {
    start();
    final SimulatedNode leader = cluster.leader();
    marked = cluster.node(leader.id() % 3 + 1);
    cluster.crash(marked.id());
    marked.store().markUnsafe();
    cluster.start(marked.id());
    commit();
    assertFalse(marked.store().isUnsafelyRecovered());

    cluster.crash(leader.id());
    commit();
    assertEquals(Set.of(0L), salts());
  }

  private void start() {
    final SimulationRun run = new SimulationRun(Plans.small());
    cluster = run.cluster();
    client = run.clients().all().get(0);
    cluster.network().ordered(true);
    run.clients().extend(0);
    client.keepSession(true);
    cluster.startAll();
    commit();
  }

  private void restartTwoNodes(final int markedId) {
    start();
    List.of(1, 2, 3).forEach(cluster::crash);
    marked = cluster.node(markedId);
    marked.store().markUnsafe();
    cluster.start(1);
    cluster.start(2);
  }

  private void commit() {
    client.supply(3);
    assertTrue(cluster.runUntil(client::isDone, 20 * SECOND), "nothing commits");
    cluster.runFor(SECOND);
  }

  private Set<Long> salts() {
    return cluster.members().stream()
        .filter(SimulatedNode::isUp)
        .map(node -> histories(node).salt())
        .collect(Collectors.toSet());
  }

  private static Histories histories(final SimulatedNode node) {
    return GroupProcess.of(node).group().applier().histories();
  }
}
