package io.synod.client.internal.core;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotSame;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.api.ReadConsistency;
import io.synod.client.CommandFailedException;
import io.synod.client.ConnectionListener;
import io.synod.client.PushListener;
import io.synod.client.QueryListener;
import io.synod.client.QueryTimeoutException;
import io.synod.client.RejectedException;
import io.synod.client.SessionEndedException;
import io.synod.codec.client.ClusterEncoder;
import io.synod.codec.client.ConnectDecoder;
import io.synod.codec.client.ConnectedEncoder;
import io.synod.codec.client.KeepAliveAckEncoder;
import io.synod.codec.client.KeepAliveDecoder;
import io.synod.codec.client.LeaderEncoder;
import io.synod.codec.client.MessageHeaderDecoder;
import io.synod.codec.client.MessageHeaderEncoder;
import io.synod.codec.client.PushEncoder;
import io.synod.codec.client.RejectCode;
import io.synod.codec.client.RejectedEncoder;
import io.synod.codec.client.RepliesEncoder;
import io.synod.codec.client.ReplyEncoder;
import io.synod.codec.client.ReplyKind;
import io.synod.net.protocol.BufferBudget;
import io.synod.net.protocol.FrameChannel;
import io.synod.net.protocol.MemoryStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.stream.LongStream;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

/** Plays the nodes for one client, on a clock that the test advances. */
class ClientCoreTest {
  private static final long MS = 1_000_000;
  private static final long SESSION_ID = 5;
  private static final String MEMBERS = "1=a:1/server,2=b:1/server,3=c:1/witness";

  /** The latest connection to each endpoint. A forwarded one is named like {@code a:1>2}. */
  private final Map<String, Node> nodes = new LinkedHashMap<>();

  private final List<Long> replied = new ArrayList<>();
  private final List<Long> answered = new ArrayList<>();
  private SessionToken token;
  private ClientCore core;
  private long nowNs;
  private boolean relay = true;
  private PushListener pushes;
  private QueryListener results = (number, b, c, d, e) -> answered.add(number);
  private Runnable afterReply = () -> {};

  @Test
  void shouldTryEachNodeInTurnAndReportWhyItFailed() {
    start("a:1", "b:1");
    assertEquals(Set.of("a:1"), nodes.keySet());
    nodes.get("a:1").stream.close();
    run(1);
    assertEquals(Set.of("a:1", "b:1"), nodes.keySet());
    assertEquals("the connection to a:1 failed: closed", core.connectionProblem());
    assertFalse(core.isPermanentlyRejected());
  }

  @Test
  void shouldAcceptTheLongestFrameOfTheProtocolButNoLongerOne() {
    final Node node = start("a:1").lead(1);
    for (final int length : new int[] {1_052_668, 1_052_669}) {
      assertTrue(core.isConnected());
      final ByteBuffer frame = ByteBuffer.allocate(4 + length).order(ByteOrder.LITTLE_ENDIAN);
      node.stream.write(
          frame.putInt(length).putShort(6, (short) 999).putShort(8, (short) 7002).clear());
      run(10);
    }
    assertEquals(1, core.droppedMessages());
  }

  @Test
  void shouldGiveUpOnlyAfterEverySeedHasRefused() {
    start("a:1", "b:1").stream.other().refuse("an expired certificate");
    run(1);
    assertFalse(core.isPermanentlyRejected());

    run(100);
    nodes.get("b:1").stream.other().refuse("an expired certificate");
    run(1);
    assertTrue(core.isPermanentlyRejected());
  }

  @Test
  void shouldGiveUpOnARefusalOnlyIfNoNodeHasEverAcceptedIt() {
    start("a:1").stream.other().refuse("another cluster");
    run(1);
    assertTrue(core.isPermanentlyRejected());

    run(100);
    nodes.get("a:1").lead(1);
    run(1000);
    nodes.get("a:1").stream.other().refuse("another cluster");
    run(1);
    assertFalse(core.isConnected() || core.isPermanentlyRejected());
  }

