package io.synod.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.api.StateMachine;
import io.synod.net.protocol.Endpoint;
import io.synod.server.internal.node.host.NodeRunner;
import io.synod.server.internal.runtime.metrics.Metric;
import io.synod.test.TestPorts;
import java.lang.reflect.Proxy;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Blocks the thread of a real leader in its state machine, and operates the cluster meanwhile. */
@Tag("slow")
@Timeout(240)
class StuckLeaderTest {
  private static final String BLOCKED = "has not run its duty cycle";

  private volatile CompletableFuture<Void> released = CompletableFuture.completedFuture(null);

  @Test
  @SuppressWarnings("FutureReturnValueIgnored") // The hash only serves to block the thread.
  void shouldFindTheNewLeaderAndRemoveTheStuckOne(@TempDir final Path temp) {
    try (SumCluster cluster = new SumCluster(5, temp, TestPorts.cluster(), 3)) {
      final NodeRunner stuck = startWithLeader(cluster);
      released = new CompletableFuture<>();
      try {
        stuck.stateHash();
        cluster.await(
            "a new leader",
            () -> cluster.metric(2, Metric.IS_LEADER) + cluster.metric(3, Metric.IS_LEADER) > 0);
        final CompletableFuture<String> pending = get(cluster, "/v1/members");
        // Node 1 usually still claims to lead at this point, so the ballot must decide.
        final CommandRun list = CommandRun.of("members", "list", "--nodes", cluster.endpoint(1));
        assertEquals(0, list.exitCode(), list.err());
        assertContains(BLOCKED, pending.join());

        assertEquals(0, stuck.metrics().get(Metric.IS_LEADER.key()));
        assertEquals(-1, stuck.knownMembership().leaderId());
        assertContains("\"stale\":true", get(cluster, "/v1/status").join().replace(" ", ""));
        assertContains(BLOCKED, get(cluster, "/v1/state-hash").join());
        final CommandRun remove =
            CommandRun.of("members", "remove", "1", "--nodes", cluster.endpoint(1));
        assertEquals(0, remove.exitCode(), remove.err());
      } finally {
        released.complete(null);
      }
    }
  }

  private NodeRunner startWithLeader(final SumCluster cluster) {
    // The election must come before the admin API notices that the thread is blocked.
    cluster.start(
        1,
        cluster.settings(1),
        Map.of("bootstrap", "true", "application.name", "SumMachine", "callback.timeout.ms", "500"),
        blockingMachine());
    for (final int id : List.of(2, 3)) {
      cluster.start(id, cluster.settings(id), Map.of("bootstrap", "true"));
    }
    cluster.await(
        "node 1 to lead",
        () ->
            CommandRun.of("status", "--nodes", cluster.endpoint(1)).exitCode() == 0
                && CommandRun.of("leader", "transfer", cluster.endpoint(1), "--to=1").exitCode()
                    == 0);
    return cluster.runner(1);
  }

  private StateMachine blockingMachine() {
    final StateMachine machine = new SumMachine();
    return (StateMachine)
        Proxy.newProxyInstance(
            getClass().getClassLoader(),
            new Class<?>[] {StateMachine.class},
            (proxy, method, arguments) -> {
              released.join();
              return method.invoke(machine, arguments);
            });
  }

  private static CompletableFuture<String> get(final SumCluster cluster, final String path) {
    final URI uri = URI.create("http://" + Endpoint.parse(cluster.endpoint(1)).adminApi() + path);
    return HttpClient.newHttpClient()
        .sendAsync(HttpRequest.newBuilder(uri).build(), HttpResponse.BodyHandlers.ofString())
        .thenApply(HttpResponse::body);
  }

  private static void assertContains(final String expected, final String text) {
    assertTrue(text.contains(expected), text);
  }
}
