package io.synod.server.internal.clients.frontend;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.synod.server.internal.clients.frontend.ScriptedNode.Client;
import io.synod.server.internal.config.NodeSettings;
import java.util.List;
import org.junit.jupiter.api.Test;

class ReaderDiversionTest {
  private ScriptedNode node = new ScriptedNode(settings -> settings);

  @Test
  void shouldSendOnlyReadersAwayAndOnlyDuringALongSnapshot() {
    final Client writer = node.admitted(null, 7);
    final Client reader = reader();
    snapshot(100);
    assertEquals(List.of("connected"), reader.take());
    snapshot(100);
    assertEquals(List.of("UNAVAILABLE"), reader.take());
    assertEquals(List.of("UNAVAILABLE"), reader().take());
    assertEquals(List.of(), writer.take());

    node.frontend.isStateBusy(false);
    assertEquals(List.of("connected"), reader().take());
  }

  @Test
  void shouldLetAReaderWaitThatFindsNoOtherNode() {
    for (int round = 0; round < 2; round++) {
      snapshot(2000);
      assertEquals(List.of("UNAVAILABLE"), reader().take());
      snapshot(1000);
      final Client returned = reader();
      snapshot(5000);
      assertEquals(List.of("connected"), returned.take());
      returned.stream.close();
      node.frontend.isStateBusy(false);
    }
  }

  @Test
  void shouldKeepReadersIfNoOtherNodeHasAState() {
    node = new ScriptedNode(settings -> settings.set(NodeSettings.MEMBERS, "1=127.0.0.1:20000"));
    final Client reader = reader();
    snapshot(500);
    assertEquals(List.of("connected"), reader.take());
  }

  /** All these connections belong to the same client. */
  private Client reader() {
    return node.client(null).connectReadOnly();
  }

  private void snapshot(final long ms) {
    node.pass(ms, () -> node.frontend.isStateBusy(true));
  }
}
