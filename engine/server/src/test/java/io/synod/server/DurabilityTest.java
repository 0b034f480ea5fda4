package io.synod.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.aeron.Aeron;
import io.aeron.ExclusivePublication;
import io.aeron.Subscription;
import io.aeron.driver.MediaDriver;
import io.aeron.driver.ThreadingMode;
import io.synod.api.Durability;
import io.synod.client.SynodClient;
import io.synod.client.internal.net.RawClient;
import io.synod.codec.internal.client.CommandsEncoder;
import io.synod.codec.internal.client.ConnectEncoder;
import io.synod.codec.internal.client.ConnectedDecoder;
import io.synod.codec.internal.client.MessageHeaderDecoder;
import io.synod.codec.internal.client.MessageHeaderEncoder;
import io.synod.codec.internal.client.RepliesDecoder;
import io.synod.codec.internal.frame.CommandEntry;
import io.synod.codec.internal.frame.FrameWriter;
import io.synod.server.common.SafetyStopException;
import io.synod.server.internal.datadir.JournalException;
import io.synod.server.internal.host.TestPorts;
import io.synod.server.internal.journal.FailingJournals;
import io.synod.server.internal.metrics.Metric;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;
import org.agrona.DirectBuffer;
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
  private long sessionId;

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
      final Metric dropped = Metric.PEER_MESSAGES_DROPPED;
      cluster.await("refusals", () -> cluster.metric(1, dropped, "foreign_configuration") > 2);
      cluster.await("refusals", () -> cluster.metric(2, dropped, "foreign_configuration") > 2);
      assertEquals(0, cluster.leader());
      assertEquals(0, cluster.metric(1, Metric.ELECTIONS));
    }
  }

  @ParameterizedTest
  @EnumSource(Durability.class)
  void shouldStateTheAgreedLevelInEveryReply(final Durability durability) {
    level = durability;
    final Map<String, String> heard = new TreeMap<>();
    try (TestCluster cluster = cluster("server");
        MediaDriver driver =
            MediaDriver.launchEmbedded(
                new MediaDriver.Context()
                    .threadingMode(ThreadingMode.INVOKER)
                    .dirDeleteOnShutdown(true));
        Aeron aeron =
            Aeron.connect(
                new Aeron.Context()
                    .aeronDirectoryName(driver.aeronDirectoryName())
                    .useConductorAgentInvoker(true)
                    .driverAgentInvoker(driver.sharedAgentInvoker()))) {
      cluster.startAll(1);
      if (durability == Durability.REPLICATED) {
        // A node that runs at a stronger level promises no more than its cluster has agreed on.
        cluster.stop(1);
        level = Durability.DURABLE;
        cluster.start(1, false, new EchoMachine());
      }
      cluster.awaitLeader();
      final RawClient raw = RawClient.open(aeron, cluster.endpoint(1));
      final Subscription egress = raw.egress();
      final ExclusivePublication ingress = raw.ingress();
      final Runnable dutyCycle =
          () -> {
            driver.sharedAgentInvoker().invoke();
            aeron.conductorAgentInvoker().invoke();
            egress.poll((buffer, offset, length, header) -> note(buffer, offset, heard), 10);
          };
      final int connect = connect();
      send(cluster, ingress, connect, dutyCycle);
      cluster.await("a connection", () -> ran(dutyCycle) && heard.containsKey("connected"));
      send(cluster, ingress, command(sessionId), dutyCycle);
      cluster.await("a reply", () -> ran(dutyCycle) && heard.containsKey("replies"));
    }
    assertEquals(Map.of("connected", durability.name(), "replies", durability.name()), heard);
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

  private void send(
      final TestCluster cluster,
      final ExclusivePublication ingress,
      final int length,
      final Runnable dutyCycle) {
    new FrameWriter().put(TestCluster.CLUSTER_ID, command, 0, length);
    cluster.await(
        "the message to leave", () -> ran(dutyCycle) && ingress.offer(command, 0, length) > 0);
  }

  private int connect() {
    return MessageHeaderEncoder.ENCODED_LENGTH
        + new ConnectEncoder()
            .wrapAndApplyHeader(command, 0, new MessageHeaderEncoder())
            .clientId(7)
            .nonce(8)
            .sessionId(0)
            .epoch(1)
            .window(16)
            .challengeId(0)
            .responseEndpoint("")
            .putCredentials(new byte[0], 0, 0)
            .encodedLength();
  }

  private int command(final long sessionId) {
    new CommandsEncoder()
        .wrapAndApplyHeader(command, 0, new MessageHeaderEncoder())
        .sessionId(sessionId)
        .sequence(1)
        .confirmedThrough(0);
    final int at = MessageHeaderEncoder.ENCODED_LENGTH + CommandsEncoder.BLOCK_LENGTH;
    CommandEntry.write(command, at, new UnsafeBuffer(new byte[8]), 0, 8);
    return at + CommandEntry.lengthOf(8);
  }

  private static boolean ran(final Runnable dutyCycle) {
    dutyCycle.run();
    return true;
  }

  private void note(final DirectBuffer buffer, final int offset, final Map<String, String> heard) {
    final MessageHeaderDecoder header = new MessageHeaderDecoder().wrap(buffer, offset);
    switch (header.templateId()) {
      case ConnectedDecoder.TEMPLATE_ID -> {
        final ConnectedDecoder connected =
            new ConnectedDecoder().wrapAndApplyHeader(buffer, offset, header);
        sessionId = connected.sessionId();
        heard.put("connected", connected.durability().name());
      }
      case RepliesDecoder.TEMPLATE_ID ->
          heard.put(
              "replies",
              new RepliesDecoder().wrapAndApplyHeader(buffer, offset, header).durability().name());
      default -> {
        // This response carries no durability level.
      }
    }
  }
}
