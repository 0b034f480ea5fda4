package io.synod.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.client.SynodClient;
import io.synod.server.common.NodeRemovedException;
import io.synod.server.internal.runtime.metrics.Metric;
import io.synod.server.internal.storage.datadir.Directories;
import io.synod.server.internal.storage.datadir.StoredMembership;
import io.synod.test.TestPorts;
import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.concurrent.FutureTask;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

/** Real nodes join, move and leave a cluster whose messages are signed. */
@Tag("slow")
@Tag("essential")
class JoinTest {
  private static final int BASE_PORT = TestPorts.reserve();

  @TempDir private Path directory;

  @Test
  void shouldReplaceAWipedNodeAndThenEveryOtherNode() throws Exception {
    try (TestCluster cluster = start("server", "server", "server")) {
      commit(cluster, 1, 2, 3);
      cluster.stop(3);
      Directories.delete(directory.resolve("node-3"));
      assertFails("synod members replace 3", () -> cluster.start(3, false, new EchoMachine()));
      assertFails("has already run with node 3", () -> cluster.start(3, true, new EchoMachine()));
      assertFails(
          "but cluster.id or",
          () -> cluster.start(3, cluster.joinContext(3, 1).clusterId(1), new EchoMachine()));
      assertFails(
          "runs application EchoMachine",
          () ->
              cluster.start(
                  3, cluster.joinContext(3, 1).applicationName("other"), new EchoMachine()));
      assertFalse(Files.exists(directory.resolve("node-3")));

      // The node waits while its address belongs to a voter, and then takes the new id.
      final FutureTask<SynodNode> joining =
          new FutureTask<>(() -> SynodNode.launch(cluster.joinContext(3, 1), new EchoMachine()));
      new Thread(joining).start();
      commit(cluster, 1, 2);
      assertFalse(joining.isDone());
      cluster.await(
          "the reason for waiting",
          () ->
              get(cluster.adminApi(3), "/ready")
                  .startsWith(
                      "503 {\"ready\":false,\"reason\":\"waits, because its address belongs to node 3"));
      assertTrue(get(cluster.adminApi(3), "/health").startsWith("200 {\"live\":true"));
      final MembershipChange replace = new MembershipChange().replace(3, cluster.endpoint(3));
      cluster.await("the node to join", () -> joining.isDone() || tryChange(cluster, replace));
      try (SynodNode replacement = joining.get()) {
        assertEquals("4", replacement.settings().get("node.id"));
      }
      cluster.start(4, cluster.joinContext(3, 1), new EchoMachine());
      cluster.change(replace);
      commit(cluster, 1, 2, 4);
      assertEquals(3, cluster.metric(4, Metric.CONFIGURATION));
      cluster.await("readiness", () -> get(cluster.adminApi(3), "/ready").startsWith("200 "));
      final String events = get(cluster.adminApi(1), "/v1/events?after=1");
      assertTrue(
          events.contains(
              "\"kind\":\"membership\",\"message\":\"applied membership configuration 2"),
          events);
      assertFalse(events.contains("\"number\":1,"), events);
      assertEquals(
          List.of(),
          cluster.node(4).warnings().stream().filter(text -> text.contains("cluster")).toList());

      replaceAllThatAStragglerKnows(cluster);
      moveNodes(cluster);
    }
  }

  private void replaceAllThatAStragglerKnows(final TestCluster cluster) {
    cluster.stop(2);
    cluster.change(
        new MembershipChange().addObserver(cluster.endpoint(5)).addObserver(cluster.endpoint(6)));
    cluster.join(5, 1, new EchoMachine());
    cluster.join(6, 1, new EchoMachine());
    cluster.change(new MembershipChange().promote(5).promote(6).remove(1).remove(4));
    for (final int id : new int[] {1, 4}) {
      final SynodNode removed = cluster.node(id);
      cluster.await("node " + id + " to end", removed.terminationFuture()::isDone);
      removed.terminationFuture().join();
      assertTrue(removed.warnings().toString().contains("was removed from cluster"));
      assertEquals("was removed from the cluster", removed.notReadyReason());
      assertEquals("", removed.notLiveReason());
      cluster.stop(id);
    }
    assertThrows(NodeRemovedException.class, () -> cluster.start(1, false, new EchoMachine()));

    // Node 2 knows neither of the members, so they must find it although they have a leader.
    cluster.start(2, false, new EchoMachine());
    commit(cluster, 2, 5, 6);
    assertEquals(3, cluster.metric(2, Metric.VOTERS));
  }

