package io.synod.aeron;

import static io.aeron.cluster.client.AeronCluster.SESSION_HEADER_LENGTH;
import static io.synod.aeron.AuctionHouse.text;
import static io.synod.test.Await.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.aeron.DirectBufferVector;
import io.aeron.Publication;
import io.aeron.cluster.client.ClusterException;
import io.aeron.cluster.service.ClientSession;
import io.aeron.cluster.service.ClusteredService;
import io.aeron.logbuffer.BufferClaim;
import io.aeron.logbuffer.Header;
import io.synod.api.StateMachine;
import io.synod.server.common.RestartRequiredException;
import io.synod.testkit.LocalCluster;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import org.agrona.DirectBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Runs services and their client on real nodes. */
@Tag("slow")
@Timeout(180)
class SynodClusterTest {
  private final Inbox inbox = new Inbox();
  private SynodCluster client;

  @Test
  void shouldSendWithEveryMethodOfAeronCluster() {
    try (LocalCluster cluster =
            LocalCluster.start(
                1, () -> ClusteredServiceMachine.of(SynodClusterTest::newEchoService));
        SynodCluster connected = connect(cluster)) {
      final BufferClaim claim = new BufferClaim();
      await(() -> connected.tryClaim(1, claim) > 0);
      assertEquals(Publication.BACK_PRESSURED, client.offer(text("early"), 0, 5));
      claim.buffer().putByte(claim.offset() + SESSION_HEADER_LENGTH, (byte) 'a');
      claim.commit();
      final DirectBufferVector vector = new DirectBufferVector(text("-b"), 1, 1);
      await(() -> client.offer(new DirectBufferVector[] {null, vector, vector}) > 0);
      // The loop exceeds the window, and does not poll.
      for (int i = 0; i < 5000; i++) {
        send("c" + i);
      }

      assertEquals(List.of("a", "bb"), List.of(next(), next()));
      for (int i = 0; i < 5000; i++) {
        assertEquals("c" + i, next());
      }
      assertThrows(
          ClusterException.class,
          () ->
              SynodCluster.connect(
                  cluster.clientContext().clusterId(cluster.clusterId() + 1), inbox));
    }
  }

  @Test
  void shouldReportAFailedCommandAndAClosedSession() {
    try (LocalCluster cluster =
            LocalCluster.start(1, () -> ClusteredServiceMachine.of(AuctionHouse::new));
        SynodCluster connected = connect(cluster)) {
      send("nonsense");
      assertEquals("goodbye", call("leave"));
      await(() -> connected.pollEgress() == 0 && connected.isClosed());

      assertTrue(inbox.events.remove().matches("ERROR 1 .*IllegalArgumentException"));
      assertTrue(inbox.events.remove().startsWith("CLOSED"));
      assertEquals(Publication.CLOSED, client.offer(text("late"), 0, 4));
    }
  }

  @Test
  void shouldAnswerEveryCommandOnceThroughAFailover() {
    try (LocalCluster cluster =
            LocalCluster.start(3, () -> ClusteredServiceMachine.of(AuctionHouse::new));
        SynodCluster connected = connect(cluster)) {
      final int leader = connected.leaderMemberId();
      for (int i = 1; i <= 3000; i++) {
        send("count");
        if (i == 1500) {
          cluster.isolate(leader);
        }
      }

      for (int i = 1; i <= 3000; i++) {
        assertEquals("count " + i, next());
      }
      await(() -> client.pollEgress() == 0 && inbox.newLeaders > 0);
      assertNotEquals(leader, client.leaderMemberId());
    }
  }

  /** The followers send nothing, so the next leader has also counted fewer pushes. */
  @Test
  void shouldKeepAServiceThatActsOnItsRole() {
    try (LocalCluster cluster =
            LocalCluster.start(3, () -> ClusteredServiceMachine.of(LeadingAuctionHouse::new));
        SynodCluster connected = connect(cluster)) {
      assertEquals("opened 1", call("open 1 10"));
      assertEquals("sold 1 for 0", next());
      assertEquals("opened 2", call("open 2 3600000"));
      assertEquals(List.of("open {2=0}", "settled {1=1}"), List.of(call("list"), next()));
      final int leader = connected.leaderMemberId();
      cluster.takeSnapshot(leader % 3 + 1);
      cluster.awaitSameState();
      cluster.stop(leader);
      await(() -> client.pollEgress() == 0 && inbox.newLeaders > 0);

      assertEquals("best 7", call("bid 2 7"));
      assertEquals(List.of("open {2=7}", "settled {1=1}"), List.of(call("list"), next()));
      cluster.restart(leader);
      cluster.awaitSameState();
      cluster.nodeIds().forEach(id -> assertEquals(0, mismatches(cluster, id)));
    }
  }

