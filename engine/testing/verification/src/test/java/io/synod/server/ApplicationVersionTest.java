package io.synod.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.api.Declaration;
import io.synod.api.EventContext;
import io.synod.api.StateMachine;
import io.synod.client.AsyncClient;
import io.synod.client.ClientContext;
import io.synod.examples.upgrade.AccountV1;
import io.synod.examples.upgrade.AccountV2;
import io.synod.server.common.MembershipChangeException;
import io.synod.server.internal.config.NodeConfig;
import io.synod.server.internal.node.startup.RestoreSource;
import io.synod.server.internal.node.startup.RestoredData;
import io.synod.server.internal.runtime.metrics.Metric;
import io.synod.server.internal.storage.snapshot.SnapshotDirectory;
import io.synod.testkit.LocalCluster;
import io.synod.testkit.StateMachineHarness;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionException;
import java.util.function.Supplier;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

/** Upgrades the example account, in the harness and on real nodes. */
@Timeout(300)
class ApplicationVersionTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(60);

  @TempDir private Path temp;
  private Supplier<StateMachine> release = AccountV1::new;

  /** A later release, which has dropped the code of version 1. */
  private static final class WithoutVersion1 extends AccountV2 {
    @Override
    public Declaration declaration() {
      return Declaration.DEFAULT.withVersions(2, 2);
    }
  }

  @Test
  void shouldUpgradeAndRollBackInTheHarness() {
    final StateMachineHarness<StateMachine> harness = StateMachineHarness.of(AccountV1::new);
    final long session = harness.openSession("");
    assertEquals("version=1 dollars=5", text(harness.command(session, deposit(5))));

    harness.restartWith(AccountV2::new); // the new code behaves like the old one
    assertEquals("version=1 dollars=7", text(harness.command(session, deposit(2))));
    harness.restartWith(AccountV1::new); // a rollback loads the new code's snapshot
    final byte[] oldSnapshot = harness.restartWith(AccountV2::new);

    harness.activateVersion(2);
    assertEquals("version=2 cents=799 fees=1", text(harness.command(session, deposit(1))));

    harness.loadSnapshot(1, oldSnapshot); // as after the restore of an old backup
    assertEquals("version=1 dollars=8", text(harness.command(session, deposit(1))));

    assertFails("only version 2, not version 1", () -> harness.restartWith(WithoutVersion1::new));
    assertFails("only versions 1 to 2, not version 3", () -> harness.activateVersion(3));
    harness.activateVersion(2);
    assertFails("only a later version", () -> harness.activateVersion(1));
    assertFails("only version 1, not version 2", () -> harness.restartWith(AccountV1::new));
    harness.restartWith(WithoutVersion1::new);
    assertEquals("version=2 cents=800 fees=0", text(harness.query(session, new byte[0])));
  }

  @Test
  void shouldActivateEverySkippedVersionButNotTheFirst() {
    final List<String> calls = new ArrayList<>();
    final Supplier<StateMachine> fourth =
        () ->
            new AccountV2() {
              @Override
              public Declaration declaration() {
                return Declaration.DEFAULT.withVersions(1, 4);
              }

              @Override
              public void onVersionActivated(final EventContext context, final int version) {
                calls.add(version + "=" + context.applicationVersion());
                context.schedule(version, context.clusterTimeNs() + 1);
              }
            };
    assertEquals(4, StateMachineHarness.of(fourth).applicationVersion());
    final StateMachineHarness<StateMachine> harness =
        StateMachineHarness.of(fourth, new NodeContext().set("application.version", 2));

    harness.activateVersion(4);

    assertEquals(List.of("3=3", "4=4"), calls);
    assertEquals(2, harness.timerCount());
  }

  @Test
  void shouldCheckTheDeterminismOfAMigration() {
    final NodeContext checked = new NodeContext().set("application.version", 1);
    final StateMachineHarness<StateMachine> sound = StateMachineHarness.of(AccountV2::new, checked);
    final long session = sound.openSession("");
    sound.command(session, deposit(5));
    sound.activateVersion(2);
    assertEquals("version=2 cents=599 fees=1", text(sound.command(session, deposit(1))));
    sound.verifyReplay();

    final int[] shared = {0};
    final StateMachineHarness<StateMachine> unsound =
        StateMachineHarness.of(
            () ->
                new AccountV2() {

                  @Override
                  public void onVersionActivated(final EventContext context, final int version) {
                    context.cancel(shared[0]++);
                  }
                },
            checked);
    unsound.activateVersion(2);
    final AssertionError failure = assertThrows(AssertionError.class, unsound::verifyReplay);
    assertTrue(failure.getMessage().contains("not deterministic"), failure::toString);
  }

  @Test
  void shouldCreateNothingIfTheCodeLacksTheFirstVersion() {
    final NodeContext context = new NodeContext();
    single(1, "127.0.0.1:1").forEach(context::set);
    context.bootstrap(true).set("application.version", 2);
    assertFails(
        "application.version=2, but the state machine supports only version 1",
        () -> SynodNode.launch(context, new AccountV1()).close());
    assertFalse(Files.exists(context.dataDirectory()));
  }

  @Test
  @Tag("slow")
  void shouldUpgradeRollBackReplayAndRestoreRealNodes() throws IOException {
    final Map<Integer, Path> directories = new HashMap<>();
    try (LocalCluster cluster =
        LocalCluster.start(
            3,
            () -> release.get(),
            context -> {
              context
                  .applicationName("account")
                  .set("state.hash.interval.ms", 1)
                  .set("history.max.bytes", 0);
              directories.put(context.nodeId(), context.dataDirectory());
            })) {
      final Path oldBackup;
      final Path newBackup;
      try (AsyncClient client = AsyncClient.launch(cluster.clientContext())) {
        assertEquals("version=1 dollars=1", call(client, 1));
        restart(cluster, 1, AccountV2::new);
        assertEquals("version=1 dollars=2", call(client, 1));
        cluster.awaitSameState();
        assertEquals(hash(cluster, 1), hash(cluster, 2), "both releases save the same state");
        oldBackup = backUp(cluster, 1, directories.get(1));

        restart(cluster, 1, AccountV1::new);
        assertEquals("version=1 dollars=3", call(client, 1));
        cluster.awaitSameState();
        for (int id = 1; id <= 3; id++) {
          restart(cluster, id, AccountV2::new);
          assertEquals("version=1 dollars=" + (3 + id), call(client, 1));
        }
        activate(() -> cluster.node(cluster.awaitLeader()));
        assertEquals("version=2 cents=699 fees=1", call(client, 1));
        cluster.awaitSameState();

        newBackup = refuseOtherReleases(cluster, directories.get(2));
        assertEquals("version=2 cents=798 fees=2", call(client, 1));
        joinFromASnapshot(cluster);
      }
      for (final int id : cluster.nodeIds()) {
        assertEquals(0, cluster.node(id).metric(Metric.PEER_DIVERGED_INSTANCE.key(), -1));
        cluster.stop(id);
      }
      restoreOldBackup(oldBackup, cluster.endpoint(1));
      restoreNewBackup(newBackup, cluster.endpoint(2));
    }
  }

  /** Node 1 has a snapshot of version 1, and node 2 replays its log from the start. */
  private Path refuseOtherReleases(final LocalCluster cluster, final Path directoryOfNode2)
      throws IOException {
    assertFails(
        "the log needs application version 2, but this code is too old",
        () -> restart(cluster, 1, AccountV1::new));
    assertFails(
        "needs application version 1, but this code is too new",
        () -> restart(cluster, 1, WithoutVersion1::new));
    restart(cluster, 1, AccountV2::new);

    restart(cluster, 2, WithoutVersion1::new);
    assertFails(
        "instance 1 of the log needs application version 1, but this code is too new",
        () -> cluster.node(2).terminationFuture().join());
    restart(cluster, 2, AccountV2::new);
    cluster.awaitSameState();
    final Path backup = backUp(cluster, 2, directoryOfNode2);
    restart(cluster, 2, WithoutVersion1::new);
    return backup;
  }

  /** The new node cannot apply the start of the log, and skips it and the activation. */
  private void joinFromASnapshot(final LocalCluster cluster) {
    cluster.awaitSameState();
    cluster.nodeIds().forEach(cluster::takeSnapshot);
    release = WithoutVersion1::new;
    final int id = cluster.add();
    cluster.awaitSameState();
    assertEquals(1, cluster.node(id).metric(Metric.SNAPSHOTS_INSTALLED.key(), -1));
  }

  private void restoreOldBackup(final Path backup, final String endpoint) {
    final Map<String, String> settings = single(2, endpoint);
    settings.put("application.version", "2");
    assertFails("the backup has application version 1", () -> restore(backup, settings));
    settings.remove("application.version");
    final NodeContext context = restore(backup, settings);
    try (SynodNode node = SynodNode.launch(context, new AccountV2());
        AsyncClient client = connect(2, endpoint)) {
      assertEquals("version=1 dollars=3", call(client, 1));
      activate(() -> node);
      assertEquals("version=2 cents=399 fees=1", call(client, 1));
    }
  }

  private void restoreNewBackup(final Path backup, final String endpoint) {
    try (SynodNode node =
            SynodNode.launch(restore(backup, single(3, endpoint)), new WithoutVersion1());
        AsyncClient client = connect(3, endpoint)) {
      assertEquals("version=2 cents=798 fees=2", call(client, 1));
      assertEquals(1, node.membership().join().number());
    }
  }

  private static NodeContext restore(final Path backup, final Map<String, String> settings) {
    final NodeConfig.Builder builder = NodeConfig.builder();
    settings.forEach(builder::set);
    RestoredData.create(
        builder.build(), RestoreSource.of(backup), List.of(), bytes -> {}, approved -> true);
    final NodeContext context = new NodeContext();
    settings.forEach(context::set);
    return context;
  }

  private Map<String, String> single(final long clusterId, final String endpoint) {
    return new HashMap<>(
        Map.of(
            "cluster.id",
            Long.toString(clusterId),
            "node.id",
            "1",
            "members",
            "1=" + endpoint,
            "application.name",
            "account",
            "data.dir",
            temp.resolve("cluster-" + clusterId).toString(),
            "idle.strategy",
            "back-off",
            "segment.length",
            Integer.toString(8 << 20),
            "term.length",
            Integer.toString(1 << 20)));
  }

  private Path backUp(final LocalCluster cluster, final int id, final Path directory)
      throws IOException {
    final Path file =
        SnapshotDirectory.file(directory.resolve("snapshots"), cluster.takeSnapshot(id));
    return Files.copy(file, temp.resolve("backup-" + id));
  }

  private void restart(
      final LocalCluster cluster, final int id, final Supplier<StateMachine> code) {
    release = code;
    cluster.restart(id);
  }

  private static void activate(final Supplier<SynodNode> leader) {
    final MembershipChange change = new MembershipChange().activateApplicationVersion(2);
    final long startNs = System.nanoTime();
    while (true) {
      try {
        leader.get().changeMembership(change).join();
        return;
      } catch (final CompletionException e) {
        if (!(e.getCause() instanceof MembershipChangeException)
            || System.nanoTime() - startNs > TIMEOUT.toNanos()) {
          throw e;
        }
      }
    }
  }

  private static long hash(final LocalCluster cluster, final int id) {
    return cluster.node(id).fullStateHash().join().hash();
  }

  private static AsyncClient connect(final long clusterId, final String endpoint) {
    return AsyncClient.launch(new ClientContext().clusterId(clusterId).ingressEndpoints(endpoint));
  }

  private static String call(final AsyncClient client, final long dollars) {
    return text(client.call(new UnsafeBuffer(deposit(dollars)), 0, Long.BYTES, TIMEOUT));
  }

  private static byte[] deposit(final long dollars) {
    final byte[] command = new byte[Long.BYTES];
    new UnsafeBuffer(command).putLong(0, dollars);
    return command;
  }

  private static String text(final DirectBuffer reply) {
    return reply.getStringWithoutLengthAscii(0, reply.capacity());
  }

  private static void assertFails(final String expected, final Executable action) {
    final RuntimeException failure = assertThrows(RuntimeException.class, action);
    assertTrue(String.valueOf(failure.getMessage()).contains(expected), failure::toString);
  }
}
