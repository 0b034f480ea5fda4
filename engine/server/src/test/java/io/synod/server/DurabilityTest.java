package io.synod.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.api.Durability;
import io.synod.client.SynodClient;
import io.synod.client.internal.core.SessionToken;
import io.synod.server.common.SafetyStopException;
import io.synod.server.internal.runtime.metrics.Metric;
import io.synod.server.internal.storage.datadir.JournalException;
import io.synod.server.internal.storage.journal.FailingJournals;
import io.synod.test.TestPorts;
import java.nio.file.Path;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Durability levels of real nodes over loopback. */
@Timeout(120)
@Tag("slow")
@Tag("essential")
class DurabilityTest {
  private static final int BASE_PORT = TestPorts.reserve();

  @TempDir private Path directory;

  private final UnsafeBuffer command = new UnsafeBuffer(new byte[128]);
  private Durability level = Durability.DURABLE;

  @Test
  void shouldStopVotingAfterAFailedFsyncWhileTheOthersContinue() {
    final FailingJournals journals = new FailingJournals();
    try (TestCluster cluster = cluster("server", "server", "server")) {
      cluster.startAll(2);
      final SynodNode third =
          TestCluster.launchOnJournal(
              cluster.context(3).bootstrap(true), new EchoMachine(), journals::open);
      try (third) {
        final SynodClient client = cluster.connect(cluster.clientContext(1, 2));
        cluster.await("a leader", () -> cluster.leader() != 0 && third.doWork() >= 0);
        send(cluster, client);
        assertEquals("", third.failure());

        journals.fail();
        send(cluster, client);
        final JournalException failure =
            assertThrows(
                JournalException.class,
                () -> cluster.await("the failure", () -> third.doWork() < 0));
        assertEquals(failure.getMessage(), third.failure());
        assertTrue(third.notReadyReason().startsWith("has failed"), third::notReadyReason);
        assertEquals("", third.notLiveReason());
        assertTrue(third.failure().contains("reason=Input/output error"), third::failure);
        assertThrows(IllegalStateException.class, () -> third.doWork());
      }
      final String refusal =
          assertThrows(SafetyStopException.class, () -> cluster.start(3, false, new EchoMachine()))
              .getMessage();
      assertTrue(refusal.contains("Input/output error") && refusal.contains("reboot"), refusal);
      send(cluster, client(cluster));
    }
  }

  @Test
  void shouldElectNobodyIfTheNodesAreBootstrappedAtDifferentLevels() {
    try (TestCluster cluster = cluster("server", "server")) {
      cluster.start(1, true, new EchoMachine());
      level = Durability.REPLICATED;
      cluster.start(2, true, new EchoMachine());
      cluster.await(
          "a warning", () -> cluster.runner(1).events(0).toString().contains("settings differ"));
      assertEquals(0, cluster.leader());
      assertEquals(0, cluster.metric(1, Metric.ELECTIONS));
    }
  }

  @ParameterizedTest
  @EnumSource(Durability.class)
  void shouldStateTheAgreedLevelToAClient(final Durability durability) {
    level = durability;
    try (TestCluster cluster = cluster("server")) {
      cluster.startAll(1);
      if (durability == Durability.REPLICATED) {
        // A node that runs at a stronger level promises no more than its cluster has agreed on.
        cluster.stop(1);
        level = Durability.DURABLE;
        cluster.start(1, false, new EchoMachine());
      }
      cluster.awaitLeader();
      try (RawClient raw = RawClient.authenticated(cluster, 1)) {
        raw.connect(new SessionToken(TestCluster.CLUSTER_ID, 7, 8, 0, 0), 1);
        assertEquals(durability.name(), raw.awaitConnected().durability().name());
      }
    }
  }

  private TestCluster cluster(final String... roles) {
    return new TestCluster(directory, BASE_PORT, context -> context.durability(level), roles);
  }

  private SynodClient client(final TestCluster cluster) {
    return cluster.connect(cluster.clientContext(1));
  }

  private void send(final TestCluster cluster, final SynodClient client) {
    cluster.await("an accepted offer", () -> client.offer(command, 0, 8) > 0);
    cluster.await("the reply", () -> !client.hasInFlightCommands());
  }
}
