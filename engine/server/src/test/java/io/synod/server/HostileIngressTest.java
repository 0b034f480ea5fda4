package io.synod.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.aeron.Aeron;
import io.aeron.ExclusivePublication;
import io.aeron.driver.MediaDriver;
import io.aeron.driver.ThreadingMode;
import io.synod.client.SynodClient;
import io.synod.client.internal.core.IngressPublisher;
import io.synod.client.internal.core.IngressPublisher.Purpose;
import io.synod.client.internal.core.SessionToken;
import io.synod.client.internal.net.AeronMessageChannel;
import io.synod.client.internal.net.RawClient;
import io.synod.client.internal.protocol.ClientStreams;
import io.synod.codec.internal.client.CommandsEncoder;
import io.synod.codec.internal.client.ConnectEncoder;
import io.synod.codec.internal.client.DisconnectEncoder;
import io.synod.codec.internal.client.KeepAliveEncoder;
import io.synod.codec.internal.client.MessageHeaderEncoder;
import io.synod.codec.internal.client.QueriesEncoder;
import io.synod.codec.internal.frame.FrameWriter;
import io.synod.server.internal.host.TestPorts;
import io.synod.server.internal.metrics.Metric;
import java.nio.ByteOrder;
import java.nio.file.Path;
import java.util.Random;
import java.util.function.BooleanSupplier;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests that a node keeps serving its clients whatever arrives on the ingress. */
@Tag("slow")
@Tag("essential")
class HostileIngressTest {
  private static final int MESSAGES = 20_000;
  private static final int HEAD_LENGTH = 24;

  /** More than the 2 * (1 + 64) streams that a node with a limit of one session accepts. */
  private static final int SILENT_STREAMS = 200;

  private static final long SESSION_ID = 99;

  private final Random random = new Random(5);
  private final UnsafeBuffer message = new UnsafeBuffer(new byte[1024]);
  private final MessageHeaderEncoder header = new MessageHeaderEncoder();
  private final FrameWriter seal = new FrameWriter();
  private long clusterId;
  private long sent;

  @Test
  @Timeout(120)
  void shouldCountAndDropWhenMessagesAreHostile(@TempDir final Path directory) {
    try (TestCluster cluster = TestCluster.ofServers(directory, TestPorts.reserve(), 1);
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
      cluster.awaitLeader();
      // The media driver lets only an authenticated stream carry this much data.
      final ExclusivePublication publication = RawClient.open(aeron, cluster.endpoint(1)).ingress();
      final IngressPublisher publisher =
          new IngressPublisher(new SessionToken(TestCluster.CLUSTER_ID, 5, 6, 0, 0), 8, false);
      final BooleanSupplier connect =
          () ->
              driver.sharedAgentInvoker().invoke() >= 0
                  && publisher.connect(
                          new AeronMessageChannel(publication),
                          1,
                          "",
                          0,
                          new byte[0],
                          Purpose.CONNECT)
                      > 0;
      cluster.await("the Connect to leave", connect);
      cluster.await(
          "a session",
          () ->
              driver.sharedAgentInvoker().invoke() >= 0 && cluster.metric(1, Metric.SESSIONS) == 1);
      while (sent < MESSAGES) {
        // The node closes a connection that sends nothing valid for seconds, as on a busy host.
        if (sent % 500 == 499) {
          cluster.await("the Connect to leave", connect);
        }
        final int length = next();
        cluster.await(
            "the message to leave",
            () -> {
              driver.sharedAgentInvoker().invoke();
              return publication.offer(message, 0, length) > 0;
            });
      }
      cluster.await(
          "the messages to be validated",
          () -> {
            driver.sharedAgentInvoker().invoke();
            return judged(cluster) > MESSAGES / 2;
          });
      assertTrue(cluster.metric(1, Metric.CLIENT_MESSAGES_DROPPED, "malformed") > MESSAGES / 20);
      assertTrue(
          cluster.metric(1, Metric.CLIENT_MESSAGES_DROPPED, "unknown_session") > MESSAGES / 100);
      assertTrue(cluster.metric(1, Metric.CLIENT_MESSAGES_DROPPED, "corrupted") > MESSAGES / 20);
      assertTrue(
          cluster.metric(1, Metric.CLIENT_MESSAGES_DROPPED, "foreign_cluster") > MESSAGES / 100);

      final SynodClient client = cluster.connect(cluster.clientContext(1));
      cluster.await("an accepted offer", () -> client.offer(message, 0, 8) > 0);
      cluster.await("the reply", () -> !client.hasInFlightCommands());
      assertEquals(1, cluster.machine(1).commands());
    }
  }

