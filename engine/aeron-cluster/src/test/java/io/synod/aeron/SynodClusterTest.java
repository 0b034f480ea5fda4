package io.synod.aeron;

import static io.aeron.cluster.client.AeronCluster.SESSION_HEADER_LENGTH;
import static io.synod.aeron.AuctionHouse.text;
import static io.synod.aeron.Inbox.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.aeron.DirectBufferVector;
import io.aeron.ExclusivePublication;
import io.aeron.Publication;
import io.aeron.cluster.client.ClusterException;
import io.aeron.cluster.service.ClusteredService;
import io.aeron.logbuffer.BufferClaim;
import io.synod.testkit.LocalCluster;
import java.lang.reflect.Constructor;
import java.util.List;
import java.util.function.Supplier;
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
    final Supplier<AuctionHouse> forgetful =
        () ->
            new AuctionHouse() {
              @Override
              public void onTakeSnapshot(final ExclusivePublication publication) {}
            };
    try (LocalCluster cluster = LocalCluster.start(3, () -> ClusteredServiceMachine.of(forgetful));
        SynodCluster connected = connect(cluster)) {
      final int follower = connected.leaderMemberId() % 3 + 1;
      assertEquals("count 1", call("count"));
      cluster.awaitSameState();
      assertEquals(0, mismatches(cluster, follower));
      cluster.takeSnapshot(follower);
      cluster.stop(follower);
      cluster.restart(follower);

      await(() -> !call("count").isEmpty() && mismatches(cluster, follower) > 0);
    }
  }

  private static long mismatches(final LocalCluster cluster, final int nodeId) {
    return cluster.node(nodeId).metrics().get("service_mismatches_total");
  }

  /** Returns Aeron's own sample, which is not public. */
  private static ClusteredService newEchoService() {
    try {
      final Constructor<?> constructor =
          Class.forName("io.aeron.samples.cluster.EchoService").getDeclaredConstructor();
      constructor.setAccessible(true);
      return (ClusteredService) constructor.newInstance();
    } catch (final ReflectiveOperationException e) {
      throw new LinkageError(e.getMessage(), e);
    }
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
