package io.synod.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.synod.client.ClientContext;
import io.synod.client.ClientPoller;
import io.synod.client.SessionEndedException;
import io.synod.client.SynodClient;
import io.synod.server.internal.runtime.metrics.Metric;
import io.synod.test.TestPorts;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests clients that only their poller polls, against three nodes. */
@Timeout(120)
@Tag("slow")
@Tag("essential")
class ClientPollerTest {
  private static final int BASE_PORT = TestPorts.reserve();

  private record Failure(SynodClient client, RuntimeException cause) {}

  private final UnsafeBuffer command = new UnsafeBuffer(new byte[8]);
  private final List<Failure> failures = new ArrayList<>();
  private final ClientPoller poller =
      new ClientPoller((client, cause) -> failures.add(new Failure(client, cause)));
  private TestCluster cluster;
  private int replies;

  @BeforeEach
  void startCluster(@TempDir final Path directory) {
    cluster = TestCluster.ofServers(directory, BASE_PORT, 3);
    cluster.awaitLeader();
  }

  @AfterEach
  void stopCluster() {
    poller.close();
    cluster.close();
  }

  @Test
  void shouldServeAllClientsThroughAFailover() {
    final List<SynodClient> clients = Stream.generate(() -> open(context())).limit(20).toList();
    clients.forEach(this::offer);
    await(() -> replies == 20);

    final int leader = cluster.awaitLeader();
    clients.forEach(this::offer);
    cluster.stop(leader);
    await(() -> replies == 40);

    final int survivor = cluster.awaitLeader();
    assertEquals(40, cluster.machine(survivor).commands());
    assertEquals(List.of(), failures);
    poller.close();
    assertThrows(IllegalStateException.class, poller::poll);
    assertThrows(IllegalStateException.class, clients.get(0)::poll);
    cluster.await("the end of the sessions", () -> cluster.metric(survivor, Metric.SESSIONS) == 0);
  }

  @Test
  void shouldReportFailuresWithTheirClientsAndServeTheOthers() {
    final SynodClient replaced = open(context());
    final SynodClient polling = open(context().replyListener((s, i, b, o, l) -> poller.poll()));
    open(context()).close();

    offer(polling);
    await(() -> failures.size() == 1);
    assertSame(polling, failures.get(0).client());
    assertInstanceOf(IllegalStateException.class, failures.get(0).cause());

    final SynodClient heir = open(context().resume(replaced.sessionToken()));
    await(() -> failures.size() == 2);
    assertSame(replaced, failures.get(1).client());
    assertInstanceOf(SessionEndedException.class, failures.get(1).cause());

    // Like a blocking call, a client's own poll must read its socket without the selector.
    offer(heir);
    cluster.await("the reply", () -> heir.poll() >= 0 && replies == 1);
    assertFalse(heir.hasInFlightCommands());
    assertEquals(2, failures.size());
  }

  private ClientContext context() {
    return cluster.clientContext(1, 2, 3).replyListener((s, i, b, o, l) -> replies++);
  }

  private SynodClient open(final ClientContext context) {
    final SynodClient client = poller.connect(context);
    await(client::isConnected);
    return client;
  }

  private void offer(final SynodClient client) {
    await(() -> client.offer(command, 0, 8) > 0);
  }

  private void await(final BooleanSupplier condition) {
    cluster.await(
        "the clients",
        () -> {
          poller.poll();
          return condition.getAsBoolean();
        });
  }
}
