package io.synod.client.internal.feed;

import io.synod.codec.feed.PositionDecoder;
import io.synod.codec.frame.FeedFrame;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.agrona.CloseHelper;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Fetches pages of stored events without blocking the caller. One request to one node is in flight
 * at a time. The connections stay open for later requests.
 */
public final class EventRequests implements AutoCloseable {
  /** Bounds a whole request, in case a node answers slowly. */
  private static final long TIMEOUT_NS = TimeUnit.SECONDS.toNanos(10);

  private static final long PROBE_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(500);
  private static final int MAX_BYTES = FeedFrame.PAGE_LENGTH + FeedFrame.MAX_LENGTH;

  /**
   * A node's response, or the failure of a request.
   *
   * @param next the number of the event that follows those of this response on that node, or 0 if
   *     the node returned no feed.
   * @param events the frames of the events, in direct memory. They are valid until the next
   *     request.
   * @param problem why the request failed, or an empty string.
   * @param isWithoutFeed true if the node is running, but stores no events of this cluster.
   * @param isRefused true if another request to the node would fail in the same way.
   */
  public record Answer(
      long next, DirectBuffer events, String problem, boolean isWithoutFeed, boolean isRefused) {
    public boolean isOfFeed() {
      return next > 0;
    }
  }

  private final FeedNodes nodes;
  private final Map<FeedNodes.Node, FeedConnection> idle = new HashMap<>();
  private final Predicate<FeedFrame> onFrame = this::onFrame;
  private ByteBuffer page = ByteBuffer.allocateDirect(0);
  private FeedConnection pending;
  private boolean isReused;
  private long from;
  private long end;
  private boolean isComplete;
  private boolean isTooLong;
  private long requestedNs = System.nanoTime();

  /** The node that the current or next request goes to, or null if none has been chosen. */
  private FeedNodes.Node node;

  private FeedNodes.Node answered;

  /** Creates the fetcher. Several fetchers may share the nodes. */
  public EventRequests(final FeedNodes nodes) {
    this.nodes = nodes;
  }

  /** Asks the seeds that may have left the cluster in turn, only to learn whether they answer. */
  public void probe(final long nowNs) {
    if (isOpen()) {
      poll();
    } else if (nowNs - requestedNs >= PROBE_INTERVAL_NS) {
      requestedNs = nowNs;
      node = nodes.after(node, nodes::isInDoubt);
      if (node != null) {
        ask(0);
      }
    }
  }

  /** Hands over the connection of the last answer, which must have returned the feed. */
  public FeedConnection takeConnection() {
    return idle.remove(answered);
  }

  /** Notes that a connection from {@link #takeConnection} has failed. */
  public void onFailed(final FeedConnection connection) {
    connection.node().hasFailed = true;
    if (!isOpen() && node == connection.node()) {
      nextNode(none -> false);
    }
  }

  @Override
  public void close() {
    CloseHelper.close(pending);
    pending = null;
    CloseHelper.closeAll(idle.values());
    idle.clear();
  }

  FeedNodes nodes() {
    return nodes;
  }

  /** Returns the node that the last request went to. */
  FeedNodes.Node node() {
    return node;
  }

  /**
   * Directs further requests to the next node. Nodes that have failed come last, because a request
   * to an unreachable one takes a second.
   *
   * @param untried the nodes that must get their turn even if they have failed.
   */
  void nextNode(final Predicate<FeedNodes.Node> untried) {
    FeedNodes.Node next = nodes.after(node, untried.and(each -> !each.hasFailed));
    if (next == null) {
      next = nodes.after(node, untried);
    }
    if (next == null) {
      next = nodes.after(node, each -> !each.hasFailed);
    }
    node = next != null ? next : nodes.after(node, any -> true);
  }

  boolean isOpen() {
    return pending != null;
  }

  /**
   * Requests the events from the given number on. With 0, it requests only the current end of the
   * feed.
   */
  void ask(final long first) {
    if (node == null || !nodes.all().contains(node)) {
      nextNode(none -> false);
    }
    for (final FeedNodes.Node known : idle.keySet().stream().toList()) {
      if (!nodes.all().contains(known)) {
        idle.remove(known).close();
      }
    }
    CloseHelper.close(pending);
    from = first;
    requestedNs = System.nanoTime();
    page.clear();
    isComplete = false;
    isTooLong = false;
    isReused = idle.containsKey(node);
    pending = isReused ? idle.remove(node) : new FeedConnection(nodes, node);
    pending.request(from, false, requestedNs);
  }

  /** Returns the response to the pending request once, or null if it has not arrived yet. */
  Answer poll() {
    final long nowNs = System.nanoTime();
    pending.send(nowNs);
    int before;
    do {
      before = page.position();
      pending.receive(onFrame, nowNs);
    } while (!isComplete && pending.failure() == null && page.position() > before);
    if (isTooLong) {
      return finish(
          0, "node " + node.endpoint + " responded with more than " + MAX_BYTES + " bytes");
    } else if (isComplete) {
      return end > 0 ? finish(end, "") : finish(0, "node " + node.endpoint + " is not ready");
    } else if (pending.failure() != null && isReused && pending.hasEnded()) {
      // A node closes a connection that has been idle.
      ask(from);
    } else if (pending.failure() != null) {
      return finish(0, pending.failure());
    } else if (nowNs - requestedNs >= TIMEOUT_NS) {
      return finish(0, "node " + node.endpoint + ": the request timed out");
    }
    return null;
  }

  /** A position ends the page. */
  private boolean onFrame(final FeedFrame frame) {
    if (isComplete) {
      return false;
    } else if (frame.templateId() == PositionDecoder.TEMPLATE_ID) {
      end = frame.next();
      isComplete = true;
      return true;
    }
    final int length = page.position() + frame.length();
    isTooLong = length > MAX_BYTES;
    if (isTooLong) {
      return false;
    }
    if (length > page.capacity()) {
      page = ByteBuffer.allocateDirect(Math.min(MAX_BYTES, 2 * length)).put(page.flip());
    }
    page.put(frame.buffer().byteArray(), frame.offset(), frame.length());
    return true;
  }

  private Answer finish(final long next, final String problem) {
    final FeedConnection done = pending;
    pending = null;
    answered = node;
    node.hasFailed = next == 0;
    if (node.hasFailed) {
      done.close();
    } else {
      idle.put(node, done);
    }
    return new Answer(
        next,
        new UnsafeBuffer(page, 0, page.position()),
        problem,
        done.isWithoutFeed(),
        done.isRefused());
  }
}
