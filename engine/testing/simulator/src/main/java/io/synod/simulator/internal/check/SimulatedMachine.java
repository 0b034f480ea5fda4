package io.synod.simulator.internal.check;

import io.synod.api.CommandContext;
import io.synod.api.Declaration;
import io.synod.api.EventContext;
import io.synod.api.Lifecycle;
import io.synod.api.QueryContext;
import io.synod.api.SessionCloseReason;
import io.synod.api.SnapshotInput;
import io.synod.api.SnapshotOutput;
import io.synod.api.SnapshotPolicy;
import io.synod.api.StateMachine;
import io.synod.api.Throttle;
import io.synod.codec.frame.Bytes;
import io.synod.server.internal.statemachine.ApplicationMetrics;
import io.synod.server.internal.statemachine.SnapshotBytes;
import io.synod.server.internal.statemachine.SnapshotDigest;
import io.synod.server.internal.statemachine.SnapshotHash;
import io.synod.server.internal.statemachine.StateProbe;
import io.synod.simulator.SimulationFailure;
import io.synod.simulator.internal.history.AppliedEvent;
import io.synod.simulator.internal.history.Operation;
import io.synod.simulator.internal.plan.SimulationPlan;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongConsumer;
import java.util.function.LongPredicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.zip.CRC32C;
import org.agrona.DirectBuffer;

/**
 * Wraps the state machine of one node. It reports each call and each requested action to {@link
 * ExecutionCheck}, adds the node, instance and command to any failure, and can swap the state
 * machine for another instance that is loaded from a snapshot.
 */
public final class SimulatedMachine implements StateMachine {
  /** No session has this id. */
  private static final long NO_SESSION = Long.MAX_VALUE;

  private final int node;
  private final SimulationPlan plan;
  private final Supplier<? extends StateMachine> machines;
  private final Function<StateMachine, String> invariant;
  private final ExecutionCheck check;
  private final Watched watched = new Watched();
  private Runnable duringCallback = () -> {};
  private Consumer<SnapshotInput> afterLoad = input -> {};
  private LongConsumer time = durationNs -> {};
  private StateMachine current;

  /** The exception of the last callback, or null. */
  private Throwable thrown;

  /** The report of an unexpected exception, which waits until its command has been recorded. */
  private SimulationFailure unexpected;

  /** The instance that was replaced by the last reload, which still has its old state. */
  private StateMachine former;

  private byte[] lastCommand;
  private long lastTimeNs;
  private byte[] lastQuery;
  private long queriedInstance;
  private boolean executing;
  private boolean isLoaded;
  private boolean isUsed;
  private boolean isThrottled;
  private boolean isHashWrong;
  private LongPredicate isOutputWrong = instance -> false;

  /**
   * Creates the wrapper and a state machine in its initial state.
   *
   * @param invariant returns a description of the violation in a state, or null if the state is
   *     valid.
   */
  public SimulatedMachine(
      final int node,
      final SimulationPlan plan,
      final Supplier<? extends StateMachine> machines,
      final Function<StateMachine, String> invariant,
      final ExecutionCheck check) {
    this.node = node;
    this.plan = plan;
    this.machines = machines;
    this.invariant = invariant;
    this.check = check;
    current = create();
  }

  /** Registers the metrics as a node does, so that a run covers the code that updates them. */
  private StateMachine create() {
    final StateMachine machine = machines.get();
    ApplicationMetrics.of(machine);
    return machine;
  }

  /** Returns true once after each command, which distinguishes a fresh reply from a cached one. */
  public boolean isExecuting() {
    final boolean was = executing;
    executing = false;
    return was;
  }

  /** Whether the node has loaded a snapshot since the last call. */
  public boolean takeLoaded() {
    final boolean was = isLoaded;
    isLoaded = false;
    return was;
  }

  /** Sets the hooks that run at the start of each callback and after each load by the node. */
  public void hooks(final Runnable duringCallback, final Consumer<SnapshotInput> afterLoad) {
    this.duringCallback = duringCallback;
    this.afterLoad = afterLoad;
  }

