package io.synod.testkit;

import io.synod.api.CommandContext;
import io.synod.api.Declaration;
import io.synod.api.EventContext;
import io.synod.api.Lifecycle;
import io.synod.api.QueryContext;
import io.synod.api.SessionCloseReason;
import io.synod.api.SnapshotInput;
import io.synod.api.SnapshotOutput;
import io.synod.api.StateMachine;
import io.synod.codec.frame.Bytes;
import io.synod.server.internal.statemachine.StateProbe;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Consumer;
import org.agrona.DirectBuffer;

/**
 * Wraps a state machine to notice a callback of the log that throws after it has changed the state.
 * That takes a snapshot before each callback, which a long test or a large state cannot afford. The
 * snapshots therefore have a budget, after which {@link ReplayCheck} must repeat a failed callback.
 */
final class WatchedMachine implements StateMachine {
  /** The bytes that may be saved. It suffices for about a thousand callbacks with a small state. */
  static final long DEFAULT_BUDGET = 4 << 20;

  private static final long MIN_SNAPSHOT_COST = 4 << 10;
  private static final int MAX_SHOWN_BYTES = 64;

  /** The methods of the context that change the replicated state outside the state machine. */
  private static final Map<String, String> EFFECTS =
      Map.of(
          "schedule", "set a timer",
          "cancel", "cancelled a timer",
          "publish", "published an event",
          "closeSession", "closed a session");

  /**
   * A callback that has thrown.
   *
   * @param input describes the command or the leader's message, and is empty for other callbacks.
   * @param change says what the callback had done, or is null if no change was seen.
   * @param isCompared whether the state was compared with that before the callback.
   */
  record Failure(String input, String change, boolean isCompared) {}

  private final StateMachine machine;
  private final CommandContext watched =
      (CommandContext)
          Proxy.newProxyInstance(
              CommandContext.class.getClassLoader(),
              new Class<?>[] {CommandContext.class},
              (proxy, method, arguments) -> forward(method, arguments));
  private EventContext context;
  private long budget;
  private String effect;
  private Failure failure;

  WatchedMachine(final StateMachine machine) {
    this.machine = machine;
  }

  /** Sets how many more bytes of snapshots may be saved before callbacks. The default is 0. */
  void budget(final long bytes) {
    budget = bytes;
  }

  /** Returns the last callback of the log that has thrown, once, or null. */
  Failure takeFailure() {
    final Failure last = failure;
    failure = null;
    return last;
  }

  @Override
  public void onCommand(
      final CommandContext real, final DirectBuffer buffer, final int offset, final int length) {
    call(real, buffer, offset, length, it -> machine.onCommand(it, buffer, offset, length));
  }

  @Override
  public void onLeaderMessage(
      final EventContext real, final DirectBuffer buffer, final int offset, final int length) {
    call(real, buffer, offset, length, it -> machine.onLeaderMessage(it, buffer, offset, length));
  }

  @Override
  public void onTimer(final EventContext real, final long timerId) {
    call(real, null, 0, 0, it -> machine.onTimer(it, timerId));
  }

  @Override
  public void onSessionOpened(final EventContext real, final long id, final String principal) {
    call(real, null, 0, 0, it -> machine.onSessionOpened(it, id, principal));
  }

  @Override
  public void onSessionClosed(
      final EventContext real, final long id, final SessionCloseReason reason) {
    call(real, null, 0, 0, it -> machine.onSessionClosed(it, id, reason));
  }

  @Override
  public void onVersionActivated(final EventContext real, final int version) {
    call(real, null, 0, 0, it -> machine.onVersionActivated(it, version));
  }

  @Override
  public void onQuery(
      final QueryContext real, final DirectBuffer buffer, final int offset, final int length) {
    machine.onQuery(real, buffer, offset, length);
  }

  @Override
  public void saveSnapshot(final SnapshotOutput output) {
    machine.saveSnapshot(output);
  }

  @Override
  public void loadSnapshot(final SnapshotInput input) {
    machine.loadSnapshot(input);
  }

  @Override
  public long stateHash() {
    return machine.stateHash();
  }

  @Override
  public Declaration declaration() {
    return machine.declaration();
  }

  @Override
  public Optional<Lifecycle> lifecycle() {
    return machine.lifecycle();
  }

  private void call(
      final EventContext real,
      final DirectBuffer input,
      final int offset,
      final int length,
      final Consumer<CommandContext> callback) {
    context = real;
    effect = null;
    final OptionalLong before = budget > 0 ? hash() : OptionalLong.empty();
    try {
      callback.accept(watched);
    } catch (final Throwable e) {
      final boolean isChanged = before.isPresent() && !before.equals(hash());
      failure =
          new Failure(
              input == null ? "" : show(input, offset, length),
              isChanged ? "changed the state" : effect,
              before.isPresent());
      throw e;
    }
  }

  /** Returns nothing if the state cannot be saved, as in a state machine that is not finished. */
  private OptionalLong hash() {
    final StateProbe probe = new StateProbe(context.applicationVersion());
    try {
      return OptionalLong.of(probe.hash(machine));
    } catch (final RuntimeException | AssertionError e) {
      return OptionalLong.empty();
    } finally {
      budget -= Math.max(MIN_SNAPSHOT_COST, probe.length());
    }
  }

  private Object forward(final Method method, final Object[] arguments) throws Throwable {
    try {
      final Object result = method.invoke(context, arguments);
      if (effect == null && !Boolean.FALSE.equals(result)) {
        effect = EFFECTS.get(method.getName());
      }
      return result;
    } catch (final InvocationTargetException e) {
      throw e.getCause();
    }
  }

  private static String show(final DirectBuffer buffer, final int offset, final int length) {
    final byte[] bytes = Bytes.copy(buffer, offset, Math.min(length, MAX_SHOWN_BYTES));
    final String text = new String(bytes, StandardCharsets.ISO_8859_1);
    return " payload="
        + (text.matches("[ -~]*") ? '"' + text + '"' : "0x" + HexFormat.of().formatHex(bytes))
        + (length > bytes.length ? "..." : "");
  }
}
