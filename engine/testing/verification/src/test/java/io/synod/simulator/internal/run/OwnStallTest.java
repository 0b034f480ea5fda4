package io.synod.simulator.internal.run;

import static io.synod.simulator.internal.plan.SimulationPlan.MILLISECOND;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.api.ReadConsistency;
import io.synod.server.common.Membership;
import io.synod.server.internal.replica.group.ReplicaGroup;
import io.synod.server.internal.replica.group.TransferCoordinator;
import io.synod.server.internal.replica.membership.ClusterHealth;
import io.synod.simulator.internal.check.Scan;
import io.synod.simulator.internal.client.ScanningClient;
import io.synod.simulator.internal.cluster.SimulatedCluster;
import io.synod.simulator.internal.cluster.SimulatedNode;
import io.synod.simulator.internal.node.GroupProcess;
import io.synod.simulator.internal.node.SimulatedWatchdog;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A node that is held up must not blame its peers or a query. */
class OwnStallTest {
  private static final long SECOND = 1000 * MILLISECOND;

  private final SimulationRun run = new SimulationRun(Plans.small());
  private final SimulatedCluster cluster = run.cluster();
  private SimulatedNode node;
  private ReplicaGroup group;

  @BeforeEach
  void start() {
    cluster.network().ordered(true);
    run.clients().extend(0);
    cluster.startAll();
    run.clients().all().get(0).supply(1);
    cluster.runFor(5 * SECOND);
    node = cluster.leader();
    group = GroupProcess.of(node).group();
  }

  @Test
  void shouldListItsPeersAsHealthy() {
    final CompletableFuture<Membership> listing = group.listMembers();
    stallUntil(listing);
    listing.join().statuses().values().forEach(status -> assertEquals("", status.problem()));
    assertEquals(3, listing.join().statuses().size());
  }

  @Test
  void shouldStillNameAPeerThatIsDown() {
    final int down = node.id() % 3 + 1;
    cluster.crash(down);
    final CompletableFuture<Membership> listing = group.listMembers();
    stallUntil(listing);
    assertEquals(
        List.of("node " + down + " does not answer"),
        ClusterHealth.probed(listing.join()).problems());
  }

  @Test
  void shouldNotRefuseATransferBecauseOfItsPeers() {
    final CompletableFuture<Integer> transfer = group.transferLeadership(TransferCoordinator.ANY);
    stallUntil(transfer);
    final String outcome = transfer.handle((id, failure) -> String.valueOf(failure)).join();
    assertFalse(outcome.contains("does not answer"), outcome);
  }

  @Test
  void shouldNotCountAPauseOfTheProcessAgainstAQuery() {
    final Scan scan = new Scan(100 * MILLISECOND, false);
    final SimulatedWatchdog watchdog = GroupProcess.of(node).watchdog();
    new ScanningClient(run.clients().network(), node.id(), scan, ReadConsistency.STALE, 1);
    assertTrue(cluster.runUntil(() -> node.owedNs() > 0, SECOND));
    cluster.runFor(50 * MILLISECOND);
    node.spend(60 * SECOND);
    cluster.pause(node.id(), true);
    cluster.runFor(59 * SECOND);
    cluster.pause(node.id(), false);
    cluster.runFor(500 * MILLISECOND);
    assertFalse(watchdog.hasLoggedHang());
  }

  /** Follows each duty cycle with a stall that is longer than an election timeout. */
  private void stallUntil(final CompletableFuture<?> answer) {
    final long stallNs = 3 * Plans.small().electionNs();
    for (int i = 0; i < 50 && !answer.isDone(); i++) {
      final long previousNs = node.cycleStartNs();
      assertTrue(cluster.runUntil(() -> node.cycleStartNs() != previousNs, 10 * SECOND));
      node.spend(stallNs);
    }
    assertTrue(answer.isDone());
  }
}
