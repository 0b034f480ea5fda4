package io.synod.server.internal.clients.listener;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class HandshakeQueueTest {
  private static final List<String> CROWD = List.of("crowd");

  private final HandshakeQueue<Integer> queue = new HandshakeQueue<>();

  @Test
  void shouldRefuseOnlyTheNewHandshakesOfAFullGroup() {
    for (int i = 0; i < HandshakeQueue.MAX_WAITING; i++) {
      assertTrue(queue.offer(CROWD, i, false));
    }
    assertFalse(queue.offer(CROWD, -1, false));
    assertTrue(queue.offer(CROWD, -2, true));
    assertTrue(queue.offer(List.of("other"), -3, false));

    queue.remove(CROWD, 0);
    assertTrue(queue.offer(CROWD, -1, false));
  }

  @Test
  void shouldFinishAHandshakeBeforeItBeginsThoseOfAThousandHosts() {
    for (int host = 0; host < 1_000; host++) {
      queue.offer(List.of(host), host, false);
    }
    assertEquals(0, queue.poll());
    queue.offer(List.of(0), 0, true);
    assertEquals(List.of(0, 1, 2), Stream.generate(queue::poll).limit(3).toList());
  }

  @Test
  void shouldNotLetEndlessHandshakesStarveANewOne() {
    queue.offer(CROWD, 1, true);
    queue.offer(CROWD, 2, true);
    queue.offer(List.of("member"), 3, false);
    queue.offer(List.of("member"), 4, false);
    assertEquals(List.of(3, 1, 4, 2), Stream.generate(queue::poll).limit(4).toList());
    assertTrue(queue.isEmpty());
  }
}
