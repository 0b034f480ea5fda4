package io.synod.server.internal.clients.frontend;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.api.ReadConsistency;
import io.synod.server.internal.clients.frontend.ScriptedNode.Client;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests the stale queries that name the lowest instance that they accept. */
class LowestInstanceTest {
  private static final List<byte[]> QUERY = List.of(new byte[1]);

  private final ScriptedNode node = new ScriptedNode(settings -> settings);
  private final Client writer = node.admitted(null, 2);
  private final Client reader = node.client(null).connectReadOnly();
  private final long applied = node.replica.status().appliedThrough();

  @Test
  void shouldAnswerWithoutALeaderIfTheInstanceIsApplied() {
    assertEquals(List.of("QUERY 1"), ask(1, applied));
    assertFalse(reader.connection.needsLeader);
  }

  @Test
  void shouldHoldAQueryOnlyUntilItsInstanceIsApplied() {
    assertEquals(List.of(), ask(1, applied + 1));
    assertEquals(List.of("QUERY 2"), ask(2, 0));
    writer.commit(1, 1);
    assertEquals(List.of("QUERY 1"), reader.take());
    assertEquals(List.of(applied, applied + 1), reader.instances);
    assertEquals(0, node.replica.reads().readable(), "no quorum has confirmed the leader");
  }

  @Test
  void shouldRejectAnInstanceThatTheClusterHasNotReached() {
    assertEquals(List.of(), ask(1, Long.MAX_VALUE));
    node.confirm();
    assertEquals(List.of("REJECTED_QUERY 1"), reader.take());
    assertTrue(reader.payload.contains("has not reached instance"), reader.payload);
  }

  @Test
  void shouldAnswerAQueryInTheFormatOfTheFirstRelease() {
    reader.take();
    final String frame = "1000 0400 5a1b 0000 0100000000000000 0300000000000000 00000000 02000000";
    reader.wire.send(HexFormat.of().parseHex(frame.replace(" ", "")));
    node.run();
    assertEquals(List.of("QUERY 1"), reader.take());
  }

  private List<String> ask(final long number, final long minInstance) {
    reader.take();
    reader.wire.queries(number, ReadConsistency.STALE, minInstance, QUERY);
    node.run();
    return reader.take();
  }
}
