package io.synod.client.internal.feed;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.synod.codec.internal.frame.EventMessage;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.Semaphore;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class EventOrderTest {
  private static final long CLUSTER_ID = 3;
  private static final long TIMEOUT_NS = 50_000_000;
  private static final String NO_NODE = "127.0.0.1:1";

  private final List<String> delivered = new ArrayList<>();

  private final EventOrder.EventConsumer consumer =
      new EventOrder.EventConsumer() {
        @Override
        public void onEvent(final EventMessage event) {
          delivered.add("event " + event.number());
        }

        @Override
        public void onLost(final long from, final long through) {
          delivered.add("lost " + from + " to " + through);
        }
      };

  @Test
  void shouldDeliverEachEventOnceAndInOrder() {
    final EventOrder order = order(5);

    assertTrue(take(order, 4), "a duplicate is consumed");
    assertTrue(take(order, 5));
    assertTrue(take(order, 5));
    assertFalse(take(order, 7));
    assertTrue(order.isMissing());
    assertTrue(take(order, 6));
    assertFalse(order.isMissing());
    assertTrue(take(order, 7));

    assertEquals(List.of("event 5", "event 6", "event 7"), delivered);
    assertEquals(8, order.next());
  }

  @Test
  void shouldSkipCorruptEventsAndThoseOfAnotherCluster() {
    final EventOrder order = order(1);
    final UnsafeBuffer foreign = message(CLUSTER_ID + 1, 1);
    final UnsafeBuffer corrupt = message(CLUSTER_ID, 1);
    corrupt.putByte(corrupt.capacity() - 1, (byte) 1);

    assertTrue(order.take(foreign, 0, foreign.capacity()));
    assertTrue(order.take(corrupt, 0, corrupt.capacity()));

    assertEquals(1, order.next());
  }

  @Test
  void shouldReportLostEventsIfNoNodeExistsOrResponds() {
    for (final List<String> nodes : List.of(List.<String>of(), List.of(NO_NODE, NO_NODE))) {
      delivered.clear();
      final EventOrder order = order(1, nodes);
      assertFalse(take(order, 3));
      assertFalse(order.reach(9));
      while (order.isMissing()) {
        order.doWork(System.nanoTime());
      }
      assertTrue(take(order, 3));

      assertEquals(List.of("lost 1 to 2", "event 3"), delivered);
    }
  }

  @Test
  void shouldTryEveryNodeEvenIfTheTimeoutHasExpired() throws IOException {
    final HttpServer server =
        HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.createContext(FeedHttp.PATH, EventOrderTest::answerWithTheFirstEvent);
    server.start();
    try {
      final EventOrder order =
          order(1, List.of(NO_NODE, "127.0.0.1:" + server.getAddress().getPort()));
      assertFalse(take(order, 2));
      while (order.isMissing()) {
        order.doWork(System.nanoTime() + 2 * TIMEOUT_NS);
      }
      assertTrue(take(order, 2));

      assertEquals(List.of("event 1", "event 2"), delivered);
    } finally {
      server.stop(0);
    }
  }

  @Test
  void shouldDiscardAnOversizedResponse() throws IOException {
    final HttpServer server =
        HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.createContext(
        FeedHttp.PATH,
        exchange -> {
          exchange.getResponseHeaders().set(FeedHttp.CLUSTER, Long.toString(CLUSTER_ID));
          exchange.getResponseHeaders().set(FeedHttp.NEXT, "2");
          // Neither response ever ends, and the second one does not declare its length.
          exchange.sendResponseHeaders(
              200, exchange.getRequestURI().getQuery().endsWith("1") ? 1L << 40 : 0);
          exchange.getResponseBody().write(1);
          exchange.getResponseBody().flush();
        });
    server.start();
    try {
      final EventRequests requests =
          new EventRequests(
              CLUSTER_ID, new FeedNodes(List.of("127.0.0.1:" + server.getAddress().getPort())));
      for (int from = 1; from <= 2; from++) {
        final EventRequests.Answer answer = answer(requests, from);
        assertEquals(0, answer.events().length);
        assertTrue(answer.problem().contains("responded with more than"), answer::problem);
      }
    } finally {
      server.stop(0);
    }
  }

  @Test
  void shouldExplainThatTheNodeIsNotRunning() {
    final String problem =
        answer(new EventRequests(CLUSTER_ID, new FeedNodes(List.of("127.0.0.1:1"))), 1).problem();

    assertTrue(
        problem.contains("127.0.0.1:1") && problem.contains("check that the node is running"),
        problem);
  }

  @Test
  void shouldGetAnAnswerWhileTheCommonPoolIsBusy() throws Exception {
    final int workers = ForkJoinPool.getCommonPoolParallelism();
    final CountDownLatch busy = new CountDownLatch(workers);
    final Semaphore release = new Semaphore(0);
    try {
      for (int i = 0; i < workers; i++) {
        ForkJoinPool.commonPool()
            .execute(
                () -> {
                  busy.countDown();
                  release.acquireUninterruptibly();
                });
      }
      busy.await();
      final String problem =
          answer(new EventRequests(CLUSTER_ID, new FeedNodes(List.of("127.0.0.1:1"))), 1).problem();

      assertTrue(problem.contains("check that the node is running"), problem);
    } finally {
      release.release(workers);
    }
  }

  private static EventRequests.Answer answer(final EventRequests requests, final long from) {
    requests.ask(from);
    EventRequests.Answer answer = requests.poll();
    while (answer == null) {
      Thread.onSpinWait();
      answer = requests.poll();
    }
    return answer;
  }

  private static void answerWithTheFirstEvent(final HttpExchange exchange) throws IOException {
    final UnsafeBuffer event = message(CLUSTER_ID, 1);
    final byte[] body = new byte[event.capacity()];
    event.getBytes(0, body);
    exchange.getResponseHeaders().set(FeedHttp.CLUSTER, Long.toString(CLUSTER_ID));
    exchange.getResponseHeaders().set(FeedHttp.NEXT, "2");
    exchange.sendResponseHeaders(200, body.length);
    exchange.getResponseBody().write(body);
    exchange.close();
  }

  private EventOrder order(final long next) {
    return order(next, List.of());
  }

  private EventOrder order(final long next, final List<String> nodes) {
    return new EventOrder(
        CLUSTER_ID,
        next,
        new EventRequests(CLUSTER_ID, new FeedNodes(nodes)),
        TIMEOUT_NS,
        consumer);
  }

  private static boolean take(final EventOrder order, final long number) {
    final UnsafeBuffer message = message(CLUSTER_ID, number);
    return order.take(message, 0, message.capacity());
  }

  private static UnsafeBuffer message(final long clusterId, final long number) {
    final int length = EventMessage.lengthOf(8);
    final UnsafeBuffer bytes = new UnsafeBuffer(ByteBuffer.allocateDirect(length));
    final EventMessage message = new EventMessage(clusterId);
    message.encode(bytes, 0, number, 1, new UnsafeBuffer(new byte[8]), 0, 8);
    message.seal(bytes, 0, length);
    return bytes;
  }
}
