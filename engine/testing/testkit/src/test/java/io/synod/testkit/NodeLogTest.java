package io.synod.testkit;

import static io.synod.test.Await.polling;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.api.CommandContext;
import io.synod.api.SnapshotInput;
import io.synod.client.SynodClient;
import io.synod.server.SynodNode;
import io.synod.test.Await;
import java.io.ByteArrayOutputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.agrona.DirectBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks the health of embedded nodes, and what they log to standard error with slf4j-simple. */
class NodeLogTest {
  private final PrintStream original = System.err;
  private final ByteArrayOutputStream err = new ByteArrayOutputStream();
  private volatile CompletableFuture<Void> released = CompletableFuture.completedFuture(null);

  @BeforeEach
  void capture() {
    final OutputStream blocking =
        new OutputStream() {
          @Override
          public void write(final int b) {
            released.join();
            err.write(b);
          }
        };
    System.setErr(new PrintStream(blocking, true, UTF_8));
  }

  @AfterEach
  void restore() {
    released.complete(null);
    System.setErr(original);
  }

  @Test
  void shouldLogTheStartTheRoleAndTheStopOfAnEmbeddedNode() {
    try (LocalCluster cluster = LocalCluster.start(1, ScriptedMachine::new)) {
      awaitReady(cluster, 1);
    }
    // Closing has flushed the log.
    final String prefix = "[synod-log] INFO io.synod.server.SynodNode - node 1: ";
    for (final String text :
        new String[] {
          "is bootstrapping cluster", "started in", "became leader", "is shutting down"
        }) {
      assertTrue(log().contains(prefix + text), this::log);
    }
  }

  @Test
  @Tag("slow")
  void shouldKeepWorkingWhileTheAppenderBlocksAndThenLogEveryCause() {
    try (LocalCluster cluster = LocalCluster.start(3, ScriptedMachine::new)) {
      cluster.nodeIds().forEach(id -> awaitReady(cluster, id));
      released = new CompletableFuture<>();
      try {
        await("a transfer", () -> transfers(cluster));
        final int isolated = cluster.awaitLeader();
        cluster.isolate(isolated);
        await("the loss of the quorum", () -> hasNoQuorum(cluster, isolated));
        await("warnings", () -> warnsAboutPeers(cluster, isolated, 2));
        final int leader = cluster.awaitLeader();
        await("a warning", () -> warnsAboutPeers(cluster, leader, 1));
        awaitReady(cluster, leader);
        assertEquals("", cluster.node(isolated).notLiveReason());
        cluster.reconnect(isolated);
        awaitReady(cluster, isolated);
        assertFalse(log().contains("is transferring leadership"), "the appender was not blocked");
      } finally {
        released.complete(null);
      }
      final int follower = cluster.awaitLeader() % 3 + 1;
      cluster.takeSnapshot(follower);
      cluster.stop(follower);
      cluster.restart(follower);
      awaitReady(cluster, follower);
      awaitReady(cluster, cluster.add());
    }
    for (final String line :
        new String[] {
          "started an election in ballot \\S+: no heartbeat from a leader for \\d+ ms",
          "is transferring leadership to node \\d on request",
          "stepped down as leader in ballot \\S+: leadership transfer",
          "started an election in ballot \\S+: leadership transfer from node \\d",
          "became follower of node \\d in ballot \\S+ \\(the previous leader was node \\d\\)",
          "lost its leader(: no heartbeat from node \\d for|, .* own stall of) \\d+ ms",
          "WARN .* stepped down as leader in ballot \\S+: no quorum responded",
          "WARN .* has no quorum: it knows no leader",
          "has a quorum: node \\d is the leader, after \\d+ ms without one",
          "is taking a snapshot at instance \\d+ on request",
          "saved the snapshot of instance \\d+ \\(\\d+ bytes\\)",
          "loaded the snapshot of instance",
          "applied membership configuration 2 after instance \\d+: added observer 4 at ",
          "changed the role of node 4 from observer to server; changed the quorums from 2,2 to 3,3",
          ": configuration 2 needs a leader",
          "logged \\d+ ms late"
        }) {
      assertTrue(Pattern.compile(line).matcher(log()).find(), () -> line + " is not in " + log());
    }
  }