  /** The seed of nodes 5 and 6 is gone by now. */
  private void moveNodes(final TestCluster cluster) {
    cluster.stop(6);
    cluster.change(new MembershipChange().move(6, cluster.endpoint(7)));
    cluster.start(6, cluster.joinContext(6, 1).address(cluster.endpoint(7)), new EchoMachine());
    commit(cluster, 2, 5, 6);

    // Node 5 is removed in its absence, and the other two then move at once.
    cluster.stop(5);
    cluster.change(new MembershipChange().remove(5));
    cluster.awaitHashes(2, 6);
    cluster.stop(2);
    cluster.stop(6);
    final String overrides = "2=" + cluster.endpoint(8) + ",6=" + cluster.endpoint(9);
    cluster.start(2, cluster.context(2).set("address.overrides", overrides), new EchoMachine());
    cluster.start(
        6,
        cluster.joinContext(6, 1).address("").set("address.overrides", overrides),
        new EchoMachine());
    cluster.awaitLeader();
    assertTrue(
        cluster
            .node(2)
            .warnings()
            .toString()
            .contains("synod members move 2 " + cluster.endpoint(8)));
    cluster.change(
        new MembershipChange().move(2, cluster.endpoint(8)).move(6, cluster.endpoint(9)));
    cluster.change(new MembershipChange().quorums(2, 1));

    // No member listens to node 5 any more, so only HTTP can tell it.
    final SynodNode returned = cluster.join(5, 8, new EchoMachine());
    cluster.await("node 5 to learn of its removal", returned.terminationFuture()::isDone);
    assertFalse(
        StoredMembership.read(directory.resolve("node-5")).isRemoved(),
        "its own log has not confirmed the removal");
  }

  @Test
  void shouldElectALeaderWithAVoterWhoseKnownPeersAreGone() throws IOException {
    try (TestCluster cluster = start("server", "server", "server")) {
      commit(cluster, 1, 2, 3);
      cluster.stop(3);
      cluster.change(new MembershipChange().addObserver(cluster.endpoint(4)));
      cluster.join(4, 1, new EchoMachine());
      cluster.change(new MembershipChange().promote(4).remove(2));
      cluster.await("node 2 to end", cluster.node(2).terminationFuture()::isDone);
      cluster.stop(2);
      assertTrue(StoredMembership.read(directory.resolve("node-2")).isRemoved());
      cluster.stop(1);

      cluster.start(3, false, new EchoMachine());

      commit(cluster, 3, 4);
    }
  }

  @Test
  void shouldNotLetAPromotedObserverVoteWithAnotherDisk() throws IOException {
    try (TestCluster cluster = start("server", "server", "observer")) {
      cluster.change(new MembershipChange().promote(3));
      cluster.stop(3);
      Directories.delete(directory.resolve("node-3"));
      final SynodNode wiped = cluster.start(3, false, new EchoMachine());
      cluster.await(
          "the warning", () -> wiped.warnings().toString().contains("synod members replace 3"));
      commit(cluster, 1, 2, 3);
      assertEquals(0, cluster.metric(3, Metric.VOTES));
    }
  }

  /**
   * Makes one attempt. A replacement is rejected after its first step if the node is not running.
   */
  private static boolean tryChange(final TestCluster cluster, final MembershipChange change) {
    final int leader = cluster.awaitLeader();
    cluster.await("an outcome", cluster.node(leader).changeMembership(change)::isDone);
    return false;
  }

  private TestCluster start(final String... roles) {
    final TestCluster cluster =
        new TestCluster(
            directory,
            BASE_PORT,
            context -> context.set("http.port", "auto").set("idle.strategy", "back-off"),
            roles);
    cluster.startAll(roles.length);
    return cluster;
  }

  /** Commits a command, and waits until the given nodes have applied it to the same state. */
  private void commit(final TestCluster cluster, final int... ids) {
    final long commands =
        Arrays.stream(ids).mapToLong(id -> cluster.machine(id).commands()).max().orElseThrow();
    try (SynodClient client = SynodClient.connect(cluster.clientContext(ids[0]))) {
      final UnsafeBuffer command = new UnsafeBuffer(new byte[8]);
      cluster.await("an offer", () -> client.poll() >= 0 && client.offer(command, 0, 8) > 0);
      cluster.await(
          "a commit",
          () ->
              client.poll() >= 0
                  && Arrays.stream(ids).allMatch(id -> cluster.machine(id).commands() > commands));
    }
    assertEquals(1, Set.copyOf(cluster.awaitHashes(ids)).size());
  }

  private static void assertFails(final String expected, final Executable start) {
    final String message = assertThrows(RuntimeException.class, start).getMessage();
    assertTrue(message.contains(expected), message);
  }

  /** Returns the status code and the body, or the error. */
  private static String get(final String endpoint, final String path) {
    try {
      final HttpURLConnection connection =
          (HttpURLConnection) URI.create("http://" + endpoint + path).toURL().openConnection();
      final int status = connection.getResponseCode();
      try (InputStream body =
          status < 400 ? connection.getInputStream() : connection.getErrorStream()) {
        return status + " " + new String(body.readAllBytes(), StandardCharsets.UTF_8);
      }
    } catch (final IOException e) {
      return e.toString();
    }
  }
}