  /** Sets the receiver of the nanoseconds that each {@link Scan} takes. */
  public void spendTimeWith(final LongConsumer receiver) {
    time = receiver;
  }

  /** Returns the exception of the last callback, or null if it has returned. */
  public Throwable thrown() {
    return thrown;
  }

  /** Fails the run if a callback has thrown an unexpected exception. */
  public void checkException() {
    if (unexpected != null) {
      throw unexpected;
    }
  }

  /** Sets whether {@link #stateHash} returns a wrong value. */
  public void reportWrongHash(final boolean isWrong) {
    isHashWrong = isWrong;
  }

  /** Makes the commands of some instances emit a message that only the running hash sees. */
  public void emitWrongOutput(final LongPredicate instances) {
    isOutputWrong = instances;
  }

  /** Returns a hash of the whole state. A workload's own hash covers it, and is cheaper. */
  public long wholeHash(final int version) {
    return plan.hasCustomWorkload() ? SnapshotDigest.of(current, version) : current.stateHash();
  }

  public byte[] lastCommand() {
    return lastCommand;
  }

  /** Returns the cluster time that the last command saw. */
  public long lastTimeNs() {
    return lastTimeNs;
  }

  /**
   * Loads a snapshot into another instance. It alternates between a new instance and one with an
   * older state, like that of a node that fetches a snapshot.
   */
  void reload(final int version, final byte[] snapshot) {
    // The node has started the lifecycle of this instance, so it must keep the instance.
    if (current.lifecycle().isEmpty()) {
      final StateMachine next = former == null ? create() : former;
      former = former == null ? current : null;
      current = next;
    }
    try {
      SnapshotBytes.load(current, version, snapshot);
    } catch (final RuntimeException | SimulationFailure ex) {
      throw new SimulationFailure(
          "the state machine cannot load its own snapshot: " + ex.getMessage() + " node=" + node,
          ex);
    }
  }

  /** Checks the invariant after an instance has been applied. */
  public void check(final long instance) {
    final String wrong = invariant.apply(current);
    if (wrong != null) {
      throw new SimulationFailure(
          "an invariant does not hold: "
              + wrong
              + ": node="
              + node
              + " instance="
              + instance
              + state(current));
    }
  }

  /**
   * Returns the state machine's {@code toString()}, or nothing if it does not override that method.
   */
  private static String state(final StateMachine machine) {
    final String text = String.valueOf(machine);
    return text.startsWith(machine.getClass().getName() + "@")
        ? ""
        : " state=" + text.lines().collect(Collectors.joining(" "));
  }

  @Override
  public void onCommand(
      final CommandContext context, final DirectBuffer buffer, final int offset, final int length) {
    check.onCommand(node, context.sessionId(), context.principal());
    executing = true;
    lastTimeNs = context.clusterTimeNs();
    lastCommand = Bytes.copy(buffer, offset, length);
    if (isOutputWrong.test(context.instance())) {
      context.push(NO_SESSION, buffer, offset, length);
    }
    apply(
        () -> current.onCommand(watched.of(context), buffer, offset, length),
        context,
        () ->
            "session="
                + context.sessionId()
                + " sequence="
                + context.sequence()
                + " ["
                + Operation.show(lastCommand)
                + "]");
  }

  @Override
  public void onTimer(final EventContext context, final long timerId) {
    deliver(
        context,
        AppliedEvent.Kind.TIMER,
        timerId,
        "",
        () -> current.onTimer(watched.of(context), timerId));
  }

  @Override
  public void onSessionOpened(
      final EventContext context, final long sessionId, final String principal) {
    deliver(
        context,
        AppliedEvent.Kind.OPENED,
        sessionId,
        principal,
        () -> current.onSessionOpened(watched.of(context), sessionId, principal));
  }

  @Override
  public void onSessionClosed(
      final EventContext context, final long sessionId, final SessionCloseReason reason) {
    deliver(
        context,
        AppliedEvent.Kind.valueOf(reason.name()),
        sessionId,
        "",
        () -> current.onSessionClosed(watched.of(context), sessionId, reason));
  }