  @Test
  @Tag("slow")
  void shouldBeLiveButNotReadyWhileTheStateMachineIsSlow() {
    final CompletableFuture<Void> loaded = new CompletableFuture<>();
    final AtomicBoolean isRestarted = new AtomicBoolean();
    final AtomicReference<CompletableFuture<Void>> hashed = new AtomicReference<>(released);
    final Supplier<ScriptedMachine> machines =
        () ->
            new ScriptedMachine() {
              @Override
              public void loadSnapshot(final SnapshotInput input) {
                if (isRestarted.get()) {
                  loaded.join();
                }
                super.loadSnapshot(input);
              }

              @Override
              public long stateHash() {
                hashed.get().join();
                return count;
              }
            };
    try (LocalCluster cluster = LocalCluster.start(1, machines)) {
      try {
        awaitReady(cluster, 1);
        cluster.awaitSameState();
        assertTrue(cluster.takeSnapshot(1) > 0);
        cluster.stop(1);
        isRestarted.set(true);
        cluster.restart(1);
        final SynodNode node = cluster.node(1);
        assertEquals("is loading a snapshot", node.notReadyReason());
        assertEquals("", node.notLiveReason());
        loaded.complete(null);
        awaitReady(cluster, 1);

        hashed.set(new CompletableFuture<>());
        final CompletableFuture<?> hash = node.stateHash();
        await("a stall", () -> node.notReadyReason().startsWith("has not run its duty cycle"));
        assertTrue(node.notReadyReason().contains("because of stateHash()"), node::notReadyReason);
        assertEquals("", node.notLiveReason());
        hashed.get().complete(null);
        hash.join();
        awaitReady(cluster, 1);
      } finally {
        loaded.complete(null);
        hashed.get().complete(null);
      }
    }
    assertTrue(log().contains(" ms by stateHash()"), this::log);
    assertTrue(log().contains("is not ready: it was out of contact"), this::log);
  }

  @ParameterizedTest
  @ValueSource(strings = {"leader", "followers", "all"})
  @Tag("slow")
  void shouldBlameASlowCommandAndNeitherTheNetworkNorTheClocks(final String slow) {
    final Set<String> slowThreads = ConcurrentHashMap.newKeySet();
    try (LocalCluster cluster =
            LocalCluster.startWithTls(3, () -> slowOn(slowThreads), node -> {});
        SynodClient client = SynodClient.connect(cluster.clientContext("alice"))) {
      cluster.nodeIds().forEach(id -> awaitReady(cluster, id));
      final int leader = cluster.awaitLeader();
      cluster.nodeIds().stream()
          .filter(id -> slow.equals("all") || slow.equals("leader") == (id == leader))
          .forEach(id -> slowThreads.add("synod-" + id));
      err.reset();
      client.call(ScriptedMachine.buffer("add"), 0, 3, Duration.ofMinutes(1));
      final Pattern pause =
          Pattern.compile("paused for \\d+ ms by a command \\(principal=alice\\)");
      await("the pauses", () -> pause.matcher(log()).results().count() >= slowThreads.size());
      cluster.awaitSameState();
      cluster.nodeIds().forEach(id -> awaitReady(cluster, id));
      assertFalse(Pattern.compile("firewall|clock|NTP").matcher(log()).find(), this::log);
    }
  }

  /** Returns a state machine whose commands take three seconds on the named threads. */
  private static ScriptedMachine slowOn(final Set<String> threads) {
    return new ScriptedMachine() {
      @Override
      public void onCommand(
          final CommandContext context,
          final DirectBuffer buffer,
          final int offset,
          final int length) {
        if (threads.contains(Thread.currentThread().getName())) {
          new CompletableFuture<>().completeOnTimeout(null, 3, TimeUnit.SECONDS).join();
        }
        super.onCommand(context, buffer, offset, length);
      }
    };
  }

  private static boolean transfers(final LocalCluster cluster) {
    return cluster
        .node(cluster.awaitLeader())
        .transferLeadership()
        .handle((leader, failure) -> failure == null)
        .join();
  }

  private static boolean hasNoQuorum(final LocalCluster cluster, final int id) {
    return cluster.node(id).notReadyReason().startsWith("has no quorum");
  }

  private static boolean warnsAboutPeers(
      final LocalCluster cluster, final int id, final int peers) {
    return cluster.node(id).warnings().stream()
            .filter(text -> text.contains("no contact") || text.contains("it is down"))
            .flatMap(text -> Pattern.compile("node \\d+").matcher(text).results())
            .map(match -> match.group())
            .distinct()
            .count()
        == peers;
  }

  private void awaitReady(final LocalCluster cluster, final int id) {
    await("node " + id + " to be ready", () -> cluster.node(id).notReadyReason().isEmpty());
  }

  private void await(final String what, final Callable<Boolean> condition) {
    Await.await(polling(10), () -> what + ": " + log(), condition);
  }

  private String log() {
    return err.toString(UTF_8);
  }
}
