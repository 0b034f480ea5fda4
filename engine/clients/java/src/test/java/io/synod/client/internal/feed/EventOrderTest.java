package io.synod.client.internal.feed;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.codec.frame.EventMessage;
import io.synod.codec.frame.FeedFrame;
import io.synod.net.protocol.Greeting;
import io.synod.net.protocol.Service;
import io.synod.net.socket.SocketStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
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
    try (ServerSocket node = answerWith(List.of(message(1).byteBuffer(), FeedFrame.position(2)))) {
      final EventOrder order = order(1, List.of(NO_NODE, "127.0.0.1:" + node.getLocalPort()));
      assertFalse(take(order, 2));
      while (order.isMissing()) {
        order.doWork(System.nanoTime() + 2 * TIMEOUT_NS);
      }
      assertTrue(take(order, 2));

      assertEquals(List.of("event 1", "event 2"), delivered);
    }
  }

  @Test
  void shouldDiscardAnEndlessPageAndAnOversizedFrame() throws IOException {
    assertProblem(
        Collections.nCopies(100_000, message(1).byteBuffer()), "responded with more than");
    assertProblem(List.of(ByteBuffer.wrap(new byte[] {0, 0, 0, 1})), "too long");
    assertProblem(List.of(ByteBuffer.wrap(new byte[] {1, 0, 0, 0, 1})), "malformed frame");
  }

  @Test
  void shouldExplainThatTheNodeIsNotRunning() {
    final String problem = answer(requests(List.of(NO_NODE)), 1).problem();

    assertTrue(
        problem.contains(NO_NODE) && problem.contains("check that the node is running"), problem);
  }

  private static void assertProblem(final List<ByteBuffer> frames, final String expected)
      throws IOException {
    try (ServerSocket node = answerWith(frames)) {
      final String problem =
          answer(requests(List.of("127.0.0.1:" + node.getLocalPort())), 1).problem();
      assertTrue(problem.contains(expected), problem);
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

  /** Starts a node that sends its welcome and the given frames to one caller. */
  private static ServerSocket answerWith(final List<ByteBuffer> frames) throws IOException {
    final ServerSocket server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
    new Thread(
            () -> {
              try (Socket socket = server.accept()) {
                socket
                    .getOutputStream()
                    .write(Greeting.welcome(Greeting.Status.CLEAR, 1, CLUSTER_ID).encode().array());
                for (final ByteBuffer frame : frames) {
                  socket.getOutputStream().write(frame.array(), frame.arrayOffset(), frame.limit());
                }
                socket.getInputStream().readAllBytes();
              } catch (final IOException ignored) {
                // The caller has hung up.
              }
            })
        .start();
    return server;
  }

  private static EventRequests requests(final List<String> nodes) {
    return new EventRequests(
        new FeedNodes(
            nodes,
            new FeedAccess(
                (node, id) ->
                    SocketStream.connect(
                        node,
                        Greeting.hello(Service.FEED, id, CLUSTER_ID),
                        null,
                        SocketStream.Owner.NONE),
                "",
                false,
                new FeedHistory(0, () -> 0))));
  }

  private EventOrder order(final long next) {
    return order(next, List.of());
  }

  private EventOrder order(final long next, final List<String> nodes) {
    return new EventOrder(next, requests(nodes), TIMEOUT_NS, consumer);
  }

  private static boolean take(final EventOrder order, final long number) {
    final UnsafeBuffer message = message(number);
    return order.take(message, 0, message.capacity());
  }

  private static UnsafeBuffer message(final long number) {
    final int length = EventMessage.lengthOf(8);
    final UnsafeBuffer bytes = new UnsafeBuffer(ByteBuffer.allocate(length));
    final EventMessage message = new EventMessage();
    message.encode(bytes, 0, number, 1, new UnsafeBuffer(new byte[8]), 0, 8);
    return bytes;
  }
}
