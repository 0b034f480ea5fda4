package io.synod.client.internal.feed;

import io.synod.codec.frame.EventMessage;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.agrona.DirectBuffer;

/**
 * Delivers the events of the feed exactly once and in order. The caller passes in the events that
 * arrive live, and this class fetches any missing ones from other nodes. Both {@code
 * FeedSubscriber} and a node's own event queue use it.
 */
public final class EventOrder {
  /** Receives the events in order. */
  public interface EventConsumer {
    /**
     * Called with the next event, which is valid only during the call. If this method throws, the
     * event is delivered again.
     */
    void onEvent(EventMessage event);

    /** Called if no reachable node retains the events in the given inclusive range. */
    void onLost(long from, long through);
  }

  public static final long NONE = Long.MAX_VALUE;

  /** A series of events is interrupted after this time, so that keep-alives are not held up. */
  public static final long SLICE_NS = TimeUnit.SECONDS.toNanos(1);

  private static final long RETRY_NS = TimeUnit.MILLISECONDS.toNanos(20);

  private final EventMessage message = new EventMessage();
  private final EventRequests requests;
  private final EventConsumer consumer;
  private final long timeoutNs;

  /** The number of the next event to deliver, or 0 while it is unknown. */
  private volatile long next;

  /**
   * The number of the first event that is available after the gap, or {@link #NONE} if there is no
   * gap.
   */
  private volatile long ahead = NONE;

  private boolean isRequestDue;
  private long requestedNs;
  private long missingSinceNs;
  private boolean isLastRound;

  /** The nodes that need no further request in this round of the search for a missing event. */
  private final Set<FeedNodes.Node> triedNodes = new HashSet<>();

  /** The nodes that are known to lack the next event. */
  private final Set<FeedNodes.Node> lackingNodes = new HashSet<>();

  /**
   * Creates the sequencer.
   *
   * @param next the number of the first event to deliver, or 0 to start at the current end of the
   *     feed.
   * @param requests fetches missing events from the nodes.
   * @param timeoutNs how long unresponsive nodes are retried before events count as lost.
   */
  public EventOrder(
      final long next,
      final EventRequests requests,
      final long timeoutNs,
      final EventConsumer consumer) {
    this.next = next;
    this.requests = requests;
    this.timeoutNs = timeoutNs;
    this.consumer = consumer;
  }

  /** Sets the number of the first event, if it was not known at construction. */
  public void begin(final long first) {
    next = first;
  }

  /** Returns the number of the next event, or 0 while it is unknown. Any thread may call this. */
  public long next() {
    return next;
  }

  /**
   * Returns the number of the first event after the gap, or {@link #NONE}. Any thread may call
   * this.
   */
  public long ahead() {
    return ahead;
  }

  /**
   * Returns true if live events must wait, because there is a gap or the next number is unknown.
   */
  public boolean isMissing() {
    return ahead != NONE || next == 0;
  }

  /**
   * Handles the frame of a live event.
   *
   * @return false if earlier events are missing. The caller must then pass the message again later.
   */
  public boolean take(final DirectBuffer buffer, final int offset, final int length) {
    return message.wrap(buffer, offset, length) == 0 || take();
  }

  /** Notes that events exist up to the given number. Returns false if any of them is missing. */
  public boolean reach(final long through) {
    if (through >= next) {
      onGap(through + 1);
      return false;
    }
    return true;
  }

  /** Sets whether the next event is requested even if it is not known to exist. */
  public void ask(final boolean isDue) {
    isRequestDue = isDue;
  }

  /**
   * Sends a request if one is due, or handles the response to the pending one.
   *
   * @return the response that was handled, or null if there was none.
   */
  public EventRequests.Answer doWork(final long nowNs) {
    if (requests.isOpen()) {
      final EventRequests.Answer answer = requests.poll();
      if (answer != null) {
        onAnswer(answer, nowNs);
      }
      return answer;
    }
    if (requests.nodes().size() == 0) {
      if (isMissing()) {
        skipLostEvents();
      }
    } else if (isRequestDue || (isMissing() && nowNs - requestedNs >= RETRY_NS)) {
      isRequestDue = false;
      requestedNs = nowNs;
      requests.ask(next);
    }
    return null;
  }

  private boolean take() {
    final long number = message.number();
    if (number > next) {
      onGap(number);
      return false;
    }
    if (number == next) {
      consumer.onEvent(message);
      advance(number + 1);
    }
    return true;
  }

  private void onGap(final long number) {
    if (ahead == NONE) {
      missingSinceNs = System.nanoTime();
      triedNodes.clear();
      isRequestDue = true;
    }
    ahead = Math.min(ahead, number);
  }

  private void advance(final long to) {
    next = to;
    isLastRound = false;
    if (!triedNodes.isEmpty() || !lackingNodes.isEmpty()) {
      triedNodes.clear();
      lackingNodes.clear();
    }
    if (ahead <= to) {
      ahead = NONE;
    }
  }

  /** Handles a node's response, which may report a failure. */
  public void onAnswer(final EventRequests.Answer answer, final long nowNs) {
    if (next == 0 && answer.isOfFeed()) {
      next = answer.next();
    }
    final long before = next;
    final DirectBuffer events = answer.events();
    int at = 0;
    int length = message.wrap(events, 0, events.capacity());
    final long startNs = System.nanoTime();
    // The events for which a slow consumer has no time left are requested again.
    while (length > 0 && take() && (next == before || System.nanoTime() - startNs < SLICE_NS)) {
      at += length;
      length = message.wrap(events, at, events.capacity() - at);
    }
    if (next > before) {
      // The same node may have more events.
      isRequestDue = true;
      missingSinceNs = nowNs;
      return;
    }
    if (answer.next() > next) {
      onGap(answer.next());
    }
    if (answer.next() > next || answer.isWithoutFeed()) {
      lackingNodes.add(requests.node());
    }
    triedNodes.add(requests.node());
    if (ahead != NONE && triedNodes.containsAll(requests.nodes().all())) {
      endRound(nowNs);
    }
    requests.nextNode(node -> ahead != NONE && !triedNodes.contains(node));
  }

  /**
   * A round asks every node that may have the missing event, even if its last request has failed.
   * The last round begins after the timeout, because a single request or a pause can outlast that.
   */
  private void endRound(final long nowNs) {
    if (isLastRound || lackingNodes.containsAll(requests.nodes().all())) {
      skipLostEvents();
    } else {
      isLastRound = nowNs - missingSinceNs >= timeoutNs;
      triedNodes.retainAll(lackingNodes);
    }
  }

  private void skipLostEvents() {
    consumer.onLost(next, ahead - 1);
    advance(ahead);
  }
}
