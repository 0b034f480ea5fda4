package io.synod.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.api.Durability;
import io.synod.client.ReplyListener;
import io.synod.client.SynodClient;
import io.synod.paxos.AgreedSettings;
import io.synod.server.common.Membership;
import io.synod.server.internal.storage.datadir.JournalException;
import io.synod.server.internal.storage.datadir.StoredMembership;
import io.synod.server.internal.storage.journal.RecoveryProgress;
import io.synod.server.internal.storage.journal.tools.UnsafeRecovery;
import io.synod.test.TestPorts;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Raises and lowers the format version, the durability and max.command.length of a real cluster,
 * which never stops.
 */
@Timeout(120)
@Tag("slow")
class AgreedSettingsTest implements ReplyListener {
  private static final int BASE_PORT = TestPorts.reserve();
  private static final int FORMAT = AgreedSettings.HIGHEST_FORMAT_VERSION;
  private static final int SHORT = 2_000;
  private static final int LONG = 100_000;

  private final UnsafeBuffer command = new UnsafeBuffer(new byte[LONG]);
  private final List<String> outcomes = new ArrayList<>();

  @TempDir private Path directory;
  private TestCluster cluster;

  // The build and the settings of the next node that starts.
  private int highestFormat = FORMAT + 1;
  private Durability durability = Durability.REPLICATED;
  private int maxCommandLength = SHORT;

  @Test
  void shouldChangeTheAgreedSettingsWithoutAFullStop() {
    try (TestCluster nodes =
            new TestCluster(directory, BASE_PORT, this::configure, "server", "server", "server");
        SynodClient client =
            SynodClient.connect(
                nodes.clientContext(1, 2, 3).maxCommandLength(LONG).replyListener(this))) {
      cluster = nodes;
      // The nodes bootstrap at the older format version, so node 3 can run the older build.
      start(1, true);
      start(2, true);
      highestFormat = FORMAT;
      start(3, true);
      send(client, SHORT);
      assertNotReady(
          new MembershipChange().activateFormatVersion(FORMAT + 1), "node 3 supports format");
      assertNotReady(new MembershipChange().set("durability", "durable"), "durability=durable");

      upgradeOneByOne(client);
      final int lagging = raiseWithoutTellingOneNode();
      send(client, LONG);
      rollBackAndUpgradeAgain(lagging);
      lowerWithACommandInFlight(client);
      assertEquals(1, cluster.awaitHashes(1, 2, 3).stream().distinct().count());
    }
  }

  private void upgradeOneByOne(final SynodClient client) {
    highestFormat = FORMAT + 1;
    durability = Durability.DURABLE;
    maxCommandLength = LONG;
    for (int id = 1; id <= 3; id++) {
      cluster.stop(id);
      start(id, false);
      cluster.awaitLeader();
      send(client, SHORT);
    }
    assertThrows(IllegalArgumentException.class, () -> client.offer(command, 0, SHORT + 1));
  }

  /** Runs one follower and the others in turns, and stops it when the change has been chosen. */
  private int raiseWithoutTellingOneNode() {
    final int leader = cluster.awaitLeader();
    final int lagging = leader % 3 + 1;
    cluster.pause(lagging);
    final CompletableFuture<Membership> change =
        cluster
            .node(leader)
            .changeMembership(
                new MembershipChange()
                    .activateFormatVersion(FORMAT + 1)
                    .set("durability", "durable")
                    .set("max.command.length", Integer.toString(LONG))
                    .timeout(Duration.ofMinutes(1)));
    while (StoredMembership.read(directory.resolve("node-" + leader)).sealed() == null
        && !change.isDone()) {
      runFor(5, () -> cluster.runner(lagging).doWork() >= 0);
      runFor(20, () -> cluster.doWork() >= 0);
    }
    cluster.resume(lagging);
    cluster.stop(lagging);
    assertEquals(FORMAT + 1, result(change).formatVersion());
    return lagging;
  }