  @Test
  void shouldNotGiveUpIfOnlyAFollowerRejectsIt() {
    start("a:1").lead(1);
    run(500);
    final Node follower = nodes.get("b:1");
    follower.reject(RejectCode.NOT_AUTHENTICATED, 0);
    run(1);
    assertTrue(follower.stream.other().isClosed());
    assertTrue(core.isConnected());
    assertFalse(core.isPermanentlyRejected());
  }

  @Test
  void shouldFailOverOnAStandbyConnectionWithoutATimeout() {
    start("a:1").lead(1);
    run(500);
    assertEquals(Set.of("a:1", "b:1"), nodes.keySet());
    final Node standby = nodes.get("b:1").accept(2).name(1, 0);
    core.offer(new UnsafeBuffer(new byte[1]), 0, 1);
    run(1);

    standby.name(2, 20).admit(20);
    assertEquals(List.of("Authenticate", "Connect", "Commands"), standby.received);
    assertEquals(1, core.resentCommands());

    // The claim of the deposed leader is not followed.
    nodes.get("a:1").name(1, 10).admit(10);
    assertEquals(2, core.connectionCount());
  }

  @Test
  void shouldDeliverRepliesOnlyInTheOrderOfTheCommands() {
    final Node leader = start("a:1").lead(1);
    final long first = core.offer(new UnsafeBuffer(new byte[1]), 0, 1);
    final long second = core.offer(new UnsafeBuffer(new byte[1]), 0, 1);
    run(1);

    leader.reply(second).reply(first).reply(second);
    assertEquals(List.of(first, second), replied);
  }

  @Test
  void shouldUseARelayIfTheHandshakeWithTheLeaderHangs() {
    start("b:1").accept(2).name(1, 0);
    nodes.get("a:1").stream.other().isConnecting = false;
    run(1500);
    assertTrue(nodes.containsKey("b:1>1"), nodes.keySet()::toString);
  }

  @Test
  void shouldRepeatAHungHandshakeAfterItHasLostTheLeader() {
    final Node leader = start("a:1").lead(1);
    run(500);
    final Node standby = nodes.get("b:1");
    standby.stream.other().isConnecting = false;
    run(2000);
    assertSame(standby, nodes.get("b:1"));
    leader.isSilent = true;
    run(2000);
    assertNotSame(standby, nodes.get("b:1"));
  }

  @Test
  void shouldEndTheSessionIfALaterLeaderLacksAnAnsweredCommand() {
    final Node leader = start("a:1").lead(1);
    core.offer(new UnsafeBuffer(new byte[1]), 0, 1);
    run(1);
    leader.reply(1).name(1, 10).admit(10);
    assertTrue(core.isConnected());
    assertThrows(SessionEndedException.class, () -> leader.name(1, 11).admit(11));
  }

  @Test
  void shouldKeepItsSessionIfADeposedLeaderAnswersLateForAnEarlierOne() {
    final Node deposed = start("a:1").accept(1).name(1, 10);
    run(200);
    final Node leader = nodes.get("b:1").accept(2).name(2, 20).admit(20);
    final long sequence = core.offer(new UnsafeBuffer(new byte[1]), 0, 1);
    leader.name(0, 0);

    deposed.admit(10, SESSION_ID - 1);
    assertFalse(core.isConnected());
    assertTrue(deposed.stream.other().isClosed());

    leader.name(2, 30).admit(30).reply(sequence);
    assertEquals(List.of(sequence), replied);
    assertEquals(SESSION_ID, core.sessionToken().sessionId());
  }

  @Test
  void shouldLearnFromTheLeaderThatItsSessionHasEndedIfALaterOneWasOpened() {
    start("a:1").lead(1).name(1, 11).admit(11, SESSION_ID + 1);
    assertFalse(core.isConnected());
    run(250);

    final Node leader = nodes.get("a:1").accept(1).name(1, 11);
    assertEquals(SESSION_ID, leader.claimedSessionId);
    assertThrows(SessionEndedException.class, () -> leader.reject(RejectCode.SESSION_ENDED, 0));
  }