  /** Opens more streams than the node accepts. It must evict them and then admit a real client. */
  @Test
  @Timeout(120)
  void shouldEvictStreamsThatCarryNoRequest(@TempDir final Path directory) {
    try (TestCluster cluster =
            new TestCluster(
                directory,
                TestPorts.reserve(),
                context -> context.set("session.limit", 1).sessionTimeoutMs(1_000),
                "server");
        MediaDriver driver =
            MediaDriver.launchEmbedded(
                new MediaDriver.Context()
                    .threadingMode(ThreadingMode.SHARED)
                    .publicationTermBufferLength(64 * 1024)
                    .dirDeleteOnShutdown(true));
        Aeron aeron =
            Aeron.connect(new Aeron.Context().aeronDirectoryName(driver.aeronDirectoryName()))) {
      cluster.startAll(1);
      cluster.awaitLeader();
      for (int i = 0; i < SILENT_STREAMS; i++) {
        aeron.addExclusivePublication(
            "aeron:udp?endpoint=" + cluster.endpoint(1), ClientStreams.INGRESS);
      }
      cluster.await("the first eviction", () -> cluster.metric(1, Metric.IDLE_STREAMS_EVICTED) > 0);

      final SynodClient client = cluster.connect(cluster.clientContext(1));
      cluster.await("an accepted offer", () -> client.offer(message, 0, 8) > 0);
      cluster.await("the reply", () -> !client.hasInFlightCommands());
    }
  }

  private static long judged(final TestCluster cluster) {
    return cluster.metric(1, Metric.CLIENT_MESSAGES_DROPPED, "malformed")
        + cluster.metric(1, Metric.CLIENT_MESSAGES_DROPPED, "corrupted")
        + cluster.metric(1, Metric.CLIENT_MESSAGES_DROPPED, "foreign_cluster")
        + cluster.metric(1, Metric.CLIENT_MESSAGES_DROPPED, "unknown_session")
        + cluster.metric(1, Metric.CLIENTS_OVER_LIMIT);
  }

  /** Three of four messages get a valid checksum, so that they reach the later checks. */
  private int next() {
    final int length = draw();
    if (length >= HEAD_LENGTH && random.nextInt(4) > 0) {
      seal.put(clusterId, message, 0, length);
    }
    return length;
  }

  /** Writes a message that is random or truncated, or has a false length, endpoint or session. */
  private int draw() {
    sent++;
    for (int i = 0; i < message.capacity(); i++) {
      message.putByte(i, (byte) random.nextInt());
    }
    if (random.nextInt(8) == 0) {
      return random.nextInt(200);
    }
    final int length = encode();
    for (int i = random.nextInt(3); i > 0; i--) {
      message.putByte(random.nextInt(8), (byte) random.nextInt());
    }
    return random.nextInt(3) == 0 ? random.nextInt(length) : length;
  }

  private int encode() {
    final int body = MessageHeaderEncoder.ENCODED_LENGTH;
    clusterId = TestCluster.CLUSTER_ID;
    switch (random.nextInt(5)) {
      case 0 -> {
        new CommandsEncoder()
            .wrapAndApplyHeader(message, 0, header)
            .sessionId(SESSION_ID)
            .sequence(random.nextLong());
        return data(body + CommandsEncoder.BLOCK_LENGTH);
      }
      case 1 -> {
        // None of these may connect.
        clusterId = random.nextLong();
        new ConnectEncoder()
            .wrapAndApplyHeader(message, 0, header)
            .clientId(SESSION_ID)
            .sessionId(random.nextBoolean() ? 0 : random.nextLong())
            .epoch(random.nextLong());
        return data(body + ConnectEncoder.BLOCK_LENGTH);
      }
      case 2 -> {
        new QueriesEncoder()
            .wrapAndApplyHeader(message, 0, header)
            .sessionId(SESSION_ID)
            .number(random.nextLong());
        return data(body + QueriesEncoder.BLOCK_LENGTH);
      }
      case 3 -> {
        new KeepAliveEncoder().wrapAndApplyHeader(message, 0, header).sessionId(SESSION_ID);
        return body + KeepAliveEncoder.BLOCK_LENGTH;
      }
      default -> {
        new DisconnectEncoder().wrapAndApplyHeader(message, 0, header).sessionId(SESSION_ID);
        return body + DisconnectEncoder.BLOCK_LENGTH;
      }
    }
  }

  private int data(final int at) {
    final int length = random.nextInt(100);
    final int claimed =
        switch (random.nextInt(4)) {
          case 0 -> random.nextInt();
          case 1 -> Integer.MAX_VALUE - random.nextInt(64);
          case 2 -> length + 1 + random.nextInt(1000);
          default -> length;
        };
    message.putInt(at, claimed, ByteOrder.LITTLE_ENDIAN);
    return at + Integer.BYTES + length;
  }
}
