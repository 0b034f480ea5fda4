package io.synod.server.internal.replica.rsm;

import io.synod.api.CommandContext;
import io.synod.api.DeterminismException;
import io.synod.api.EventContext;
import io.synod.api.EventFilter;
import io.synod.api.Lifecycle;
import io.synod.api.MetricRegistry;
import io.synod.api.QueryContext;
import io.synod.api.SessionCloseReason;
import io.synod.api.SnapshotInput;
import io.synod.api.SnapshotOutput;
import io.synod.api.StateMachine;
import io.synod.api.Throttle;
import java.util.Optional;
import java.util.function.Consumer;
import org.agrona.DirectBuffer;

/**
 * Wraps a state machine and checks its determinism on a single node. A checked call runs twice, the
 * second time on the state restored from a snapshot taken before the call. Both runs must make the
 * same calls on the context and end in the same state, and the snapshot must restore the state that
 * was saved.
 *
 * <p>This detects the use of clocks, randomness or identity hash codes, and incomplete snapshots,
 * at the command that reveals them. A checked call costs five saves, one load and four state
 * hashes, so use the checker only for testing and debugging.
 */
public final class DeterminismChecker implements StateMachine {
  private final StateMachine machine;
  private final long interval;
  private long callCount;
  private boolean isRepeating;

  /**
   * Wraps a state machine.
   *
   * @param interval one in this many commands, timers and session events is checked; 1 checks all.
   *     Every activation of a version is checked.
   */
  public DeterminismChecker(final StateMachine machine, final long interval) {
    this.machine = machine;
    this.interval = interval;
  }

  @Override
  public void onCommand(
      final CommandContext context, final DirectBuffer buffer, final int offset, final int length) {
    if (isDue()) {
      check(context, recorder -> machine.onCommand(recorder, buffer, offset, length));
    } else {
      machine.onCommand(context, buffer, offset, length);
    }
  }

  @Override
  public void onTimer(final EventContext context, final long timerId) {
    if (isDue()) {
      check(context, recorder -> machine.onTimer(recorder, timerId));
    } else {
      machine.onTimer(context, timerId);
    }
  }

  @Override
  public void onSessionOpened(
      final EventContext context, final long sessionId, final String principal) {
    if (isDue()) {
      check(context, recorder -> machine.onSessionOpened(recorder, sessionId, principal));
    } else {
      machine.onSessionOpened(context, sessionId, principal);
    }
  }

  @Override
  public void onSessionClosed(
      final EventContext context, final long sessionId, final SessionCloseReason reason) {
    if (isDue()) {
      check(context, recorder -> machine.onSessionClosed(recorder, sessionId, reason));
    } else {
      machine.onSessionClosed(context, sessionId, reason);
    }
  }

  @Override
  public void onLeaderMessage(
      final EventContext context, final DirectBuffer buffer, final int offset, final int length) {
    if (isDue()) {
      check(context, recorder -> machine.onLeaderMessage(recorder, buffer, offset, length));
    } else {
      machine.onLeaderMessage(context, buffer, offset, length);
    }
  }

  @Override
  public void onVersionActivated(final EventContext context, final int version) {
    check(context, version - 1, recorder -> machine.onVersionActivated(recorder, version));
  }

  @Override
  public void onQuery(
      final QueryContext context, final DirectBuffer buffer, final int offset, final int length) {
    final long before = SnapshotHash.of(machine, context.applicationVersion());
    try {
      machine.onQuery(context, buffer, offset, length);
    } finally {
      requireUnchanged(before, context.applicationVersion());
    }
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
  public int maxTimers() {
    return machine.maxTimers();
  }

  @Override
  public boolean hasEqualOutput() {
    return machine.hasEqualOutput();
  }

  @Override
  public boolean hasEqualSnapshots() {
    return machine.hasEqualSnapshots();
  }

  @Override
  public Optional<Lifecycle> lifecycle() {
    return machine.lifecycle();
  }

  @Override
  public Optional<Throttle> throttle() {
    return machine.throttle();
  }

  @Override
  public Optional<EventFilter> eventFilter() {
    return machine.eventFilter();
  }

  @Override
  public long maxHeapBytes() {
    return machine.maxHeapBytes();
  }

  @Override
  public int minVersion() {
    return machine.minVersion();
  }

  @Override
  public int maxVersion() {
    return machine.maxVersion();
  }

  @Override
  public long stateHash() {
    return machine.stateHash();
  }

  @Override
  public boolean stopsOn(final Exception exception) {
    return machine.stopsOn(exception);
  }

  /** Passes the registry on, but keeps the second run of a call from counting again. */
  @Override
  public void registerMetrics(final MetricRegistry registry) {
    machine.registerMetrics(
        new MetricRegistry() {
          @Override
          public Counter counter(
              final String name, final String help, final String label, final String labelValue) {
            final Counter counter = registry.counter(name, help, label, labelValue);
            return amount -> counter.add(isRepeating ? 0 : amount);
          }

          @Override
          public Gauge gauge(
              final String name, final String help, final String label, final String labelValue) {
            return registry.gauge(name, help, label, labelValue);
          }
        });
  }

  private void requireUnchanged(final long hashBefore, final int version) {
    if (SnapshotHash.of(machine, version) != hashBefore) {
      // An exception would only be reported to the query's client. This Error stops the node.
      final String violation = "a query changed the state of this node; onQuery must only read";
      throw new AssertionError(violation, new DeterminismException(violation));
    }
  }

  private boolean isDue() {
    return ++callCount % interval == 0;
  }

  private void check(final EventContext context, final Consumer<RecordedCalls> call) {
    check(context, context.applicationVersion(), call);
  }

  private void check(
      final EventContext context, final int versionBefore, final Consumer<RecordedCalls> call) {
    final RecordedCalls first = new RecordedCalls(context);
    try {
      runTwice(context, versionBefore, call, first);
    } catch (final DeterminismException e) {
      throw e;
    } catch (final RuntimeException e) {
      // This must not count as a failure of the call, which the other nodes would not share.
      final DeterminismException violation =
          new DeterminismException("saving or loading the state threw " + e);
      violation.initCause(e);
      throw violation;
    }
    first.rethrowFailure();
  }

  private void runTwice(
      final EventContext context,
      final int versionBefore,
      final Consumer<RecordedCalls> call,
      final RecordedCalls first) {
    final int version = context.applicationVersion();
    final long hashBefore = SnapshotHash.of(machine, versionBefore);
    final byte[] before = SnapshotBytes.save(machine, versionBefore);
    first.run(call);
    final long hash = SnapshotHash.of(machine, version);

    SnapshotBytes.load(machine, versionBefore, before);
    require(
        SnapshotHash.of(machine, versionBefore) == hashBefore,
        "loading a snapshot does not restore the state that was saved; saveSnapshot and"
            + " loadSnapshot must cover every field");
    final RecordedCalls second = new RecordedCalls(context, first);
    isRepeating = true;
    second.run(call);
    isRepeating = false;
    final String difference = first.difference(second);
    require(
        difference == null,
        "the state machine is not deterministic, or its snapshot is incomplete: applied"
            + " twice to the same state, it "
            + difference);
    require(
        SnapshotHash.of(machine, version) == hash,
        "the state machine is not deterministic, or its snapshot is incomplete: applied"
            + " twice to the same state, it ends in two different states");
  }

  private static void require(final boolean condition, final String violation) {
    if (!condition) {
      throw new DeterminismException(violation);
    }
  }
}
