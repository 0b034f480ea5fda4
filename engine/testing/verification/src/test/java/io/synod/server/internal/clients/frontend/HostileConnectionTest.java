package io.synod.server.internal.clients.frontend;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.server.internal.clients.frontend.ScriptedNode.Client;
import io.synod.server.internal.config.NodeSettings;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks that a hostile client gets a refusal and harms no other. */
class HostileConnectionTest {
  private ScriptedNode node =
      new ScriptedNode(settings -> settings.set(NodeSettings.SESSION_LIMIT, 8));

  @ParameterizedTest
  @CsvSource({
    "false, 0000 0500 5a1b 0000, only Authenticate",
    "false, 0000 0100 5a1b 0000 01000000, Authenticate.name",
    "true, 0000 0500 5d1b 0000, schemaId 7002",
    "true, 0000 0200 5a1b 0000, Connect.blockLength",
    "true, 2500 0200 5a1b 0000 ONE ONE ONE ZERO 10000000 01, Connect.epoch",
    "true, 2500 0200 5a1b 0000 ONE ONE ONE ONE ffffffff 01, Connect.window",
    "true, 0800 0300 5a1b 0000 ONE, Commands.blockLength",
    "true, 1000 0300 5a1b 0000 ZERO ZERO 00000000 02000000, Commands.sequence",
    "true, 1000 0300 5a1b 0000 ONE ZERO 01000000 02000000 68, Commands must end with whole",
    "true, 0800 0400 5a1b 0000 ONE, Queries.blockLength",
    "true, 1000 0400 5a1b 0000 ZERO ONE 00000000 02000000, Queries.number",
    "true, 1000 0400 5a1b 0000 ONE ZERO 00000000 02000000, Queries.kind",
    "true, 1000 0400 5a1b 0000 ONE ONE, Queries must end with whole"
  })
  void shouldNameWhatIsMalformed(
      final boolean isAuthenticated, final String frame, final String problem) {
    final Client client = isAuthenticated ? node.client(null) : node.accept(null);
    client.take();
    final String hex = frame.replace("ONE", "0100000000000000").replace("ZERO", "0".repeat(16));
    client.wire.send(HexFormat.of().parseHex(hex.replace(" ", "")));
    node.run();
    assertEquals(List.of("MALFORMED"), client.take());
    assertTrue(client.rejection.contains(problem), client.rejection);
  }

  @Test
  void shouldCloseAConnectionThatDoesNotAuthenticate() {
    final Client client = node.accept(null);
    node.pass(4900, () -> {});
    assertFalse(client.isClosedByNode());
    node.pass(300, () -> {});
    assertTrue(client.isClosedByNode());
  }

  @Test
  void shouldRefuseALongFrameAndALongCommand() {
    final Client stranger = node.accept(null);
    stranger.wire.send(new byte[5000]);
    final Client client = node.admitted(null, 1).commit(1, ScriptedNode.LENGTH + 1);
    assertEquals(List.of("TOO_LONG"), stranger.take());
    assertEquals(List.of("TOO_LONG"), client.take());
    node.pass(300, () -> {});
    assertTrue(stranger.isClosedByNode() && client.isClosedByNode());
  }

  @Test
  void shouldBelieveAStatedNameOnlyWithoutACertificate() {
    assertEquals(List.of("NOT_AUTHENTICATED"), node.accept("bob").authenticate("ann").take());
    assertEquals("bob", node.accept("bob").authenticate("bob").connection.principal);
    assertEquals("bob", node.accept("bob").authenticate("").connection.principal);
    assertEquals("ann", node.accept(null).authenticate("ann").connection.principal);
  }

  @Test
  void shouldNotLetAClientChangeItsName() {
    assertEquals(
        "ann", node.accept(null).authenticate("ann").authenticate("bob").connection.principal);
  }

  @Test
  void shouldRefuseAnInvalidName() {
    for (final String name : List.of("member/a:1", "operator/ann", "ann\n", "a b", "-a", "a\0")) {
      assertEquals(List.of("NOT_AUTHENTICATED"), node.accept(null).authenticate(name).take(), name);
    }
    final String longest = "a".repeat(64);
    assertEquals(longest, node.accept(null).authenticate(longest).connection.principal);
    assertEquals(List.of("MALFORMED"), node.accept(null).authenticate(longest + "a").take());
  }