  /** After TOO_LONG the session stays open, so its commands could follow those of a new one. */
  @Test
  void shouldBeRenewableOnlyIfTheClusterHasEndedTheSession() {
    for (final RejectCode code : List.of(RejectCode.SESSION_ENDED, RejectCode.TOO_LONG)) {
      final Node leader = start("a:1").lead(1);
      assertThrows(SessionEndedException.class, () -> leader.reject(code, 0));
      assertEquals(code == RejectCode.SESSION_ENDED, core.isRenewable(), code.name());
    }
  }

  @Test
  void shouldOpenANewConnectionIfTheLeaderIsSilent() {
    final Node leader = start("a:1").lead(1);
    leader.isSilent = true;
    run(900);
    assertTrue(core.isConnected());
    core.offer(new UnsafeBuffer(new byte[1]), 0, 1);
    run(390);
    assertTrue(core.isConnected());
    run(20);
    assertFalse(core.isConnected());
    run(100);
    assertNotSame(leader, nodes.get("a:1"));
  }

  @Test
  void shouldSendFewKeepAlivesWhileIdleAndStillNoticeSilence() {
    final Node leader = start("a:1").lead(1);
    run(5500);
    assertEquals(5, Collections.frequency(leader.received, "KeepAlive"));
    leader.isSilent = true;
    run(1400);
    assertFalse(core.isConnected());
  }

  @Test
  void shouldNoticeSilenceAlthoughItCancelsEachQueryEarly() {
    start("a:1").lead(1).isSilent = true;
    for (int i = 0; i < 40 && core.isConnected(); i++) {
      final long number =
          core.offerQuery(new UnsafeBuffer(new byte[1]), 0, 1, ReadConsistency.STALE);
      run(50);
      core.cancelQuery(number);
      run(1);
    }
    assertFalse(core.isConnected());
  }

  @Test
  void shouldNotAddToTheLoadOfASlowHandshake() {
    start("a:1", "b:1").stream.other().isConnecting = false;
    run(1900);
    assertEquals(Set.of("a:1"), nodes.keySet());
    run(200);
    assertEquals(Set.of("a:1", "b:1"), nodes.keySet());
  }

  @Test
  void shouldReachTheLeaderThroughALoadBalancerAndLeaveItWhenItCan() {
    start("balancer:1").accept(1).name(2, 0);
    run(450);
    nodes.get("balancer:1>2").lead(2);
    assertTrue(core.isRelayed());

    run(1000);
    nodes.get("b:1").lead(2);
    assertTrue(core.isConnected() && !core.isRelayed());
    assertTrue(nodes.get("balancer:1>2").stream.other().isClosed());
  }

  @Test
  void shouldAskALoadBalancerForAnotherNodeOnlyAfterItsNodeHasSentItAway() {
    final Node first = start("balancer:1").accept(1).name(0, 0);
    run(2000);
    assertSame(first, nodes.get("balancer:1"));
    first.reject(RejectCode.UNAVAILABLE, 0);
    run(500);
    assertNotSame(first, nodes.get("balancer:1"));
  }

  @Test
  void shouldAskALoadBalancerForAnotherNodeIfItMayNotUseAFollowerAsARelay() {
    relay = false;
    final Node follower = start("balancer:1").accept(1).name(2, 0);
    run(1000);
    assertNotSame(follower, nodes.get("balancer:1"));
    nodes.get("balancer:1").lead(2);
    assertTrue(core.isConnected());
  }

  @Test
  void shouldRaiseItsEpochOnlyBeforeItsFirstAdmission() {
    token = new SessionToken(1, 2, 3, 5, 0);
    final Node first = start("a:1").accept(1).name(1, 10);
    first.fence(first.epoch + 7);
    run(250);
    final Node second = nodes.get("a:1").lead(1);
    assertTrue(second.epoch > first.epoch + 7);
    assertThrows(SessionEndedException.class, () -> second.fence(second.epoch + 1));
  }

  @Test
  void shouldOrderEpochsByGenerationAndThenByClock() {
    final SessionToken first = new SessionToken(1, 2, 3, 5, 0);
    assertTrue(first.next().epoch(1) > first.epoch(1L << 51));
    assertTrue(first.epoch(2) > first.epoch(1));
    assertTrue(new SessionToken(1, 2, 3, 5, Integer.MAX_VALUE).epoch(1L << 51) > 0);
  }

