package io.synod.client.internal.feed;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.synod.client.internal.net.SocketStream;
import io.synod.client.internal.protocol.Endpoint;
import io.synod.client.internal.protocol.Greeting;
import io.synod.codec.internal.feed.ChallengeDecoder;
import io.synod.codec.internal.feed.EventDecoder;
import io.synod.codec.internal.feed.MembersDecoder;
import io.synod.codec.internal.feed.PositionDecoder;
import io.synod.codec.internal.feed.RefusalCode;
import io.synod.codec.internal.feed.RefusalDecoder;
import io.synod.codec.internal.frame.FeedFrame;
import java.nio.ByteBuffer;
import java.util.concurrent.TimeUnit;

/**
 * One connection to the feed of a node. It answers challenges and passes on the list of members, so
 * that its user sees only events and positions. It never blocks.
 */
public final class FeedConnection implements AutoCloseable {
  private static final int INITIAL_LENGTH = 64 << 10;
  private static final long CONNECT_TIMEOUT_NS = TimeUnit.SECONDS.toNanos(1);
  private static final long KEEP_ALIVE_INTERVAL_NS = TimeUnit.SECONDS.toNanos(1);

  /** The longest silence of a node that has sent its welcome, and owes an answer or a heartbeat. */
  private static final long TIMEOUT_NS = TimeUnit.SECONDS.toNanos(5);

  private final FeedNodes nodes;
  private final FeedNodes.Node node;
  private final FrameInput input = new FrameInput(INITIAL_LENGTH, FeedFrame.MAX_LENGTH);
  private final ByteBuffer keepAlive = FeedFrame.keepAlive();
  private SocketStream stream;
  private boolean isForwarded;
  private boolean hasTriedBothRoutes;
  private ByteBuffer output = ByteBuffer.allocate(0);
  private long from;
  private boolean follows;
  private boolean isAdmitted;
  private long heardNs;
  private long sentNs;
  private String failure;
  private boolean isRefused;

  FeedConnection(final FeedNodes nodes, final FeedNodes.Node node) {
    this.nodes = nodes;
    this.node = node;
    connect(node.isForwarded && nodes.gatewayTo(node) != null);
  }

  /** Asks for all events from a number on, or for one page. The last page must be complete. */
  public void request(final long first, final boolean follow, final long nowNs) {
    from = first;
    follows = follow;
    heardNs = nowNs;
    sentNs = nowNs;
    sendRequest(new byte[0]);
    send(nowNs);
  }

  /** Sends what is due. Call it also while no frames are taken. */
  public void send(final long nowNs) {
    if (follows && !output.hasRemaining() && nowNs - sentNs >= KEEP_ALIVE_INTERVAL_NS) {
      output = keepAlive.clear();
      sentNs = nowNs;
    }
    if (output.hasRemaining()) {
      stream.write(output);
    }
    stream.flush();
  }

  /**
   * Returns the next event or position, or null if none has arrived. It returns the same frame
   * until {@link #consume} is called.
   */
  public FeedFrame peek(final long nowNs) {
    boolean hasRead = false;
    while (failure == null) {
      final FeedFrame frame = input.peek();
      if (frame != null) {
        if (frame.templateId() == EventDecoder.TEMPLATE_ID
            || frame.templateId() == PositionDecoder.TEMPLATE_ID) {
          onAdmitted();
          return frame;
        }
        onControl(frame);
        input.consume();
      } else if (input.isMalformed()) {
        failure = "it sent a malformed frame";
      } else if (hasRead || !read(nowNs)) {
        return null;
      } else {
        hasRead = true;
      }
    }
    return null;
  }

  public void consume() {
    input.consume();
  }

  /** Returns why the connection is of no more use, or null. */
  public String failure() {
    return failure == null ? null : "node " + node.endpoint + ": " + failure;
  }

  /** Returns true if another attempt at this node would fail in the same way. */
  boolean isRefused() {
    return isRefused;
  }

  /** Returns true if the node is running, but stores no events of this cluster. */
  boolean isWithoutFeed() {
    final Greeting.Status status = stream.welcome() == null ? null : stream.welcome().status();
    return status == Greeting.Status.NOT_OFFERED || status == Greeting.Status.OTHER_CLUSTER;
  }

  /** Returns true if the other side has closed or reset the connection. */
  boolean hasEnded() {
    return stream.failure() != null;
  }

  FeedNodes.Node node() {
    return node;
  }

  @Override
  public void close() {
    stream.close();
  }

  private void connect(final boolean forwarded) {
    isForwarded = forwarded;
    final Endpoint endpoint = Endpoint.parse(forwarded ? nodes.gatewayTo(node) : node.endpoint);
    stream = nodes.access().connector().apply(endpoint, forwarded ? node.id : Greeting.ANY_NODE);
  }

  private boolean read(final long nowNs) {
    final int length = input.fill(stream);
    if (length > 0) {
      heardNs = nowNs;
    } else if (length == SocketStream.END) {
      onFailure(stream.failure(), nowNs);
    } else if (nowNs - heardNs >= (stream.welcome() == null ? CONNECT_TIMEOUT_NS : TIMEOUT_NS)) {
      onFailure("timed out", nowNs);
    }
    return length > 0;
  }

  /** A member that cannot be reached one way is tried the other way: directly, or forwarded. */
  private void onFailure(final String reason, final long nowNs) {
    final boolean isUnreached =
        stream.welcome() == null || stream.welcome().status() == Greeting.Status.UNREACHABLE;
    if (isUnreached && !hasTriedBothRoutes && nodes.gatewayTo(node) != null) {
      hasTriedBothRoutes = true;
      heardNs = nowNs;
      stream.close();
      connect(!isForwarded);
      return;
    }
    isRefused = stream.isRefused();
    if (isUnreached && !isRefused) {
      failure = reason + "; check that the node is running and that this is its address";
    } else if (isWithoutFeed() && stream.welcome().status() == Greeting.Status.NOT_OFFERED) {
      failure = "it stores no events; set feed.max.bytes on the nodes";
    } else {
      failure = reason;
    }
  }

  private void onAdmitted() {
    if (!isAdmitted) {
      isAdmitted = true;
      nodes.onReached(node, isForwarded);
    }
  }

  private void onControl(final FeedFrame frame) {
    switch (frame.templateId()) {
      case ChallengeDecoder.TEMPLATE_ID -> {
        if (isAdmitted || output.hasRemaining()) {
          failure = "it sent a challenge out of turn";
        } else {
          sendRequest(frame.data());
        }
      }
      case MembersDecoder.TEMPLATE_ID ->
          nodes.onAnnounced(frame.configuration(), new String(frame.data(), UTF_8));
      case RefusalDecoder.TEMPLATE_ID -> {
        isRefused = frame.hasCode(RefusalCode.DENIED);
        failure = new String(frame.data(), UTF_8).replaceAll("\\p{Cntrl}", "?");
      }
      default -> {
        // A later version may send messages that this one can do without.
      }
    }
  }

  private void sendRequest(final byte[] challenge) {
    final FeedAccess access = nodes.access();
    final byte[] credentials = isAdmitted ? challenge : access.credentials().respond(challenge);
    output = FeedFrame.request(from, follows, access.isMember(), credentials);
  }
}
