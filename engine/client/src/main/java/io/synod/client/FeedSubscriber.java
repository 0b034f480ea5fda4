package io.synod.client;

import io.aeron.Aeron;
import io.aeron.ControlledFragmentAssembler;
import io.aeron.Image;
import io.aeron.Subscription;
import io.aeron.logbuffer.ControlledFragmentHandler.Action;
import io.aeron.logbuffer.Header;
import io.synod.client.internal.core.ClientConfig;
import io.synod.client.internal.driver.StreamLimits;
import io.synod.client.internal.feed.EventOrder;
import io.synod.client.internal.feed.EventRequests;
import io.synod.client.internal.feed.FeedNodes;
import io.synod.client.internal.feed.LiveChannel;
import io.synod.client.internal.feed.LiveSignature;
import io.synod.client.internal.net.ClientDriver;
import io.synod.client.internal.net.TransportConfig;
import io.synod.client.internal.protocol.ClientStreams;
import io.synod.codec.internal.frame.EventMessage;
import io.synod.codec.internal.frame.SignatureCheck;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.agrona.CloseHelper;
import org.agrona.DirectBuffer;

/**
 * Subscribes to the events that a cluster's state machine publishes, and delivers each exactly once
 * and in order, also across failovers. Live events arrive over Aeron, and missing ones are fetched
 * from any node over HTTP. A subscriber needs no session, and follows changes of the cluster's
 * members.
 *
 * <p>This class is not thread-safe. It does its work only inside {@link #poll}, so call that often.
 */
public final class FeedSubscriber implements AutoCloseable {
  /** Pass this to {@link #connect} to start with the next event that is published. */
  public static final long NOW = 0;

  /**
   * A stream is authenticated by its first complete event, and may begin in the middle of the
   * previous one.
   */
  private static final StreamLimits STREAM_LIMITS = new StreamLimits(64 << 20, 64, 16, 3 << 20, 0);

  private static final int FRAGMENT_LIMIT = 64;
  private static final long TIMEOUT_NS = TimeUnit.SECONDS.toNanos(10);

  /** After this much silence of the live stream, a node is asked for newer events. */
  private static final long SILENCE_NS = TimeUnit.MILLISECONDS.toNanos(250);

  /** The interval of these requests if there is no live stream. */
  private static final long POLL_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(20);

  /** The time that a new live stream has to connect. */
  private static final long CONNECT_TIMEOUT_NS = TimeUnit.SECONDS.toNanos(1);

  private final ControlledFragmentAssembler assembler =
      new ControlledFragmentAssembler(this::onFragment);
  private final FeedNodes nodes;
  private final EventRequests probes;
  private final ClientDriver driver;
  private final EventOrder order;

  /** Null if the subscriber has no keys, and accepts live events from any sender. */
  private final SignatureCheck signatures;

  private Subscription live;

  /** The registration id of a subscription that the driver has not opened yet. */
  private long opening = Aeron.NULL_VALUE;

  private String channel = "";

  /** Null if the node that the subscriber follows has no live stream. */
  private LiveChannel liveChannel;

  /** The resolved channel of the subscription, or an empty string. */
  private String subscribed = "";

  private String problem = "no node has answered yet";
  private long heardNs;
  private long followedNs;
  private long requestedNs;
  private int withoutFeed;
  private long liveEvents;

  private FeedSubscriber(
      final ClientContext context, final long from, final FeedListener listener) {
    final ClientConfig config = context.validate();
    final TransportConfig transport = context.transport();
    nodes = new FeedNodes(config.endpoints());
    probes = new EventRequests(config.clusterId(), nodes);
    signatures =
        config.keys() == null ? null : new SignatureCheck(config.keys(), config.clusterId());
    driver =
        new ClientDriver(
            transport.aeronDirectory(), transport.sharedDriver(), transport.driverTuning());
    driver.guard().limit(ClientStreams.FEED, STREAM_LIMITS);
    order =
        new EventOrder(
            config.clusterId(),
            from,
            new EventRequests(config.clusterId(), nodes),
            TIMEOUT_NS,
            new Listener(listener));
    heardNs = System.nanoTime();
    followedNs = heardNs;
  }

  /**
   * Creates a subscriber, which connects while it is polled.
   *
   * @param context supplies the cluster's id and the nodes' endpoints. Use a node's {@code
   *     http.port} if it differs from its base port. With a key file, only signed live events are
   *     accepted.
   * @param from the number of the first event to deliver, from 1, or {@link #NOW}.
   * @throws IllegalArgumentException if settings are invalid; the message lists all of them.
   */
  public static FeedSubscriber connect(
      final ClientContext context, final long from, final FeedListener listener) {
    if (from < NOW) {
      throw new IllegalArgumentException("from=" + from + ": events are numbered from 1");
    }
    return new FeedSubscriber(context, from, listener);
  }

