package io.synod.server.internal.clients.feed;

import io.synod.client.HistoryChangedException;
import io.synod.client.internal.feed.EventOrder;
import io.synod.client.internal.feed.FeedNodes;
import io.synod.codec.feed.RefusalCode;
import io.synod.codec.feed.RequestDecoder;
import io.synod.codec.frame.FeedFrame;
import io.synod.net.protocol.ClientName;
import io.synod.net.protocol.FrameChannel;
import io.synod.net.protocol.Service;
import io.synod.net.socket.SocketStream;
import io.synod.server.internal.clients.feed.Subscriber.State;
import io.synod.server.internal.clients.listener.Listener;
import io.synod.server.internal.clients.listener.PortTimeouts;
import io.synod.server.internal.clients.listener.SelectorLoop;
import io.synod.server.internal.runtime.ErrorLogger;
import io.synod.server.internal.runtime.FairShare;
import io.synod.server.internal.statemachine.Histories;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.agrona.DirectBuffer;

/**
 * Sends stored and live events to subscribers, on a thread of its own, so that no subscriber delays
 * the node or the storing of events. Each cycle serves all subscribers that are up to date, and
 * reads one page of older events for one of the others.
 */
final class FeedServer extends SelectorLoop {

  private static final int MAX_REASON_LENGTH = 256;

  private final Listener listener;
  private final FeedAdmission admission;
  private final FeedBarrier barrier;
  private final Supplier<Histories> stored;
  private final EventOrder order;
  private final Supplier<FeedMembers> members;
  private final ErrorLogger logger;
  private final int limit;
  private final EventPage live;
  private final EventPage history;
  private final EventPage redacted;
  private final Queue<SocketStream> arrivals;
  private final FairShare<Subscriber> shares = new FairShare<>();
  private final List<Subscriber> subscribers = new ArrayList<>();
  private final Consumer<SelectionKey> onReady = this::onReady;
  private final FrameChannel.Handler onFrame = this::onFrame;
  private final FrameChannel.Scratch scratch =
      new FrameChannel.Scratch(ByteBuffer.allocate(FeedFrame.MAX_REQUEST_LENGTH));
  private final FeedFrame frame = new FeedFrame();

  /** The subscriber whose frames are being delivered. */
  private Subscriber sender;

  /** The first subscriber in the list that may have the next page of history. */
  private int turn;

  private boolean hasBacklog;
  private long servedEnd;

  /** The histories of the events below {@link #servedEnd}. */
  private Histories histories = Histories.NONE;

  private volatile int count;
  private volatile long tickNs = System.nanoTime();

  /** True if the thread that stores events must wake this one. */
  private volatile boolean isWaiting;

  FeedServer(
      final Listener listener,
      final Queue<SocketStream> arrivals,
      final FeedAdmission admission,
      final FeedBarrier barrier,
      final Supplier<Histories> stored,
      final int limit,
      final EventQueue queue,
      final EventOrder order,
      final Supplier<FeedMembers> members,
      final ErrorLogger logger)
      throws IOException {
    super("synod-feed-server", logger);
    this.listener = listener;
    this.arrivals = arrivals;
    this.admission = admission;
    this.barrier = barrier;
    this.stored = stored;
    this.limit = limit;
    this.order = order;
    this.members = members;
    this.logger = logger;
    live = new EventPage(queue);
    history = new EventPage(queue);
    redacted = new EventPage(queue);
  }

  /** Starts the thread, and takes connections from the listener. */
  void open() {
    start();
    listener.serve(
        Service.FEED,
        stream -> {
          arrivals.add(stream);
          selector.wakeup();
        });
    // The connection that has opened the feed is already waiting.
    selector.wakeup();
  }

  /** Announces that events have been stored. Any thread may call this. */
  void onStored() {
    if (isWaiting) {
      isWaiting = false;
      selector.wakeup();
    }
  }

