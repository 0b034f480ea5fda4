package io.synod.server.internal.clients.frontend;

import static io.synod.server.internal.clients.frontend.ScriptedNode.LENGTH;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.server.internal.clients.frontend.ScriptedNode.Client;
import io.synod.server.internal.config.NodeSettings;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class TurnsTest {
  private final ScriptedNode narrow =
      new ScriptedNode(settings -> settings.set(NodeSettings.WINDOW_INSTANCES, 2));
  private long sent;

  /** The frames of the greedy client are four turns long, and those of the other are one. */
  @Test
  void shouldMakeAClientRepayAFrameThatIsLongerThanItsTurn() {
    final ScriptedNode node = new ScriptedNode(settings -> settings);
    final Client greedy = node.admitted(null, 7);
    final Client modest = node.admitted(null, 8);
    // A new client's small window would hold back its second frame anyway.
    greedy.commit(1, 8).instances.clear();
    node.hasRoom = false;
    greedy.wire.commands(2, 0, Collections.nCopies(4, new byte[LENGTH]));
    greedy.wire.commands(6, 0, Collections.nCopies(4, new byte[LENGTH]));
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

  @Test
  void shouldOpenAndCloseASessionWhileCommandsFillEveryBatch() {
    final Client busy = fillWindow();

    final Client other = narrow.client(null).connect(8, 0, 1);
    keepWindowFull(busy, 1000);
    assertEquals(List.of("connected"), other.take());

    other.wire.disconnect();
    keepWindowFull(busy, 1000);
    assertEquals(1, narrow.applier.sessions().size());
  }

  @Test
  void shouldExpireASessionWhileCommandsFillEveryBatch() {
    narrow.admitted(null, 8).wire.close();

    keepWindowFull(fillWindow(), 15_000);

    assertEquals(1, narrow.applier.expired());
  }

  /**
   * The claims of unknown sessions use up the connections that a duty cycle serves. Their number
   * decides whether the client is served when the window has room again.
   */
  @ParameterizedTest
  @ValueSource(ints = {70, 71, 72, 73, 74, 75})
  void shouldNotExpireTheSessionOfAClientThatWaitsForRoom(final int claims) {
    final Client client = narrow.admitted(null, 8);
    fillWindow();
    client.connect(8, client.sessionId(), 1);
    narrow.pass(15_000, client.wire::keepAlive);
    for (int id = 100; id < 100 + claims; id++) {
      narrow.client(null).connect(id, 1L << 40, 1);
    }

    narrow.pass(1000, narrow::choose);

    assertEquals(List.of("connected"), client.take());
  }

  private Client fillWindow() {
    final Client busy = narrow.admitted(null, 7);
    keepWindowFull(busy, 100);
    return busy;
  }

  /** Each of the client's commands fills a batch, and more of them wait than the window holds. */
  private void keepWindowFull(final Client busy, final long ms) {
    narrow.pass(
        ms,
        () -> {
          narrow.choose();
          final int confirmed = busy.instances.size();
          while (sent < confirmed + ScriptedNode.WINDOW) {
            busy.wire.commands(++sent, confirmed, List.of(new byte[LENGTH]));
          }
        });
  }
}
