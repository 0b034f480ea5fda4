package io.synod.simulator.internal.run;

import static io.synod.simulator.internal.plan.SimulationPlan.MILLISECOND;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.paxos.Configuration;
import io.synod.server.internal.replica.group.ReplicaGroup;
import io.synod.server.internal.replica.group.TransferCoordinator;
import io.synod.server.internal.replica.health.HostState;
import io.synod.server.internal.replica.membership.ClusterHealth;
import io.synod.simulator.internal.client.SimulatedClient;
import io.synod.simulator.internal.cluster.Message;
import io.synod.simulator.internal.cluster.SimulatedCluster;
import io.synod.simulator.internal.cluster.SimulatedNode;
import io.synod.simulator.internal.node.GroupProcess;
import io.synod.simulator.internal.plan.Fault;
import io.synod.simulator.internal.plan.SimulationPlan;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** A node that follows the log, but could not take over, is not ready and gets no leadership. */
class SuccessorTest {
  private static final long SECOND = 1000 * MILLISECOND;
  private static final String HUNG = "has a disk that hangs";

  private SimulatedCluster cluster;
  private SimulatedClient client;
  private int leader;
  private int victim;

  @Test
  void shouldPassOverEitherFollowerIfItsDiskHangs() {
    for (int distance = 0; distance < 2; distance++) {
      start(Plans.small());
      victim = (leader + distance) % 3 + 1;
      group(victim).health().onStorageFault(HUNG);

      assertEquals(other(), await(group(leader).transferLeadership(TransferCoordinator.ANY)));
    }
  }

  @Test
  void shouldKeepTheLeadershipIfNoFollowerCouldTakeOver() {
    start(Plans.small());
    group(victim).health().onStorageFault(HUNG);
    assertExcluded(HUNG);
    group(other()).health().onStorageFault(HUNG);

    assertRefused(TransferCoordinator.ANY, "no peer can take over");
  }

  @Test
  void shouldWaitUntilThePreferredLeaderCouldTakeOver() {
    final SimulationPlan plan = Plans.small(Fault.PREFERRED_LEADER);
    final int preferred = plan.preferredLeader();
    start(plan);
    until(() -> cluster.leader() == cluster.node(preferred));
    await(group(preferred).transferLeadership(TransferCoordinator.ANY));
    group(preferred).health().onStorageFault(HUNG);

    assertFalse(
        cluster.runUntil(() -> cluster.node(preferred).replica().status().isLeader(), 20 * SECOND));
    group(preferred).health().onStorageFault("");
    until(() -> cluster.leader() == cluster.node(preferred));
  }

  /**
   * The leader compares itself with all peers in each second, for the sake of the preferred one.
   */
  @Test
  void shouldKeepTheLeaderAfterOneSlowCallWhileThePreferredLeaderIsFaulty() {
    final SimulationPlan plan = Plans.small(Fault.PREFERRED_LEADER);
    start(plan);
    group(plan.preferredLeader()).health().onStorageFault(HUNG);
    cluster.runFor(10 * SECOND);
    final SimulatedNode slow = cluster.leader();
    final AtomicLong durationNs = new AtomicLong(3 * SECOND);
    slow.callbackNs(() -> durationNs.getAndSet(0));

    client.supply(1);

    assertFalse(cluster.runUntil(() -> cluster.leader() != slow, 10 * SECOND));
    assertEquals(0, durationNs.get());
  }

  @Test
  void shouldExcludeANodeUntilItsJournalIsRepaired() {
    start(Plans.small());
    cluster.network().filter((from, to, message) -> !(message instanceof Message.FetchChosen));
    cluster.crash(victim);
    cluster.node(victim).disk().corrupt(cluster.node(leader).appliedThrough());
    cluster.start(victim);
    assertExcluded("has an unreadable or corrupt journal");

    cluster.network().filter((from, to, message) -> true);
    assertRecovers();
  }

  @Test
  void shouldExcludeANodeWhileItsSnapshotThreadHangs() {
    start(Plans.small());
    cluster.node(victim).disk().stallsState(true);
    final CompletableFuture<Long> snapshot = group(victim).takeSnapshot();
    assertExcluded("is saving a snapshot that makes no progress");

    cluster.node(victim).disk().stallsState(false);
    await(snapshot);
    assertRecovers();
  }