  @Test
  void shouldAdoptOnlyNewerMembersAndKeepTheSeedsAsAFallback() {
    final Node leader = start("a:1", "b:1").lead(1);
    leader.announce(1, 3, "1=a:1/server,4=d:1/server");
    leader.announce(1, 2, MEMBERS);
    assertEquals(List.of("a:1", "d:1"), core.endpoints());

    leader.stream.close();
    run(500);
    assertEquals(Set.of("a:1", "b:1", "d:1"), nodes.keySet());
  }

  @Test
  void shouldReportAFailedCommandAndContinue() {
    final Node leader = start("a:1").lead(1);
    core.offer(new UnsafeBuffer(new byte[1]), 0, 1);
    core.offer(new UnsafeBuffer(new byte[1]), 0, 1);
    run(1);
    assertThrows(CommandFailedException.class, () -> leader.reply(ReplyKind.FAILED_COMMAND, 1));
    leader.reply(ReplyKind.FAILED_COMMAND, 1).reply(2);
    assertEquals(List.of(2L), replied);
    assertEquals(1, core.connectionCount());
  }

  @Test
  void shouldTimeOutEachQueryAtItsDeadlineAndDiscardALateResult() {
    final Node leader = start("a:1").lead(1);
    final long patient =
        core.offerQuery(
            new UnsafeBuffer(new byte[1]), 0, 1, ReadConsistency.STALE, ClientCore.UNTIL_CANCELLED);
    final long late = query();
    run(9990);
    final long recent = query();
    assertThrows(QueryTimeoutException.class, () -> run(10));
    leader
        .reply(ReplyKind.QUERY, late)
        .reply(ReplyKind.QUERY, recent)
        .reply(ReplyKind.QUERY, patient);
    assertEquals(List.of(recent, patient), answered);
  }

  @Test
  void shouldTimeOutAQueryWhileDisconnected() {
    final Node leader = start("a:1").lead(1);
    query();
    leader.stream.close();
    run(9990);
    assertThrows(QueryTimeoutException.class, () -> run(10));
  }

  @Test
  void shouldResendAQueryOnceIfItsNodeIsLost() {
    start("a:1").lead(1);
    query();
    nodes.get("a:1").stream.close();
    run(350);
    final Node second = nodes.get("a:1").lead(1);
    assertTrue(second.received.contains("Queries"));
    second.stream.close();
    assertGivenUp("in flight on two", () -> run(10));
  }

  @Test
  void shouldNotResendAQueryThatHasWaitedForAnAudibleNode() {
    final Node leader = start("a:1").lead(1);
    query();
    leader.stall(1100);
    assertGivenUp("for a second", () -> run(1000));
  }

  @Test
  void shouldNotResendAQueryIfItsHungLeaderIsReplacedBeforeItsTimeout() {
    final Node leader = start("a:1").lead(1);
    run(500);
    final Node next = nodes.get("b:1").accept(2);
    query();
    leader.stall(1100);
    assertGivenUp("for a second", () -> next.name(2, 11).admit(11));
    run(10);
    assertFalse(next.received.contains("Queries"));
  }

  @Test
  void shouldNotBlameAQueryForTheTimeWithoutALeader() {
    final Node leader = start("a:1").lead(1);
    final long number = query();
    leader.name(0, 0);
    run(3000);
    leader.name(1, 11).admit(11).stall(100).stream.close();
    run(350);
    nodes.get("a:1").lead(1).reply(ReplyKind.QUERY, number);
    assertEquals(List.of(number), answered);
  }

  @Test
  void shouldNotBlameAQueryWhileItsNodeRepliesToOthers() {
    final Node leader = start("a:1").lead(1);
    final long first = query();
    final long second = query();
    leader.stall(2000).reply(ReplyKind.QUERY, first).stall(500).stream.close();
    run(350);
    nodes.get("a:1").lead(1).reply(ReplyKind.QUERY, second);
    assertEquals(List.of(first, second), answered);
  }

