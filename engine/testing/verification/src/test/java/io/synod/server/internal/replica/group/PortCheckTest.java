package io.synod.server.internal.replica.group;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.server.internal.clients.frontend.ClientFrontend;
import io.synod.server.internal.clients.frontend.ClientTransport;
import io.synod.server.internal.clients.frontend.ScriptedNode;
import io.synod.server.internal.clients.frontend.ScriptedNode.Client;
import java.util.Arrays;
import java.util.HashSet;
import java.util.Set;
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
    assertEquals(Set.of(3), blamed(3_000));
  }

  /** The probe that a restarting member has refused counts as failing for a second. */
  @Test
  void shouldNotBlameAMemberForOneFailedProbe() {
    assertEquals(Set.of(), blamed(1_200));
  }

  /** Returns the members that are blamed while node 2 is down and no member's port answers. */
  private Set<Integer> blamed(final long ms) {
    final ClientTransport failing =
        new ClientTransport() {
          @Override
          public void poll(final ClientFrontend frontend, final long nowNs) {}

          @Override
          public boolean cannotForwardTo(final int nodeId) {
            return nodeId != 1;
          }
        };
    final Set<Integer> blamed = new HashSet<>();
    final PortCheck reporter =
        new PortCheck(node.replica.status(), failing, node.frontend, id -> id == 2, blamed::add);
    node.pass(ms, () -> reporter.doSlowWork(node.nowNs));
    return blamed;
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