  private void rollBackAndUpgradeAgain(final int id) {
    highestFormat = FORMAT;
    durability = Durability.REPLICATED;
    maxCommandLength = SHORT;
    assertStops(id, "upgrade Synod on that node");
    assertEquals(1, StoredMembership.read(directory.resolve("node-" + id)).effective().number());

    highestFormat = FORMAT + 1;
    assertStops(id, "restart it with durability=durable");

    // The directory now holds the change, so the older build does not even start.
    highestFormat = FORMAT;
    final String refusal =
        assertThrows(IllegalArgumentException.class, () -> start(id, false)).getMessage();
    assertTrue(refusal.contains("upgrade Synod on that node"), refusal);
    final String ofTool =
        assertThrows(
                JournalException.class,
                () ->
                    UnsafeRecovery.open(directory.resolve("node-" + id), 0, RecoveryProgress.NONE))
            .getMessage();
    assertTrue(ofTool.contains("has format version " + (FORMAT + 1)), ofTool);

    highestFormat = FORMAT + 1;
    start(id, false);
    assertEquals(Durability.DURABLE, cluster.runner(id).config().durability());
    assertEquals(1, cluster.awaitHashes(1, 2, 3).stream().distinct().count());
  }

  /** One command is applied before the change, and the other two reach the leader after it. */
  private void lowerWithACommandInFlight(final SynodClient client) {
    send(client, 1);
    outcomes.clear();
    final long applied = cluster.machine(cluster.awaitLeader()).commands();
    assertTrue(client.offer(command, 0, SHORT + 1) > 0);
    cluster.await(
        "the command", () -> client.poll() >= 0 && cluster.machine(1).commands() > applied);
    assertTrue(client.offer(command, 0, SHORT + 2) > 0);
    assertTrue(client.offer(command, 0, SHORT) > 0);

    final MembershipChange change =
        new MembershipChange()
            .set("durability", "replicated")
            .set("max.command.length", Integer.toString(SHORT));
    result(
        cluster
            .node(cluster.awaitLeader())
            .changeMembership(change.timeout(Duration.ofMinutes(1))));
    cluster.await("all outcomes", () -> client.poll() >= 0 && !client.hasInFlightCommands());
    assertEquals(
        List.of("applied", "TOO_LONG: length=2002 max.command.length=2000", "applied"), outcomes);
    assertThrows(IllegalArgumentException.class, () -> client.offer(command, 0, SHORT + 1));

    // The log still holds the long command, so the buffers must not shrink.
    cluster.stop(1);
    start(1, false);
    assertEquals(Durability.REPLICATED, cluster.runner(1).config().durability());
    send(client, SHORT);
  }

  /** A node that already holds the chosen change stops during its start. */
  private void assertStops(final int id, final String remedy) {
    final String failure =
        assertThrows(
                RuntimeException.class,
                () -> {
                  start(id, false);
                  cluster.await("the stop", () -> false);
                })
            .getMessage();
    assertTrue(failure.startsWith("node " + id) && failure.contains(remedy), failure);
    if (cluster.runner(id) != null) {
      cluster.stop(id);
    }
  }

  private void assertNotReady(final MembershipChange change, final String reason) {

    cluster.await(
        "a rejection for " + reason,
        () -> {
          final CompletableFuture<Membership> result =
              cluster.node(cluster.awaitLeader()).changeMembership(change);
          return assertThrows(CompletionException.class, () -> result(result))
              .getMessage()
              .contains(reason);
        });
  }

  private void configure(final NodeContext context) {
    context
        .durability(durability)
        .maxCommandLength(maxCommandLength)
        .set("format.version", FORMAT)
        .electionTimeoutMs(400);
    context.builder().highestFormatVersion(highestFormat);
  }

  private void start(final int id, final boolean bootstrap) {
    cluster.start(id, bootstrap, new EchoMachine().replyLength(1));
  }

  private void send(final SynodClient client, final int length) {
    outcomes.clear();
    cluster.await("an accepted offer", () -> client.poll() >= 0 && isOffered(client, length));
    cluster.await("the reply", () -> client.poll() >= 0 && !client.hasInFlightCommands());
    assertEquals(List.of("applied"), outcomes);
  }

  /** A client learns of a higher limit only when it connects to the next leader. */
  private boolean isOffered(final SynodClient client, final int length) {
    try {
      return client.offer(command, 0, length) > 0;
    } catch (final IllegalArgumentException e) {
      return false;
    }
  }

  private Membership result(final CompletableFuture<Membership> change) {
    cluster.await("the change", change::isDone);
    return change.join();
  }

  private static void runFor(final long ms, final BooleanSupplier dutyCycle) {
    final long endNs = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(ms);
    while (dutyCycle.getAsBoolean() && System.nanoTime() - endNs < 0) {
      Thread.onSpinWait();
    }
  }

  @Override
  public void onReply(
      final long sequence,
      final long instance,
      final DirectBuffer buffer,
      final int offset,
      final int length) {
    outcomes.add("applied");
  }

  @Override
  public void onRejected(final long sequence, final String reason) {
    outcomes.add(reason);
  }
}