  @Test
  void shouldCountAMismatchIfASnapshotIsIncomplete() {
    try (LocalCluster cluster =
            LocalCluster.start(
                3, () -> ClusteredServiceMachine.of(new HabitualService.Forgetful()));
        SynodCluster connected = connect(cluster)) {
      final int follower = connected.leaderMemberId() % 3 + 1;
      assertEquals("balance 1", call("deposit 1"));
      cluster.awaitSameState();
      assertEquals(0, mismatches(cluster, follower));
      cluster.takeSnapshot(follower);
      cluster.stop(follower);
      cluster.restart(follower);

      await(() -> !call("deposit 1").isEmpty() && mismatches(cluster, follower) > 0);
      awaitWarning(cluster, follower, "has sent other messages");
    }
  }

  @Test
  void shouldElectTheFollowerThatHasAnsweredLikeTheLeader() {
    final AtomicInteger odd = new AtomicInteger();
    try (LocalCluster cluster = LocalCluster.start(3, () -> differingOn(odd));
        SynodCluster connected = connect(cluster)) {
      final int leader = connected.leaderMemberId();
      odd.set(leader % 3 + 1);
      awaitMinority(cluster, odd.get());
      cluster.stop(leader);

      assertEquals("usual", call("ask"));
    }
  }

  @Test
  void shouldReplaceALeaderThatDiffersUntilItIsRepaired() {
    final AtomicInteger odd = new AtomicInteger();
    try (LocalCluster cluster = LocalCluster.start(3, () -> differingOn(odd));
        SynodCluster connected = connect(cluster)) {
      final int leader = connected.leaderMemberId();
      odd.set(leader);
      awaitMinority(cluster, leader);
      assertEquals("usual", call("ask"));
      awaitWarning(cluster, leader, "has sent other messages here");
      awaitWarning(cluster, leader % 3 + 1, "agrees with the current leader");

      odd.set(0);
      cluster.nodeIds().forEach(cluster::restart);
      assertEquals("usual", call("ask"));
      cluster.awaitSameState();
      await(() -> cluster.nodeIds().stream().noneMatch(id -> isInMinority(cluster, id)));
    }
  }

  @Test
  void shouldLetEveryNodeLeadIfTheAnswersMayDiffer() {
    final AtomicInteger odd = new AtomicInteger();
    try (LocalCluster cluster =
            LocalCluster.start(
                3, () -> differingOn(odd), node -> node.set("application.role.dependent", "true"));
        SynodCluster connected = connect(cluster)) {
      final int leader = connected.leaderMemberId();
      odd.set(leader % 3 + 1);
      await(() -> !call("ask").isEmpty() && mismatches(cluster, odd.get()) > 0);
      await(
          () ->
              cluster
                  .node(leader)
                  .transferLeadership(odd.get())
                  .handle((id, e) -> e == null)
                  .join());

      assertEquals("odd", call("ask"));
    }
  }

  @Test
  void shouldReportAReplicaThatHasStoppedBroadcasting() {
    try (LocalCluster cluster =
            LocalCluster.start(3, () -> ClusteredServiceMachine.of(new HabitualService()));
        SynodCluster connected = connect(cluster)) {
      final int follower = connected.leaderMemberId() % 3 + 1;
      cluster.awaitSameState();
      cluster.takeSnapshot(follower);
      cluster.restart(follower);

      await(
          () ->
              !(call("announce") + call("deposit 1")).isEmpty()
                  && mismatches(cluster, follower) > 0);
    }
  }

  @Test
  void shouldRefuseAnEmptySnapshotUnlessTheServiceIsStateless() {
    final AtomicBoolean isStateless = new AtomicBoolean();
    try (LocalCluster cluster =
            LocalCluster.start(
                1,
                () -> ClusteredServiceMachine.of(new HabitualService.WithoutSnapshot()),
                node -> node.set("application.stateless", isStateless.toString()));
        SynodCluster connected = connect(cluster)) {
      assertEquals("balance 5", call("deposit 5"));
      assertThrows(CompletionException.class, cluster.node(1).takeSnapshot()::join);
      awaitWarning(cluster, 1, "has saved nothing");

      isStateless.set(true);
      cluster.restart(connected.leaderMemberId());

      assertEquals("balance 6", call("deposit 1"));
      assertTrue(cluster.takeSnapshot(1) > 0);
    }
  }

  @Test
  void shouldWarnOfAGrowingJournalAndLoadAPeersSnapshotOnlyAtAStart() {
    final List<HabitualService> services = new ArrayList<>();
    try (LocalCluster cluster = startWithSmallJournals(services);
        SynodCluster connected = connect(cluster)) {
      final int leader = connected.leaderMemberId();
      final int laggard = leader % 3 + 1;
      final int other = laggard % 3 + 1;
      assertEquals("balance 100", call("deposit 100"));
      cluster.awaitSameState();
      cluster.isolate(laggard);
      for (int i = 0; i < 300; i++) {
        call("deposit 0 " + ".".repeat(32_000));
      }
      awaitWarning(cluster, leader, "takes no snapshot by itself");
      cluster.takeSnapshot(other);
      await(
          () ->
              Stream.of(leader, other)
                  .allMatch(
                      id ->
                          cluster.node(id).metrics().get("synod_journal_compacted_instance") > 0));

      cluster.reconnect(laggard);
      final Throwable end =
          assertThrows(CompletionException.class, cluster.node(laggard).terminationFuture()::join);
      assertInstanceOf(RestartRequiredException.class, end.getCause());
      cluster.restart(laggard);
      cluster.add();
      cluster.awaitSameState();
      cluster.node(cluster.awaitLeader()).transferLeadership(laggard).join();

      assertEquals("balance 101", call("deposit 1"));
      assertEquals("[start, terminate]", services.get(laggard - 1).calls.toString());
      services.subList(3, 5).forEach(each -> assertEquals("[load]", each.calls.toString()));
    }
  }

