package io.synod.server;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.client.internal.core.IngressPublisher;
import io.synod.client.internal.core.SessionToken;
import io.synod.codec.client.ClusterDecoder;
import io.synod.codec.client.ConnectedDecoder;
import io.synod.codec.client.KeepAliveAckDecoder;
import io.synod.codec.client.LeaderDecoder;
import io.synod.codec.client.MessageHeaderDecoder;
import io.synod.codec.client.RejectedDecoder;
import io.synod.net.protocol.BufferBudget;
import io.synod.net.protocol.Endpoint;
import io.synod.net.protocol.FrameChannel;
import io.synod.net.protocol.Greeting;
import io.synod.net.protocol.Service;
import io.synod.net.socket.SocketStream;
import io.synod.net.tls.TlsContext;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/** One connection to a node, on which a test sends whatever frames it likes. */
public final class RawClient implements AutoCloseable {
  private static final int MAX_FRAME_LENGTH = 1 << 16;

  private final IngressPublisher publisher = new IngressPublisher();

  /** The last frame of each template that the test has not taken. */
  private final Map<Integer, UnsafeBuffer> received = new HashMap<>();

  private final TestCluster cluster;
  private final FrameChannel channel;
  private boolean hasEnded;

  /** Connects with a certificate, or without TLS if that is null. */
  public RawClient(final TestCluster cluster, final int id, final TlsContext tls) {
    this.cluster = cluster;
    final Endpoint node = Endpoint.parse(cluster.endpoint(id));
    final BufferBudget budget = new BufferBudget(Long.MAX_VALUE, null);
    channel =
        new FrameChannel(
            SocketStream.connect(
                node,
                Greeting.hello(Service.SESSION, 0, cluster.clusterId()),
                tls,
                SocketStream.Owner.NONE),
            new FrameChannel.Scratch(ByteBuffer.allocate(MAX_FRAME_LENGTH)),
            MAX_FRAME_LENGTH,
            budget,
            budget);
  }

  /** Returns a connection that the node has authenticated. */
  static RawClient authenticated(final TestCluster cluster, final int id) {
    return authenticated(cluster, id, null);
  }

  static RawClient authenticated(final TestCluster cluster, final int id, final TlsContext tls) {
    final RawClient client = new RawClient(cluster, id, tls);
    client.authenticate();
    client.take(ClusterDecoder.TEMPLATE_ID);
    return client;
  }

  void authenticate() {
    publisher.authenticate(channel, "");
  }

  /** Asks for admission. */
  void connect(final SessionToken session, final long epoch) {
    publisher.connect(channel, session, epoch, 16, false);
    channel.flush();
  }

  ConnectedDecoder awaitConnected() {
    return new ConnectedDecoder()
        .wrapAndApplyHeader(take(ConnectedDecoder.TEMPLATE_ID), 0, new MessageHeaderDecoder());
  }

  /** Waits until the node names a leader, and returns the ballot in that message. */
  long awaitLeader(final int id) {
    final LeaderDecoder leader = new LeaderDecoder();
    do {
      leader.wrapAndApplyHeader(take(LeaderDecoder.TEMPLATE_ID), 0, new MessageHeaderDecoder());
    } while (leader.leaderId() != id);
    return leader.ballot();
  }

  /** Waits until the node has handled all frames, and returns false if it ends the connection. */
  boolean isTolerated() {
    received.remove(KeepAliveAckDecoder.TEMPLATE_ID);
    publisher.keepAlive(channel);
    cluster.await("an answer", () -> has(KeepAliveAckDecoder.TEMPLATE_ID) || hasEnded);
    return !hasEnded && !has(RejectedDecoder.TEMPLATE_ID);
  }

  public void send(final DirectBuffer message, final int length) {
    channel.send(message, length);
    channel.flush();
  }

  /** Waits for a message, and returns it with its header. */
  public UnsafeBuffer take(final int templateId) {
    cluster.await("a message of type " + templateId, () -> has(templateId) || hasEnded);
    assertTrue(has(templateId), () -> channel.stream().failure() + " after " + received.keySet());
    return received.remove(templateId);
  }

  boolean has(final int templateId) {
    channel.flush();
    hasEnded |= channel.receive(this::onFrame) < 0;
    return received.containsKey(templateId);
  }

  @Override
  public void close() {
    channel.close();
  }

  private boolean onFrame(final DirectBuffer buffer, final int offset, final int length) {
    final UnsafeBuffer copy = new UnsafeBuffer(new byte[length]);
    copy.putBytes(0, buffer, offset, length);
    received.put(new MessageHeaderDecoder().wrap(copy, 0).templateId(), copy);
    return true;
  }
}
