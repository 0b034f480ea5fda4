package io.synod.server.compatibility;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.synod.codec.client.ConnectedDecoder;
import io.synod.codec.client.KeepAliveAckDecoder;
import io.synod.codec.client.LeaderDecoder;
import io.synod.codec.client.RepliesDecoder;
import io.synod.codec.frame.ReplyBuilder;
import io.synod.server.RawClient;
import io.synod.server.TestCluster;
import io.synod.server.internal.runtime.metrics.Metric;
import java.nio.ByteOrder;
import java.util.List;
import java.util.Map;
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
      List.of("AUTHENTICATE", "CONNECT", "COMMANDS", "QUERIES", "KEEP_ALIVE", "DISCONNECT");

  private final TestCluster cluster;
  private final Map<String, byte[]> messages;
  private RawClient raw;

  IngressSession(final TestCluster cluster, final Map<String, byte[]> messages) {
    this.cluster = cluster;
    this.messages = messages;
  }

  void connect() {
    cluster.awaitLeader();
    raw = new RawClient(cluster, 1, null);
    ask("AUTHENTICATE", LeaderDecoder.TEMPLATE_ID);
    ask("CONNECT", ConnectedDecoder.TEMPLATE_ID);
  }

  /** Sends all other messages, and checks their effects on a state machine with the given total. */
  void useAndClose(final long total) {
    final int firstResult = ReplyBuilder.lengthOf(0);
    for (final String name : List.of("COMMANDS", "QUERIES")) {
      final DirectBuffer replies = ask(name, RepliesDecoder.TEMPLATE_ID);
      assertEquals(total + Samples.AMOUNT, replies.getLong(firstResult, ByteOrder.LITTLE_ENDIAN));
    }
    ask("KEEP_ALIVE", KeepAliveAckDecoder.TEMPLATE_ID);
    cluster.await("the count of sessions", () -> cluster.metric(1, Metric.QUERIES_ANSWERED) == 1);
    final long sessions = cluster.metric(1, Metric.SESSIONS);
    send(messages.get("DISCONNECT"));
    cluster.await("the session's end", () -> cluster.metric(1, Metric.SESSIONS) == sessions - 1);
    assertEquals(0, cluster.metric(1, Metric.SESSIONS_EXPIRED));
  }

  void send(final byte[] message) {
    raw.send(new UnsafeBuffer(message), message.length);
  }

  @Override
  public void close() {
    CloseHelper.close(raw);
  }

  private DirectBuffer ask(final String name, final int answerId) {
    send(messages.get(name));
    return raw.take(answerId);
  }
}