  /**
   * Delivers the events that have arrived to the listener.
   *
   * @return the amount of work done; 0 means that the caller may idle.
   * @throws IllegalStateException if no node stores events, or if events are lost and the listener
   *     does not override {@link FeedListener#onLost}.
   */
  public int poll() {
    final long nowNs = System.nanoTime();
    int work = driver.invoke();
    probes.probe(nowNs);
    final EventRequests.Answer answer = order.doWork(nowNs);
    if (answer != null) {
      onAnswer(answer, nowNs);
      work++;
    }
    if (liveChannel != null && (live == null || !live.isConnected())) {
      subscribe(nowNs);
    }
    if (live != null && !order.isMissing()) {
      work += live.controlledPoll(assembler, FRAGMENT_LIMIT);
    }
    final long timeoutNs = live != null && live.isConnected() ? SILENCE_NS : POLL_INTERVAL_NS;
    if (nowNs - Math.max(heardNs, requestedNs) >= timeoutNs) {
      requestedNs = nowNs;
      order.ask();
    }
    return work;
  }

  /** Returns the number of the next event, or 0 while it is unknown. Save it to resume later. */
  public long nextEventNumber() {
    return order.next();
  }

  /**
   * Returns the HTTP endpoints with which a new subscriber would find the cluster, as an immutable
   * list of {@code host:port}. These are the configured ones until the cluster's members change.
   */
  public List<String> endpoints() {
    return nodes.endpoints();
  }

  /** Returns how many events arrived on the live stream rather than over HTTP. */
  public long liveEvents() {
    return liveEvents;
  }

  /** Returns how many invalid or unsolicited datagrams the embedded media driver dropped. */
  public long droppedDatagrams() {
    return driver.guard().dropped();
  }

  /** Describes why the last request to a node failed, or returns an empty string. */
  public String connectionProblem() {
    return problem;
  }

  @Override
  public void close() {
    CloseHelper.closeAll(live, driver);
  }

  private void onAnswer(final EventRequests.Answer answer, final long nowNs) {
    problem = answer.problem();
    withoutFeed = answer.isWithoutFeed() ? withoutFeed + 1 : 0;
    if (withoutFeed >= nodes.size()) {
      throw new IllegalStateException("no node has an event feed for this cluster: " + problem);
    }
    final boolean isSilent =
        nowNs - heardNs >= SILENCE_NS && nowNs - followedNs >= CONNECT_TIMEOUT_NS;
    final boolean isBehind = answer.events().length > 0;
    if (answer.isOfFeed()
        && (channel.isEmpty() || (isSilent && (isBehind || live == null || !live.isConnected())))
        && !answer.channel().equals(channel)) {
      follow(answer.channel());
      followedNs = nowNs;
    }
  }

  private void follow(final String newChannel) {
    unsubscribe();
    channel = newChannel;
    liveChannel = channel.isEmpty() ? null : new LiveChannel(channel);
  }

  /** Subscribes when the channel's host is known, and again if its address changes. */
  private void subscribe(final long nowNs) {
    final String resolved = liveChannel.resolve(nowNs);
    if (resolved != null && !resolved.equals(subscribed)) {
      unsubscribe();
      subscribed = resolved;
      opening =
          driver
              .aeron()
              .asyncAddSubscription(
                  resolved,
                  ClientStreams.FEED,
                  null,
                  image -> assembler.freeSessionBuffer(image.sessionId()));
    }
    if (opening != Aeron.NULL_VALUE) {
      live = driver.aeron().getSubscription(opening);
      opening = live == null ? opening : Aeron.NULL_VALUE;
    }
  }

  private void unsubscribe() {
    CloseHelper.close(live);
    live = null;
    subscribed = "";
    if (opening != Aeron.NULL_VALUE) {
      driver.aeron().asyncRemoveSubscription(opening);
      opening = Aeron.NULL_VALUE;
    }
  }

  private Action onFragment(
      final DirectBuffer buffer, final int offset, final int length, final Header header) {
    final int skipped = LiveSignature.length(header);
    if (signatures != null && !isSigned(buffer, offset, length, header)) {
      return Action.CONTINUE;
    }
    final long before = order.next();
    final long validBefore = order.validMessages();
    final boolean isTaken = order.take(buffer, offset + skipped, length - skipped);
    if (order.validMessages() > validBefore) {
      heardNs = System.nanoTime();
      driver.guard().trust((Image) header.context());
      if (isTaken && signatures != null) {
        signatures.onTaken();
      }
    }
    liveEvents += order.next() - before;
    return isTaken ? Action.CONTINUE : Action.ABORT;
  }

  private boolean isSigned(
      final DirectBuffer buffer, final int offset, final int length, final Header header) {
    return LiveSignature.length(header) > 0
        && signatures.check(LiveSignature.stream(header.sessionId()), buffer, offset, length)
            == null;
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
