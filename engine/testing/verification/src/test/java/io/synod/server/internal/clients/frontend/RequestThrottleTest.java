package io.synod.server.internal.clients.frontend;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.api.ReadConsistency;
import io.synod.api.Throttle;
import io.synod.server.internal.clients.frontend.ScriptedNode.Client;
import io.synod.server.internal.config.NodeSettings;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests that an application's throttle holds requests back before the log. */
class RequestThrottleTest {
  private static final long DELAY_NS = 100_000_000;

  private final List<Throttle.Request> passed = new ArrayList<>();
  private int tokens = 1;

  private final Throttle throttle =
      (request, principal, nowNs, buffer, offset, length) -> {
        if (length == 1) {
          throw new NoClassDefFoundError();
        } else if (!principal.equals("slow")) {
          return 0;
        } else if (tokens == 0) {
          return DELAY_NS;
        }
        tokens--;
        passed.add(request);
        return 0;
      };

  private final ScriptedNode node =
      new ScriptedNode(
          settings -> settings.throttle(throttle).set(NodeSettings.WINDOW_INSTANCES, 16));
  private final Client slow = node.admitted("slow", 1);

  @Test
  void shouldProposeOnlyTheCommandsThatPassAndServeOthersMeanwhile() {
    final Client other = node.admitted("other", 2);
    tokens = 2;
    send(5);
    other.commit(1, 8);
    assertEquals(List.of(2, 1), List.of(slow.instances.size(), other.instances.size()));
    final long tail = node.replica.status().tail();
    node.pass(200, () -> {});
    assertEquals(tail, node.replica.status().tail());

    tokens = 100;
    node.pass(100, () -> {});
    node.choose();

    assertEquals(5, slow.instances.size());
    assertEquals(97, tokens);
  }

  /** Each of these commands needs a batch of its own, so they exceed the window of instances. */
  @Test
  void shouldAskOnceForACommandThatIsBackPressuredAfterwards() {
    tokens = 100;
    slow.wire.commands(1, 0, Collections.nCopies(30, new byte[ScriptedNode.LENGTH / 2]));
    for (int i = 0; i < 30; i++) {
      node.choose();
    }

    assertEquals(30, slow.instances.size());
    assertEquals(70, tokens);
  }

  @Test
  void shouldRejectARequestForWhichTheThrottleThrows() {
    assertEquals(List.of("REJECTED_COMMAND 1"), slow.commit(1, 1).take());
  }

  @Test
  void shouldNotAskWhileAnotherThreadOwnsTheState() {
    tokens = 100;
    node.isSnapshotInProgress = true;
    send(1);
    node.client("slow")
        .connectReadOnly()
        .wire
        .queries(1, ReadConsistency.STALE, List.of(new byte[8]));
    node.run();
    assertEquals(100, tokens);

    node.isSnapshotInProgress = false;
    node.run();
    assertEquals(98, tokens);
  }

  @Test
  void shouldLetAClientCatchUpAfterASnapshot() {
    node.isSnapshotInProgress = true;
    send(50);
    node.pass(2_000, () -> {});
    node.isSnapshotInProgress = false;

    assertCatchesUp(50);
  }

  @Test
  void shouldLetAClientCatchUpAfterAPause() {
    node.nowNs += 10 * DELAY_NS;
    send(50);

    assertCatchesUp(50);
  }

  @Test
  void shouldHoldBackAConnection() {
    final Client second = node.client("slow").connectReadOnly();
    assertEquals(List.of(), second.take());

    tokens = 1;
    node.pass(100, () -> {});

    assertEquals(List.of("connected"), second.take());
    assertEquals(List.of(Throttle.Request.CONNECTION, Throttle.Request.CONNECTION), passed);
  }

  @Test
  void shouldEndTheSessionOnlyOfAClientThatStaysBehind() {
    send(3);
    node.pass(2_000, () -> tokens++);
    assertFalse(slow.isClosedByNode());

    tokens = 0;
    slow.wire.commands(4, 0, Collections.nCopies(100, new byte[8]));
    node.pass(
        1_500,
        () -> {
          tokens++;
          node.choose();
        });

    assertTrue(slow.isClosedByNode());
    assertTrue(node.warnings.toString().contains("throttle"), node.warnings::toString);
    node.pass(200, node::choose);
    assertNull(node.applier.sessions().find(slow.sessionId()));
  }

  /** Its Disconnect may be among the bytes that the node has not read. */
  @Test
  void shouldEndTheSessionOnlyOfAClientThatLeavesWhileItIsBehind() {
    final Client other = node.admitted("other", 2);
    send(3);

    slow.stream.close();
    other.stream.close();
    node.pass(200, () -> {});
    node.choose();

    assertNull(node.applier.sessions().find(slow.sessionId()));
    assertNotNull(node.applier.sessions().find(other.sessionId()));
  }

  private void assertCatchesUp(final int commands) {
    for (int i = 0; i < commands; i++) {
      node.pass(100, () -> tokens++);
      node.choose();
    }
    assertEquals(commands, slow.instances.size());
  }

  private void send(final int count) {
    slow.wire.commands(1, 0, Collections.nCopies(count, new byte[8]));
    node.run();
    node.choose();
  }
}
