package io.synod.server.internal.statemachine;

import io.synod.api.Authoriser;
import io.synod.api.CommandContext;
import io.synod.api.Declaration;
import io.synod.api.EventContext;
import io.synod.api.EventFilter;
import io.synod.api.Lifecycle;
import io.synod.api.LocalNode;
import io.synod.api.MetricRegistry;
import io.synod.api.QueryContext;
import io.synod.api.SessionCloseReason;
import io.synod.api.SnapshotInput;
import io.synod.api.SnapshotOutput;
import io.synod.api.StateMachine;
import io.synod.api.StateMachineException;
import io.synod.api.Throttle;
import java.lang.reflect.UndeclaredThrowableException;
import java.util.Arrays;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.agrona.DirectBuffer;
import org.agrona.LangUtil;

/**
 * Makes every call into the user's code. It shows a call only its own input, opens the {@link
 * CallbackGate} meanwhile, and decides what follows if the call throws.
 *
 * <ul>
 *   <li>A query, an authoriser, a throttle and a filter change nothing, so only their request
 *       fails, whatever they throw.
 *   <li>A call from the log, of the state's hash or of the lifecycle fails. The node stops instead
 *       if the cause is a {@linkplain LocalFaults local fault}, or if the state machine has
 *       declared it fatal. The methods for the log return what the call has thrown, or null.
 *   <li>A start, a stop, a save and a load fail as a whole, so their callers get what was thrown.
 * </ul>
 *
 * <p>Only the node's thread may call the instance methods. The calls that only this node makes are
 * charged to one of the {@link TimeSlices}. The static methods serve the other threads and the
 * tools.
 */
public final class UserCode {
  /**
   * The stack of a thread that applies the log, in bytes. The depth at which a stack overflows
   * depends on what the JIT has compiled, so replicas would disagree about a call near the limit.
   * This leaves 1 KiB for each byte of the default {@code max.command.length}, so a recursion over
   * a command succeeds everywhere, and an endless one fails everywhere.
   */
  public static final long STACK_LENGTH = 64L << 20;

  /** The result of {@link #delayNs} if the throttle has thrown. */
  public static final long THROTTLE_FAILED = -1;

  /** The hash of a state whose {@code stateHash()} fails. */
  private static final long FAILED_HASH = 0xFA11EDL;

  /** Receives the failures after which the node continues. */
  @FunctionalInterface
  public interface FailureListener {
    /**
     * Called on the node's thread. {@code call} names the principal and the position in the log.
     */
    void onFailure(Callback callback, String call, Throwable thrown);
  }

  private final CallbackGate gate = new CallbackGate();
  private final TimeSlices time = new TimeSlices();
  private final InputView input = new InputView();
  private final StateMachine machine;
  private final Declaration declaration;
  private FailureListener failures = (callback, call, thrown) -> {};

  /** What the engine has thrown while it served a callback, or null. */
  private Throwable engineFailure;

  public UserCode(final StateMachine machine) {
    this.machine = machine;
    declaration = machine.declaration();
  }

  public Declaration declaration() {
    return declaration;
  }

  public CallbackGate gate() {
    return gate;
  }

  public TimeSlices time() {
    return time;
  }

  /** Sets the listener for failures. By default they are ignored. */
  public void failureListener(final FailureListener listener) {
    failures = listener;
  }

  Throwable onCommand(
      final CommandContext context, final DirectBuffer buffer, final int offset, final int length) {
    final DirectBuffer bytes = input.wrap(buffer, offset, length);
    gate.enter(Callback.COMMAND, context.principal());
    try {
      machine.onCommand(context, bytes, 0, length);
    } catch (final Throwable e) {
      return failOrStop(
          e,
          "session="
              + context.sessionId()
              + " sequence="
              + context.sequence()
              + " bytes="
              + length
              + " instance="
              + context.instance());
    }
    exit();
    return null;
  }

  Throwable onLeaderMessage(
      final EventContext context, final DirectBuffer buffer, final int offset, final int length) {
    final DirectBuffer bytes = input.wrap(buffer, offset, length);
    gate.enter(Callback.LEADER_MESSAGE, "");
    try {
      machine.onLeaderMessage(context, bytes, 0, length);
    } catch (final Throwable e) {
      return failOrStop(e, "bytes=" + length + " instance=" + context.instance());
    }
    exit();
    return null;
  }

