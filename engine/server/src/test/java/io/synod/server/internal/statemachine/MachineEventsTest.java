package io.synod.server.internal.statemachine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.api.CommandContext;
import io.synod.api.Declaration;
import io.synod.api.EventContext;
import io.synod.api.SessionCloseReason;
import io.synod.api.SnapshotInput;
import io.synod.api.SnapshotOutput;
import io.synod.api.StateMachine;
import io.synod.api.StateMachineException;
import io.synod.codec.log.EntryKind;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

/** Tests timers, session events, pushes and published events as the log is applied. */
class MachineEventsTest {
  private static final long TIMEOUT_NS = 1000;

  private final BatchBuilder builder = new BatchBuilder(4096, 1024);
  private final UnsafeBuffer payload = new UnsafeBuffer(new byte[128]);
  private final List<String> callbacks = new ArrayList<>();
  private final List<String> pushed = new ArrayList<>();
  private final List<String> published = new ArrayList<>();
  private final Machine machine = new Machine();
  private final CommandApplier applier =
      new CommandApplier(
          machine,
          ReplySink.NONE,
          new Pushed(),
          (number, timeNs, buffer, offset, length) ->
              published.add(number + "@" + timeNs + "=" + length));
  private final SessionTable sessions = applier.sessions();
  private Consumer<EventContext> onCommand = context -> {};
  private Consumer<EventContext> onEvent = context -> {};
  private long instance;
  private long sequence;

  @Test
  void shouldFireDueTimersInOrderBeforeTheCommandsOfABatch() {
    final long session = open(100);
    onCommand =
        context -> {
          context.schedule(9, 200);
          context.schedule(5, 300);
          context.schedule(4, 300);
          context.schedule(7, 301);
        };
    command(session, 110);
    onCommand = context -> {};
    callbacks.clear();

    command(session, 199);
    command(session, 300);
    time(300);
    time(400);

    assertEquals(
        List.of(
            "command@199",
            "timer 9@300",
            "timer 4@300",
            "timer 5@300",
            "command@300",
            "timer 7@400"),
        callbacks);
  }

  @Test
  void shouldFireOnceWhenARepeatingTimerMissesSeveralPeriods() {
    final long session = open(100);
    onCommand = context -> context.schedule(1, 200, 50);
    command(session, 110);
    callbacks.clear();

    time(200);
    time(249);
    time(420);
    time(449);
    time(450);

    assertEquals(List.of("timer 1@200", "timer 1@420", "timer 1@450"), callbacks);
  }

  @Test
  void shouldHonourCancelAndRescheduleFromAnotherTimer() {
    final long session = open(100);
    onCommand =
        context -> {
          context.schedule(1, 200);
          context.schedule(2, 200);
          context.schedule(3, 200);
        };
    command(session, 110);
    callbacks.clear();
    onEvent =
        context -> {
          context.cancel(2);
          context.schedule(3, 250);
        };

    time(200);
    onEvent = context -> {};
    time(249);
    time(250);

    assertEquals(List.of("timer 1@200", "timer 3@250"), callbacks);
  }

  @Test
  void shouldWaitForTimeToAdvanceWhenATimerIsSetForNow() {
    final long session = open(100);
    onCommand = context -> context.schedule(1, 5);
    command(session, 110);
    callbacks.clear();
    onEvent = context -> context.schedule(1, context.clusterTimeNs());

    time(110);
    time(111);
    time(111);
    time(120);

    assertEquals(List.of("timer 1@111", "timer 1@120"), callbacks);
  }

  @Test
  void shouldReportEachSessionOnceWithItsCloseReason() {
    final long first = open(100);
    final long second = open(2, 100);
    open(100);
    builder.appendSessionEvent(EntryKind.SESSION_EXPIRE, second, 0);
    apply(200);
    builder.appendSessionEvent(EntryKind.SESSION_CLOSE, first, 0);
    builder.appendSessionEvent(EntryKind.SESSION_CLOSE, first, 0);
    apply(300);
    builder.appendSessionEvent(EntryKind.SESSION_EXPIRE, second, 0);
    apply(100 + TIMEOUT_NS);

    assertEquals(
        List.of("opened " + first, "opened " + second, "CLOSED " + first, "EXPIRED " + second),
        callbacks);
  }

  @Test
  void shouldNumberEventsConsecutivelyAcrossASnapshot() {
    final long session = open(100);
    onCommand =
        context -> {
          context.publish(payload, 0, 1);
          context.publish(payload, 0, 2);
        };
    command(session, 110);
    final long hash = applier.systemState().hash(true);
    final byte[] tables = SnapshotBytes.save(applier.systemState()::save);
    final SystemState others = new SystemState();
    SnapshotBytes.load(others::load, tables);
    applier.systemState().replaceBy(others);
    assertEquals(hash, applier.systemState().hash(true));
    command(session, 120);

    assertEquals(List.of("1@110=1", "2@110=2", "3@120=1", "4@120=2"), published);
    assertEquals(4, applier.systemState().published());
    onCommand = context -> context.publish(payload, 0, 65);
    final List<String> warnings = new ArrayList<>();
    applier.warnings(warnings::add);
    command(session, 130);
    assertEquals("5@130=65", published.get(4));

    final UnsafeBuffer huge = new UnsafeBuffer(new byte[EventContext.MAX_MESSAGE_LENGTH + 1]);
    onCommand = context -> assertFalse(context.publish(huge, 0, huge.capacity()));
    command(session, 140);
    assertEquals(5, published.size());
    assertEquals(5, applier.systemState().published());
    assertTrue(warnings.get(0).contains("an event is not published"), warnings::toString);
  }

