package io.synod.client;

import io.synod.client.internal.core.ClientConfig;
import io.synod.client.internal.feed.EventOrder;
import io.synod.client.internal.feed.EventRequests;
import io.synod.client.internal.feed.FeedAccess;
import io.synod.client.internal.feed.FeedConnection;
import io.synod.client.internal.feed.FeedHistory;
import io.synod.client.internal.feed.FeedNodes;
import io.synod.codec.frame.EventMessage;
import io.synod.codec.frame.FeedFrame;
import io.synod.net.protocol.Service;
import io.synod.net.socket.ClusterConnector;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.agrona.CloseHelper;

/**
 * Subscribes to the events that a cluster's state machine publishes, and delivers each exactly once
 * and in order, also across failovers. It follows one node over TCP, and fetches events that this
 * node lacks from the others. A subscriber needs no session, and follows changes of the cluster's
 * members.
 *
 * <p>This class is not thread-safe. It does its work only inside {@link #poll}, so call that often.
 */
public final class FeedSubscriber implements AutoCloseable {
  /** Pass this to {@link #connect} to start with the next event that is published. */
  public static final long NOW = 0;

  private static final int FRAME_LIMIT = 256;
  private static final long TIMEOUT_NS = TimeUnit.SECONDS.toNanos(10);

  /**
   * After this time without an event, another node is asked for newer ones. The followed node may
   * be partitioned from the cluster although it sends heartbeats.
   */
  private static final long SILENCE_NS = TimeUnit.MILLISECONDS.toNanos(250);

  /** The interval of these requests while no node is followed, unless all have failed. */
  private static final long POLL_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(20);

  private final FeedHistory history;
  private final FeedNodes nodes;
  private final EventRequests requests;
  private final EventRequests probes;
  private final EventOrder order;
  private final Predicate<FeedFrame> onLiveFrame = this::onLiveFrame;

  /** Null while no node is followed. */
  private FeedConnection live;

  private String problem = "no node has answered yet";
  private long heardNs;
  private long requestedNs;
  private int refusals;

  /** After a node has served this subscriber, a refusal may pass, as by a renewed certificate. */
  private boolean wasServed;

  private long liveEvents;
  private int liveFrames;
  private long polledNs;

  private FeedSubscriber(
      final ClientContext context, final FeedPosition from, final FeedListener listener) {
    history = new FeedHistory(from.historyId(), this::nextEventNumber);
    nodes = nodesOf(context, history);
    requests = new EventRequests(nodes);
    probes = new EventRequests(nodes);
    order = new EventOrder(from.nextEventNumber(), requests, TIMEOUT_NS, new Listener(listener));
    heardNs = System.nanoTime();
    requestedNs = heardNs;
    order.ask(true);
  }

  static FeedNodes nodesOf(final ClientContext context, final FeedHistory history) {
    final ClientConfig config = context.validate(true);
    final ClusterConnector cluster =
        new ClusterConnector(Service.FEED, config.clusterId(), context.tlsContext());
    return new FeedNodes(
        config.endpoints(), new FeedAccess(cluster::connect, config.name(), false, history));
  }

  /**
   * Creates a subscriber in the cluster's current history, which connects while it is polled. To
   * continue after events that you have processed, pass a {@link FeedPosition} instead.
   *
   * @param context supplies the cluster's id and the nodes' endpoints. Its certificate and name are
   *     used as for a session.
   * @param from the number of the first event to deliver, from 1, or {@link #NOW}.
   * @throws IllegalArgumentException if settings are invalid; the message lists all of them.
   */
  public static FeedSubscriber connect(
      final ClientContext context, final long from, final FeedListener listener) {
    return connect(context, new FeedPosition(0, from), listener);
  }

  /**
   * Creates a subscriber that continues at a saved {@link #position}, and connects while it is
   * polled. It delivers no event unless the cluster still has the history before that position.
   *
   * @throws IllegalArgumentException if settings are invalid; the message lists all of them.
   */
  public static FeedSubscriber connect(
      final ClientContext context, final FeedPosition from, final FeedListener listener) {
    return new FeedSubscriber(context, from, listener);
  }

