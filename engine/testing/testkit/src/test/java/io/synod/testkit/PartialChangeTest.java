package io.synod.testkit;

import static io.synod.testkit.ScriptedMachine.buffer;
import static io.synod.testkit.ScriptedMachine.bytes;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.api.EventContext;
import io.synod.api.SessionCloseReason;
import io.synod.api.SnapshotOutput;
import io.synod.api.StateMachineException;
import java.time.Duration;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The harness watches a test's first callbacks, and repeats later ones, so most tests do both. */
class PartialChangeTest {
  private static final int MANY = 5_000;

  private StateMachineHarness<ScriptedMachine> harness;
  private long alice;
  private int saves;

  /** The timer's id selects what it does before it throws. */
  private static final class FailingCallbacks extends ScriptedMachine {
    @Override
    public void onTimer(final EventContext context, final long timerId) {
      switch ((int) timerId) {
        case 1 -> count++;
        case 2 -> context.schedule(9, Long.MAX_VALUE);
        case 3 -> context.cancel(9);
        case 4 -> context.publish(buffer("paid"), 0, 4);
        case 5 -> context.closeSession(1);
        default -> context.push(EventContext.ALL_SESSIONS, buffer("sorry"), 0, 5);
      }
      throw new ArithmeticException();
    }

    @Override
    public void onSessionClosed(
        final EventContext context, final long sessionId, final SessionCloseReason reason) {
      count++;
      throw new ArithmeticException();
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {0, MANY})
  void shouldNameACommandThatThrowsAfterAChange(final int earlier) {
    start(ScriptedMachine::new, earlier);
    assertThrows(StateMachineException.class, () -> command("unknown"));

    final AssertionError error = assertFails(() -> command("fail now"), "payload=\"fail now\"");

    assertTrue(error.getMessage().startsWith("a command (principal=alice)"), error.getMessage());
    assertTrue(error.getMessage().contains(" sequence=" + (earlier + 2)), error.getMessage());
    assertInstanceOf(IndexOutOfBoundsException.class, error.getCause());
    assertThrows(StateMachineException.class, () -> command("unknown"));
  }

  @ParameterizedTest
  @CsvSource({
    "1, changed the state",
    "2, set a timer",
    "3, cancelled a timer",
    "4, published an event",
    "5, closed a session"
  })
  void shouldNameATimerAndItsChange(final int timer, final String change) {
    for (final int earlier : new int[] {0, MANY}) {
      start(FailingCallbacks::new, earlier);
      // An exception that has changed nothing must not hide a later one of the same action.
      command("timer 6 1 0");
      command("timer " + timer + " 2 0");

      final AssertionError error =
          assertFails(() -> harness.jumpTime(Duration.ofSeconds(2)), "after it had " + change);

      assertTrue(error.getMessage().startsWith("a timer timer=" + timer), error.getMessage());
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {0, MANY})
  void shouldNameASessionEventThatFollowsACommand(final int earlier) {
    start(FailingCallbacks::new, earlier);
    command("timer 6 1 0");
    assertThrows(StateMachineException.class, harness::fireNextTimer);

    assertFails(() -> command("close me"), "closed session=" + alice);
  }

  @Test
  void shouldCheckAStateMachineThatTheTestHasMadeItself() {
    final ScriptedMachine only = new FailingCallbacks();
    start(() -> only, 0);
    only.count = 7;

    assertFails(() -> harness.closeSession(alice), "changed the state");
  }

  @Test
  void shouldNotSaveASnapshotForEveryCommandOfALongTest() {
    start(
        () ->
            new ScriptedMachine() {
              @Override
              public void saveSnapshot(final SnapshotOutput output) {
                saves++;
                super.saveSnapshot(output);
              }
            },
        MANY);
    final int before = saves;

    command("add");

    assertEquals(before, saves);
  }

  @Test
  void shouldRunAStateMachineThatCannotSaveYet() {
    start(
        () ->
            new ScriptedMachine() {
              @Override
              public void saveSnapshot(final SnapshotOutput output) {
                throw new UnsupportedOperationException();
              }
            },
        1);

    assertThrows(StateMachineException.class, () -> command("unknown"));
    assertEquals(1, harness.stateMachine().count);
  }

  private void start(final Supplier<ScriptedMachine> machines, final int commands) {
    harness = StateMachineHarness.of(machines);
    alice = harness.openSession("alice");
    for (int i = 0; i < commands; i++) {
      command("add");
    }
  }

  private void command(final String command) {
    harness.command(alice, bytes(command));
  }

  private static AssertionError assertFails(final Executable action, final String text) {
    final AssertionError error = assertThrows(AssertionError.class, action);
    assertTrue(error.getMessage().contains(text), error.getMessage());
    return error;
  }
}
