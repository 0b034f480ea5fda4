package io.synod.testkit;

import static io.synod.testkit.ScriptedMachine.bytes;
import static io.synod.testkit.ScriptedMachine.text;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.api.CommandContext;
import io.synod.api.Declaration;
import io.synod.api.EventContext;
import io.synod.api.QueryContext;
import io.synod.api.SessionCloseReason;
import io.synod.api.SnapshotInput;
import io.synod.api.StateMachineException;
import io.synod.client.RejectedException;
import io.synod.server.NodeContext;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

class StateMachineHarnessTest {
  private StateMachineHarness<ScriptedMachine> harness =
      StateMachineHarness.of(ScriptedMachine::new);
  private long alice = harness.openSession("alice");

  @Test
  void shouldDetectAQueryThatChangesTheState() {
    harness =
        StateMachineHarness.of(
            () ->
                new ScriptedMachine() {
                  @Override
                  public void onQuery(
                      final QueryContext context,
                      final DirectBuffer buffer,
                      final int offset,
                      final int length) {
                    count++;
                    super.onQuery(context, buffer, offset, length);
                  }
                });
    alice = harness.openSession("alice");
    for (final String query : List.of("count", "rejected")) {
      final AssertionError e = assertThrows(AssertionError.class, () -> query(query));
      assertTrue(e.getMessage().startsWith("the query changed the state"), e.getMessage());
    }
  }

  @Test
  void shouldKeepPrincipalsSequencesAndRepliesPerSession() {
    final long bob = harness.openSession("bob");
    assertEquals("1", command("add"));
    assertEquals("bob 1", text(harness.command(bob, ScriptedMachine.buffer("..who."), 2, 3)));
    assertEquals("alice 2", command("who"));
    harness.closeSession(alice);

    assertEquals(List.of("1", "alice 2"), texts(harness.replies(alice)));
    assertEquals(List.of("opened alice", "opened bob", "CLOSED"), texts(harness.events()));
    assertThrows(IllegalArgumentException.class, () -> command("add"));
    assertEquals(1, harness.stateMachine().count);
  }

  @Test
  void shouldEndClosedSessionsInOrderAfterTheCall() {
    final List<Long> ended = new ArrayList<>();
    use(
        () ->
            new ScriptedMachine() {
              @Override
              public void onSessionClosed(
                  final EventContext context,
                  final long sessionId,
                  final SessionCloseReason reason) {
                context.closeSession(sessionId);
                context.closeSession(alice);
                ended.add(sessionId);
                super.onSessionClosed(context, sessionId, reason);
              }

              @Override
              public void onSessionOpened(
                  final EventContext context, final long sessionId, final String principal) {
                if (principal.equals("banned")) {
                  context.closeSession(sessionId);
                }
              }

              @Override
              public void onTimer(final EventContext context, final long timerId) {
                context.closeSession(timerId);
              }
            },
        new NodeContext());
    final long bob = harness.openSession("bob");
    final long carol = harness.openSession("carol");
    final long dave = harness.openSession("dave");
    command("timer " + dave + " 1 0");

    assertEquals("bye", command("close " + carol + " 0 " + bob + " " + carol));
    assertEquals(List.of(carol, bob, alice), ended);
    final long banned = harness.openSession("banned");
    harness.snapshotRoundTrip();
    assertEquals(
        List.of(dave), Stream.of(alice, bob, carol, dave, banned).filter(harness::isOpen).toList());
    harness.fireNextTimer();
    assertEquals(List.of(carol, bob, alice, banned, dave), ended);
    assertEquals(Collections.nCopies(5, "TERMINATED"), texts(harness.events()));
  }

  @Test
  void shouldAnswerQueriesOutsideTheLogAndSurviveTheirRejection() {
    harness.advanceTimeTo(StateMachineHarness.START_TIME.plusSeconds(5));
    assertEquals("alice 2 2030-01-01T00:00:05Z", query("who"));
    final RejectedException e = assertThrows(RejectedException.class, () -> query("what"));
    assertTrue(e.getMessage().endsWith("unknown query what"), e.getMessage());
    assertEquals("alice 2 2030-01-01T00:00:05Z", query("who"));
    assertEquals(List.of(), harness.replies(alice));
  }

