package io.synod.server.internal.replica.group;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.paxos.Configuration;
import io.synod.paxos.ReplicaSettings;
import io.synod.paxos.ReplicaStatus;
import io.synod.server.internal.runtime.ErrorLogger;
import io.synod.server.internal.runtime.NodeEvent;
import io.synod.simulator.internal.cluster.SimulatedCluster;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A follower is stalled, and sooner or later it hears no other node any more. */
class RoleLoggerTest {
  private static final long MS = 1_000_000;
  private static final long TIMEOUT_NS = 250 * MS;

  private final SimulatedCluster cluster =
      new SimulatedCluster(Configuration.servers(1, 2, 3), RoleLoggerTest::settings, false, 1);
  private final List<String> formats = new ArrayList<>();
  private RoleLogger roles;
  private int leader;
  private int follower;

  @BeforeEach
  void stallAFollower() {
    cluster.startAll();
    assertTrue(cluster.runUntil(() -> cluster.leader() != null, 5_000 * MS));
    cluster.runFor(TIMEOUT_NS);
    leader = cluster.leader().id();
    follower = leader % 3 + 1;
    final ReplicaStatus status = cluster.node(follower).replica().status();
    roles = new RoleLogger(status, TIMEOUT_NS, new Formats());
    roles.onFollowing(leader, status.ballot());
    runFor(TIMEOUT_NS);
    cluster.pause(follower, true);
    cluster.runFor(10 * TIMEOUT_NS);
    cluster.pause(follower, false);
    formats.clear();
  }

  @Test
  void shouldNameItsOwnStallIfTheLeaderStaysSilentAfterIt() {
    silenceThePeers();
    assertEquals(List.of("lost its leader, node {}, after its own stall of {} ms"), formats);
  }

  @Test
  void shouldNameALeaderThatFallsSilentLater() {
    runFor(3 * TIMEOUT_NS);
    silenceThePeers();
    assertEquals(List.of("lost its leader: no heartbeat from node {} for {} ms"), formats);
  }

  private void silenceThePeers() {
    cluster.pause(leader, true);
    cluster.pause(follower % 3 + 1, true);
    runFor(2 * TIMEOUT_NS);
  }

  private void runFor(final long lengthNs) {
    for (long passedNs = 0; passedNs < lengthNs; passedNs += MS) {
      cluster.runFor(MS);
      roles.update(cluster.nowNs());
    }
  }

  private static ReplicaSettings settings(final int id) {
    return new ReplicaSettings(
        id, Configuration.servers(1, 2, 3), 16, 1 << 20, 25 * MS, TIMEOUT_NS, 5 * MS, 16);
  }

  private final class Formats implements ErrorLogger {
    @Override
    public void onWarning(final String message) {}

    @Override
    public void onError(final String message, final Throwable cause) {}

    @Override
    public void onEvent(
        final NodeEvent.Level level,
        final NodeEvent.Kind kind,
        final String format,
        final Object... arguments) {
      formats.add(format);
    }
  }
}
