package io.synod.client.internal.feed;

import io.synod.codec.frame.EventMessage;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;
import org.agrona.DirectBuffer;

/** Fetches one page of stored events from the first node that has it, and waits for the result. */
public final class EventPages implements AutoCloseable {
  /** A failed node is asked again after this time, or earlier if no other node answers. */
  private static final long RETRY_NS = TimeUnit.SECONDS.toNanos(5);

  private static final long PARK_NS = TimeUnit.MICROSECONDS.toNanos(50);

  private final EventMessage message = new EventMessage();
  private final EventRequests requests;
  private long failedNs = System.nanoTime();

  public EventPages(final FeedNodes nodes) {
    requests = new EventRequests(nodes);
  }

  @Override
  public void close() {
    requests.close();
  }

  /** Delivers the page that starts with an event, and returns the number of its events. */
  public int read(final long from, final EventOrder.EventConsumer consumer)
      throws InterruptedException {
    final Set<FeedNodes.Node> tried = new HashSet<>();
    final boolean isRetryDue = System.nanoTime() - failedNs >= RETRY_NS;
    long available = EventOrder.NONE;
    while (from < EventOrder.NONE) {
      final EventRequests.Answer answer = fetch(from);
      requests.nodes().access().history().check();
      final DirectBuffer page = answer.events();
      final boolean hasEvents = message.wrap(page, 0, page.capacity()) > 0;
      if (hasEvents && message.number() == from) {
        return deliver(from, page, consumer);
      }
      if (answer.isOfFeed()) {
        available = Math.min(available, hasEvents ? message.number() : answer.next());
      } else {
        failedNs = System.nanoTime();
      }
      tried.add(requests.node());
      final boolean asksFailed = isRetryDue || available == EventOrder.NONE;
      final Predicate<FeedNodes.Node> untried =
          node -> !tried.contains(node) && (asksFailed || !node.hasFailed);
      requests.nextNode(untried);
      if (!untried.test(requests.node())) {
        return onMissing(from, available, answer.problem(), consumer);
      }
    }
    return 0;
  }

  private int onMissing(
      final long from,
      final long available,
      final String problem,
      final EventOrder.EventConsumer consumer)
      throws InterruptedException {
    if (available == EventOrder.NONE) {
      throw new IllegalStateException("no reachable node serves the event feed: " + problem);
    }
    if (available <= from) {
      return 0;
    }
    consumer.onLost(from, available - 1);
    return read(available, consumer);
  }

  private EventRequests.Answer fetch(final long from) throws InterruptedException {
    requests.ask(from);
    EventRequests.Answer answer;
    while ((answer = requests.poll()) == null) {
      LockSupport.parkNanos(PARK_NS);
      if (Thread.interrupted()) {
        throw new InterruptedException();
      }
    }
    return answer;
  }

  private int deliver(
      final long from, final DirectBuffer page, final EventOrder.EventConsumer consumer) {
    int count = 0;
    int at = 0;
    while (message.wrap(page, at, page.capacity() - at) > 0 && message.number() == from + count) {
      consumer.onEvent(message);
      at += message.length();
      count++;
    }
    return count;
  }
}