  /** Returns true if a filter or the disk has blocked the thread for long. Any thread may ask. */
  boolean isStuck() {
    return System.nanoTime() - tickNs > PortTimeouts.FEED_SILENCE_NS;
  }

  int connections() {
    return count;
  }

  @Override
  protected void doWork() throws IOException {
    isWaiting = !subscribers.isEmpty();
    if (hasBacklog || servedEnd != order.next()) {
      isWaiting = false;
      selector.selectNow(onReady);
    } else {
      selector.select(onReady, TICK_MS);
    }
    for (int i = 0; i < limit && !arrivals.isEmpty(); i++) {
      final Subscriber arrival = new Subscriber(arrivals.remove(), scratch);
      subscribers.add(arrival);
      charge(arrival);
      receive(arrival);
    }
    subscribers.removeIf(subscriber -> subscriber.state == State.CLOSED);
    count = subscribers.size();
    serveAll(System.nanoTime());
  }

  @Override
  protected void onTick(final long nowNs) {
    tickNs = nowNs;
    for (int i = 0; i < subscribers.size(); i++) {
      final Subscriber subscriber = subscribers.get(i);
      final String refusal =
          subscriber.isAdmitted ? admission.refusal(subscriber.stream.peer()) : null;
      if (refusal != null) {
        refuse(subscriber, RefusalCode.DENIED, refusal);
      } else if (nowNs - subscriber.heardNs >= PortTimeouts.FEED_SILENCE_NS) {
        close(subscriber);
      } else if (subscriber.state == State.DECIDING && subscriber.verdict == null) {
        decide(subscriber);
      } else if (subscriber.state != State.CLOSED) {
        watch(subscriber);
      }
    }
    live.releaseIfUnused(servedEnd);
    history.releaseIfUnused(servedEnd);
  }

  @Override
  protected void onClose() {
    listener.serve(Service.FEED, null);
    arrivals.forEach(SocketStream::close);
    subscribers.forEach(this::close);
    live.close();
    history.close();
    redacted.close();
  }

  private void onReady(final SelectionKey key) {
    final Subscriber subscriber = (Subscriber) key.attachment();
    if (subscriber.state != State.CLOSED) {
      if (key.isWritable()) {
        subscriber.isBlocked = false;
      }
      receive(subscriber);
    }
  }

  private void receive(final Subscriber subscriber) {
    sender = subscriber;
    if (subscriber.channel.receive(onFrame) == FrameChannel.TOO_LONG) {
      refuse(subscriber, RefusalCode.MALFORMED, "a frame is too long");
    }
    watch(subscriber);
  }

  private boolean onFrame(final DirectBuffer buffer, final int offset, final int length) {
    // Nothing extends the time for the admission.
    if (sender.isAdmitted) {
      sender.heardNs = System.nanoTime();
    }
    if (!frame.wrap(buffer, offset, length)) {
      refuse(sender, RefusalCode.MALFORMED, "a frame is malformed");
    } else if (frame.templateId() == RequestDecoder.TEMPLATE_ID) {
      onRequest(sender);
    }
    return true;
  }

  private void onRequest(final Subscriber subscriber) {
    final RequestDecoder request = frame.asRequest();
    if (subscriber.state != State.IDLE
        || !subscriber.isBetweenFrames()
        || request.from() < 0
        || frame.historyId() < 0
        || request.nameLength() > ClientName.MAX_LENGTH) {
      refuse(subscriber, RefusalCode.MALFORMED, "a request is out of turn or out of range");
      return;
    }
    subscriber.next = request.from();
    subscriber.follows = request.flags().follow();
    subscriber.knowsHistories = frame.hasHistory();
    if (frame.historyId() != 0) {
      subscriber.historyId = frame.historyId();
    }
    if (subscriber.isAdmitted) {
      confirm(subscriber, subscriber.follows && subscriber.next > order.next());
    } else {
      subscriber.state = State.DECIDING;
      subscriber.claimsMembership = request.flags().member();
      subscriber.statedName = new String(frame.data(), StandardCharsets.US_ASCII);
      decide(subscriber);
    }
  }