  @Test
  void shouldNumberPushesPerSessionAcrossASnapshot() {
    final long first = open(100);
    onCommand = context -> context.push(EventContext.ALL_SESSIONS, payload, 0, 1);
    command(first, 110);
    final long second = open(2, 120);
    command(first, 130);
    onCommand = context -> context.push(second, payload, 0, 2);
    command(first, 140);
    final byte[] tables = SnapshotBytes.save(applier.systemState()::save);
    applier.systemState().replaceBy(new SystemState());
    SnapshotBytes.load(applier.systemState()::load, tables);
    onCommand =
        context -> {
          context.push(EventContext.ALL_SESSIONS, payload, 0, 3);
          context.push(77, payload, 0, 4);
        };
    command(first, 150);

    assertEquals(
        List.of(
            first + "#1=1",
            first + "#2=1",
            second + "#1=1",
            second + "#2=2",
            first + "#3=3",
            second + "#3=3"),
        pushed);
  }

  @Test
  void shouldNameTheCallInWhichTheStateMachineThrew() {
    final long session = open(100);
    onCommand = context -> context.schedule(8, 200);
    command(session, 110);
    final RuntimeException bug = new IllegalStateException("no such account");
    final Consumer<EventContext> thrower =
        context -> {
          throw bug;
        };
    onCommand = thrower;
    onEvent = thrower;

    assertThrown("session=" + session + " sequence=2 ", bug, () -> command(session, 120));
    builder.clear();
    assertThrown("timer=8 instance=4", bug, () -> time(200));
    builder.clear();
    assertThrown("opened session=", bug, () -> open(3, 210));
    builder.clear();
    builder.appendSessionEvent(EntryKind.SESSION_CLOSE, session, 0);
    assertThrown("closed session=" + session, bug, () -> apply(220));
  }

  @Test
  void shouldRejectANewTimerBeyondTheLimitButRescheduleAnExistingOne() {
    final long session = open(100);
    onCommand =
        context -> {
          for (int id = 0; id < 65_536; id++) {
            assertTrue(context.schedule(id, 500));
          }
          assertFalse(context.schedule(-1, 500));
          assertTrue(context.schedule(0, 600));
        };
    command(session, 110);
    assertEquals(65_536, applier.systemState().timers().size(), "the default of format version 1");
  }

  private static void assertThrown(
      final String expectedText,
      final Throwable cause,
      final org.junit.jupiter.api.function.Executable call) {
    final StateMachineException thrown = assertThrows(StateMachineException.class, call);
    assertTrue(thrown.getMessage().contains(expectedText), thrown::getMessage);
    assertTrue(thrown.getMessage().contains("no such account"), thrown::getMessage);
    assertSame(cause, thrown.getCause());
  }

  private long open(final long timeNs) {
    return open(1, timeNs);
  }

  private long open(final int client, final long timeNs) {
    builder.appendOpen(client, 0, TIMEOUT_NS, 8, 8, "ann");
    apply(timeNs);
    return sessions.findByClient(client, 0).id();
  }

  private void command(final long session, final long timeNs) {
    builder.append(session, 0, ++sequence, 0, payload, 0, 0);
    apply(timeNs);
  }

  private void time(final long timeNs) {
    builder.appendTime();
    apply(timeNs);
  }

  private void apply(final long timeNs) {
    builder.finish(timeNs);
    applier.apply(++instance, builder.buffer(), 0, builder.length());
    builder.clear();
  }

  private final class Machine implements StateMachine {
    private final UnsafeBuffer state = new UnsafeBuffer(new byte[8]);
    private long count;

    @Override
    public void onCommand(
        final CommandContext context,
        final DirectBuffer buffer,
        final int offset,
        final int length) {
      callbacks.add("command@" + context.clusterTimeNs());
      onCommand.accept(context);
    }

    @Override
    public void onTimer(final EventContext context, final long timerId) {
      callbacks.add("timer " + timerId + "@" + context.clusterTimeNs());
      onEvent.accept(context);
    }

    @Override
    public void onSessionOpened(
        final EventContext context, final long sessionId, final String principal) {
      callbacks.add("opened " + sessionId);
      onEvent.accept(context);
    }

    @Override
    public void onSessionClosed(
        final EventContext context, final long sessionId, final SessionCloseReason reason) {
      callbacks.add(reason + " " + sessionId);
      onEvent.accept(context);
    }

    @Override
    public void saveSnapshot(final SnapshotOutput output) {
      state.putLong(0, count);
      output.write(state, 0, 8);
    }

    @Override
    public void loadSnapshot(final SnapshotInput input) {
      input.read(state, 0, 8);
      count = state.getLong(0);
    }

    @Override
    public long stateHash() {
      return count;
    }

    @Override
    public Declaration declaration() {
      return Declaration.DEFAULT.stoppingOn(Exception.class);
    }
  }

  private final class Pushed implements PushSink {
    @Override
    public void onPush(
        final ClientSession session,
        final long ofInstance,
        final DirectBuffer buffer,
        final int offset,
        final int length) {
      assertNotEquals(0, ofInstance);
      pushed.add(session.id() + "#" + sessions.pushedThrough(session) + "=" + length);
    }

    @Override
    public void onPushToAll(
        final long ofInstance, final DirectBuffer buffer, final int offset, final int length) {
      final List<ClientSession> all = new ArrayList<>();
      sessions.forEach(all::add);
      all.sort(java.util.Comparator.comparingLong(ClientSession::id));
      all.forEach(session -> onPush(session, ofInstance, buffer, offset, length));
    }
  }
}
