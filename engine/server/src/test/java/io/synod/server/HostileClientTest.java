package io.synod.server;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.client.SynodClient;
import io.synod.client.internal.core.SessionToken;
import io.synod.codec.client.CommandsEncoder;
import io.synod.codec.client.MessageHeaderEncoder;
import io.synod.codec.client.QueriesEncoder;
import io.synod.codec.frame.CommandEntry;
import io.synod.server.internal.runtime.metrics.Metric;
import io.synod.test.TestPorts;
import java.nio.file.Path;
import java.util.Random;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests that a node keeps serving other clients whatever an admitted client sends. */
@Tag("slow")
class HostileClientTest {
  private static final int BASE_PORT = TestPorts.reserve();
  private static final int MAX_COMMAND_LENGTH = 64;
  private static final int MESSAGES = 2_000;
  private static final SessionToken TOKEN = new SessionToken(TestCluster.CLUSTER_ID, 5, 6, 0, 0);
  private static final long[] NUMBERS = {
    Long.MIN_VALUE, -1, 0, 1, 2, 3, 1000, Long.MAX_VALUE - 1, Long.MAX_VALUE
  };

  private final Random random = new Random(7);
  private final UnsafeBuffer message = new UnsafeBuffer(new byte[1024]);
  private final UnsafeBuffer bytes = new UnsafeBuffer(new byte[128]);

  private final MessageHeaderEncoder header = new MessageHeaderEncoder();

  @Test
  @Timeout(120)
  void shouldSurviveAHostileAdmittedClient(@TempDir final Path directory) {
    try (TestCluster cluster =
        new TestCluster(
            directory,
            BASE_PORT,
            context -> context.maxCommandLength(MAX_COMMAND_LENGTH).sessionTimeoutMs(120_000),
            "server")) {
      cluster.startAll(1);
      cluster.awaitLeader();
      int sent = 0;
      while (sent < MESSAGES) {
        try (RawClient raw = RawClient.authenticated(cluster, 1)) {
          raw.connect(TOKEN, 1 + sent);
          raw.awaitConnected();
          do {
            raw.send(message, random.nextInt(4) > 0 ? commands() : queries());
          } while (++sent < MESSAGES && raw.isTolerated());
        }
      }

      assertTrue(cluster.metric(1, Metric.COMMANDS_RECEIVED) > MESSAGES / 10);
      assertTrue(cluster.metric(1, Metric.CLIENT_REJECTIONS) > MESSAGES / 100);
      final SynodClient client = cluster.connect(cluster.clientContext(1));
      cluster.await("an accepted offer", () -> client.offer(bytes, 0, 8) > 0);
      cluster.await("the reply", () -> !client.hasInFlightCommands());
      cluster.await("its session", () -> cluster.metric(1, Metric.SESSIONS) == 2);
    }
  }

  private int commands() {
    final CommandsEncoder encoder =
        new CommandsEncoder()
            .wrapAndApplyHeader(message, 0, header)
            .sequence(firstNumber())
            .confirmedThrough(number());
    return entries(encoder.limit());
  }

  /** Writes commands or queries, some of which are too long or corrupt. */
  private int entries(final int start) {
    int end = start;
    for (int i = random.nextInt(4); i >= 0; i--) {
      final int length = random.nextInt(128) == 0 ? MAX_COMMAND_LENGTH + 1 : random.nextInt(64);
      CommandEntry.write(message, end, bytes, 0, length);
      end += CommandEntry.lengthOf(length);
    }
    if (random.nextInt(16) == 0) {
      message.putByte(start + random.nextInt(end - start), (byte) random.nextInt());
    }
    return end;
  }

  private int queries() {
    final QueriesEncoder encoder =
        new QueriesEncoder().wrapAndApplyHeader(message, 0, header).number(firstNumber());

    message.putByte(
        MessageHeaderEncoder.ENCODED_LENGTH + QueriesEncoder.kindEncodingOffset(),
        (byte) (random.nextInt(16) == 0 ? random.nextInt() : 1 + random.nextInt(3)));
    return entries(encoder.limit());
  }

  /** A number below 1 ends the connection, so it is rare. */
  private long firstNumber() {
    return random.nextInt(16) == 0 ? number() : Math.max(1, number());
  }

  private long number() {
    return NUMBERS[random.nextInt(NUMBERS.length)];
  }
}