  @ParameterizedTest
  @ValueSource(strings = {"silent", "idle", "reading"})
  void shouldAdmitAndKeepASessionDuringAFloodOfConnections(final String kind) {
    final Client early = node.admitted("ann", 1);
    final Client standby = node.client("bob");
    for (int i = 0; i < 400; i++) {
      final Client flood = node.accept("eve");
      if (!kind.equals("silent")) {
        flood.authenticate("");
      }
      if (kind.equals("reading")) {
        flood.connectReadOnly();
      }
    }
    assertEquals(List.of("COMMAND 1"), node.admitted("cyd", 2).commit(1, 1).take());
    assertEquals(List.of("COMMAND 1"), early.commit(1, 1).take());
    assertFalse(standby.isClosedByNode());
    assertTrue(node.frontend.counts().overLimit > 0);
  }

  @Test
  void shouldBoundTheSessionsAndConnectionsOfAPrincipal() {
    node = new ScriptedNode(settings -> settings.set(NodeSettings.SESSION_LIMIT_PER_PRINCIPAL, 1));
    node.admitted("eve", 1);
    assertEquals(List.of("LIMIT"), node.client("eve").connect(2, 0, 1).take());
    final long open =
        IntStream.range(0, 200)
            .mapToObj(i -> node.client("eve"))
            .filter(each -> !each.isClosedByNode())
            .count();
    assertEquals(ConnectionLimits.maxConnections(1) - 2, open);
    node.admitted("ann", 3);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void shouldCountTheProposedSessionsThatAPrincipalHasAbandoned(final boolean reconnects) {
    node =
        new ScriptedNode(
            settings ->
                settings
                    .set(NodeSettings.SESSION_LIMIT, 8)
                    .set(NodeSettings.SESSION_LIMIT_PER_PRINCIPAL, 2));
    Client greedy = node.client("eve");
    for (int clientId = 1; clientId <= 8; clientId++) {
      greedy.connect(clientId, 0, 1);
      if (reconnects) {
        greedy.wire.close();
        greedy = node.client("eve");
      }
    }
    node.choose();
    assertEquals(2, node.applier.sessions().size());
    node.admitted("ann", 9);
  }

  @Test
  void shouldReadOthersWhileABusyClientUsesUpEveryCycle() {
    final Client flood = node.client("eve");
    node.admitted("ann", 1).wire.commands(1, 0, List.of(new byte[1]));
    for (int cycle = 0; cycle < 5; cycle++) {
      IntStream.range(0, 2000).forEach(i -> flood.wire.keepAlive());
      node.frontend.onBusy(flood.connection);
      node.frontend.poll();
    }
    assertEquals(1, node.frontend.counts().commands);
  }

  @Test
  void shouldNotQueueAnAnswerForEachConnectOfAClientThatNeverReads() {
    final Client deaf = node.client("eve");
    deaf.stream.other().writeCredit = 0;
    for (int i = 0; i < 1000; i++) {
      deaf.wire.connect(1, 0, 1, 0);
    }
    node.run();
    assertEquals(0, deaf.connection.quota.output.used());
  }

  @ParameterizedTest
  @ValueSource(strings = {"request.rate.limit", "request.rate.limit.per.principal"})
  void shouldLimitTheRateOverAllConnections(final String setting) {
    node = new ScriptedNode(settings -> settings.set(setting, "100"));
    final List<Client> greedy = List.of(node.admitted("eve", 1), node.admitted("eve", 2));
    final Client other = node.admitted("ann", 3);
    for (int sequence = 1; sequence <= 500; sequence++) {
      for (final Client client : greedy) {
        client.wire.commands(sequence, 0, List.of(new byte[1]));
      }
    }
    node.pass(3000, node::choose);
    assertEquals(300.0, (double) node.applier.commands(), 15);
    assertEquals(setting.endsWith("principal"), !other.commit(1, 1).take().isEmpty());

    node.pass(9000, node::choose);
    assertEquals(1001, node.applier.commands());
  }

  @Test
  void shouldNotLetOneFrameUseUpTheRateOfAllClients() {
    node =
        new ScriptedNode(
            settings ->
                settings
                    .set("request.rate.limit", "100")
                    .set("request.rate.limit.per.principal", "10"));
    final Client other = node.admitted("ann", 1);
    node.admitted("eve", 2).wire.commands(1, 0, Collections.nCopies(1000, new byte[0]));
    node.pass(500, node::choose);
    assertEquals(List.of("COMMAND 1"), other.commit(1, 1).take());
  }

  @Test
  void shouldDeliverEveryReplyInOrderToAClientThatReadsLate() {
    node = new ScriptedNode(settings -> settings.set(NodeSettings.REPLY_BUFFER_LENGTH, 4096));
    final Client client = node.admitted(null, 1).commit(1, 0);
    client.stream.other().writeCredit = 0;
    client.wire.commands(2, 0, Collections.nCopies(14, new byte[1000]));
    node.pass(500, node::choose);
    assertTrue(client.connection.channel.output().size() <= 4096);

    client.stream.other().writeCredit = Long.MAX_VALUE;
    node.pass(500, () -> {});
    assertEquals(
        IntStream.rangeClosed(1, 15).mapToObj(i -> "COMMAND " + i).toList(), client.take());
  }

  @Test
  void shouldResendTheOldestReplyIfThoseOfAnEarlierConnectionFillTheQueue() {
    node = new ScriptedNode(settings -> settings.set(NodeSettings.REPLY_BUFFER_LENGTH, 4096));
    final Client earlier = node.admitted(null, 1).commit(1, 1000);
    final Client client = node.client(null).connect(1, earlier.sessionId(), 1);
    final long admission = node.replica.status().tail();
    earlier.wire.commands(2, 0, Collections.nCopies(7, new byte[1000]));
    node.run();
    node.replica.inbox().onAccepted(2, 1, node.replica.status().ballot(), admission, 0, 0);
    node.run();
    client.wire.commands(1, 0, Collections.nCopies(8, new byte[1000]));
    node.run();

    client.stream.other().writeCredit = 0;
    node.pass(500, node::choose);
    client.stream.other().writeCredit = Long.MAX_VALUE;
    node.pass(500, node::choose);
    final List<String> replies = client.take();
    assertEquals(
        IntStream.rangeClosed(1, 8).mapToObj(i -> "COMMAND " + i).toList(),
        replies.subList(replies.size() - 8, replies.size()));
  }

  @Test
  void shouldNotLetAShortReplyOvertakeTheBacklog() {
    node = new ScriptedNode(settings -> settings.set(NodeSettings.REPLY_BUFFER_LENGTH, 4096));
    final Client client = node.admitted(null, 1).commit(1, 0);
    client.stream.other().writeCredit = 0;
    client.wire.commands(2, 0, Collections.nCopies(5, new byte[1020]));
    client.wire.commands(7, 0, List.of(new byte[100]));
    node.pass(500, node::choose);

    client.stream.other().writeCredit = Long.MAX_VALUE;
    node.pass(500, () -> {});
    assertEquals(IntStream.rangeClosed(1, 7).mapToObj(i -> "COMMAND " + i).toList(), client.take());
  }

  @Test
  void shouldStopReadingAndThenEvictAClientThatNeverReads() {
    final Client deaf = node.admitted("eve", 1);
    final Client other = node.admitted("ann", 2);
    deaf.stream.other().writeCredit = 0;
    deaf.commit(1, 1).commit(2, 1);
    assertEquals(1, node.applier.commands());
    node.pass(3000, deaf.wire::keepAlive);
    assertTrue(deaf.isClosedByNode());
    assertTrue(node.warnings.get(0).contains("does not read its replies"), node.warnings::toString);
    assertEquals(List.of("COMMAND 1"), other.commit(1, 1).take());
  }

  /** The replies to a slow command are written with the time at which its duty cycle began. */
  @Test
  void shouldNotEvictAClientForTheTimeThatTheNodeWasStalled() {
    final Client client = node.admitted("ann", 1);
    client.stream.other().writeCredit = 0;
    client.commit(1, 1);

    node.nowNs += TimeUnit.SECONDS.toNanos(5);
    node.run();
    client.stream.other().writeCredit = Long.MAX_VALUE;
    node.pass(2000, client.wire::keepAlive);

    assertEquals(List.of(), node.warnings);
    assertEquals(List.of("COMMAND 1"), client.take());
  }

  @Test
  void shouldBoundTheMemoryOfFramesThatAreNeverCompleted() {
    node = new ScriptedNode(settings -> settings);
    final Client other = node.admitted("ann", 1);
    final List<Client> slow = IntStream.range(0, 200).mapToObj(i -> node.client("eve")).toList();
    for (final Client client : slow) {
      client.stream.writeCredit = 15_000;
      client.wire.send(new byte[16_000]);
    }
    node.run();
    final long share =
        ConnectionLimits.inputBudget(ScriptedNode.LENGTH)
            / ConnectionLimits.PRINCIPAL_SHARE_DIVISOR;
    assertTrue(slow.get(0).connection.quota.input.used() <= share);
    assertEquals(List.of("COMMAND 1"), other.commit(1, 1000).take());
    node.pass(3000, () -> {});
    assertTrue(slow.get(0).isClosedByNode());
  }
}
