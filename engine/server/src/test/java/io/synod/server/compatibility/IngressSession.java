package io.synod.server.compatibility;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.aeron.Aeron;
import io.aeron.driver.MediaDriver;
import io.aeron.driver.ThreadingMode;
import io.synod.client.internal.net.RawClient;
import io.synod.codec.internal.client.CommandsDecoder;
import io.synod.codec.internal.client.ConnectedDecoder;
import io.synod.codec.internal.client.KeepAliveAckDecoder;
import io.synod.codec.internal.client.MessageHeaderDecoder;
import io.synod.codec.internal.client.RepliesDecoder;
import io.synod.codec.internal.client.ReplyDecoder;
import io.synod.server.TestCluster;
import io.synod.server.internal.metrics.Metric;
import io.synod.server.internal.wire.Messages;
import java.nio.ByteOrder;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import org.agrona.CloseHelper;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * A client of another version, played from its encoded messages against node 1 of a real cluster.
 * The node must run a {@link FixtureMachine}.
 */
final class IngressSession implements AutoCloseable {
  /** The samples that a client sends. */
  static final List<String> MESSAGES =
      List.of("CONNECT", "COMMANDS", "QUERIES", "KEEP_ALIVE", "DISCONNECT");

  /** All messages after the Connect have the session id at this offset. */
  private static final int SESSION_ID_OFFSET =
      MessageHeaderDecoder.ENCODED_LENGTH + CommandsDecoder.sessionIdEncodingOffset();

  private final TestCluster cluster;
  private final Map<String, byte[]> messages;
  private final MediaDriver driver;
  private final Aeron aeron;

  /** The session id or the result of the last response of each template. */
  private final Map<Integer, Long> responses = new HashMap<>();

  private RawClient raw;
  private long sessionId;

  IngressSession(final TestCluster cluster, final Map<String, byte[]> messages) {
    this.cluster = cluster;
    this.messages = messages;
    driver =
        MediaDriver.launchEmbedded(
            new MediaDriver.Context()
                .threadingMode(ThreadingMode.INVOKER)
                .dirDeleteOnShutdown(true));
    aeron =
        Aeron.connect(
            new Aeron.Context()
                .aeronDirectoryName(driver.aeronDirectoryName())
                .useConductorAgentInvoker(true)
                .driverAgentInvoker(driver.sharedAgentInvoker()));
  }

  void connect() {
    cluster.awaitLeader();
    raw = RawClient.open(aeron, cluster.endpoint(1));
    send(messages.get("CONNECT"));
    sessionId = awaitResponse(ConnectedDecoder.TEMPLATE_ID);
  }

  /** Sends all other messages, and checks their effects on a state machine with the given total. */
  void useAndClose(final long total) {
    sendInSession("COMMANDS");
    assertEquals(total + Samples.AMOUNT, awaitResponse(RepliesDecoder.TEMPLATE_ID));
    sendInSession("QUERIES");
    assertEquals(total + Samples.AMOUNT, awaitResponse(RepliesDecoder.TEMPLATE_ID));
    sendInSession("KEEP_ALIVE");
    awaitResponse(KeepAliveAckDecoder.TEMPLATE_ID);
    await("the count of sessions", () -> cluster.metric(1, Metric.QUERIES_ANSWERED) == 1);
    final long sessions = cluster.metric(1, Metric.SESSIONS);
    sendInSession("DISCONNECT");
    await("the end of the session", () -> cluster.metric(1, Metric.SESSIONS) == sessions - 1);
    assertEquals(0, cluster.metric(1, Metric.SESSIONS_EXPIRED));
  }

  void send(final byte[] message) {
    await("the message to leave", () -> raw.ingress().offer(new UnsafeBuffer(message)) > 0);
  }

  @Override
  public void close() {
    CloseHelper.closeAll(aeron, driver);
  }

  private void sendInSession(final String name) {
    final byte[] message = messages.get(name).clone();
    new UnsafeBuffer(message).putLong(SESSION_ID_OFFSET, sessionId, ByteOrder.LITTLE_ENDIAN);
    send(Messages.seal(message));
  }

  private long awaitResponse(final int templateId) {
    await("a response of type " + templateId, () -> responses.containsKey(templateId));
    return responses.remove(templateId);
  }

  private void await(final String what, final BooleanSupplier condition) {
    cluster.await(
        what,
        () -> {
          driver.sharedAgentInvoker().invoke();
          aeron.conductorAgentInvoker().invoke();
          raw.egress().poll((buffer, offset, length, header) -> onResponse(buffer, offset), 10);
          return condition.getAsBoolean();
        });
  }

  private void onResponse(final DirectBuffer buffer, final int offset) {
    final MessageHeaderDecoder header = new MessageHeaderDecoder().wrap(buffer, offset);
    final int firstResult =
        offset
            + MessageHeaderDecoder.ENCODED_LENGTH
            + header.blockLength()
            + ReplyDecoder.BLOCK_LENGTH;
    responses.put(
        header.templateId(),
        switch (header.templateId()) {
          case ConnectedDecoder.TEMPLATE_ID ->
              new ConnectedDecoder().wrapAndApplyHeader(buffer, offset, header).sessionId();
          case RepliesDecoder.TEMPLATE_ID -> buffer.getLong(firstResult, ByteOrder.LITTLE_ENDIAN);
          default -> 0L;
        });
  }
}