  @Override
  public void onLeaderMessage(
      final EventContext context, final DirectBuffer buffer, final int offset, final int length) {
    final String message = HexFormat.of().formatHex(Bytes.copy(buffer, offset, length));
    check.onEvent(
        node,
        context.instance(),
        context.clusterTimeNs(),
        AppliedEvent.Kind.MESSAGE,
        0,
        "",
        message);
    applyAndCheck(
        () -> current.onLeaderMessage(watched.of(context), buffer, offset, length),
        context,
        () -> "message [" + message + "]");
  }

  @Override
  public void onVersionActivated(final EventContext context, final int version) {
    check.onActivated(context.instance(), context.clusterTimeNs(), version);
    applyAndCheck(
        () -> current.onVersionActivated(watched.of(context), version),
        context,
        () -> "activation of version=" + version);
  }

  @Override
  public void onQuery(
      final QueryContext context, final DirectBuffer buffer, final int offset, final int length) {
    final byte[] query = Bytes.copy(buffer, offset, length);
    final Scan scan = Scan.decode(query);
    if (scan != null) {
      call(() -> scan.run(time), context.instance(), scan::toString);
      return;
    }
    // A flood repeats one query, and hashing the state is slow.
    final boolean isChecked =
        context.instance() != queriedInstance || !Arrays.equals(query, lastQuery);
    queriedInstance = context.instance();
    lastQuery = query;
    final long before = isChecked ? exactHash(context.applicationVersion()) : 0;
    try {
      call(
          () -> current.onQuery(context, buffer, offset, length),
          context.instance(),
          () -> "query [" + Operation.show(query) + "]");
    } finally {
      if (isChecked) {
        requireUnchanged(before, context, query);
      }
      checkException();
    }
  }

  /** One instance that has not changed saves its entries in the same order again. */
  private long exactHash(final int version) {
    return plan.hasCustomWorkload() ? SnapshotHash.of(current, version) : current.stateHash();
  }

  private void requireUnchanged(final long before, final QueryContext context, final byte[] query) {
    if (exactHash(context.applicationVersion()) != before) {
      throw new SimulationFailure(
          "a query changed the state: node="
              + node
              + " instance="
              + context.instance()
              + " ["
              + Operation.show(query)
              + "]");
    }
  }

  @Override
  public void saveSnapshot(final SnapshotOutput output) {
    final CRC32C content = new CRC32C();
    current.saveSnapshot(
        SnapshotBytes.versioned(
            (buffer, offset, length) -> {
              content.update(Bytes.copy(buffer, offset, length));
              output.write(buffer, offset, length);
            },
            output.applicationVersion()));
    check.onSaved(current.stateHash(), content.getValue());
  }

  @Override
  public void loadSnapshot(final SnapshotInput input) {
    if (isUsed && declaration().snapshotPolicy() == SnapshotPolicy.ON_REQUEST) {
      throw new SimulationFailure("a used state machine must not load a snapshot: node=" + node);
    }
    isUsed = true;
    current.loadSnapshot(input);
    afterLoad.accept(input);
    isLoaded = true;
  }

  /** Returns the throttle of whichever instance has the state, because a reload replaces it. */
  public Throttle throttle(final Function<StateMachine, Throttle> throttles) {
    isThrottled = true;
    return (request, principal, nowNs, buffer, offset, length) ->
        throttles.apply(current).delayNs(request, principal, nowNs, buffer, offset, length);
  }

  public boolean isThrottled() {
    return isThrottled;
  }

  @Override
  public Optional<Lifecycle> lifecycle() {
    return current.lifecycle();
  }

  @Override
  public Declaration declaration() {
    return plan.savesOnRequest()
        ? current.declaration().withSnapshotPolicy(SnapshotPolicy.ON_REQUEST)
        : current.declaration();
  }

  @Override
  public long stateHash() {
    final long hash = plan.hidesMachineHash() ? 0 : current.stateHash();
    return isHashWrong ? ~hash : hash;
  }