  Throwable onTimer(final EventContext context, final long timerId) {
    gate.enter(Callback.TIMER, "");
    try {
      machine.onTimer(context, timerId);
    } catch (final Throwable e) {
      return failOrStop(e, "timer=" + timerId + " instance=" + context.instance());
    }
    exit();
    return null;
  }

  Throwable onSessionOpened(final EventContext context, final ClientSession session) {
    gate.enter(Callback.SESSION, session.principal());
    try {
      machine.onSessionOpened(context, session.id(), session.principal());
    } catch (final Throwable e) {
      return failOrStop(e, "opened session=" + session.id() + " instance=" + context.instance());
    }
    exit();
    return null;
  }

  Throwable onSessionClosed(
      final EventContext context, final ClientSession session, final SessionCloseReason reason) {
    gate.enter(Callback.SESSION, session.principal());
    try {
      machine.onSessionClosed(context, session.id(), reason);
    } catch (final Throwable e) {
      return failOrStop(e, "closed session=" + session.id() + " instance=" + context.instance());
    }
    exit();
    return null;
  }

  Throwable onVersionActivated(final EventContext context, final int version) {
    gate.enter(Callback.ACTIVATION, "");
    try {
      machine.onVersionActivated(context, version);
    } catch (final Throwable e) {
      return failOrStop(e, "version=" + version + " instance=" + context.instance());
    }
    exit();
    return null;
  }

  long stateHash() {
    gate.enter(Callback.STATE_HASH, "");
    try {
      return machine.stateHash();
    } catch (final Throwable e) {
      failOrStop(e, "method=stateHash");
      return FAILED_HASH;
    } finally {
      exit();
    }
  }

  /** Returns the reason for the query's rejection, or null. The caller charges its time. */
  String onQuery(
      final QueryContext context, final DirectBuffer buffer, final int offset, final int length) {
    final DirectBuffer bytes = input.wrap(buffer, offset, length);
    gate.enter(Callback.QUERY, context.principal());
    try {
      machine.onQuery(context, bytes, 0, length);
      return null;
    } catch (final Throwable e) {
      fail(e, "bytes=" + length + " instance=" + context.instance());
      return messageOf(e);
    } finally {
      exit();
    }
  }

  /** Returns the reason why a request is forbidden, or null if it is allowed. */
  public String rejectionReason(
      final TimeSlices.Slice slice,
      final Authoriser authoriser,
      final Authoriser.Operation operation,
      final String principal,
      final DirectBuffer buffer,
      final int offset,
      final int length) {
    final DirectBuffer bytes = input.wrap(buffer, offset, length);
    enterTimed(slice, Callback.AUTHORISER, principal);
    try {
      return authoriser.rejectionReason(operation, principal, bytes, 0, length);
    } catch (final Throwable e) {
      fail(e, "operation=" + operation + " bytes=" + length);
      return "the node's authoriser threw " + e.getClass().getName();
    } finally {
      exitTimed(slice);
    }
  }

  /** Returns the nanoseconds for which a request must wait, or {@link #THROTTLE_FAILED}. */
  public long delayNs(
      final TimeSlices.Slice slice,
      final Throttle throttle,
      final Throttle.Request request,
      final String principal,
      final DirectBuffer buffer,
      final int offset,
      final int length) {
    final DirectBuffer bytes = input.wrap(buffer, offset, length);
    final long nowNs = enterTimed(slice, Callback.THROTTLE, principal);
    try {
      return Math.max(0, throttle.delayNs(request, principal, nowNs, bytes, 0, length));
    } catch (final Throwable e) {
      fail(e, "request=" + request + " bytes=" + length);
      return THROTTLE_FAILED;
    } finally {
      exitTimed(slice);
    }
  }

  Optional<Lifecycle> lifecycle() {
    return machine.lifecycle();
  }

  void onStart(final Lifecycle lifecycle, final LocalNode node) {
    gate.enter(Callback.LIFECYCLE, "");
    try {
      lifecycle.onStart(node);
    } catch (final Throwable e) {
      throw new StateMachineException(describe("method=onStart"), e);
    } finally {
      exit();
    }
  }

