package io.synod.server.internal.replica.group;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.server.internal.clients.frontend.ClientFrontend;
import io.synod.server.internal.clients.frontend.ClientTransport;
import io.synod.server.internal.clients.frontend.ScriptedNode;
import io.synod.server.internal.clients.frontend.ScriptedNode.Client;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The leader has one client, and a session timeout of ten minutes. */
class PortCheckTest {
  private final ScriptedNode node =
      new ScriptedNode(settings -> settings.set("session.timeout.ms", "600000"));
  private final Client client = node.admitted(null, 7);
  private final PortCheck check =
      new PortCheck(
          node.replica.status(), (frontend, nowNs) -> {}, node.frontend, id -> false, null);

  @Test
  void shouldNeedTwoReportersWhileItHearsAClient() {
    pass(5_000, true, 2);
    assertFalse(check.isUnreachable());
    pass(500, true, 2, 3);
    assertTrue(check.isUnreachable());
    pass(2_000, true);
    assertFalse(check.isUnreachable());
  }

  @Test
  void shouldBelieveOneReporterAfterSecondsOfSilence() {
    pass(2_000, false, 2);
    assertFalse(check.isUnreachable());
    pass(3_000, false, 2);
    assertTrue(check.isUnreachable());
  }

  @Test
  void shouldNotBlameItsPortForItsOwnStalls() {
    pass(500, true);
    for (int i = 0; i < 5; i++) {
      node.nowNs += 1_500_000_000;
      pass(1_000, true, 2, 3);
      assertFalse(check.isUnreachable());
    }
    pass(2_000, true, 2, 3);
    assertTrue(check.isUnreachable());
  }

  @Test
  void shouldNotCountAClientOnItsOwnHost() {
    client.stream.other().isLocal = true;
    pass(2_000, true, 2);
    assertTrue(check.isUnreachable());
  }

  @Test
  void shouldNotBlameAMemberFromWhichItIsCutOff() {
    final ClientTransport failing =
        new ClientTransport() {
          @Override
          public void poll(final ClientFrontend frontend, final long nowNs) {}

          @Override
          public boolean cannotForwardTo(final int nodeId) {
            return nodeId != 1;
          }
        };
    final List<Integer> blamed = new ArrayList<>();

    new PortCheck(node.replica.status(), failing, node.frontend, id -> id == 2, blamed::add)
        .doSlowWork(1_000_000_000);

    assertEquals(List.of(3), blamed);
  }

  private void pass(final long ms, final boolean isHeard, final int... reporters) {
    node.pass(
        ms,
        () -> {
          if (isHeard) {
            client.wire.keepAlive();
          }
          Arrays.stream(reporters).forEach(check::onReport);
          check.doSlowWork(node.nowNs);
        });
  }
}
