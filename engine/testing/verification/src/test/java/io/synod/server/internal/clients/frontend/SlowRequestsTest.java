package io.synod.server.internal.clients.frontend;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.api.Authoriser;
import io.synod.api.CommandContext;
import io.synod.api.QueryContext;
import io.synod.api.ReadConsistency;
import io.synod.server.internal.clients.frontend.ScriptedNode.Client;
import io.synod.test.StatelessMachine;
import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;
import org.agrona.DirectBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The first byte of a request is its duration in milliseconds. The second is the authoriser's. */
class SlowRequestsTest {
  private static final long MS = 1_000_000;
  private static final int CROWD = 64;
  private static final byte[] FAST = {0, 0};
  private static final byte[] SLOW = {15, 0};
  private static final byte[] SLOW_TO_AUTHORISE = {0, 15};

  private final ScriptedNode node =
      new ScriptedNode(new SlowMachine(), settings -> settings.authoriser(this::authorise));
  private final Client heavy = node.admitted("heavy", 1);
  private final Client light = node.admitted("light", 2);
  private int slowCalls;
  private int sent;
  private long authoriserNs;

  @ParameterizedTest
  @EnumSource(names = {"STALE", "LINEARIZABLE"})
  void shouldAnswerALightReaderAfterAFewSlowQueries(final ReadConsistency consistency) {
    for (int first = 1; first < 5_000; first += 100) {
      heavy.wire.queries(first, consistency, Collections.nCopies(100, SLOW));
    }
    step();
    light.wire.queries(1, consistency, List.of(FAST));

    assertTrue(slowCallsUntil(light, 1) <= 4);
    assertEquals(100, slowCalls + slowCallsUntil(heavy, 100));
  }

  @Test
  void shouldDropTheQueriesOfAClientThatHasGone() {
    heavy.wire.queries(1, ReadConsistency.LINEARIZABLE, Collections.nCopies(100, SLOW));
    heavy.wire.close();

    node.pass(2_000, node::confirm);

    assertEquals(0, slowCalls);
  }

  @Test
  void shouldAuthoriseAQueryOnceAndOnlyWhenItMayRun() {
    node.isSnapshotInProgress = true;
    heavy.wire.queries(1, ReadConsistency.STALE, List.of(SLOW_TO_AUTHORISE));
    node.pass(100, () -> {});
    assertEquals(0, slowCalls);

    node.isSnapshotInProgress = false;

    assertEquals(1, slowCallsUntil(heavy, 1));
  }

  @Test
  void shouldCommitForALightClientAfterAFewSlowAuthorisations() {
    send(1_000, SLOW_TO_AUTHORISE);
    for (int sequence = 1; sequence <= 10; sequence++) {
      light.wire.commands(sequence, 0, List.of(FAST));
      final int calls = slowCallsUntil(light, sequence);
      assertTrue(calls <= 4, sequence + ": " + calls);
    }
    assertTrue(slowCalls < 100);
    slowCallsUntil(heavy, sent);
  }

  /** Two of these calls use up a duty cycle's time for checks, but they cause no rest. */
  @Test
  void shouldGiveEachWaitingClientATurnWithTheAuthoriser() {
    final List<Client> crowd = admitCrowd();
    node.hasRoom = false;
    crowd.forEach(client -> client.wire.commands(1, 0, Collections.nCopies(50, FAST)));
    node.run();
    node.hasRoom = true;
    authoriserNs = 600_000;

    while (node.frontend.counts().commands < 3 * CROWD) {
      step();
    }
    step();

    assertEquals(0, crowd.stream().filter(client -> client.instances.isEmpty()).count());
  }

  @Test
  void shouldProposeAWholeWindowOfFastCommandsAtOnce() {

    send(200, FAST);

    assertEquals(sent, node.frontend.counts().commands);
  }

  @Test
  void shouldApplyTheLastCommandsOfAClientThatLeavesAtOnce() {
    send(100, SLOW_TO_AUTHORISE);
    heavy.wire.disconnect();
    heavy.wire.close();

    for (int i = 0; i < 200; i++) {
      step();
    }

    assertEquals(100, slowCalls);
    assertNull(node.applier.sessions().find(heavy.sessionId()));
  }

  @Test
  void shouldExpireOnlyADeadSessionDuringRepeatedPauses() {
    heavy.wire.close();

    final long startNs = node.nowNs;
    while (node.nowNs - startNs < 16_000 * MS) {
      node.nowNs += 1_600 * MS;
      node.pass(100, light.wire::keepAlive);
      node.choose();
    }

    assertNull(node.applier.sessions().find(heavy.sessionId()));
    assertNotNull(node.applier.sessions().find(light.sessionId()));
  }

  @Test
  void shouldLetAClientReconnectAfterLongPauses() {
    node.pass(
        20_000,
        () -> {
          light.wire.keepAlive();
          node.choose();
        });
    light.wire.close();
    for (int i = 0; i < 2; i++) {
      node.nowNs += 60_000 * MS;
      node.pass(1_500, node::choose);
    }

    assertNotNull(node.applier.sessions().find(light.sessionId()));
  }

  /** The retry of such a frame would apply the verdict about a later query to the first. */
  @Test
  void shouldRejectAFrameWhoseNumbersOverflow() {
    heavy.wire.queries(Long.MAX_VALUE, ReadConsistency.STALE, List.of(FAST, FAST));
    node.run();

    assertEquals(List.of("MALFORMED"), heavy.take());
  }

  @Test
  void shouldRejectARequestIfTheAuthoriserReadsBeyondIt() {
    assertEquals(List.of("REJECTED_COMMAND 1"), light.commit(1, 1).take());
    assertEquals("the node's authoriser threw java.lang.IndexOutOfBoundsException", light.payload);
  }

  private List<Client> connectCrowd() {
    return IntStream.range(0, CROWD)
        .mapToObj(i -> node.client("c" + i).connect(10 + i, 0, 1))
        .toList();
  }

  private List<Client> admitCrowd() {
    final List<Client> crowd = connectCrowd();
    for (int round = 0; round < 3; round++) {
      step();
    }
    assertEquals(2 + CROWD, node.frontend.admittedCount());
    return crowd;
  }

  private void send(final int count, final byte[] command) {
    for (final int end = sent + count; sent < end; sent += 100) {
      heavy.wire.commands(sent + 1, 0, Collections.nCopies(100, command));
    }
    node.run();
  }

  private int slowCallsUntil(final Client client, final int replies) {
    final int before = slowCalls;
    for (int i = 0; client.instances.size() < replies; i++) {
      assertTrue(i < 100_000, "the client is not served");
      step();
    }
    return slowCalls - before;
  }

  private void step() {
    node.nowNs += MS;
    node.confirm();
  }

  private String authorise(
      final Authoriser.Operation operation,
      final String principal,
      final DirectBuffer buffer,
      final int offset,
      final int length) {
    spend(buffer.getByte(offset + 1));
    node.nowNs += authoriserNs;
    return null;
  }

  private void spend(final int ms) {
    node.nowNs += ms * MS;
    slowCalls += Integer.signum(ms);
  }

  private final class SlowMachine extends StatelessMachine {
    @Override
    public void onCommand(
        final CommandContext context, final DirectBuffer buffer, final int at, final int length) {
      spend(buffer.getByte(at));
    }

    @Override
    public void onQuery(
        final QueryContext context, final DirectBuffer buffer, final int at, final int length) {
      spend(buffer.getByte(at));
    }
  }
}