  void onRoleChange(final Lifecycle lifecycle, final boolean isLeader) {
    gate.enter(Callback.LIFECYCLE, "");
    try {
      lifecycle.onRoleChange(isLeader);
    } catch (final Throwable e) {
      failOrStop(e, "method=onRoleChange");
    }
    exit();
  }

  int doWork(final TimeSlices.Slice slice, final Lifecycle lifecycle, final long nowNs) {
    enterTimed(slice, Callback.LIFECYCLE, "");
    try {
      return Math.max(0, lifecycle.doWork(nowNs));
    } catch (final Throwable e) {
      failOrStop(e, "method=doWork");
      return 0;
    } finally {
      exitTimed(slice);
    }
  }

  /** Lets the current callback use the engine, until the gate is released again. */
  void enterEngine() {
    gate.reclaim();
    if (engineFailure != null) {
      LangUtil.rethrowUnchecked(engineFailure);
    }
  }

  /** Makes a failure after {@link #enterEngine} stop the node, even if the callback catches it. */
  void onEngineFailure(final Throwable thrown) {
    engineFailure = thrown;
  }

  static void onStop(final Lifecycle lifecycle) {
    lifecycle.onStop();
  }

  public static void registerMetrics(final StateMachine machine, final MetricRegistry registry) {
    machine.registerMetrics(registry);
  }

  public static void saveSnapshot(final StateMachine machine, final SnapshotOutput output) {
    machine.saveSnapshot(output);
  }

  public static void loadSnapshot(final StateMachine machine, final SnapshotInput snapshot) {
    machine.loadSnapshot(snapshot);
  }

  /** Returns the state's hash for a snapshot, which must not be saved or loaded without one. */
  public static long hashOf(final StateMachine machine) {
    return machine.stateHash();
  }

  /**
   * Asks a filter about an event, through a view that belongs to the calling thread.
   *
   * @throws IllegalStateException whatever the filter has thrown.
   */
  public static boolean isVisible(
      final EventFilter filter,
      final InputView view,
      final String principal,
      final DirectBuffer buffer,
      final int offset,
      final int length) {
    try {
      return filter.isVisible(principal, view.wrap(buffer, offset, length), 0, length);
    } catch (final Throwable e) {
      throw new IllegalStateException(
          "the filter (principal="
              + principal
              + ") threw "
              + e.getClass().getName()
              + ": "
              + messageOf(e),
          e);
    } finally {
      view.clear();
    }
  }

  /** Returns the current time. */
  private long enterTimed(
      final TimeSlices.Slice slice, final Callback kind, final String principal) {
    gate.enter(kind, principal);
    return slice.beginCall();
  }

  private void exitTimed(final TimeSlices.Slice slice) {
    exit();
    slice.endCall();
  }

  private void exit() {
    input.clear();
    enterEngine();
  }

  private void fail(final Throwable thrown, final String position) {
    exit();
    failures.onFailure(gate.callback(), describe(position), thrown);
  }

  private Throwable failOrStop(final Throwable thrown, final String position) {
    // Testing the heap takes time, so the watchdog may continue meanwhile.
    if (isFatal(thrown)) {
      exit();
      throw new StateMachineException(describe(position), thrown);
    }
    fail(thrown, position);
    return thrown;
  }

  private String describe(final String position) {
    return gate.callback().describe(gate.principal()) + " " + position;
  }

  /** A dynamic proxy wraps a checked exception, and a later failure of a call may be suppressed. */
  private boolean isFatal(final Throwable thrown) {
    final Throwable first =
        thrown instanceof UndeclaredThrowableException ? thrown.getCause() : thrown;
    return Stream.concat(Stream.of(first), Arrays.stream(thrown.getSuppressed()))
        .anyMatch(
            each ->
                declaration.fatalTypes().stream().anyMatch(type -> type.isInstance(each))
                    || LocalFaults.isLocal(each));
  }

  /** The methods of an exception are the user's code too. */
  private static String messageOf(final Throwable thrown) {
    try {
      return Objects.requireNonNullElse(thrown.getMessage(), thrown.getClass().getName());
    } catch (final Throwable e) {
      return thrown.getClass().getName();
    }
  }
}