  @Test
  void shouldExcludeANodeWhileItsDiskIsFull() {
    start(Plans.small());
    cluster.node(victim).disk().refuses(true);
    assertExcluded("cannot extend its journal");

    cluster.node(victim).disk().refuses(false);
    assertRecovers();
  }

  @Test
  void shouldExcludeANodeWhileItRecoversItsVotes() {
    start(Plans.small());
    cluster.crashHost(victim);
    cluster
        .network()
        .filter(
            (from, to, message) ->
                from != victim
                    || message instanceof Message.ClockProbe
                    || message instanceof Message.MemberReport);
    cluster.start(victim);

    assertExcluded("is recovering its votes");
  }

  /** The recovering node completes the leader's quorum, but it would not promise a successor. */
  @Test
  void shouldKeepTheLeadershipIfAnElectionWouldNeedARecoveringNode() {
    start(Plans.small().withMembers(Configuration.servers(1, 2, 3, 4, 5)));
    final int[] others =
        IntStream.rangeClosed(1, 5).filter(id -> id != leader && id != victim).toArray();
    cluster.crashHost(victim);
    client.supply(3);
    until(client::isDone);
    cluster
        .network()
        .filter(
            (from, to, message) ->
                !(message instanceof Message.FetchChosen || message instanceof Message.Resend));
    cluster.start(victim);
    cluster.runFor(SECOND);
    cluster.crash(others[0]);
    cluster.crash(others[1]);

    assertRefused(others[2], "node " + victim + " is recovering its votes");

    cluster.network().filter((from, to, message) -> true);
    client.supply(3);
    until(client::isDone);
  }

  @Test
  void shouldNotBlameTheDiskForAPauseOfTheProcess() {
    start(Plans.small());
    cluster.pause(victim, true);
    cluster.runFor(10 * SECOND);
    cluster.pause(victim, false);
    cluster.runFor(100 * MILLISECOND);
    group(victim).health().onStorageFault(HUNG);
    cluster.runFor(100 * MILLISECOND);

    assertNotEquals(HUNG, notReadyReason());
  }

  private void assertExcluded(final String reason) {
    until(() -> notReadyReason().startsWith(reason));
    assertFalse(group(victim).health().canTakeOver());
    assertEquals(0, health().tolerance());
    assertFalse(health().candidates().contains(victim));
    assertRefused(victim, "node " + victim + " cannot take over");
  }

  private void assertRefused(final int successor, final String reason) {
    final CompletableFuture<Integer> transfer = group(leader).transferLeadership(successor);
    final String message =
        assertThrows(CompletionException.class, () -> await(transfer)).getMessage();
    assertTrue(message.contains(reason), message);
    assertEquals(leader, cluster.leader().id());
  }

  private void assertRecovers() {
    until(() -> notReadyReason().isEmpty());
    assertEquals(1, health().tolerance());
    assertEquals(victim, await(group(leader).transferLeadership(victim)));
  }

  private void start(final SimulationPlan plan) {
    final SimulationRun run = new SimulationRun(plan);
    cluster = run.cluster();
    cluster.network().ordered(true);
    run.clients().extend(0);
    client = run.clients().all().get(0);
    client.keepSession(true);
    cluster.startAll();
    client.supply(3);
    until(client::isDone);
    cluster.runFor(2 * SECOND);
    leader = cluster.leader().id();
    victim = leader % 3 + 1;
  }

  private int other() {
    return 1 + 2 + 3 - leader - victim;
  }

  private ClusterHealth health() {
    return ClusterHealth.probed(await(group(leader).listMembers()));
  }

  private String notReadyReason() {
    return group(victim)
        .health()
        .readiness()
        .notReadyReason(new HostState(HostState.Phase.RUNNING, null, 0, "a query"));
  }

  private ReplicaGroup group(final int id) {
    return GroupProcess.of(cluster.node(id)).group();
  }

  private <T> T await(final CompletableFuture<T> result) {
    until(result::isDone);
    return result.join();
  }

  private void until(final BooleanSupplier condition) {
    assertTrue(cluster.runUntil(condition, 20 * SECOND), this::notReadyReason);
  }
}