  @Test
  void shouldResendAQueryAfterEveryChangeOfLeaderThatItsNodeAnnounces() {
    final Node leader = start("a:1").lead(1);
    final long number = query();
    for (int ballot = 11; ballot < 15; ballot++) {
      leader.stall(1100).name(1, ballot).admit(ballot);
    }
    leader.reply(ReplyKind.QUERY, number);
    assertEquals(List.of(number), answered);
  }

  @Test
  void shouldRejectAResultBelowTheLowestInstance() {
    final Node leader = start("a:1").lead(1);
    final UnsafeBuffer bytes = new UnsafeBuffer(new byte[1]);
    core.offer(bytes, 0, 1);
    run(1);
    leader.reply(1);
    assertEquals(1, core.lastReplyInstance());
    final long reached = core.offerStaleQuery(bytes, 0, 1, 1);
    final long unreached = core.offerStaleQuery(bytes, 0, 1, 2);
    run(1);
    assertEquals(2, Collections.frequency(leader.received, "Queries"));
    leader.reply(ReplyKind.QUERY, reached);
    assertThrows(RejectedException.class, () -> leader.reply(ReplyKind.QUERY, unreached));
    assertEquals(List.of(reached), answered);
    assertThrows(IllegalArgumentException.class, () -> core.offerStaleQuery(bytes, 0, 1, -1));
  }

  @Test
  void shouldNotCountAnAttemptThatEndsInARejection() {
    start("a:1").lead(1);
    final long number = query();
    for (int i = 0; i < 4; i++) {
      nodes.get("a:1").reject(RejectCode.UNAVAILABLE, 0);
      run(350);
      nodes.get("a:1").lead(1);
    }
    nodes.get("a:1").reply(ReplyKind.QUERY, number);
    assertEquals(List.of(number), answered);
  }

  @Test
  void shouldStayWithASlowNodeBeforeAndAfterItsAdmission() {
    final Node leader = start("a:1").accept(1).stall(5000).name(1, 10).stall(5000).admit(10);
    core.offer(new UnsafeBuffer(new byte[1]), 0, 1);
    run(1);
    leader.reply(1);
    core.offer(new UnsafeBuffer(new byte[1]), 0, 1);
    leader.stall(5000).reply(2);
    assertEquals(List.of(1L, 2L), replied);
    // The probes back off, although acknowledgements keep arriving.
    assertTrue(core.tailLossProbes() > 0 && core.tailLossProbes() < 14);
  }

  @Test
  void shouldKeepItsSessionAndItsDeadlinesDuringABacklogOfPushes() {
    final List<Long> pushed = new ArrayList<>();
    pushes =
        (instance, buffer, offset, length) -> {
          pushed.add(instance);
          nowNs += 20 * MS;
        };
    final Node leader = start("a:1").lead(1).push(1000);
    assertThrows(
        QueryTimeoutException.class,
        () -> {
          query();
          run(1000);
        });
    assertTrue(pushed.size() < 520, "the deadline has passed after 500 pushes");
    assertTrue(Collections.frequency(leader.received, "KeepAlive") >= 4);
    run(1000);
    assertEquals(LongStream.rangeClosed(1, 1000).boxed().toList(), pushed);
    assertTrue(core.isConnected());
  }

  @Test
  void shouldLeaveAClosedConnectionBeforeItsBacklogOutlastsTheSession() {
    pushes = (instance, buffer, offset, length) -> nowNs += 20 * MS;
    final Node leader = start("a:1").lead(1).push(1000);
    leader.stream.close();
    while (core.isConnected()) {
      core.poll();
    }
    assertTrue(nowNs < 5000 * MS);
  }

  @Test
  void shouldLeaveASilentLeaderBeforeItsBacklogOutlastsTheSession() {
    pushes = (instance, buffer, offset, length) -> nowNs += 20 * MS;
    start("a:1").lead(1).push(1000);
    while (core.isConnected()) {
      nowNs += MS;
      core.poll();
    }
    assertTrue(nowNs < 5000 * MS);
  }