  @SuppressWarnings("FutureReturnValueIgnored") // Waking the selector cannot fail.
  private void decide(final Subscriber subscriber) {
    subscriber.verdict =
        admission.decide(
            subscriber.stream.peer(), subscriber.claimsMembership, subscriber.statedName);
    // If too many decisions wait, the next tick asks again.
    if (subscriber.verdict != null) {
      subscriber.verdict.thenRun(selector::wakeup);
    }
  }

  private void onVerdict(final Subscriber subscriber) {
    final Optional<String> refusal = subscriber.verdict.join();
    subscriber.verdict = null;
    if (refusal.isPresent()) {
      refuse(subscriber, RefusalCode.DENIED, refusal.get());
    } else {
      subscriber.isAdmitted = true;
      subscriber.visibility =
          admission.visibility(
              subscriber.stream.peer(), subscriber.claimsMembership, subscriber.statedName);
      confirm(subscriber, subscriber.next > 1);
    }
  }

  /**
   * Has the cluster vouch for a position that is in doubt, or whose history this node does not
   * know. Members need no such check, because they fetch only events that their own state has
   * published.
   */
  @SuppressWarnings("FutureReturnValueIgnored") // Waking the selector cannot fail.
  private void confirm(final Subscriber subscriber, final boolean isInDoubt) {
    subscriber.requestedFrom = subscriber.next;
    if (subscriber.claimsMembership || (!isInDoubt && isKnown(subscriber.historyId))) {
      begin(subscriber);
    } else if (subscriber.state != State.CLOSED) {
      subscriber.state = State.CONFIRMING;
      subscriber.confirmingSinceNs = System.nanoTime();
      subscriber.confirmation = barrier.read();
      subscriber.confirmation.thenRun(selector::wakeup);
    }
  }

  private boolean isKnown(final long historyId) {
    return historyId == 0 || stored.get().contains(historyId);
  }

  private void awaitConfirmation(final Subscriber subscriber, final long nowNs) {
    if (subscriber.confirmation != null && subscriber.confirmation.isDone()) {
      onConfirmed(subscriber, subscriber.confirmation.join());
      subscriber.confirmation = null;
    }
    if (subscriber.state != State.CONFIRMING) {
      return;
    }
    final boolean isLate =
        nowNs - subscriber.confirmingSinceNs >= PortTimeouts.FEED_CONFIRMATION_NS;
    if (subscriber.confirmation == null || (isLate && subscriber.historyId == 0)) {
      begin(subscriber);
    } else if (isLate) {
      // The subscriber would take any answer as proof that its history has not ended.
      refuse(subscriber, RefusalCode.UNAVAILABLE, "no leader has confirmed the position yet");
    }
  }

  /**
   * A page may be requested beyond the last event, but only a lost event can precede a follower.
   */
  private void onConfirmed(final Subscriber subscriber, final FeedBarrier.End end) {
    final long shared = end.histories().lastSafeEvent(subscriber.historyId);
    if (subscriber.next - 1 > shared) {
      refusePosition(subscriber, end.histories().currentId(), shared);
    } else if (subscriber.follows && subscriber.requestedFrom - 1 > end.published()) {
      // Whatever history the subscriber has stated, the position may come from any earlier one.
      final long inAll = end.histories().lastEventOfAll();
      refusePosition(subscriber, end.histories().currentId(), Math.min(inAll, end.published()));
    } else if (subscriber.next <= 1 && !end.histories().contains(subscriber.historyId)) {
      // The subscriber has no event of that history.
      subscriber.historyId = 0;
    }
  }

  private void refusePosition(
      final Subscriber subscriber, final long historyId, final long lastSafeEvent) {
    if (subscriber.state != State.CLOSED
        && subscriber.knowsHistories
        && subscriber.isBetweenFrames()) {
      sendMembers(subscriber, historyId, lastSafeEvent);
    }
    refuse(
        subscriber,
        RefusalCode.DENIED,
        new HistoryChangedException(subscriber.next, historyId, lastSafeEvent).getMessage());
  }