  /**
   * Delivers the events that have arrived to the listener. If that takes more than about a second,
   * the remaining events wait for the next poll.
   *
   * @return the amount of work done; 0 means that the caller may idle.
   * @throws HistoryChangedException if the cluster cannot vouch for the events before the next one.
   *     Every later poll throws it too.
   * @throws IllegalStateException if all nodes refuse this subscriber before any has served it, or
   *     if events are lost and the listener does not override {@link FeedListener#onLost}.
   */
  public int poll() {
    history.check();
    final long nowNs = System.nanoTime();
    int work = live == null ? 0 : pollLive(nowNs);
    probes.probe(nowNs);
    history.check();
    final long before = order.next();
    final EventRequests.Answer answer = order.doWork(nowNs);
    history.check();
    if (answer != null) {
      onAnswer(answer, order.next() > before, nowNs);
      work++;
    }
    if (nowNs - requestedNs >= POLL_INTERVAL_NS && isRequestDue(nowNs)) {
      requestedNs = nowNs;
      order.ask(true);
    }
    return work;
  }

  /** Returns the position after the events that have been delivered. Save it to resume later. */
  public FeedPosition position() {
    return new FeedPosition(historyId(), nextEventNumber());
  }

  /** Returns the number of the next event, or 0 while it is unknown. */
  public long nextEventNumber() {
    return order.next();
  }

  /**
   * Returns the positive id of the history to which the events belong, or 0 while it is unknown.
   * Every bootstrap, restore and unsafe recovery begins another history. The id changes if the
   * subscriber continues there, which it does only if all its earlier events have survived.
   */
  public long historyId() {
    return history.id();
  }

  /**
   * Returns the endpoints with which a new subscriber would find the cluster, as an immutable list
   * of {@code host:port}. These are the configured ones until the cluster's members change.
   */
  public List<String> endpoints() {
    return nodes.endpoints();
  }

  /** Returns how many events the followed node has sent by itself, rather than on request. */
  public long liveEvents() {
    return liveEvents;
  }

  /** Describes why the last request to a node failed, or returns an empty string. */
  public String connectionProblem() {
    return problem;
  }

  @Override
  public void close() {
    CloseHelper.closeAll(live, requests, probes);
  }

  private boolean isRequestDue(final long nowNs) {
    return (nowNs - heardNs >= SILENCE_NS && nowNs - requestedNs >= SILENCE_NS)
        || (live == null && !nodes.haveAllFailed());
  }

  /** After a gap, the next frame waits until the missing events are fetched or reported as lost. */
  private int pollLive(final long nowNs) {
    live.send(nowNs);
    liveFrames = 0;
    polledNs = nowNs;
    if (!order.isMissing()) {
      live.receive(onLiveFrame, nowNs);
    }

    if (live.failure() != null) {
      problem = live.failure();
      requests.onFailed(live);
      live.close();
      live = null;
      order.ask(true);
    }
    return liveFrames;
  }

  private boolean onLiveFrame(final FeedFrame frame) {
    final boolean hasTime = liveFrames == 0 || System.nanoTime() - polledNs < EventOrder.SLICE_NS;
    final boolean isTaken = hasTime && liveFrames < FRAME_LIMIT && take(frame);
    if (isTaken) {
      liveFrames++;
    }
    return isTaken;
  }

  private boolean take(final FeedFrame frame) {
    final long position = frame.next();
    if (position > 0) {
      return order.reach(position - 1);
    }
    final long before = order.next();
    heardNs = polledNs;
    final boolean isTaken = order.take(frame.buffer(), frame.offset(), frame.length());
    liveEvents += order.next() - before;
    return isTaken;
  }

  private void onAnswer(
      final EventRequests.Answer answer, final boolean hasAdvanced, final long nowNs) {
    problem = answer.problem();
    requestedNs = nowNs;
    refusals = answer.isRefused() ? refusals + 1 : 0;
    if (answer.isOfFeed()) {
      wasServed = true;
    }
    if (refusals >= nodes.size() && !wasServed) {
      throw new IllegalStateException("no node serves the event feed of this cluster: " + problem);
    }
    final boolean isBehind = hasAdvanced && nowNs - heardNs >= SILENCE_NS;
    if (answer.isOfFeed() && !order.isMissing() && (live == null || isBehind)) {
      CloseHelper.close(live);
      live = requests.takeConnection();
      heardNs = System.nanoTime();
      live.request(order.next(), true, heardNs);
      order.ask(false);
    }
  }

  record Listener(FeedListener listener) implements EventOrder.EventConsumer {
    @Override
    public void onEvent(final EventMessage event) {
      listener.onEvent(
          event.number(),
          event.clusterTimeNs(),
          event.buffer(),
          event.payloadOffset(),
          event.payloadLength());
    }

    @Override
    public void onLost(final long from, final long through) {
      listener.onLost(from, through);
    }
  }
}