  @Test
  void shouldFireEachTimerAtItsDeadline() {
    command("timer 1 2 2");
    command("timer 2 3 0");
    assertEquals("false", command("timer 3 1 0"));
    harness.advanceTime(Duration.ofSeconds(2).minusNanos(1));
    assertEquals(List.of(), timerEvents());

    harness.advanceTime(Duration.ofSeconds(2).plusNanos(1));
    assertEquals(List.of("timer 1 at PT2S", "timer 2 at PT3S", "timer 1 at PT4S"), timerEvents());
    assertEquals(1, harness.timerCount());
    assertThrows(IllegalArgumentException.class, () -> harness.advanceTime(Duration.ofNanos(-1)));
  }

  @Test
  void shouldSkipMissedPeriodsAfterAJump() {
    assertThrows(IllegalStateException.class, harness::fireNextTimer);
    command("timer 1 2 2");
    harness.jumpTime(Duration.ofSeconds(7));
    harness.fireNextTimer();
    assertEquals(List.of("timer 1 at PT7S", "timer 1 at PT8S"), timerEvents());
    assertEquals(1_893_456_008_000_000_000L, harness.clusterTimeNs());
  }

  @Test
  void shouldExpireOnlyTheSilentSession() {
    final long bob = harness.openSession("bob");
    command("timer 1 9 0");
    harness.expireSession(bob);
    assertEquals(
        List.of("opened alice", "opened bob", "timer 1 at PT9S", "EXPIRED"),
        texts(harness.events()));
    assertEquals("1", command("add"));
  }

  @Test
  void shouldDeliverPushesOnlyToOpenSessions() {
    assertEquals("", command("push 0 before"));
    final long bob = harness.openSession("bob");
    command("push " + bob + " one");
    command("push 0 all");
    harness.closeSession(bob);
    command("push " + bob + " late");
    assertEquals(List.of("before", "all"), texts(harness.pushes(alice)));
    assertEquals(List.of("one", "all"), texts(harness.pushes(bob)));
  }

  @Test
  void shouldContinueInANewStateMachineAfterASnapshot() {
    command("add");
    command("timer 1 2 0");
    final ScriptedMachine before = harness.stateMachine();
    assertEquals(Long.BYTES, harness.snapshotRoundTrip().length);

    assertNotSame(before, harness.stateMachine());
    assertEquals("alice 3 2030-01-01T00:00:00Z", query("who"));
    assertEquals("2", command("add"));
    assertEquals("alice 4", command("who"));
    assertEquals(1, before.count);
    harness.fireNextTimer();
    assertEquals(List.of("timer 1 at PT2S"), timerEvents());
  }

  @Test
  void shouldReportASnapshotThatIsNotRestored() {
    use(
        () ->
            new ScriptedMachine() {
              @Override
              public void loadSnapshot(final SnapshotInput input) {
                super.loadSnapshot(input);
                count = 0;
              }
            },
        new NodeContext());
    command("add");
    final AssertionError e = assertThrows(AssertionError.class, harness::snapshotRoundTrip);
    assertTrue(e.getMessage().contains("different snapshot"), e.getMessage());
  }

  @Test
  void shouldReportHashedStateThatIsNotSaved() {
    final long[] instances = {0};
    use(
        () ->
            new ScriptedMachine() {
              private final long unsaved = instances[0]++;

              @Override
              public long stateHash() {
                return unsaved;
              }
            },
        new NodeContext());
    final AssertionError e = assertThrows(AssertionError.class, harness::snapshotRoundTrip);
    assertTrue(e.getMessage().contains("different state hash"), e.getMessage());
  }

  @Test
  void shouldRejectASupplierThatReusesItsInstance() {
    final ScriptedMachine only = new ScriptedMachine();
    use(() -> only, new NodeContext());
    assertThrows(IllegalStateException.class, harness::snapshotRoundTrip);
  }