  private void begin(final Subscriber subscriber) {
    final long end = order.next();
    if (end == 0) {
      refuse(subscriber, RefusalCode.UNAVAILABLE, "the node has not opened its events yet");
    } else if (!isKnown(subscriber.historyId)) {
      refuse(subscriber, RefusalCode.UNAVAILABLE, "the node has not reached that history yet");
    } else if (subscriber.state != State.CLOSED) {
      subscriber.state = subscriber.follows ? State.FOLLOWING : State.PAGING;
      if (subscriber.next == 0) {
        subscriber.next = end;
      }
      subscriber.pageEnd = subscriber.next < end ? 0 : subscriber.next;
      subscriber.sentNs = System.nanoTime() - PortTimeouts.FEED_HEARTBEAT_NS;
    }
  }

  /**
   * If there are too many connections, the party with the most loses one. Without TLS that is a
   * host, which could state any number of names.
   */
  private void charge(final Subscriber subscriber) {
    final SocketStream stream = subscriber.stream;
    final Object party =
        stream.peer() != null
            ? stream.peer().uri()
            : FairShare.partyOf(stream.channel().socket().getInetAddress());
    shares.put(subscriber, party, 1);
    if (shares.total() > limit) {
      refuse(
          shares.loser(subscriber),
          RefusalCode.UNAVAILABLE,
          "this principal has the most of the feed's "
              + limit
              + " connections; raise feed.connection.limit");
    }
  }

  private void serveAll(final long nowNs) {
    servedEnd = order.next();
    histories = stored.get();
    hasBacklog = false;
    boolean mayReadHistory = true;
    final int start = turn;
    for (int i = 0; i < subscribers.size(); i++) {
      final int index = (start + i) % subscribers.size();
      final Subscriber subscriber = subscribers.get(index);
      final boolean wasBlocked = subscriber.isBlocked;
      if (subscriber.stream.hasBufferedInput()) {
        receive(subscriber);
        hasBacklog = true;
      }
      if (subscriber.verdict != null
          && subscriber.verdict.isDone()
          && subscriber.state != State.CLOSED) {
        onVerdict(subscriber);
      }
      awaitConfirmation(subscriber, nowNs);
      if (subscriber.state != State.CLOSED
          && !subscriber.isBlocked
          && subscriber.flush()
          && serve(subscriber, mayReadHistory, nowNs)) {
        mayReadHistory = false;
        turn = index + 1;
      }
      if (subscriber.isBlocked != wasBlocked || subscriber.stream.failure() != null) {
        watch(subscriber);
      }
    }
  }

  /** Returns true if it has read a page of history. */
  private boolean serve(
      final Subscriber subscriber, final boolean mayReadHistory, final long nowNs) {
    final boolean isReading =
        subscriber.state == State.PAGING || subscriber.state == State.FOLLOWING;
    if (!isReading || !announceMembers(subscriber)) {
      return false;
    }
    final long next = subscriber.next;
    if (next >= limitOf(subscriber)) {
      sendPosition(subscriber, nowNs);
      return false;
    }
    final boolean isLive = live.covers(next) || (subscriber.follows && next >= live.end());
    final EventPage page = isLive ? live : history;
    final boolean readsHistory = !isLive && !page.covers(next);
    if (!readsHistory || mayReadHistory) {
      send(subscriber, page);
      subscriber.sentNs = nowNs;
    }
    if (!subscriber.isBlocked && (!subscriber.follows || subscriber.next < servedEnd)) {
      hasBacklog = true;
    }
    return readsHistory && mayReadHistory;
  }

  private long limitOf(final Subscriber subscriber) {
    return subscriber.follows || subscriber.pageEnd == 0 ? servedEnd : subscriber.pageEnd;
  }

