package io.synod.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.server.common.Membership;
import io.synod.server.internal.runtime.metrics.Metric;
import io.synod.test.TestPorts;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests the Java API for membership changes on real nodes. */
@Timeout(120)
class MembershipChangeTest {
  private static final int BASE_PORT = TestPorts.reserve();

  @Test
  @Tag("slow")
  @Tag("essential")
  void shouldTakeBothStepsOfAReplacementInOneCall(@TempDir final Path directory) {
    // Node 2 is lost. Node 1 is the only voter, so it leads however long the host pauses.
    try (TestCluster cluster = new TestCluster(directory, BASE_PORT, "server", "proposer")) {
      final SynodNode leader = cluster.start(1, true, new EchoMachine());
      final int lostId = 2;
      cluster.start(lostId, true, new EchoMachine());
      cluster.awaitLeader();
      cluster.stop(lostId);
      final String address = cluster.endpoint(3);

      final MembershipChange change =
          new MembershipChange().replace(lostId, address).timeout(Duration.ofMinutes(30));
      final CompletableFuture<Membership> result = leader.changeMembership(change);

      cluster.await("the first step", () -> cluster.metric(1, Metric.CONFIGURATION) == 2);
      final CompletableFuture<Membership> between = leader.membership();
      cluster.await("the list of members", between::isDone);
      assertEquals(Membership.Role.OBSERVER, between.join().memberAt(address).orElseThrow().role());
      assertFalse(between.join().statuses().containsKey(3));
      assertFalse(result.isDone());

      cluster.join(3, 1, new EchoMachine());
      cluster.await("the second step", result::isDone);
      assertEquals(Membership.Role.PROPOSER, result.join().member(3).orElseThrow().role());
      assertTrue(result.join().member(lostId).isEmpty());
      assertEquals(3, cluster.change(change).number());
    }
  }
}