  private void deliver(
      final EventContext context,
      final AppliedEvent.Kind kind,
      final long id,
      final String principal,
      final Runnable call) {
    check.onEvent(node, context.instance(), context.clusterTimeNs(), kind, id, principal, "");
    applyAndCheck(call, context, () -> kind + " id=" + id);
  }

  private void applyAndCheck(
      final Runnable callback, final EventContext context, final Supplier<String> occasion) {
    try {
      apply(callback, context, occasion);
    } finally {
      checkException();
    }
  }

  /** Makes a call of the log, which must not throw after it has changed the state. */
  private void apply(
      final Runnable callback, final EventContext context, final Supplier<String> occasion) {
    if (!check.forbidsPartialChanges()) {
      call(callback, context.instance(), occasion);
      return;
    }
    final long before = new StateProbe(context.applicationVersion()).hash(current);
    try {
      call(callback, context.instance(), occasion);
    } catch (final Throwable ex) {
      if (ex.equals(thrown) && unexpected == null) {
        final String change = isChanged(before, context) ? "changed the state" : watched.effect;
        if (change != null) {
          unexpected =
              new SimulationFailure(
                  "the state machine threw after it had "
                      + change
                      + ": node="
                      + node
                      + " instance="
                      + context.instance()
                      + " "
                      + occasion.get()
                      + " threw "
                      + ex
                      + "\n  A real node rolls nothing back, so validate before the first change."
                      + " If this is intended, call Simulation.allowPartialChanges.",
                  ex);
        }
      }
      throw ex;
    }
  }

  private boolean isChanged(final long before, final EventContext context) {
    try {
      return new StateProbe(context.applicationVersion()).hash(current) != before;
    } catch (final RuntimeException ex) {
      // The state could be saved before the callback.
      return true;
    }
  }

  /** Passes every exception on to the engine, as production does. */
  private void call(final Runnable callback, final long instance, final Supplier<String> occasion) {
    duringCallback.run();
    isUsed = true;
    thrown = null;
    try {
      callback.run();
    } catch (final SimulationFailure ex) {
      throw ex;
    } catch (final Throwable ex) {
      thrown = ex;
      if (!check.isExpected(ex)) {
        unexpected =
            new SimulationFailure(
                "the state machine threw "
                    + ex
                    + ": node="
                    + node
                    + " instance="
                    + instance
                    + " "
                    + occasion.get()
                    + "\n  A real node continues, unless the state machine declares that class fatal."
                    + " If the exception is intended, pass its class to Simulation.allowException.",
                ex);
      }
      throw ex;
    }
  }

  /** Forwards the state machine's actions to the real context, and reports them to the check. */
  private final class Watched extends ForwardingContext {
    /** What the current callback has changed outside the state machine, or null. */
    String effect;

    Watched of(final EventContext real) {
      effect = null;
      forwardTo(real);
      return this;
    }

    @Override
    public boolean schedule(final long timerId, final long deadlineNs, final long intervalNs) {
      final boolean isSet = super.schedule(timerId, deadlineNs, intervalNs);
      if (isSet) {
        effect = "set a timer";
        check.onSchedule(node, timerId, deadlineNs, intervalNs);
      }
      return isSet;
    }

    @Override
    public void cancel(final long timerId) {
      super.cancel(timerId);
      effect = "cancelled a timer";
      check.onCancel(node, timerId);
    }

    @Override
    public boolean publish(final DirectBuffer buffer, final int offset, final int length) {
      final boolean isPublished = super.publish(buffer, offset, length);
      if (isPublished) {
        effect = "published an event";
      }
      return isPublished;
    }

    @Override
    public void push(
        final long sessionId, final DirectBuffer buffer, final int offset, final int length) {
      check.onPush(node, sessionId, length);
      super.push(sessionId, buffer, offset, length);
    }

    @Override
    public void closeSession(final long sessionId) {
      check.onCloseSession(node, sessionId);
      super.closeSession(sessionId);
      effect = "closed a session";
    }
  }
}
