package io.synod.server.internal.clients.frontend;

import static io.synod.server.internal.clients.frontend.ScriptedNode.LENGTH;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.server.internal.clients.frontend.ScriptedNode.Client;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;

class TurnsTest {
  private final ScriptedNode node = new ScriptedNode(settings -> settings);

  /** The frames of the greedy client are four turns long, and those of the other are one. */
  @Test
  void shouldMakeAClientRepayAFrameThatIsLongerThanItsTurn() {
    final Client greedy = node.admitted(null, 7);
    final Client modest = node.admitted(null, 8);
    node.hasRoom = false;
    greedy.wire.commands(1, 0, Collections.nCopies(4, new byte[LENGTH]));
    greedy.wire.commands(5, 0, Collections.nCopies(4, new byte[LENGTH]));
    node.run();
    for (int sequence = 1; sequence <= 3; sequence++) {
      modest.wire.commands(sequence, 0, List.of(new byte[LENGTH]));
    }
    node.run();

    node.hasRoom = true;
    for (int i = 0; i < 4; i++) {
      node.run();
      node.choose();
    }

    assertEquals(List.of(8, 3), List.of(greedy.instances.size(), modest.instances.size()));
    assertTrue(modest.instances.get(2) < greedy.instances.get(4));
  }
}
