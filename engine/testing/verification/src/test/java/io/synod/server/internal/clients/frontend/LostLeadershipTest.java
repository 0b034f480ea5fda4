package io.synod.server.internal.clients.frontend;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.server.internal.clients.frontend.ScriptedNode.Client;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests which connections a node keeps after it has stopped leading. */
class LostLeadershipTest {
  private ScriptedNode node = new ScriptedNode(settings -> settings);

  @Test
  void shouldSendAwayAllButStaleReadersIfItFindsNoLeader() {
    final Client writer = node.admitted(null, 7);
    final Client standby = node.client(null);
    final Client reader = node.client(null).connectReadOnly();
    depose();
    node.pass(800, () -> {});
    final Client late = node.client(null);
    node.pass(600, () -> {});

    for (final Client client : List.of(writer, standby)) {
      assertEquals(List.of("leader 0", "UNAVAILABLE"), client.take());
      assertTrue(client.isClosedByNode());
    }
    assertEquals(List.of(), late.take());
    node.pass(3000, () -> {});
    assertEquals(List.of("UNAVAILABLE"), late.take());
    assertEquals(List.of("connected"), reader.take());
  }

  @Test
  void shouldKeepStandbyConnectionsThroughASeriesOfElections() {
    final Client standby = node.client(null);
    for (int i = 0; i < 4; i++) {
      depose();
      node.pass(800, () -> {});
      node.lead();
      node.choose();
      node.pass(200, () -> {});
    }
    assertFalse(standby.isClosedByNode());
  }

  @Test
  void shouldKeepStandbyConnectionsLongerIfElectionsAreSlow() {
    node = new ScriptedNode(settings -> settings.set("election.timeout.ms", "1000"));
    final Client standby = node.client(null);
    depose();
    node.pass(2200, () -> {});
    assertFalse(standby.isClosedByNode());
    node.pass(700, () -> {});
    assertTrue(standby.isClosedByNode(), "a quarter of the session's timeout is the limit");
  }

  @Test
  void shouldCloseABusyConnectionWhoseClientDoesNotAskForAdmissionAgain() {
    final Client slow = node.admitted(null, 7);
    final Client quick = node.admitted(null, 8);
    for (int sequence = 1; sequence <= ScriptedNode.WINDOW; sequence++) {
      slow.commit(sequence, ScriptedNode.LENGTH);
      quick.commit(sequence, ScriptedNode.LENGTH);
    }
    depose();
    node.lead();
    node.choose();
    quick.connect(8, quick.sessionId(), 1);
    node.pass(3000, node::choose);
    assertTrue(slow.isClosedByNode());
    assertFalse(quick.isClosedByNode());
  }

  private void depose() {
    node.replica.inbox().onReject(2, node.replica.status().ballot(), node.successor());
    node.run();
  }
}
