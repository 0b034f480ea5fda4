package io.synod.server.internal.clients.frontend;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.synod.api.CommandContext;
import io.synod.server.internal.clients.frontend.ScriptedNode.Client;
import io.synod.server.internal.config.NodeSettings;
import io.synod.test.StatelessMachine;
import java.util.Collections;
import java.util.List;
import org.agrona.DirectBuffer;
import org.junit.jupiter.api.Test;

class FailingCommandsTest {
  private static final int FAILING = 0;
  private static final int VALID = 1;

  private final ScriptedNode node =
      new ScriptedNode(
          new FirstByteMachine(), settings -> settings.set(NodeSettings.REPLY_BUFFER_LENGTH, 4096));
  private final Client faulty = node.admitted(null, 1);

  @Test
  void shouldSendTheLongestTextWithTheSmallestBuffers() {
    for (int sequence = 1; sequence <= 100; sequence++) {
      node.frontend.replies().onCommandFailed(faulty.sessionId(), sequence, 1, "x".repeat(5000));
    }
    node.run();
    assertEquals(100, faulty.take().size());
    assertEquals("x".repeat(256), faulty.payload);
  }

  @Test
  void shouldResendAFailureWithoutAPenaltyAndKeepTheSession() {
    assertEquals(List.of("FAILED_COMMAND 1"), faulty.commit(1, FAILING).take());
    assertEquals(IndexOutOfBoundsException.class.getName(), faulty.payload);
    node.pass(100, () -> {});
    assertEquals(
        List.of("FAILED_COMMAND 1", "COMMAND 2"),
        faulty.commit(1, FAILING).commit(2, VALID).take());
  }

  /** Both clients keep their windows full for 48 rounds, each as long as one penalty. */
  @Test
  void shouldServeAnotherClientAtFullSpeedDuringAFlood() {
    final Client other = node.admitted(null, 2);
    int failing = 0;
    int valid = 0;
    for (int round = 0; round < 48; round++) {
      failing = refill(faulty, failing, FAILING);
      valid = refill(other, valid, VALID);
      node.nowNs += 100_000;
      node.run();
      node.choose();
    }
    assertEquals(48 * ScriptedNode.WINDOW, other.responses.size());
    assertEquals(48, faulty.responses.size());
  }

  @Test
  void shouldChargeEveryFailureOfALargeWindowAndKeepTheClientAlive() {
    for (int i = 0; i < 65_536; i++) {
      faulty.connection.pause.penalise(node.nowNs);
    }
    faulty.commit(1, VALID);
    node.pass(6500, node::choose);
    assertEquals(List.of(), faulty.take());
    assertEquals(65, faulty.keepAlives);
    node.pass(200, node::choose);
    assertEquals(List.of("COMMAND 1"), faulty.take());
  }

  /** Sends another window if the last one is answered, and returns the number of commands sent. */
  private static int refill(final Client client, final int sent, final int length) {
    if (client.responses.size() < sent) {
      return sent;
    }
    client.wire.commands(
        sent + 1, sent, Collections.nCopies(ScriptedNode.WINDOW, new byte[length]));
    return sent + ScriptedNode.WINDOW;
  }

  private static final class FirstByteMachine extends StatelessMachine {
    @Override
    public void onCommand(
        final CommandContext context,
        final DirectBuffer buffer,
        final int offset,
        final int length) {
      buffer.getByte(offset);
    }
  }
}
