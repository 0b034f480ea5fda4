package io.synod.client.internal.feed;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.synod.codec.feed.EventDecoder;
import io.synod.codec.feed.MembersDecoder;
import io.synod.codec.feed.PositionDecoder;
import io.synod.codec.feed.RefusalCode;
import io.synod.codec.feed.RefusalDecoder;
import io.synod.codec.frame.FeedFrame;
import io.synod.net.protocol.BufferBudget;
import io.synod.net.protocol.Endpoint;
import io.synod.net.protocol.FrameChannel;
import io.synod.net.protocol.Greeting;
import io.synod.net.socket.SocketStream;
import java.nio.ByteBuffer;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.agrona.DirectBuffer;

/**
 * One connection to the feed of a node. It passes on the list of members, so that its user sees
 * only events and positions. It never blocks.
 */
public final class FeedConnection implements AutoCloseable {
  private static final String OTHER_HISTORY = "another node has announced a later history";
  private static final int READ_LENGTH = 64 << 10;
  private static final long CONNECT_TIMEOUT_NS = TimeUnit.SECONDS.toNanos(1);
  private static final long KEEP_ALIVE_INTERVAL_NS = TimeUnit.SECONDS.toNanos(1);

  /** The longest silence of a node that has sent its welcome, and owes an answer or a heartbeat. */
  private static final long TIMEOUT_NS = TimeUnit.SECONDS.toNanos(5);

  private final FeedNodes nodes;
  private final FeedNodes.Node node;
  private final FrameChannel.Scratch scratch =
      new FrameChannel.Scratch(ByteBuffer.allocate(READ_LENGTH));
  private final FrameChannel.Handler onFrame = this::onFrame;
  private final FeedFrame frame = new FeedFrame();
  private final byte[] keepAlive = FeedFrame.keepAlive().array();
  private FrameChannel channel;
  private Predicate<FeedFrame> receiver;
  private RuntimeException receiverFailure;
  private SocketStream stream;
  private boolean isForwarded;
  private boolean hasTriedBothRoutes;

  /** The history that the last request has stated, or that the node has announced since. */
  private long historyId;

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
    sendRequest();
    send(nowNs);
  }

  /** Sends what is due. Call it also while no frames are taken. */
  public void send(final long nowNs) {
    if (follows && channel.output().isEmpty() && nowNs - sentNs >= KEEP_ALIVE_INTERVAL_NS) {
      channel.send(keepAlive);
      sentNs = nowNs;
    }
    channel.flush();
  }

  /**
   * Reads at most once, and passes on the events and positions that have arrived. If the receiver
   * returns false or throws, the next call starts with the same frame.
   */
  public void receive(final Predicate<FeedFrame> frameReceiver, final long nowNs) {
    receiver = frameReceiver;
    receiverFailure = null;
    final int work = channel.receive(onFrame);
    if (receiverFailure != null) {
      throw receiverFailure;
    } else if (failure != null) {
      return;
    }
    if (work > 0 || channel.isBackPressured()) {
      heardNs = nowNs;
    } else if (work == FrameChannel.TOO_LONG) {
      failure = "it sent a frame that is too long";
    } else if (work == FrameChannel.END) {
      onFailure(stream.failure(), nowNs);
    } else if (nowNs - heardNs >= (stream.welcome() == null ? connectTimeoutNs() : TIMEOUT_NS)) {
      node.timeouts++;
      onFailure("timed out", nowNs);
    }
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

  /** The limit grows, so that a handshake on a slow host or network cannot fail for ever. */
  private long connectTimeoutNs() {
    return Math.min(TIMEOUT_NS, CONNECT_TIMEOUT_NS * (1 + node.timeouts / 2));
  }

  private void connect(final boolean forwarded) {
    isForwarded = forwarded;
    final Endpoint endpoint = Endpoint.parse(forwarded ? nodes.gatewayTo(node) : node.endpoint);
    stream = nodes.access().connector().apply(endpoint, forwarded ? node.id : Greeting.ANY_NODE);
    // The length of a frame and of a read bound the queues.
    final BufferBudget unlimited = BufferBudget.unlimited();
    channel =
        new FrameChannel(
            stream,
            scratch,
            FeedFrame.MAX_LENGTH - FrameChannel.PREFIX_LENGTH,
            unlimited,
            unlimited);
  }

  private boolean onFrame(final DirectBuffer buffer, final int offset, final int length) {
    if (!frame.wrap(buffer, offset, length)) {
      failure = "it sent a malformed frame";
    } else if (frame.templateId() == EventDecoder.TEMPLATE_ID
        || frame.templateId() == PositionDecoder.TEMPLATE_ID) {
      if (historyId != nodes.access().history().id()) {
        failure = OTHER_HISTORY;
        return false;
      }
      onAdmitted();
      try {
        return receiver.test(frame);
      } catch (final RuntimeException e) {
        // The channel would consume the frame if the exception passed through it.
        receiverFailure = e;
        return false;
      }
    } else {
      onControl();
    }
    return failure == null;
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
      sendRequest();
      return;
    }
    isRefused = stream.isRefused();
    if (isUnreached && !isRefused) {
      failure = reason + "; check that the node is running and that this is its address";
    } else if (isWithoutFeed() && stream.welcome().status() == Greeting.Status.NOT_OFFERED) {
      failure = "it is a witness or has turned its feed off; set feed.max.bytes=auto on the nodes";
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

  private void onControl() {
    switch (frame.templateId()) {
      case MembersDecoder.TEMPLATE_ID -> {
        nodes.onAnnounced(frame.configuration(), new String(frame.data(), UTF_8));
        onHistory();
      }
      case RefusalDecoder.TEMPLATE_ID -> {
        isRefused = frame.hasCode(RefusalCode.DENIED);
        failure = new String(frame.data(), UTF_8).replaceAll("\\p{Cntrl}", "?");
      }
      default -> {
        // A later version may send messages that this one can do without.
      }
    }
  }

  /** A node of release 0.1 knows only the history of its welcome. */
  private void onHistory() {
    final FeedHistory history = nodes.access().history();
    final long announced = frame.hasHistory() ? frame.historyId() : stream.welcome().historyId();
    final boolean isSame = historyId == 0 || historyId == announced;
    final long lastSafeEvent =
        frame.hasHistory() ? frame.lastSafeEvent() : isSame ? FeedFrame.ALL_SAFE : 0;
    if (announced < 0 || lastSafeEvent < 0) {
      failure = "it sent a malformed frame";
    } else if (historyId == history.id()) {
      failure = history.enter(announced, lastSafeEvent);
    }
    historyId = announced;
  }

  private void sendRequest() {
    final FeedAccess access = nodes.access();
    historyId = access.history().id();
    channel.send(
        FeedFrame.request(historyId, from, follows, access.isMember(), access.name()).array());
  }
}
