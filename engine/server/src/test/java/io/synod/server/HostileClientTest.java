package io.synod.server;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.aeron.Aeron;
import io.aeron.ExclusivePublication;
import io.aeron.Subscription;
import io.aeron.driver.MediaDriver;
import io.aeron.driver.ThreadingMode;
import io.synod.client.SynodClient;
import io.synod.client.internal.net.RawClient;
import io.synod.codec.internal.client.CommandsEncoder;
import io.synod.codec.internal.client.ConnectEncoder;
import io.synod.codec.internal.client.ConnectedDecoder;
import io.synod.codec.internal.client.MessageHeaderDecoder;
import io.synod.codec.internal.client.MessageHeaderEncoder;
import io.synod.codec.internal.client.QueriesEncoder;
import io.synod.codec.internal.frame.CommandEntry;
import io.synod.codec.internal.frame.FrameWriter;
import io.synod.server.internal.host.TestPorts;
import io.synod.server.internal.metrics.Metric;
import java.nio.file.Path;
import java.util.Random;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests that a node keeps serving other clients whatever an admitted client sends. */
class HostileClientTest {
  private static final int BASE_PORT = TestPorts.reserve();
  private static final int MAX_COMMAND_LENGTH = 64;
  private static final int MESSAGES = 20_000;
  private static final int MESSAGES_PER_CONNECTION = 500;
  private static final long[] NUMBERS = {
    Long.MIN_VALUE, -1, 0, 1, 2, 3, 1000, Long.MAX_VALUE - 1, Long.MAX_VALUE
  };

  private final Random random = new Random(7);
  private final UnsafeBuffer message = new UnsafeBuffer(new byte[1024]);
  private final UnsafeBuffer bytes = new UnsafeBuffer(new byte[128]);
  private final FrameWriter seal = new FrameWriter();
  private final MessageHeaderEncoder header = new MessageHeaderEncoder();
  private final ConnectedDecoder connected = new ConnectedDecoder();
  private long epoch;
  private long answeredEpoch;
  private long sessionId;

  @Test
  @Timeout(120)
  void shouldSurviveAHostileAdmittedClient(@TempDir final Path directory) {
    try (TestCluster cluster =
            new TestCluster(
                directory,
                BASE_PORT,
                context -> context.maxCommandLength(MAX_COMMAND_LENGTH),
                "server");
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
      cluster.awaitLeader();
      final RawClient raw = RawClient.open(aeron, cluster.endpoint(1));
      final Subscription answers = raw.egress();
      final ExclusivePublication publication = raw.ingress();
      final Runnable dutyCycle =
          () -> {
            driver.sharedAgentInvoker().invoke();
            aeron.conductorAgentInvoker().invoke();
            answers.poll((buffer, offset, length, ignored) -> onAnswer(buffer, offset), 64);
          };

      for (int i = 0; i < MESSAGES; i++) {
        if (i % MESSAGES_PER_CONNECTION == 0) {
          epoch++;
          send(cluster, publication, dutyCycle, connect());
          cluster.await(
              "a connection",
              () -> {
                dutyCycle.run();
                return answeredEpoch == epoch;
              });
        }
        send(cluster, publication, dutyCycle, random.nextInt(4) > 0 ? commands() : queries());
      }

      assertTrue(cluster.metric(1, Metric.COMMANDS_RECEIVED) > MESSAGES / 10);
      assertTrue(cluster.metric(1, Metric.CLIENT_REJECTIONS) > MESSAGES / 100);
      final SynodClient client = cluster.connect(cluster.clientContext(1));
      cluster.await("an accepted offer", () -> client.offer(bytes, 0, 8) > 0);
      cluster.await("the reply", () -> !client.hasInFlightCommands());
      cluster.await("its session", () -> cluster.metric(1, Metric.SESSIONS) == 2);
    }
  }

  private void send(
      final TestCluster cluster,
      final ExclusivePublication publication,
      final Runnable dutyCycle,
      final int length) {
    seal.put(TestCluster.CLUSTER_ID, message, 0, length);
    cluster.await(
        "the message to leave",
        () -> {
          dutyCycle.run();
          return publication.offer(message, 0, length) > 0;
        });
  }

  private void onAnswer(final DirectBuffer buffer, final int offset) {
    final MessageHeaderDecoder head = new MessageHeaderDecoder().wrap(buffer, offset);
    if (head.templateId() == ConnectedDecoder.TEMPLATE_ID) {
      connected.wrapAndApplyHeader(buffer, offset, head);
      answeredEpoch = connected.epoch();
      sessionId = connected.sessionId();
    }
  }

  private int connect() {
    return MessageHeaderEncoder.ENCODED_LENGTH
        + new ConnectEncoder()
            .wrapAndApplyHeader(message, 0, header)
            .clientId(5)
            .nonce(6)
            .sessionId(0)
            .epoch(epoch)
            .window(16)
            .acceptsPushes((short) 0)
            .challengeId(0)
            .generation(0)
            .standby((short) 0)
            .responseEndpoint("")
            .putCredentials(new byte[0], 0, 0)
            .encodedLength();
  }

  private int commands() {
    final CommandsEncoder encoder =
        new CommandsEncoder()
            .wrapAndApplyHeader(message, 0, header)
            .sessionId(sessionId)
            .sequence(number())
            .confirmedThrough(number());
    return entries(encoder.limit());
  }

  /** Writes commands or queries, some of which are too long or corrupt. */
  private int entries(final int start) {
    int end = start;
    for (int i = random.nextInt(4); i >= 0; i--) {
      final int length = random.nextInt(16) == 0 ? MAX_COMMAND_LENGTH + 1 : random.nextInt(64);
      CommandEntry.write(message, end, bytes, 0, length);
      end += CommandEntry.lengthOf(length);
    }
    if (random.nextInt(4) == 0) {
      message.putByte(start + random.nextInt(end - start), (byte) random.nextInt());
    }
    return end;
  }

  private int queries() {
    final QueriesEncoder encoder =
        new QueriesEncoder()
            .wrapAndApplyHeader(message, 0, header)
            .sessionId(sessionId)
            .number(number());
    message.putByte(
        MessageHeaderEncoder.ENCODED_LENGTH + QueriesEncoder.kindEncodingOffset(),
        (byte) random.nextInt(5));
    return entries(encoder.limit());
  }

  private long number() {
    return NUMBERS[random.nextInt(NUMBERS.length)];
  }
}
