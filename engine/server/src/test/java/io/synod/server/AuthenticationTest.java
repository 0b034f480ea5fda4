package io.synod.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.api.Authoriser.Operation;
import io.synod.api.CommandContext;
import io.synod.api.EventContext;
import io.synod.api.QueryContext;
import io.synod.api.ReadConsistency;
import io.synod.api.SnapshotInput;
import io.synod.api.SnapshotOutput;
import io.synod.api.StateMachine;
import io.synod.client.AsyncClient;
import io.synod.client.ClientContext;
import io.synod.client.ConnectionListener;
import io.synod.client.NotSentException;
import io.synod.client.ReplyListener;
import io.synod.client.SynodClient;
import io.synod.net.tls.Identity.Role;
import io.synod.server.internal.runtime.metrics.Metric;
import io.synod.server.internal.storage.datadir.Directories;
import io.synod.test.TestPorts;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.IdleStrategy;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests authentication and authorisation with real nodes and clients. */
@Timeout(120)
@Tag("slow")
@Tag("essential")
class AuthenticationTest {
  private static final int BASE_PORT = TestPorts.reserve();

  @TempDir private Path directory;
  private final UnsafeBuffer command = new UnsafeBuffer(new byte[8]);
  private final List<PrincipalRecorder> machines = new ArrayList<>();

  @Test
  void shouldGiveEveryStateMachineThePrincipalAlsoAfterARestart() {
    try (TestCluster cluster = cluster(true, context -> {})) {
      final SynodClient ann = cluster.connect(client(cluster, "ann"));
      final SynodClient bob = cluster.connect(client(cluster, "bob"));
      assertEquals("ann", call(cluster, ann));
      assertEquals("bob", call(cluster, bob));

      final int leader = cluster.leader();
      cluster.stop(leader);
      assertEquals("ann", call(cluster, ann));
      start(cluster, leader, false);
      assertEquals("bob", call(cluster, bob));
      cluster.await("all", () -> machines.stream().skip(1).allMatch(who -> who.heard.size() >= 4));
      assertTrue(machines.get(3).heard.containsAll(List.of("opened ann", "opened bob")));
    }
  }

  @Test
  void shouldNotLetAClientPoseAsAnother() {
    try (TestCluster cluster = cluster(true, context -> {})) {
      final SynodClient ann = cluster.connect(client(cluster, "ann"));
      call(cluster, ann);
      assertThrows(IllegalArgumentException.class, client(cluster, "bob").name("ann")::conclude);
      // Another principal that knows the session token must not resume the session.
      final SynodClient thief = cluster.connect(client(cluster, "bob").resume(ann.sessionToken()));
      cluster.await("a refusal", thief::isPermanentlyRejected);
      assertTrue(thief.connectionProblem().contains("another principal"), thief::connectionProblem);
      assertThrows(NotSentException.class, () -> thief.call(command, 0, 8, Duration.ofDays(1)));
      assertEquals("ann", call(cluster, ann));
    }
  }