  @Test
  void shouldDeliverABurstBeforeTheEndOfItsSession() {
    try (LocalCluster cluster =
            LocalCluster.start(1, () -> ClusteredServiceMachine.of(new HabitualService()));
        SynodCluster connected = connect(cluster)) {
      send("list 30 1000000 leave");

      for (int i = 0; i < 30; i++) {
        assertTrue(next().startsWith(i + "x"));
        LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(10));
      }
      await(() -> connected.pollEgress() == 0 && connected.isClosed());
    }
  }

  @Test
  void shouldPaceABurstThatExceedsTheBacklogForAsLongAsItsClientReads() {
    try (LocalCluster cluster =
            LocalCluster.start(
                1,
                () -> ClusteredServiceMachine.of(new HabitualService()),
                node ->
                    node.set("reply.buffer.length", "256KiB")
                        .set("callback.timeout.ms", "600000"));
        SynodCluster connected = connect(cluster)) {
      send("list 100 1000000");
      for (int i = 0; i < 100; i++) {
        assertTrue(next().startsWith(i + "x"));
        LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(20));
      }
      assertFalse(connected.isClosed());

      send("list 100 1000000");
      await(() -> cluster.node(1).metrics().get("synod_slow_clients_evicted_total") == 1);
    }
  }

  @Test
  void shouldEvictAReaderThatIsTooSlowForTheCreditOfABurst() {
    try (LocalCluster cluster =
            LocalCluster.start(
                1,
                () -> ClusteredServiceMachine.of(new HabitualService()),
                node ->
                    node.set("reply.buffer.length", "256KiB").set("callback.timeout.ms", "500"));
        SynodCluster connected = connect(cluster)) {
      send("list 300 1000000");

      await(
          () -> {
            connected.pollEgress();
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(50));
            return cluster.node(1).metrics().get("synod_slow_clients_evicted_total") == 1;
          });
    }
  }

  private static LocalCluster startWithSmallJournals(final List<HabitualService> services) {
    return LocalCluster.start(
        3,
        () -> {
          services.add(new HabitualService());
          return ClusteredServiceMachine.of(services.get(services.size() - 1));
        },
        node ->
            node.electionTimeoutMs(2_000)
                .sessionTimeoutMs(600_000)
                .set("segment.length", "1MiB")
                .set("journal.max.bytes", "16MiB")
                .snapshotIntervalBytes(0)
                .set("history.max.bytes", "0"));
  }

  private static void awaitWarning(
      final LocalCluster cluster, final int nodeId, final String text) {
    await(() -> cluster.node(nodeId).warnings().toString().contains(text));
  }

  private void awaitMinority(final LocalCluster cluster, final int nodeId) {
    await(() -> !call("ask").isEmpty() && isInMinority(cluster, nodeId));
  }

  private static boolean isInMinority(final LocalCluster cluster, final int nodeId) {
    return cluster.node(nodeId).warnings().toString().contains("votes but does not lead");
  }

  /** Returns a service whose answer differs on one node. */
  private static StateMachine differingOn(final AtomicInteger nodeId) {
    final ScriptedService service = new ScriptedService();
    service.onMessage =
        session -> {
          final String answer = service.cluster.memberId() == nodeId.get() ? "odd" : "usual";
          session.offer(text(answer), 0, answer.length());
        };
    return ClusteredServiceMachine.of(service);
  }

  private static long mismatches(final LocalCluster cluster, final int nodeId) {
    return cluster.node(nodeId).metrics().get("service_mismatches_total");
  }

  private static ClusteredService newEchoService() {
    return new ScriptedService() {
      @Override
      public void onSessionMessage(
          final ClientSession session,
          final long timestamp,
          final DirectBuffer buffer,
          final int offset,
          final int length,
          final Header header) {
        while (session.offer(buffer, offset, length) < 0) {
          cluster.idleStrategy().idle();
        }
      }
    };
  }

  private SynodCluster connect(final LocalCluster cluster) {
    cluster.awaitLeader();
    client = SynodCluster.connect(cluster.clientContext(), inbox);
    return client;
  }

  private void send(final String message) {
    await(() -> client.offer(text(message), 0, message.length()) > 0);
  }

  private String call(final String message) {
    send(message);
    return next();
  }

  private String next() {
    return inbox.next(client::pollEgress);
  }
}