  @Test
  void shouldEnforceTheLimitsOfANodeAndStopAfterAFailure() {
    use(ScriptedMachine::new, new NodeContext().maxCommandLength(20).set("session.limit", 1));
    assertThrows(IllegalStateException.class, () -> harness.openSession("bob"));
    assertThrows(IllegalArgumentException.class, () -> harness.openSession("b\n"));
    assertThrows(IllegalArgumentException.class, () -> command("echo " + "x".repeat(16)));

    use(
        () ->
            new ScriptedMachine() {
              @Override
              public void onCommand(
                  final CommandContext context,
                  final DirectBuffer buffer,
                  final int offset,
                  final int length) {
                final int tooLong = EventContext.MAX_MESSAGE_LENGTH + 1;
                context.reply(new UnsafeBuffer(new byte[tooLong]), 0, tooLong);
              }
            },
        new NodeContext());
    assertThrows(StateMachineException.class, () -> command("add"));
    assertThrows(IllegalStateException.class, () -> command("add"));
  }

  @Test
  void shouldKeepThePartialEffectsOfAFailedCommand() {
    harness.allowPartialChanges();
    final StateMachineException e =
        assertThrows(StateMachineException.class, () -> command("fail"));

    assertInstanceOf(IndexOutOfBoundsException.class, e.getCause());
    assertThrows(RejectedException.class, () -> query("what"));
    harness.snapshotRoundTrip();
    assertEquals("2", command("add"));
    assertEquals(List.of("2"), texts(harness.replies(alice)));
    assertEquals(List.of("opened alice", "count 1"), texts(harness.events()));
  }

  @Test
  void shouldCompleteAnActionInWhichATimerThrows() {
    use(
        () ->
            new ScriptedMachine() {
              @Override
              public void onTimer(final EventContext context, final long timerId) {
                throw new IllegalStateException("call " + ++count);
              }
            },
        new NodeContext());
    harness.allowPartialChanges();
    command("timer 1 2 2");

    final StateMachineException e =
        assertThrows(StateMachineException.class, () -> harness.advanceTime(Duration.ofSeconds(7)));

    assertEquals("call 1", e.getCause().getMessage());
    assertEquals("4", command("add"));
    assertThrows(StateMachineException.class, harness::fireNextTimer);
    assertThrows(StateMachineException.class, () -> harness.jumpTime(Duration.ofSeconds(2)));
    assertThrows(StateMachineException.class, () -> harness.expireSession(alice));
    assertFalse(harness.isOpen(alice));
  }

  @Test
  void shouldStopIfTheStateMachineChoosesTo() {
    use(
        () ->
            new ScriptedMachine() {
              @Override
              public Declaration declaration() {
                return Declaration.DEFAULT.stoppingOn(Exception.class);
              }
            },
        new NodeContext());

    assertThrows(StateMachineException.class, () -> command("fail"));
    assertThrows(IllegalStateException.class, () -> command("add"));
  }

  @Test
  void shouldCheckDeterminismOnRequest() {
    harness.allowPartialChanges();
    command("add");
    assertThrows(StateMachineException.class, () -> command("fail"));
    harness.verifyReplay();
    command("clock");
    final AssertionError e = assertThrows(AssertionError.class, harness::verifyReplay);
    assertTrue(e.getMessage().matches(".* not deterministic.*instance=4"), e.getMessage());
  }

  private void use(final Supplier<ScriptedMachine> machines, final NodeContext settings) {
    harness = StateMachineHarness.of(machines, settings);
    alice = harness.openSession("alice");
  }

  private String command(final String command) {
    return text(harness.command(alice, bytes(command)));
  }

  private String query(final String query) {
    return text(harness.query(alice, bytes(query)));
  }

  private List<String> timerEvents() {
    return texts(harness.events()).stream().filter(event -> event.startsWith("timer")).toList();
  }

  private static List<String> texts(final List<DirectBuffer> buffers) {
    return buffers.stream().map(ScriptedMachine::text).toList();
  }
}
