package io.synod.testkit;

import static io.synod.testkit.ScriptedMachine.buffer;
import static io.synod.testkit.ScriptedMachine.text;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.api.ReadConsistency;
import io.synod.api.SnapshotOutput;
import io.synod.client.AsyncClient;
import io.synod.client.SessionEndedException;
import io.synod.client.SynodClient;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.agrona.concurrent.YieldingIdleStrategy;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
@Tag("essential")
class LocalClusterTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(60);

  @Test
  void shouldRejectAStateMachineThatAnotherNodeUses() {
    final ScriptedMachine shared = new ScriptedMachine();
    final IllegalStateException e =
        assertThrows(
            IllegalStateException.class, () -> LocalCluster.start(3, () -> shared).close());
    assertEquals("the supplier must return a new state machine on every call", e.getMessage());
  }

  @Test
  void shouldNotAskForHttpWithoutTheAdminModule() {
    LocalCluster.start(1, ScriptedMachine::new, node -> assertEquals("off", node.get("http.port")))
        .close();
  }

  @Test
  void shouldCutAnIsolatedLeaderOffFromPeersAndClients() {
    try (LocalCluster cluster = LocalCluster.start(3, ScriptedMachine::new);
        AsyncClient client = AsyncClient.launch(cluster.clientContext())) {
      assertEquals("1", call(client, "add"));
      final int isolated = cluster.awaitLeader();
      cluster.awaitSameState();
      try (AsyncClient reader =
          AsyncClient.launch(
              cluster
                  .clientContext()
                  .ingressEndpoints(cluster.endpoint(isolated))
                  .readOnly(true))) {
        assertEquals("1", staleCount(reader));

        cluster.isolate(isolated);
        assertNotEquals(isolated, cluster.awaitLeader());
        assertEquals("2", call(client, "add"));

        final long applied = cluster.awaitSameState().appliedThrough();
        assertTrue(cluster.node(isolated).stateHash().join().appliedThrough() < applied);
        // The isolated node would answer 1, so the reader has had to move to another member.
        assertEquals("2", staleCount(reader));

        cluster.reconnect(isolated);
        cluster.awaitSameState();
        assertTrue(cluster.node(isolated).stateHash().join().appliedThrough() >= applied);
      }
    }
  }

  @Test
  void shouldReplyToTheCommandThatClosesASessionAndApplyNoLaterOne() {
    try (LocalCluster cluster = LocalCluster.start(1, ScriptedMachine::new)) {
      final List<String> replies = new ArrayList<>();
      try (SynodClient client =
          SynodClient.connect(
              cluster
                  .clientContext()
                  .replyListener(
                      (sequence, instance, buffer, offset, length) ->
                          replies.add(buffer.getStringWithoutLengthAscii(offset, length))))) {
        final long deadlineNs = System.nanoTime() + TIMEOUT.toNanos();
        while (!client.isConnected() && System.nanoTime() - deadlineNs < 0) {
          client.poll();
          YieldingIdleStrategy.INSTANCE.idle();
        }
        // The next poll sends all four commands in one message, so they share an instance.
        for (final String command : List.of("add", "close me", "add", "add")) {
          assertTrue(client.offer(buffer(command), 0, command.length()) > 0);
        }
        final SessionEndedException end =
            assertThrows(
                SessionEndedException.class,
                () -> {
                  while (System.nanoTime() - deadlineNs < 0) {
                    client.poll();
                    YieldingIdleStrategy.INSTANCE.idle();
                  }
                });
        assertEquals(List.of("1", "bye"), replies);
        assertEquals(List.of(3L, 5L), List.of(end.firstUnknown(), end.firstUnsent()));
      }
      // Replaying the journal must skip the same commands.
      cluster.restart(1);
      try (AsyncClient client = AsyncClient.launch(cluster.clientContext())) {
        assertEquals("2", call(client, "add"));
      }
    }
  }

  @Test
  void shouldKeepTheStateWhileMembersChange() {
    try (LocalCluster cluster = LocalCluster.start(1, ScriptedMachine::new);
        AsyncClient client = AsyncClient.launch(cluster.clientContext())) {
      assertEquals("1", call(client, "add"));
      assertEquals(List.of(2, 3), List.of(cluster.add(), cluster.add()));
      cluster.stop(2);
      assertEquals(4, cluster.replace(2));
      cluster.remove(1);
      cluster.restart(4);

      assertEquals(List.of(3, 4), cluster.nodeIds());
      assertEquals("2", call(client, "add"));
      cluster.awaitSameState();
    }
  }

  @Test
  void shouldRecoverAfterAllNodesHaveRestarted() {
    final List<Path> directories = new ArrayList<>();
    try (LocalCluster cluster =
        LocalCluster.start(
            3, ScriptedMachine::new, context -> directories.add(context.dataDirectory()))) {
      try (AsyncClient client = AsyncClient.launch(cluster.clientContext())) {
        assertEquals("1", call(client, "add"));
        final int crashed = cluster.awaitLeader();
        cluster.isolate(crashed);
        cluster.stop(crashed);
        assertThrows(IllegalStateException.class, () -> cluster.node(crashed));
        assertEquals("2", call(client, "add"));
      }
      for (int id = 1; id <= cluster.size(); id++) {
        cluster.restart(id);
      }
      assertTrue(cluster.awaitSameState().appliedThrough() >= 3);
      try (AsyncClient client = AsyncClient.launch(cluster.clientContext())) {
        assertEquals("3", call(client, "add"));
      }
      assertEquals(6, directories.size());
      assertTrue(Files.exists(directories.get(0)));
    }
    assertNothingIsLeft(directories.get(0));
  }

  @Test
  void shouldTakeASnapshotOnTheLeaderAndAfterAFailedAttempt() {
    final AtomicBoolean isFirst = new AtomicBoolean();
    final Supplier<ScriptedMachine> machines =
        () ->
            new ScriptedMachine() {
              @Override
              public void saveSnapshot(final SnapshotOutput output) {
                if (isFirst.getAndSet(false)) {
                  throw new IllegalStateException("the first attempt fails");
                }
                super.saveSnapshot(output);
              }
            };
    try (LocalCluster cluster = LocalCluster.start(3, machines);
        AsyncClient client = AsyncClient.launch(cluster.clientContext())) {
      assertEquals("1", call(client, "add"));
      final long applied = cluster.awaitSameState().appliedThrough();

      isFirst.set(true);
      assertTrue(cluster.takeSnapshot(cluster.awaitLeader()) >= applied);
      assertFalse(isFirst.get());
    }
  }

  @Test
  void shouldReportNodesWithDifferentStates() {
    final long[] instances = {0};
    try (LocalCluster cluster =
        LocalCluster.start(
            2,
            () -> {
              final ScriptedMachine machine = new ScriptedMachine();
              machine.count = instances[0]++;
              return machine;
            })) {
      final AssertionError e = assertThrows(AssertionError.class, cluster::awaitSameState);
      assertTrue(e.getMessage().contains("different states"), e.getMessage());
    }
  }

  @Test
  void shouldReportAFailedNodeInsteadOfWaiting() {
    try (LocalCluster cluster = LocalCluster.start(1, ScriptedMachine::new);
        AsyncClient client = AsyncClient.launch(cluster.clientContext())) {
      final var reply = client.send(buffer("error"), 0, 5, TIMEOUT);
      assertThrows(CompletionException.class, cluster.node(1).terminationFuture()::join);
      final AssertionError e = assertThrows(AssertionError.class, cluster::awaitLeader);
      assertTrue(e.getMessage().contains("node 1: failed"), e.getMessage());
      assertFalse(reply.isDone() && !reply.isCompletedExceptionally());
    }
  }

  @Test
  void shouldCleanUpIfANodeCannotStart() {
    final List<Path> directories = new ArrayList<>();
    assertThrows(
        IllegalArgumentException.class,
        () ->
            LocalCluster.start(
                3,
                ScriptedMachine::new,
                context -> {
                  directories.add(context.dataDirectory());
                  context.set("mtu", context.nodeId() == 2 ? 1 : 1408);
                }));
    assertEquals(2, directories.size());
    assertNothingIsLeft(directories.get(0));
  }

  private static void assertNothingIsLeft(final Path dataDirectory) {
    assertFalse(Files.exists(dataDirectory.getParent()));
    assertTrue(
        Thread.getAllStackTraces().keySet().stream()
            .noneMatch(thread -> thread.getName().matches("synod-\\d")));
  }

  private static String call(final AsyncClient client, final String command) {
    return text(client.call(buffer(command), 0, command.length(), TIMEOUT));
  }

  private static String staleCount(final AsyncClient client) {
    return text(client.query(buffer("count"), 0, 5, ReadConsistency.STALE, TIMEOUT).buffer());
  }
}