  private void send(final Subscriber subscriber, final EventPage page) {
    final EventPage visible;
    try {
      if (!page.covers(subscriber.next)) {
        page.load(subscriber.next, servedEnd);
      }
      visible =
          subscriber.visibility == null
              ? page
              : redacted.redact(page, subscriber.next, subscriber.visibility);
    } catch (final RuntimeException e) {
      refuse(
          subscriber,
          RefusalCode.UNAVAILABLE,
          "the node cannot read or filter its events; see its log");
      logger.onError(
          e instanceof IllegalStateException ? e.getMessage() : "cannot read events: " + e, e);
      return;
    }
    if (subscriber.pageEnd == 0) {
      subscriber.pageEnd = page.end();
    }
    if (!subscriber.sendEvents(visible, Math.max(visible.first(), limitOf(subscriber)))) {
      close(subscriber);
    }
  }

  /** Announces new members or a new history. Returns false if no event may follow now. */
  private boolean announceMembers(final Subscriber subscriber) {
    final long historyId = histories.currentId();
    if (subscriber.historyId == historyId) {
      return subscriber.configuration == members.get().configuration()
          || !subscriber.isBetweenFrames()
          || sendMembers(subscriber, historyId, FeedFrame.ALL_SAFE);
    }
    if (!histories.equals(stored.get())) {
      // The subscriber may have been admitted to a history that began during this cycle.
      hasBacklog = true;
      return false;
    }
    final long lastSafeEvent = histories.lastSafeEvent(subscriber.historyId);
    if (subscriber.next - 1 > lastSafeEvent) {
      refusePosition(subscriber, historyId, lastSafeEvent);
      return false;
    }
    if (!subscriber.isBetweenFrames()) {
      close(subscriber);
      return false;
    }
    return sendMembers(subscriber, historyId, lastSafeEvent);
  }

  private boolean sendMembers(
      final Subscriber subscriber, final long historyId, final long lastSafeEvent) {
    final FeedMembers latest = members.get();
    subscriber.configuration = latest.configuration();
    subscriber.historyId = historyId;
    return subscriber.send(
        FeedFrame.members(
            latest.configuration(), historyId, lastSafeEvent, FeedNodes.format(latest.members())));
  }

  /** A node that lacks events itself names the first one that it has after them. */
  private void sendPosition(final Subscriber subscriber, final long nowNs) {
    if (subscriber.state == State.PAGING) {
      final long ahead = order.ahead();
      final boolean lacksNext = ahead != EventOrder.NONE && subscriber.next >= order.next();
      subscriber.state = State.IDLE;
      subscriber.sendPosition(lacksNext ? Math.max(subscriber.next, ahead) : subscriber.next);
    } else if (nowNs - subscriber.sentNs >= PortTimeouts.FEED_HEARTBEAT_NS) {
      subscriber.sentNs = nowNs;
      subscriber.sendPosition(subscriber.next);
    }
  }

  private void watch(final Subscriber subscriber) {
    if (subscriber.stream.failure() != null) {
      close(subscriber);
    } else {
      subscriber.stream.watch(
          selector,
          SelectionKey.OP_READ | (subscriber.isBlocked ? SelectionKey.OP_WRITE : 0),
          subscriber);
    }
  }

  private void refuse(final Subscriber subscriber, final RefusalCode code, final String reason) {
    if (subscriber.state != State.CLOSED) {
      final String text =
          reason
              .substring(0, Math.min(reason.length(), MAX_REASON_LENGTH))
              .replaceAll("\\p{Cntrl}", "?");
      logger.onWarning(
          "refused a subscriber of the event feed at "
              + subscriber.stream.remoteHost()
              + ": "
              + text);
      if (subscriber.isBetweenFrames()) {
        subscriber.send(FeedFrame.refusal(code, text));
      }
      close(subscriber);
    }
  }

  private void close(final Subscriber subscriber) {
    subscriber.state = State.CLOSED;
    shares.remove(subscriber);
    subscriber.channel.close();
  }
}