  @Test
  void shouldNotTakeLongCallsOfAListenerForSilence() {
    pushes = (instance, buffer, offset, length) -> nowNs += 3000 * MS;
    start("a:1").lead(1).push(20);
    run(20);
    assertTrue(core.isConnected());
  }

  @Test
  void shouldSpreadOneFrameOfRepliesOverPollsEvenIfTheSlowListenerThrows() {
    final Node leader = start("a:1").lead(1);
    while (core.offer(new UnsafeBuffer(new byte[1]), 0, 1) > 0) {}
    run(1);
    afterReply =
        () -> {
          nowNs += 1000 * MS;
          throw new ArithmeticException();
        };
    leader.channel.send(leader.message, leader.replies(ReplyKind.COMMAND, 1, 16));
    leader.channel.flush();
    for (int i = 1; i <= 16; i++) {
      assertThrows(ArithmeticException.class, core::poll);
      assertEquals(i, replied.size());
      leader.channel.receive(leader);
    }
    run(1);
    assertEquals(0, core.duplicateReplies());
    assertTrue(Collections.frequency(leader.received, "KeepAlive") >= 8);
  }

  @Test
  void shouldSpreadSlowTimeoutsOverPollsAndSendNoOverdueQuery() {
    results =
        new QueryListener() {
          @Override
          public void onResult(
              final long number,
              final long instance,
              final DirectBuffer buffer,
              final int offset,
              final int length) {}

          @Override
          public void onTimeout(final long number, final String reason) {
            answered.add(number);
            nowNs += 100 * MS;
          }
        };
    final Node leader = start("a:1").lead(1);
    while (core.offerQuery(new UnsafeBuffer(new byte[1]), 0, 1, ReadConsistency.STALE, 0) > 0) {}
    core.poll();
    assertEquals(2, answered.size());
    run(16);
    assertEquals(16, answered.size());
    assertFalse(leader.received.contains("Queries"));
  }

  private static void assertGivenUp(final String cause, final Runnable action) {
    final String message = assertThrows(QueryTimeoutException.class, action::run).getMessage();
    assertTrue(message.contains("may have stopped") && message.contains(cause), message);
  }

  private long query() {
    final long number = core.offerQuery(new UnsafeBuffer(new byte[1]), 0, 1, ReadConsistency.STALE);
    run(1);
    return number;
  }

  private Node start(final String... endpoints) {
    final ClientConfig config =
        new ClientConfig(
            1,
            List.of(endpoints),
            64,
            16,
            1024,
            100 * MS,
            1000 * MS,
            400 * MS,
            10_000 * MS,
            "",
            token,
            0,
            false,
            relay);
    final Connector connector =
        (endpoint, nodeId) -> {
          final Node node = new Node();
          nodes.put(endpoint + (nodeId == 0 ? "" : ">" + nodeId), node);
          return node.stream.other();
        };
    final ClientListeners listeners =
        new ClientListeners(
            (sequence, b, c, d, e) -> {
              replied.add(sequence);
              afterReply.run();
            },
            results,
            pushes,
            ConnectionListener.NONE);
    core = new ClientCore(config, listeners, connector, () -> nowNs, () -> nowNs, new Random(1));
    run(1);
    return nodes.get(endpoints[0]);
  }

  private void run(final int ms) {
    for (int i = 0; i < ms; i++) {
      nowNs += MS;
      core.poll();
      core.poll();
      nodes.values().forEach(node -> node.channel.receive(node));
    }
  }

  /** The node's end of one connection. It answers keep-alives, and nothing else unless told to. */
  private final class Node implements FrameChannel.Handler {
    private static final List<String> NAMES =
        List.of("Authenticate", "Connect", "Commands", "Queries", "KeepAlive", "Disconnect");

    private final MemoryStream stream = new MemoryStream();
    private final BufferBudget budget = new BufferBudget(Long.MAX_VALUE, null);
    private final FrameChannel channel =
        new FrameChannel(
            stream, new FrameChannel.Scratch(ByteBuffer.allocate(1024)), 1024, budget, budget);
    private final UnsafeBuffer message = new UnsafeBuffer(new byte[1024]);
    private final MessageHeaderEncoder header = new MessageHeaderEncoder();
    private final List<String> received = new ArrayList<>();
    private boolean isSilent;
    private long epoch;
    private long claimedSessionId;

