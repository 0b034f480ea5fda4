package io.synod.server.internal.runtime;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class RoundRobinTest {
  @Test
  void shouldDivideTheTurnsAtEachLevel() {
    final RoundRobin<String> queue = new RoundRobin<>();
    for (final String item : List.of("ax1", "ax2", "ax3", "ay1", "az1", "bx1", "bx2", "cx1")) {
      queue.add(List.of(item.charAt(0), item.charAt(1)), item);
    }
    queue.remove(List.of('c', 'x'), "cx1");
    assertEquals(1, queue.count(List.of('a', 'y')));
    assertEquals(0, queue.count(List.of('c', 'x')));

    assertEquals(
        List.of("ax1", "bx1", "ay1", "bx2", "az1", "ax2", "ax3"),
        Stream.generate(queue::poll).takeWhile(Objects::nonNull).toList());
  }
}