  @Test
  void shouldKnowWhyAsSoonAsARequestIsRefused() {
    try (TestCluster cluster = cluster(context -> {});
        AsyncClient client =
            AsyncClient.launch(
                cluster
                    .clientContext(1, 2, 3)
                    .clusterId(cluster.clusterId() + 1)
                    // The client must give up in the same duty cycle in which it is rejected.
                    .idleStrategy(
                        new IdleStrategy() {
                          @Override
                          public void idle(final int workCount) {
                            idle();
                          }

                          @Override
                          public void idle() {
                            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(6));
                          }

                          @Override
                          public void reset() {}
                        }))) {
      final CompletableFuture<Boolean> knows =
          client
              .send(command, 0, 8, Duration.ofDays(1))
              // Another thread asks while the client's thread is blocked.
              .handle(
                  (none, e) -> CompletableFuture.supplyAsync(client::isPermanentlyRejected).join());
      cluster.await("a refusal", knows::isDone);

      assertTrue(knows.join());
    }
  }

  /** Session ids are not secret from anybody who can read a snapshot or the network. */
  @Test
  void shouldNotEvictAClientForAnImpostorThatKnowsItsSession() {
    final List<String> lost = new ArrayList<>();
    try (TestCluster cluster = cluster(context -> {})) {
      final SynodClient ann =
          cluster.connect(
              cluster
                  .clientContext(1, 2, 3)
                  .name("ann")
                  .connectionListener(
                      new ConnectionListener() {
                        @Override
                        public void onConnected(final int leaderId, final long sessionId) {}

                        @Override
                        public void onDisconnected(final String reason) {
                          lost.add(reason);
                        }
                      }));
      call(cluster, ann);
      for (final String wrong : List.of("", "bob")) {
        final SynodClient thief =
            cluster.connect(cluster.clientContext(1, 2, 3).name(wrong).resume(ann.sessionToken()));
        cluster.await("a refusal", thief::isPermanentlyRejected);
        for (int i = 0; i < 20; i++) {
          assertEquals("ann", call(cluster, ann));
        }
      }
      assertEquals(List.of(), lost);
    }
  }

  @Test
  void shouldRejectAnUnauthorisedRequestAndKeepTheSession() {
    final List<String> refused = new ArrayList<>();
    final List<Long> replied = new ArrayList<>();
    try (TestCluster cluster =
        cluster(
            context ->
                context.authoriser(
                    (operation, principal, buffer, offset, length) ->
                        buffer.getLong(offset) % 3 == 0 ? operation + " of three" : null))) {
      final ClientContext context =
          cluster
              .clientContext(1, 2, 3)
              .replyListener(
                  new ReplyListener() {
                    @Override
                    public void onReply(
                        final long sequence,
                        final long instance,
                        final DirectBuffer buffer,
                        final int offset,
                        final int length) {
                      replied.add(sequence);
                    }

                    @Override
                    public void onRejected(final long sequence, final String reason) {
                      refused.add(sequence + " " + reason);
                    }
                  });
      final SynodClient client = cluster.connect(context);
      for (int i = 1; i <= 7; i++) {
        command.putLong(0, i);
        cluster.await("an accepted offer", () -> client.offer(command, 0, 8) > 0);
      }
      cluster.await("all replies", () -> !client.hasInFlightCommands());

      final String why = " NOT_AUTHORISED: " + Operation.COMMAND + " of three";
      assertEquals(List.of("3" + why, "6" + why), refused);
      assertEquals(List.of(1L, 2L, 4L, 5L, 7L), replied);

      command.putLong(0, 3);
      final List<String> answers = new ArrayList<>();
      final SynodClient reader =
          cluster.connect(
              cluster
                  .clientContext(1, 2, 3)
                  .readOnly(true)
                  .queryListener(
                      new io.synod.client.QueryListener() {
                        @Override
                        public void onResult(
                            final long number,
                            final long instance,
                            final DirectBuffer buffer,
                            final int offset,
                            final int length) {
                          answers.add("answered");
                        }

                        @Override
                        public void onRejected(final long number, final String reason) {
                          answers.add(reason);
                        }
                      }));
      cluster.await(
          "an accepted offer", () -> reader.offerQuery(command, 0, 8, ReadConsistency.STALE) > 0);
      cluster.await("an answer", () -> !answers.isEmpty());
      assertEquals(List.of("NOT_AUTHORISED: QUERY of three"), answers);
    }
  }

  /** The observer's incarnation restarts at 1, while its peer remembers its earlier keys. */
  @Test
  void shouldHearAnObserverThatComesBackWithAnEmptyDirectory() throws Exception {
    try (TestCluster cluster = new TestCluster(directory, BASE_PORT, "server", "observer")) {
      cluster.useTls();
      start(cluster, 1, true);
      final SynodClient client = cluster.connect(cluster.clientContext(1));
      for (int i = 0; i < 2; i++) {
        call(cluster, client);
        start(cluster, 2, i == 0);
        awaitAll(cluster);
        cluster.stop(2);
      }
      Directories.delete(directory.resolve("node-2"));

      start(cluster, 2, true);

      awaitAll(cluster);
    }
  }

  private static void awaitAll(final TestCluster cluster) {
    final long chosen = cluster.metric(1, Metric.APPLIED_INSTANCE);
    cluster.await("all", () -> cluster.metric(2, Metric.APPLIED_INSTANCE) >= chosen);
  }

  private TestCluster cluster(final Consumer<NodeContext> settings) {
    return cluster(false, settings);
  }

  private TestCluster cluster(final boolean hasTls, final Consumer<NodeContext> settings) {
    final TestCluster cluster =
        new TestCluster(directory, BASE_PORT, settings, "server", "server", "server");
    if (hasTls) {
      cluster.useTls();
    }
    for (int id = 1; id <= 3; id++) {
      start(cluster, id, true);
    }

    cluster.await("a leader", () -> cluster.leader() != 0);
    return cluster;
  }

  private void start(final TestCluster cluster, final int id, final boolean bootstrap) {
    final PrincipalRecorder machine = new PrincipalRecorder();
    machines.add(machine);
    cluster.start(id, bootstrap, machine);
  }

  private String call(final TestCluster cluster, final SynodClient client) {
    cluster.await("an accepted offer", () -> client.offer(command, 0, 8) > 0);
    cluster.await("a reply", () -> !client.hasInFlightCommands());
    final int leader = cluster.awaitLeader();
    return ((PrincipalRecorder) cluster.stateMachine(leader)).last;
  }

  private static ClientContext client(final TestCluster cluster, final String name) {
    return cluster.clientContext(1, 2, 3).tls(cluster.certificate(Role.CLIENT, name));
  }

  /**
   * Records the principal of the last command and, outside its state, the principals that opened
   * sessions.
   */
  private static final class PrincipalRecorder implements StateMachine {
    private final List<String> heard = new ArrayList<>();
    private String last = "";

    @Override
    public void onCommand(
        final CommandContext context,
        final DirectBuffer buffer,
        final int offset,
        final int length) {
      last = context.principal();
      heard.add(last);
    }

    @Override
    public void onSessionOpened(
        final EventContext context, final long sessionId, final String principal) {
      heard.add("opened " + principal);
    }

    @Override
    public void onQuery(
        final QueryContext context, final DirectBuffer buffer, final int offset, final int length) {
      context.reply(buffer, offset, length);
    }

    @Override
    public void saveSnapshot(final SnapshotOutput output) {
      final UnsafeBuffer bytes = new UnsafeBuffer(last.getBytes(StandardCharsets.UTF_8));
      output.write(bytes, 0, bytes.capacity());
    }

    @Override
    public void loadSnapshot(final SnapshotInput input) {
      throw new UnsupportedOperationException("no snapshot is taken here");
    }

    @Override
    public long stateHash() {
      return last.hashCode();
    }
  }
}
