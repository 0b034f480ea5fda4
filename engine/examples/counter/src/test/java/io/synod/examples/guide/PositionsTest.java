package io.synod.examples.guide;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.synod.client.AsyncClient;
import io.synod.client.ClientContext;
import io.synod.client.RejectedException;
import io.synod.server.NodeContext;
import io.synod.server.SynodNode;
import io.synod.server.internal.statemachine.SnapshotBytes;
import io.synod.test.TestPorts;
import java.nio.file.Path;
import java.time.Duration;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Runs the samples on a node. */
class PositionsTest {
  private static final String NODE = TestPorts.endpoint();

  @Test
  @Timeout(120)
  void shouldReadWhatWasWritten(@TempDir final Path directory) {
    final NodeContext context = new NodeContext().clusterId(1).nodeId(1).members("1=" + NODE);
    context.dataDirectory(directory).bootstrap(true);
    final PositionsMachine machine = new PositionsMachine();
    try (SynodNode node = SynodNode.launch(context, machine);
        AsyncClient writer =
            AsyncClient.launch(new ClientContext().clusterId(1).ingressEndpoints(NODE));
        AsyncClient reader = PositionReads.readOnlyClient(NODE)) {
      assertEquals(100, add(writer, 7, 100).getLong(0));
      assertEquals(70, add(writer, 7, -30).getLong(0));
      assertEquals(5, add(writer, 8, 5).getLong(0));
      assertEquals(0, add(writer, -1, 5).capacity());

      assertThrows(RejectedException.class, () -> PositionReads.position(reader, -1));
      assertEquals(70, PositionReads.position(writer, 7));
      assertEquals(5, PositionReads.position(reader, 8));
      assertEquals(70, PositionReads.ownPosition(writer, reader, 7));
      assertEquals("", node.failure());
    }
    assertNotEquals(new PositionsMachine().stateHash(), machine.stateHash());
    final PositionsMachine loaded = new PositionsMachine();
    SnapshotBytes.load(loaded, 1, SnapshotBytes.save(machine, 1));
    assertEquals(machine.stateHash(), loaded.stateHash());
  }

  private static DirectBuffer add(
      final AsyncClient client, final int account, final long quantity) {
    final UnsafeBuffer command = new UnsafeBuffer(new byte[Integer.BYTES + Long.BYTES]);
    command.putInt(0, account);
    command.putLong(Integer.BYTES, quantity);
    return client.call(command, 0, command.capacity(), Duration.ofSeconds(30));
  }
}