    Node() {
      stream.other().isConnecting = true;
    }

    Node lead(final int id) {
      return accept(id).name(id, 10).admit(10);
    }

    Node accept(final int id) {
      stream.other().isConnecting = false;
      return announce(id, 1, MEMBERS);
    }

    Node announce(final int id, final int configuration, final String members) {
      return send(
          new ClusterEncoder()
              .wrapAndApplyHeader(message, 0, header)
              .sessionTimeoutMs(10_000)
              .configuration(configuration)
              .nodeId(id)
              .members(members)
              .limit());
    }

    Node name(final int leaderId, final long ballot) {
      return send(
          new LeaderEncoder()
              .wrapAndApplyHeader(message, 0, header)
              .ballot(ballot)
              .leaderId(leaderId)
              .limit());
    }

    Node admit(final long ballot) {
      return admit(ballot, SESSION_ID);
    }

    Node admit(final long ballot, final long sessionId) {
      message.setMemory(0, message.capacity(), (byte) 0);
      return send(
          new ConnectedEncoder()
              .wrapAndApplyHeader(message, 0, header)
              .sessionId(sessionId)
              .ballot(ballot)
              .maxCommandLength(64)
              .window(16)
              .limit());
    }

    /** Plays a slow callback, during which the node sends keep-alives and answers none. */
    Node stall(final int ms) {
      isSilent = true;
      for (int i = 0; i < ms; i += 50) {
        run(49);
        send(keepAliveAck());
      }
      return this;
    }

    Node reply(final long sequence) {
      return reply(ReplyKind.COMMAND, sequence);
    }

    Node reply(final ReplyKind kind, final long sequence) {
      return send(replies(kind, sequence, 1));
    }

    private int replies(final ReplyKind kind, final long first, final int count) {
      int limit =
          new RepliesEncoder()
              .wrapAndApplyHeader(message, 0, header)
              .instance(1)
              .replyCount(count)
              .kind(kind)
              .limit();
      for (int i = 0; i < count; i++) {
        limit =
            new ReplyEncoder().wrap(message, limit).sequence(first + i).payloadLength(0).limit();
      }
      return limit;
    }

    Node push(final int count) {
      for (int i = 1; i <= count; i++) {
        final PushEncoder push = new PushEncoder().wrapAndApplyHeader(message, 0, header);
        channel.send(message, push.number(i).instance(i).putPayload(new byte[0], 0, 0).limit());
      }
      channel.flush();
      return this;
    }

    void fence(final long latestEpoch) {
      reject(RejectCode.FENCED, latestEpoch);
    }

    void reject(final RejectCode code, final long latestEpoch) {
      send(
          new RejectedEncoder()
              .wrapAndApplyHeader(message, 0, header)
              .latestEpoch(latestEpoch)
              .reason(code)
              .text("")
              .limit());
    }

    @Override
    public boolean onFrame(final DirectBuffer buffer, final int offset, final int length) {
      final MessageHeaderDecoder type = new MessageHeaderDecoder().wrap(buffer, offset);
      received.add(NAMES.get(type.templateId() - 1));
      if (type.templateId() == ConnectDecoder.TEMPLATE_ID) {
        final ConnectDecoder connect =
            new ConnectDecoder().wrapAndApplyHeader(buffer, offset, type);
        epoch = connect.epoch();
        claimedSessionId = connect.sessionId();
      } else if (type.templateId() == KeepAliveDecoder.TEMPLATE_ID && !isSilent) {
        channel.send(message, keepAliveAck());
        channel.flush();
      }
      return true;
    }

    private int keepAliveAck() {
      return new KeepAliveAckEncoder()
          .wrapAndApplyHeader(message, 0, header)
          .pushedThrough(0)
          .limit();
    }

    private Node send(final int length) {
      channel.send(message, length);
      channel.flush();
      run(1);
      return this;
    }
  }
}
